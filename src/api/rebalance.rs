//! A rebalance: what the members measure, and the plan that the asked node makes of it.
//!
//! ```text
//!   Order::PlanRebalance ─► Measure to all members ─► Measured ─► the strategy ─► Plan
//!   Order::Rebalance     ─► the plan's state is proposed, and ranges move as in a join
//! ```

use quorate_strategies::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The longest time for which requests are counted.
pub const WINDOW_MS_MAX: u32 = 3_600_000;

/// The most samples that a member reports of its requests, and of its data.
pub const SAMPLES_MAX: usize = 2_048;

/// Asks a member to measure. It is repeated until the member has finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measure {
    pub id: u64,
    pub epoch: u64,
    pub window_ms: u32,
}

impl Measure {
    pub fn new(id: u64, epoch: u64, window_ms: u32) -> Measure {
        Measure { id, epoch, window_ms }
    }
}

/// Answers each [`Measure`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measured {
    pub id: u64,
    pub finding: Finding,
}

impl Measured {
    pub fn new(id: u64, finding: Finding) -> Measured {
        Measured { id, finding }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Finding {
    NotYet,
    /// Why its records cannot be read.
    Unreadable(String),
    /// Each sample is a token, and the amount that it stands for.
    Samples {
        bytes: Vec<(u64, u64)>,
        requests: Vec<(u64, u64)>,
    },
}

/// The latest plan that a node was asked for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    pub id: u64,
    /// It can be carried out only in this epoch.
    pub epoch: u64,
    pub stage: Stage,
}

impl Plan {
    pub fn new(id: u64, epoch: u64, stage: Stage) -> Plan {
        Plan { id, epoch, stage }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// These members have not finished.
    Measuring(Vec<NodeId>),
    Failed(String),
    Ready(Forecast),
}

/// What a plan would change.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Forecast {
    /// False: the strategy leaves all as it is.
    pub has_changes: bool,
    /// The [digest](crate::placement::PlacementState::digest) of the state afterwards.
    pub digest: u64,
    pub nodes: BTreeMap<NodeId, NodeForecast>,
}

/// Each pair has the amount now and afterwards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct NodeForecast {
    /// Of the measured ones, if the owners of a range share them equally.
    pub requests: [f64; 2],
    pub bytes: [u64; 2],
    pub received_bytes: u64,
}

impl Forecast {
    /// The busiest node's share of all requests, now and afterwards. None: there were none.
    pub fn busiest_share(&self) -> Option<[f64; 2]> {
        let each = |when: usize| self.nodes.values().map(move |it| it.requests[when]);
        let all = each(0).sum::<f64>();
        (all > 0.0).then(|| [0, 1].map(|when| each(when).fold(0.0, f64::max) / all))
    }
}
