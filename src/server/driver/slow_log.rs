//! The latest requests that were slow, or that have failed for lack of answers.

use quorate_api::trace::Trace;
use std::collections::VecDeque;

/// So many requests are kept.
const ENTRIES: usize = 64;
/// Further ones in the same second are only counted, so that a burst does not empty the log.
const PER_SECOND: u64 = 4;
/// The node's log gets one line in this time.
const LOGGED_US: u64 = 10_000_000;

#[derive(Default)]
pub struct SlowLog {
    /// 0: the log is off.
    pub threshold_us: u64,
    /// Also of those that were not kept.
    pub count: u64,
    entries: VecDeque<Trace>,
    /// The present second and its entries, of slow requests and of those that have failed at once.
    seconds: [(u64, u64); 2],
    next_line_us: u64,
}

impl SlowLog {
    /// Counts a request if it belongs here. Returns whether to [`Self::push`] it.
    #[inline]
    pub fn admits(&mut self, now_us: u64, took_us: u64, lacks_answers: bool) -> bool {
        if self.threshold_us == 0 || took_us < self.threshold_us && !lacks_answers {
            return false;
        }
        let (second, own) =
            (now_us / 1_000_000, &mut self.seconds[usize::from(took_us < self.threshold_us)]);
        *own = (second, if own.0 == second { own.1 + 1 } else { 1 });
        self.count += 1;
        own.1 <= PER_SECOND
    }

    /// The node's log does not name the key: its readers have no roles.
    pub fn push(&mut self, now_us: u64, trace: Trace) {
        if now_us >= self.next_line_us {
            self.next_line_us = now_us + LOGGED_US;
            let (Trace { operation, outcome, .. }, in_all) = (&trace, self.count);
            let (took_ms, replicas) = (trace.took_us / 1_000, trace.summary());
            tracing::info!(%operation, %outcome, took_ms, in_all, "slow request: {replicas}");
        }
        // Retries of a request that fails at once must not displace the timeouts before them.
        let is_quick = |it: &Trace| it.took_us < self.threshold_us;
        let is_repeated = |it: &Trace| {
            (&it.operation, &it.outcome, &it.unanswered)
                == (&trace.operation, &trace.outcome, &trace.unanswered)
        };
        self.entries.retain(|it| !(is_quick(&trace) && is_quick(it) && is_repeated(it)));
        if self.entries.len() == ENTRIES {
            self.entries.pop_front();
        }
        self.entries.push_back(trace);
    }

    /// Oldest first.
    pub fn entries(&self) -> Vec<Trace> {
        self.entries.iter().cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_strategies::NodeId;

    #[test]
    fn a_flood_is_counted_but_only_sampled() {
        let mut log = SlowLog { threshold_us: 100, ..SlowLog::default() };
        assert!(!log.admits(0, 99, false) && log.admits(0, 0, true));
        for now_us in (1..101_000).map(|ms| ms * 1_000) {
            if log.admits(now_us, 100, false) {
                let mut trace = Trace::new(NodeId(1), "get", None);
                (trace.ended_us, trace.took_us) = (now_us, 100);
                log.push(now_us, trace);
            }
        }
        let seconds = Vec::from_iter(log.entries().iter().map(|it| it.ended_us / 1_000_000));
        assert_eq!((log.count, seconds.len(), seconds[0], seconds[63]), (101_000, 64, 85, 100));
        assert!(!SlowLog::default().admits(0, u64::MAX, true));
    }

    #[test]
    fn retries_that_fail_at_once_take_one_entry() {
        let mut log = SlowLog { threshold_us: 100, ..SlowLog::default() };
        for now_us in (0..60_000).map(|ms| ms * 1_000) {
            let mut trace = Trace::new(NodeId(1), "scan", None);
            trace.took_us = if now_us == 500_000 { 5_000 } else { 0 };
            if log.admits(now_us, trace.took_us, true) {
                log.push(now_us, trace);
            }
        }
        assert_eq!(Vec::from_iter(log.entries().iter().map(|it| it.took_us)), [5_000, 0]);
    }
}
