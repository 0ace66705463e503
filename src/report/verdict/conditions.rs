//! Rule 3: a condition is met, violated or unknown.

use super::goal::{Limit, Relation};
use super::observe::{Bounds, Sample, UNBOUNDED, unexercised};
use super::reason::Reason;
use crate::metric::{LeastSample, Metric};
use crate::number;
use crate::record::{LATE_MS, Trial};
use quorate_checks::statistics::{ALPHA, against, heads};

/// A limit that this many trials all miss is violated.
pub(super) const ENOUGH: usize = 3;
/// A median within this share of a limit may be on its side by chance.
const NEAR: f64 = 0.25;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Status {
    Met,
    Violated,
    Unknown(Reason),
}

/// One limit, checked against the trials of one cell.
#[derive(Clone, Debug)]
pub(crate) struct Check {
    pub limit: Limit,
    pub status: Status,
    /// The worst trial for an invariant; otherwise the median or mean.
    pub seen: Option<Bounds>,
    /// The value in the tables, if some trial missed the limit.
    pub shown: Option<f64>,
    /// The lowest and the highest trial.
    pub range: Option<(f64, f64)>,
    /// Met, but too narrowly to prefer this choice to one that missed.
    pub is_marginal: bool,
    /// The experiment does not state it.
    pub is_implied: bool,
    pub load: String,
    pub missed: usize,
    pub trials: usize,
}

impl Check {
    pub(super) fn new(limit: &Limit, status: Status) -> Check {
        let (seen, is_marginal, is_implied, load, missed, trials) = Default::default();
        Check {
            limit: limit.clone(),
            status,
            seen,
            shown: None,
            range: None,
            is_marginal,
            is_implied,
            load,
            missed,
            trials,
        }
    }

    /// Whether the measured value misses the limit, conclusively or not.
    pub fn is_missed(&self) -> bool {
        self.seen.is_some_and(|it| !self.limit.allows(it.value))
    }

    pub fn reason(&self) -> Option<Reason> {
        if let Status::Unknown(reason) = self.status { Some(reason) } else { None }
    }

    /// How far it was missed, as a share of the limit.
    pub fn distance(&self) -> f64 {
        let unit = if self.limit.value > 0.0 { self.limit.value } else { 1.0 };
        let seen = self.seen.filter(|_| self.is_missed());
        seen.map_or(0.0, |it| (it.value - self.limit.value).abs() / unit)
    }
}

pub(super) fn worst(checks: impl IntoIterator<Item = Check>) -> Option<Check> {
    let rank = |it: &Check| {
        (it.status == Status::Violated, it.is_missed(), it.status != Status::Met, it.is_marginal)
    };
    let order =
        |a: &Check, b: &Check| rank(a).cmp(&rank(b)).then(a.distance().total_cmp(&b.distance()));
    checks.into_iter().max_by(order)
}

/// Checks a limit in one cell. A ceiling on the latency of writes applies to each kind of write.
pub(crate) fn check(limit: &Limit, trials: &[&Trial]) -> Check {
    let figures = match limit.is_ceiling() {
        true => limit.metric.by_kind(trials),
        false => vec![limit.metric.clone()],
    };
    let is_whole = figures.len() == 1;
    let each = figures.into_iter().map(|metric| check_one(&Limit { metric, ..*limit }, trials));
    let found = worst(each).unwrap_or_else(|| Check::new(limit, Status::Met));
    // If updates are the only writes, the result calls them writes, as the table does.
    if is_whole { Check { limit: limit.clone(), ..found } } else { found }
}

/// Checks that the trials of a choice, at all its loads together, exercised a limit.
pub(super) fn exercised(limit: &Limit, trials: &[&Trial]) -> Check {
    let reason = match trials.iter().any(|it| limit.metric.applies_to(it)) {
        true => unexercised(&limit.metric, trials),
        false => Some(Reason::NotMeasured),
    };
    Check::new(limit, reason.map_or(Status::Met, Status::Unknown))
}

fn check_one(limit: &Limit, trials: &[&Trial]) -> Check {
    // A busy machine excuses no counterexample.
    let trials = if limit.is_promise() { trials.to_vec() } else { limit.metric.counted(trials) };
    let sample = sample(limit, &trials);
    let values = sample.each(|it| it.value);
    let missed = values.iter().filter(|it| !limit.allows(**it)).count();
    let seen = summary(limit, &sample);
    // Only one side of the limit is in question.
    let is_clear = against(&values, limit.value).is_some_and(|p| p / 2.0 <= ALPHA);
    let status = match seen {
        Some(it) if limit.excludes(&it) => {
            let is_mean_out = limit.metric.adds_up() && !limit.allows(number::mean(&values));
            match missed == values.len() {
                _ if limit.is_guarantee() => Status::Violated,
                true if missed >= ENOUGH => Status::Violated,
                true => Status::Unknown(Reason::FewRepeats),
                _ if heads(missed, values.len()) <= ALPHA || is_mean_out && is_clear => {
                    Status::Violated
                }
                _ => Status::Unknown(Reason::NearLimit),
            }
        }
        Some(it) if !limit.includes(&it) => Status::Unknown(it.reason.unwrap_or(Reason::NearLimit)),
        _ => sample.untested.or(too_coarse(limit, &trials)).map_or(Status::Met, Status::Unknown),
    };
    let is_near =
        |it: Bounds| limit.metric.is_rare() || (it.value / limit.value - 1.0).abs() < NEAR;
    let is_marginal = missed > 0 && !is_clear && seen.is_some_and(is_near);
    let shown = (missed > 0).then(|| limit.metric.estimate(&trials)).flatten().map(|it| it.value);
    let (range, trials) = (number::spread(&values), trials.len());
    Check { seen, shown, range, is_marginal, missed, trials, ..Check::new(limit, status) }
}

/// Against a limit, a failed request is a slow one and a stale read in the warm-up is a stale read.
fn sample(limit: &Limit, trials: &[&Trial]) -> Sample {
    let observe = |trial: &&Trial| {
        // `Limit::seen` has the failures of a percentile of response times.
        let censored = f64::from(limit.metric.percentile().is_none());
        let mut observed = Sample::of(&limit.metric, &[trial], censored).bounds.pop();
        observed.iter_mut().for_each(|it| it.allow_for_lag(&limit.metric, trial, limit.late_ms()));
        match (observed, limit.seen(trial)) {
            (Some(it), Some(value)) if value > it.value => {
                Some(Bounds { value, low: value, high: it.high.max(value), ..it })
            }
            (observed, seen) => observed.or(seen.map(Bounds::exact)),
        }
    };
    let untested = Sample::of(&limit.metric, trials, 0.0).untested;
    let mut sample = Sample { untested, ..Sample::default() };
    trials.iter().filter_map(|it| Some((it, observe(it)?))).for_each(|it| sample.push(it.0, it.1));
    sample
}

/// The bounds that stand for all trials of a cell.
fn summary(limit: &Limit, sample: &Sample) -> Option<Bounds> {
    if limit.is_promise() {
        let rank = |it: &Bounds| (limit.excludes(it), !limit.includes(it));
        let order =
            |a: &Bounds, b: &Bounds| rank(a).cmp(&rank(b)).then(a.value.total_cmp(&b.value));
        return sample.bounds.iter().copied().max_by(order);
    }
    let middle = |end| limit.middle(&sample.each(end));
    // One unbounded term leaves a sum unbounded.
    let is_open = limit.metric.adds_up() && sample.bounded(|it| it.high).is_none();
    Some(Bounds {
        value: middle(|it| it.value)?,
        low: middle(|it| it.low)?,
        high: if is_open { UNBOUNDED } else { middle(|it| it.high)? },
        reason: sample.bounds.iter().find_map(|it| it.reason),
    })
}

/// A ceiling on a share needs a sample with room for three events (the rule of three).
fn too_coarse(limit: &Limit, trials: &[&Trial]) -> Option<Reason> {
    let Limit { metric, value, .. } = limit;
    let (found, needed) = (metric.population(trials), (3.0 / value).round());
    let applies =
        metric.is_share() && metric.least_sample() != LeastSample::Nothing && limit.is_ceiling();
    let what = if *metric.whole() == Metric::failed() { "operations" } else { "reads" };
    (applies && needed.is_finite() && found > 0.0 && found < needed).then_some(Reason::TooFew {
        what,
        found,
        needed,
    })
}

impl Limit {
    /// From which lag on the load generator may be why it is missed.
    pub(crate) fn late_ms(&self) -> f64 {
        match self.metric.whole().percentile() {
            Some((_, 99.0..)) => LATE_MS.min(self.value / 10.0),
            _ => LATE_MS,
        }
    }

    /// Whether one counterexample is conclusive.
    pub(super) fn is_guarantee(&self) -> bool {
        self.is_promise() && self.metric.is_of_promises()
    }

    fn is_ceiling(&self) -> bool {
        matches!(self.relation, Relation::Below | Relation::NearBest | Relation::AtMost)
    }

    fn includes(&self, bounds: &Bounds) -> bool {
        self.allows(bounds.low) && self.allows(bounds.high)
    }

    fn excludes(&self, bounds: &Bounds) -> bool {
        let nearest = self.value.max(bounds.low).min(bounds.high);
        ![bounds.low, nearest, bounds.high].into_iter().any(|it| self.allows(it))
    }

    /// The value of several trials. A median hides rare events, so a ceiling on a share must also
    /// hold for the mean.
    pub(crate) fn middle(&self, values: &[f64]) -> Option<f64> {
        let middle = self.metric.middle(values)?;
        let needs_mean = self.metric.is_share() && self.is_ceiling();
        Some(if needs_mean { middle.max(number::mean(values)) } else { middle })
    }
}
