//! Joins, leaves, rebalances and lost disks in a simulation: asks for each, and notes its end.

use super::harness::Harness;
use crate::analysis::measures::Injected;
use crate::injection::window::Window;
use quorate_api::placement::PlacementState;
use quorate_api::rebalance::Stage;
use quorate_simulator::{Change, World, rebalance};
use quorate_strategies::NodeId;
use std::collections::BTreeMap;
use std::ops::Range;

/// How often a move is looked at.
const POLL_US: u64 = 10_000;
/// How often a change is asked for until it begins. Members refuse it during another one.
const ASK_US: u64 = 100_000;
/// A rebalance that has not got on for so long is asked for again.
const REPLAN_US: u64 = 2_000_000;

#[derive(Clone, Copy, PartialEq)]
pub enum MoveKind {
    Join,
    Leave,
    /// The node has started again without its data.
    Rebuild,
    /// Through the node.
    Rebalance {
        window_ms: u32,
    },
}

struct Move {
    kind: MoveKind,
    node: NodeId,
    /// Its place in the list of faults.
    fault: usize,
    from_us: u64,
    to_us: Option<u64>,
    ask_us: u64,
    /// The id of the latest plan of a rebalance, and the partitioner's state before it.
    plan: Option<(u64, PlacementState)>,
}

/// The moves of a measured phase.
pub struct Moves {
    begin_us: u64,
    all: Vec<Move>,
    next_us: Option<u64>,
    /// At the last poll.
    received: BTreeMap<NodeId, u64>,
    /// Of all nodes, also those that have since left or restarted.
    pub streamed_bytes: u64,
}

impl Moves {
    pub fn new(world: &World) -> Moves {
        let (begin_us, received) = (world.now_us(), received(world));
        Moves { begin_us, all: Vec::new(), next_us: None, received, streamed_bytes: 0 }
    }

    pub fn begin(&mut self, harness: &mut Harness, kind: MoveKind, node: NodeId, fault: usize) {
        let now_us = harness.world.now_us();
        self.all.push(Move {
            kind,
            node,
            fault,
            from_us: now_us,
            to_us: None,
            ask_us: now_us,
            plan: None,
        });
        self.poll(harness);
    }

    /// When to poll next. None: nothing moves.
    pub fn next_us(&self) -> Option<u64> {
        self.next_us
    }

    pub fn poll(&mut self, harness: &mut Harness) {
        let now_us = harness.world.now_us();
        let before = std::mem::replace(&mut self.received, received(&harness.world));
        for (id, bytes) in &self.received {
            // A restart begins the count anew.
            self.streamed_bytes += bytes - before.get(id).filter(|it| *it <= bytes).unwrap_or(&0);
        }
        // Changes of the members happen one after the other.
        let mut is_first = true;
        for it in self.all.iter_mut().filter(|it| it.to_us.is_none()) {
            if it.kind == MoveKind::Join && harness.world.node(it.node).is_some() {
                harness.detection.started(now_us, it.node);
            }
            if it.has_ended(&harness.world) {
                it.to_us = Some(now_us);
                if it.kind == MoveKind::Leave {
                    harness.retire(it.node);
                }
            } else if it.kind != MoveKind::Rebuild && std::mem::take(&mut is_first) {
                it.ask(&mut harness.world);
            }
        }
        self.next_us = self.all.iter().any(|it| it.to_us.is_none()).then_some(now_us + POLL_US);
    }

    /// Lets the window of each fault last until its data has moved. Also returns when data moved,
    /// in seconds of the measured phase.
    pub fn end(self, mut windows: Vec<Window>, measured_s: f64) -> (Injected, Vec<Range<f64>>) {
        let (mut injected, mut spans_s) = (Injected::default(), Vec::new());
        let seconds = |us: u64| (us - self.begin_us) as f64 / 1e6;
        // Several nodes may move for one fault. The last one counts.
        for moves in self.all.chunk_by(|a, b| (a.fault, a.from_us) == (b.fault, b.from_us)) {
            let Move { kind, fault, from_us, .. } = moves[0];
            let is_its = |it: &&mut Window| it.fault == fault && it.from_s <= seconds(from_us + 1);
            let Some(window) = windows.iter_mut().rfind(is_its) else { continue };
            let ends: Option<Vec<u64>> = moves.iter().map(|it| it.to_us).collect();
            let to_s = ends.and_then(|it| it.into_iter().max()).map(seconds);
            window.shown.to_s = to_s.unwrap_or(measured_s);
            let times_s =
                if to_s.is_some() { &mut injected.moved_s } else { &mut injected.moving_s };
            times_s.push(window.to_s - window.from_s);
            spans_s.push(window.from_s..window.to_s);
            if to_s.is_none() && kind != MoveKind::Rebuild {
                window.note_unfinished();
            }
        }
        (Injected { windows, ..injected }, spans_s)
    }
}

impl Move {
    fn has_ended(&self, world: &World) -> bool {
        match self.kind {
            MoveKind::Leave => world.has_removed(self.node),
            MoveKind::Rebalance { .. } => self.is_balanced(world) == Some(true),
            _ => world.node(self.node).is_some_and(|it| it.is_ready() && !it.is_bootstrapping()),
        }
    }

    fn stage(&self, world: &World) -> Option<Stage> {
        let plan = world.node(self.node)?.rebalance_plan()?;
        (plan.id == self.plan.as_ref()?.0).then_some(plan.stage)
    }

    fn is_balanced(&self, world: &World) -> Option<bool> {
        let has_moved = world.node(self.node)?.agreement()?.placement != self.plan.as_ref()?.1;
        Some(has_moved || matches!(self.stage(world), Some(Stage::Ready(it)) if !it.has_changes))
    }

    fn ask_for_rebalance(&mut self, world: &mut World, window_ms: u32) {
        let mut running = world.ids().filter(|id| !world.has_removed(*id));
        let found = running.find_map(|id| Some((id, world.node(id)?.agreement()?)));
        let Some((node, agreement)) = found else { return };
        let state = self.plan.as_ref().map_or(&agreement.placement, |it| &it.1).clone();
        let is_measuring = matches!(self.stage(world), Some(Stage::Measuring(_)));
        if is_measuring || agreement.next_placement.is_some() {
            self.ask_us = world.now_us() + REPLAN_US;
        } else if world.now_us() >= self.ask_us {
            (self.node, self.ask_us) = (node, world.now_us() + REPLAN_US);
            self.plan = Some((rebalance(world, node, window_ms), state));
        }
    }

    fn ask(&mut self, world: &mut World) {
        if let MoveKind::Rebalance { window_ms } = self.kind {
            return self.ask_for_rebalance(world, window_ms);
        }
        let has_begun = self.kind == MoveKind::Join && world.boot_of(self.node).is_some();
        if has_begun || world.now_us() < self.ask_us {
            return;
        }
        self.ask_us = world.now_us() + ASK_US;
        let change = match self.kind {
            MoveKind::Join => Change { join: Some(self.node), ..Change::default() },
            _ => Change { leave: vec![self.node], ..Change::default() },
        };
        world.change(&change).expect("the world has a machine for each node that joins");
    }
}

/// What each running node has received since it started.
fn received(world: &World) -> BTreeMap<NodeId, u64> {
    world.ids().filter_map(|id| Some((id, world.node(id)?.counters().streamed_bytes))).collect()
}
