//! Which disks may have lost acknowledged writes, and when.

use super::availability::Faulty;
use crate::disk::Durability;
use crate::scenario::{DiskFault, Statement};
use crate::world::{Crash, World};
use quorate_config::{Replication, SyncPolicy};
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// For each node, the last time at which it may have lost data.
#[derive(Debug)]
pub struct DataLoss {
    pub durability: Durability,
    /// The last loss that the node itself has not noticed.
    last_us: BTreeMap<NodeId, u64>,
    /// Those that have had such a loss. A new disk does not undo what they have voted since.
    ever: BTreeSet<NodeId>,
    /// When the node got an empty disk. In this case it first reads its data from the other owners.
    emptied_us: BTreeMap<NodeId, u64>,
    /// Each time from a loss of data until the disk was refilled. `u64::MAX`: it has not been.
    gaps: Vec<(NodeId, u64, u64)>,
    /// Until when reads of the node's disk have failed.
    flaky_us: BTreeMap<NodeId, u64>,
    /// Nodes that an operator has forced to leave, and when he first asked for it.
    forced_us: BTreeMap<NodeId, u64>,
    /// Those of them that had a fault before they had left. The others must be read to their end.
    given_up: BTreeSet<NodeId>,
    /// When the cluster has last reported a possible loss.
    reported_us: Option<u64>,
    /// The cluster began with a release that neither admits disks nor records losses.
    pub is_older: bool,
}

/// Owners of a key that may have lost their copies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lost {
    pub unnoticed: usize,
    pub emptied: usize,
    /// The most of those that were empty at the same time. Several count only if the cluster has
    /// reported a loss: otherwise they must have got back what a majority had.
    pub empty_at_once: usize,
    /// Unreadable copies that the others may have replaced. Only what nobody else had is lost so.
    pub rebuilt: usize,
}

impl Lost {
    /// How many of `copies` copies are certainly still there. A node with an empty disk gets its
    /// copy back if a majority of the `n` owners had one.
    pub fn left(self, copies: usize, n: usize) -> usize {
        let left = copies.saturating_sub(self.unnoticed + self.emptied);
        let fewest = copies.saturating_sub(self.empty_at_once);
        let comes_back = self.unnoticed == 0 && fewest > 0 && fewest + 1 > n / 2;
        if copies <= self.rebuilt {
            0
        } else if comes_back {
            copies
        } else {
            left
        }
    }
}

impl DataLoss {
    pub fn new(durability: Durability) -> Self {
        let (last_us, ever, emptied_us, gaps, flaky_us, forced_us, given_up) = Default::default();
        DataLoss {
            durability,
            last_us,
            ever,
            emptied_us,
            gaps,
            flaky_us,
            forced_us,
            given_up,
            reported_us: None,
            is_older: false,
        }
    }

    /// Whether empty disks may vote without anybody being told.
    pub fn is_unguarded(&self) -> bool {
        self.is_volatile() || self.is_older
    }

    fn is_volatile(&self) -> bool {
        self.durability == Durability::Memory
    }

    pub fn report(&mut self, now_us: u64) {
        self.reported_us = Some(now_us);
    }

    pub fn apply(&mut self, now_us: u64, statement: &Statement) {
        match *statement {
            Statement::Crash { node, how } if self.loses(how) => {
                self.lost(node, now_us);
                self.gaps.push((node, now_us, u64::MAX));
            }
            Statement::Start { node, options } if !options.empty => {
                self.ever.extend(self.last_us.contains_key(&node).then_some(node));
            }
            Statement::Start { node, .. } => {
                self.last_us.remove(&node);
                self.emptied_us.insert(node, now_us);
                self.gaps.push((node, now_us, u64::MAX));
            }
            // A corrupted disk may lose data at any time until it is replaced.
            Statement::Disk { node, fault: DiskFault::Rot } => self.lost(node, u64::MAX),
            Statement::Disk { node, fault: DiskFault::Flaky { percent } } => {
                self.flaky_us.insert(node, if percent > 0 { u64::MAX } else { now_us });
            }
            Statement::Change(ref change) | Statement::Resize(_, ref change) if change.force => {
                for node in &change.leave {
                    self.forced_us.entry(*node).or_insert(now_us);
                }
            }
            _ => {}
        }
    }

    pub fn refilled(&mut self, node: NodeId, now_us: u64) {
        self.gaps.iter_mut().filter(|it| it.0 == node).for_each(|it| it.2 = it.2.min(now_us));
    }

    /// Notes the forced leavers that are still members, and may seem lost.
    pub fn give_up(&mut self, world: &World, faulty: &Faulty) {
        let may_seem_lost = |id, at_us| !world.has_removed(id) && faulty.may_seem_lost(id, at_us);
        let lost = self.forced_us.iter().filter(|(node, at_us)| may_seem_lost(**node, **at_us));
        self.given_up.extend(lost.map(|(node, _)| node));
    }

    fn lost(&mut self, node: NodeId, at_us: u64) {
        let last_us = self.last_us.entry(node).or_default();
        *last_us = at_us.max(*last_us);
    }

    /// Whether such a crash may lose acknowledged writes.
    pub fn loses(&self, how: Crash) -> bool {
        match self.durability {
            Durability::Memory | Durability::Buffered(_) => true,
            Durability::Log(SyncPolicy::Always) => false,
            Durability::Log(_) => how == Crash::PowerCut,
        }
    }

    /// Whether some node may have lost what it had synchronised.
    pub fn has_lost_a_disk(&self) -> bool {
        !self.emptied_us.is_empty()
            || self.last_us.values().any(|us| self.is_volatile() || *us == u64::MAX)
    }

    pub fn has_forced(&self) -> bool {
        !self.forced_us.is_empty()
    }

    pub fn is_given_up(&self, node: NodeId) -> bool {
        self.given_up.contains(&node)
    }

    pub fn has_given_up(&self) -> bool {
        !self.given_up.is_empty()
    }

    /// Whether the node may have lost data after `since_us`.
    pub fn since(&self, node: NodeId, since_us: u64) -> bool {
        is_since(&self.last_us, node, since_us) || is_since(&self.emptied_us, node, since_us)
    }

    /// How many of these nodes may have run with a loss that they had not noticed.
    pub fn ever(&self, nodes: &[NodeId]) -> usize {
        let has_lost =
            |node: &&NodeId| self.ever.contains(node) || self.of(&[**node], 0).unnoticed > 0;
        nodes.iter().filter(has_lost).count()
    }

    pub fn of(&self, nodes: &[NodeId], since_us: u64) -> Lost {
        let count = |lost: &BTreeMap<NodeId, u64>| {
            nodes.iter().filter(|node| is_since(lost, **node, since_us)).count()
        };
        let given_up = nodes.iter().filter(|node| self.given_up.contains(node)).count();
        let unnoticed = count(&self.last_us) + given_up;
        let gaps = || self.gaps.iter().filter(|it| it.1 >= since_us);
        let is_empty = |node, us| gaps().any(|it| it.0 == node && (it.1..=it.2).contains(&us));
        let empty_at = |us| nodes.iter().filter(|node| is_empty(**node, us)).count();
        let is_reported = self.is_unguarded() || self.reported_us.is_some_and(|us| us >= since_us);
        let most = if is_reported { usize::MAX } else { 1 };
        let empty_at_once = gaps().map(|it| empty_at(it.1)).max().unwrap_or(0).min(most);
        Lost { unnoticed, emptied: count(&self.emptied_us), empty_at_once, rebuilt: 0 }
    }

    /// The same for a key that is not linearizable. Fewer of its copies are rebuilt than a write
    /// has by default, and no majority.
    pub fn with_rebuilds(&self, nodes: &[NodeId], since_us: u64, quorums: &Replication) -> Lost {
        let flaky = nodes.iter().filter(|node| is_since(&self.flaky_us, **node, since_us));
        let most = quorums.w.needed(quorums.n).saturating_sub(1).min(quorums.n / 2);
        Lost { rebuilt: flaky.count().min(most), ..self.of(nodes, since_us) }
    }

    /// The same among the `n` replicas of one data centre, or of all.
    pub fn within(
        &self,
        world: &World,
        nodes: &[NodeId],
        since_us: u64,
        (center, n): (Option<&str>, usize),
    ) -> Lost {
        let is_there = |id: &NodeId| center.is_none_or(|it| it == world.config().location(*id));
        let nodes = Vec::from_iter(nodes.iter().copied().filter(is_there));
        self.with_rebuilds(&nodes, since_us, &Replication { n, ..Replication::default() })
    }
}

fn is_since(lost: &BTreeMap<NodeId, u64>, node: NodeId, since_us: u64) -> bool {
    lost.get(&node).is_some_and(|last_us| *last_us >= since_us)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::StartOptions;

    const ONE: NodeId = NodeId(1);

    #[test]
    fn what_a_power_cut_takes_depends_on_when_the_disk_was_synchronised() {
        let cut = Statement::Crash { node: ONE, how: Crash::PowerCut };
        let crash = Statement::Crash { node: ONE, how: Crash::Process };
        for (durability, by_cut, by_crash) in [
            (Durability::Memory, true, true),
            (Durability::Buffered(SyncPolicy::Never), true, true),
            (Durability::Log(SyncPolicy::Never), true, false),
            (Durability::Log(SyncPolicy::Always), false, false),
        ] {
            for (statement, expected) in [(&cut, by_cut), (&crash, by_crash)] {
                let mut data_loss = DataLoss::new(durability);
                data_loss.apply(10, statement);
                assert_eq!(data_loss.since(ONE, 5), expected, "{durability:?} {statement}");
                assert!(!data_loss.since(ONE, 11));
            }
        }
    }

    #[test]
    fn an_emptied_disk_gets_back_what_a_majority_had() {
        let lost =
            |unnoticed, emptied| Lost { unnoticed, emptied, empty_at_once: emptied, rebuilt: 0 };
        assert_eq!(Lost { empty_at_once: 1, ..lost(0, 3) }.left(2, 3), 2);
        assert_eq!(lost(0, 1).left(2, 3), 2);
        assert_eq!(lost(0, 2).left(2, 3), 0);
        assert_eq!(lost(0, 1).left(1, 3), 0);
        assert_eq!(lost(1, 1).left(3, 3), 1);
        assert_eq!(lost(0, 1).left(3, 5), 3);
        assert_eq!(lost(0, 2).left(3, 5), 1);
    }

    #[test]
    fn read_errors_excuse_only_the_loss_of_a_write_below_the_quorum() {
        let mut data_loss = DataLoss::new(Durability::Log(SyncPolicy::Always));
        let nodes = [1, 2, 3].map(NodeId);
        for node in nodes {
            data_loss.apply(10, &Statement::Disk { node, fault: DiskFault::Flaky { percent: 5 } });
        }
        let lost = data_loss.with_rebuilds(&nodes, 0, &Replication::default());
        assert_eq!([lost.left(1, 3), lost.left(2, 3)], [0, 2]);
    }

    #[test]
    fn a_rotten_disk_is_trusted_again_when_it_is_replaced() {
        let mut data_loss = DataLoss::new(Durability::Log(SyncPolicy::Always));
        data_loss.apply(10, &Statement::Disk { node: ONE, fault: DiskFault::Rot });
        assert_eq!(
            data_loss.of(&[ONE, NodeId(2)], 1_000),
            Lost { unnoticed: 1, ..Lost::default() }
        );
        let options = StartOptions { empty: true, ..StartOptions::default() };
        data_loss.apply(20, &Statement::Start { node: ONE, options });
        assert_eq!(data_loss.of(&[ONE, NodeId(2)], 1_000), Lost::default());
        assert_eq!(
            data_loss.of(&[ONE, NodeId(2)], 15),
            Lost { emptied: 1, empty_at_once: 1, ..Lost::default() }
        );
        assert!(data_loss.since(ONE, 20));
    }
}
