//! The hybrid logical clock. It follows the wall clock, but is never behind a timestamp that this
//! node has received.
//!
//! Kulkarni, Demirbas, Madappa, Avva, Leone: "Logical Physical Clocks and Consistent Snapshots in
//! Globally Distributed Databases", 2014. A timestamp is one `u64`:
//!
//! ```text
//!   63                                        12 11          0
//!   [ microseconds since 1970, good until 2112  |  counter   ]
//! ```
//!
//! If the counter overflows, the microseconds grow by one. This is harmless, because only the order
//! of timestamps matters.
//!
//! A version consists of a timestamp and the actor id of the node that has created it. So the clock
//! also holds the actor id. A node takes a new actor id when it could create the same version twice
//! with the old one: after its clock was set back, and after it has lost a record.

use crate::Now;
use quorate_strategies::conflict::{LOGICAL_BITS as COUNTER_BITS, Stamp};
use xxhash_rust::xxh3::xxh3_64;

/// Why a node with a fast clock refuses a request.
pub const CLOCK_AHEAD: &str = "the wall clock of this node is more than \
    `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on \
    both sides, and whether this machine was suspended";

const WALL_US_MAX: u64 = u64::MAX >> COUNTER_BITS;

/// How long this node remembers that a peer's wall clock is ahead. Each message of the peer renews
/// this.
const WINDOW_US: u64 = 30_000_000;

/// The clock of one node. The timestamps of one actor id always increase, even if the wall clock
/// does not.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock {
    actor: u64,
    last: u64,
    pub drift_max_us: u64,
    /// How far the fastest wall clock in the cluster is ahead of this node's own. The two values
    /// are those of the current window and of the one before.
    lead_us: [u64; 2],
    window_ends_us: u64,
    /// The present when a lead was last forgotten. Otherwise expired values would come back.
    floor_us: u64,
}

/// The error if a peer's wall clock is too far ahead of this node's own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Drift {
    pub ahead_ms: u64,
}

impl Clock {
    pub fn new(drift_max_ms: u32, actor: u64) -> Self {
        let drift_max_us = u64::from(drift_max_ms) * 1_000;
        let (last, lead_us, window_ends_us, floor_us) = Default::default();
        Clock { actor, last, drift_max_us, lead_us, window_ends_us, floor_us }
    }

    /// A new, unique stamp for a version.
    pub fn stamp(&mut self, wall_us: u64) -> Stamp {
        if self.is_from_a_wrong_clock(wall_us) {
            self.last = 0;
            self.renew_actor();
        }
        self.last = (self.last + 1).max(at(self.present_us(wall_us)));
        Stamp::new(self.actor, self.last)
    }

    pub fn actor(&self) -> u64 {
        self.actor
    }

    /// Takes an actor id that was never used before.
    pub fn renew_actor(&mut self) {
        self.actor = next_actor(self.actor);
    }

    /// The current timestamp, for headers of messages. It is not unique.
    pub fn peek(&self, wall_us: u64) -> u64 {
        let last = if self.is_from_a_wrong_clock(wall_us) { 0 } else { self.last };
        last.max(at(self.present_us(wall_us)))
    }

    /// Whether the last timestamp is from a time when this node's wall clock was too far ahead. The
    /// clock was corrected since. Versions must not continue from that timestamp, because under
    /// `lww` they would win over all writes of other nodes.
    fn is_from_a_wrong_clock(&self, wall_us: u64) -> bool {
        (self.last >> COUNTER_BITS) > wall_us.saturating_add(self.drift_max_us)
    }

    /// Microseconds since 1970, as the fastest wall clock in the cluster shows them. Otherwise a
    /// node with a slow clock would create versions that are older than acknowledged ones, and
    /// values that have already expired.
    pub fn present_us(&self, wall_us: u64) -> u64 {
        let present_us = wall_us.saturating_add(self.lead_us[0].max(self.lead_us[1]));
        let is_corrected = self.floor_us > wall_us.saturating_add(self.drift_max_us);
        if is_corrected { present_us } else { present_us.max(self.floor_us) }
    }

    /// Handles the clocks in a peer's message: its hybrid clock `remote`, and its wall clock
    /// `remote_us`. Fails if the wall clock is too far ahead. The hybrid clock may be further
    /// ahead, since the peer can have it from other nodes. Then this clock follows only up to the
    /// allowed drift from the wall clock. So nodes cannot drive each other's clocks further and
    /// further ahead.
    pub fn observe(&mut self, remote: u64, remote_us: u64, now: Now) -> Result<(), Drift> {
        let ahead_us = remote_us.saturating_sub(now.wall_us);
        if ahead_us > self.drift_max_us {
            return Err(Drift { ahead_ms: ahead_us / 1_000 });
        }
        // The wall clock was set back. That time must not count again when it comes near.
        self.floor_us = self.floor_us.min(self.present_us(now.wall_us));
        if now.mono_us >= self.window_ends_us {
            if self.lead_us[1] > self.lead_us[0] {
                self.floor_us = self.present_us(now.wall_us);
            }
            self.lead_us = [0, self.lead_us[0]];
            self.window_ends_us = now.mono_us + WINDOW_US;
        }
        self.lead_us[0] = self.lead_us[0].max(ahead_us);
        let most = at(now.wall_us.saturating_add(self.drift_max_us));
        self.last = self.last.max(remote.min(most));
        Ok(())
    }
}

/// The actor id that a node takes after `actor`.
pub fn next_actor(actor: u64) -> u64 {
    xxh3_64(&actor.to_le_bytes())
}

fn at(wall_us: u64) -> u64 {
    wall_us.min(WALL_US_MAX) << COUNTER_BITS
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    const SECOND: u64 = 1_000_000;

    fn clock(drift_max_ms: u32) -> Clock {
        Clock::new(drift_max_ms, 7)
    }

    fn now(wall_us: u64) -> Now {
        Now { mono_us: wall_us, wall_us }
    }

    fn ms(clock: &Clock, wall_us: u64) -> u64 {
        (clock.peek(wall_us) >> COUNTER_BITS) / 1_000
    }

    #[test]
    fn a_slow_clock_keeps_up_with_the_fastest_one_between_two_messages() {
        let mut slow = clock(10_000);
        slow.observe(at(12 * SECOND), 12 * SECOND, now(10 * SECOND)).unwrap();
        assert_eq!(ms(&slow, 15 * SECOND), 17_000);
        slow.observe(at(60 * SECOND), 60 * SECOND, now(60 * SECOND)).unwrap();
        slow.observe(at(91 * SECOND), 91 * SECOND, now(91 * SECOND)).unwrap();
        assert_eq!(ms(&slow, 95 * SECOND), 95_000, "a lead that is gone is forgotten");
    }

    #[test]
    fn times_increase_while_the_wall_clock_stands_or_jumps_back() {
        let mut clock = clock(10_000);
        let first = clock.stamp(10 * SECOND).time;
        let second = clock.stamp(10 * SECOND).time;
        let third = clock.stamp(3 * SECOND).time;
        assert!(first < second && second < third);
        assert_eq!(ms(&clock, 3 * SECOND), 10_000);
    }

    #[test]
    fn a_clock_follows_a_peer_that_is_ahead() {
        let mut clock = clock(1_000);
        let remote = at(10 * SECOND + 900_000) + 7;
        clock.observe(remote, 10 * SECOND, now(10 * SECOND)).unwrap();
        assert_eq!(clock.stamp(10 * SECOND).time, remote + 1);
    }

    #[test]
    fn a_drift_beyond_the_bound_is_refused_and_not_followed() {
        let mut clock = clock(1_000);
        let before = clock.stamp(10 * SECOND).time;
        let ahead_us = 11 * SECOND + 1_000;
        let refused = clock.observe(at(ahead_us), ahead_us, now(10 * SECOND));
        assert_eq!(refused, Err(Drift { ahead_ms: 1_001 }));
        assert_eq!(clock.stamp(10 * SECOND).time, before + 1);
    }

    #[test]
    fn a_clock_that_was_wrong_starts_again_under_another_actor() {
        let mut clock = clock(1_000);
        let wrong = clock.stamp(700 * SECOND);
        assert_eq!(ms(&clock, 100 * SECOND), 100_000);
        let corrected = clock.stamp(100 * SECOND);
        assert_eq!(corrected.time, at(100 * SECOND));
        assert_ne!(corrected.actor, wrong.actor);
        assert_eq!(clock.stamp(100 * SECOND).actor, corrected.actor);
    }

    #[test]
    fn a_peer_is_not_blamed_for_the_clock_of_a_third() {
        let mut clock = clock(1_000);
        let of_third = at(11 * SECOND + 500_000);
        clock.observe(of_third, 10 * SECOND + 100, now(10 * SECOND)).unwrap();
        assert_eq!(ms(&clock, 10 * SECOND), 11_000, "followed up to the bound");
    }

    #[test]
    fn peers_cannot_pull_each_other_ahead_step_by_step() {
        let (mut left, mut right) = (clock(1_000), clock(1_000));
        let at_us = 10 * SECOND;
        left.observe(at(at_us + 900_000), at_us + 900_000, now(at_us)).unwrap();
        right.observe(left.stamp(at_us).time, at_us, now(at_us)).unwrap();
        for _ in 0..100 {
            left.observe(right.stamp(at_us).time, at_us, now(at_us)).unwrap();
            right.observe(left.stamp(at_us).time, at_us, now(at_us)).unwrap();
        }
        assert!(ms(&right, at_us) <= 10_900);
    }
}
