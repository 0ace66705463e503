//! Lets nodes return on earlier copies of their disks.

use super::super::checker::RECOVERY_US;
use super::super::fault::Fault;
use super::Generator;
use super::straggler::COLLECTED_US;
use crate::scenario::{DiskFault, Statement};
use crate::world::{Crash, StartOptions};
use quorate_api::{Level, Operation};

const RESTORED: StartOptions = StartOptions { empty: true, restored: true, epoch: None };

impl Generator {
    pub fn add_snapshots(&mut self) {
        if !self.allowed.contains(&Fault::Empty) {
            return;
        }
        if self.chance(30) {
            self.restore_lost_disks();
        }
        if self.collects && self.chance(15) {
            self.restore_after_deletes();
        }
    }

    /// Half of the lost disks are replaced by a snapshot of any age.
    fn restore_lost_disks(&mut self) {
        for at in (0..self.body.len()).rev() {
            if let Statement::Start { node, options } = self.body[at]
                && options.empty
                && !options.restored
                && self.chance(50)
            {
                self.body[at] = Statement::Start { node, options: RESTORED };
                let place = self.range(0..=at as u64) as usize;
                self.body.insert(place, Statement::Disk { node, fault: DiskFault::Snapshot });
            }
        }
    }

    /// Snapshots return after their keys were deleted and forgotten, and perhaps written again.
    /// Random faults leave a cluster no time for that.
    fn restore_after_deletes(&mut self) {
        self.active_faults.repairs().into_iter().for_each(|repair| self.add(repair));
        self.tick(RECOVERY_US);
        let client = self.node();
        self.ask_all(client, Self::write, None);
        self.wait(10_000, 1_000_000);
        let mut nodes = vec![self.node(), self.node()];
        nodes.truncate(self.range(1..=2) as usize);
        for &node in &nodes {
            self.add(Statement::Disk { node, fault: DiskFault::Snapshot });
        }
        self.ask_all(client, |_| Operation::Delete, None);
        self.tick(COLLECTED_US);
        if self.chance(40) {
            self.ask_all(client, Self::write, None);
            self.wait(1_000, 1_000_000);
        }
        nodes.iter().for_each(|&node| self.add(Statement::Crash { node, how: Crash::Process }));
        self.tick(1_050_000);
        for &node in &nodes {
            self.add(Statement::Start { node, options: RESTORED });
            self.interrupt();
        }
        self.wait(1_000_000, 8_000_000);
        self.ask_all(client, |_| Operation::Get, Some(Level::All));
    }
}
