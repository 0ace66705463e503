//! Holds the selection strategy, and tells it what becomes of reads if it observes them.

use crate::Setup;
use quorate_api::RequestId;
use quorate_api::extension::Load;
use quorate_strategies::NodeId;
use quorate_strategies::selection::{Candidate, Feedback, Occasion, Selector};
use rand::{Rng, SeedableRng};
use rand_xoshiro::SplitMix64;
use std::collections::BTreeMap;

/// The least time between two reports to one coordinator.
const FEEDBACK_US: u64 = 1_000;

pub(crate) struct Selecting {
    selector: Box<dyn Selector>,
    observes: bool,
    random: SplitMix64,
    timeout_us: u64,
    /// When each replica was asked that still owes an answer.
    open: BTreeMap<(RequestId, NodeId), u64>,
    /// When each coordinator may get its next report.
    feedback_due_us: BTreeMap<NodeId, u64>,
}

impl Selecting {
    pub fn new(settings: &Setup) -> Selecting {
        let selector = settings.extras.strategies.selection.build();
        Selecting {
            observes: selector.observes(),
            selector,
            random: SplitMix64::seed_from_u64(settings.seed),
            timeout_us: u64::from(settings.timing.read_timeout_ms) * 1_000,
            open: BTreeMap::new(),
            feedback_due_us: BTreeMap::new(),
        }
    }

    pub fn choose(&mut self, now_us: u64, members: usize, candidates: &[Candidate]) -> usize {
        self.selector.choose(Occasion::new(now_us, members, self.random.next_u64()), candidates)
    }

    #[inline]
    pub fn asked(&mut self, id: RequestId, replica: NodeId, now_us: u64) {
        if self.observes && self.open.insert((id, replica), now_us).is_none() {
            self.selector.asked(replica, now_us);
        }
    }

    #[inline]
    pub fn answered(&mut self, id: RequestId, replica: NodeId, now_us: u64, has_refused: bool) {
        if self.observes
            && let Some(asked_us) = self.open.remove(&(id, replica))
        {
            let took_us = if has_refused { self.timeout_us } else { now_us - asked_us };
            self.selector.ended(replica, now_us, took_us);
        }
    }

    /// Gives up the answers that are overdue.
    pub fn expire(&mut self, now_us: u64) {
        let is_overdue = |_: &_, asked_us: &mut u64| now_us - *asked_us > self.timeout_us;
        for ((_, replica), _) in self.open.extract_if(.., is_overdue) {
            self.selector.ended(replica, now_us, self.timeout_us);
        }
    }

    /// Whether this node reports its load to a coordinator now.
    #[inline]
    pub fn reports_to(&mut self, coordinator: NodeId, now_us: u64) -> bool {
        let due_us = self.observes.then(|| self.feedback_due_us.entry(coordinator).or_default());
        due_us.filter(|us| **us <= now_us).map(|us| *us = now_us + FEEDBACK_US).is_some()
    }

    pub fn told(&mut self, replica: NodeId, now_us: u64, load: Load) {
        if self.observes {
            self.selector.told(replica, now_us, Feedback::new(load.queue, load.service_us));
        }
    }
}
