//! Obtains the value of a metric from one trial.

use super::definition::Source;
use super::recorded::{
    BROKEN_LINEARIZABILITY, DETECTED_BY_ALL_S, DETECTED_BY_FIRST_S, DETECTION_TIME_S, LOST_WRITES,
    NOT_FOUND_SHARE, STALE_READS_SHARE, THINKING_SHARE, UNDETECTED_DEATHS, UNENDED_MISTAKES,
};
use super::{Metric, Statistic, Timing};
use crate::record::{
    FaultEffect, Hidden, Judged, Latencies, Ledger, Mode, OperationResult, STALL_US, Trial, Value,
    at_percentile, usage,
};
use quorate_checks::latencies::{add, mean};
use quorate_checks::ledger::Fate;
use std::borrow::Cow;

/// Clients also spend time between their requests. So a failure explains at most this much.
const LONGEST_FAILURE_S: f64 = 5.0;

impl Metric {
    /// The trial's entry in the tidy table.
    pub fn read(&self, trial: &Trial) -> Value {
        match self.read_as_counted(trial) {
            seen if self.may_hide(trial) => {
                let proven = f64::from(proves_a_loss(trial));
                Value::Censored { at_least: seen.low().unwrap_or(0.0).max(proven) }
            }
            value => value,
        }
    }

    /// Whether the trial may have lost more writes than it counted. If it counted none, it records
    /// no measure, so that nothing can take that for a zero.
    pub(crate) fn may_hide(&self, trial: &Trial) -> bool {
        let Judged { hidden, ledger, .. } = &trial.judged;
        let is_undecided = |it: &Ledger| it.writes.get(&Fate::Undecided.to_string()) > Some(&0);
        *self == LOST_WRITES
            && match trial.measure(LOST_WRITES.name) {
                Some(_) => hidden.is_some(),
                None => ledger.as_ref().is_some_and(|it| hidden.is_some() || is_undecided(it)),
            }
    }

    /// As [`Metric::read`], but with lost writes as they were counted, even if more may be hidden.
    pub(crate) fn read_as_counted(&self, trial: &Trial) -> Value {
        match self.obtain(trial) {
            value if value.is_censored() || self.applies_to(trial) => value,
            _ => Value::NotMeasured,
        }
    }

    /// The number that stands for [`Metric::read_as_counted`].
    pub(crate) fn value(&self, trial: &Trial) -> Option<f64> {
        self.read_as_counted(trial).number()
    }

    /// The same whether or not the metric applies: of operations that never occur, none fails.
    pub(crate) fn of(&self, trial: &Trial) -> Option<f64> {
        self.obtain(trial).number()
    }

    fn obtain(&self, trial: &Trial) -> Value {
        if let Some(value) = trial.values.get(self.name()) {
            return value.checked();
        }
        let number = match &self.0.source {
            Source::Window(whole, span) => return whole.over(*span, trial),
            Source::Function(of) => return of(trial).checked(),
            Source::Recorded if self.unfinished(trial).is_some() => {
                let mut bounds =
                    trial.measures.iter().filter_map(|it| it.lower_bounds.get(self.name()));
                let counted =
                    trial.measure(self.name()).filter(|_| self.is_rare()).map(|it| it.value);
                return Value::Censored {
                    at_least: bounds.next().copied().or(counted).unwrap_or(0.0),
                };
            }
            Source::Recorded => self.recorded(trial),
            Source::Timing { .. } => self.timing().and_then(|it| it.ms(trial)),
            Source::Failed(kind) => failed(trial.operations_of(kind)).or(Some(0.0)),
            Source::Rate(kind) => {
                // A share of the total, so that the kinds add up to `rate` under overload, too.
                let own = trial.operations_of(kind).map(|it| it.outcomes.acknowledged);
                let all = usage::acknowledged(trial).max(1) as f64;
                own.reduce(|a, b| a + b).map(|own| usage::achieved(trial) * own as f64 / all)
            }
            // Older results omit a counter at zero. Other stores have no counters at all.
            Source::Counter(_) if trial.counters.is_empty() => None,
            Source::Counter(name) => trial.counters.get(name).copied().or(Some(0.0)),
        };
        number.into()
    }

    fn recorded(&self, trial: &Trial) -> Option<f64> {
        let Some(found) = trial.measure(self.name()) else {
            // Without any event, their mean counts as 0.
            return Metric::from(self.0.events?).of(trial).filter(|it| *it == 0.0);
        };
        // The next read of a lost write would have broken it.
        if *self == BROKEN_LINEARIZABILITY && found.value == 0.0 && has_lost_writes(trial) {
            return None;
        }
        // The loading and the warm-up say nothing of writes that all failed.
        let is_untested = (self.counts_violations() || *self == STALE_READS_SHARE)
            && none_succeeded(trial, "write");
        Some(found.value).filter(|value| *value > 0.0 || !is_untested)
    }

    /// If it is a mean of times that lacks the longest ones: the count of those.
    pub(crate) fn unfinished(&self, trial: &Trial) -> Option<Metric> {
        let count = self.0.censored_by?;
        // In older results, who holds everybody for dead detects a death in no time.
        let is_zero =
            !self.is_rare() && trial.measure(self.name()).is_some_and(|it| it.value == 0.0);
        let counts = [count].into_iter().chain(is_zero.then_some(UNENDED_MISTAKES));
        counts.map(Metric::from).find(|count| count.of(trial) > Some(0.0))
    }

    pub(crate) fn is_censored(&self, trial: &Trial) -> bool {
        self.timing().is_none() && self.obtain(trial).is_censored()
    }

    /// Why the trial's value is only a lower bound, if it is.
    pub(crate) fn censoring(&self, trial: &Trial) -> Option<String> {
        let cause = || match self.unfinished(trial) {
            Some(count) => count.title(),
            None if self.may_hide(trial) => "losses that may be hidden".into(),
            None if *self == Metric::capacity() => "no missed rate".into(),
            None if self.has_failures_as_slowest() => "failed operations".into(),
            None => "unfinished events".into(),
        };
        (self.is_censored(trial) || self.may_hide(trial)).then(cause)
    }

    /// False if the trial has none of the operations or deaths that the metric is about.
    pub(crate) fn applies_to(&self, trial: &Trial) -> bool {
        match self.quantity() {
            Some(
                DETECTION_TIME_S | DETECTED_BY_FIRST_S | DETECTED_BY_ALL_S | UNDETECTED_DEATHS,
            ) => {
                !trial.cell.labels.contains_key("faults")
                    || trial.faults_with(FaultEffect::EndsNode).count() > 0
            }
            Some(NOT_FOUND_SHARE) => reads(trial).any(|it| it.outcomes.acknowledged > 0),
            _ => self.kind().is_none_or(|kind| trial.operations_of(kind).count() > 0),
        }
    }

    /// Whether it is a counter that this trial does not name, and so perhaps a misspelt one.
    pub(crate) fn is_unlisted(&self, trial: &Trial) -> bool {
        matches!(&self.0.source, Source::Counter(name) if !trial.counters.contains_key(name))
    }

    /// Whether the trial has a value or a bound.
    pub(crate) fn is_recorded(&self, trial: &Trial) -> bool {
        !self.is_unlisted(trial) && self.read_as_counted(trial) != Value::NotMeasured
    }

    /// The failures that a latency leaves out.
    pub(crate) fn failures(&self) -> Option<Metric> {
        Some(Metric::failed_of(self.timing()?.kind))
    }
}

impl Statistic {
    pub(super) fn ms(self, all: &Latencies) -> Option<f64> {
        (!all.is_empty()).then(|| match self {
            Statistic::Percentile(percentile) => at_percentile(all, percentile) / 1e3,
            Statistic::Mean => mean(all) / 1e3,
        })
    }

    /// With `lost` more operations, which have failed and count as slower than all others.
    pub(super) fn with_failures(self, all: &Latencies, lost: u64) -> Value {
        let served = all.len() as f64 / (all.len() + lost) as f64;
        match self {
            _ if lost == 0 => self.ms(all).into(),
            Statistic::Percentile(it) if it <= 100.0 * served && !all.is_empty() => {
                Statistic::Percentile(it / served).ms(all).into()
            }
            _ => Value::Censored { at_least: self.ms(all).unwrap_or(0.0) },
        }
    }
}

/// In milliseconds, of these operations and `lost` failed ones. Censored if it falls on those.
pub fn percentile_with_failures(all: &Latencies, lost: u64, percentile: f64) -> Value {
    Statistic::Percentile(percentile).with_failures(all, lost)
}

impl Timing<'_> {
    pub fn ms(self, trial: &Trial) -> Option<f64> {
        let kinds = trial.operations_of(self.kind);
        let mut kinds = kinds.map(|it| if self.is_service { &it.service } else { &it.response });
        let mut all = Cow::Borrowed(kinds.next()?);
        kinds.try_for_each(|it| add(all.to_mut(), it)).ok()?;
        self.statistic.ms(&all)
    }
}

/// For how many seconds the average client of a closed loop has stalled.
pub(super) fn stalled_s(trial: &Trial) -> f64 {
    let Mode::Closed { outstanding } = trial.cell.mode else { return 0.0 };
    let impacts = trial.faults.iter().filter_map(|fault| fault.impact.as_ref());
    let of_faults_s = impacts.fold(0.0, |sum, it| sum + it.stalled_s);
    stalls_of_any_cause(trial, outstanding).max(of_faults_s) / f64::from(outstanding)
}

/// In seconds, of all clients together. The median tells what is usual.
fn stalls_of_any_cause(trial: &Trial, outstanding: u32) -> f64 {
    let (mut busy_us, mut stalled_us, mut lost) = (0.0, 0.0, 0.0);
    for all in &trial.operations {
        let least_us = (10 * all.response.value_at_quantile(0.5)).max(STALL_US.into());
        for it in all.response.iter_recorded() {
            let us = it.value_iterated_to() as f64 * it.count_at_value() as f64;
            busy_us += us;
            stalled_us += if it.value_iterated_to() >= least_us { us } else { 0.0 };
        }
        lost += (all.outcomes.failed + all.outcomes.unknown) as f64;
    }
    // Failures have no histogram, but the rest of the clients' time was theirs.
    let awake = 1.0 - trial.measure(THINKING_SHARE.name).map_or(0.0, |it| it.value);
    let rest_s = f64::from(outstanding) * trial.measured_s * awake - busy_us / 1e6;
    let are_slow = rest_s >= lost * f64::from(STALL_US) / 1e6;
    stalled_us / 1e6 + if are_slow { rest_s.min(lost * LONGEST_FAILURE_S) } else { 0.0 }
}

pub(crate) fn has_lost_writes(trial: &Trial) -> bool {
    Metric::from(LOST_WRITES).of(trial) > Some(0.0)
}

/// A write that a read of all replicas has missed is certainly gone.
pub(crate) fn proves_a_loss(trial: &Trial) -> bool {
    let reads_all = trial.cell.r == trial.cell.n && !trial.sloppy;
    reads_all && matches!(trial.judged.hidden, Some(Hidden::Missed(1..)))
}

fn reads(trial: &Trial) -> impl Iterator<Item = &OperationResult> {
    trial.operations_of("read").chain(trial.operations_of("read_modify_write"))
}

pub(super) fn not_found(trial: &Trial) -> Option<f64> {
    let all: u64 = reads(trial).map(|all| all.outcomes.acknowledged).sum();
    Some(reads(trial).map(|all| all.outcomes.not_found).sum::<u64>() as f64 / all.max(1) as f64)
}

pub(super) fn overlap(trial: &Trial) -> Option<f64> {
    let has_stale = trial.measure(STALE_READS_SHARE.name).is_some_and(|it| it.value > 0.0);
    if has_stale || !trial.overlaps() || trial.judged.stale_in_warm_up.is_some() {
        return Some(0.0);
    }
    (!none_succeeded(trial, "write") && !none_succeeded(trial, "read")).then_some(1.0)
}

fn none_succeeded(trial: &Trial, kind: &str) -> bool {
    trial.operations_of(kind).filter_map(|it| failed([it])).reduce(f64::min) == Some(1.0)
}

/// Their share of failed operations. None: there were no operations.
pub(super) fn failed<'a>(kinds: impl IntoIterator<Item = &'a OperationResult>) -> Option<f64> {
    let (mut lost, mut done) = (0, 0);
    for OperationResult { outcomes, .. } in kinds {
        lost += outcomes.failed + outcomes.unknown;
        done += outcomes.acknowledged;
    }
    (lost + done > 0).then(|| lost as f64 / (lost + done) as f64)
}
