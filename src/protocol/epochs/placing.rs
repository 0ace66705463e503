//! Computes the placement of a coming epoch ahead, on another thread.
//!
//! With thousands of slots that takes long, and a node switches to an epoch in one step. So a
//! proposer first tells all members what it intends, and each hands a [`Placing`] to its shell. The
//! proposer waits for its own result, and then as long again, for slower members. A node that has
//! no result computes it in that step, so safety never depends on any of this.

use crate::cluster::routing::{Known, Routing};
use crate::{Effect, Settings};
use quorate_api::Message;
use quorate_api::peer::Intent;
use quorate_strategies::guard::caught;
use quorate_strategies::partitioning::Placement;
use quorate_strategies::registry::is_outside;
use quorate_strategies::{Choice, Partitioning};
use std::collections::VecDeque;
use std::sync::Arc;

/// Two operators may ask for changes at the same time.
const KEPT: usize = 2;

/// A placement that is ready sooner does not make the proposer wait for the others.
const QUICK_US: u64 = 10_000;

/// A proposal waits for no longer.
const LONGEST_US: u64 = 5_000_000;

/// A computation that a node leaves to its shell: see [`crate::Shell::computes_placements`].
#[derive(Clone, Debug)]
pub struct Placing {
    intent: Intent,
    partitioning: Choice<Partitioning>,
    present: Arc<Placement>,
}

/// Its result, for [`crate::Input::Placed`].
#[derive(Clone, Debug)]
pub struct Placed {
    intent: Intent,
    known: Known,
}

impl Placing {
    pub fn run(self) -> Placed {
        let Placing { intent, partitioning, present } = self;
        let mut known = Known::default();
        // The proposer meets the same breach in `refusal`.
        if let Ok(next) = caught(|| known.placement(&*partitioning.build(), 0, &intent)) {
            known.groups(&present, &next);
            known.groups(&next, &next);
        }
        Placed { intent, known }
    }
}

#[derive(Default)]
pub(crate) struct Placer {
    /// The shell runs the computations.
    pub is_enabled: bool,
    wanted: Option<Placing>,
    /// What the shell is computing, and since when.
    running: Option<(Intent, u64)>,
    /// Each with the time from which the other members probably have theirs.
    results: VecDeque<(Placed, u64)>,
    /// Since when this node's proposal has waited.
    held_us: Option<u64>,
}

impl Placer {
    /// Some node is about to propose this.
    pub fn prepare(&mut self, settings: &Settings, routing: &Routing, intent: Intent) {
        let results = self.results.iter().map(|it| &it.0.intent);
        let is_known = results.chain(self.running.iter().map(|it| &it.0)).any(|it| *it == intent);
        if self.is_enabled && !is_known {
            let (partitioning, present) =
                (settings.partitioning.clone(), routing.placement.clone());
            self.wanted = Some(Placing { intent, partitioning, present });
        }
    }

    /// Whether this node's own proposal must still wait. The first call announces it.
    pub fn holds(
        &mut self,
        now_us: u64,
        (settings, routing): (&Settings, &Routing),
        intent: Intent,
        out: &mut Vec<Effect>,
    ) -> bool {
        if !self.is_enabled || routing.has_placed(settings, &intent) {
            return false;
        }
        if self.held_us.is_none() {
            let peers = settings.addresses.keys().filter(|id| **id != settings.id);
            let message = || Message::Intent(intent.clone().into());
            out.extend(peers.map(|to| Effect::Send { to: *to, message: message() }));
        }
        let is_ready = self.results.iter().any(|it| it.0.intent == intent && it.1 <= now_us);
        self.prepare(settings, routing, intent);
        !is_ready && now_us < *self.held_us.get_or_insert(now_us) + LONGEST_US
    }

    /// Why the partitioner of another crate cannot place these members. Every node would fail to
    /// enter such an epoch, also after a restart.
    pub fn refusal(&self, settings: &Settings, intent: &Intent) -> Option<String> {
        let partitioning = Some(&settings.partitioning).filter(|it| is_outside(it))?;
        let placed = self.results.iter().find(|it| it.0.intent == *intent);
        let mut known = placed.map(|it| it.0.known.clone()).unwrap_or_default();
        let breach = caught(|| known.placement(&*partitioning.build(), 0, intent));
        breach.err().map(|it| format!("for the members after this change, {it}"))
    }

    /// The proposal has gone ahead, or was given up.
    pub fn release(&mut self) {
        self.held_us = None;
    }

    /// The shell runs one at a time.
    #[inline]
    pub fn take(&mut self, now_us: u64) -> Option<Placing> {
        let placing = self.wanted.take_if(|_| self.running.is_none())?;
        self.running = Some((placing.intent.clone(), now_us));
        Some(placing)
    }

    pub fn placed(&mut self, now_us: u64, placed: Placed) {
        let took_us = self.running.take().map_or(0, |it| now_us.saturating_sub(it.1));
        self.results.push_front((placed, now_us + if took_us < QUICK_US { 0 } else { took_us }));
        self.results.truncate(KEPT);
    }

    pub fn known(&self) -> impl Iterator<Item = &Known> {
        self.results.iter().map(|it| &it.0.known)
    }
}
