//! Timeouts and intervals.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Timing {
    /// Default read timeout.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub read_timeout_ms: u32,
    /// Default write timeout.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub write_timeout_ms: u32,
    /// Delay before a read contacts the remaining replicas, a write asks another replica to issue
    /// its version, or a Paxos round is retried. Writes and Paxos wait at least twice their recent
    /// latency. Over long links, a request waits for the measured round trip, and as long again up
    /// to this delay. A late replica is contacted last for 5 s.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub hedge_ms: u32,
    /// Time between heartbeats to a peer. Adjust the timeouts in `strategies.detection` to match.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub heartbeat_interval_ms: u32,
    /// Maximum number of peers that a node exchanges heartbeats with. It learns about the others by
    /// gossip.
    #[schemars(range(min = 2, max = 1_000))]
    pub heartbeat_peers: usize,
    /// A node is marked `failed` once most of its heartbeat peers have seen it down for this long.
    #[schemars(range(min = 1, max = 2_000_000_000))]
    pub failed_after_ms: u32,
    /// Time between failure detector checks; at most `heartbeat_interval_ms`.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub judge_interval_ms: u32,
    /// If a check is late by more heartbeat intervals than this, the node itself was paused. It
    /// then listens for one heartbeat interval before it suspects anyone.
    #[schemars(range(min = 1, max = 1_000))]
    pub pause_guard_intervals: u32,
    /// Time between gossip rounds and between checks for deliverable hints. Above one second, hints
    /// are also checked at each heartbeat.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub gossip_interval_ms: u32,
    /// A node ignores a peer whose clock is further ahead than this.
    #[schemars(range(min = 1, max = 86_400_000))]
    pub max_clock_drift_ms: u32,
    /// Minimum retention of tombstones, also of expired values. They are removed only after all
    /// owners confirm them. Also the maximum request timeout.
    #[schemars(range(min = 1, max = 2_000_000_000))]
    pub tombstone_grace_ms: u32,
    /// Time in which the periodic scrub reads all records of a node once. 0 turns it off.
    #[serde(skip_serializing_if = "is_a_week")]
    #[schemars(range(min = 0, max = 1_000_000_000), extend("default" = WEEK_S))]
    pub scrub_interval_s: u32,
    /// Requests that take this long enter the slow log, and `status` warns of a disk that does.
    /// 0 turns both off.
    #[serde(skip_serializing_if = "is_usual_threshold")]
    #[schemars(range(min = 0, max = 3_600_000), extend("default" = SLOW_MS))]
    pub slow_ms: u32,
}

const WEEK_S: u32 = 7 * 86_400;
const SLOW_MS: u32 = 100;

fn is_a_week(seconds: &u32) -> bool {
    *seconds == WEEK_S
}

fn is_usual_threshold(ms: &u32) -> bool {
    *ms == SLOW_MS
}

impl Default for Timing {
    fn default() -> Self {
        Timing {
            read_timeout_ms: 5_000,
            write_timeout_ms: 2_000,
            hedge_ms: 50,
            heartbeat_interval_ms: 1_000,
            heartbeat_peers: 32,
            failed_after_ms: 600_000,
            judge_interval_ms: 100,
            pause_guard_intervals: 1,
            gossip_interval_ms: 1_000,
            max_clock_drift_ms: 10_000,
            tombstone_grace_ms: 3_600_000,
            scrub_interval_s: WEEK_S,
            slow_ms: SLOW_MS,
        }
    }
}

impl Timing {
    /// The interval of judgements that holds.
    pub fn judged_every_ms(&self) -> u32 {
        self.judge_interval_ms.min(self.heartbeat_interval_ms)
    }

    /// The grace of tombstones that holds: not shorter than the default timeouts together.
    #[inline]
    pub fn grace_ms(&self) -> u32 {
        let timeouts_ms = self.read_timeout_ms.saturating_add(self.write_timeout_ms);
        self.tombstone_grace_ms.max(timeouts_ms)
    }
}
