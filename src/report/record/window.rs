//! What a trial has recorded about a part of its measured phase. As in the whole trial, an
//! operation counts where it was due, so a window cannot escape an outage by ending before it.

use super::{ALL, FAILED_PREFIX, Latencies, Subject, Trial, growing_histogram, is_kind};
use quorate_checks::latencies::add;
use std::ops::Range;

/// The operations of one kind within some whole seconds.
pub(crate) struct Window<'a> {
    pub trial: &'a Trial,
    pub kind: &'a str,
    pub seconds: Range<u64>,
}

/// What became of the operations that were due in a window.
pub(crate) struct Due {
    pub acknowledged: Latencies,
    pub lost: u64,
}

impl Due {
    pub fn count(&self) -> u64 {
        self.acknowledged.len() + self.lost
    }
}

impl Window<'_> {
    fn has(&self, kind: &str, second: u64) -> bool {
        self.seconds.contains(&second) && kind != ALL && is_kind(kind, self.kind)
    }

    /// Acknowledgements per second that came within it. None if the trial has no series.
    pub fn rate(&self) -> Option<f64> {
        self.trial.series.first()?;
        let own = self.trial.series.iter().filter(|it| self.has(&it.kind, it.second as u64));
        let end_s = self.trial.measured_s.min(self.seconds.end as f64);
        Some(
            own.map(|it| it.acknowledged).sum::<u64>() as f64 / (end_s - self.seconds.start as f64),
        )
    }

    /// None if the trial has not recorded that.
    pub fn due(&self) -> Option<Due> {
        let all = self.trial.read_seconds.iter().chain(&self.trial.judged.seconds);
        let mut all = all.filter_map(|it| Some((it.tag(Subject::Due)?, it))).peekable();
        all.peek()?;
        let mut due = Due { acknowledged: growing_histogram(), lost: 0 };
        for (tag, it) in all {
            let failed = tag.strip_prefix(FAILED_PREFIX);
            if self.has(failed.unwrap_or(tag), it.second) {
                let part = quorate_formats::histogram::decode(&it.encoded[0]).ok()?;
                match failed {
                    Some(_) => due.lost += part.len(),
                    None => add(&mut due.acknowledged, &part).ok()?,
                }
            }
        }
        Some(due)
    }
}
