//! The latest time that has certainly passed, although some wall clocks may be fast.
//!
//! It is that of the slowest member. The clock of a silent one is continued by this node's
//! monotonic clock, so a node that is down holds nothing up.
//!
//! All clocks may leap together, and a cluster of one has no second clock. So the node's own clock
//! counts only without its [steps](crate::time::clock_steps). A start may hide one, so the passed
//! time is saved together with records.

use super::clock_steps::ClockSteps;
use crate::cluster::storage;
use crate::{Effect, Now};
use quorate_storage::Engine;
use std::ops::Bound::Excluded;

/// How old the records of a disk are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Age {
    #[default]
    NoRecords,
    /// An earlier release has written them.
    Unknown,
    AsOf {
        /// The time that had passed at the latest save, since 1970.
        seconds: u64,
        /// [`Uptime::boot`] at that time.
        boot: u64,
        /// When that boot was by the node's clock without its steps, in microseconds since 1970.
        booted_us: u64,
    },
    /// Some may be missing, but none is outdated.
    Salvaged,
}

/// Tells a start how much time has passed since an earlier one, unless the machine has restarted.
#[derive(Clone, Copy, Debug, Default)]
pub struct Uptime {
    /// Differs for each boot of each machine. 0: unknown.
    pub boot: u64,
    /// The time from that boot until the node's monotonic clock showed 0.
    pub offset_us: u64,
}

impl Age {
    /// The value of [`storage::PASSED`] that stands for [`Age::Salvaged`].
    pub const SALVAGED: &[u8] = b"salvaged";

    /// A disk that cannot be read has nothing to spread.
    pub fn of(engine: &dyn Engine) -> Age {
        let (after, until) = storage::all_records_and_copies();
        let has_records =
            || engine.scan(Excluded(&after), Excluded(&until), 1).is_ok_and(|it| !it.is_empty());
        match engine.get(&storage::PASSED) {
            Ok(Some(mark)) => Age::read(&mark),
            Ok(None) if has_records() => Age::Unknown,
            _ => Age::NoRecords,
        }
    }

    fn read(mark: &[u8]) -> Age {
        match storage::numbers(mark)[..] {
            _ if mark == Age::SALVAGED => Age::Salvaged,
            [seconds, boot, booted_us] => Age::AsOf { seconds, boot, booted_us },
            _ => Age::Unknown,
        }
    }

    /// Whether a tombstone may have come and gone since. That takes at least a grace.
    pub(crate) fn exceeds(self, grace_ms: u32, now: Now) -> bool {
        match self {
            Age::NoRecords | Age::Salvaged => false,
            Age::Unknown => true,
            Age::AsOf { seconds, .. } => (now.wall_us / 1_000)
                .checked_sub(seconds.saturating_mul(1_000))
                .is_none_or(|ms| ms >= grace_ms.into()),
        }
    }
}

#[derive(Default)]
pub(crate) struct PassedTime {
    pub steps: ClockSteps,
    /// As of the latest comparison, in seconds since 1970.
    pub seconds: u64,
    compare_at_us: u64,
    /// The value of `seconds` on the disk.
    saved_s: u64,
    uptime: Uptime,
    /// See [`Age::AsOf`].
    booted_us: u64,
}

impl PassedTime {
    /// Goes on from where an earlier run has ended. If the disk does not tell that, the clock may
    /// be ahead by `doubt_us`.
    pub fn resume(&mut self, (age, uptime): (Age, Uptime), doubt_us: u64, now: Now) {
        self.uptime = uptime;
        let since = |passed_us| now.wall_us.saturating_sub(passed_us);
        match age {
            Age::AsOf { boot, booted_us, .. } if boot == uptime.boot && boot != 0 => {
                let passed_us = booted_us.saturating_add(uptime.offset_us + now.mono_us);
                self.steps.forward(now, since(passed_us));
            }
            Age::AsOf { seconds, .. } => {
                self.steps.booted(now, since(seconds.saturating_mul(1_000_000)));
            }
            _ => self.steps.booted(now, doubt_us),
        }
    }

    /// Adds the time to a commit, if it has advanced.
    #[inline]
    pub fn save(&mut self, out: &mut Vec<Effect>) {
        if std::mem::replace(&mut self.saved_s, self.seconds) != self.seconds {
            let numbers = [self.seconds, self.uptime.boot, self.booted_us];
            out.push(Effect::note(storage::PASSED, storage::of_numbers(numbers)));
        }
    }

    /// Is called at each judgement. Unless it `is_awaited`, the clocks are compared only rarely.
    /// `slowest_us` finds the slowest wall clock of any peer.
    pub fn follow(
        &mut self,
        (now, grace_ms): (Now, u32),
        is_ahead: bool,
        is_awaited: bool,
        slowest_us: impl FnOnce() -> Option<u64>,
    ) {
        let grace_us = u64::from(grace_ms) * 1_000;
        if is_ahead {
            self.steps.contradict(now);
        }
        self.steps.outlast(now, grace_us);
        if (is_awaited || now.mono_us >= self.compare_at_us)
            && let Some(slowest_us) = slowest_us()
        {
            let own_us = now.wall_us.saturating_sub(self.steps.total_us());
            self.booted_us = own_us.saturating_sub(self.uptime.offset_us + now.mono_us);
            self.seconds = slowest_us.min(own_us) / 1_000_000;
            self.compare_at_us = now.mono_us + grace_us / 8;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// At 258 s, in boot 7, which began at 256 us.
    const SAVED: &[u8] = b"\0\0\0\0\0\0\x01\x02\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\x01\0";

    #[test]
    fn the_mark_keeps_its_bytes() {
        let (uptime, mut out) = (Uptime { boot: 7, offset_us: 0 }, Vec::new());
        PassedTime { seconds: 258, uptime, booted_us: 256, ..Default::default() }.save(&mut out);
        let [Effect::Save { key, record, .. }] = &out[..] else { panic!("{out:?}") };
        assert_eq!((&key[..], &record[..]), (&b"npassed"[..], SAVED));
    }

    #[test]
    fn only_the_same_boot_vouches_for_the_time_between_two_runs() {
        let now = Now { mono_us: 0, wall_us: 300_000_256 };
        let doubts_s = [7, 8].map(|boot| {
            let (mut time, uptime) =
                (PassedTime::default(), Uptime { boot, offset_us: 290_000_000 });
            time.resume((Age::read(SAVED), uptime), 0, now);
            time.steps.total_us() / 1_000_000
        });
        assert_eq!(doubts_s, [10, 42]);
    }
}
