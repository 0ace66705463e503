//! How many of a key's owners must answer.
//!
//! Usually there is one group of owners. While the topology changes, a key that moves has two: its
//! old owners and its new owners. A quorum then needs enough answers from each group. So a read has
//! an owner in common with every earlier write, even if their coordinators know different
//! topologies.
//!
//! A local level counts only the part of each group in the coordinator's data centre, and
//! `each_quorum` counts the part in each data centre by itself.

use super::locations::Sites;
use super::routing::{Owners, Set};
use quorate_api::{Failure, Level};

/// `each_quorum` takes six for each group of owners: five data centres with three replicas, and all
/// smaller ones together. A delete adds another level, which takes one for each group.
const CLAUSES_MAX: usize = 14;

/// A list of clauses that must all hold: so many of these owners must answer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Quorum {
    among: [Set; CLAUSES_MAX],
    needed: [u8; CLAUSES_MAX],
    len: u8,
}

impl Quorum {
    /// The quorum that a consistency level needs.
    ///
    /// # Errors
    /// If a group has too few owners for the level.
    pub fn new(level: Level, owners: &Owners) -> Result<Quorum, Failure> {
        if let Some(sites) = owners.sites.as_deref().filter(|_| level != level.plain()) {
            return Quorum::by_center(level, owners, sites);
        }
        let mut quorum = Quorum::default();
        for group in owners.groups() {
            let (needed, n) = (level.needed(group.len()), group.len());
            if needed == 0 || needed > n {
                return Err(Failure::Invalid(format!(
                    "level {level} needs {needed} replicas; allowed: 1 to {n}, the copies of each \
                     key"
                )));
            }
            quorum.add(*group, needed);
        }
        Ok(quorum)
    }

    fn by_center(level: Level, owners: &Owners, sites: &Sites) -> Result<Quorum, Failure> {
        let (mut quorum, local) = (Quorum::default(), [sites.local]);
        let centers = if level.is_local() { &local[..] } else { &sites.centers[..] };
        for group in owners.groups() {
            if level.is_local() && group.intersection(sites.local).is_empty() {
                return Err(Failure::Invalid(format!(
                    "level {level} needs replicas in this node's data centre, which has none or \
                     is being added or removed; allowed: another level or data centre"
                )));
            }
            let mut indispensable = Set::default();
            for part in centers.iter().map(|center| center.intersection(*group)) {
                match level.needed(part.len()) {
                    needed if needed < part.len() => quorum.add(part, needed),
                    _ => indispensable = indispensable.union(part),
                }
            }
            quorum = quorum.with(indispensable);
        }
        Ok(quorum.without(sites.strays))
    }

    fn add(&mut self, among: Set, needed: usize) {
        let len = usize::from(self.len);
        let at = self.among[..len].iter().position(|it| *it == among).unwrap_or(len);
        if needed > 0 {
            (self.among[at], self.needed[at]) = (among, self.needed[at].max(needed as u8));
            self.len += u8::from(at == len);
        }
    }

    fn clauses(&self) -> impl Iterator<Item = (Set, usize)> {
        let among = &self.among[..usize::from(self.len)];
        among.iter().zip(&self.needed).map(|(among, needed)| (*among, usize::from(*needed)))
    }

    /// The same quorum, but these do not count.
    pub fn without(mut self, others: Set) -> Quorum {
        self.among[..usize::from(self.len)].iter_mut().for_each(|it| *it = it.minus(others));
        self
    }

    /// A quorum that needs all owners.
    pub fn all(owners: &Owners) -> Quorum {
        Quorum::new(Level::All, owners).unwrap_or_default()
    }

    /// A quorum that needs each of these owners.
    pub fn each_of(owners: Set) -> Quorum {
        Quorum::default().with(owners)
    }

    /// A quorum that needs one of these owners.
    pub fn any_of(owners: Set) -> Quorum {
        Quorum::some_of(owners, 1)
    }

    /// A quorum that needs so many of these owners.
    pub fn some_of(owners: Set, needed: usize) -> Quorum {
        let mut quorum = Quorum::default();
        quorum.add(owners, needed);
        quorum
    }

    /// A quorum that also needs each of these owners.
    pub fn with(mut self, owners: Set) -> Quorum {
        self.add(owners, owners.len());
        self
    }

    /// The quorum that satisfies both `self` and `other`.
    pub fn and(mut self, other: Quorum) -> Quorum {
        other.clauses().for_each(|(among, needed)| self.add(among, needed));
        self
    }

    pub fn is_met(&self, by: Set) -> bool {
        self.clauses().all(|(among, needed)| among.intersection(by).len() >= needed)
    }

    /// Whether its first clause needs more than half of these owners.
    pub fn is_majority_of(&self, owners: &Owners) -> bool {
        2 * usize::from(self.needed[0]) > owners.len()
    }

    /// The owners whose answers count.
    pub fn voters(&self) -> Set {
        self.lacking(Set::default())
    }

    /// Of the `unasked` owners, those whose answers are lacking, or else those that count.
    #[inline]
    pub fn worth_asking(&self, owners: &Owners, unasked: Set, asked: Set) -> Set {
        if owners.sites.is_none() {
            return unasked;
        }
        unasked.intersection(self.lacking(asked)).or(unasked.intersection(self.voters()))
    }

    /// The owners of the clauses that these answers do not satisfy.
    fn lacking(&self, answered: Set) -> Set {
        let unmet = self.clauses().filter(|(among, n)| among.intersection(answered).len() < *n);
        unmet.fold(Set::default(), |all, (among, _)| all.union(among))
    }

    /// How many owners have answered, and how many are needed, in the clause that lacks the most.
    pub fn progress(&self, answered: Set) -> (u32, u32) {
        self.clauses()
            .map(|(among, needed)| (among.intersection(answered).len() as u32, needed as u32))
            .max_by_key(|(acks, needed)| (needed.saturating_sub(*acks), *needed))
            .unwrap_or((0, 0))
    }

    /// Fails if too few owners are alive. The coordinator checks this before it sends anything, so
    /// the request is certainly not done.
    pub fn require(&self, alive: Set) -> Result<(), Failure> {
        if self.is_met(alive) {
            return Ok(());
        }
        let (alive, needed) = self.progress(alive);
        Err(Failure::TooFewReplicas { needed, alive })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::NodeId;

    fn owners(before: &[u64], after: &[u64]) -> Owners {
        let ids = |ids: &[u64]| ids.iter().copied().map(NodeId).collect::<Vec<_>>();
        Owners::changing(&ids(before), &ids(after))
    }

    /// Every set of the owners.
    fn sets(owners: &Owners) -> impl Iterator<Item = Set> + use<> {
        let members = owners.len();
        (0..1u32 << members).map(move |bits| {
            let mut set = Set::default();
            for position in (0..members).filter(|at| bits & (1 << at) != 0) {
                set.insert(position);
            }
            set
        })
    }

    #[test]
    fn a_read_overlaps_every_write_before_during_and_after_a_change() {
        let (before, after) = ([1, 2, 3], [3, 4, 5]);
        let all = owners(&before, &after);
        let quorum = |owners: &Owners| Quorum::new(Level::Quorum, owners).unwrap();
        let ids =
            |owners: &Owners, set: Set| set.positions().map(|at| owners.at(at)).collect::<Vec<_>>();
        for other in [owners(&before, &before), owners(&after, &after), all.clone()] {
            for written in sets(&all).filter(|set| quorum(&all).is_met(*set)) {
                for read in sets(&other).filter(|set| quorum(&other).is_met(*set)) {
                    let (written, read) = (ids(&all, written), ids(&other, read));
                    assert!(written.iter().any(|id| read.contains(id)), "{written:?} {read:?}");
                }
            }
        }
    }

    #[test]
    fn a_quorum_counts_in_each_group() {
        let changing = owners(&[1, 2, 3], &[2, 3, 4]);
        assert_eq!(changing.len(), 4);
        for set in sets(&changing) {
            let count = |group: &[u64]| {
                let ids = set.positions().map(|at| changing.at(at).0);
                ids.filter(|id| group.contains(id)).count()
            };
            let expected = count(&[1, 2, 3]) >= 2 && count(&[2, 3, 4]) >= 2;
            assert_eq!(Quorum::new(Level::Quorum, &changing).unwrap().is_met(set), expected);
        }
        let quorum = Quorum::new(Level::Quorum, &changing).unwrap();
        assert_eq!(quorum.progress(Set::one(0)), (0, 2), "node 1 is in the first group alone");
        let refused = quorum.require(Set::one(0)).unwrap_err();
        assert_eq!(refused, Failure::TooFewReplicas { needed: 2, alive: 0 });
    }
}
