//! What an experiment says under `load`: how requests are offered, and what they ask of the store.

use super::clients::ClientGroup;
use super::is_default;
use quorate_api::Level;
use quorate_faults::Delay;
use quorate_report::record::Mode;
use quorate_strategies::{Choice, Retry};
use quorate_workloads::shape::mean_factor;
use quorate_workloads::{Kind, Shape};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Load generator settings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Load {
    /// When a request is sent.
    pub mode: LoadMode,
    /// Total operations per second in an open loop. If omitted, `answer: {highest: rate}` searches
    /// for the maximum.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 10_000_000), extend("exclusiveMinimum" = 0))]
    pub rate: Option<f64>,
    /// Operations that a closed loop keeps in flight.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 16_384))]
    pub outstanding: Option<u32>,
    pub arrival: Arrivals,
    /// How the rate changes over time: factors that are multiplied, such as
    /// `[{line: [[0, 1], [9, 2]]}]`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub shape: Shape,
    /// Connections per node.
    #[schemars(range(min = 1, max = 16))]
    pub connections: u16,
    pub route: RouteSpec,
    /// Data centre of the clients, which send requests only there. Default: clients in all of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data_center: Option<String>,
    pub context: ContextUse,
    /// Direct reads at the most recently written unread records, out of a window of this size, to
    /// measure visibility delay. Default: use the workload's distribution.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000))]
    pub read_back: Option<u32>,
    /// Consistency level per operation type. Default: the cluster's levels.
    #[serde(skip_serializing_if = "Levels::is_empty")]
    pub levels: Levels,
    /// How long a client waits for each request. Default: as long as `cluster.timing` lets a node.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 60_000))]
    pub timeout_ms: Option<u32>,
    /// Whether requests carry `timeout_ms`. If not, the store goes on with requests that their
    /// clients have abandoned. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub propagate_timeout: Option<bool>,
    /// Whether and when a failed operation is repeated. Default: `none`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry: Option<Choice<Retry>>,
    /// Whether to repeat a write that may have taken effect. Default: true, but increments need an
    /// explicit value, because they could then count twice.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_unknown: Option<bool>,
    /// Pause of each client of a closed loop between two operations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub think: Option<Delay>,
    /// Distinct keys that each read asks for at once. It ends with the last answer. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000))]
    pub keys_per_read: Option<u32>,
    /// Share of the keys of reads that were never written. Default: 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 1))]
    pub missing_share: Option<f64>,
    /// Groups of clients by name, each with its own results. Together they make up the load.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(extend("default" = {}))]
    pub groups: BTreeMap<String, ClientGroup>,
}

impl Default for Load {
    fn default() -> Self {
        Load {
            mode: LoadMode::Open,
            rate: None,
            outstanding: None,
            arrival: Arrivals::Constant,
            shape: Shape::new(),
            connections: 1,
            route: RouteSpec::Replica,
            data_center: None,
            context: ContextUse::None,
            read_back: None,
            levels: Levels::default(),
            timeout_ms: None,
            propagate_timeout: None,
            retry: None,
            retry_unknown: None,
            think: None,
            keys_per_read: None,
            missing_share: None,
            groups: BTreeMap::new(),
        }
    }
}

impl Load {
    /// What is offered in a measured phase of this length. With a shape, that is the mean rate.
    pub fn offered(&self, measure_s: f64) -> Mode {
        let rate = self.rate.unwrap_or_default();
        match self.mode {
            LoadMode::Open if self.shape.is_empty() => Mode::Open { rate },
            LoadMode::Open => {
                // Six digits: a whole wave is to leave the rate as it is.
                let mean = rate * mean_factor(&self.shape, measure_s);
                Mode::Open { rate: format!("{mean:.5e}").parse().unwrap_or(mean) }
            }
            LoadMode::Closed => Mode::Closed { outstanding: self.outstanding.unwrap_or_default() },
            LoadMode::Idle => Mode::Idle,
        }
    }
}

/// The consistency level of a kind of operation; of both halves of a read-modify-write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Levels {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read: Option<Level>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub update: Option<Level>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub insert: Option<Level>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_modify_write: Option<Level>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delete: Option<Level>,
}

impl Levels {
    fn is_empty(&self) -> bool {
        *self == Levels::default()
    }

    /// None: the cluster's own.
    pub fn of(&self, kind: Kind) -> Option<Level> {
        match kind {
            Kind::Read | Kind::Scan => self.read,
            Kind::Update => self.update,
            Kind::Insert => self.insert,
            Kind::ReadModifyWrite => self.read_modify_write,
            Kind::Delete => self.delete,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum LoadMode {
    /// Send on a fixed schedule, without waiting for responses.
    Open,
    /// Send a request whenever a response arrives.
    Closed,
    /// No records and no requests; measures background activity only.
    #[serde(rename = "none")]
    Idle,
}

/// Distribution of inter-arrival times in an open loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Arrivals {
    Constant,
    /// Exponential inter-arrival times, as from many independent users.
    Poisson,
}

/// How the coordinator of a request is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RouteSpec {
    /// Round-robin over the key's live replicas. With `sloppy`, another node if all are down.
    Replica,
    /// Round-robin over all nodes.
    Any,
    /// Round-robin over live nodes that do not own the key; like `replica` if there are none.
    NonReplica,
}

/// Whether updates send a context token. Read-modify-writes always do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ContextUse {
    /// Blind writes, as in YCSB. With `vector_clock` each adds a sibling.
    None,
    /// Send the last token seen for the key; the load generator stores one per key. Deletes send
    /// none and remove what their coordinator reads.
    LastSeen,
}

/// Whether some keys that begin so may be linearizable.
pub fn has_linearizable(replication: &quorate_config::Replication, keys: &str) -> bool {
    replication.linearizable.iter().any(|it| keys.starts_with(it) || it.starts_with(keys))
}
