//! The latest time that has certainly passed, although some wall clocks may be fast.
//!
//! It is that of the slowest member. The clock of a silent one is continued by this node's
//! monotonic clock, so a node that is down holds nothing up.
//!
//! All clocks may leap together, and a cluster of one has no second clock. So a node also ignores a
//! forward step of its own until that has lasted a grace in which it did not know it to be wrong.
//! The time between two runs counts as such a step, unless a peer has run throughout. For that, the
//! passed time is saved together with records.

use crate::view::View;
use crate::{Effect, Health, Now, storage};
use quorate_storage::Engine;
use std::ops::Bound::Excluded;

/// How old the records of a disk are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Age {
    #[default]
    NoRecords,
    /// An earlier release has written them.
    Unknown,
    /// The time that had passed at the latest save, in seconds since 1970.
    AsOf(u64),
    /// Some may be missing, but none is outdated.
    Salvaged,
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
            Ok(Some(mark)) if mark == Age::SALVAGED => Age::Salvaged,
            Ok(Some(mark)) => {
                mark.first_chunk().map_or(Age::Unknown, |it| Age::AsOf(u64::from_be_bytes(*it)))
            }
            Ok(None) if has_records() => Age::Unknown,
            _ => Age::NoRecords,
        }
    }

    /// Whether a tombstone may have come and gone since. That takes at least a grace.
    pub(crate) fn exceeds(self, grace_ms: u32, now: Now) -> bool {
        match self {
            Age::NoRecords | Age::Salvaged => false,
            Age::Unknown => true,
            Age::AsOf(seconds) => (now.wall_us / 1_000)
                .checked_sub(seconds.saturating_mul(1_000))
                .is_none_or(|ms| ms >= grace_ms.into()),
        }
    }
}

pub(crate) struct PassedTime {
    /// The least lead of the wall clock on the monotonic one, in this window and the one before.
    leads_us: [i64; 2],
    window_ends_us: u64,
    /// As of the latest comparison, in seconds since 1970.
    pub seconds: u64,
    compare_at_us: u64,
    /// The value of `seconds` on the disk.
    saved_s: u64,
    gap: Option<Gap>,
}

/// The time between the last run and this one, while it does not count.
struct Gap {
    /// When it began, in seconds since 1970.
    from_s: u64,
    /// The monotonic time of this start.
    started_us: u64,
}

fn lead_us(now: Now) -> i64 {
    now.wall_us.wrapping_sub(now.mono_us) as i64
}

impl PassedTime {
    pub fn new(now: Now) -> PassedTime {
        let (window_ends_us, seconds, compare_at_us, saved_s, gap) = Default::default();
        let leads_us = [lead_us(now); 2];
        PassedTime { leads_us, window_ends_us, seconds, compare_at_us, saved_s, gap }
    }

    /// Goes on from where an earlier run has ended.
    pub fn resume(&mut self, age: Age, now: Now) {
        if let Age::AsOf(from_s) = age {
            self.gap = Some(Gap { from_s, started_us: now.mono_us });
        }
    }

    /// Adds the time to a commit, if it has advanced.
    #[inline]
    pub fn save(&mut self, out: &mut Vec<Effect>) {
        if std::mem::replace(&mut self.saved_s, self.seconds) != self.seconds {
            out.push(Effect::note(storage::PASSED, self.seconds.to_be_bytes().to_vec().into()));
        }
    }

    /// Is called at each judgement. Unless it `is_awaited`, the clocks are compared only rarely.
    pub fn follow(&mut self, view: &View, now: Now, is_awaited: bool) {
        let grace_us = u64::from(view.settings.timing.grace_ms()) * 1_000;
        if view.is_ahead {
            self.leads_us = [self.least_lead_us(); 2];
        } else if now.mono_us >= self.window_ends_us {
            self.leads_us = [lead_us(now), self.leads_us[0]];
            self.window_ends_us = now.mono_us + grace_us;
        }
        let has_lasted = |it: &Gap| now.mono_us >= it.started_us + grace_us && !view.is_ahead;
        self.gap.take_if(|it| has_lasted(it) || view.peer_clocks.ran_since(it.from_s));
        self.leads_us[0] = self.leads_us[0].min(lead_us(now));
        if (is_awaited || now.mono_us >= self.compare_at_us)
            && let Some(seconds) = self.compare(view, now)
        {
            (self.seconds, self.compare_at_us) = (seconds, now.mono_us + grace_us / 8);
        }
    }

    /// None: this node has not heard enough of the others.
    fn compare(&self, view: &View, now: Now) -> Option<u64> {
        let shows_us = |id| view.peer_clocks.wall_us(id, now.mono_us);
        if view.peers().any(|id| shows_us(id).is_none() && view.health(id) == Health::Unheard) {
            return None;
        }
        let slowest_us = match view.peers().next() {
            Some(_) => view.peers().filter_map(shows_us).min()?,
            None => u64::MAX,
        };
        let own_us = now.mono_us.saturating_add_signed(self.least_lead_us());
        let resumed_s = self.gap.as_ref().map_or(u64::MAX, |it| {
            it.from_s.saturating_add(now.mono_us.saturating_sub(it.started_us) / 1_000_000)
        });
        Some(resumed_s.min(slowest_us.min(own_us) / 1_000_000))
    }

    fn least_lead_us(&self) -> i64 {
        self.leads_us[0].min(self.leads_us[1])
    }
}
