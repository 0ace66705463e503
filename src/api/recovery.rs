//! Recovery: a cluster goes on without members that are lost for good, and what that may cost.

use crate::Level;
use crate::factor::Factor;
use crate::spread::Spread;
use quorate_strategies::partitioning::Placement;
use quorate_strategies::{Member, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The feature that lets survivors recover, and members change their data centre.
pub const RECOVERY: &str = "recovery";

/// One recovery in the history of a cluster. Epochs of different histories cannot be compared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recovery {
    /// Random.
    pub id: u64,
    /// The epoch that it began.
    pub epoch: u64,
    /// The members that it has given up.
    pub lost: BTreeSet<NodeId>,
}

impl Recovery {
    pub fn new(id: u64, epoch: u64, lost: BTreeSet<NodeId>) -> Recovery {
        Recovery { id, epoch, lost }
    }
}

/// As much of a replication factor as the survivors can hold. None: no data centre with replicas is
/// left.
pub fn remaining_factor(factor: &Factor, survivors: &[Member]) -> Option<Factor> {
    let left = match factor {
        Factor::Total(n) => Factor::Total(survivors.len().min(*n)),
        Factor::PerCenter(each) => {
            let nodes =
                |name: &String| survivors.iter().filter(|it| it.data_center == *name).count();
            let each = each.iter().map(|(name, n)| (name.clone(), nodes(name).min(*n)));
            Factor::PerCenter(each.filter(|it| it.1 > 0).collect())
        }
    };
    (left.total() > 0).then_some(left)
}

/// The share of all keys, from 0 to 1, for which the `lost` members alone can have acknowledged a
/// write at this level. At the level `all`, those are the keys of which no copy is left.
pub fn share_at_risk(
    placement: &Placement,
    members: &[Member],
    lost: &BTreeSet<NodeId>,
    level: Level,
) -> f64 {
    let centers = BTreeMap::from_iter(members.iter().map(|it| (it.id, &it.data_center)));
    let is_at_risk = |owners: &[NodeId]| {
        let mut counts = BTreeMap::<_, (usize, usize)>::new();
        for owner in owners {
            let (all, gone) = counts.entry(centers.get(owner)).or_default();
            (*all, *gone) = (*all + 1, *gone + usize::from(lost.contains(owner)));
        }
        let (all, gone): (Vec<_>, Vec<_>) = counts.into_values().unzip();
        let spread = Spread::new(all);
        spread.centers().any(|home| spread.is_met(level, home, &gone))
    };
    let ranges = placement.ranges().filter(|(_, owners)| is_at_risk(owners));
    let tokens = ranges.map(|(range, _)| u128::from(range.end.0 - range.start.0) + 1);
    tokens.sum::<u128>() as f64 / 2f64.powi(64)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::{Choice, Partitioning, Token, Topology};

    fn risks(n: &str, (nodes, centers): (u16, u16), lost: &[u64]) -> [f64; 4] {
        let topology = Topology::first(nodes, centers);
        let partitioner = Choice::<Partitioning>::default().build();
        let placement = n.parse::<Factor>().unwrap().place(&*partitioner, &topology);
        let lost = lost.iter().copied().map(NodeId).collect();
        [Level::All, Level::Quorum, Level::LocalQuorum, Level::One]
            .map(|level| share_at_risk(&placement, &topology.members, &lost, level))
    }

    #[test]
    fn a_write_is_at_risk_if_lost_members_alone_satisfy_its_level() {
        assert_eq!(risks("dc1:3,dc2:3", (6, 2), &[4, 5, 6]), [0.0, 0.0, 1.0, 1.0]);
        assert_eq!(risks("3", (3, 1), &[2, 3]), [0.0, 1.0, 1.0, 1.0]);
        assert_eq!(risks("3", (3, 1), &[3]), [0.0, 0.0, 0.0, 1.0]);
    }

    #[test]
    fn the_shares_are_those_of_a_sample_of_tokens() {
        let partitioner = Choice::<Partitioning>::default().build();
        let placement = Factor::Total(3).place(&*partitioner, &Topology::first(5, 1));
        let lost =
            |step: u64| placement.owners(Token(step << 48)).iter().filter(|it| it.0 <= 3).count();
        let sampled =
            |least| (0..1 << 16).filter(|it| lost(*it) >= least).count() as f64 / 65_536.0;
        let [all, quorum, _, one] = risks("3", (5, 1), &[1, 2, 3]);
        for (share, least) in [(all, 3), (quorum, 2), (one, 1)] {
            assert!(share > 0.0 && (share - sampled(least)).abs() < 0.002, "{share} for {least}");
        }
    }

    #[test]
    fn the_factor_shrinks_to_what_is_left() {
        let members = Topology::first(6, 2).members;
        let left = |n: &str, survivors: usize| {
            remaining_factor(&n.parse().unwrap(), &members[..survivors]).map(|it| it.to_string())
        };
        assert_eq!(left("dc1:3,dc2:3", 3).unwrap(), "dc1:3");
        assert_eq!(left("dc1:2,dc2:3", 4).unwrap(), "dc1:2,dc2:1");
        assert_eq!([left("3", 5).unwrap(), left("3", 1).unwrap()], ["3", "1"]);
        assert_eq!(left("dc2:3", 3), None);
    }
}
