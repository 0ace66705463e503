//! The faults of random scenarios, and their ends.

use super::super::checker::RECOVERY_US;
use super::super::fault::Fault;
use super::Generator;
use crate::scenario::{DiskFault, Statement};
use crate::world::{Crash, StartOptions};
use quorate_faults::Link;
use quorate_strategies::NodeId;
use rand::seq::SliceRandom;

impl Generator {
    pub fn inject_fault(&mut self) {
        let faults: Vec<Fault> = self.faults.iter().copied().collect();
        let node = self.node();
        match self.pick(&faults) {
            Fault::Crash if node.0.is_multiple_of(2) => self.crash(node, Crash::Kill),
            Fault::Crash => self.crash(node, Crash::Process),
            Fault::PowerCut => self.crash(node, Crash::PowerCut),
            Fault::Empty => self.replace(node),
            Fault::Rot => self.add(Statement::Disk { node, fault: DiskFault::Rot }),
            Fault::Partition => self.partition(),
            Fault::Cut => {
                let to = self.other(node);
                self.add(Statement::Cut { from: node, to });
            }
            Fault::Hold => self.hold(node),
            Fault::Pause => self.pause(node, Statement::Pause { node }),
            Fault::Suspend => self.pause(node, Statement::Suspend { node }),
            Fault::Clock => self.clock(node),
            Fault::Full => self.fill_disk(node),
            Fault::Slow => {
                let us = self.log_uniform(1_000, 900_000);
                self.add(Statement::Disk { node, fault: DiskFault::Slow { us } });
            }
            Fault::Flaky => self.fail_reads(node),
            Fault::Loss | Fault::Duplicate | Fault::Reorder => self.change_links(),
            Fault::Members => self.change_members(),
        }
        if self.chance(20) {
            self.probe(node);
        }
        if self.chance(self.calm_share) {
            // Most promises hold only some time after a fault, and random faults leave none.
            self.heal_one();
            self.tick(RECOVERY_US);
            self.probe(node);
        }
    }

    pub fn other(&mut self, than: NodeId) -> NodeId {
        loop {
            let node = self.node();
            if node != than || self.nodes == 1 {
                return node;
            }
        }
    }

    /// Stops a node. Often this happens during requests or a commit, and often the node restarts
    /// soon.
    fn crash(&mut self, node: NodeId, how: Crash) {
        if self.chance(60) {
            for _ in 0..self.range(1..=3) {
                self.request(node);
            }
            self.wait(50, 20_000);
        }
        self.add(Statement::Crash { node, how });
        if self.chance(40) {
            if self.chance(50) {
                self.wait(100, 50_000);
            }
            self.start(node, false);
            if self.chance(60) {
                self.wait(100, 200_000);
                self.request(node);
            }
        }
    }

    pub fn start(&mut self, node: NodeId, empty: bool) {
        self.add(Statement::Start {
            node,
            options: StartOptions { empty, ..StartOptions::default() },
        });
    }

    /// Restarts a node with a new disk. Incarnations follow the clock in seconds, so the node stays
    /// down long enough to get a later one.
    pub fn replace(&mut self, node: NodeId) {
        self.add(Statement::Crash { node, how: Crash::Process });
        self.tick(1_050_000);
        self.start(node, true);
    }

    fn partition(&mut self) {
        let mut nodes: Vec<NodeId> = (1..=u64::from(self.nodes)).map(NodeId).collect();
        nodes.shuffle(&mut self.random);
        let middle = self.range(1..=u64::from(self.nodes).max(2) - 1) as usize;
        let (left, right) = nodes.split_at(middle.min(nodes.len()));
        let mut groups = vec![left.to_vec(), right.to_vec()];
        groups.retain(|group| !group.is_empty());
        groups.iter_mut().for_each(|group| group.sort());
        if groups.len() == 2 {
            self.add(Statement::Partition(groups));
        }
    }

    /// Holds one direction, or everything that a node sends.
    fn hold(&mut self, from: NodeId) {
        let all = self.chance(40);
        let chosen = self.other(from);
        for to in (1..=u64::from(self.nodes)).map(NodeId) {
            if to != from && (all || to == chosen) {
                self.add(Statement::Hold { from, to });
            }
        }
        if self.chance(50) {
            self.request(from);
        }
    }

    fn pause(&mut self, node: NodeId, how: Statement) {
        if self.chance(30) {
            self.request(node);
            self.wait(50, 5_000);
        }
        self.add(how);
        if self.chance(50) {
            self.request_anywhere();
            self.wait(10_000, 5_000_000);
            self.add(Statement::Resume { node });
        }
    }

    fn clock(&mut self, node: NodeId) {
        let magnitude = self.log_uniform(100, 600_000_000) as i64;
        let sign = self.pick(&[1, -1]);
        if self.chance(70) {
            self.add(Statement::ClockOffset { node, us: sign * magnitude });
            if self.chance(30) {
                self.probe(node);
                self.add(Statement::ClockOffset { node, us: 0 });
                self.probe(node);
            }
        } else {
            // A clock keeps what it has gained, so that must stay within the nodes' bound.
            let gains: &[i32] =
                if self.strict_clocks { &[50, 1_000] } else { &[50, 1_000, 50_000] };
            let ppm = self.pick(gains) * sign as i32;
            self.add(Statement::ClockDrift { node, ppm });
        }
    }

    pub fn fail_reads(&mut self, node: NodeId) {
        let percent = self.pick(&[5, 30, 100]);
        self.add(Statement::Disk { node, fault: DiskFault::Flaky { percent } });
    }

    /// Fills a disk while requests continue.
    fn fill_disk(&mut self, node: NodeId) {
        let fault = self.pick(&[DiskFault::Low, DiskFault::Critical, DiskFault::Full]);
        self.add(Statement::Disk { node, fault });
        for _ in 0..self.range(0..=3) {
            self.request(node);
            self.wait(100, 20_000);
        }
    }

    fn change_links(&mut self) {
        let chances = [0.0, 0.01, 0.1, 0.3];
        let mut share = |fault| {
            if self.faults.contains(&fault) { self.pick(&chances) } else { 0.0 }
        };
        let (loss, duplicate) = (share(Fault::Loss), share(Fault::Duplicate));
        let reorder = share(Fault::Reorder);
        let link = Link { loss, duplicate, reorder, ..Link::default() };
        if self.chance(50) {
            return self.add(Statement::Network(link));
        }
        let from = self.node();
        let to = self.other(from);
        self.add(Statement::Direction { from, to, link });
    }

    /// Ends one of the active faults.
    pub fn heal_one(&mut self) {
        let mut repairs = self.active_faults.repairs();
        repairs.retain(|repair| !matches!(repair, Statement::Tick(_) | Statement::Network(_)));
        if repairs.is_empty() {
            return;
        }
        let index = self.pick(&(0..repairs.len()).collect::<Vec<_>>());
        let repair = repairs.swap_remove(index);
        // A restart is also the repair of a read-only engine and of a hybrid clock.
        if let Statement::Start { node, options } = repair {
            if !self.active_faults.down.contains(&node) {
                self.add(Statement::Crash { node, how: Crash::Process });
            }
            if options.empty {
                self.tick(2_000_000);
            }
        }
        self.add(repair);
    }
}
