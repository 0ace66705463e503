//! The observations of one metric in two runs, cell by cell.

use super::{CELL_ALPHA, extremes};
use crate::collect::grouped;
use crate::metric::Metric;
use crate::number::{self, mean};
use crate::record::Trial;
use crate::record::usage::achieved;
use crate::tidy::cells::{Group, Names};
use crate::tidy::choices::same_choice;
use crate::verdict::{Bounds, Reason, Sample, bias, samples, unexercised};
use quorate_checks::statistics::{ALPHA, Comparison, fisher, zeros_agree};
use std::slice::from_ref;

/// The level at which events in some trials of one run differ from none in the other.
const SELDOM: f64 = 0.001;

pub(super) type End = fn(&Bounds) -> f64;

/// One cell, before and after.
#[derive(Clone, Debug)]
pub(super) struct Pair {
    pub name: String,
    pub samples: [Sample; 2],
    /// Why each run may look better than it is, beyond what its bounds cover.
    pub biases: [Option<Reason>; 2],
}

impl Pair {
    /// In how many trials of this run the latency falls on failed operations.
    pub fn among_failures(&self, run: usize) -> usize {
        self.samples[run].bounds.iter().filter(|it| it.is_among_failures()).count()
    }

    /// Whether this run lacks its longest times.
    pub fn is_cut(&self, run: usize) -> bool {
        self.samples[run].censoring(|it| it.high) == Some(Reason::Unfinished)
    }
}

pub(super) fn pairs(
    cells: &[(&Group<'_>, &Group<'_>)],
    names: &Names,
    metric: &Metric,
) -> Vec<Pair> {
    let pair = |&(old, new): &(&Group<'_>, &Group<'_>)| {
        let has_none = metric.is_clean(&old.trials) || metric.is_clean(&new.trials);
        let [before, after] = [old, new].map(|it| match metric.is_of_promises() {
            // A busy machine excuses no violation.
            true if metric.counts_violations() || metric.is_clean(&it.trials) => it.all.clone(),
            _ if has_none => it.trials.clone(),
            _ => metric.counted(&it.all),
        });
        let mut samples = samples(metric, [&before, &after], true);
        let choice = cells.iter().filter(|it| same_choice(it.0.cell, old.cell));
        let (earlier, later): (Vec<_>, Vec<_>) =
            choice.map(|(a, b)| (&a.all[..], &b.all[..])).unzip();
        for (sample, all) in samples.iter_mut().zip([earlier, later]) {
            let is_missing = sample.bounds.is_empty().then_some(Reason::NotMeasured);
            sample.untested =
                is_missing.or(sample.untested).or_else(|| unexercised(metric, &all.concat()));
        }
        let is_busy = metric.is_timed() && (old.is_disturbed() || new.is_disturbed());
        let unequal = |own, other| {
            let is_unequal = is_diluted(metric, old, new) || did_less(metric, own, other);
            is_busy.then_some(Reason::Disturbed).or(is_unequal.then_some(Reason::UnequalWork))
        };
        // The bounds of a latency cover earlier failures, and serving more excuses no violation.
        let is_cost = metric.failures().is_none()
            && !metric.is_of_promises()
            && (*metric != Metric::rate() || old.cell.mode.is_closed());
        let earlier = bias(metric, &before, &after).filter(|it| is_cost && *it == Reason::Failures);
        let biases =
            [unequal(old, new).or(earlier), unequal(new, old).or(bias(metric, &after, &before))];
        Pair {
            name: format!("{}, {}", names.line(new.cell), names.load(new.cell)),
            samples,
            biases,
        }
    };
    if cells
        .iter()
        .flat_map(|(old, new)| old.all.iter().chain(&new.all))
        .all(|it| metric.is_unlisted(it))
    {
        return Vec::new();
    }
    cells.iter().map(pair).filter(|it| it.samples.iter().any(|it| !it.bounds.is_empty())).collect()
}

/// Whether `own` may have seen fewer bad events only because it did less work.
fn did_less(metric: &Metric, own: &Group<'_>, other: &Group<'_>) -> bool {
    let share = |of: fn(&Trial) -> f64| {
        let [own, other] =
            [own, other].map(|it| mean(&Vec::from_iter(it.all.iter().map(|it| of(it)))));
        own / other
    };
    let mut work = match own.cell.mode.is_closed() && !metric.is_rare() {
        true => share(|it| achieved(it) * it.measured_s),
        false => share(|it| it.measured_s),
    };
    let events = if metric.counts_violations() {
        // Guarantees are checked during the warm-up as well.
        work = work.min(share(|it| it.judged.operations.map_or(f64::NAN, |it| it as f64)));
        other.all.iter().filter_map(|it| metric.of(it)).sum()
    } else if metric.is_share() {
        metric.mean(&other.all) * metric.population(&other.all)
    } else if metric.is_rare() {
        metric.population(&other.all)
    } else {
        0.0
    };
    let total = work * own.all.len() as f64 / other.all.len() as f64;
    match metric.is_clean(&own.all) {
        _ if events == 0.0 => false,
        true => total < 0.5 && events * total < 10.0,
        false => metric.counts_violations() && work < 0.9,
    }
}

/// Whether the runs differ in length: totals grow, and a fault weighs less in a longer trial.
pub(super) fn is_diluted(metric: &Metric, old: &Group<'_>, new: &Group<'_>) -> bool {
    let length_s = |it: &Group<'_>| it.all.iter().find(|it| !it.cut).map(|it| it.measured_s);
    let lengths = length_s(old).zip(length_s(new));
    let is_zero = metric.is_clean(&old.all) && metric.is_clean(&new.all);
    !metric.counts_violations()
        && !is_zero
        && lengths.is_some_and(|(old, new)| !(0.9..=1.1).contains(&(new / old)))
}

/// How one cell changed.
#[derive(Clone, Debug)]
pub(super) struct Change {
    /// Before and after.
    pub means: [f64; 2],
    pub test: Option<Comparison>,
    /// The lowest and the highest ratio of a later trial to an earlier one.
    pub extremes: [f64; 2],
    /// How often chance puts all later trials above all earlier ones.
    chance: f64,
    /// The highest value of both runs.
    most: f64,
    /// Of the run that has fewer.
    pub repeats: usize,
    pub is_same: bool,
    pub words: String,
}

impl Change {
    fn of(metric: &Metric, name: &str, old: &Vec<f64>, new: &Vec<f64>, are_paired: bool) -> Change {
        let means = [mean(old), mean(new)];
        let [from, to] = [old, new].map(|cell| number::spread(cell).unwrap_or_default());
        let [a, b] = [old, new].map(|it| (it.iter().filter(|it| **it > 0.0).count(), it.len()));
        let alone = (a.0 == 0 && fisher(b, a) <= SELDOM).then_some(f64::INFINITY);
        let alone = alone.or((b.0 == 0 && fisher(a, b) <= SELDOM).then_some(0.0));
        Change {
            means,
            test: metric.compare(from_ref(new), from_ref(old), are_paired).filter(|_| old != new),
            extremes: alone.map_or([to.0 / from.1, to.1 / from.0], |ratio| [ratio; 2]),
            chance: alone.map_or(fisher((b.1, b.1), (0, a.1)), |_| SELDOM),
            most: from.1.max(to.1),
            repeats: a.1.min(b.1),
            is_same: old == new,
            words: format!(
                "went from {} to {} at {name}",
                metric.show(means[0]),
                metric.show(means[1])
            ),
        }
    }

    pub fn ratio(&self) -> f64 {
        self.means[1] / self.means[0]
    }

    /// Of this cell alone; without a test, the measured ratio.
    pub fn interval(&self, alpha: f64) -> [f64; 2] {
        self.test.as_ref().map_or([self.ratio(); 2], |it| it.interval(alpha).into())
    }
}

/// The choices of a run share their seeds, so their cells are not independent. This makes one of
/// the cells in each list of `alike`, and keeps the mean of all.
fn merged(metric: &Metric, cells: &[Vec<f64>], alike: &[Vec<usize>]) -> Vec<Vec<f64>> {
    if alike.len() == cells.len() {
        return cells.to_vec();
    }
    let weight = alike.len() as f64 / cells.len() as f64;
    let of_trial = |own: &[usize], trial: usize| {
        let values = own.iter().map(|cell| cells[*cell][trial]);
        match metric.adds_up() {
            true => weight * values.sum::<f64>(),
            false => (weight * values.map(f64::ln).sum::<f64>()).exp(),
        }
    };
    alike.iter().map(|own| (0..cells[own[0]].len()).map(|it| of_trial(own, it)).collect()).collect()
}

/// The cells of both runs, each run at one end of its bounds.
#[derive(Clone, Debug, Default)]
pub(super) struct Sides {
    pub cells: Vec<Change>,
    /// Of all cells together. None also if a cell has events in one run only.
    pub test: Option<Comparison>,
    /// Before and after; each cell counts once.
    pub means: [f64; 2],
    pub has_zeros: bool,
    /// Of the significance levels.
    pub share: f64,
}

impl Sides {
    /// Cells that lack one of these ends are left out.
    pub fn of<'a>(
        metric: &Metric,
        pairs: impl IntoIterator<Item = &'a Pair>,
        ends: [End; 2],
        share: f64,
    ) -> Sides {
        let (mut before, mut after, mut cells) = (Vec::new(), Vec::new(), Vec::new());
        let (mut all_paired, mut seeds) = (true, Vec::new());
        for Pair { name, samples, .. } in pairs {
            if let Some((old, new)) = samples[0].bounded(ends[0]).zip(samples[1].bounded(ends[1])) {
                let are_paired = samples[0].is_paired_with(&samples[1]);
                all_paired &= are_paired;
                seeds.push(samples.each_ref().map(|it| &it.seeds));
                cells.push(Change::of(metric, name, &old, &new, are_paired));
                before.push(old);
                after.push(new);
            }
        }
        let has_zeros = before.iter().chain(&after).flatten().any(|it| *it == 0.0);
        let middle = |values: &[f64]| match has_zeros || metric.adds_up() {
            true => mean(values),
            false => mean(&Vec::from_iter(values.iter().map(|it| it.ln()))).exp(),
        };
        let means = [&before, &after].map(|run| {
            // A cell without events says nothing about their mean size.
            let each = run.iter().map(|it| middle(it));
            middle(&Vec::from_iter(each.filter(|it| *it > 0.0 || !metric.is_of_events())))
        });
        let alike = grouped(0..cells.len(), |cell| seeds[*cell]);
        let [old, new] = [&before, &after].map(|run| merged(metric, run, &alike));
        let test = metric.compare(&new, &old, all_paired).filter(|_| zeros_agree(&after, &before));
        Sides { cells, test, means, has_zeros, share }
    }

    /// Whether some cell had no violation before, and has one now.
    pub fn is_new(&self, metric: &Metric) -> bool {
        metric.counts_violations() && self.cells.iter().any(|it| it.ratio().is_infinite())
    }

    /// The lowest and the highest ratio that one cell establishes, and how those cells changed.
    pub fn by_cell(&self, metric: &Metric) -> ([f64; 2], [Option<String>; 2]) {
        let tested = self.cells.iter().filter(|it| it.repeats >= 3 && it.test.is_some());
        let all = Vec::from_iter(
            tested.map(|it| (it.interval(self.share * CELL_ALPHA / self.cells.len() as f64), it)),
        );
        let [mut low, mut high] = extremes(all.iter().map(|it| it.0.into()));
        // A tail jumps between modes, so a few trials may agree by chance.
        if matches!(metric.percentile(), Some((_, 95.0..))) {
            low = self.parted(|it| it.extremes[1] < 1.0).map_or(1.0, |_| low);
            high = self.parted(|it| it.extremes[0] > 1.0).map_or(1.0, |_| high);
        }
        let words = |end: usize, ratio| {
            all.iter().find(|it| it.0[end] == ratio).map(|it| it.1.words.clone())
        };
        ([low, high], [words(1, low), words(0, high)])
    }

    /// The worst cell whose trials separate completely, if more cells do than chance explains.
    /// This rank test covers counts that are often 0, which have no interval.
    pub fn parted(&self, has_parted: impl Fn(&Change) -> bool) -> Option<&Change> {
        let size = |cell: &Change| (cell.means[1] - cell.means[0]).abs();
        let found = self.cells.iter().filter(|cell| has_parted(cell));
        let worst = found.max_by(|a, b| size(a).total_cmp(&size(b)))?;
        // Cells with next to nothing could not have changed so much.
        let alike = || self.cells.iter().filter(|cell| 10.0 * cell.most >= size(worst));
        // How often chance separates none of them, one, two and so on.
        let mut counts = vec![1.0];
        for Change { chance, .. } in alike() {
            let (stays, grows) = (counts.iter().chain(&[0.0]), [0.0].iter().chain(&counts));
            counts = stays.zip(grows).map(|(a, b)| a * (1.0 - chance) + b * chance).collect();
        }
        let by_chance: f64 = counts.iter().skip(alike().filter(|it| has_parted(it)).count()).sum();
        (by_chance <= self.share * ALPHA * 1.001).then_some(worst)
    }
}
