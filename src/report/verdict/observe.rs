//! Rule 2: a trial yields bounds on a metric, or the reason why it did not test it.
//!
//! Failed requests, closed-loop stalls, late sends and unfinished events are all censoring: they
//! widen the bounds around the measured value.

use super::reason::Reason;
use crate::collect::distinct;
use crate::metric::recorded::{
    BROKEN_LINEARIZABILITY, BROKEN_READ_YOUR_WRITES, DETECTED_BY_ALL_S, DETECTION_TIME_S,
    DIVERGED_KEYS, LOST_UPDATES, LOST_WRITES, MISTAKEN_OBSERVERS, MOVING_MAX_MS, MOVING_P99_MS,
    STALE_READS_SHARE,
};
use crate::metric::{
    FAULT_P99, LEAST_FLUSHES, LeastSample, Metric, Statistic, Timing, has_lost_writes,
    proves_a_loss,
};
use crate::number;
use crate::record::{ALL, Impact, LATE_MS, Mode, STALL_US, Trial, Value, kinds_of, usage};
use std::collections::BTreeSet;

/// No upper bound. It is finite, so that it counts in a median.
pub(super) const UNBOUNDED: f64 = 1e15;
/// The share of their time for which closed-loop clients may stall without hiding anything.
pub(super) const MOST_OUTAGE: f64 = 0.1;
/// Zero violations mean something only after this many opportunities.
const LEAST_CHANCES: f64 = 10.0;

/// A measured value and the range in which the true one lies.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Bounds {
    pub value: f64,
    pub low: f64,
    pub high: f64,
    /// The main cause of the range.
    pub reason: Option<Reason>,
}

impl Bounds {
    pub fn exact(value: f64) -> Bounds {
        Bounds { value, low: value, high: value, reason: None }
    }

    pub fn is_among_failures(&self) -> bool {
        self.value >= UNBOUNDED
    }

    /// After sends that were later than `late_ms`, a latency may be lower by the load's own delay.
    pub(super) fn allow_for_lag(&mut self, metric: &Metric, trial: &Trial, late_ms: f64) {
        let punctual = || match metric.timing() {
            Some(timing) => Timing { is_service: true, ..timing }.ms(trial),
            // These have no service time, so the longest lag is all that bounds them.
            None => (metric.whole().timing().is_some()
                || [MOVING_P99_MS.name, MOVING_MAX_MS.name, FAULT_P99].contains(&metric.name()))
            .then(|| (self.value - trial.schedule.lag.max() as f64 / 1e3).max(0.0)),
        };
        if metric.is_timed() && (trial.sent_later_than(late_ms) || trial.is_disturbed()) {
            let low = punctual().map(|it| it.min(self.value));
            self.widen(low, Reason::LateSends);
        }
    }

    fn widen(&mut self, to: Option<f64>, reason: Reason) {
        let Some(to) = to.map(|it| it.min(UNBOUNDED)) else { return };
        if (to - self.value).abs() > self.high - self.low {
            self.reason = Some(reason);
        }
        (self.low, self.high) = (self.low.min(to), self.high.max(to));
    }
}

/// The observations of one metric in the trials of one cell.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sample {
    pub bounds: Vec<Bounds>,
    /// That of the trial behind each of `bounds`.
    pub seeds: Vec<u64>,
    /// Why the cell cannot show that the metric is good. It can still show that it is bad.
    pub untested: Option<Reason>,
}

impl Sample {
    /// `censored` is the part of the failed requests, 0 to 1, that may have been the slowest.
    pub fn of(metric: &Metric, trials: &[&Trial], censored: f64) -> Sample {
        let mut sample = Sample { untested: too_small(metric, trials), ..Sample::default() };
        for trial in trials.iter().filter(|it| metric.applies_to(it)) {
            match observe(metric, trial, censored) {
                Some(bounds) => sample.push(trial, bounds),
                None if trial.cut => {}
                None => sample.untested = Some(Reason::NotMeasured),
            }
        }
        sample
    }

    pub fn push(&mut self, trial: &Trial, bounds: Bounds) {
        self.bounds.push(bounds);
        self.seeds.push(trial.seed);
    }

    /// Whether each trial has a seed of its own, which the other's trial at its place shares.
    pub fn is_paired_with(&self, other: &Sample) -> bool {
        self.seeds == other.seeds && BTreeSet::from_iter(&self.seeds).len() == self.seeds.len()
    }

    pub fn each(&self, end: fn(&Bounds) -> f64) -> Vec<f64> {
        self.bounds.iter().map(end).collect()
    }

    /// One end of each observation. None if some observation has no such bound.
    pub fn bounded(&self, end: fn(&Bounds) -> f64) -> Option<Vec<f64>> {
        Some(self.each(end)).filter(|all| !all.is_empty() && all.iter().all(|it| *it < UNBOUNDED))
    }

    /// Whether some trial has measured only a pair of bounds.
    pub fn is_bracketed(&self) -> bool {
        self.bounds.iter().any(|it| it.reason == Some(Reason::Bracketed))
    }

    /// How many trials ended before the event that the metric times.
    pub fn unfinished(&self) -> usize {
        self.bounds.iter().filter(|it| it.reason == Some(Reason::Unfinished)).count()
    }

    pub fn both_ends(&self) -> Vec<f64> {
        self.bounds.iter().flat_map(|it| [it.low, it.high]).collect()
    }

    /// Why this end differs from the measured values, if it does.
    pub fn censoring(&self, end: fn(&Bounds) -> f64) -> Option<Reason> {
        self.bounds.iter().find(|it| end(it) != it.value)?.reason
    }
}

fn observe(metric: &Metric, trial: &Trial, censored: f64) -> Option<Bounds> {
    let mut bounds = match metric.read_as_counted(trial) {
        Value::Number(value) => Bounds::exact(value),
        Value::Bounds { low, high } => {
            let reason = (low < high).then_some(Reason::Bracketed);
            Bounds { value: low.midpoint(high), low, high, reason }
        }
        Value::Censored { at_least } => {
            let (least, reason) = match metric.has_failures_as_slowest() {
                true => (UNBOUNDED, Reason::Failures),
                false => (at_least, Reason::Unfinished),
            };
            Bounds { high: UNBOUNDED, reason: Some(reason), ..Bounds::exact(least) }
        }
        Value::NotMeasured => Bounds::exact(at_least(metric, trial)?),
    };
    bounds.widen(if_open_loop(metric, trial, bounds.value), Reason::ClosedLoop);
    if let Some(timing) = metric.timing() {
        let failed = censored * metric.failures()?.of(trial)?;
        bounds
            .widen((failed > 0.0).then(|| with_failures(timing, trial, failed)), Reason::Failures);
    }
    bounds.allow_for_lag(metric, trial, LATE_MS);
    match metric.quantity() {
        Some(DETECTION_TIME_S | DETECTED_BY_ALL_S) => {
            let mistaken = trial.measure(MISTAKEN_OBSERVERS.name);
            let timed = mistaken.map(|it| 1.0 - it.value / it.samples.max(1) as f64);
            bounds.widen(timed.map(|it| it * bounds.value), Reason::MistakenObservers);
        }
        Some(STALE_READS_SHARE) => {
            bounds.widen(trial.judged.stale_in_warm_up, Reason::WarmUp);
        }
        Some(LOST_WRITES) => {
            if let Some(hidden) = trial.judged.hidden {
                if proves_a_loss(trial) {
                    bounds = Bounds::exact(bounds.value.max(1.0));
                }
                bounds.widen(Some(UNBOUNDED), Reason::HiddenLoss(hidden));
            }
        }
        _ => {}
    }
    Some(bounds)
}

/// A latency, had this share of the operations been slower than all that were acknowledged.
fn with_failures(timing: Timing<'_>, trial: &Trial, failed: f64) -> f64 {
    let Statistic::Percentile(percentile) = timing.statistic else { return UNBOUNDED };
    let rank = Some(percentile / (1.0 - failed)).filter(|it| *it <= 100.0);
    rank.and_then(|it| Timing { statistic: Statistic::Percentile(it), ..timing }.ms(trial))
        .unwrap_or(UNBOUNDED)
}

/// A lower bound on a metric that the trial has not measured.
fn at_least(metric: &Metric, trial: &Trial) -> Option<f64> {
    match metric.quantity()? {
        BROKEN_LINEARIZABILITY => has_lost_writes(trial).then_some(1.0),
        LOST_WRITES => trial.judged.hidden.map(|_| 0.0),
        _ => None,
    }
}

/// The worst that a closed loop might have measured, had it kept sending while it stalled.
fn if_open_loop(metric: &Metric, trial: &Trial, value: f64) -> Option<f64> {
    let Mode::Closed { outstanding } = trial.cell.mode else { return None };
    let (stalled, has_faults) = (Metric::stalls().of(trial)?, !trial.faults.is_empty());
    let is_latency = metric.whole().timing().is_some() || metric.name() == FAULT_P99;
    match metric {
        _ if is_latency && has_faults => Some(UNBOUNDED),
        _ if is_latency && stalled < MOST_OUTAGE => None,
        _ if is_latency && Metric::failed().of(trial) > Some(0.0) => Some(UNBOUNDED),
        // A backlog makes requests wait longer than the stall itself: allow ten times as long.
        _ if is_latency => {
            trial.operations.iter().map(|it| it.response.max()).max().map(|us| us as f64 / 100.0)
        }
        _ if *metric == Metric::rate() => {
            let is_partial =
                |it: &Impact| (0.1..0.95 * trial.measured_s).contains(&it.longest_outage_s);
            let mut impacts = trial.faults.iter().filter_map(|it| it.impact.as_ref());
            impacts.any(|it| it.outage_goes_on && is_partial(it)).then_some(0.0)
        }
        _ if metric.is_of_failures() && has_faults => {
            // Each failure may stand for a wait just short of a stall.
            let waits = f64::from(outstanding) * trial.measured_s * 1e6 / f64::from(STALL_US);
            Some((value * (usage::attempts(trial) / waits).max(1.0) + stalled).min(1.0))
        }
        _ if metric.is_of_failures() => (value > 0.0).then_some(value.max(stalled)),
        _ if !metric.is_share() || !has_faults => None,
        _ if value > 0.0 => Some(1.0),
        _ => (!is_guaranteed(metric, trial)).then_some(stalled),
    }
}

fn too_few(what: &'static str, found: f64, needed: f64) -> Option<Reason> {
    (found < needed).then_some(Reason::TooFew { what, found, needed })
}

/// Whether the median trial of a cell is below the metric's minimum sample.
fn too_small(metric: &Metric, trials: &[&Trial]) -> Option<Reason> {
    let median = |of: &dyn Fn(&Trial) -> Option<f64>| {
        number::median(&Vec::from_iter(trials.iter().filter_map(|it| of(it))))
    };
    let served = |kind: &str| {
        median(&|it| Some(it.operations_of(kind).map(|it| it.outcomes.acknowledged as f64).sum()))
    };
    match (metric.least_sample(), metric.whole().timing()) {
        (
            LeastSample::Tail,
            Some(Timing { kind, statistic: Statistic::Percentile(percentile), .. }),
        ) => {
            Metric::latency(kind, percentile).by_kind(trials).first()?;
            // With this many, the slowest lies beyond the percentile in half of the trials.
            let needed = (std::f64::consts::LN_2 * 100.0 / (100.0 - percentile)).floor().max(1.0);
            let needed = if needed.is_finite() { needed } else { 1.0 };
            match metric.window() {
                None => too_few("operations per trial", served(kind)?, needed),
                Some(_) => {
                    let found = median(&|it| metric.operations_per_window(it))?;
                    too_few("operations per window", found, needed)
                }
            }
        }
        (LeastSample::OperationsPerTrial(needed), _) => {
            too_few("operations per trial", served(ALL)?, needed as f64)
        }
        (LeastSample::Compactions, _) => {
            let records = trials.iter().map(|it| it.records).min()? as f64;
            (median(&flushes).and_then(|it| too_few("flushes per node", it, LEAST_FLUSHES)))
                .or(too_few("writes per trial", served("write")?, records))
        }
        _ if metric.is_of_promises() && metric.is_clean(trials) => {
            let idle = trials.iter().filter(|it| !is_guaranteed(metric, it) && sat_out_a_fault(it));
            (2 * idle.count() > trials.len()).then_some(Reason::ClosedLoop)
        }
        _ => None,
    }
}

fn flushes(trial: &Trial) -> Option<f64> {
    let nodes = trial.processes.iter().filter(|it| it.name != usage::LOAD).count().max(1);
    // Older results omit a counter at zero. Other stores have no counters at all.
    let all = trial.counters.get("quorate_engine_flushes_total").unwrap_or(&0.0);
    (!trial.counters.is_empty()).then_some(all / nodes as f64)
}

/// Whether the clients of a closed loop stalled through a fault and sent almost nothing.
fn sat_out_a_fault(trial: &Trial) -> bool {
    let Mode::Closed { outstanding } = trial.cell.mode else { return false };
    let stalled_s = Metric::stalls().of(trial).unwrap_or_default() * trial.measured_s;
    let faults = trial.faults.iter();
    let long = faults.filter(|it| stalled_s.min(it.to_s - it.from_s) * 1e6 >= STALL_US.into());
    let mut during = long.filter_map(|it| Some(it.impact.as_ref()?.during));
    during.any(|it| ((it.acknowledged + it.lost) as f64) < LEAST_CHANCES * f64::from(outstanding))
}

/// Whether a choice saw no violation only because it had too few opportunities. Its loads are
/// pooled, but each list of faults must be exercised by itself.
pub(crate) fn unexercised(metric: &Metric, trials: &[&Trial]) -> Option<Reason> {
    by_faults(trials).iter().filter(|it| metric.is_clean(it)).find_map(|trials| {
        let sum = |of: fn(&Trial) -> Option<u64>| {
            trials.iter().filter_map(|it| Some(of(it)? as f64)).reduce(|a, b| a + b)
        };
        let only_reads = kinds_of(trials) == ["read"];
        let reads = if only_reads { Some(0.0) } else { sum(|it| it.judged.reads_after_writes) };
        let all = Some(metric.population(trials)).filter(|it| *it > 0.0);
        let (what, found) = match metric.least_sample() {
            // The loaded records are writes, too.
            _ if only_reads && *metric == BROKEN_LINEARIZABILITY => return None,
            // Without faults, freshness follows from the quorum.
            _ if *metric == Metric::overlap() && trials[0].faults.is_empty() => return None,
            LeastSample::ReadsAfterWrites => ("reads after a write of their key", reads?),
            LeastSample::SessionReads => ("reads that could violate it", all?.min(reads.or(all)?)),
            LeastSample::ConcurrentUpdates => {
                ("concurrent updates", sum(|it| it.judged.concurrent_updates)?)
            }
            LeastSample::Operations => ("operations", all?),
            LeastSample::Nothing
            | LeastSample::OperationsPerTrial(_)
            | LeastSample::Tail
            | LeastSample::Compactions => return None,
        };
        too_few(what, found, LEAST_CHANCES)
    })
}

/// The trials of each list of faults.
pub(super) fn by_faults<'a>(trials: &[&'a Trial]) -> Vec<Vec<&'a Trial>> {
    let faults = |it: &&'a Trial| it.cell.labels.get("faults");
    let with = |name| trials.iter().copied().filter(|it| faults(it) == name).collect();
    distinct(trials.iter().map(faults)).into_iter().map(with).collect()
}

/// Whether the configuration rules violations out by design.
pub(super) fn is_guaranteed(metric: &Metric, trial: &Trial) -> bool {
    is_ruled_out(metric, trial, trial.by_clocks)
}

/// The same, if a wrong clock may or may not decide the order of two writes.
pub(super) fn is_ruled_out(metric: &Metric, trial: &Trial, clocks_matter: bool) -> bool {
    let (n, r, w) = (trial.cell.n, trial.cell.r, trial.cell.w);
    let is_fresh = trial.overlaps() && !trial.sloppy && !(clocks_matter && 2 * w <= n);
    match metric.quantity() {
        _ if !metric.is_of_promises() || metric.is_added() => false,
        _ if trial.by_paxos => true,
        Some(LOST_WRITES | DIVERGED_KEYS) => false,
        Some(LOST_UPDATES) => !trial.by_clocks,
        Some(BROKEN_LINEARIZABILITY) => n == 1,
        Some(BROKEN_READ_YOUR_WRITES) => is_fresh,
        // A write in progress is on some replicas only, so two reads must intersect as well.
        _ if metric.least_sample() == LeastSample::SessionReads => is_fresh && 2 * r > n,
        _ => is_fresh,
    }
}
