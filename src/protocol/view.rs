//! The state of a node, read-only. Readiness and the decisions on epochs depend on it.

use crate::bootstrap::Bootstrap;
use crate::keyspaces::Keyspaces;
use crate::membership::Membership;
use crate::peer_clocks::PeerClocks;
use crate::readiness::Hearsay;
use crate::replica::Replica;
use crate::topology::ClusterState;
use crate::{Boot, Health, Routing, Settings};
use quorate_strategies::NodeId;

pub(crate) struct View<'a> {
    /// The monotonic time of the latest step.
    pub now_us: u64,
    pub boot: Boot,
    pub settings: &'a Settings,
    pub routing: &'a Routing,
    pub keyspaces: &'a Keyspaces,
    pub membership: &'a Membership,
    pub peer_clocks: &'a PeerClocks,
    pub replica: &'a Replica,
    pub hearsay: &'a Hearsay,
    /// None, unless this node still has to read data from the other owners.
    pub bootstrap: Option<&'a Bootstrap>,
    /// See [`crate::epoch_check`].
    pub is_blank: bool,
    /// The wall clock is too far ahead of those of most other nodes.
    pub is_ahead: bool,
    /// See [`crate::witnesses`].
    pub awaits_witnesses: bool,
}

impl View<'_> {
    pub fn epoch(&self) -> u64 {
        self.routing.epoch()
    }

    pub fn cluster_state(&self) -> ClusterState {
        ClusterState::of(self.settings)
    }

    pub fn health(&self, id: NodeId) -> Health {
        self.membership.health(id)
    }

    pub fn peers(&self) -> impl Iterator<Item = NodeId> {
        self.settings.addresses.keys().copied().filter(|id| *id != self.settings.id)
    }

    pub fn first_live_member(&self) -> Option<NodeId> {
        let mut members = self.settings.topology.members.iter().map(|member| member.id);
        let own = self.settings.id;
        members.find(|id| *id == own || self.membership.health(*id).is_alive())
    }
}
