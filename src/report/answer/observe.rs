//! Rule 2: a trial yields bounds on a metric, or the reason why it did not test it.
//!
//! Failed requests, closed-loop stalls, late sends and unfinished events are all censoring: they
//! widen the bounds around the measured value.

use super::figure::{Figure, STALL_US, has_lost_writes};
use super::metric::{LEAST_FLUSHES, Needs};
use super::reason::Reason;
use crate::derived::{FAULT_P99, Statistic, Timing};
use crate::group::{self, deciding, distinct};
use crate::measure::{
    BROKEN_LINEARIZABILITY, BROKEN_READ_YOUR_WRITES, DETECTED_BY_ALL_S, DETECTION_TIME_S,
    DIVERGED_KEYS, LOST_UPDATES, LOST_WRITES, MISTAKEN_OBSERVERS, MOVING_MAX_MS, MOVING_P99_MS,
    NOT_FOUND_SHARE, Quantity, SESSIONS, STALE_READS_SHARE, UNDETECTED_DEATHS,
};
use crate::number;
use crate::selection::LATE_MS;
use crate::trial::{Hidden, Impact, Measure, Mode, OperationResult, Trial};
use crate::verdict::is_kind;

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

    /// After sends that were later than `late_ms`, a latency may be lower by the load's own delay.
    pub(super) fn allow_for_lag(&mut self, figure: &Figure, trial: &Trial, late_ms: f64) {
        let punctual = || match figure {
            // These have no service time, so the longest lag is all that bounds them.
            Figure::Measure(MOVING_P99_MS | MOVING_MAX_MS | Quantity { name: FAULT_P99, .. }) => {
                Some((self.value - trial.schedule.lag.max() as f64 / 1e3).max(0.0))
            }
            _ => Timing { is_service: true, ..figure.timing()? }.ms(trial),
        };
        if figure.is_timed() && (trial.sent_later_than(late_ms) || trial.is_disturbed()) {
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
    /// Why the cell cannot show that the metric is good. It can still show that it is bad.
    pub untested: Option<Reason>,
}

impl Sample {
    /// `censored` is the part of the failed requests, 0 to 1, that may have been the slowest.
    pub fn of(figure: &Figure, trials: &[&Trial], censored: f64) -> Sample {
        let mut sample = Sample { bounds: Vec::new(), untested: too_small(figure, trials) };
        for trial in trials.iter().filter(|it| figure.applies_to(it)) {
            match observe(figure, trial, censored) {
                Some(bounds) => sample.bounds.push(bounds),
                None if trial.cut => {}
                None => sample.untested = Some(Reason::NotMeasured),
            }
        }
        sample
    }

    pub fn each(&self, end: fn(&Bounds) -> f64) -> Vec<f64> {
        self.bounds.iter().map(end).collect()
    }

    /// One end of each observation. None if some observation has no such bound.
    pub fn bounded(&self, end: fn(&Bounds) -> f64) -> Option<Vec<f64>> {
        Some(self.each(end)).filter(|all| !all.is_empty() && all.iter().all(|it| *it < UNBOUNDED))
    }

    /// Why this end differs from the measured values, if it does.
    pub fn censoring(&self, end: fn(&Bounds) -> f64) -> Option<Reason> {
        self.bounds.iter().find(|it| end(it) != it.value)?.reason
    }
}

fn observe(figure: &Figure, trial: &Trial, censored: f64) -> Option<Bounds> {
    let mut bounds = Bounds::exact(figure.of(trial).or_else(|| at_least(figure, trial))?);
    bounds.widen(figure.left_out(trial).map(|_| UNBOUNDED), Reason::Unfinished);
    bounds.widen(if_open_loop(figure, trial, bounds.value), Reason::ClosedLoop);
    if let Some(timing) = figure.timing() {
        let failed = censored * figure.failures()?.of(trial)?;
        bounds
            .widen((failed > 0.0).then(|| with_failures(timing, trial, failed)), Reason::Failures);
    }
    bounds.allow_for_lag(figure, trial, LATE_MS);
    match figure {
        Figure::Measure(DETECTION_TIME_S | DETECTED_BY_ALL_S) => {
            let mistaken = measure(trial, &MISTAKEN_OBSERVERS);
            let timed = mistaken.map(|it| 1.0 - it.value / it.samples.max(1) as f64);
            bounds.widen(timed.map(|it| it * bounds.value), Reason::MistakenObservers);
        }
        Figure::Measure(STALE_READS_SHARE) => {
            bounds.widen(trial.judged.stale_in_warm_up, Reason::WarmUp);
        }
        Figure::Measure(LOST_WRITES) => {
            if let Some(hidden) = trial.judged.hidden {
                // A write that a read of all replicas has missed is certainly gone.
                let reads_all = trial.cell.r == trial.cell.n && !trial.sloppy;
                if reads_all && matches!(hidden, Hidden::Missed(1..)) {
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

/// A lower bound on a metric of which the trial has no exact value.
fn at_least(figure: &Figure, trial: &Trial) -> Option<f64> {
    let Figure::Measure(quantity) = figure else { return None };
    if *quantity == BROKEN_LINEARIZABILITY {
        return has_lost_writes(trial).then_some(1.0);
    }
    if *quantity == LOST_WRITES {
        return trial.judged.hidden.map(|_| 0.0);
    }
    figure.left_out(trial)?;
    let bound = trial.measures.iter().find_map(|it| it.lower_bounds.get(quantity.name).copied());
    let counted = measure(trial, quantity).filter(|_| figure.is_rare()).map(|it| it.value);
    Some(bound.or(counted).unwrap_or_default())
}

/// The worst that a closed loop might have measured, had it kept sending while it stalled.
fn if_open_loop(figure: &Figure, trial: &Trial, value: f64) -> Option<f64> {
    let Mode::Closed { outstanding } = trial.cell.mode else { return None };
    let (stalled, has_faults) = (Figure::Outage.of(trial)?, !trial.faults.is_empty());
    let is_latency = figure.timing().is_some()
        || matches!(figure, Figure::Measure(Quantity { name: FAULT_P99, .. }));
    match figure {
        _ if is_latency && has_faults => Some(UNBOUNDED),
        _ if is_latency && stalled < MOST_OUTAGE => None,
        _ if is_latency && Figure::Failed.of(trial) > Some(0.0) => Some(UNBOUNDED),
        // A backlog makes requests wait longer than the stall itself: allow ten times as long.
        _ if is_latency => {
            trial.operations.iter().map(|it| it.response.max()).max().map(|us| us as f64 / 100.0)
        }
        Figure::Rate => {
            let is_partial =
                |it: &Impact| (0.1..0.95 * trial.measured_s).contains(&it.longest_outage_s);
            let mut impacts = trial.faults.iter().filter_map(|it| it.impact.as_ref());
            impacts.any(|it| it.outage_goes_on && is_partial(it)).then_some(0.0)
        }
        _ if figure.is_of_failures() && has_faults => {
            // Each failure may stand for a wait just short of a stall.
            let waits = f64::from(outstanding) * trial.measured_s * 1e6 / f64::from(STALL_US);
            Some((value * (attempts(trial) / waits).max(1.0) + stalled).min(1.0))
        }
        _ if figure.is_of_failures() => (value > 0.0).then_some(value.max(stalled)),
        _ if !figure.is_share() || !has_faults => None,
        _ if value > 0.0 => Some(1.0),
        _ => (!figure.is_guaranteed(trial)).then_some(stalled),
    }
}

fn too_few(what: &'static str, found: f64, needed: f64) -> Option<Reason> {
    (found < needed).then_some(Reason::TooFew { what, found, needed })
}

/// Whether the median trial of a cell is below the metric's minimum sample.
fn too_small(figure: &Figure, trials: &[&Trial]) -> Option<Reason> {
    let median = |of: &dyn Fn(&Trial) -> Option<f64>| {
        number::median(&Vec::from_iter(trials.iter().filter_map(|it| of(it))))
    };
    let served = |kind: &str| {
        median(&|it| Some(of_kind(it, kind).map(|it| it.outcomes.acknowledged as f64).sum()))
    };
    match (figure.metric().needs, figure.timing()) {
        (Needs::Tail, Some(Timing { kind, statistic: Statistic::Percentile(percentile), .. })) => {
            Figure::Latency { kind: kind.to_string(), percentile }.by_kind(trials).first()?;
            // With this many, the slowest lies beyond the percentile in half of the trials.
            let needed = (std::f64::consts::LN_2 * 100.0 / (100.0 - percentile)).floor().max(1.0);
            let needed = if needed.is_finite() { needed } else { 1.0 };
            too_few("operations per trial", served(kind)?, needed)
        }
        (Needs::Compactions, _) => {
            let records = trials.iter().map(|it| it.records).min()? as f64;
            (median(&flushes).and_then(|it| too_few("flushes per node", it, LEAST_FLUSHES)))
                .or(too_few("writes per trial", served("write")?, records))
        }
        _ if figure.is_of_promises() && figure.is_clean(trials) => {
            let idle = trials.iter().filter(|it| !figure.is_guaranteed(it) && sat_out_a_fault(it));
            (2 * idle.count() > trials.len()).then_some(Reason::ClosedLoop)
        }
        _ => None,
    }
}

fn flushes(trial: &Trial) -> Option<f64> {
    let nodes = trial.processes.iter().filter(|it| it.name != group::LOAD).count().max(1);
    // A counter that stayed at zero is not recorded. Other stores have no counters at all.
    let all = trial.counters.get("quorate_engine_flushes_total").unwrap_or(&0.0);
    (!trial.counters.is_empty()).then_some(all / nodes as f64)
}

/// Whether the clients of a closed loop stalled through a fault and sent almost nothing.
fn sat_out_a_fault(trial: &Trial) -> bool {
    let Mode::Closed { outstanding } = trial.cell.mode else { return false };
    let stalled_s = Figure::Outage.of(trial).unwrap_or_default() * trial.measured_s;
    let faults = trial.faults.iter();
    let long = faults.filter(|it| stalled_s.min(it.to_s - it.from_s) * 1e6 >= STALL_US.into());
    let mut during = long.filter_map(|it| Some(it.impact.as_ref()?.during));
    during.any(|it| ((it.acknowledged + it.lost) as f64) < LEAST_CHANCES * f64::from(outstanding))
}

/// Whether a choice saw no violation only because it had too few opportunities. Its loads are
/// pooled, but each list of faults must be exercised by itself.
pub(crate) fn unexercised(figure: &Figure, trials: &[&Trial]) -> Option<Reason> {
    by_faults(trials).iter().filter(|it| figure.is_clean(it)).find_map(|trials| {
        let sum = |of: fn(&Trial) -> Option<u64>| {
            trials.iter().filter_map(|it| Some(of(it)? as f64)).reduce(|a, b| a + b)
        };
        let only_reads = group::kinds_of(trials) == ["read"];
        let reads = if only_reads { Some(0.0) } else { sum(|it| it.judged.reads_after_writes) };
        let all = Some(figure.population(trials)).filter(|it| *it > 0.0);
        let (what, found) = match figure.metric().needs {
            // The loaded records are writes, too.
            _ if only_reads && *figure == Figure::Measure(BROKEN_LINEARIZABILITY) => return None,
            // Without faults, freshness follows from the quorum.
            _ if *figure == Figure::Overlap && trials[0].faults.is_empty() => return None,
            Needs::ReadsAfterWrites => ("reads after a write of their key", reads?),
            Needs::SessionReads => ("reads that could violate it", all?.min(reads.or(all)?)),
            Needs::ConcurrentUpdates => {
                ("concurrent updates", sum(|it| it.judged.concurrent_updates)?)
            }
            Needs::Operations => ("operations", all?),
            Needs::Nothing | Needs::Tail | Needs::Compactions => return None,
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

fn of_kind<'a>(trial: &'a Trial, kind: &'a str) -> impl Iterator<Item = &'a OperationResult> {
    trial.operations.iter().filter(move |it| is_kind(&it.kind, kind))
}

fn measure<'a>(trial: &'a Trial, quantity: &Quantity) -> Option<&'a Measure> {
    trial.measures.iter().find(|it| it.name == quantity.name)
}

fn attempts(trial: &Trial) -> f64 {
    let outcomes = trial.operations.iter().map(|it| it.outcomes);
    outcomes.map(|it| (it.acknowledged + it.failed + it.unknown) as f64).sum()
}

impl Trial {
    /// Whether every read quorum intersects every write quorum.
    pub(crate) fn overlaps(&self) -> bool {
        self.by_paxos
            || self.judged.quorums_intersect.unwrap_or(self.cell.r + self.cell.w > self.cell.n)
    }
}

impl Figure {
    /// False if the trial has none of the operations or deaths that the metric is about.
    pub(crate) fn applies_to(&self, trial: &Trial) -> bool {
        match self {
            Figure::Measure(DETECTION_TIME_S | DETECTED_BY_ALL_S | UNDETECTED_DEATHS) => {
                !trial.cell.labels.contains_key("faults")
                    || trial.faults.iter().any(|it| it.ends_a_node())
            }
            _ => self.kind().is_none_or(|kind| of_kind(trial, kind).count() > 0),
        }
    }

    /// The trials of a cell that count for this metric. A busy machine neither changes a placement
    /// nor excuses a violation.
    pub(crate) fn counted<'a>(&self, trials: &[&'a Trial]) -> Vec<&'a Trial> {
        self.telling(if self.is_computed() || self.counts_violations() {
            trials.to_vec()
        } else {
            deciding(trials)
        })
    }

    /// Its arithmetic mean in the trials that count; 0 without any.
    pub(crate) fn mean(&self, trials: &[&Trial]) -> f64 {
        number::mean(&Vec::from_iter(self.counted(trials).iter().filter_map(|it| self.of(it))))
    }

    /// How many operations or events its values are computed from.
    pub(crate) fn population(&self, trials: &[&Trial]) -> f64 {
        let of = |trial: &&Trial| match self {
            Figure::Measure(it) if *it != NOT_FOUND_SHARE && self.derived().is_none() => {
                Some(measure(trial, it)?.samples as f64)
            }
            _ => Some(attempts(trial)),
        };
        trials.iter().filter_map(of).sum()
    }

    /// Whether none of these trials saw a violation.
    pub(crate) fn is_clean(&self, trials: &[&Trial]) -> bool {
        let clean = f64::from(*self == Figure::Overlap);
        trials.iter().all(|it| self.of(it).is_none_or(|it| it == clean))
    }

    /// Whether the configuration rules violations out by design.
    pub(super) fn is_guaranteed(&self, trial: &Trial) -> bool {
        let (n, r, w) = (trial.cell.n, trial.cell.r, trial.cell.w);
        let is_fresh = trial.overlaps() && !trial.sloppy && !(trial.by_clocks && 2 * w <= n);
        match self {
            _ if !self.is_of_promises() => false,
            _ if trial.by_paxos => true,
            Figure::Measure(LOST_WRITES | DIVERGED_KEYS) => false,
            Figure::Measure(LOST_UPDATES) => !trial.by_clocks,
            Figure::Measure(BROKEN_LINEARIZABILITY) => n == 1,
            Figure::Measure(BROKEN_READ_YOUR_WRITES) => is_fresh,
            // A write in progress is on some replicas only, so two reads must intersect as well.
            Figure::Measure(it) if SESSIONS.contains(it) => is_fresh && 2 * r > n,
            _ => is_fresh,
        }
    }
}
