//! Turns the steps of a fault schedule into actions on nodes, real or simulated.

use super::conditions::{is_silenced, with_joined};
use super::schedule::Step;
use quorate_experiment::common::error::Error;
use quorate_experiment::settings::centers::Links;
use quorate_experiment::settings::faults::Fault;
use quorate_faults::Conditions;
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::Duration;

/// After a disk was lost, each backend looks this often whether the cluster waits for an operator.
pub const CONSENT_INTERVAL: Duration = Duration::from_millis(500);

/// The nodes of a backend, counted from 1. `fault` is an index into the list of faults. The methods
/// that act and return a `bool` tell whether a running node was affected.
pub trait Nodes {
    fn count(&self) -> u16;
    fn set_paused(&mut self, node: u16, is_paused: bool) -> bool;
    /// `share`: of the time in which the node runs. None ends the fault.
    fn throttle(&mut self, fault: usize, node: u16, share: Option<f64>) -> bool;
    /// `untimed`: observers, each with one of the nodes that it could not hear anyway.
    fn end(&mut self, nodes: RangeInclusive<u16>, is_kill: bool, untimed: Vec<(u16, u16)>) -> bool;
    /// Whether it was told to end and still runs.
    fn is_stopping(&mut self, node: u16) -> bool;
    fn restart(&mut self, fault: usize, node: u16, loses_disk: bool) -> Result<(), Error>;
    fn join(&mut self, fault: usize) -> Result<(), Error>;
    fn leave(&mut self, fault: usize, node: u16) -> Result<(), Error>;
    /// False if the partitioning strategy does not place by load.
    fn rebalance(&mut self, fault: usize, window_s: f64) -> Result<bool, Error>;
    /// Replaces the conditions of all nodes.
    fn set_conditions(&mut self, conditions: Vec<Conditions>) -> Result<(), Error>;
}

#[derive(Debug)]
pub struct Dispatcher<'a> {
    faults: Cow<'a, [Fault]>,
    active: BTreeSet<usize>,
    /// Nodes that have joined since the latest partition began.
    joined: u16,
    links: Links,
    /// Restarts that came before their stop had ended.
    pub forced: Vec<Step>,
}

impl<'a> Dispatcher<'a> {
    pub fn new(faults: Cow<'a, [Fault]>) -> Dispatcher<'a> {
        Dispatcher {
            faults,
            active: BTreeSet::new(),
            joined: 0,
            links: Links::default(),
            forced: Vec::new(),
        }
    }

    /// Delays the links between data centres from now on.
    pub fn set_links(&mut self, links: Links, nodes: &mut impl Nodes) -> Result<(), Error> {
        self.links = links;
        if self.links.is_empty() { Ok(()) } else { self.set_conditions(nodes) }
    }

    /// Carries out a step. False if there was no process to do it to, as of a node that has left.
    pub fn apply(&mut self, step: Step, nodes: &mut impl Nodes) -> Result<bool, Error> {
        let Step { fault: index, begins, .. } = step;
        match begins {
            true => self.active.insert(index),
            false => self.active.remove(&index),
        };
        let fault = &self.faults[index];
        let is_kill = matches!(fault, Fault::Kill(_));
        match fault {
            Fault::Pause(pause) => {
                let hit = pause.node.numbers().filter(|it| nodes.set_paused(*it, begins));
                return Ok(hit.count() > 0);
            }
            Fault::Cpu(cpu) => {
                let share = begins.then_some(cpu.share);
                let hit = cpu.node.numbers().filter(|it| nodes.throttle(index, *it, share));
                return Ok(hit.count() > 0);
            }
            Fault::Kill(kill) | Fault::Stop(kill) if begins => {
                let (count, dead) = (nodes.count(), kill.node.numbers());
                let pairs = (1..=count).flat_map(|by| dead.clone().map(move |peer| (by, peer)));
                let untimed = pairs.filter(|it| is_silenced(self.active(), count, it.1, it.0));
                return Ok(nodes.end(dead.clone(), is_kill, untimed.collect()));
            }
            Fault::Kill(kill) | Fault::Stop(kill) => {
                let is_forced = !is_kill && kill.node.numbers().any(|it| nodes.is_stopping(it));
                self.forced.extend(is_forced.then_some(step));
                kill.node.numbers().try_for_each(|it| nodes.restart(index, it, kill.loses_disk))?;
            }
            Fault::Join(_) => {
                nodes.join(index)?;
                self.joined += 1;
                if !self.links.is_empty() || self.active().any(Fault::needs_orders) {
                    self.set_conditions(nodes)?;
                }
            }
            Fault::Leave(leave) => {
                leave.node.numbers().try_for_each(|it| nodes.leave(index, it))?
            }
            Fault::Rebalance(it) => return nodes.rebalance(index, it.window_s),
            Fault::Partition(_) if begins => {
                self.joined = 0;
                self.set_conditions(nodes)?;
            }
            _ => self.set_conditions(nodes)?,
        }
        Ok(true)
    }

    fn active(&self) -> impl Iterator<Item = &Fault> {
        self.active.iter().map(|index| &self.faults[*index])
    }

    fn set_conditions(&self, nodes: &mut impl Nodes) -> Result<(), Error> {
        let founders = nodes.count() - self.joined;
        let mut all = with_joined(self.active(), founders, self.joined);
        self.links.add_to(&mut all);
        nodes.set_conditions(all)
    }
}
