//! Shows progress on stderr: a bar on a terminal, plain lines elsewhere.
//!
//! ```text
//! trial 7/72 ycsb_a R=2 W=2, open loop at 2000/s
//! ████████████░░░░░░░░  62 %  1,998 op/s, p50 0.46 ms, p99 2.1 ms  3 min 20 s left
//! ```

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use parking_lot::Mutex;
use quorate_report::metric::measure_in_words;
use quorate_report::record::{Mode, Trial};
use quorate_report::text::visible;
use std::io::{IsTerminal, Write};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Progress of one run.
#[derive(Clone)]
pub struct Progress {
    /// None: plain lines.
    bar: Option<ProgressBar>,
    /// When the user was last told that the run would end.
    end: Arc<Mutex<Option<Instant>>>,
}

impl Progress {
    /// For a terminal if stderr is one.
    pub fn new() -> Progress {
        let bar = std::io::stderr().is_terminal().then(|| {
            let bar =
                ProgressBar::with_draw_target(Some(100), ProgressDrawTarget::stderr_with_hz(5));
            let style =
                ProgressStyle::with_template("{prefix}\n{bar:20} {percent:>3} %  {wide_msg}");
            bar.set_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
            bar
        });
        Progress { bar, end: Arc::default() }
    }

    /// A line that stays.
    pub fn say(&self, line: &str) {
        let line = visible(line);
        match &self.bar {
            Some(bar) => bar.println(line),
            // Nobody may be reading; that must not end a measurement.
            None => drop(writeln!(std::io::stderr(), "{line}")),
        }
    }

    /// A step begins: said on a plain stream, shown in front of the bar on a terminal.
    pub fn step(&self, what: &str) {
        match &self.bar {
            Some(bar) => {
                bar.set_prefix(visible(what));
                bar.set_message("");
                bar.set_position(0);
            }
            None => self.say(what),
        }
    }

    /// The same step begins again, which a plain stream need not be told.
    pub(crate) fn step_again(&self, what: &str) {
        if self.bar.is_some() {
            self.step(what);
        }
    }

    /// How long the whole run is expected to take from now on. A plain stream is told if the last
    /// estimate was far off.
    pub fn ends_in(&self, left: Duration) {
        match self.left().filter(|_| self.bar.is_none()) {
            Some(told) if !is_far_off(told, left) => return,
            Some(_) => self.say(&format!("new estimate: {} left", about(left))),
            None => {}
        }
        *self.end.lock() = Instant::now().checked_add(left);
    }

    fn left(&self) -> Option<Duration> {
        self.end.lock().map(|end| end.saturating_duration_since(Instant::now()))
    }

    /// How far the step is, 0 to 1, and what is to be said of it now.
    pub fn at(&self, part: f64, message: impl FnOnce() -> String) {
        if let Some(bar) = &self.bar {
            bar.set_position((part.clamp(0.0, 1.0) * 100.0) as u64);
            let left = self.left().map(|it| format!("  {} left", length(it))).unwrap_or_default();
            bar.set_message(visible(&message()) + &left);
        }
    }

    pub fn clear(&self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

impl Default for Progress {
    fn default() -> Self {
        Progress::new()
    }
}

/// Whether one time is half as long again as the other, and ten seconds more.
fn is_far_off(one: Duration, other: Duration) -> bool {
    one.max(other).as_secs_f64() > 1.5 * one.min(other).as_secs_f64() + 10.0
}

/// `3 min 20 s`, `45 s`.
pub fn length(duration: Duration) -> String {
    let seconds = duration.as_secs_f64().round() as u64;
    match (seconds / 60, seconds % 60) {
        (0, seconds) => format!("{seconds} s"),
        (minutes @ 120.., _) => format!("{} h {} min", minutes / 60, minutes % 60),
        (minutes, 0) => format!("{minutes} min"),
        (minutes, seconds) => format!("{minutes} min {seconds} s"),
    }
}

/// An estimate: `about 45 s`, `under 1 s`.
pub(crate) fn about(duration: Duration) -> String {
    match duration < Duration::from_millis(500) {
        true => "under 1 s".into(),
        false => format!("about {}", length(duration)),
    }
}

/// The result of a trial in one line.
pub fn summary_line(trial: &Trial) -> String {
    let served = trial.served.unwrap_or_default() as f64;
    let mut parts = Vec::new();
    if trial.cell.mode != Mode::Idle {
        parts.push(format!("{:.0} op/s", served / trial.measured_s));
    }
    for operation in trial.operations.iter().filter(|it| it.outcomes.acknowledged > 0) {
        let ms = |quantile| operation.response.value_at_quantile(quantile) as f64 / 1_000.0;
        parts.push(format!("{} p50 {:.2} p99 {:.2} ms", operation.kind, ms(0.5), ms(0.99)));
    }
    parts.extend(trial.measures.iter().filter(|it| it.value != 0.0).map(measure_in_words));
    let lost: u64 =
        trial.operations.iter().map(|all| all.outcomes.failed + all.outcomes.unknown).sum();
    if lost > 0 {
        parts.push(format!("{lost} not acknowledged"));
    }
    parts.extend(trial.trouble().map(str::to_string));
    if !trial.disturbed.is_empty() {
        parts.push(format!("DISTURBED: {}", trial.disturbed.join("; ")));
    }
    parts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_measure_is_in_the_words_of_the_report() {
        use quorate_report::metric::recorded::STALE_READS_SHARE;
        use quorate_report::record::Quantity;
        assert_eq!(measure_in_words(&STALE_READS_SHARE.of(0.1029, 9)), "stale reads 10 %");
        let own = Quantity { name: "strategy_delay", unit: "ms", about: "" };
        assert_eq!(measure_in_words(&own.of(490.4532, 9)), "strategy delay 490 ms");
    }

    #[test]
    fn an_estimate_is_never_zero() {
        assert_eq!([400, 600].map(Duration::from_millis).map(about), ["under 1 s", "about 1 s"]);
    }

    #[test]
    fn a_plain_stream_gets_a_new_estimate_only_if_the_last_one_is_far_off() {
        let progress = Progress { bar: None, end: Arc::default() };
        let hours = |count: u64| {
            progress.ends_in(Duration::from_secs(3_600 * count));
            progress.left().map(|it| (it.as_secs_f64() / 3_600.0).round())
        };
        assert_eq!([10, 14, 16, 12, 3].map(hours), [10.0, 10.0, 16.0, 16.0, 3.0].map(Some));
    }

    #[test]
    fn lengths_are_read_easily() {
        for (seconds, text) in
            [(0.4, "0 s"), (59.6, "1 min"), (45.0, "45 s"), (200.0, "3 min 20 s")]
        {
            assert_eq!(length(Duration::from_secs_f64(seconds)), text);
        }
    }
}
