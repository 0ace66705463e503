//! The configuration of a simulated cluster.

use super::random::{Purpose, stream};
use quorate_config::ClusterConfig;
use quorate_faults::Delay;
use quorate_faults::Link;
use quorate_protocol::{Address, Settings};
use quorate_strategies::{NodeId, Topology};
use rand::SeedableRng;
use rand_xoshiro::Xoshiro256PlusPlus;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A cluster, its network and its disks.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// Nodes n1 to nN.
    pub nodes: u16,
    /// How many of them are members when the cluster begins. The others may join.
    pub members: u16,
    /// The members are in so many data centres.
    pub data_centers: u16,
    /// The data centre of each node, also of those that may join. Overrides `data_centers`.
    pub locations: Vec<String>,
    /// The configuration of the nodes. Of the engine only its durability counts: what survives a
    /// crash, and `sync`.
    pub cluster: ClusterConfig,
    pub network: Link,
    pub disk: DiskSpeed,
    /// What the monotonic clocks show at the beginning.
    pub uptime_ms: u32,
    /// Every random choice of nodes, network and disks follows from it.
    pub seed: u64,
}

/// Latency of a healthy disk.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct DiskSpeed {
    /// Latency of a group commit and its fsync. In experiments only `sync: always` waits for it.
    pub commit: Delay,
    /// Latency of a read; 0 models a cache hit.
    pub read: Delay,
}

impl Default for DiskSpeed {
    fn default() -> Self {
        DiskSpeed { commit: Delay::constant_us(150), read: Delay::constant_us(0) }
    }
}

impl Config {
    /// A cluster with default settings.
    pub fn of(nodes: u16, seed: u64) -> Self {
        Config {
            nodes,
            members: nodes,
            data_centers: 1,
            locations: Vec::new(),
            cluster: ClusterConfig::default(),
            network: Link::default(),
            disk: DiskSpeed::default(),
            uptime_ms: 0,
            seed,
        }
    }

    /// Empty without `locations`.
    pub(crate) fn location(&self, id: NodeId) -> &str {
        self.locations.get((id.0 as usize).wrapping_sub(1)).map_or("", String::as_str)
    }

    /// The first members.
    pub(crate) fn topology(&self) -> Topology {
        let mut topology = Topology::first(self.members, self.data_centers);
        for (member, name) in topology.members.iter_mut().zip(&self.locations) {
            member.data_center.clone_from(name);
        }
        topology
    }

    /// Each node's own settings, in the order of their ids.
    pub(super) fn settings(&self) -> Vec<Settings> {
        let ids = || (1..=u64::from(self.nodes)).map(NodeId);
        let address = |id: NodeId| Address { grpc: format!("{id}"), http: format!("{id}") };
        let addresses: std::collections::BTreeMap<_, _> =
            ids().take(self.members.into()).map(|id| (id, address(id))).collect();
        let topology = self.topology();
        let strategies = &self.cluster.strategies;
        let settings = |id: NodeId| Settings {
            id,
            topology: topology.clone(),
            next: None,
            removed: Default::default(),
            lost: Default::default(),
            addresses: addresses.clone(),
            replication: self.cluster.replication.clone(),
            timing: self.cluster.timing.clone(),
            limits: self.cluster.limits.clone(),
            partitioning: strategies.partitioning.clone(),
            conflict: strategies.conflict.clone(),
            detection: strategies.detection.clone(),
            handoff: strategies.handoff.clone(),
            repair: strategies.repair.clone(),
            selection: strategies.selection.clone(),
            seed: stream(self.seed, Purpose::Node(id.0)),
        };
        ids().map(settings).collect()
    }

    /// The time between two synchronisations if `sync` is `interval`.
    pub(super) fn sync_interval_us(&self) -> u64 {
        self.cluster.engine.sync().map_or(0, |(_, interval_ms)| interval_ms * 1_000)
    }

    pub(super) fn random(&self, purpose: Purpose) -> Xoshiro256PlusPlus {
        Xoshiro256PlusPlus::seed_from_u64(stream(self.seed, purpose))
    }
}
