//! How a node notices that it has stood still, or that its wall clock is wrong.

use super::peer_clocks::PeerClocks;
use crate::{Now, Settings};
use quorate_api::Header;

/// If a timer is later than this, the process was suspended.
const SUSPENDED_US: u64 = 500_000;

/// After a pause, requests that have arrived in the meantime are handled within this time.
const CATCH_UP_US: u64 = 100_000;

/// Many large requests take longer until each has begun to be read: a quarter of the pause, up to
/// this.
const BACKLOG_US: u64 = 1_000_000;

/// A smaller jump of the wall clock against the monotonic one is noise.
const FROZEN_US: i64 = 10_000;

/// If the clock of a peer has gained less on this one, nothing is made of it yet.
const MISSED_US: i64 = 100_000;

pub(crate) struct Timekeeper {
    /// What both clocks showed at the latest step.
    stepped: Now,
    /// Set after the process was suspended. The first number is the time until which old requests
    /// may still arrive, in microseconds. The second is the length of the pause in milliseconds.
    suspended: Option<(u64, u64)>,
    /// A request that has begun to arrive before this may have waited through a suspension.
    may_be_old_us: u64,
    is_ahead: bool,
}

/// How the wall clock has moved against the monotonic one since the latest step.
pub(crate) struct Jump {
    /// For how long the machine may have been frozen.
    pub frozen_us: Option<i64>,
    /// By how much it was set back.
    pub back_us: Option<u64>,
    /// Whether [`Timekeeper::compare_wall_clocks`] is due.
    pub needs_comparison: bool,
}

/// The wall clock is put right later, or never. A batch of a peer shows a freeze at once.
pub(crate) fn missed_us(peers: &PeerClocks, header: &Header, now: Now) -> Option<i64> {
    peers.missed_us(header, now.mono_us).filter(|us| *us > MISSED_US)
}

impl Timekeeper {
    pub fn stepped(&self) -> Now {
        self.stepped
    }

    pub fn new(now: Now) -> Timekeeper {
        Timekeeper { stepped: now, suspended: None, may_be_old_us: 0, is_ahead: false }
    }

    pub fn stepped_us(&self) -> u64 {
        self.stepped.mono_us
    }

    /// Set for a moment after a suspension: for how long it was.
    pub fn suspended_ms(&self) -> Option<u64> {
        self.suspended.map(|(_, paused_ms)| paused_ms)
    }

    /// Whether this node's wall clock is too far ahead of those of most others.
    pub fn is_ahead(&self) -> bool {
        self.is_ahead
    }

    pub fn may_have_waited(&self, begun_us: u64) -> bool {
        begun_us < self.may_be_old_us
    }

    /// Notices that the process was suspended. Writes that have waited since then must be refused.
    /// Their clients may have given up and written something else, which an old write could
    /// replace.
    pub fn notice_suspension(&mut self, now: Now, timer_due_us: u64) {
        let late_us = now.mono_us.saturating_sub(timer_due_us);
        if late_us > SUSPENDED_US {
            self.suspended = Some((now.mono_us + CATCH_UP_US, late_us / 1_000));
            self.may_be_old_us = now.mono_us + (late_us / 4).clamp(CATCH_UP_US, BACKLOG_US);
        } else if self.suspended.is_some_and(|(until_us, _)| now.mono_us >= until_us) {
            self.suspended = None;
        }
    }

    /// The others ignore a node whose clock is far ahead. But what it stores meanwhile would
    /// replace their newer writes once the clock is right again.
    pub fn compare_wall_clocks(&mut self, now: Now, settings: &Settings, peers: &mut PeerClocks) {
        let (by_us, removed) =
            (u64::from(settings.timing.max_clock_drift_ms) * 1_000, &settings.removed);
        let heartbeat_us = u64::from(settings.timing.heartbeat_interval_ms) * 1_000;
        self.is_ahead = settings.limits.clock_check
            && peers.are_behind(now, by_us, heartbeat_us, self.is_ahead, removed);
    }

    /// A hypervisor can freeze a machine together with its monotonic clock. Then only other
    /// clocks show how old the open requests are, and whether their answers still count.
    pub fn advance(&mut self, now: Now) -> Jump {
        let before = std::mem::replace(&mut self.stepped, now);
        let passed_us = now.mono_us.wrapping_sub(before.mono_us) as i64;
        let jump_us = (now.wall_us.wrapping_sub(before.wall_us) as i64).wrapping_sub(passed_us);
        // NTP may slew the wall clock by a tenth.
        let is_step = jump_us.saturating_abs() > FROZEN_US + passed_us / 10;
        let frozen_us = (is_step && jump_us > 0).then_some(jump_us);
        let back_us = (is_step && jump_us < 0).then_some(jump_us.unsigned_abs());
        // Silence does not put a clock right.
        let change_us = if self.is_ahead { jump_us.saturating_neg() } else { jump_us };
        Jump { frozen_us, back_us, needs_comparison: change_us > FROZEN_US }
    }
}
