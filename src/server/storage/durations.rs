//! How long the engine takes for commits, and for reads that need the disk.

use parking_lot::Mutex;
use quorate_protocol::Histogram;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// A warning covers the present period and the one before.
const PERIOD_US: u64 = 30_000_000;
/// Fewer slow calls may be chance.
const LEAST_SLOW: u64 = 3;
/// They count if they are one such part of all calls, or of the time of a period.
const PART: u64 = 10;

#[derive(Clone, Copy)]
pub enum Access {
    Commit,
    Read,
}

impl Access {
    pub const NAMES: [&str; 2] = ["commit", "read"];
}

#[derive(Default)]
pub struct Durations {
    /// 0: no call counts as slow.
    pub slow_us: AtomicU64,
    by_access: [Mutex<Series>; 2],
}

#[derive(Default)]
struct Series {
    histogram: Histogram,
    /// By the parity of their number.
    periods: [Period; 2],
}

#[derive(Clone, Copy, Default)]
struct Period {
    number: u64,
    calls: u64,
    slow_calls: u64,
    slow_us: u64,
}

impl Durations {
    pub fn record(&self, access: Access, begun_us: u64, ended_us: u64) {
        let (took_us, number) = (ended_us.saturating_sub(begun_us), ended_us / PERIOD_US);
        let mut series = self.by_access[access as usize].lock();
        series.histogram.record(took_us);
        let period = &mut series.periods[number as usize % 2];
        if period.number != number {
            *period = Period { number, ..Period::default() };
        }
        period.calls += 1;
        if (1..=took_us).contains(&self.slow_us.load(Relaxed)) {
            (period.slow_calls, period.slow_us) = (period.slow_calls + 1, period.slow_us + took_us);
        }
    }

    pub fn histograms(&self) -> [Histogram; 2] {
        self.by_access.each_ref().map(|it| it.lock().histogram.clone())
    }

    /// Each is a sentence about this node, without its subject.
    pub fn warnings(&self, now_us: u64) -> impl Iterator<Item = String> {
        self.by_access.iter().zip(Access::NAMES).filter_map(move |(series, name)| {
            let periods = series.lock().periods;
            let recent = periods.iter().filter(|it| it.number + 1 >= now_us / PERIOD_US);
            let sum = |of: fn(&Period) -> u64| recent.clone().map(of).sum::<u64>();
            let (calls, slow, us) =
                (sum(|it| it.calls), sum(|it| it.slow_calls), sum(|it| it.slow_us));
            (slow >= LEAST_SLOW && (slow * PART >= calls || us * PART >= PERIOD_US)).then(|| {
                let ms = us / slow / 1_000;
                format!(
                    "has a slow disk: {slow} of its last {calls} {name}s took {ms} ms on average"
                )
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_needs_more_than_a_hiccup_and_passes() {
        let durations = Durations { slow_us: 100_000.into(), ..Durations::default() };
        let commits = |count, us| (0..count).for_each(|_| durations.record(Access::Commit, 0, us));
        let said = |now_us| Vec::from_iter(durations.warnings(now_us));
        commits(96, 1_000);
        commits(3, 200_000);
        assert!(said(0).is_empty());
        commits(1, 3_000_000);
        assert_eq!(
            said(PERIOD_US),
            ["has a slow disk: 4 of its last 100 commits took 900 ms on average"]
        );
        assert!(said(2 * PERIOD_US).is_empty());
    }
}
