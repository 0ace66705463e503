//! Lets nodes return on earlier copies of their disks, and leaves copies where no owner has them.

use super::super::checker::RECOVERY_US;
use super::super::fault::Fault;
use super::Generator;
use super::straggler::COLLECTED_US;
use crate::Config;
use crate::disk::Durability;
use crate::scenario::{ClientRequest, DiskFault, Setup, Statement};
use crate::world::{Crash, StartOptions};
use bytes::Bytes;
use quorate_api::factor::Factor;
use quorate_api::{Level, Operation};
use quorate_strategies::NodeId;
use rand::seq::SliceRandom;

const RESTORED: StartOptions =
    StartOptions { empty: true, restored: true, image: false, epoch: None };
const IMAGE: StartOptions = StartOptions { image: true, ..RESTORED };

impl Generator {
    pub fn add_snapshots(&mut self, setup: &mut Setup, config: &Config, locks: &[String]) {
        if !self.allowed.contains(&Fault::Empty) {
            return;
        }
        if self.chance(30) {
            self.restore_lost_disks();
        }
        if self.collects && self.chance(15) {
            self.restore_after_deletes();
        }
        // Other engines mark only the commits that they synchronise.
        let has_marks = Durability::of(&config.cluster.engine).syncs_each_commit()
            && !setup.0.iter().any(|(_, value)| value.contains("sync="));
        let may_recover = self.resizes
            && self.locations.is_empty()
            && self.allowed.contains(&Fault::Members)
            && setup.get("record_bytes").is_none();
        let lock = locks.last().map(|it| format!("{it}i"));
        match (self.range(1..=20), &lock) {
            _ if config.members < 3 => {}
            (1 | 2, _) if has_marks => self.put_image_back(lock.as_deref()),
            (3..=5, Some(lock)) if has_marks => self.put_folder_back(setup, Some(lock)),
            (6, _) if may_recover => self.recover_during_a_move(setup),
            _ => {}
        }
    }

    /// Writes or reads the usual keys, and as many linearizable ones with this prefix.
    fn ask_both(&mut self, node: NodeId, prefix: Option<&str>, writes: bool) {
        let what: fn(&mut Self) -> Operation =
            if writes { Self::write } else { |_| Operation::Get };
        self.ask_all(node, what, None);
        for key in prefix.iter().flat_map(|it| (10..18).map(move |number| format!("{it}{number}")))
        {
            let value = format!("i{}", self.body.len()).into();
            let put = Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
            let operation = if writes { put } else { Operation::Get };
            let request = ClientRequest::new(node, key, operation);
            self.add(Statement::Request(ClientRequest { background: true, ..request }));
        }
    }

    /// Three nodes of a cluster without faults.
    fn three_nodes(&mut self) -> [NodeId; 3] {
        self.active_faults.repairs().into_iter().for_each(|repair| self.add(repair));
        self.tick(2 * RECOVERY_US);
        let mut nodes = Vec::from_iter((1..=u64::from(self.nodes)).map(NodeId));
        nodes.shuffle(&mut self.random);
        [nodes[0], nodes[1], nodes[2]]
    }

    fn stop(&mut self, nodes: &[NodeId]) {
        nodes.iter().for_each(|&node| self.add(Statement::Crash { node, how: Crash::Process }));
        self.tick(1_050_000);
    }

    /// An image of any age comes back. Another owner may have missed the writes since, and the
    /// witnesses may have restarted, or be slow.
    fn put_image_back(&mut self, prefix: Option<&str>) {
        let [node, stale, witness] = self.three_nodes();
        let end = self.body.len() as u64;
        let place = if self.chance(50) { end } else { self.range(1..=end) };
        self.body.insert(place as usize, Statement::Disk { node, fault: DiskFault::Snapshot });
        self.ask_both(witness, prefix, true);
        self.tick(500_000);
        if self.collects && self.chance(30) {
            self.ask_all(witness, |_| Operation::Delete, None);
            self.tick(COLLECTED_US);
        } else {
            self.stop(&[stale]);
            self.ask_both(witness, prefix, true);
        }
        self.tick(2 * RECOVERY_US);
        self.stop(&[node]);
        let others =
            Vec::from_iter((1..=u64::from(self.nodes)).map(NodeId).filter(|it| *it != node));
        if self.chance(40) {
            self.stop(&others);
        }
        others.iter().for_each(|&it| self.start(it, false));
        self.tick(RECOVERY_US);
        let is_slow = self.allowed.contains(&Fault::Hold) && self.chance(50);
        let slow = Vec::from_iter(others.into_iter().filter(|it| is_slow && *it != stale));
        slow.iter().for_each(|&from| self.add(Statement::Hold { from, to: node }));
        self.add(Statement::Start { node, options: IMAGE });
        self.wait(1_000, 200_000);
        self.ask_both(node, prefix, false);
        self.wait(10_000, 500_000);
        slow.iter().for_each(|&from| self.add(Statement::Release { from, to: node }));
        self.wait(1_000_000, 8_000_000);
        self.ask_both(stale, prefix, false);
    }

    /// Two owners start on empty folders while the third is stale. One then gets its folder back.
    fn put_folder_back(&mut self, setup: &mut Setup, prefix: Option<&str>) {
        let consent = setup.0.iter_mut().filter(|it| it.0 == "consent");
        consent.for_each(|it| it.1 = "7s".to_string());
        let [node, lost, stale] = self.three_nodes();
        self.ask_both(node, prefix, true);
        self.tick(500_000);
        self.stop(&[stale]);
        self.ask_both(node, prefix, true);
        self.tick(500_000);
        self.stop(&[node, lost]);
        self.add(Statement::Disk { node, fault: DiskFault::Snapshot });
        self.start(stale, false);
        [node, lost].into_iter().for_each(|it| self.start(it, true));
        let filled_us = self.range(15..=40) * 100_000;
        self.tick(filled_us);
        self.stop(&[node]);
        self.add(Statement::Start { node, options: IMAGE });
        self.tick(8_000_000);
        self.ask_both(lost, prefix, false);
    }

    /// The owners of a move get writes that an old owner misses. The recovery then gives some of
    /// those keys to that one alone.
    fn recover_during_a_move(&mut self, setup: &mut Setup) {
        let [one, other, stale] = self.three_nodes();
        self.add(Statement::Resize(Factor::Total(self.nodes.into()), Default::default()));
        self.wait(50_000, 500_000);
        self.add(Statement::Crash { node: stale, how: Crash::Process });
        self.ask_all(one, Self::write, None);
        self.tick(500_000);
        self.stop(&[one, other]);
        self.start(stale, false);
        self.tick(3_500_000);
        let n = self.range(1..=2);
        self.order(setup, &format!("recover {one} {other} n={n}"));
        self.tick(8_000_000);
        self.ask_all(stale, |_| Operation::Get, None);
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
        self.stop(&nodes);
        for &node in &nodes {
            self.add(Statement::Start { node, options: RESTORED });
            self.interrupt();
        }
        self.wait(1_000_000, 8_000_000);
        self.ask_all(client, |_| Operation::Get, Some(Level::All));
    }
}
