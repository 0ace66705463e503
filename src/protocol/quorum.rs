//! How many of a key's owners must answer.
//!
//! Usually there is one group of owners. While the topology changes, a key that moves has two: its
//! old owners and its new owners. A quorum then needs enough answers from each group. So a read has
//! an owner in common with every earlier write, even if their coordinators know different
//! topologies.

use super::routing::{Owners, Set};
use quorate_api::{Failure, Level};

/// The most groups of owners that a key has.
const GROUPS_MAX: usize = 2;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Quorum {
    /// The owners of each group, and how many of them must answer. This is 0 for an unused group.
    groups: [(Set, u8); GROUPS_MAX],
}

impl Quorum {
    /// The quorum that a consistency level needs.
    ///
    /// # Errors
    /// If a group has too few owners for the level.
    pub fn new(level: Level, owners: &Owners) -> Result<Quorum, Failure> {
        let mut quorum = Quorum::default();
        for (group, entry) in owners.groups().iter().zip(&mut quorum.groups) {
            let (needed, n) = (level.needed(group.len()), group.len());
            if needed == 0 || needed > n {
                return Err(Failure::Invalid(format!(
                    "level {level} needs {needed} replicas; allowed: 1 to {n}, the copies of each \
                     key"
                )));
            }
            *entry = (*group, needed as u8);
        }
        Ok(quorum)
    }

    /// The same quorum, but these do not count.
    pub fn without(self, others: Set) -> Quorum {
        Quorum { groups: self.groups.map(|(group, needed)| (group.minus(others), needed)) }
    }

    /// A quorum that needs all owners.
    pub fn all(owners: &Owners) -> Quorum {
        Quorum::new(Level::All, owners).unwrap_or_default()
    }

    /// A quorum that needs each of these owners.
    pub fn each_of(owners: Set) -> Quorum {
        let mut quorum = Quorum::default();
        quorum.groups[0] = (owners, owners.len() as u8);
        quorum
    }

    /// A quorum that needs one of these owners.
    pub fn any_of(owners: Set) -> Quorum {
        Quorum::some_of(owners, 1)
    }

    /// A quorum that needs so many of these owners.
    pub fn some_of(owners: Set, needed: usize) -> Quorum {
        Quorum { groups: [(owners, needed as u8), Default::default()] }
    }

    /// A quorum of one group that also needs each of these owners.
    pub fn with(self, owners: Set) -> Quorum {
        Quorum { groups: [self.groups[0], (owners, owners.len() as u8)] }
    }

    /// The quorum that satisfies both `self` and `other`.
    pub fn and(self, other: Quorum) -> Quorum {
        let stricter = |index: usize| {
            let ((group, one), (_, another)) = (self.groups[index], other.groups[index]);
            (group, one.max(another))
        };
        Quorum { groups: std::array::from_fn(stricter) }
    }

    pub fn is_met(&self, by: Set) -> bool {
        self.groups
            .iter()
            .all(|(group, needed)| group.intersection(by).len() >= usize::from(*needed))
    }

    /// How many owners have answered, and how many are needed. With two groups, these are the
    /// numbers of the group that lacks more answers.
    pub fn progress(&self, answered: Set) -> (u32, u32) {
        let groups = self
            .groups
            .iter()
            .map(|(group, needed)| (group.intersection(answered).len() as u32, u32::from(*needed)));
        groups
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
