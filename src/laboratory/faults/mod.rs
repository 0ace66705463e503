//! Injects faults into the nodes of a trial.
//!
//! ```text
//!   random ──► kinds (YAML) ─► target ─► schedule ─┬─► signals and restarts of processes
//!   draws them         who owns the key?           └─► conditions of links, disks, clocks
//!                                                       ├─► orders over HTTP
//!                                                       └─► a simulated world
//! ```
//!
//! What a condition means is in `quorate-faults`, and the nodes carry it out themselves. So nothing
//! needs root rights, and nothing outlives the run: a node heals itself when its orders are not
//! renewed.

pub mod check;
pub mod conditions;
pub mod detection;
pub mod impact;
pub mod kinds;
mod orders;
pub mod random;
pub mod ranges;
pub mod schedule;
pub mod target;
mod throttle;

use self::conditions::{is_silenced, unheard, with_joined};
use self::detection::{Detection, POLL, SLOW_POLL, Watch};
use self::kinds::Fault;
use self::orders::Orders;
use self::schedule::Step;
use self::throttle::Throttle;
use crate::cluster::Cluster;
use crate::cluster::changes::Moving;
use crate::error::Error;
use quorate_report::trial::{FaultWindow, Impact};
use quorate_strategies::NodeId;
use rustix::process::Signal;
use std::time::{Duration, Instant};

/// The fault schedule of one trial, and how far it has been carried out.
#[derive(Debug)]
pub struct Timeline<'a> {
    faults: &'a [Fault],
    steps: Vec<Step>,
    next: usize,
    /// Faults that are there, by their place in the list, and their windows.
    active: Vec<(usize, FaultWindow)>,
    ended: Vec<FaultWindow>,
    /// None before the first fault of a link, a disk or a clock.
    orders: Option<Orders>,
    /// Nodes that have joined since the latest partition began.
    joined: u16,
    /// Slow processors, by the place of their fault.
    throttles: Vec<(usize, Throttle)>,
    /// Data that moves, by the place of its fault, and how long it took where that has ended.
    moving: Vec<(usize, Moving)>,
    moved_s: Vec<f64>,
    unended_moves: usize,
    /// How often nodes are asked whether they have noticed a death or a cut.
    poll: Duration,
    watches: Vec<Watched>,
}

/// Who notices a death or a partition, and when.
#[derive(Debug)]
struct Watched {
    fault: usize,
    from_s: f64,
    watch: Watch,
}

/// The faults that were injected, and how soon they were noticed.
#[derive(Debug, Default)]
pub struct InjectedFaults {
    pub windows: Vec<FaultWindow>,
    /// When each death was noticed.
    pub noticed: Vec<Detection>,
    /// How long it took until data had moved.
    pub moved_s: Vec<f64>,
    pub unended_moves: usize,
}

impl<'a> Timeline<'a> {
    /// For a measured phase of `measure_s`. `watches`: whether detection times are measured.
    pub fn new(faults: &'a [Fault], measure_s: f64, seed: u64, watches: bool) -> Timeline<'a> {
        Timeline {
            faults,
            steps: schedule::steps(faults, measure_s, seed),
            next: 0,
            active: Vec::new(),
            ended: Vec::new(),
            orders: None,
            joined: 0,
            throttles: Vec::new(),
            moving: Vec::new(),
            moved_s: Vec::new(),
            unended_moves: 0,
            poll: if watches { POLL } else { SLOW_POLL },
            watches: Vec::new(),
        }
    }

    /// When the next step is due, in seconds since the measured phase began.
    pub fn next_s(&self) -> Option<f64> {
        self.steps.get(self.next).map(|step| step.at_s)
    }

    /// Injects the faults of links, disks, clocks and processors that are there from the start and
    /// for a second or more. They take some milliseconds to arrive. A closed loop would meanwhile
    /// make more requests than in all the slow rest of the trial. False if there is none.
    ///
    /// # Errors
    /// If a node does not follow an order.
    pub fn begin_early(&mut self, cluster: &mut Cluster) -> Result<bool, Error> {
        let is_early = |step: &Step| {
            let fault = &self.faults[step.fault];
            let ends_soon = |it: &Step| it.fault == step.fault && !it.begins && it.at_s < 1.0;
            let is_condition = fault.needs_orders() || matches!(fault, Fault::Cpu(_));
            step.at_s == 0.0 && is_condition && !self.steps.iter().any(ends_soon)
        };
        let (early, later): (Vec<Step>, Vec<Step>) = self.steps.iter().copied().partition(is_early);
        let has_some = !early.is_empty();
        self.steps = early;
        self.advance(0.0, cluster)?;
        (self.steps, self.next) = (later, 0);
        Ok(has_some)
    }

    /// Injects all faults that are due.
    ///
    /// # Errors
    /// If a node cannot be started again, or does not follow an order.
    pub fn advance(&mut self, now_s: f64, cluster: &mut Cluster) -> Result<(), Error> {
        for (fault, mut moving) in std::mem::take(&mut self.moving) {
            if cluster.has_moved(&mut moving)? {
                self.record(Step { at_s: now_s, fault, begins: false }, now_s);
                self.moved_s.extend(self.ended.last().map(|window| now_s - window.from_s));
            } else {
                self.moving.push((fault, moving));
            }
        }
        while let Some(step) = self.steps.get(self.next).filter(|step| step.at_s <= now_s).copied()
        {
            self.next += 1;
            if step.begins || !self.faults[step.fault].moves_data() {
                self.record(step, now_s);
            }
            if !self.inject(step, now_s, cluster)? && step.begins {
                self.active.pop();
            }
        }
        Ok(())
    }

    /// Carries out a step. False if there was no process to do it to, as of a node that has left.
    fn inject(&mut self, step: Step, now_s: f64, cluster: &mut Cluster) -> Result<bool, Error> {
        let fault = &self.faults[step.fault];
        match (fault, step.begins) {
            (Fault::Pause(pause), begins) => {
                let signal = if begins { Signal::STOP } else { Signal::CONT };
                let hit = pause.node.numbers().filter(|node| cluster.signal(*node, signal));
                return Ok(hit.count() > 0);
            }
            (Fault::Cpu(cpu), true) => {
                let processes = cpu.node.numbers().filter_map(|node| cluster.process(node));
                let throttle = |process| (step.fault, Throttle::start(process, cpu.share));
                self.throttles.extend(processes.map(throttle));
                return Ok(self.throttles.iter().any(|(it, _)| *it == step.fault));
            }
            (Fault::Cpu(_), false) => self.throttles.retain(|(it, _)| *it != step.fault),
            (Fault::Kill(kill) | Fault::Stop(kill), true) => {
                let is_kill = matches!(fault, Fault::Kill(_));
                let signal = if is_kill { Signal::KILL } else { Signal::TERM };
                let end = |node| Some((NodeId(u64::from(node)), cluster.end(node, signal)?));
                let (dead, at): (Vec<_>, Vec<_>) = kill.node.numbers().filter_map(end).unzip();
                let Some(ended_at) = at.last() else { return Ok(false) };
                self.watch(step.fault, now_s, *ended_at, cluster, |id| dead.contains(id));
            }
            (Fault::Kill(kill) | Fault::Stop(kill), false) => {
                self.end_watch(step.fault);
                for node in kill.node.numbers() {
                    match kill.loses_disk {
                        true => self.moving.push((step.fault, cluster.replace_disk(node)?)),
                        false => cluster.restart(node)?,
                    }
                }
            }
            (Fault::Join(_), _) => {
                self.moving.push((step.fault, cluster.join()?));
                self.joined += 1;
                if self.orders.is_some() {
                    self.order(cluster)?;
                }
            }
            (Fault::Leave(leave), _) => {
                for node in leave.node.numbers() {
                    self.moving.push((step.fault, cluster.leave(node)?));
                }
            }
            (Fault::Partition(_), true) => {
                self.joined = 0;
                self.order(cluster)?;
                self.watch(step.fault, now_s, Instant::now(), cluster, |_| true);
            }
            _ => {
                self.end_watch(step.fault);
                self.order(cluster)?;
            }
        }
        Ok(true)
    }

    fn watch(
        &mut self,
        fault: usize,
        from_s: f64,
        lost_at: Instant,
        cluster: &Cluster,
        was_hit: impl Fn(&NodeId) -> bool,
    ) {
        let nodes = cluster.members().count() as u16;
        let mut lost = unheard(&self.faults[fault], nodes);
        lost.retain(|(_, peers)| peers.iter().any(&was_hit));
        let others = self.active.iter().filter(|it| it.0 != fault).map(|it| &self.faults[it.0]);
        let observers = lost.iter().filter_map(|(observer, lost)| {
            let (id, address) = cluster.observers().find(|(id, _)| id == observer)?;
            let was_heard =
                |peer: &NodeId| !is_silenced(others.clone(), nodes, peer.0 as u16, id.0 as u16);
            let heard: Vec<NodeId> = lost.iter().copied().filter(was_heard).collect();
            let is_timed = !heard.is_empty();
            Some((address, if is_timed { heard } else { lost.clone() }, is_timed))
        });
        let watch = Watch::start(lost_at, observers, self.poll);
        self.watches.push(Watched { fault, from_s, watch });
    }

    fn end_watch(&self, fault: usize) {
        for watched in self.watches.iter().filter(|watched| watched.fault == fault) {
            watched.watch.end();
        }
    }

    /// Tells all nodes what is wrong around them now.
    fn order(&mut self, cluster: &Cluster) -> Result<(), Error> {
        let members = || cluster.members().map(|member| (member.id, member.http));
        let orders = self.orders.get_or_insert_default();
        orders.reach(members());
        let active = self.active.iter().map(|(fault, _)| &self.faults[*fault]);
        orders.set(with_joined(active, members().count() as u16 - self.joined, self.joined))
    }

    fn record(&mut self, step: Step, now_s: f64) {
        if step.begins {
            let window = schedule::window(self.faults, step.fault, now_s, f64::INFINITY);
            self.active.push((step.fault, window));
        } else if let Some(at) = self.active.iter().position(|(fault, _)| *fault == step.fault) {
            let window = self.active.remove(at).1;
            self.ended.push(FaultWindow { to_s: now_s, ..window });
        }
    }

    /// Resumes every paused node, heals all others, and ends all watches.
    pub fn resume_all(&mut self, now_s: f64, cluster: &mut Cluster) {
        for (fault, mut window) in self.active.drain(..) {
            if matches!(self.faults[fault], Fault::Join(_) | Fault::Leave(_)) {
                window.node.push_str(FaultWindow::NOT_ENDED);
            }
            self.ended.push(FaultWindow { to_s: now_s, ..window });
        }
        self.ended.sort_by(|a, b| a.from_s.total_cmp(&b.from_s));
        for fault in self.faults {
            if let Fault::Pause(pause) = fault {
                for node in pause.node.numbers() {
                    cluster.signal(node, Signal::CONT);
                }
            }
        }
        self.orders = None;
        self.throttles.clear();
        self.unended_moves += self.moving.drain(..).count();
        if self.unended_moves > 0 {
            // A mean of those that have ended would reward what is too slow to end.
            self.moved_s.clear();
        }
        self.watches.iter().for_each(|watched| watched.watch.end());
    }

    /// Waits for the watches.
    pub fn finish(self) -> InjectedFaults {
        let (windows, noticed, moved_s) = (self.ended, Vec::new(), self.moved_s);
        let mut faults =
            InjectedFaults { windows, noticed, moved_s, unended_moves: self.unended_moves };
        for Watched { fault, from_s, watch } in self.watches {
            let fault = &self.faults[fault];
            let noticed = watch.finish();
            let is_its = |it: &&mut FaultWindow| it.from_s == from_s && fault.has(it);
            if let Some(window) = faults.windows.iter_mut().find(is_its) {
                let anew = noticed.iter().filter(|it| !it.was_mistaken());
                let after_s = anew.map(|one| Some(one.after?.as_secs_f64()));
                let noticed_s = typical(after_s.collect());
                window.impact = Some(Impact { noticed_s, ..Impact::default() });
            }
            // Nobody died of a partition.
            if !matches!(fault, Fault::Partition(_)) {
                faults.noticed.extend(noticed);
            }
        }
        faults
    }
}

/// Whether a cluster cannot serve another trial after these faults: a node is dead, takes no more
/// writes, has lost some, or believes that it is tomorrow.
pub fn leave_damage(faults: &[Fault]) -> bool {
    faults.iter().any(|fault| !matches!(fault, Fault::Pause(_) | Fault::Cpu(_)))
}

/// When half of the observers had noticed. None: fewer have.
pub fn typical(noticed_s: Vec<Option<f64>>) -> Option<f64> {
    let half = noticed_s.len().div_ceil(2);
    let mut all: Vec<f64> = noticed_s.into_iter().flatten().collect();
    all.sort_by(f64::total_cmp);
    all.get(half.checked_sub(1)?).copied()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_fault_that_hits_no_process_is_not_recorded() {
        let faults: Vec<Fault> = serde_json::from_value(serde_json::json!([
            {"kill": {"node": 1, "at_s": 1}},
            {"pause": {"node": 2, "first_at_s": 1, "every_s": 9, "for_s": 1}},
            {"cpu": {"node": 3, "at_s": 1, "share": 0.5}},
        ]))
        .unwrap();
        let (mut timeline, mut cluster) =
            (Timeline::new(&faults, 5.0, 1, false), Cluster::default());
        timeline.advance(3.0, &mut cluster).unwrap();
        timeline.resume_all(5.0, &mut cluster);
        assert_eq!(timeline.finish().windows, []);
    }
}
