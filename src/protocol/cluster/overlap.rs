//! Which owners of a range may be the only ones with an acknowledged write.
//!
//! Streaming, rebuilds and removals protect writes at the default levels of all keyspaces, at
//! `quorum` (which covers Paxos and `each_quorum`), and at `local_quorum` if each data centre has
//! its own replicas.

use super::routing::Routing;
use crate::Settings;
use quorate_api::Level;
use quorate_api::guarantees::Guarantees;
use quorate_api::spread::Spread;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

pub(crate) struct Overlap {
    /// The owners in each data centre.
    centers: Vec<Vec<NodeId>>,
    spread: Spread,
    /// The protected writes, each with the data centre of its coordinator.
    writes: Vec<(Level, usize)>,
    /// The levels at which clients expect fresh reads.
    fresh_reads: Vec<Level>,
    counts_stand_ins: bool,
}

impl Overlap {
    pub fn new<'a>(
        settings: &Settings,
        routing: &Routing,
        guarantees: &[Guarantees],
        owners: impl IntoIterator<Item = &'a NodeId>,
    ) -> Overlap {
        let mut centers = BTreeMap::<_, Vec<NodeId>>::new();
        for owner in owners {
            centers.entry(routing.locations.center(*owner)).or_default().push(*owner);
        }
        let (centers, replication) = (Vec::from_iter(centers.into_values()), &settings.replication);
        let spread = Spread::new(centers.iter().map(Vec::len));
        let mut writes = vec![(Level::Quorum, 0)];
        let (n, next) = (spread.needed(Level::All), replication.next_factor.as_ref());
        let is_committee = n != replication.n && next.is_none_or(|it| it.total() != n);
        for home in spread.centers().filter(|_| !is_committee) {
            for level in guarantees.iter().flat_map(Guarantees::write_levels) {
                writes.extend((!writes.contains(&(*level, home))).then_some((*level, home)));
            }
            writes.extend(replication.is_per_center().then_some((Level::LocalQuorum, home)));
        }
        let fresh_reads =
            guarantees.iter().flat_map(Guarantees::fresh_read_levels).chain([Level::All]).collect();
        Overlap {
            centers,
            spread,
            writes,
            fresh_reads,
            counts_stand_ins: settings.counts_stand_ins(),
        }
    }

    /// Protects only the writes that may have counted on this owner.
    pub fn counting_on(mut self, owner: NodeId) -> Overlap {
        self.writes.retain(|(level, at)| !level.is_local() || self.centers[*at].contains(&owner));
        self
    }

    fn count(&self, is_among: impl Fn(NodeId) -> bool) -> Vec<usize> {
        self.centers.iter().map(|ids| ids.iter().filter(|id| is_among(**id)).count()).collect()
    }

    /// Whether these owners alone may have acknowledged a write.
    pub fn may_hide_a_write(&self, is_among: impl Fn(NodeId) -> bool) -> bool {
        let counts = self.count(is_among);
        self.writes.iter().any(|(level, home)| self.spread.is_met(*level, *home, &counts))
    }

    /// Whether writes may be gone with the data of these owners, beyond those for which a client
    /// has settled for one copy of several.
    pub fn is_loss(&self, is_lost: impl Fn(NodeId) -> bool) -> bool {
        let all = || self.centers.iter().flatten();
        all().filter(|id| is_lost(**id)).count() >= all().count().min(2)
            && self.may_hide_a_write(is_lost)
    }

    /// Whether these owners may be given up unasked. Whoever writes to one has accepted its loss.
    pub fn can_lose(&self, is_lost: impl Fn(NodeId) -> bool) -> bool {
        let counts = self.count(&is_lost);
        let meet = |level| self.spread.centers().any(|at| self.spread.is_met(level, at, &counts));
        match counts.iter().sum::<usize>() {
            0 => true,
            // They may only be cut off, and must not answer a fresh read among themselves.
            _ if self.counts_stand_ins || self.fresh_reads.iter().copied().any(meet) => false,
            1 => true,
            _ => !self.may_hide_a_write(is_lost),
        }
    }
}
