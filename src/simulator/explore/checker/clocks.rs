//! How wrong the clocks have been. A check that depends on them is widened by so much.

use super::Checker;
use super::availability::Part;
use crate::WALL_START_US;
use crate::scenario::{SentRequest, Statement};
use crate::world::World;
use quorate_protocol::storage::PASSED;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

/// A version may be created this long after the deadline of its write, because the coordinator may
/// have sent the write just before the deadline.
pub const LATE_US: u64 = 50_000;
/// So long after a boot, writes may replace what has expired meanwhile.
const BOOT_US: u64 = 120_000_000;
/// Longer than any scenario.
const UNBOUNDED_US: u64 = u64::MAX / 8;

/// How far any wall clock has been behind and ahead.
#[derive(Clone, Copy, Default)]
pub struct Skew {
    pub behind_us: u64,
    pub ahead_us: u64,
    /// Set while every error has been a step that no node may trust yet: the time of the first.
    pub stepped_us: Option<u64>,
}

#[derive(Default)]
pub struct Clocks {
    pub skew: Skew,
    /// Since when the monotonic clocks of these nodes stand still.
    frozen: BTreeMap<NodeId, u64>,
    /// The length of all earlier freezes.
    frozen_us: u64,
    /// When a clock was first set.
    first_set_us: Option<u64>,
    /// A node may have taken a wrong clock for right.
    is_trusted: bool,
    /// When each node last hid a value that only a step had ended.
    pub hid_us: BTreeMap<NodeId, u64>,
}

impl Clocks {
    pub fn note(&mut self, world: &World) {
        let (true_us, Skew { behind_us, ahead_us, .. }) =
            (WALL_START_US + world.now_us(), &mut self.skew);
        for now in world.ids().filter_map(|id| world.now_of(id)) {
            *behind_us = true_us.saturating_sub(now.wall_us).max(*behind_us);
            *ahead_us = now.wall_us.saturating_sub(true_us).max(*ahead_us);
        }
        let grace_us = u64::from(world.config().cluster.timing.grace_ms()) * 1_000;
        let grace_us = grace_us.min(BOOT_US);
        let is_young = |us: &u64| !self.is_trusted && world.now_us() < us + grace_us;
        self.skew.stepped_us = self.first_set_us.filter(is_young);
    }

    /// A drift is no step, and a disk that does not tell the time of its last run shows none.
    pub fn apply(&mut self, world: &World, statement: &Statement) {
        let knows_time = |id| world.disk(id).is_ok_and(|it| matches!(it.get(&PASSED), Ok(Some(_))));
        self.is_trusted |= match *statement {
            Statement::ClockOffset { node, .. } => {
                self.first_set_us.get_or_insert(world.now_us());
                world.node(node).is_none() && !knows_time(node) || world.is_paused(node)
            }
            Statement::Start { node, options } => {
                self.first_set_us.is_some() && (options.empty || !knows_time(node))
            }
            Statement::ClockDrift { .. } => true,
            _ => false,
        };
    }

    /// Whether the coordinator of a request may have hidden its value.
    pub fn may_have_hidden(&self, sent: &SentRequest) -> bool {
        self.hid_us.get(&sent.request.node).is_some_and(|us| *us >= sent.at_us)
    }

    pub fn freeze(&mut self, now_us: u64, node: NodeId) {
        self.frozen.entry(node).or_insert(now_us);
    }

    /// Returns whether its clock stood still.
    pub fn thaw(&mut self, now_us: u64, node: NodeId) -> bool {
        let since_us = self.frozen.remove(&node);
        self.frozen_us += since_us.map_or(0, |us| now_us - us);
        since_us.is_some()
    }

    pub fn were_wrong(&self) -> bool {
        self.skew.ahead_us + self.skew.behind_us + self.frozen_us > 0 || !self.frozen.is_empty()
    }
}

/// How far the timestamps of a key may be from the times of their writes.
#[derive(Clone, Copy)]
pub struct ClockError {
    /// This never ends, because later versions follow a timestamp from the future.
    pub ahead_us: u64,
    behind_us: u64,
    /// The last moment at which a clock was wrong, and how far a node follows one that is ahead.
    right_us: u64,
    drift_us: u64,
}

impl ClockError {
    /// Whether a write that had ended then has an earlier timestamp than one that was sent later.
    pub fn keeps_order(&self, ended_us: Option<u64>, sent_us: u64) -> bool {
        let error_us = self.ahead_us + if sent_us <= self.right_us { self.behind_us } else { 0 };
        self.ahead_us + self.behind_us == 0
            || ended_us.is_some_and(|us| us + LATE_US + error_us < sent_us)
    }

    /// How much too early or too late a value may expire that was sent then.
    pub fn of_expiry(&self, sent_us: u64) -> u64 {
        let bound_us = if sent_us <= self.right_us { UNBOUNDED_US } else { self.drift_us };
        bound_us.min(self.ahead_us + self.behind_us)
    }
}

impl Checker {
    /// A context of a dropped keyspace may be read as any time.
    pub(super) fn has_foreign_context(&self, key: &[u8]) -> bool {
        self.keyspaces.was_purged(key)
            && self.keys.get(key).is_some_and(|it| it.has_foreign_context())
    }

    pub(super) fn clock_error(&self, world: &World, key: &[u8]) -> ClockError {
        let Clocks { skew, frozen, frozen_us, .. } = &self.clocks;
        // A node that was frozen takes old messages for so much younger.
        let frozen_us = frozen_us + frozen.values().map(|us| world.now_us() - us).sum::<u64>();
        let is_foreign = self.has_foreign_context(key);
        let drift_us = u64::from(self.config.cluster.timing.max_clock_drift_ms) * 1_000;
        // A node adds the lead of the fastest clock, for a while also after its own has jumped.
        let ahead_us = skew.ahead_us + drift_us.min(skew.ahead_us + skew.behind_us) + frozen_us;
        ClockError {
            ahead_us: if is_foreign { UNBOUNDED_US } else { ahead_us },
            behind_us: skew.behind_us,
            right_us: self.faulty.until_us(Part::Clocks).unwrap_or(0),
            drift_us,
        }
    }
}
