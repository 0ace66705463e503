//! Advances a simulated cluster together with the client of its load.

use super::client::Client;
use super::cost::{Cost, Done, Moment};
use crate::analysis::detection::DetectionMonitor;
use crate::generator::timers::Timers;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_simulator::{Crash, SimOutput, StartOptions, World};
use quorate_strategies::NodeId;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Ctrl-C is checked, and progress is told, every so many events.
const INTERRUPT_CHECK_EVERY: u32 = 10_000;

/// The user wants the run to end.
#[derive(Debug)]
pub struct Interrupted;

impl From<Interrupted> for Error {
    fn from(_: Interrupted) -> Self {
        Self::Interrupted
    }
}

pub struct Harness<'a> {
    pub world: World,
    pub client: Client,
    pub detection: DetectionMonitor,
    /// The first members, and those that were told to join. The world also has later ones.
    pub nodes: u16,
    /// Those of the load, on its clock.
    pub timers: Option<Arc<Timers>>,
    /// When the last record was written.
    pub loaded: Option<Moment>,
    progress: (Cost, Done),
    interrupt: &'a Interrupt,
    /// The load's clock: nanoseconds since `origin_us`.
    clock_ns: Arc<AtomicU64>,
    origin_us: u64,
    events: u32,
}

impl<'a> Harness<'a> {
    pub fn new(
        world: World,
        client: Client,
        progress: (Cost, Done),
        interrupt: &'a Interrupt,
    ) -> Harness<'a> {
        let detection = DetectionMonitor::new(world.ids().count());
        let (clock_ns, timers) = Default::default();
        let nodes = world.config().members;
        Harness {
            world,
            client,
            detection,
            nodes,
            timers,
            loaded: None,
            progress,
            interrupt,
            clock_ns,
            origin_us: 0,
            events: 0,
        }
    }

    /// The clock of a load that begins now.
    pub fn clock(&mut self) -> Arc<AtomicU64> {
        self.origin_us = self.world.now_us();
        self.clock_ns = Arc::default();
        Arc::clone(&self.clock_ns)
    }

    /// Handles everything that is due up to an instant, and moves the clock there.
    pub fn run_to(&mut self, until_us: u64) -> Result<(), Interrupted> {
        let until_us = until_us.max(self.world.now_us());
        self.client.send(&self.world);
        loop {
            // Computed anew each time, because a reply may arrive sooner.
            let next_us = self.next_us().map_or(until_us, |at_us| at_us.min(until_us));
            // At one instant the cluster comes first, then the client.
            if self.world.advance(next_us) {
                self.take_outputs();
                self.check_interrupt()?;
                continue;
            }
            let now_ns = (next_us - self.origin_us) * 1_000;
            self.clock_ns.store(now_ns, Ordering::Relaxed);
            self.client.deliver(&mut self.world);
            self.timers.iter().for_each(|it| it.fire());
            self.end_drained(None);
            self.take_outputs();
            self.client.send(&self.world);
            if next_us == until_us && self.next_us().is_none_or(|at_us| at_us > until_us) {
                return Ok(());
            }
        }
    }

    /// When the client or the load has something to do.
    fn next_us(&self) -> Option<u64> {
        let timer_ns = self.timers.as_ref().and_then(|it| it.next_ns());
        let timer_us = timer_ns.map(|ns| self.origin_us + ns.div_ceil(1_000));
        timer_us.into_iter().chain(self.client.next_us()).min()
    }

    pub fn moment(&self) -> Moment {
        Moment { at_s: self.world.now_us() as f64 / 1e6, requests: self.client.sent() as f64 }
    }

    fn check_interrupt(&mut self) -> Result<(), Interrupted> {
        self.events += 1;
        if self.events < INTERRUPT_CHECK_EVERY {
            return Ok(());
        }
        self.events = 0;
        let (cost, done) = &self.progress;
        done.set(cost.share(self.moment(), self.loaded));
        if self.interrupt.is_set() { Err(Interrupted) } else { Ok(()) }
    }

    fn take_outputs(&mut self) {
        while let Some(output) = self.world.next_output() {
            match output {
                SimOutput::Reply { tag, node, reply } => {
                    self.client.replied(&self.world, node, tag, reply);
                }
                SimOutput::Event { node, event } => {
                    self.detection.event(self.world.now_us(), node, &event);
                }
            }
        }
    }

    /// The nodes that have been started at some time, and have not left.
    pub fn members(&self) -> impl Iterator<Item = NodeId> {
        let is_first = |id: &NodeId| id.0 <= self.world.config().members.into();
        let started =
            self.world.ids().filter(move |id| is_first(id) || self.world.boot_of(*id).is_some());
        started.filter(|id| !self.world.has_removed(*id))
    }

    pub fn start(&mut self, node: NodeId, empty: bool) {
        self.end_drained(Some(node));
        self.detection.started(self.world.now_us(), node);
        // A node that runs stays as it is.
        let _ = self.world.start(node, StartOptions { empty, ..StartOptions::default() });
        self.take_outputs();
    }

    /// Stops a node that has left. Nobody has to detect that.
    pub fn retire(&mut self, node: NodeId) {
        self.detection.left(self.world.now_us(), node);
        self.client.drain(node, self.world.now_us());
    }

    pub fn kill(&mut self, node: NodeId) {
        self.detection.crashed(self.world.now_us(), node);
        // A node that does not run stays as it is.
        let _ = self.world.crash(node, Crash::Kill);
        self.take_outputs();
    }

    /// Like SIGTERM: the node ends when it has answered its open requests.
    pub fn stop(&mut self, node: NodeId) {
        self.detection.crashed(self.world.now_us(), node);
        self.client.drain(node, self.world.now_us());
    }

    fn end_drained(&mut self, due: Option<NodeId>) {
        while let Some(node) = self.client.drained(due) {
            if due != Some(node) {
                self.world.announce_stop(node);
                self.world.sync(node);
            }
            let _ = self.world.crash(node, Crash::Kill);
            self.take_outputs();
        }
    }

    /// Node 1 comes first.
    pub fn set_conditions(&mut self, all: &[quorate_faults::Conditions]) {
        for (id, conditions) in (1..).map(NodeId).zip(all) {
            self.world.set_conditions(id, conditions).expect("the ids are those of the world");
        }
    }

    pub fn pause(&mut self, node: NodeId) {
        // A node that does not run cannot be paused.
        let _ = self.world.pause(node);
        self.client.paused_us.insert(node, self.world.now_us());
    }

    pub fn resume(&mut self, node: NodeId) {
        let _ = self.world.resume(node);
        self.take_outputs();
    }
}
