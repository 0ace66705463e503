//! How a node notices that it has stood still, or that its wall clock is wrong.

use crate::{Effect, Node, Now};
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

impl Node {
    /// Notices that the process was suspended. Writes that have waited since then must be refused.
    /// Their clients may have given up and written something else, which an old write could
    /// replace.
    pub(super) fn notice_suspension(&mut self, now: Now) {
        let late_us = now.mono_us.saturating_sub(self.membership.judge_due_us());
        if late_us > SUSPENDED_US {
            self.suspended = Some((now.mono_us + CATCH_UP_US, late_us / 1_000));
            self.may_be_old_us = now.mono_us + (late_us / 4).clamp(CATCH_UP_US, BACKLOG_US);
        } else if self.suspended.is_some_and(|(until_us, _)| now.mono_us >= until_us) {
            self.suspended = None;
        }
    }

    /// Whether a request without an age may have waited through a suspension. `begun_us`: when its
    /// first bytes were read. The rest of it may have taken any time.
    pub fn may_have_waited(&self, begun_us: u64) -> bool {
        begun_us < self.may_be_old_us
    }

    /// The others ignore a node whose clock is far ahead. But what it stores meanwhile would
    /// replace their newer writes once the clock is right again.
    pub(super) fn compare_wall_clocks(&mut self, now: Now) {
        let (by_us, removed) = (self.clock.drift_max_us, &self.settings.removed);
        let heartbeat_us = u64::from(self.settings.timing.heartbeat_interval_ms) * 1_000;
        self.is_ahead = self.settings.limits.clock_check
            && self.peer_clocks.are_behind(now, by_us, heartbeat_us, self.is_ahead, removed);
    }

    /// A hypervisor can freeze a machine together with its monotonic clock. Then only other
    /// clocks show how old the open requests are, and whether their answers still count.
    pub(super) fn notice_freeze(&mut self, now: Now, out: &mut Vec<Effect>) {
        let before = std::mem::replace(&mut self.compared, now);
        let passed_us = now.mono_us.wrapping_sub(before.mono_us) as i64;
        let jump_us = (now.wall_us.wrapping_sub(before.wall_us) as i64).wrapping_sub(passed_us);
        // NTP may slew the wall clock by a tenth.
        if jump_us > FROZEN_US + passed_us / 10 {
            self.age(now, jump_us, out);
        }
        // Silence does not put a clock right.
        let change_us = if self.is_ahead { jump_us.saturating_neg() } else { jump_us };
        if change_us > FROZEN_US {
            self.compare_wall_clocks(now);
        }
    }

    /// The wall clock is put right later, or never. A batch of a peer shows the freeze at once.
    pub(super) fn notice_missed_time(&mut self, now: Now, header: &Header, out: &mut Vec<Effect>) {
        let missed_us = self.peer_clocks.missed_us(header, now.mono_us);
        if let Some(missed_us) = missed_us.filter(|us| *us > MISSED_US) {
            self.age(now, missed_us, out);
        }
    }

    /// For how long this node knows to have been frozen, in all. Messages from before a freeze must
    /// not get a later header: their deadlines would seem that much later.
    pub fn frozen_us(&self) -> u64 {
        self.peer_clocks.frozen_us
    }

    fn age(&mut self, now: Now, frozen_us: i64, out: &mut Vec<Effect>) {
        self.peer_clocks.stood_still(frozen_us, now.mono_us);
        self.bootstrap.iter_mut().for_each(|bootstrap| bootstrap.age(frozen_us));
        let (coordinator, _, mut ctx) = self.split(now, out);
        coordinator.age(&mut ctx, frozen_us as u64);
    }
}
