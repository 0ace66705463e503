//! Whether a node can serve clients, and why not.

use super::view::View;
use crate::time::clock::CLOCK_AHEAD;
use crate::{Health, Now, Settings, membership};
use quorate_api::{Header, READ_ONLY};
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

/// Why a node that was removed is not ready.
pub const HAS_LEFT: &str = "this node has left the cluster; send requests to another one";
const SUPERSEDED: &str = "peers have seen a later start of this node and ignore this one; stop \
    any other process with its id, check its clock, and restart it";
const OUTDATED: &str = "nodes of a later epoch have called this one as their member, and it does \
    not know them; its log names them (`refused a link`). \
    If they are of another cluster, stop them, remove the file `outdated` from the data folder, \
    and restart this node. If it has lost its disk and founded a second cluster, move its data \
    folder away, which keeps any writes that it has taken since, and start it again";

const UNADMITTED: &str = "this node has an empty disk, and too few members have theirs to admit \
    it; see `quorate status`";

const FENCED: &str = "the cluster has recovered without this node, which is therefore fenced. Stop \
    it; its folder is kept. To use the machine again, run `quorate cluster join` with another id";

/// What other nodes have shown this one about how current it is, and they are.
#[derive(Default)]
pub(crate) struct PeerReports {
    newest_epoch: u64,
    epoch_of_strangers: u64,
    /// The latest incarnation of this node that a peer has heard. If that is a later one, the peer
    /// ignores this one.
    own_incarnation: u64,
    /// Peers that have no range yet.
    rebuilding: BTreeSet<NodeId>,
    /// A recovery has given this node up.
    pub is_fenced: bool,
}

impl PeerReports {
    /// The newest epoch that a member has named.
    pub fn newest_epoch(&self) -> u64 {
        self.newest_epoch
    }

    pub fn is_rebuilding(&self, peer: NodeId) -> bool {
        self.rebuilding.contains(&peer)
    }

    /// A member has sent a batch.
    pub fn heard(&mut self, header: &Header, now: Now) {
        match header.votes {
            true => self.rebuilding.remove(&header.from),
            false => self.rebuilding.insert(header.from),
        };
        self.newest_epoch = self.newest_epoch.max(header.epoch);
        if membership::is_plausible(header.heard.incarnation, now) {
            self.own_incarnation = self.own_incarnation.max(header.heard.incarnation);
        }
    }

    /// Until its members have changed, a node has its fingerprint from a file that may have been
    /// rewritten. So it cannot tell a foreign caller from a member, and yields to it.
    pub fn called(&mut self, epoch: u64, is_foreign: bool, own_epoch: u64) {
        if !is_foreign || own_epoch <= 2 {
            self.epoch_of_strangers = self.epoch_of_strangers.max(epoch);
        }
    }
}

impl View<'_> {
    pub fn is_ready(&self) -> bool {
        self.why_not_ready().is_none()
    }

    pub fn knows_its_peers(&self) -> bool {
        self.routing.has_quorum(|id| self.health(id) != Health::Unheard)
    }

    pub fn why_not_ready(&self) -> Option<&'static str> {
        self.why_unfit(self.reaches_all_ranges(), "too few replicas of some range are alive")
    }

    /// A node that is cut off cannot tell that from the loss of all others. It gives way to them,
    /// unless its default levels need no peer.
    pub fn why_not_serving(&self) -> Option<&'static str> {
        let defaults = [self.settings.read_level(), self.settings.write_level()];
        let n = self.settings.replication.n;
        let has_peers = self.reaches_all_ranges()
            || self.routing.has_some_quorum(self.settings.id, |id| self.health(id).is_alive())
            || defaults.iter().all(|it| it.needed(n) == 1) && self.superseded_by().is_none();
        self.why_unfit(has_peers, "this node reaches too few replicas of every range")
    }

    fn reaches_all_ranges(&self) -> bool {
        let Settings { replication, topology, .. } = &self.settings;
        let is_alive = |id| self.membership.health(id).is_alive();
        let alive = || topology.members.iter().filter(|member| is_alive(member.id)).count();
        replication.sloppy && alive() > replication.n / 2
            || self.routing.has_quorum(is_alive)
            || replication.is_per_center()
                && self.knows_its_peers()
                && self.routing.has_local_quorum(self.settings.id, is_alive)
    }

    /// `otherwise`: the reason if only `has_quorum` is lacking.
    fn why_unfit(&self, has_quorum: bool, otherwise: &'static str) -> Option<&'static str> {
        // A member that gains ranges serves meanwhile. When a node leaves, that may be all of them.
        let is_member =
            || self.settings.topology.members.iter().any(|it| it.id == self.settings.id);
        if self.settings.removed.contains(&self.settings.id) {
            Some(HAS_LEFT)
        } else if let Some(why) = self.outdated() {
            Some(why)
        } else if self.replica.read_only {
            Some(READ_ONLY)
        } else if self.is_ahead {
            Some(CLOCK_AHEAD)
        } else if self.bootstrap.is_some_and(|it| it.needs_operator()) {
            Some(UNADMITTED)
        } else if !has_quorum && self.superseded_by().is_some() {
            Some(SUPERSEDED)
        } else if !has_quorum {
            Some(otherwise)
        } else if self.awaits_witnesses {
            Some("this node has just started, and asks its peers whether its disk is up to date")
        } else {
            let reads = self.bootstrap.is_some_and(|it| it.is_new || !is_member());
            reads.then_some("this node still reads its data from the others")
        }
    }

    pub fn superseded_by(&self) -> Option<u64> {
        Some(self.peer_reports.own_incarnation).filter(|heard| *heard > self.boot.incarnation)
    }

    pub fn outdated(&self) -> Option<&'static str> {
        let is_behind = self.peer_reports.epoch_of_strangers >= self.routing.epoch() + 2;
        self.peer_reports.is_fenced.then_some(FENCED).or(is_behind.then_some(OUTDATED))
    }

    /// Why no request is taken. A node that has left coordinates for as long as it hears others.
    pub fn refusal(&self) -> Option<&'static str> {
        let is_alone = self.settings.removed.contains(&self.settings.id)
            && !self.routing.has_quorum(|id| self.health(id).is_alive());
        if is_alone { Some(HAS_LEFT) } else { self.outdated() }
    }
}
