//! The state of a node, read-only. Readiness and the decisions on epochs depend on it.

use super::readiness::PeerReports;
use crate::Now;
use crate::cluster::topology::ClusterState;
use crate::membership::Membership;
use crate::records::keyspaces::Keyspaces;
use crate::replica::Replica;
use crate::streaming::Bootstrap;
use crate::time::peer_clocks::PeerClocks;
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
    pub peer_reports: &'a PeerReports,
    /// None, unless this node still has to read data from the other owners.
    pub bootstrap: Option<&'a Bootstrap>,
    /// See [`crate::streaming::epoch_check`].
    pub is_blank: bool,
    /// The wall clock is too far ahead of those of most other nodes.
    pub is_ahead: bool,
    /// See [`crate::streaming::witnesses`].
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

    /// The slowest wall clock of any peer. None: this node has not heard enough of them.
    pub fn slowest_clock_us(&self, now: Now) -> Option<u64> {
        let shows_us = |id| self.peer_clocks.wall_us(id, now.mono_us);
        if self.peers().any(|id| shows_us(id).is_none() && self.health(id) == Health::Unheard) {
            return None;
        }
        match self.peers().next() {
            Some(_) => self.peers().filter_map(shows_us).min(),
            None => Some(u64::MAX),
        }
    }

    pub fn first_live_member(&self) -> Option<NodeId> {
        let mut members = self.settings.topology.members.iter().map(|member| member.id);
        let own = self.settings.id;
        members.find(|id| *id == own || self.membership.health(*id).is_alive())
    }
}
