//! The attempts of an operation, and the think time between two operations.
//!
//! A retry repeats the whole operation: a read-modify-write reads again, and a scan starts over.
//! Each attempt of a write sends a new value of the same size, and has its own row in the history.
//! So the checkers can tell which of them a read shows.

use super::several::Several;
use super::{InFlight, Pending};
use crate::generator::groups::Counts;
use crate::generator::recorder::Outcome;
use crate::generator::scan::Scanning;
use crate::generator::source::Source;
use crate::generator::timers::Timers;
use parking_lot::Mutex;
use quorate_api::Failure;
use quorate_experiment::settings::spec::Load;
use quorate_faults::MessageKind;
use quorate_strategies::NodeId;
use quorate_strategies::retry::{Cause, Failed, Retrier};
use quorate_workloads::values::Values;
use quorate_workloads::{Kind, Operation};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use std::sync::Arc;

/// Added to the number of an operation stream, it names the writer of that stream's retries.
const RETRY_WRITERS: u32 = 1 << 23;

/// What clients do beyond sending each operation once. A load without any has no `Habits`, and
/// pays nothing for them.
pub struct Habits {
    pub(super) settings: Load,
    timers: Arc<Timers>,
    pub(super) state: Mutex<State>,
}

pub(super) struct State {
    retrier: Box<dyn Retrier>,
    values: Values,
    pub random: SplitMix64,
    pub counts: Counts,
}

/// How far an operation has come.
#[derive(Default)]
pub(super) struct Progress {
    pub attempts: u32,
    /// When the latest attempt was sent.
    pub asked_ns: u64,
    value_bytes: Option<usize>,
    scan_length: u32,
    /// The failure of an earlier attempt that may have taken effect.
    unknown: Option<Failure>,
    /// Of a read with `keys_per_read`.
    pub several: Option<Several>,
}

impl Habits {
    pub fn new(settings: Load, timers: Arc<Timers>, seed: u64, stream: u32) -> Habits {
        let writer = RETRY_WRITERS + stream;
        let state = State {
            retrier: settings.retry.clone().unwrap_or_default().build(),
            values: Values::new(seed, writer),
            random: SplitMix64::seed_from_u64(quorate_experiment::common::seeds::mix(
                seed,
                writer.into(),
            )),
            counts: Counts::default(),
        };
        Habits { settings, timers, state: Mutex::new(state) }
    }

    /// An operation was drawn. A read may get other keys.
    pub(super) fn begin(&self, drawn: &mut Operation, source: &mut Source, at_ns: u64) -> Progress {
        let several = (drawn.kind == Kind::Read).then(|| self.choose_keys(drawn, source, at_ns));
        Progress {
            value_bytes: drawn.value.as_ref().map(|it| it.len()),
            scan_length: drawn.scan_length,
            several: several.flatten(),
            ..Progress::default()
        }
    }

    /// None: a retry would fail in the same way, or could do harm.
    fn cause(&self, kind: Kind, failure: &Failure) -> Option<Cause> {
        let is_unknown = failure.outcome() == quorate_api::Outcome::Unknown;
        match failure {
            Failure::OtherVersion { .. } if kind == Kind::ReadModifyWrite => Some(Cause::Conflict),
            _ if is_unknown && self.settings.retry_unknown == Some(false) => None,
            _ if !is_unknown && !failure.may_be_retried() => None,
            Failure::TimedOut { .. } => Some(Cause::TimedOut),
            Failure::Overloaded { .. } => Some(Cause::Overloaded),
            _ => Some(Cause::Unavailable),
        }
    }
}

impl InFlight {
    pub(super) fn is_measured(&self, at_ns: u64) -> bool {
        (self.warm_up_ns..self.end_ns()).contains(&at_ns)
    }

    pub(super) fn begin_attempt(&self, habits: &Habits, progress: &mut Progress, now_ns: u64) {
        (progress.attempts, progress.asked_ns) = (progress.attempts + 1, now_ns);
        let mut state = habits.state.lock();
        if progress.attempts == 1 {
            state.retrier.began(now_ns / 1_000);
        }
        if self.is_measured(now_ns) {
            state.counts.add_attempts(((now_ns - self.warm_up_ns) / 1_000_000_000) as usize, 1);
            state.counts.first_attempts += u64::from(progress.attempts == 1);
        }
    }

    /// Ends the operation, or lets it wait for its next attempt.
    pub(super) fn end_attempt(&self, slot: u32, mut it: Pending, node: NodeId, outcome: Outcome) {
        let (Some(habits), Some(mut progress)) = (&self.habits, it.progress.take()) else {
            return self.conclude(slot, &it, node, outcome);
        };
        let (Outcome::Failed(failure) | Outcome::Unknown(failure)) = outcome else {
            habits.state.lock().retrier.succeeded(self.now_ns() / 1_000);
            return self.conclude(slot, &it, node, outcome);
        };
        if let Outcome::Unknown(failure) = outcome {
            progress.unknown = Some(failure.clone());
        }
        let Some(pause_us) = self.pause_us(habits, &it, &progress, failure) else {
            let outcome = progress.unknown.as_ref().map_or(outcome, Outcome::Unknown);
            return self.conclude(slot, &it, node, outcome);
        };
        // The history has this attempt already.
        *self.slots[slot as usize].lock() =
            Some(Pending { write: None, progress: Some(progress), ..it });
        self.later(habits, pause_us, move |own| own.retry(slot));
    }

    /// Until the next attempt. None: there is none.
    fn pause_us(
        &self,
        habits: &Habits,
        pending: &Pending,
        &Progress { attempts, asked_ns, .. }: &Progress,
        failure: &Failure,
    ) -> Option<u64> {
        let (mut state, now_ns) = (habits.state.lock(), self.now_ns());
        let has_timed_out = matches!(failure, Failure::TimedOut { .. });
        state.counts.timed_out += u64::from(has_timed_out && self.is_measured(asked_ns));
        let cause = habits.cause(pending.kind, failure)?;
        let elapsed_us = now_ns.saturating_sub(pending.sent_ns) / 1_000;
        let failed =
            Failed::new(now_ns / 1_000, attempts, elapsed_us, cause, state.random.random());
        state.retrier.failed(failed).filter(|_| attempts < state.retrier.most_attempts())
    }

    fn retry(&self, slot: u32) {
        // The slot is empty if the trial has ended meanwhile.
        let taken = self.slots[slot as usize].lock().take();
        let (Some(habits), Some(mut pending)) = (&self.habits, taken) else { return };
        let Some(Progress { value_bytes, scan_length, .. }) = pending.progress.as_deref() else {
            return;
        };
        let value = value_bytes.map(|bytes| habits.state.lock().values.next(&pending.key, bytes));
        (pending.scan, pending.found) = (Scanning::new(*scan_length), true);
        self.attempt(slot, pending, value, self.now_ns());
    }

    /// Lets a client of a closed loop think, and then send its next operation. False if clients do
    /// not think.
    pub(super) fn think(&self, slot: u32, now_ns: u64, is_first: bool) -> bool {
        let Some(habits) = &self.habits else { return false };
        let Some(think) = habits.settings.think else { return false };
        let mut state = habits.state.lock();
        let mut pause_us = think.sample(MessageKind::Other, &mut state.random);
        // Clients with equal pauses would otherwise all send at the same instants.
        if is_first {
            pause_us = state.random.random_range(0..=pause_us);
        }
        let until_ns = now_ns.saturating_add(pause_us.saturating_mul(1_000)).min(self.end_ns());
        state.counts.thinking_ns += until_ns.saturating_sub(now_ns.max(self.warm_up_ns));
        drop(state);
        self.later(habits, pause_us, move |own| {
            let now_ns = own.now_ns();
            if now_ns < own.end_ns() {
                own.send_next(slot, now_ns);
            }
        });
        true
    }

    fn later(&self, habits: &Habits, us: u64, action: impl FnOnce(&InFlight) + Send + 'static) {
        let own = self.own.clone();
        habits.timers.set(habits.timers.after(us), move || {
            if let Some(own) = own.upgrade() {
                action(&own);
            }
        });
    }
}
