//! The open form of a node's settings. A new setting is a field of one of these structs.

use crate::NodeConfig;
use quorate_api::guarantees::ReadRepair;
use quorate_api::keyspace::Keyspace;
use quorate_schema::{Extended, OutOfRange};
use quorate_strategies::{Choice, Selection};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// All settings of a node. [`crate::Sources::load_setup`] reads them, and `into` makes them from a
/// [`NodeConfig`].
pub type NodeSetup = Extended<NodeConfig, NodeExtras>;

/// The settings of a node file that [`NodeConfig`] lacks.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct NodeExtras {
    /// Whether a node with an empty data folder founds the cluster in `members` by itself. With
    /// `auto` it does after 5 s without a sign of an existing one. With `never` it waits for a
    /// member, or for `quorate cluster init`.
    pub found: Found,
    pub cluster: ClusterExtras,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Found {
    #[default]
    Auto,
    Never,
}

impl NodeExtras {
    /// # Errors
    /// The first setting that is outside its limits.
    pub fn check(&self) -> Result<(), OutOfRange> {
        quorate_schema::check(self)
    }

    /// Adds the keyspace that `cluster.profile` stands for, unless it is there.
    #[doc(hidden)]
    pub fn apply_profile(&self, config: &mut NodeConfig) {
        let keyspaces = &mut config.cluster.keyspaces;
        let is_missing = keyspaces.iter().all(|it| it.redis_databases().is_none());
        if self.cluster.profile == Some(Profile::Redis) && is_missing {
            keyspaces.push(Keyspace::for_redis(true));
        }
    }
}

/// More fields of `cluster`, in node files and in experiments.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct ClusterExtras {
    pub replication: ReplicationExtras,
    pub strategies: StrategiesExtras,
    pub timing: TimingExtras,
    pub limits: LimitsExtras,
    /// With `redis`, a new cluster has 16 Redis databases whose keys are all linearizable. An
    /// existing cluster gains databases 1 to 15, and database 0 keeps its keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<Profile>,
    /// With `refuse`, a Redis `MSET`, `DEL` or `MULTI` block with several keys is refused, and a
    /// pipeline takes effect in order. With `batch`, they all run concurrently for different keys,
    /// and are atomic and ordered only for each key.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("default" = "refuse"))]
    pub redis_multi: Option<RedisMulti>,
    /// What becomes of the Redis commands `DEL`, `INCR`, `SADD` and `SREM` on keys that are not
    /// linearizable: `refuse`, or `estimate`, with which two clients can get the same count.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("default" = "refuse"))]
    pub redis_counts: Option<RedisCounts>,
    /// Threads that read, write and encrypt for the connections of Redis clients and of the Rust
    /// library. With 0, the thread that runs the protocol does that. Each needs a free core.
    #[serde(skip_serializing_if = "is_zero")]
    #[schemars(range(min = 0, max = 64), extend("default" = 0))]
    pub io_threads: usize,
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Profile {
    Redis,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RedisMulti {
    #[default]
    Refuse,
    Batch,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RedisCounts {
    #[default]
    Refuse,
    Estimate,
}

/// More fields of `cluster.replication`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct ReplicationExtras {
    /// How a read repairs the stale replicas that it meets: `blocking` before it replies,
    /// `background` afterwards, or `none`. Only `blocking` keeps a later read from returning an
    /// older value.
    #[serde(skip_serializing_if = "ReadRepair::blocks")]
    #[schemars(extend("default" = "blocking"))]
    pub read_repair: ReadRepair,
}

/// More fields of `cluster.strategies`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct StrategiesExtras {
    pub selection: Choice<Selection>,
}

/// More fields of `cluster.timing`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct TimingExtras {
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

/// Earlier releases refuse a file that has the field.
fn is_a_week(seconds: &u32) -> bool {
    *seconds == WEEK_S
}

fn is_usual_threshold(ms: &u32) -> bool {
    *ms == SLOW_MS
}

impl Default for TimingExtras {
    fn default() -> Self {
        TimingExtras { scrub_interval_s: WEEK_S, slow_ms: SLOW_MS }
    }
}

/// More fields of `cluster.limits`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct LimitsExtras {
    /// Rate limit for what all background jobs of a node read together. Each record counts 256
    /// bytes more than it has. Default: 64 MiB/s while the node serves requests, apart from
    /// streamed blocks; otherwise no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100_000_000))]
    pub background_kib_per_s: Option<u64>,
}
