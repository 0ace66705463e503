//! Holds the selection strategy, and tells it what becomes of reads if it observes them.

use crate::Settings;
use quorate_api::RequestId;
use quorate_api::peer::Load;
use quorate_strategies::NodeId;
use quorate_strategies::selection::{Candidate, Feedback, Occasion, Selector};
use rand::{Rng, SeedableRng};
use rand_xoshiro::SplitMix64;
use std::collections::{BTreeMap, BTreeSet};

/// The least time between two reports to one coordinator.
const FEEDBACK_US: u64 = 1_000;

pub(crate) struct Selecting {
    selector: Box<dyn Selector>,
    pub observes: bool,
    sends_feedback: bool,
    /// For choices and for plans. A selector without plans gets the numbers that it always got.
    random: [SplitMix64; 2],
    timeout_us: u64,
    /// When each replica was asked that still owes an answer.
    open: BTreeMap<(RequestId, NodeId), u64>,
    /// When each coordinator may get its next report.
    feedback_due_us: BTreeMap<NodeId, u64>,
    /// How long this node has worked on its latest read, as its shell tells.
    pub service_us: u64,
    /// The requests and messages that its shell has yet to hand to it.
    pub backlog: usize,
    /// When reads hedge by their plans. The ticks of the timer wheel are too long for that.
    hedges: BTreeSet<(u64, RequestId)>,
}

impl Selecting {
    pub fn new(settings: &Settings) -> Selecting {
        let selector = settings.selection.build();
        Selecting {
            observes: selector.observes(),
            sends_feedback: selector.observes() && selector.needs_feedback(),
            selector,
            random: [settings.seed, !settings.seed].map(SplitMix64::seed_from_u64),
            timeout_us: u64::from(settings.timing.read_timeout_ms) * 1_000,
            open: BTreeMap::new(),
            feedback_due_us: BTreeMap::new(),
            service_us: 0,
            backlog: 0,
            hedges: BTreeSet::new(),
        }
    }

    pub fn choose(&mut self, now_us: u64, members: usize, candidates: &[Candidate]) -> usize {
        self.selector.choose(Occasion::new(now_us, members, self.random[0].next_u64()), candidates)
    }

    /// Notes when a read hedges, and returns the replicas that it probes.
    pub fn plan(
        &mut self,
        id: RequestId,
        (now_us, members): (u64, usize),
        replicas: &[Candidate],
    ) -> Vec<NodeId> {
        let occasion = Occasion::new(now_us, members, self.random[1].next_u64());
        let plan = self.selector.plan(occasion, replicas);
        let hedge_us = plan.hedge_us.filter(|us| *us < self.timeout_us);
        self.hedges.extend(hedge_us.map(|us| (now_us + us, id)));
        plan.probes.iter().filter_map(|at| Some(replicas.get(*at)?.id)).collect()
    }

    /// When the first read hedges that still lacks an answer.
    #[inline]
    pub fn next_hedge_us(&mut self) -> Option<u64> {
        loop {
            let (at_us, id) = *self.hedges.first()?;
            if self.open.range((id, NodeId(0))..=(id, NodeId(u64::MAX))).next().is_some() {
                return Some(at_us);
            }
            self.hedges.pop_first();
        }
    }

    /// A read whose time to hedge has come.
    pub fn take_hedge(&mut self, now_us: u64) -> Option<RequestId> {
        self.next_hedge_us().filter(|at_us| *at_us <= now_us)?;
        self.hedges.pop_first().map(|it| it.1)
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
        let due_us =
            self.sends_feedback.then(|| self.feedback_due_us.entry(coordinator).or_default());
        due_us.filter(|us| **us <= now_us).map(|us| *us = now_us + FEEDBACK_US).is_some()
    }

    pub fn told(&mut self, replica: NodeId, now_us: u64, load: Load) {
        if self.observes {
            self.selector.told(replica, now_us, Feedback::new(load.queue, load.service_us));
        }
    }
}
