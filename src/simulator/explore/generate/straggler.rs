//! Messages that are held up for longer than a tombstone stays. Random faults almost never line up
//! like that: the delete must be collected meanwhile, which takes a cluster without other faults.

use super::super::checker::RECOVERY_US;
use super::super::fault::Fault;
use super::Generator;
use crate::scenario::{ClientRequest, Statement};
use crate::world::Crash;
use quorate_api::{Level, Operation};
use quorate_strategies::NodeId;

/// With the grace of these scenarios, a tombstone is gone after this long.
const COLLECTED_US: u64 = 25_000_000;

impl Generator {
    /// A write whose messages to one node arrive after its key was deleted and forgotten.
    pub fn straggle(&mut self, from: NodeId) {
        let to = self.other(from);
        self.active_faults.repairs().into_iter().for_each(|repair| self.add(repair));
        self.tick(RECOVERY_US);
        let key = format!("k{}", self.range(1..=u64::from(self.keys)));
        let request = |node, operation, level| {
            let request = ClientRequest::new(node, key.clone(), operation);
            Statement::Request(ClientRequest { level, background: true, ..request })
        };
        let (early, late) = (self.write(), self.write());
        self.add(request(from, early, None));
        self.wait(1_000, 100_000);
        self.upset([from, to]);
        self.add(Statement::Hold { from, to });
        self.upset([from, to]);
        self.add(request(from, late, None));
        self.wait(1_000, 3_000_000);
        let deleter = self.other(from);
        self.add(request(deleter, Operation::Delete, None));
        self.tick(COLLECTED_US);
        self.upset([from, to]);
        self.add(Statement::Release { from, to });
        self.wait(10_000, 3_000_000);
        self.add(request(deleter, Operation::Get, Some(Level::All)));
    }

    /// Short faults after which the two ends may no longer know how old a message is.
    fn upset(&mut self, ends: [NodeId; 2]) {
        while self.chance(45) {
            let (node, other) = self.pick(&[(ends[0], ends[1]), (ends[1], ends[0])]);
            let kinds = [Fault::Crash, Fault::Empty, Fault::Cut, Fault::Pause, Fault::Suspend];
            match Some(self.pick(&kinds)).filter(|fault| self.allowed.contains(fault)) {
                Some(Fault::Crash) => {
                    self.add(Statement::Crash { node, how: Crash::Process });
                    self.start(node, false);
                }
                Some(Fault::Empty) => self.replace(node),
                Some(Fault::Cut) => self.add(Statement::Cut { from: node, to: other }),
                Some(Fault::Pause) => self.freeze(node, |node| Statement::Pause { node }),
                Some(Fault::Suspend) => self.freeze(node, |node| Statement::Suspend { node }),
                _ => {}
            }
            if self.chance(60) {
                self.wait(1_000, 3_000_000);
            }
        }
        if self.active_faults.cuts {
            self.add(Statement::Heal);
            self.wait(1_000, 500_000);
        }
    }

    /// Stops one machine or all of them.
    fn freeze(&mut self, node: NodeId, how: fn(NodeId) -> Statement) {
        let all = (1..=u64::from(self.nodes)).map(NodeId);
        let nodes: Vec<NodeId> = if self.chance(20) { all.collect() } else { vec![node] };
        nodes.iter().for_each(|node| self.add(how(*node)));
        let us = self.pick(&[200_000, 3_000_000, 2 * COLLECTED_US]);
        self.tick(us);
        nodes.into_iter().for_each(|node| self.add(Statement::Resume { node }));
    }
}
