//! Weaves moments into a scenario at which several replicas refuse, and soon no longer do.
//!
//! Replicas then answer the messages of one request differently, and those answers reach the
//! coordinator in any order. Other faults last too long for that, and meet one node at a time.

use super::super::active_faults::ActiveFaults;
use super::super::fault::Fault;
use super::Generator;
use crate::config::Config;
use crate::scenario::{ClientRequest, DiskFault, Statement};
use crate::world::{Crash, StartOptions};
use quorate_api::Operation;
use quorate_faults::Delay;
use quorate_strategies::NodeId;
use rand::seq::SliceRandom;

/// More would leave too little time without faults, in which requests must succeed.
const MOST_BURSTS: u64 = 12;

/// The mean times of a message and of a commit, in microseconds.
#[derive(Clone, Copy)]
struct Pace {
    message_us: u64,
    commit_us: u64,
}

impl Generator {
    /// `locks`: the prefixes of linearizable keys.
    pub fn add_refusals(&mut self, config: &Config, locks: &[String]) {
        if ![Fault::Full, Fault::Hold].iter().all(|it| self.allowed.contains(it)) {
            return;
        }
        let mean_us = |it: &Delay| it.mean_us().map_or(1_000, |us| us as u64).max(100);
        let (message_us, commit_us) =
            (mean_us(&config.network.delay), mean_us(&config.disk.commit));
        let pace = Pace { message_us, commit_us };
        if self.chance(if self.faults.contains(&Fault::Full) { 30 } else { 3 }) {
            self.refuse_any_writes(config, pace);
        }
        for prefix in locks {
            if self.chance(30) {
                self.refuse_rounds(config, pace, &format!("{prefix}r"));
            }
        }
    }

    /// Surrounds some of the scenario's writes, whatever else goes on then.
    fn refuse_any_writes(&mut self, config: &Config, pace: Pace) {
        let (share, mut bursts) = (self.pick(&[5, 15, 40]), 0);
        self.active_faults = ActiveFaults::new(config);
        for statement in std::mem::take(&mut self.body) {
            match statement {
                Statement::Request(it)
                    if !it.operation.is_read() && bursts < MOST_BURSTS && self.chance(share) =>
                {
                    self.refuse_briefly(pace, vec![it]);
                    bursts += 1;
                }
                other => self.add(other),
            }
        }
    }

    /// Adds to a linearizable key of its own. Unlike a put, an addition hides no earlier write.
    fn refuse_rounds(&mut self, config: &Config, pace: Pace, key: &str) {
        let place = self.range(self.body.len() as u64 / 2..=self.body.len() as u64) as usize;
        let rest = self.body.split_off(place);
        self.active_faults = ActiveFaults::new(config);
        self.body.iter().for_each(|it| self.active_faults.apply(it));
        if self.chance(70) {
            self.active_faults.repairs().into_iter().for_each(|it| self.add(it));
            self.tick(1_500_000);
        }
        for _ in 0..self.range(2..=MOST_BURSTS) {
            let (node, mut writes) = (self.node(), Vec::new());
            // Those after the first one share its round.
            for _ in 0..self.range(1..=3) {
                let write = ClientRequest::new(node, key.to_string(), self.addition());
                writes.push(ClientRequest { background: true, ..write });
            }
            self.refuse_briefly(pace, writes);
        }
        rest.into_iter().for_each(|it| self.add(it));
    }

    /// Some replicas refuse the first messages for writes to one key through one node. Most of the
    /// others refuse the next messages. The earlier refusals tend to arrive last.
    fn refuse_briefly(&mut self, pace: Pace, writes: Vec<ClientRequest>) {
        let read = ClientRequest::new(writes[0].node, writes[0].key.clone(), Operation::Get);
        let (to, (refuse, serve)) = (read.node, self.way_to_refuse());
        let ActiveFaults { full, low, flaky, holds, .. } = self.active_faults.clone();
        let mut nodes = Vec::from_iter((1..=self.nodes.into()).map(NodeId));
        nodes.retain(|it| ![&full, &low, &flaky].iter().any(|set| set.contains(it)));
        nodes.shuffle(&mut self.random);
        let mut second = nodes.clone();
        let first = second.split_off(nodes.len().saturating_sub(self.pick(&[0, 1, 1, 1, 2])));
        second.retain(|_| self.chance(90));
        nodes.retain(|from| *from != to && !holds.contains(&(*from, to)));
        if self.chance(25) {
            nodes.shuffle(&mut self.random);
        }
        let round_us = pace.message_us + pace.commit_us;
        self.set_disks(&first, refuse);
        nodes.iter().for_each(|&from| self.add(Statement::Hold { from, to }));
        writes.into_iter().for_each(|it| self.add(Statement::Request(it)));
        self.wait(pace.message_us, 3 * round_us);
        self.set_disks(&first, serve);
        self.set_disks(&second, refuse);
        for from in nodes {
            match first.contains(&from) {
                true => self.wait(round_us / 2, 4 * round_us),
                false => self.wait(20, pace.message_us),
            }
            self.add(Statement::Release { from, to });
            if self.faults.contains(&Fault::Crash) && self.chance(5) {
                self.restart_at_once(from);
            }
        }
        self.wait(round_us, 10 * round_us);
        self.set_disks(&second, serve);
        self.read_without_one(read);
    }

    /// A fault of a disk that makes its node refuse, and its end.
    fn way_to_refuse(&mut self) -> (DiskFault, DiskFault) {
        match self.faults.contains(&Fault::Flaky) && self.chance(25) {
            true => (DiskFault::Flaky { percent: 100 }, DiskFault::Flaky { percent: 0 }),
            false => (self.pick(&[DiskFault::Low, DiskFault::Critical]), DiskFault::Free),
        }
    }

    fn set_disks(&mut self, nodes: &[NodeId], fault: DiskFault) {
        nodes.iter().for_each(|&node| self.add(Statement::Disk { node, fault }));
    }

    /// It then refuses what was meant for its last incarnation.
    fn restart_at_once(&mut self, node: NodeId) {
        let ActiveFaults { down, paused, corrupted, .. } = &self.active_faults;
        if [down, paused, corrupted].iter().all(|it| !it.contains(&node)) {
            self.add(Statement::Crash { node, how: Crash::Kill });
            self.add(Statement::Start { node, options: StartOptions::default() });
        }
    }

    /// A value that only one replica has shows when another one does not answer.
    fn read_without_one(&mut self, read: ClientRequest) {
        let (from, to) = (self.other(read.node), read.node);
        let holds = from != to && !self.active_faults.holds.contains(&(from, to));
        if holds {
            self.add(Statement::Hold { from, to });
        }
        self.add(Statement::Request(ClientRequest { background: true, ..read }));
        if holds {
            self.wait(10_000, 300_000);
            self.add(Statement::Release { from, to });
        }
    }
}
