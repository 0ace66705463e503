//! Messages that are held up for longer than a tombstone stays. Random faults almost never line up
//! like that: the delete must be collected meanwhile, which takes a cluster without other faults.

use super::super::checker::RECOVERY_US;
use super::super::fault::Fault::{Crash, Cut, Empty, Pause, Suspend};
use super::Generator;
use crate::scenario::{ClientRequest, Statement};
use quorate_api::{Level, Operation};
use quorate_strategies::NodeId;

/// With the grace of these scenarios, a tombstone is gone after this long.
pub const COLLECTED_US: u64 = 25_000_000;

/// Among so many keys, one is mostly collected although the two ends do not hear each other.
const KEYS: u32 = 8;

impl Generator {
    /// A write whose messages to one node arrive after its key was deleted and forgotten.
    pub fn straggle(&mut self, from: NodeId) {
        let to = self.other(from);
        self.active_faults.repairs().into_iter().for_each(|repair| self.add(repair));
        self.tick(RECOVERY_US);
        self.ask_all(from, Self::write, None);
        self.wait(1_000, 100_000);
        self.upset([from, to]);
        self.add(Statement::Hold { from, to });
        self.upset([from, to]);
        self.ask_all(from, Self::write, None);
        self.wait(1_000, 3_000_000);
        let deleter = self.other(from);
        self.ask_all(deleter, |_| Operation::Delete, None);
        self.tick(COLLECTED_US);
        self.upset([from, to]);
        self.add(Statement::Release { from, to });
        self.wait(10_000, 3_000_000);
        self.ask_all(deleter, |_| Operation::Get, Some(Level::All));
    }

    pub fn ask_all(
        &mut self,
        node: NodeId,
        what: fn(&mut Self) -> Operation,
        level: Option<Level>,
    ) {
        for key in 1..=KEYS {
            let request = ClientRequest::new(node, format!("k{key}"), what(self));
            self.add(Statement::Request(ClientRequest { level, background: true, ..request }));
        }
    }

    /// Short faults after which the two ends may no longer know how old a message is.
    fn upset(&mut self, ends: [NodeId; 2]) {
        while self.chance(45) {
            let (node, other) = self.pick(&[(ends[0], ends[1]), (ends[1], ends[0])]);
            let kinds = [Crash, Empty, Cut, Pause, Suspend, Suspend, Suspend];
            match Some(self.pick(&kinds)).filter(|fault| self.allowed.contains(fault)) {
                Some(Crash) => {
                    self.add(Statement::Crash { node, how: crate::world::Crash::Process });
                    self.start(node, false);
                }
                Some(Empty) => self.replace(node),
                Some(Cut) => self.add(Statement::Cut { from: node, to: other }),
                Some(Pause) => self.freeze(node, |node| Statement::Pause { node }),
                Some(Suspend) => self.freeze(node, |node| Statement::Suspend { node }),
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
        let us = self.pick(&[200_000, 3_000_000, 2 * COLLECTED_US, 2 * COLLECTED_US]);
        self.tick(us);
        nodes.into_iter().for_each(|node| self.add(Statement::Resume { node }));
    }
}
