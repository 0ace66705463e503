//! The guard of each trait: which results break its contract, and what may stand in for them.

use super::tap::{self, Tapped};
use super::{Breach, BreachKind, Method, Suspect, monitor};
use crate::compaction::{Job, Picker, View};
use crate::conflict::{
    Answer, Attempt, Change, Folding, Issued, Record, Refusal, Resolver, Shown, Stamp,
};
use crate::detection::{Detector, Monitor, Verdict};
use crate::handoff::{HintKeeper, Kept};
use crate::partitioning::transition::oversize;
use crate::partitioning::{Partitioner, Placement, TokenRange, Transition, Usage};
use crate::repair::{Comparison, Repairer, Summary};
use crate::retry::{Failed, LONGEST_PAUSE_US, Retrier};
use crate::selection::{Candidate, Feedback, Occasion, Plan, Selector};
use crate::{Metric, NodeId, Token, Topology};
use bytes::Bytes;
use std::any::Any;
use std::collections::BTreeSet;

struct Guard<S: ?Sized> {
    suspect: Suspect,
    inner: Box<S>,
}

/// Puts a strategy of any of the families into its guard.
pub(crate) fn wrap<S: ?Sized + 'static>(suspect: Suspect, strategy: Box<S>) -> Box<S> {
    let mut held = Some(strategy);
    macro_rules! wrap_as {
        ($($strategy:ident),*) => {$(
            let any: &mut dyn Any = &mut held;
            if let Some(it) = any.downcast_mut::<Option<Box<dyn $strategy>>>() {
                *it = it.take().map(|inner| Box::new(Guard { suspect, inner }) as _);
            }
        )*};
    }
    wrap_as!(Partitioner, Resolver, Picker, Detector, HintKeeper, Repairer, Selector, Retrier);
    held.expect("a guard has taken its place")
}

/// Calls the strategy. A panic unwinds.
macro_rules! call {
    ($guard:ident.$name:ident($($argument:expr),*)) => {
        $guard.suspect.call(method!($name), || $guard.inner.$name($($argument),*))
    };
}

/// Calls the strategy. A panic gives None.
macro_rules! attempt {
    ($guard:ident.$name:ident($($argument:expr),*)) => {
        $guard.suspect.try_call(method!($name), || $guard.inner.$name($($argument),*)).ok()
    };
}

/// Methods whose results are all allowed.
macro_rules! forward {
    ($(fn $name:ident(&self $(, $argument:ident: $type:ty)*) -> $result:ty;)*) => {$(
        fn $name(&self $(, $argument: $type)*) -> $result {
            call!(self.$name($($argument),*))
        }
    )*};
    ($(fn $name:ident(&mut self $(, $argument:ident: $type:ty)*) $(-> $result:ty)?;)*) => {$(
        fn $name(&mut self $(, $argument: $type)*) $(-> $result)? {
            call!(self.$name($($argument),*))
        }
    )*};
}

impl<S: ?Sized> Guard<S> {
    fn broke(&self, method: Method, what: String) -> Breach {
        self.suspect.accuse(method, BreachKind::Contract, what)
    }
}

impl Partitioner for Guard<dyn Partitioner> {
    forward! {
        fn token(&self, key: &[u8]) -> Token;
        fn rebalances(&self) -> bool;
        fn measured(&self, topology: &Topology, replicas: usize, state: &[u8]) -> Usage;
        fn is_ordered(&self) -> bool;
        fn tokens_of_prefix(&self, prefix: &[u8]) -> TokenRange;
        fn metrics(&self) -> &'static [Metric];
    }

    fn place(&self, topology: &Topology, replicas: usize) -> Placement {
        self.checked(method!(place), call!(self.place(topology, replicas)), topology, replicas)
    }

    fn place_with(&self, topology: &Topology, replicas: usize, state: &[u8]) -> Placement {
        let placement = call!(self.place_with(topology, replicas, state));
        self.checked(method!(place_with), placement, topology, replicas)
    }

    fn next_state(&self, change: &Transition) -> Vec<u8> {
        let state = call!(self.next_state(change));
        if let Some(what) = oversize(&state) {
            self.broke(method!(next_state), what).unwind();
        }
        state
    }
}

impl Guard<dyn Partitioner> {
    /// Quorums overlap only among the right number of owners, so nothing can stand in.
    fn checked(
        &self,
        method: Method,
        placement: Placement,
        topology: &Topology,
        replicas: usize,
    ) -> Placement {
        let members = BTreeSet::from_iter(topology.members.iter().map(|it| it.id));
        let (count, width) = (members.len(), placement.width());
        let wanted = replicas.min(count);
        if width != wanted {
            let what = format!(
                "a range has {width} owners with N = {replicas} and {count} nodes; wanted: {wanted}"
            );
            self.broke(method, what).unwind();
        }
        if let Some(id) = placement.ranges().flat_map(|it| it.1).find(|it| !members.contains(it)) {
            self.broke(method, format!("{id} owns a range, but is no member")).unwind();
        }
        placement
    }
}

impl Resolver for Guard<dyn Resolver> {
    forward! {
        fn merge(&self, left: &Record, right: &Record) -> Record;
        fn latest(&self, token: &[u8]) -> u64;
        fn needs_record(&self) -> bool;
        fn newer_version(&self, written: &Record, local: &Record) -> Option<Bytes>;
        fn attempted(&self, attempt: Attempt) -> Option<Bytes>;
        fn join(&self, left: &[u8], right: &[u8]) -> Bytes;
        fn origin(&self, version: &[u8]) -> Option<Stamp>;
        fn wants_pruning(&self, record: &Record) -> bool;
        fn pruned(&self, record: &Record, up_to: u64) -> Record;
        fn stripped(&self, record: &Record, up_to_ms: u64) -> Option<Record>;
        fn whole_token(&self, record: &Record) -> Bytes;
        fn keeps_concurrent(&self) -> bool;
        fn is_counter(&self) -> bool;
        fn is_set(&self) -> bool;
        fn merge_values(&self, left: &[u8], right: &[u8]) -> Option<Vec<u8>>;
        fn metrics(&self) -> &'static [Metric];
    }

    fn apply(
        &self,
        local: Option<&Record>,
        change: &Change,
        context: Option<&[u8]>,
        stamp: Stamp,
    ) -> Result<Issued, Refusal> {
        let issued = call!(self.apply(local, change, context, stamp))?;
        tap::note(|| Tapped::Applied(change.clone(), issued.clone()));
        Ok(issued)
    }

    fn folding(&self) -> Option<&dyn Folding> {
        self.inner.folding()
    }

    fn answer(&self, record: &Record, now_ms: u64) -> Answer {
        let mut answer = call!(self.answer(record, now_ms));
        let is_live = |it: &Shown| it.payload.expires_at_ms.is_none_or(|end_ms| now_ms < end_ms);
        if !answer.values.iter().all(is_live) {
            self.broke(method!(answer), "it shows a value that has expired".to_string());
            answer.values.retain(is_live);
        }
        tap::note(|| Tapped::Answered(record.clone(), answer.clone()));
        answer
    }
}

/// The engine stays correct without compaction, so it survives every panic.
impl Picker for Guard<dyn Picker> {
    forward! {
        fn metrics(&self) -> &'static [Metric];
    }

    fn pick(&self, view: &View<'_>) -> Option<Job> {
        attempt!(self.pick(view))?
    }

    fn table_bytes(&self, stored_bytes: u64) -> u64 {
        attempt!(self.table_bytes(stored_bytes)).unwrap_or(crate::compaction::USUAL_TABLE_BYTES)
    }

    fn refused(&self, job: &Job, why: &str) {
        self.broke(method!(pick), format!("the engine refused the job \"{}\": {why}", job.reason));
        attempt!(self.refused(job, why));
    }
}

impl Detector for Guard<dyn Detector> {
    forward! {
        fn heard(&mut self, now_us: u64);
    }
    forward! {
        fn metrics(&self) -> &'static [Metric];
    }

    fn verdict(&self, now_us: u64) -> Verdict {
        monitor::checked(self.suspect, call!(self.verdict(now_us)))
    }

    fn monitor(&self) -> Option<Box<dyn Monitor>> {
        Some(Box::new(monitor::Guard::new(self.suspect, call!(self.monitor())?)))
    }
}

impl HintKeeper for Guard<dyn HintKeeper> {
    forward! {
        fn kept(&self, down_for_ms: u64) -> Kept;
        fn metrics(&self) -> &'static [Metric];
    }
}

impl Guard<dyn Repairer> {
    fn guarded(&self, summary: Option<Box<dyn Summary>>) -> Option<Box<dyn Summary>> {
        Some(Box::new(Guard { suspect: self.suspect, inner: summary? }))
    }
}

impl Repairer for Guard<dyn Repairer> {
    forward! {
        fn interval_ms(&self) -> u64;
        fn metrics(&self) -> &'static [Metric];
    }

    fn summary(&self, ranges: &[TokenRange]) -> Option<Box<dyn Summary>> {
        self.guarded(call!(self.summary(ranges)))
    }

    fn refined(&self, ranges: &[TokenRange], steps: u8) -> Option<Box<dyn Summary>> {
        self.guarded(call!(self.refined(ranges, steps)))
    }
}

impl Summary for Guard<dyn Summary> {
    forward! {
        fn change(&mut self, token: Token, before: u64, after: u64);
        fn import(&mut self, range: usize, state: &[u8]) -> bool;
    }
    forward! {
        fn compare(&self, shared: &[usize], message: Option<&[u8]>) -> Comparison;
        fn export(&self, range: usize) -> Option<Vec<u8>>;
        fn wanted_steps(&self) -> u8;
    }
}

impl Selector for Guard<dyn Selector> {
    forward! {
        fn asked(&mut self, replica: NodeId, now_us: u64);
        fn ended(&mut self, replica: NodeId, now_us: u64, took_us: u64);
        fn told(&mut self, replica: NodeId, now_us: u64, feedback: Feedback);
    }
    forward! {
        fn observes(&self) -> bool;
        fn needs_feedback(&self) -> bool;
        fn metrics(&self) -> &'static [Metric];
    }

    /// Any candidate keeps the guarantees of a read.
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize {
        let (index, count) = (call!(self.choose(occasion, candidates)), candidates.len());
        if index >= count {
            self.broke(method!(choose), format!("it returned index {index} of {count} candidates"));
        }
        index.min(count.saturating_sub(1))
    }

    /// A read can do without any probe.
    fn plan(&mut self, occasion: Occasion, replicas: &[Candidate]) -> Plan {
        let (mut plan, count) = (call!(self.plan(occasion, replicas)), replicas.len());
        let mut seen = BTreeSet::new();
        if let Some(index) = plan.probes.iter().find(|at| **at >= count || !seen.insert(**at)) {
            let what = format!("it probes index {index} of {count} replicas; allowed: each once");
            self.broke(method!(plan), what);
            plan.probes.clear();
        }
        plan
    }
}

/// A client can always give up, so a load survives every panic.
impl Retrier for Guard<dyn Retrier> {
    forward! {
        fn metrics(&self) -> &'static [Metric];
    }

    fn most_attempts(&self) -> u32 {
        let most = attempt!(self.most_attempts()).unwrap_or(1);
        if most == 0 {
            self.broke(method!(most_attempts), "it is 0, but includes the first one".to_string());
        }
        most.max(1)
    }

    fn failed(&mut self, attempt: Failed) -> Option<u64> {
        let pause_us = attempt!(self.failed(attempt))??;
        if pause_us > LONGEST_PAUSE_US {
            let what = format!("it pauses for {} s; allowed: an hour", pause_us / 1_000_000);
            self.broke(method!(failed), what);
            return None;
        }
        Some(pause_us)
    }

    fn began(&mut self, now_us: u64) {
        attempt!(self.began(now_us));
    }

    fn succeeded(&mut self, now_us: u64) {
        attempt!(self.succeeded(now_us));
    }
}
