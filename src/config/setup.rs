//! The open form of a node's settings. A new setting is a field of one of these structs.

use crate::NodeConfig;
use quorate_schema::{Extended, OutOfRange};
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
}

/// More fields of `cluster.replication`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct ReplicationExtras {}

/// More fields of `cluster.strategies`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct StrategiesExtras {}

/// More fields of `cluster.timing`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct TimingExtras {}

/// More fields of `cluster.limits`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct LimitsExtras {}
