//! Carries out the fault schedule of a trial in real time, and notes when each fault was there.

use super::nodes::{Effects, RealNodes};
use crate::backend::cluster::Cluster;
use quorate_experiment::common::error::Error;
use quorate_experiment::settings::centers::Links;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::faults::node::Node;
use quorate_measurement::analysis::convergence::Convergence;
use quorate_measurement::analysis::measures::Injected;
use quorate_measurement::analysis::noticed;
use quorate_measurement::injection::dispatch::Dispatcher;
use quorate_measurement::injection::schedule;
use quorate_measurement::injection::schedule::Step;
use quorate_measurement::injection::window::{Window, note_kills};
use rustix::process::Signal;
use std::borrow::Cow;

/// The fault schedule of one trial, and how far it has been carried out.
#[derive(Debug)]
pub struct Timeline<'a> {
    faults: Cow<'a, [Fault]>,
    steps: Vec<Step>,
    next: usize,
    measure_s: f64,
    /// Faults that are there.
    active: Vec<Window>,
    ended: Vec<Window>,
    dispatcher: Dispatcher<'a>,
    effects: Effects,
    pub(crate) convergence: Convergence,
    /// How long data took to move, where that has ended.
    moved_s: Vec<f64>,
    moving_s: Vec<f64>,
    /// When data moved, whether or not that has ended.
    pub(crate) moves_s: Vec<std::ops::Range<f64>>,
}

impl<'a> Timeline<'a> {
    /// For a measured phase of `measure_s`.
    pub(crate) fn of(faults: Cow<'a, [Fault]>, measure_s: f64, seed: u64) -> Timeline<'a> {
        Timeline {
            steps: schedule::steps(&faults, measure_s, seed),
            next: 0,
            measure_s,
            active: Vec::new(),
            ended: Vec::new(),
            dispatcher: Dispatcher::new(faults.clone()),
            faults,
            effects: Effects::default(),
            convergence: Convergence::default(),
            moved_s: Vec::new(),
            moving_s: Vec::new(),
            moves_s: Vec::new(),
        }
    }

    pub(crate) fn set_links(&mut self, links: Links, cluster: &mut Cluster) -> Result<(), Error> {
        self.dispatcher.set_links(links, &mut RealNodes { cluster, effects: &mut self.effects })
    }

    /// Starts to count false positives among the running nodes.
    pub(crate) fn watch(&mut self, cluster: &Cluster, grace_us: u64) {
        self.effects.journal.grace_us = grace_us;
        self.effects.note_running(cluster);
    }

    /// When the next step is due, in seconds since the measured phase began.
    pub fn next_s(&self) -> Option<f64> {
        self.steps.get(self.next).map(|step| step.at_s)
    }

    /// Injects the faults of links, disks, clocks and processors that are there from the start and
    /// for a second or to the end. They take some milliseconds to arrive, or longer on a busy
    /// machine. A closed loop would meanwhile make more requests than in all the slow rest of the
    /// trial. False if there is none.
    ///
    /// # Errors
    /// If a node does not follow an order.
    pub fn begin_early(&mut self, cluster: &mut Cluster) -> Result<bool, Error> {
        let soon_s = self.measure_s.min(1.0);
        let is_early = |step: &Step| {
            let fault = &self.faults[step.fault];
            let ends_soon = |it: &Step| it.fault == step.fault && !it.begins && it.at_s < soon_s;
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

    /// Waits until the faults that were injected so far have reached the nodes.
    pub(crate) fn wait_until_in_effect(&self) {
        if let Some(orders) = &self.effects.orders {
            orders.wait_until_followed();
        }
    }

    /// Injects all faults that are due.
    ///
    /// # Errors
    /// If a node cannot be started again, or does not follow an order.
    pub fn advance(&mut self, now_s: f64, cluster: &mut Cluster) -> Result<(), Error> {
        let called = std::time::Instant::now();
        for (fault, mut moving) in std::mem::take(&mut self.effects.moving) {
            if cluster.has_ended(&mut moving)? {
                self.effects.note_running(cluster);
                self.record(Step { at_s: now_s, fault, begins: false }, now_s);
                self.moves_s.extend(self.ended.last().map(|window| window.from_s..now_s));
                self.moved_s.extend(self.ended.last().map(|window| now_s - window.from_s));
            } else {
                self.effects.moving.push((fault, moving));
            }
        }
        let due = self.steps[self.next..].iter().take_while(|it| it.at_s <= now_s);
        // A node that is still paused would not answer.
        if due.clone().all(|it| it.begins || self.faults[it.fault].process().is_none()) {
            let kills =
                due.map(|it| &self.faults[it.fault]).filter(|it| matches!(it, Fault::Kill(_)));
            let nodes = kills.filter_map(Fault::process).flat_map(Node::numbers);
            nodes.for_each(|node| cluster.prepare_end(node));
        }
        // The nodes have gone on serving while they were asked.
        let mut begun_s = now_s + called.elapsed().as_secs_f64();
        let mut due_s = self.next_s();
        while let Some(step) = self.steps.get(self.next).filter(|step| step.at_s <= now_s).copied()
        {
            self.next += 1;
            // Steps that were planned apart keep their order, however late they are.
            if due_s.replace(step.at_s) != Some(step.at_s) {
                begun_s = now_s + called.elapsed().as_secs_f64();
            }
            if step.begins || !self.faults[step.fault].moves_data() {
                self.record(step, begun_s);
            }
            let mut nodes = RealNodes { cluster, effects: &mut self.effects };
            if !self.dispatcher.apply(step, &mut nodes)? && step.begins {
                self.active.pop();
            }
        }
        Ok(())
    }

    fn record(&mut self, step: Step, now_s: f64) {
        if step.begins {
            self.active.push(Window::new(&self.faults, step.fault, now_s, f64::INFINITY));
        } else if let Some(at) = self.active.iter().position(|it| it.fault == step.fault) {
            self.ended.push(self.active.remove(at).until(now_s));
        }
    }

    /// Resumes every paused node, heals all others, and ends the count.
    pub fn resume_all(&mut self, now_s: f64, cluster: &mut Cluster) {
        self.effects.journal.end(now_s);
        for (fault, _) in self.effects.moving.drain(..) {
            let window = self.active.iter().find(|it| it.fault == fault);
            self.moves_s.extend(window.map(|it| it.from_s..now_s));
            self.moving_s.push(window.map_or(0.0, |it| now_s - it.from_s));
        }
        for mut window in self.active.drain(..) {
            if matches!(
                self.faults[window.fault],
                Fault::Join(_) | Fault::Leave(_) | Fault::Rebalance(_)
            ) {
                window.note_unfinished();
            }
            self.ended.push(window.until(now_s));
        }
        self.ended.sort_by(|a, b| a.from_s.total_cmp(&b.from_s));
        for fault in self.faults.iter() {
            if let Fault::Pause(pause) = fault {
                for node in pause.node.numbers() {
                    cluster.signal(node, Signal::CONT);
                }
            }
        }
        self.effects.orders = None;
        self.effects.throttles.clear();
    }

    /// Reads in the logs of the nodes what they have noticed.
    ///
    /// # Errors
    /// If a log cannot be read.
    pub(crate) fn conclude(self, cluster: &Cluster) -> Result<Injected, Error> {
        let ahead_us = cluster.log_offsets_us()?;
        cluster.fetch_logs()?;
        let read = |(_, log)| {
            Ok(String::from_utf8_lossy(&std::fs::read(log).map_err(Error::io("read", log))?).into())
        };
        let logs: Vec<String> = cluster.logs().map(read).collect::<Result<_, Error>>()?;
        let (mut windows, noticed) = (self.ended, self.effects.journal.judge(&logs, &ahead_us));
        let joins = self.faults.iter().filter(|it| matches!(it, Fault::Join(_))).count();
        noticed::note(
            &noticed,
            &mut windows,
            &self.faults,
            logs.len().saturating_sub(joins) as u16,
        );
        note_kills(&mut windows, &self.dispatcher.forced);
        Ok(Injected { windows, noticed, moved_s: self.moved_s, moving_s: self.moving_s })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_fault_that_hits_no_process_is_not_recorded() {
        let faults: Vec<Fault> = serde_json::from_value(serde_json::json!([
            {"kill": {"node": 1, "at_s": 1}},
            {"pause": {"node": 2, "at_s": 1, "every_s": 9, "for_s": 1}},
            {"cpu": {"node": 3, "at_s": 1, "share": 0.5}},
        ]))
        .unwrap();
        let (mut timeline, mut cluster) =
            (Timeline::of(faults.as_slice().into(), 5.0, 1), Cluster::default());
        timeline.advance(3.0, &mut cluster).unwrap();
        timeline.resume_all(5.0, &mut cluster);
        assert!(timeline.conclude(&cluster).unwrap().windows.is_empty());
    }
}
