//! Faults of simulated nodes.

use super::gossip_spread::GossipSpread;
use super::harness::Harness;
use super::moves::{MoveKind, Moves};
use crate::injection::dispatch::CONSENT_INTERVAL;
use crate::injection::dispatch::Nodes;
use quorate_experiment::common::error::Error;
use quorate_faults::Conditions;
use quorate_simulator::consent_from_now;
use quorate_strategies::NodeId;
use std::ops::RangeInclusive;

pub struct SimulatedNodes<'a, 'h> {
    pub harness: &'a mut Harness<'h>,
    pub spread: &'a mut GossipSpread,
    pub moves: &'a mut Moves,
}

fn id(node: u16) -> NodeId {
    NodeId(node.into())
}

impl Nodes for SimulatedNodes<'_, '_> {
    fn count(&self) -> u16 {
        self.harness.nodes
    }

    fn set_paused(&mut self, node: u16, is_paused: bool) -> bool {
        match is_paused {
            true => self.harness.pause(id(node)),
            false => self.harness.resume(id(node)),
        }
        true
    }

    /// The schedule of a simulation has a step for each of the short pauses.
    fn throttle(&mut self, _: usize, node: u16, share: Option<f64>) -> bool {
        self.set_paused(node, share.is_some())
    }

    fn end(&mut self, nodes: RangeInclusive<u16>, is_kill: bool, untimed: Vec<(u16, u16)>) -> bool {
        for node in nodes.map(id) {
            match is_kill {
                true => self.harness.kill(node),
                false => self.harness.stop(node),
            }
            self.spread.crashed(node);
        }
        let untimed = std::collections::BTreeSet::from_iter(untimed);
        self.harness.detection.leave_out(|observer, peer| untimed.contains(&(observer, peer)));
        true
    }

    fn is_stopping(&mut self, node: u16) -> bool {
        self.harness.client.is_draining(id(node))
    }

    fn restart(&mut self, fault: usize, node: u16, loses_disk: bool) -> Result<(), Error> {
        self.harness.start(id(node), loses_disk);
        self.spread.begin(&self.harness.world, id(node));
        if loses_disk {
            consent_from_now(&mut self.harness.world, CONSENT_INTERVAL.as_micros() as u64);
            self.moves.begin(self.harness, MoveKind::Rebuild, id(node), fault);
        }
        Ok(())
    }

    fn join(&mut self, fault: usize) -> Result<(), Error> {
        self.harness.nodes += 1;
        self.moves.begin(self.harness, MoveKind::Join, id(self.harness.nodes), fault);
        Ok(())
    }

    fn leave(&mut self, fault: usize, node: u16) -> Result<(), Error> {
        self.moves.begin(self.harness, MoveKind::Leave, id(node), fault);
        Ok(())
    }

    fn rebalance(&mut self, fault: usize, window_s: f64) -> Result<bool, Error> {
        let strategies = &self.harness.world.config().cluster.strategies;
        let rebalances = strategies.partitioning.build().rebalances();
        if rebalances {
            let kind = MoveKind::Rebalance { window_ms: (window_s * 1e3) as u32 };
            self.moves.begin(self.harness, kind, id(1), fault);
        }
        Ok(rebalances)
    }

    fn set_conditions(&mut self, conditions: Vec<Conditions>) -> Result<(), Error> {
        self.harness.set_conditions(&conditions);
        Ok(())
    }
}
