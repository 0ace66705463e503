//! Changes of the members in random scenarios.
//!
//! A change takes seconds, and what goes wrong needs a node that misses a part of it and is used
//! right after it returns. Independent faults hardly ever line up like that, so it is drawn whole.

use super::super::fault::Fault;
use super::Generator;
use crate::scenario::Statement;
use crate::world::{Change, Crash};
use quorate_strategies::NodeId;
use std::mem::replace;

impl Generator {
    pub fn change_members(&mut self) {
        let (absent, mut change) = (self.node(), self.any_change());
        if !change.leave.is_empty() && self.chance(50) {
            change.leave = vec![absent];
        }
        if self.faults.contains(&Fault::Flaky) {
            let node = change.join.unwrap_or_else(|| self.node());
            self.fail_reads(node);
        }
        let (is_leaving, change) = (change.leave.contains(&absent), self.or_resize(change));
        let mut ways = vec![Fault::Pause, Fault::Crash, Fault::Partition];
        ways.retain(|fault| self.faults.contains(fault));
        if ways.is_empty() || self.chance(25) {
            return self.add(change);
        }
        let way = self.pick(&ways);
        self.load();
        let end = if is_leaving && self.chance(60) {
            let end = self.keep_away(absent, way);
            self.wait(1_000, 5_000_000);
            self.add(change);
            end
        } else {
            self.add(change);
            let us = self.range(1..=300) * 10_000;
            self.tick(us);
            self.keep_away(absent, way)
        };
        for _ in 0..self.range(1..=4) {
            self.wait(1_000_000, 4_000_000);
            let deletes = self.pick(&[0, 50, 100]);
            let shares =
                (replace(&mut self.get_share, 0), replace(&mut self.delete_share, deletes));
            self.load();
            (self.get_share, self.delete_share) = shares;
            self.maybe_change();
        }
        // Long enough, at times, for tombstones to be collected.
        self.wait(500_000, 20_000_000);
        self.come_back(absent, end);
    }

    /// The node is used at once. Or it first meets only one that has forgotten the change.
    fn come_back(&mut self, absent: NodeId, end: Statement) {
        let may_forget = [Fault::Empty, Fault::Partition].iter().all(|it| self.faults.contains(it));
        let emptied = self.other(absent);
        let is_apart = may_forget && self.chance(50);
        if is_apart {
            self.add(Statement::Heal);
            self.isolate(&[absent, emptied]);
            self.replace(emptied);
        }
        if !is_apart || end != Statement::Heal {
            self.add(end);
        }
        if is_apart {
            self.wait(2_000_000, 6_000_000);
        }
        for _ in 0..self.range(1..=4) {
            self.request(absent);
        }
        self.wait(100, 2_000_000);
        self.maybe_change();
    }

    pub fn load(&mut self) {
        for _ in 0..self.range(1..=4) {
            self.request_anywhere();
            self.wait(1_000, 100_000);
        }
    }

    /// Returns the statement that ends this.
    fn keep_away(&mut self, node: NodeId, way: Fault) -> Statement {
        match way {
            Fault::Pause => {
                self.add(Statement::Pause { node });
                Statement::Resume { node }
            }
            Fault::Crash => {
                self.add(Statement::Crash { node, how: Crash::Process });
                Statement::Start { node, options: Default::default() }
            }
            _ => {
                let other = if self.chance(30) { self.node() } else { node };
                self.isolate(&[node, other]);
                Statement::Heal
            }
        }
    }

    pub fn isolate(&mut self, nodes: &[NodeId]) {
        let all = (1..=u64::from(self.nodes)).map(NodeId);
        let (some, others): (Vec<_>, Vec<_>) = all.partition(|id| nodes.contains(id));
        if !others.is_empty() {
            self.add(Statement::Partition(vec![some, others]));
        }
    }

    fn maybe_change(&mut self) {
        if self.chance(20) {
            let change = self.any_change();
            let change = self.or_resize(change);
            self.add(change);
        }
    }

    pub fn any_change(&mut self) -> Change {
        let mut change = Change::default();
        let kind = self.range(1..=20);
        if kind <= 10 && self.outsider <= self.nodes.into() {
            change.join = Some(NodeId(self.outsider));
            // It may be refused, so it is often asked again.
            self.outsider += u64::from(self.chance(60));
        }
        if kind <= 3 || change.join.is_none() && kind <= 18 {
            change.leave = (0..self.pick(&[1, 1, 1, 2])).map(|_| self.node()).collect();
            change.leave.dedup();
            change.force = change.join.is_none() && self.chance(25);
        }
        change.via = self.chance(50).then(|| self.node());
        change
    }
}
