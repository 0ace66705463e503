//! Rule 4 for one pair: whether the leader's pessimistic bounds beat a rival's optimistic ones.

use super::conditions::ENOUGH;
use super::goal::{Goal, Order};
use super::observe::{Bounds, MOST_OUTAGE, Sample};
use super::reason::Reason;
use super::result::Ratio;
use crate::metric::recorded::NOT_FOUND_SHARE;
use crate::metric::{Bias, Metric};
use crate::number::{self, mean};
use crate::record::{Trial, deciding};
use crate::tidy::choices::Grid;
use quorate_checks::statistics::{ALPHA, Comparison, against, fisher, permutation};
use std::slice::from_ref;

/// Ranks decide only between trials that are at least this ratio apart.
const GAP: f64 = 1.05;

/// The values of one choice: a list of trials for each load.
type Values = [Vec<f64>];

/// Which trials had the same luck.
#[derive(Clone, Copy)]
struct Luck {
    /// So many loads, which count as one.
    loads: usize,
    /// Those of the two choices, pair by pair.
    is_paired: bool,
}

impl Luck {
    fn of_one_load(self) -> Luck {
        Luck { loads: 1, ..self }
    }
}

/// The p-value for "`high` is above `low`"; 1 if it is not. None: too few trials for a test.
fn exceeds(metric: &Metric, high: &Values, low: &Values, luck: Luck) -> Option<f64> {
    // The order of two means stays the same if all values are moved above zero.
    if let Some((least @ ..0.0, most)) = number::spread(&[high, low].concat().concat()) {
        let by = (most - least).max(-least) - least;
        let [high, low] = [high, low].map(|it| changed(it, |value| value + by));
        return exceeds(metric, &high, &low, luck);
    }
    let tested =
        metric.compare(high, low, luck.is_paired).map(|it| it.with_shared_luck(luck.loads));
    let by_means = tested.map(|it| if it.difference > 0.0 { it.p() } else { 1.0 });
    let loads = || high.iter().zip(low);
    let is_apart = |by: f64| loads().all(|(a, b)| a.iter().all(|a| b.iter().all(|b| *a > by * b)));
    // How often trials separate completely by chance, in one given direction.
    let ranks = loads().map(|(a, b)| fisher((a.len(), a.len()), (0, b.len())));
    if !low.concat().contains(&0.0) {
        // One outlier widens an interval, but does not change the ranks.
        let by_ranks =
            if !metric.adds_up() && is_apart(GAP) { 2.0 * ranks.fold(0.0, f64::max) } else { 1.0 };
        return by_means.map(|it| it.min(by_ranks));
    }
    // Zero has no logarithm, so these tests use the plain values.
    let (all, most) = (high.concat(), number::spread(&low.concat())?.1);
    let plain = if all.len().min(low.concat().len()) < ENOUGH {
        return by_means;
    } else if is_apart(2.0) {
        let by_size = against(&all, most).filter(|_| mean(&all) > most).unwrap_or(1.0);
        by_size.min(ranks.product::<f64>() * (1.0 - 1e-9))
    } else if most == 0.0 && metric.adds_up() {
        permutation(high, low)
    } else {
        1.0
    };
    Some(plain.min(by_means.unwrap_or(1.0)))
}

fn changed(values: &Values, change: impl Fn(f64) -> f64) -> Vec<Vec<f64>> {
    values.iter().map(|load| load.iter().map(|it| change(*it)).collect()).collect()
}

/// The p-value for "`high` is not below `low` by more than this share, at any load".
fn is_near(metric: &Metric, high: &Values, low: &Values, tolerance: f64, luck: Luck) -> f64 {
    let high = changed(high, |value| value + value.abs() * tolerance);
    let each = high
        .iter()
        .zip(low)
        .map(|(a, b)| exceeds(metric, from_ref(a), from_ref(b), luck.of_one_load()));
    each.map(|p| p.unwrap_or(1.0)).fold(0.0, f64::max)
}

/// The samples of two cells. With `accepts_failures`, only the failures that one has beyond the
/// other's widen its bounds.
pub(crate) fn samples(
    metric: &Metric,
    cells: [&[&Trial]; 2],
    accepts_failures: bool,
) -> [Sample; 2] {
    let failed = cells.map(|cell| metric.failures().map_or(0.0, |it| it.mean(cell)));
    let common = if accepts_failures { failed[0].min(failed[1]) } else { 0.0 };
    [0, 1].map(|side| Sample::of(metric, cells[side], (1.0 - common / failed[side]).max(0.0)))
}

/// Why a metric may look better in `own` than in `other` although the store is not.
pub(crate) fn bias(metric: &Metric, own: &[&Trial], other: &[&Trial]) -> Option<Reason> {
    let more = |of: Metric, times: f64, by: f64| {
        of != *metric && of.mean(own) > times * of.mean(other) + by
    };
    // A faster closed loop has deleted more records.
    let times = if own.iter().any(|it| it.removes && it.cell.mode.is_closed()) { 4.0 } else { 1.0 };
    let mut failures = metric.failures().into_iter().chain([Metric::failed_of_worst_kind()]);
    let gains = metric.has_bias(Bias::Failures);
    if gains && more(Metric::stalls(), 1.0, MOST_OUTAGE) {
        Some(Reason::ClosedLoop)
    } else if gains && failures.any(|it| more(it, 1.0, metric.tolerated_failures())) {
        Some(Reason::Failures)
    } else {
        (gains && more(Metric::from(NOT_FOUND_SHARE), times, 0.05)).then_some(Reason::EmptyReads)
    }
}

/// Whether other programs were much busier during one side's trials.
pub(crate) fn is_uneven(sides: [&[&Trial]; 2]) -> bool {
    let [a, b] = sides.map(|trials| {
        let each = trials.iter().map(|it| it.machine.map_or(0.0, |it| it.crowd()));
        number::median(&Vec::from_iter(each)).unwrap_or_default()
    });
    (a - b).abs() > 1.0
}

/// Whether each repeat ran its loads back to back, so that a slow minute hit all of them.
fn ran_in_a_row(all: &[&Trial]) -> bool {
    all.iter().all(|one| {
        let repeat = all.iter().filter(|it| it.cell.repeat == one.cell.repeat);
        let places: Vec<f64> = repeat.filter_map(|it| it.id.parse().ok()).collect();
        let span = number::spread(&places).filter(|_| one.machine.is_some());
        span.is_some_and(|(first, last)| last - first < places.len() as f64)
    })
}

/// A rival against the leader, before the correction for multiple comparisons.
pub(super) struct Contrast {
    /// The p-value of the leader's advantage.
    pub p: f64,
    /// The p-value for "the rival is not better by more than the tolerance".
    pub p_of_tie: f64,
    /// Why the rival is not beaten, should `p` be too large.
    pub reason: Reason,
    /// The rival's measured values over the leader's.
    pub estimate: Option<Comparison>,
    /// The same without a model: from the closest to the farthest pair of trials, or rate brackets.
    pub range: Option<Ratio>,
    pub is_of_brackets: bool,
}

impl Contrast {
    pub fn open(reason: Reason) -> Contrast {
        Contrast {
            p: 1.0,
            p_of_tie: 1.0,
            reason,
            estimate: None,
            range: None,
            is_of_brackets: false,
        }
    }

    /// `sides`: the cells of the leader and of the rival, load by load.
    pub fn of(
        goal: &Goal,
        table: &Grid<'_>,
        sides: [&[Vec<&Trial>]; 2],
        tolerance: f64,
    ) -> Contrast {
        let metric = &goal.metric;
        let pairs = pairs(goal, table, sides);
        let untested = pairs
            .iter()
            .flatten()
            .find_map(|it| it.untested.or(it.bounds.is_empty().then_some(Reason::NotMeasured)));
        if let Some(reason) = untested.or(pairs.is_empty().then_some(Reason::Noise)) {
            return Contrast::open(reason);
        }
        let in_a_row = metric.is_timed() && sides.iter().all(|it| ran_in_a_row(&it.concat()));
        let is_paired = pairs.iter().all(|[a, b]| a.is_paired_with(b));
        let luck = Luck { loads: if in_a_row { pairs.len() } else { 1 }, is_paired };
        let values =
            [0, 1].map(|side| Vec::from_iter(pairs.iter().map(|it| it[side].each(|it| it.value))));
        let (upper, lower) = if goal.order == Order::Highest { (0, 1) } else { (1, 0) };
        let highs = pairs.iter().map(|it| it[lower].bounded(|it| it.high)).collect();
        let lows = Vec::from_iter(pairs.iter().map(|it| it[upper].each(|it| it.low)));
        let bounds: Option<(_, Vec<_>)> = Some(lows).zip(highs);
        let p = bounds.as_ref().and_then(|(high, low)| exceeds(metric, high, low, luck));
        let tie = bounds.filter(|_| tolerance > 0.0 && unfair(metric, sides).is_none());
        let measured = exceeds(metric, &values[upper], &values[lower], luck);
        let censoring = pairs
            .iter()
            .find_map(|it| it[lower].censoring(|it| it.high).or(it[upper].censoring(|it| it.low)));
        let is_unfinished = pairs.iter().flatten().any(|it| it.unfinished() > 0);
        let has_failed =
            pairs.iter().flatten().flat_map(|it| &it.bounds).any(Bounds::is_among_failures);
        let censoring = censoring
            .or(is_unfinished.then_some(Reason::Unfinished))
            .or(has_failed.then_some(Reason::Failures));
        let is_identical = is_paired && values[0] == values[1];
        let reason = match measured {
            None if is_unfinished => Reason::Unfinished,
            None => Reason::FewRepeats,
            Some(measured) => censoring
                .filter(|it| measured <= ALPHA || *it != Reason::LateSends)
                .unwrap_or(if is_identical { Reason::Identical } else { Reason::Noise }),
        };
        // A value that is only a lower bound is not shown to be below another.
        let mut finished = (0..pairs.len()).filter(|load| pairs[*load][upper].unfinished() == 0);
        let is_reversed = finished.any(|load| {
            let [high, low] = [lower, upper].map(|side| from_ref(&values[side][load]));
            exceeds(metric, high, low, luck.of_one_load())
                .is_some_and(|p| p <= ALPHA / pairs.len() as f64)
        });
        let veto =
            (is_reversed && pairs.len() > 1).then_some(Reason::Reversal).or(unfair(metric, sides));
        let (estimate, range) =
            if is_unfinished || has_failed { (None, None) } else { size(metric, &pairs, luck) };
        Contrast {
            p: p.zip(measured).filter(|_| veto.is_none()).map_or(1.0, |(a, b)| a.max(b)),
            p_of_tie: tie.map_or(1.0, |(high, low)| is_near(metric, &high, &low, tolerance, luck)),
            reason: veto.unwrap_or(reason),
            estimate,
            range,
            is_of_brackets: false,
        }
    }

    /// The ratio with an interval at `level` that agrees with the test that decided.
    pub fn ratio(&self, level: f64, is_real: bool) -> Option<Ratio> {
        let modelled = self.estimate.as_ref().filter(|it| !is_real || it.p() <= level).map(|it| {
            let (low, high) = it.interval(level);
            Ratio { ratio: it.ratio(), low, high, is_real }
        });
        let ratio = modelled.or(self.range.filter(|_| is_real || self.is_of_brackets))?;
        ratio.ratio.is_normal().then_some(Ratio {
            is_real,
            high: ratio.high.min(f64::MAX),
            ..ratio
        })
    }
}

/// The rival's values over the leader's, with a model and without one.
fn size(metric: &Metric, pairs: &[[Sample; 2]], luck: Luck) -> (Option<Comparison>, Option<Ratio>) {
    // The middle of two bounds is no measurement, so it gives no confidence interval.
    let is_bracketed = pairs.iter().flatten().any(Sample::is_bracketed);
    let values = |it: &Sample| if is_bracketed { it.both_ends() } else { it.each(|it| it.value) };
    let [own, other] = [0, 1].map(|side| Vec::from_iter(pairs.iter().map(|it| values(&it[side]))));
    let has_ratio = own.iter().chain(&other).flatten().all(|it| *it >= 0.0);
    let found = metric.compare(&other, &own, luck.is_paired).filter(|_| !is_bracketed);
    (found.map(|it| it.with_shared_luck(luck.loads)), range(&other, &own).filter(|_| has_ratio))
}

/// The samples at each load, except where neither side has anything but zero.
fn pairs(goal: &Goal, table: &Grid<'_>, sides: [&[Vec<&Trial>]; 2]) -> Vec<[Sample; 2]> {
    let metric = &goal.metric;
    let pair = |(a, b): (&Vec<&Trial>, &Vec<&Trial>)| {
        if table.is_steadied(metric) {
            return [a, b].map(|cell| {
                let mut sample = Sample::default();
                for trial in metric.counted(cell) {
                    let Some(value) = table.value(metric, trial) else { continue };
                    sample.push(trial, Bounds::exact(value));
                }
                sample
            });
        }
        // Against a side without any events, the other's trials without events count as well.
        let has_none = metric.is_clean(a) || metric.is_clean(b);
        let [a, b] = [a, b].map(|it| if has_none { deciding(it) } else { metric.counted(it) });
        samples(metric, [&a, &b], goal.limit_on(&Metric::failed()).is_some())
    };
    let tells = |[a, b]: &[Sample; 2]| {
        a.bounds.is_empty() != b.bounds.is_empty()
            || a.bounds.iter().chain(&b.bounds).any(|it| it.high != 0.0)
    };
    sides[0].iter().zip(sides[1]).map(pair).filter(tells).collect()
}

/// Biases that no bound and no default condition covers. Throughput has paid for its stalls.
fn unfair(metric: &Metric, sides: [&[Vec<&Trial>]; 2]) -> Option<Reason> {
    let [own, other] = sides.map(|cells| Vec::from_iter(cells.iter().flat_map(|it| deciding(it))));
    let stalls = bias(metric, &own, &other)
        .filter(|it| *it == Reason::ClosedLoop && *metric != Metric::rate());
    stalls.or((metric.is_timed() && is_uneven([&own, &other])).then_some(Reason::Disturbed))
}

fn range(a: &Values, b: &Values) -> Option<Ratio> {
    let mut logs = [0.0; 3];
    for (own, other) in a.iter().zip(b) {
        let (own_ends, ends) = (number::spread(own)?, number::spread(other)?);
        let ratios = [
            number::median(own)? / number::median(other)?,
            own_ends.0 / ends.1,
            own_ends.1 / ends.0,
        ];
        logs = [0, 1, 2].map(|at| logs[at] + ratios[at].ln() / a.len() as f64);
    }
    let [ratio, low, high] = logs.map(f64::exp);
    (low.is_normal() && high.is_normal()).then_some(Ratio { ratio, low, high, is_real: false })
}
