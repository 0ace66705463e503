//! Whether a node can serve clients, and why not.

use crate::{Health, Node, Settings};
use quorate_api::READ_ONLY;

/// Why a node that was removed is not ready.
pub const HAS_LEFT: &str = "this node has left the cluster; send requests to another one";
const SUPERSEDED: &str = "peers have seen a later start of this node and ignore this one; stop \
    any other process with its id, check its clock, and restart it";
pub const CLOCK_AHEAD: &str = "the wall clock of this node is more than \
    `timing.max_clock_drift_ms` ahead of most peers, so it rejects writes; check the clocks on \
    both sides, and whether this machine was suspended";
const OUTDATED: &str = "nodes of a later epoch have called this one as their member, and it does \
    not know them; its log names them (`refused a link`). \
    If they are of another cluster, stop them, remove the file `outdated` from the data folder, \
    and restart this node. After lost \
    disks, start ONE such node on an empty folder, with itself alone under `members` and a node \
    that has its data under `join`; start the others on empty folders, too. If `members` \
    was ever rewritten, each must join so";

impl Node {
    /// Whether the cluster can serve all keys, as far as this node knows: a majority of the owners
    /// of every range is alive, or with sloppy quorums as many nodes of any. This node itself must
    /// also accept writes. With replicas per data centre, a majority in its own is enough.
    pub fn is_ready(&self) -> bool {
        self.why_not_ready().is_none()
    }

    /// Whether it has heard most owners of each range since its start, or given up on them. A
    /// sloppy quorum is ready sooner, perhaps with peers whose clocks are as wrong as its own.
    pub fn knows_its_peers(&self) -> bool {
        self.routing.has_quorum(|id| self.health(id) != Health::Unheard)
    }

    pub fn why_not_ready(&self) -> Option<&'static str> {
        let Settings { replication, topology, .. } = &self.settings.base;
        let is_alive = |id| self.membership.health(id).is_alive();
        let alive = || topology.members.iter().filter(|member| is_alive(member.id)).count();
        // A member that gains ranges serves meanwhile. When a node leaves, that may be all of them.
        let is_member = || topology.members.iter().any(|member| member.id == self.settings.id);
        let has_quorum = replication.sloppy && alive() > replication.n / 2
            || self.routing.has_quorum(is_alive)
            || replication.is_per_center()
                && self.knows_its_peers()
                && self.routing.has_local_quorum(self.settings.id, is_alive);
        if self.settings.removed.contains(&self.settings.id) {
            Some(HAS_LEFT)
        } else if self.outdated().is_some() {
            Some(OUTDATED)
        } else if self.replica.read_only {
            Some(READ_ONLY)
        } else if self.is_ahead {
            Some(CLOCK_AHEAD)
        } else if !has_quorum && self.superseded_by().is_some() {
            Some(SUPERSEDED)
        } else if !has_quorum {
            Some("too few replicas of some range are alive")
        } else {
            let reads = self.bootstrap.as_ref().is_some_and(|it| it.is_new || !is_member());
            reads.then_some("this node still reads its data from the others")
        }
    }

    /// A later incarnation of this node that a peer has heard. The next one must be above it.
    pub fn superseded_by(&self) -> Option<u64> {
        Some(self.heard_incarnation).filter(|heard| *heard > self.boot.incarnation)
    }

    /// A whole change of the members has passed this node by. If all that it knows of are as empty
    /// as it is, they would be a second cluster.
    pub fn outdated(&self) -> Option<&'static str> {
        (self.epoch_of_strangers >= self.routing.epoch() + 2).then_some(OUTDATED)
    }

    /// Until its members have changed, a node has its fingerprint from a file that may have been
    /// rewritten. So it cannot tell a foreign caller from a member, and yields to it.
    pub(super) fn called(&mut self, epoch: u64, is_foreign: bool) {
        if !is_foreign || self.routing.epoch() <= 2 {
            self.epoch_of_strangers = self.epoch_of_strangers.max(epoch);
        }
    }

    /// Why no request is taken. A node that has left coordinates for as long as it hears others.
    pub(super) fn refusal(&self) -> Option<&'static str> {
        let is_alone = self.settings.removed.contains(&self.settings.id)
            && !self.routing.has_quorum(|id| self.health(id).is_alive());
        if is_alone { Some(HAS_LEFT) } else { self.outdated() }
    }

    /// A stand-in may take the place of an owner: when one leaves, or when a join moves ranges
    /// between members. If both have acknowledged a write, that makes one copy of two. So it hands
    /// its copies back first. Any request may be sloppy.
    pub(super) fn may_count_twice(&self) -> bool {
        let settings = &self.settings;
        let members = || settings.topology.members.iter().map(|it| it.id);
        members().count() > settings.replication.n
            && !settings.lost.is_forced
            && members().any(|id| id == settings.id)
            && !self.has_handed_back()
            && (members().any(|id| settings.is_leaving(id)) || self.routing.gains(settings.id))
    }
}
