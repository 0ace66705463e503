//! Measures in how many rounds of gossip an update reaches every node.
//!
//! The update is the new incarnation of a node that restarts. At first only the node itself knows
//! it. Every node starts one round of gossip in each interval, so a round is one interval.

use crate::analysis::simulated::SpreadResults;
use quorate_simulator::World;
use quorate_strategies::NodeId;

/// Nodes are polled at least this often in each gossip interval.
const POLLS: u64 = 20;

pub struct GossipSpread {
    interval_us: u64,
    /// When to poll the nodes next. None: no update is spreading.
    next_us: Option<u64>,
    spreading: Vec<Update>,
    results: SpreadResults,
}

/// A new incarnation that some nodes do not know yet.
struct Update {
    node: NodeId,
    incarnation: u64,
    since_us: u64,
    /// Until the last poll.
    rounds: f64,
    uninformed: Vec<NodeId>,
}

impl GossipSpread {
    pub fn new(gossip_interval_ms: u32) -> GossipSpread {
        let interval_us = u64::from(gossip_interval_ms) * 1_000;
        GossipSpread {
            interval_us,
            next_us: None,
            spreading: Vec::new(),
            results: SpreadResults::default(),
        }
    }

    pub fn next_us(&self) -> Option<u64> {
        self.next_us
    }

    /// A node has just restarted.
    pub fn begin(&mut self, world: &World, node: NodeId) {
        let Some(boot) = world.boot_of(node) else { return };
        let others = world.ids().filter(|id| *id != node);
        self.spreading.push(Update {
            node,
            incarnation: boot.incarnation,
            since_us: world.now_us(),
            rounds: 0.0,
            uninformed: others.collect(),
        });
        let next_us = world.now_us() + self.poll_us();
        self.next_us.get_or_insert(next_us);
    }

    fn poll_us(&self) -> u64 {
        (self.interval_us / POLLS).clamp(1, 50_000)
    }

    /// Asks the nodes that did not know at the last poll. A node that is down need not know.
    pub fn poll(&mut self, world: &World) {
        let now_us = world.now_us();
        for update in &mut self.spreading {
            update.rounds = (now_us - update.since_us) as f64 / self.interval_us as f64;
            let Update { node: updated, incarnation, uninformed, .. } = update;
            uninformed.retain(|id| {
                world.node(*id).is_some_and(|node| node.known_version(*updated).0 < *incarnation)
            });
        }
        let known = self.spreading.extract_if(.., |update| update.uninformed.is_empty());
        self.results.rounds.extend(known.map(|update| update.rounds));
        self.next_us = (!self.spreading.is_empty()).then_some(now_us + self.poll_us());
    }

    /// The updates of a node that is down no longer count.
    pub fn crashed(&mut self, node: NodeId) {
        let own = self.spreading.extract_if(.., |update| update.node == node);
        self.results.cut_off.extend(own.map(|update| update.rounds));
    }

    pub fn end(mut self) -> SpreadResults {
        self.results.cut_off.extend(self.spreading.iter().map(|update| update.rounds));
        self.results
    }
}
