//! Faults of real processes: signals, restarts and orders.

use super::journal::{Entry, Journal};
use super::orders::Orders;
use crate::backend::cluster::changes::Move;
use crate::backend::cluster::{Cluster, Throttled};
use quorate_experiment::common::error::Error;
use quorate_faults::Conditions;
use quorate_measurement::injection::dispatch::Nodes;
use quorate_strategies::NodeId;
use rustix::process::Signal;
use std::ops::RangeInclusive;

/// What faults have set going.
#[derive(Debug, Default)]
pub struct Effects {
    /// None before the first fault of a link, a disk or a clock.
    pub orders: Option<Orders>,
    /// Slow processors, by fault and node.
    pub throttles: Vec<((usize, u16), Throttled)>,
    /// Data that moves, by the place of its fault.
    pub moving: Vec<(usize, Move)>,
    pub journal: Journal,
}

impl Effects {
    pub fn note_running(&mut self, cluster: &Cluster) {
        self.journal.note(Entry::Running(cluster.observers().map(|it| it.0).collect()));
    }
}

pub struct RealNodes<'a> {
    pub cluster: &'a mut Cluster,
    pub effects: &'a mut Effects,
}

impl Nodes for RealNodes<'_> {
    fn count(&self) -> u16 {
        self.cluster.members().count() as u16
    }

    fn set_paused(&mut self, node: u16, is_paused: bool) -> bool {
        self.cluster.signal(node, if is_paused { Signal::STOP } else { Signal::CONT })
    }

    fn throttle(&mut self, fault: usize, node: u16, share: Option<f64>) -> bool {
        let throttles = &mut self.effects.throttles;
        throttles.retain(|it| it.0 != (fault, node));
        let throttled = share.and_then(|share| self.cluster.throttle(node, fault, share));
        throttled.map(|it| throttles.push(((fault, node), it))).is_some()
    }

    fn end(&mut self, nodes: RangeInclusive<u16>, is_kill: bool, untimed: Vec<(u16, u16)>) -> bool {
        self.effects.note_running(self.cluster);
        let dead = self.cluster.end_all(nodes, if is_kill { Signal::KILL } else { Signal::TERM });
        let untimed = untimed.into_iter().filter(|it| dead.contains(&NodeId(it.1.into())));
        self.effects.journal.note(Entry::Died { untimed: untimed.collect(), dead: dead.clone() });
        !dead.is_empty()
    }

    fn is_stopping(&mut self, node: u16) -> bool {
        self.cluster.is_stopping(node)
    }

    fn restart(&mut self, fault: usize, node: u16, loses_disk: bool) -> Result<(), Error> {
        let running = self.cluster.observers().map(|it| it.0).chain([NodeId(node.into())]);
        self.effects.journal.note(Entry::Running(running.collect()));
        // A stop may take seconds, and all later faults would wait for it.
        self.cluster.signal(node, Signal::KILL);
        match loses_disk {
            true => self.effects.moving.push((fault, self.cluster.replace_disk(node)?)),
            false => self.cluster.restart(node)?,
        }
        Ok(())
    }

    fn join(&mut self, fault: usize) -> Result<(), Error> {
        self.cluster.join().map(|it| self.effects.moving.push((fault, it)))
    }

    fn leave(&mut self, fault: usize, node: u16) -> Result<(), Error> {
        self.cluster.begin_leave(node).map(|it| self.effects.moving.push((fault, it)))
    }

    fn rebalance(&mut self, fault: usize, window_s: f64) -> Result<bool, Error> {
        let begun = self.cluster.begin_rebalance(window_s)?;
        Ok(begun.map(|it| self.effects.moving.push((fault, it))).is_some())
    }

    fn set_conditions(&mut self, conditions: Vec<Conditions>) -> Result<(), Error> {
        let orders = self.effects.orders.get_or_insert_default();
        orders.reach(self.cluster);
        orders.set(conditions)
    }
}
