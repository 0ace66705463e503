//! What long work shows on standard error: a live line on a terminal, else a periodic one.

use super::exit::sentence;
use super::streams::say;
use indicatif::ProgressBar;
use quorate_admin::observer::{Meter, Observer, Pass};
use std::time::{Duration, Instant};

/// Shows the user what `quorate_admin` does.
pub struct Terminal;

impl Observer for Terminal {
    fn note(&self, text: &str) {
        say(text);
    }

    fn warn(&self, text: &str) {
        say(format!("warning: {text}"));
    }

    fn miss(&self, keys: u64, error: quorate_admin::Error) {
        say(format!("missing: {keys} keys: {}", sentence(&error.into())));
    }

    fn begin(&self, pass: Pass) -> Box<dyn Meter> {
        let verb = match pass {
            Pass::Backup => "backed up",
            Pass::Check => "checked",
            Pass::Restore => "processed",
            Pass::Import => "imported",
            Pass::Export => "exported",
        };
        Box::new(Line { verb, bar: ProgressBar::new_spinner(), shown: Instant::now() })
    }
}

struct Line {
    verb: &'static str,
    bar: ProgressBar,
    shown: Instant,
}

impl Meter for Line {
    fn show(&mut self, keys: u64, share: Option<f64>) {
        let elapsed = self.shown.elapsed();
        if elapsed < Duration::from_millis(200) || (self.bar.is_hidden() && elapsed.as_secs() < 5) {
            return;
        }
        self.shown = Instant::now();
        let share = share.map(|it| format!(" ({:.0}%)", 100.0 * it)).unwrap_or_default();
        let line = format!("{} {keys} keys{share}", self.verb);
        if self.bar.is_hidden() { say(line) } else { self.bar.set_message(line) }
    }
}

impl Drop for Line {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}
