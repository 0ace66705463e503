//! The values of one figure in two runs, cell by cell.

use super::{CELL_ALPHA, extremes};
use crate::answer::{
    ALPHA, Figure, MOST_OUTAGE, fisher, gains_by_failures, is_stale_only_in_warm_up, most_in_time,
    same_choice, zeros_agree,
};
use crate::group::{Group, Names, achieved};
use crate::measure::{LOST_WRITES, STALE_READS_SHARE};
use crate::number;
use crate::trial::{Cell, Trial};
use std::slice::from_ref;

const HIDDEN: &str = "a closed loop hides what faults do to it; offer a `rate`";
const NOT_BEFORE: &str = "some cell of the earlier run lacks it";
const UNTIMED: &str = "one run left more mistaken observers out";
const COVERED: &str = "later writes may hide losses; choose a workload that only inserts";
const EARLY: &str = "a later cell had some only in its warm-up; raise `phases.measure_s`";
const OTHER_WORK: &str = "less goes wrong in a run that does less; give both the same `rate`, \
    `phases` and `repeats`";

/// How often chance may put all trials that are not 0 into one of two runs.
const SELDOM: f64 = 0.001;

pub(super) const DILUTED: &str =
    "totals grow, and a phase or a fault weighs less in a longer run; give both the same `phases`";

#[derive(Default)]
pub(super) struct Sides {
    pub before: Vec<Vec<f64>>,
    pub after: Vec<Vec<f64>>,
    names: Vec<String>,
    pub is_missing: bool,
    /// One of the runs lacks its longest times.
    pub is_cut: bool,
    /// Some cell had no violation at all before, and has one now.
    pub is_new: bool,
    pub too_few: Option<String>,
    pub flattered: Option<Flattered>,
}

/// In some cell, the earlier run may only seem to have been better.
#[derive(Clone, Debug)]
pub(super) struct Flattered {
    pub why: String,
    /// The changes that are sure all the same: in one cell, or in the other ones together.
    pub other_ratios: Vec<f64>,
    /// The other cells, if they have zeros, and so no ratio.
    pub other_cells: Vec<Change>,
}

impl Flattered {
    fn of(pairs: &[(&Group<'_>, &Group<'_>)], names: &Names, figure: &Figure) -> Option<Self> {
        let why = pairs.iter().find_map(|(old, new)| {
            let why = flattered(figure, old, new)?;
            Some(format!("at {}, {} {why}", names.line(new.cell), names.load(new.cell)))
        })?;
        let others = pairs.iter().filter(|(old, new)| flattered(figure, old, new).is_none());
        let others = sides(&Vec::from_iter(others.copied()), names, figure).unwrap_or_default();
        let all = figure.compare(&others.after, &others.before).filter(|it| it.p() <= ALPHA);
        let each = others.by_cell(figure).0.into_iter().filter(|it| *it != 1.0);
        let alpha = CELL_ALPHA / pairs.len() as f64;
        let each = each.chain(pairs.iter().filter_map(|it| least_growth(figure, *it, alpha)));
        let other_ratios = each.chain(all.map(|it| it.ratio())).collect();
        let other_cells = if others.has_zeros() { others.cells(figure) } else { Vec::new() };
        Some(Flattered { why, other_ratios, other_cells })
    }
}

/// How much a figure has surely grown, even if the earlier run's failures were its slowest
/// requests, or if it had done as many operations.
fn least_growth(figure: &Figure, (old, new): (&Group<'_>, &Group<'_>), alpha: f64) -> Option<f64> {
    let at_worst = |trial| match figure {
        _ if is_diluted(figure, old, new) => None,
        Figure::Latency { kind, percentile } if !old.cell.mode.is_closed() => {
            let percentile = percentile / (1.0 - figure.failures()?.of(trial)?);
            let figure = Figure::Latency { kind: kind.clone(), percentile };
            (percentile < 100.0).then_some(figure)?.of(trial)
        }
        _ => Some(figure.of(trial)? * other_work(figure, old, new)?.1.max(1.0)),
    };
    let before = old.trials.iter().copied().map(at_worst).collect::<Option<_>>()?;
    let after = new.trials.iter().map(|it| figure.of(it)).collect::<Option<_>>()?;
    Some(figure.compare(&[after], &[before])?.interval(alpha).0).filter(|least| *least > 1.0)
}

/// One cell in both runs.
#[derive(Clone, Debug)]
pub(super) struct Change {
    /// Before and after.
    pub means: [f64; 2],
    /// The lowest and the highest ratio of these that a guard must reckon with.
    pub ratios: [f64; 2],
    /// Those that the trials of this cell alone allow.
    pub interval: [f64; 2],
    /// The lowest and the highest ratio of a later trial to an earlier one.
    pub extremes: [f64; 2],
    /// How often chance puts all later trials above all earlier ones.
    chance: f64,
    /// Which have parted, if any. Beside a run with nothing but zeros, many are enough.
    pub trials: &'static str,
    /// The highest value of both runs.
    most: f64,
    /// Of the run that has fewer.
    pub repeats: usize,
    pub is_same: bool,
    pub words: String,
}

/// The worst cell whose trials have parted, if chance does not part so many of all cells. This
/// judges what no interval can: counts that are often 0, and tails that jump.
pub(super) fn parted(cells: &[Change], has_parted: impl Fn(&Change) -> bool) -> Option<&Change> {
    let size = |cell: &Change| (cell.means[1] - cell.means[0]).abs();
    let found = cells.iter().filter(|cell| has_parted(cell));
    let worst = found.max_by(|a, b| size(a).total_cmp(&size(b)))?;
    // Cells with next to nothing could not have changed so much.
    let alike = || cells.iter().filter(|cell| 10.0 * cell.most >= size(worst));
    // How often chance parts none of them, one, two and so on.
    let mut counts = vec![1.0];
    for Change { chance, .. } in alike() {
        let (stays, grows) = (counts.iter().chain(&[0.0]), [0.0].iter().chain(&counts));
        counts = stays.zip(grows).map(|(a, b)| a * (1.0 - chance) + b * chance).collect();
    }
    let by_chance: f64 = counts.iter().skip(alike().filter(|it| has_parted(it)).count()).sum();
    (by_chance <= ALPHA * 1.001).then_some(worst)
}

fn mean(values: impl ExactSizeIterator<Item = f64>) -> f64 {
    let count = values.len() as f64;
    values.sum::<f64>() / count
}

/// A mean of events is of the values that have some.
fn mean_of(figure: &Figure, values: impl Iterator<Item = f64>) -> f64 {
    let values: Vec<f64> = values.filter(|it| *it != 0.0 || !figure.is_of_events()).collect();
    if values.is_empty() { 0.0 } else { mean(values.into_iter()) }
}

impl Sides {
    /// Its doubt. What holds for all figures does not name this one.
    pub fn note(&self) -> Option<String> {
        self.too_few.as_deref().map(|it| if it.ends_with(DILUTED) { DILUTED } else { it }.into())
    }

    /// None also if a cell has something in one run only: [`parted`] judges that better.
    pub fn compare(&self, figure: &Figure) -> Option<super::Comparison> {
        figure.compare(&self.after, &self.before).filter(|_| zeros_agree(&self.after, &self.before))
    }

    pub fn has_zeros(&self) -> bool {
        self.before.iter().chain(&self.after).flatten().any(|value| *value == 0.0)
    }

    pub fn cells(&self, figure: &Figure) -> Vec<Change> {
        let change = |((old, new), name): ((&Vec<f64>, &Vec<f64>), &String)| {
            let means = [old, new].map(|cell| mean_of(figure, cell.iter().copied()));
            let [before, after] = means.map(|mean| figure.show(mean));
            let [from, to] = [old, new].map(|cell| number::spread(cell).unwrap_or_default());
            let has_alone = |own: &[f64], other: &[f64]| {
                let count = own.iter().filter(|it| **it > 0.0).count();
                other.iter().all(|it| *it == 0.0)
                    && count < own.len()
                    && fisher((count, own.len()), (0, other.len())) <= SELDOM
            };
            let alone = has_alone(new, old).then_some(f64::INFINITY);
            let alone = alone.or(has_alone(old, new).then_some(0.0));
            let is_hidden = self.names.len() > 1 && old != new;
            let own = is_hidden.then(|| figure.compare(from_ref(new), from_ref(old))).flatten();
            let seen = [means[1] / means[0]; 2];
            let interval = own.map_or(seen, |it| it.interval(ALPHA).into());
            Change {
                means,
                // In a plain mean, a large cell hides how much a small one varies.
                ratios: if figure.adds_up() { interval } else { seen },
                interval,
                extremes: alone.map_or([to.0 / from.1, to.1 / from.0], |ratio| [ratio; 2]),
                chance: alone.map_or(fisher((new.len(), new.len()), (0, old.len())), |_| SELDOM),
                trials: alone.map_or("every trial", |_| "many trials"),
                most: from.1.max(to.1),
                repeats: old.len().min(new.len()),
                is_same: old == new,
                words: format!("went from {before} to {after} at {name}"),
            }
        };
        self.before.iter().zip(&self.after).zip(&self.names).map(change).collect()
    }

    /// Before and after, by the same kind of mean. Each cell counts once, however many of its
    /// trials were calm.
    pub fn middles(&self, figure: &Figure) -> [f64; 2] {
        let is_plain = self.has_zeros() || figure.adds_up();
        let scaled = |value: &f64| if is_plain { *value } else { value.ln() };
        // Means of events are of the same cells, if some have them in both runs.
        let has_some = |cell: &Vec<f64>| cell.iter().any(|it| *it > 0.0);
        let in_both = self.before.iter().zip(&self.after).map(|(a, b)| has_some(a) && has_some(b));
        let all_count = !figure.is_of_events() || !in_both.clone().any(|it| it);
        [&self.before, &self.after]
            .map(|cells| {
                let cells = cells.iter().zip(in_both.clone()).filter(|it| all_count || it.1);
                let each = cells.map(|(cell, _)| mean_of(figure, cell.iter().map(scaled)));
                mean_of(figure, each)
            })
            .map(|middle| if is_plain { middle } else { middle.exp() })
    }

    /// The lowest and the highest ratio that is sure for one cell, and how these cells changed.
    pub fn by_cell(&self, figure: &Figure) -> ([f64; 2], [Option<String>; 2]) {
        // Every cell is one more chance to be wrong.
        let alpha = CELL_ALPHA / self.before.len() as f64;
        let changes = self.cells(figure);
        let cells = self.before.chunks(1).zip(self.after.chunks(1)).zip(&changes);
        let cells = cells.filter(|((old, new), _)| old[0].len().min(new[0].len()) >= 3);
        let intervals: Vec<_> = cells
            .filter_map(|((old, new), change)| {
                Some((figure.compare(new, old)?.interval(alpha), &change.words))
            })
            .collect();
        let [mut low, mut high] = extremes(intervals.iter().map(|(interval, _)| *interval));
        if matches!(figure, Figure::Latency { percentile: 95.0.., .. }) {
            low = parted(&changes, |it| it.extremes[1] < 1.0).map_or(1.0, |_| low);
            high = parted(&changes, |it| it.extremes[0] > 1.0).map_or(1.0, |_| high);
        }
        let lowest = intervals.iter().find(|(interval, _)| interval.1 == low);
        let highest = intervals.iter().find(|(interval, _)| interval.0 == high);
        ([low, high], [lowest, highest].map(|found| found.map(|(_, words)| words.to_string())))
    }
}

pub(super) fn sides(
    pairs: &[(&Group<'_>, &Group<'_>)],
    names: &Names,
    figure: &Figure,
) -> Option<Sides> {
    let has_it = |it: &Group<'_>| it.trials.iter().any(|trial| figure.applies_to(trial));
    let pairs = &Vec::from_iter(pairs.iter().copied().filter(|it| has_it(it.0) || has_it(it.1)));
    let values = |group: &Group<'_>| -> Vec<f64> {
        // A busy machine changes how many reads are stale, but it excuses none.
        let is_hidden =
            figure.is_of_promises() && group.trials.iter().all(|it| figure.of(it) == Some(0.0));
        let trials =
            if figure.counts_violations() || is_hidden { &group.all } else { &group.trials };
        figure.with_kind(trials.clone()).iter().filter_map(|trial| figure.of(trial)).collect()
    };
    // It may be the worst trials that lack a measure.
    let lacking = |group: &Group<'_>| {
        let lacks = group.all.iter().filter(|trial| !trial.cut && figure.of(trial).is_none());
        lacks.count() as f64 / group.all.len() as f64
    };
    // Cells without stale reads say nothing of how stale those of other cells are.
    let has_some = |group: &Group<'_>| values(group).iter().any(|value| *value > 0.0);
    let all_count =
        !figure.is_of_events() || !pairs.iter().any(|(old, new)| has_some(old) || has_some(new));
    let mut sides = Sides { flattered: Flattered::of(pairs, names, figure), ..Sides::default() };
    for (old, new) in pairs {
        let (mut before, mut after) = (values(old), values(new));
        if !all_count && has_some(old) && has_some(new) {
            // Nor do such trials.
            before.retain(|it| *it > 0.0);
            after.retain(|it| *it > 0.0);
        }
        sides.is_missing |= !before.is_empty() && after.is_empty()
            || new.trials.iter().any(|trial| figure.left_out(trial).is_some())
            || matches!(figure, Figure::Measure(_)) && lacking(new) > lacking(old);
        let mut both = old.trials.iter().chain(&new.trials);
        sides.is_cut |= both.any(|it| figure.left_out(it).is_some());
        if before.is_empty() && !after.is_empty() {
            sides.too_few = Some(format!("{} is unsure: {NOT_BEFORE}", figure.title()));
        }
        let few = figure.too_few(&old.trials).or_else(|| figure.too_few(&new.trials));
        if let Some(few) = few.or_else(|| figure.waited(&new.all)) {
            sides.too_few = Some(format!("{} is unsure: some cell had {few}", figure.title()));
        }
        if (figure.untimed(&old.trials) - figure.untimed(&new.trials)).abs() > 0.05 {
            sides.too_few = Some(format!("{} is unsure: {UNTIMED}", figure.title()));
        }
        if is_hidden(figure, new) {
            sides.too_few = Some(format!("{} is unsure: {HIDDEN}", figure.title()));
        }
        if is_diluted(figure, old, new) {
            sides.too_few = Some(format!("{} is unsure: {DILUTED}", figure.title()));
        }
        if let Some(why) = hides_violations(figure, new) {
            sides.too_few = Some(format!("{} is unsure: {why}", figure.title()));
        }
        let did_less = other_work(figure, old, new).is_some_and(|(least, _)| least < 0.9);
        if did_less || !has_some(old) && did_more(figure, old, new) {
            sides.too_few = Some(format!("{} is unsure: {OTHER_WORK}", figure.title()));
        }
        if !before.is_empty() && !after.is_empty() && (has_some(old) || has_some(new) || all_count)
        {
            sides.names.push(format!("{}, {}", names.line(new.cell), names.load(new.cell)));
            sides.is_new |= figure.counts_violations()
                && !has_some(old)
                && has_some(new)
                && !did_more(figure, old, new);
            sides.before.push(before);
            sides.after.push(after);
        }
    }
    if let Some(had) = pairs.iter().find_map(|(like, _)| untested(figure, pairs, like.cell)) {
        sides.too_few = Some(format!("{} is unsure: a run had {had}", figure.title()));
    }
    (!sides.before.is_empty()).then_some(sides)
}

/// No choice vouches for another one, and no trial without a fault for those with it.
fn untested(figure: &Figure, pairs: &[(&Group<'_>, &Group<'_>)], like: &Cell) -> Option<String> {
    let is_alike =
        |it: &Cell| same_choice(it, like) && it.labels.get("faults") == like.labels.get("faults");
    let alike = pairs.iter().filter(|(old, _)| is_alike(old.cell));
    let (old, new): (Vec<_>, Vec<_>) = alike.map(|(a, b)| (&a.all[..], &b.all[..])).unzip();
    figure.untested(&old.concat()).or_else(|| figure.untested(&new.concat()))
}

fn hides_violations(figure: &Figure, cell: &Group<'_>) -> Option<&'static str> {
    match *figure {
        Figure::Measure(LOST_WRITES) => {
            cell.all.iter().any(|it| it.judged.hidden.is_some()).then_some(COVERED)
        }
        Figure::Measure(STALE_READS_SHARE) => is_stale_only_in_warm_up(&cell.all).then_some(EARLY),
        _ => None,
    }
}

fn is_hidden(figure: &Figure, cell: &Group<'_>) -> bool {
    let may_have_some = |it: &&_| figure.is_share() && most_in_time(figure, it) > Some(0.0);
    figure.is_hidden_in(&cell.trials) || cell.trials.iter().any(may_have_some)
}

/// How many times the work the later run did, at least and at most, if that may be why less went
/// wrong in one of them.
fn other_work(figure: &Figure, old: &Group<'_>, new: &Group<'_>) -> Option<(f64, f64)> {
    let times = |of: fn(&Trial) -> f64| {
        mean(new.all.iter().map(|it| of(it))) / mean(old.all.iter().map(|it| of(it)))
    };
    let measured = match old.cell.mode.is_closed() && !figure.is_rare() {
        true => times(|it| achieved(it) * it.measured_s),
        false => times(|it| it.measured_s),
    };
    // Promises are judged in the warm-up too, but faults come only afterwards.
    let judged = times(|it| it.judged.operations.map_or(f64::NAN, |it| it as f64));
    let judged = if figure.counts_violations() { judged } else { measured };
    let (least, most) = (measured.min(judged), measured.max(judged));
    let repeats = new.all.len() as f64 / old.all.len() as f64;
    let [before, after] = [old, new].map(|it| figure.events(&it.all));
    // None at all says little of a run that would have had only a few at the rate of the other.
    let misses = |count: f64, share: f64| share < 0.5 && count * share < 10.0;
    match (before > 0.0, after > 0.0) {
        (true, true) => figure.counts_violations().then_some((least, most)),
        (true, false) => misses(before, least * repeats).then_some((least * repeats, 1.0)),
        (false, true) => misses(after, 1.0 / (most * repeats)).then_some((1.0, most * repeats)),
        (false, false) => None,
    }
}

/// Whether the runs differ in length, which may change any figure. For broken promises see
/// [`other_work`].
pub(super) fn is_diluted(figure: &Figure, old: &Group<'_>, new: &Group<'_>) -> bool {
    let length_s = |it: &Group<'_>| it.all.iter().find(|it| !it.cut).map(|it| it.measured_s);
    let lengths = length_s(old).zip(length_s(new));
    !figure.counts_violations()
        && old.all.iter().chain(&new.all).any(|it| figure.of(it) > Some(0.0))
        && lengths.is_some_and(|(old, new)| !(0.9..=1.1).contains(&(new / old)))
}

fn did_more(figure: &Figure, old: &Group<'_>, new: &Group<'_>) -> bool {
    other_work(figure, old, new).is_some_and(|(_, most)| most > 1.1)
}

/// Why the earlier run may only seem to have been better.
fn flattered(figure: &Figure, old: &Group<'_>, new: &Group<'_>) -> Option<&'static str> {
    // A broken promise is no price to pay for serving more.
    let gains = gains_by_failures(figure, old.cell.mode.is_closed()) && !figure.is_of_promises();
    let has_fallen = |share: Figure, by: f64| {
        let of = |it: &Group<'_>| mean(it.trials.iter().map(|it| share.of(it).unwrap_or(0.0)));
        gains && of(old) > of(new) + by
    };
    if is_hidden(figure, old) {
        Some(HIDDEN)
    } else if is_diluted(figure, old, new) {
        Some(DILUTED)
    } else if old.trials.iter().any(|it| figure.left_out(it).is_some()) {
        Some("the earlier run lacks its longest times; watch them to their end")
    } else if did_more(figure, old, new) {
        Some(OTHER_WORK)
    } else if matches!(figure, Figure::Latency { .. }) && has_fallen(Figure::Outage, MOST_OUTAGE) {
        Some("the earlier run stalled more, which a closed loop hides")
    } else {
        has_fallen(figure.failures().unwrap_or(Figure::FailedOfKind), figure.most_failed())
            .then_some("more failed in the earlier run, which can make it look better")
    }
}
