//! Steps clocks past the end of a lease, while nodes run or while they are down. Random faults
//! hardly ever meet a lease that is long enough.

use super::super::checker::RECOVERY_US;
use super::super::fault::Fault;
use super::Generator;
use crate::scenario::{ClientRequest, Statement};
use crate::world::Crash;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};
use quorate_strategies::NodeId;

impl Generator {
    /// `locks`: the prefixes of linearizable keys.
    pub fn add_clock_steps(&mut self, locks: &[String]) {
        let may_step = self.allowed.contains(&Fault::Clock) && !locks.is_empty();
        if !may_step || !self.chance(25) {
            return;
        }
        let key = format!("{}lease", locks[self.range(0..=locks.len() as u64 - 1) as usize]);
        self.active_faults.repairs().into_iter().for_each(|repair| self.add(repair));
        self.tick(RECOVERY_US);
        let (ttl_ms, holder) = (self.pick(&[6_000, 600_000]), self.node());
        let (value, expiry) = ("first".into(), Expiry::AfterMs(ttl_ms));
        let take = Operation::from(Atomic::new(Update::Put { value, expiry }));
        self.add(Statement::Request(ClientRequest::new(holder, key.clone(), take)));
        self.ask_for_lease(holder, &key, false);
        self.wait(10_000, 500_000);
        let all = (1..=u64::from(self.nodes)).map(NodeId);
        let nodes: Vec<NodeId> = if self.chance(40) { all.collect() } else { vec![self.node()] };
        let how = self.pick(&[None, None, Some(Crash::Process), Some(Crash::PowerCut)]);
        let how = how
            .filter(|_| [Fault::Crash, Fault::PowerCut].iter().all(|it| self.allowed.contains(it)));
        for us in [ttl_ms as i64 * 1_500, 0] {
            for &node in &nodes {
                how.into_iter().for_each(|how| self.add(Statement::Crash { node, how }));
                self.add(Statement::ClockOffset { node, us });
                self.start(node, false);
            }
            self.wait(50_000, 1_500_000);
            for takes in [false, us > 0, false] {
                let node = if self.chance(70) { nodes[0] } else { self.node() };
                self.ask_for_lease(node, &key, takes);
                self.wait(1_000, 100_000);
            }
        }
    }

    fn ask_for_lease(&mut self, node: NodeId, key: &str, takes: bool) {
        let put = Update::Put { value: "second".into(), expiry: Expiry::AfterMs(1_000) };
        let take = Atomic::new(put).only_if(Condition::Absent);
        let operation = if takes { take.into() } else { Operation::Get };
        let request = ClientRequest::new(node, key.to_string(), operation);
        self.add(Statement::Request(ClientRequest { background: true, ..request }));
    }
}
