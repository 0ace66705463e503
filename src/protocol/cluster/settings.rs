//! The settings of a node, and their checks.

use quorate_api::Level;
use quorate_api::cluster::{Agreement, SharedSettings};
use quorate_config::{Limits, NodeConfig, Replication, Timing};
use quorate_schema::{OutOfRange, check};
use quorate_strategies::handoff::Kept;
use quorate_strategies::{
    Choice, Conflict, Detection, Handoff, NodeId, Partitioning, Repair, Selection, Topology,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The settings of a node. They change only with the topology.
#[derive(Clone, Debug, PartialEq)]
pub struct Settings {
    /// The id of this node.
    pub id: NodeId,
    pub topology: Topology,
    /// The new topology, while ranges move to their new owners.
    pub next: Option<Topology>,
    /// Nodes that have left. Their ids are never used again: an old disk could come back with them.
    pub removed: BTreeSet<NodeId>,
    /// Which of the leaving nodes need not be read, while ranges move.
    pub lost: crate::cluster::topology::Lost,
    /// The addresses of all members, including this node.
    pub addresses: BTreeMap<NodeId, Address>,
    pub replication: Replication,
    pub timing: Timing,
    pub limits: Limits,
    pub partitioning: Choice<Partitioning>,
    pub conflict: Choice<Conflict>,
    pub detection: Choice<Detection>,
    pub handoff: Choice<Handoff>,
    pub repair: Choice<Repair>,
    pub selection: Choice<Selection>,
    /// The seed for random choices, such as the next gossip partner.
    pub seed: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Address {
    pub grpc: String,
    pub http: String,
}

/// Two numbers that differ for each start of a node. They must be on disk before they are used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Boot {
    /// The incarnation of the node. It grows with each start. Peers ignore messages of earlier
    /// incarnations.
    pub incarnation: u64,
    /// The actor id: a random number that is part of all versions that the node creates.
    pub actor: u64,
}

impl Boot {
    /// The numbers for the next start after `earlier`. `wall_s` is the time in seconds since 1970,
    /// and `actor` must be a new random number.
    ///
    /// Each start needs a new actor id. Records are sent to peers while the disk is still writing.
    /// So after a crash, peers may have versions that this node has lost. With the same actor id,
    /// the node could create the same version again for another value, and peers would ignore that
    /// value.
    pub fn after(earlier: Option<Boot>, actor: u64, wall_s: u64) -> Boot {
        let incarnation = earlier.map_or(0, |earlier| earlier.incarnation + 1).max(wall_s);
        Boot { incarnation, actor }
    }
}

/// Whether nodes keep whole records for owners that are down. All nodes must agree on this.
pub fn keeps_copies(replication: &Replication, handoff: &Choice<Handoff>) -> bool {
    replication.sloppy || handoff.build().kept(0) == Kept::Record
}

/// The error for invalid settings.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadSettings {
    #[error("node {0} is not among the members")]
    NotAMember(NodeId),
    #[error("member {0} has no address")]
    NoAddress(NodeId),
    #[error(transparent)]
    OutOfRange(#[from] OutOfRange),
}

impl Settings {
    /// Whether quorums count nodes that own nothing of a key. Then nobody knows of which writes a
    /// node that is down has the last copy.
    pub(crate) fn counts_stand_ins(&self) -> bool {
        self.replication.sloppy && self.topology.members.len() > self.replication.n
    }

    /// What a default level stands for, with the present factor and the next one.
    pub(crate) fn usable(&self, default: Level) -> Level {
        let Replication { n, next_factor, .. } = &self.replication;
        default.within(next_factor.as_ref().map_or(*n, |next| next.total().min(*n)))
    }

    /// The level of reads that name none, outside keyspaces that do.
    pub(crate) fn read_level(&self) -> Level {
        self.usable(self.replication.r)
    }

    /// The same for writes.
    pub(crate) fn write_level(&self) -> Level {
        self.usable(self.replication.w)
    }

    /// Whether a node is no member after the change that is going on.
    pub(crate) fn is_leaving(&self, id: NodeId) -> bool {
        self.next.as_ref().is_some_and(|next| next.members.iter().all(|it| it.id != id))
    }

    /// Creates the settings from the configuration. `seed` is used if the configuration has none.
    pub fn from_config(config: &NodeConfig, seed: u64) -> Settings {
        let address = |member: &quorate_config::MemberConfig| Address {
            grpc: member.grpc.to_string(),
            http: member.http.to_string(),
        };
        let strategies = &config.cluster.strategies;
        Settings {
            id: config.id,
            topology: Topology::new(1, config.members.iter().map(|it| it.member()).collect()),
            next: None,
            removed: BTreeSet::new(),
            lost: Default::default(),
            addresses: config.members.iter().map(|it| (it.id, address(it))).collect(),
            replication: config.cluster.replication.clone(),
            timing: config.cluster.timing.clone(),
            limits: config.cluster.limits.clone(),
            partitioning: strategies.partitioning.clone(),
            conflict: strategies.conflict.clone(),
            detection: strategies.detection.clone(),
            handoff: strategies.handoff.clone(),
            repair: strategies.repair.clone(),
            selection: strategies.selection.clone(),
            seed: config.seed.unwrap_or(seed),
        }
    }

    /// The part that must be equal on all members.
    pub fn shared(&self) -> SharedSettings {
        let Settings { replication, partitioning, conflict, handoff, .. } = self;
        let mut shared = SharedSettings::new(replication.n, partitioning.clone(), conflict);
        shared.set_factor(&replication.factor());
        shared.linearizable.clone_from(&replication.linearizable);
        shared.keeps_copies = keeps_copies(replication, handoff);
        shared
    }

    /// Takes the replication factors from the agreement of this epoch.
    pub fn follow_factor(&mut self, agreement: Option<&Agreement>) {
        if let Some(agreement) = agreement {
            self.replication.set_factor(&agreement.settings.factor());
            self.replication.next_factor.clone_from(&agreement.next_factor);
        }
    }

    /// Checks the settings, so that a wrong one is an error at the start and not with each request.
    pub fn check(&self) -> Result<(), BadSettings> {
        let members = &self.topology.members;
        let next = self.next.iter().flat_map(|next| &next.members);
        if !members.iter().chain(next).any(|member| member.id == self.id) {
            return Err(BadSettings::NotAMember(self.id));
        }
        if let Some(member) = members.iter().find(|it| !self.addresses.contains_key(&it.id)) {
            return Err(BadSettings::NoAddress(member.id));
        }
        let block = |name: &'static str| move |refused: OutOfRange| refused.within(name);
        check(&self.replication).map_err(block("replication"))?;
        let mut replication = self.replication.clone();
        // From then on the cluster sets the factor, and the file has not chosen it.
        if self.topology.epoch > 1 {
            (replication.r, replication.w) = (self.read_level(), self.write_level());
        }
        replication.check(members.len()).map_err(block("replication"))?;
        check(&self.timing).map_err(block("timing"))?;
        Ok(check(&self.limits).map_err(block("limits"))?)
    }
}
