//! Two runs side by side: two commits, two machines, or one build twice. `gate` makes the two from
//! one interleaved run.
//!
//! Only cells that both runs have are compared, all of them together: a ratio is the mean over the
//! cells, so a run with more of the slow ones does not look slower. The rules are those of an
//! answer: the trial is the unit, and what chance may have made is no difference.

pub(crate) mod gate;
pub(crate) mod guard;
pub(crate) mod setup;
mod sides;
mod terms;
#[cfg(test)]
mod tests;
pub(crate) mod trust;

pub use gate::{Split, difference_within};
pub use guard::Guard;
pub use setup::note_settings;
pub use trust::difference;

use crate::collect::distinct;
use crate::metric::recorded::NOT_FOUND_SHARE;
use crate::metric::{self, Metric};
use crate::number;
use crate::record::{Cell, Run, SIMULATION, Trial, Value, kinds_of};
use crate::text::{Align, Column, TextTable, wrap};
use crate::tidy::cells::{self, Group, Names, groups};
use crate::verdict::capacity::Capacity;
use crate::verdict::{Question, Reason, Sample, holm_at, search_advice};
use quorate_checks::statistics::{ALPHA, Comparison, fisher};
use serde::Serialize;
use sides::{Change, End, Pair, Sides};
use terms::Terms;
use trust::asked;

/// An interval that reaches beyond this ratio does not say that two figures are alike.
const NEAR: f64 = 1.25;

/// A cell so far outside the interval of the mean is shown.
const APART: f64 = 1.1;

/// How often equal runs may seem to differ in some cell.
const CELL_ALPHA: f64 = 0.01;

const PLAIN_MEANS: &str =
    "Shares, violations, waiting times and values that include 0 have an arithmetic mean.";

/// The earlier run alone, the later one alone, and both.
const SIDES: [(bool, bool); 3] = [(true, false), (false, true), (true, true)];

/// A figure of both runs.
#[derive(Clone, Debug, Serialize)]
pub struct Line {
    pub figure: String,
    /// The geometric mean over the cells of that of their trials, so that the ratio is one of these
    /// numbers by the other. The plain mean of what adds up, and where some value is 0.
    pub before: f64,
    pub after: f64,
    /// After by before, with its interval. None where chance cannot be told.
    pub ratio: Option<f64>,
    pub low: f64,
    pub high: f64,
    #[serde(skip)]
    metric: Metric,
    #[serde(skip)]
    pairs: Vec<Pair>,
    /// Of the measured values.
    #[serde(skip)]
    sides: Sides,
    /// The significance level after Holm's correction.
    #[serde(skip)]
    level: f64,
    /// Of the highest rates: the widest ratios that any choice allows.
    #[serde(skip)]
    bracket: Option<Result<[f64; 2], Reason>>,
    /// More than chance.
    pub is_real: bool,
    /// Some cell had no violation at all before, and has one now.
    pub is_new: bool,
    /// Some cell had this figure before, and lacks it now, or in more of its trials.
    pub is_missing: bool,
    /// One of the runs lacks its longest times.
    pub is_cut: bool,
    /// The lowest and the highest ratio that is sure for one cell, of three trials at least.
    pub by_cell: [f64; 2],
    /// How these two cells changed, where they are known.
    pub cell_words: [Option<String>; 2],
    /// Of the highest rates. Its interval reaches from rates that were kept to some that were not.
    pub is_capacity: bool,
    #[serde(skip)]
    shown: [String; 2],
    /// What would narrow the bounds of a search.
    #[serde(skip)]
    advice: Option<&'static str>,
}

/// What a comparison of two runs says.
#[derive(Clone, Debug, Serialize)]
pub struct Difference {
    pub cells: usize,
    /// Cells of the earlier run that the later one lacks.
    pub missing: usize,
    /// Cells that lack a calm trial in the earlier run alone, in the later one alone, and in both.
    pub disturbed: [usize; 3],
    pub lines: Vec<Line>,
    /// Circumstances that differ.
    pub notes: Vec<String>,
    #[serde(flatten)]
    trust: trust::Trust,
}

/// Where a cell has calm trials, only these count.
fn of_calm_trials(
    [before, after]: [&Run; 2],
    guards: &[Guard],
    terms: Terms,
) -> Result<Difference, String> {
    let (old, new) = (groups(&before.trials), groups(&after.trials));
    let same = |old: &Group<'_>| new.iter().find(|new| terms.key(old.cell) == terms.key(new.cell));
    let mut pairs: Vec<_> = old.iter().filter_map(|old| Some((old, same(old)?))).collect();
    let highest = highest_rate([(before, &old), (after, &new)], terms);
    // A search overloads on purpose, and its latencies there say nothing.
    let is_search = highest.is_some() && (before.info.searched || after.info.searched);
    pairs.retain(|it| {
        !is_search || before.info.sustains(&it.0.all) && after.info.sustains(&it.1.all)
    });
    // Two searches need not have tried the same rate.
    if pairs.is_empty() && highest.is_none() {
        return Err(what_differs(&old, &new));
    }
    let figures = [figures(&before.trials, &after.trials), asked(after)].concat();
    let guarded = guards.iter().flat_map(|it| [Some(it.metric.clone()), it.metric.failures()]);
    let guarded = guarded.flatten().filter(|figure| *figure != Metric::rate() || highest.is_none());
    let names = Names::of(&after.trials);
    let line =
        |figure: Metric| Line::of(sides::pairs(&pairs, &names, &figure), figure, terms.share);
    let mut lines =
        Vec::from_iter(distinct(figures.into_iter().chain(guarded)).into_iter().filter_map(line));
    let ps =
        Vec::from_iter(lines.iter().map(|it| it.sides.test.as_ref().map_or(1.0, Comparison::p)));
    for (line, (is_real, level)) in lines.iter_mut().zip(holm_at(&ps, terms.share)) {
        (line.is_real, line.level) = (is_real, level);
        if let Some(test) = &line.sides.test {
            (line.low, line.high) = test.interval(level);
        }
        line.allow_for_brackets();
        line.mark_unfinished();
        line.mark_failures();
    }
    let each = || pairs.iter().map(|(old, new)| (old.is_disturbed(), new.is_disturbed()));
    let disturbed = SIDES.map(|which| each().filter(|it| *it == which).count());
    let mut notes = if terms.is_interleaved { Vec::new() } else { notes(before, after) };
    for reason in distinct(lines.iter().filter_map(Line::caveat)) {
        let affected = lines.iter().filter(|it| it.caveat() == Some(reason));
        notes.push(format!(
            "{}: {reason}",
            Vec::from_iter(affected.map(|it| &it.figure[..])).join(", ")
        ));
    }
    if pairs.len() > 1 {
        let mean = format!("each value is a geometric mean over the {} cells", pairs.len());
        notes.insert(0, format!("{mean}, or those that have it. {PLAIN_MEANS}"));
    }
    let [earlier, later] = [&old, &new].map(|it| it.iter().map(|it| it.disturbed).sum::<usize>());
    if earlier + later > 0 {
        let unfair = "; some cells have no calm one, so times and CPU may differ for that alone";
        let unfair = if disturbed == [0; 3] { "" } else { unfair };
        notes.insert(0, format!("disturbed trials: {earlier} before, {later} after{unfair}"));
    }
    let (cells, missing, trust) = (pairs.len(), old.len() - pairs.len(), Default::default());
    notes.splice(0..0, is_search.then(|| sustained(&pairs)));
    for (run, all) in [("later", old.len()), ("earlier", new.len())] {
        let lacks = |count| format!("the {run} run lacks {count} of {all} cells: not compared");
        notes.splice(0..0, (all > pairs.len() && !is_search).then(|| lacks(all - pairs.len())));
    }
    let lines = highest.into_iter().chain(lines).collect();
    Ok(Difference { cells, trust, missing, disturbed, lines, notes })
}

/// Says where two searches are compared.
fn sustained(pairs: &[(&Group<'_>, &Group<'_>)]) -> String {
    let loads = distinct(pairs.iter().map(|it| cells::load_name(it.0.cell.mode)));
    match loads.is_empty() {
        true => "no rate was sustained by both, so only the capacity is compared".into(),
        false => {
            format!("other metrics are of the rates that both sustained: {}", loads.join(", "))
        }
    }
}

/// The highest rates that were kept, if both runs ask for that, and have the same choices.
fn highest_rate(runs: [(&Run, &[Group<'_>]); 2], terms: Terms) -> Option<Line> {
    let key = |cell: &Cell| terms.key(cell).at_any_rate();
    let choices = distinct(runs[0].1.iter().map(|group| key(group.cell)));
    let both = choices.iter().map(|choice| {
        let [old, new] = runs.map(|(run, groups)| {
            Some(Capacity::of(&run.info, groups, |it| key(it) == *choice)?.with_share(terms.share))
        });
        old.zip(new)
    });
    let both: Vec<_> = both.collect::<Option<_>>()?;
    let mean = |value: fn(&Capacity<'_>, &Capacity<'_>) -> f64| {
        let sum: f64 = both.iter().map(|(old, new)| value(old, new).ln()).sum();
        (sum / both.len() as f64).exp()
    };
    let (before, after) = (mean(|old, _| old.surely_kept), mean(|_, new| new.surely_kept));
    let (low, high) = (mean(|old, new| new.by(old).0), mean(|old, new| new.by(old).1));
    let each = || both.iter().map(|(old, new)| new.by(old));
    let pairs = runs[0].1.iter().flat_map(|old| runs[1].1.iter().map(move |new| (old, new)));
    let mut pairs = pairs.filter(|(old, new)| key(old.cell) == key(new.cell));
    // No choice is shown to be good by the others.
    let alone = each().fold([low, high], |[low, high], it| [low.min(it.0), high.max(it.1)]);
    let is_diluted = pairs.any(|(old, new)| sides::is_diluted(&Metric::rate(), old, new));
    Some(Line {
        figure: Metric::rate().title(),
        before,
        after,
        ratio: (before > 0.0).then_some(after / before),
        low,
        high,
        metric: Metric::rate(),
        pairs: Vec::new(),
        sides: Sides::default(),
        level: ALPHA,
        bracket: Some(if is_diluted { Err(Reason::UnequalWork) } else { Ok(alone) }),
        is_capacity: true,
        advice: runs.iter().filter_map(|it| search_advice(it.0)).max(),
        is_real: !(low..=high).contains(&1.0),
        is_new: false,
        is_missing: false,
        is_cut: false,
        by_cell: extremes(each()),
        cell_words: [None, None],
        shown: <[_; 2]>::from(both.iter().map(|it| (it.0.bounds(), it.1.bounds())).unzip())
            .map(|it: Vec<Value>| mean_capacity(&it)),
    })
}

/// The lowest and the highest ratio that one of these intervals makes sure.
fn extremes(intervals: impl Iterator<Item = (f64, f64)>) -> [f64; 2] {
    intervals.fold([1.0; 2], |[low, high], it| [low.min(it.1), high.max(it.0)])
}

/// The geometric means of the bounds of several capacities, as text.
fn mean_capacity(all: &[Value]) -> String {
    let mean = |end: fn(Value) -> Option<f64>| {
        let logs: Option<Vec<f64>> = all.iter().map(|it| Some(end(*it)?.ln())).collect();
        Some(number::mean(&logs?).exp())
    };
    let value = match (mean(Value::low), mean(|it| Some(it.ends()?.1))) {
        (Some(low), Some(high)) => Value::Bounds { low, high },
        (low, _) => low.map_or(Value::NotMeasured, |at_least| Value::Censored { at_least }),
    };
    let metric = Metric::capacity();
    metric.combine(&[value]).map_or("unknown".into(), |it| metric.in_sentence(&it))
}

/// The coordinate that keeps the runs apart.
fn what_differs(old: &[Group<'_>], new: &[Group<'_>]) -> String {
    let value = |cell: &Cell, name: &str| match name {
        "workload" => cell.workload.clone(),
        "load" => cells::load_name(cell.mode),
        "n" => cell.n.to_string(),
        "quorum" => format!("R={} W={}", cell.r, cell.w),
        _ => format!("{:?}", cell.labels),
    };
    let all = |groups: &[Group<'_>], name: &str| {
        distinct(groups.iter().map(|group| value(group.cell, name)))
    };
    let names = ["workload", "load", "n", "quorum", "labels"];
    let apart = names.into_iter().find_map(|name| {
        let (old, new) = (all(old, name), all(new, name));
        let differ = !old.iter().any(|it| new.contains(it));
        differ.then(|| format!("{name} is {} there and {} here", old.join(", "), new.join(", ")))
    });
    let apart = apart.unwrap_or_else(|| "their matrices have no cell in common".to_string());
    format!("these runs cannot be compared: {apart}; allowed: runs with the same cells")
}

/// What both runs may have. In an open loop the rate is given, so it says nothing.
fn figures(before: &[Trial], after: &[Trial]) -> Vec<Metric> {
    let all: Vec<&Trial> = before.iter().chain(after).collect();
    let latency = |kind: &String| [50.0, 99.0].map(|percentile| Metric::latency(kind, percentile));
    let mut figures: Vec<Metric> = kinds_of(&all).iter().flat_map(latency).collect();
    if all.iter().any(|trial| trial.cell.mode.is_closed()) {
        figures.push(Metric::rate());
    }
    figures.extend([
        Metric::cpu(),
        Metric::memory(),
        Metric::failed(),
        Metric::failed_of_worst_kind(),
    ]);
    let rare = [Metric::stalls(), Metric::from(NOT_FOUND_SHARE)];
    let rare = kinds_of(&all).into_iter().map(|it| Metric::failed_of(&it)).chain(rare);
    figures.extend(rare.filter(|it| all.iter().any(|trial| it.of(trial) > Some(0.0))));
    figures.extend(metric::measured(&all));
    figures
}

/// How the programs of two runs differ, as far as both have recorded that.
pub fn other_code(before: &crate::record::RunInfo, after: &crate::record::RunInfo) -> Vec<String> {
    let pairs = [
        ("strategies", before.strategy_crate(), after.strategy_crate()),
        ("binary", before.short_hash(), after.short_hash()),
    ];
    let note = |(name, old, new): (&str, Option<&str>, Option<&str>)| {
        (old? != new?).then_some(format!("{name}: {} before, {} after", old?, new?))
    };
    pairs.into_iter().filter_map(note).collect()
}

fn notes(before: &Run, after: &Run) -> Vec<String> {
    let (old, new) = (&before.info.provenance, &after.info.provenance);
    let cores = [old, new].map(|it| it.cores.to_string());
    let pairs = [
        ("commit", &old.commit, &new.commit),
        ("profile", &old.profile, &new.profile),
        ("processor", &old.cpu, &new.cpu),
        ("cores", &cores[0], &cores[1]),
        ("file system", &old.file_system, &new.file_system),
        ("durability", &old.durability, &new.durability),
        ("compiler", &old.compiler, &new.compiler),
    ];
    let differ = pairs.into_iter().filter(|(_, old, new)| old != new);
    let mut notes: Vec<String> =
        differ.map(|(name, old, new)| format!("{name}: {old} before, {new} after")).collect();
    notes.extend(other_code(&before.info, &after.info));
    // Another build may have other defaults.
    let (was, is) = (&before.info.setup, &after.info.setup);
    if old.commit != new.commit && was != is {
        notes.extend([format!("another setup. Before: {was}"), format!("After: {is}")]);
    }
    if [before, after].iter().all(|it| it.info.backend == SIMULATION) {
        return notes;
    }
    let trips = [before, after].map(|run| {
        let all = run.trials.iter().filter_map(|it| it.machine?.round_trip_us);
        crate::number::median(&Vec::from_iter(all))
    });
    if let [Some(old), Some(new)] = trips {
        notes.push(format!("a round trip on the machine: {old:.0} µs before, {new:.0} after"));
    }
    notes.push(
        "the intervals do not cover what the machine did between the two runs, and that can be \
         more than a change does, even within a minute: to be sure, make the change an axis of \
         one experiment (for builds, `binary`), where trials take turns"
            .to_string(),
    );
    notes
}

fn ratio(ratio: f64) -> String {
    let digits = if (5e-5..0.01).contains(&ratio) { 4 } else { 2 };
    if ratio < 1e6 { format!("{ratio:.digits$}") } else { "∞".to_string() }
}

impl Difference {
    /// As text for a terminal of `width` columns.
    pub fn text(&self, width: usize) -> String {
        let mut table = TextTable::new(vec![
            Column::headed("metric", Align::Left),
            Column::headed("before", Align::Right),
            Column::headed("after", Align::Right),
            Column::headed("ratio", Align::Right),
            Column::headed("interval", Align::Left),
            Column::headed("", Align::Left),
        ]);
        let mut cells = Vec::new();
        for line in &self.lines {
            let known = line.ratio.filter(|_| !line.is_cut);
            let ratio = known.map_or(number::NONE.to_string(), ratio);
            let interval = match known {
                Some(_) if !line.is_capacity && line.low <= 0.0 && line.high.is_infinite() => {
                    line.metric.too_few().to_string()
                }
                Some(_) => format!("{}–{}", self::ratio(line.low), self::ratio(line.high)),
                None => String::new(),
            };
            let [before, after] = line.shown.clone();
            let [low, high] = line.by_cell;
            let apart =
                [(low, low * APART < line.low.min(1.0)), (high, high > line.high.max(1.0) * APART)];
            let mut verdict = line.verdict();
            let more = line.sides.parted(|it| it.extremes[0] > 1.0).map(|it| ("more", it));
            let less = line.sides.parted(|it| it.extremes[1] < 1.0).map(|it| ("less", it));
            if let Some((word, cell)) =
                more.or(less).filter(|_| line.sides.has_zeros && !line.is_new)
            {
                verdict = format!("significantly {word} in one cell");
                cells.push(format!("{} {}", line.figure, cell.words));
            } else if let Some(cell) = line.worst_cell().filter(|_| !apart[1].1) {
                cells.push(format!("{} {}, which needs more `repeats`", line.figure, cell.words));
            }
            for ((ratio, _), words) in apart.iter().zip(&line.cell_words).filter(|it| it.0.1) {
                let by = number::difference(ratio - 1.0);
                verdict += &format!("; at least {by} in one cell");
                cells.extend(words.as_ref().map(|it| format!("{} {it}", line.figure)));
            }
            let verdict = line.verdict_on_missing_values().map_or(verdict, String::from);
            let name =
                if line.is_capacity { Metric::capacity().title() } else { line.figure.clone() };
            table.row(vec![name, before, after, ratio, interval, verdict]);
        }
        let mut text = self.trust.warning(width) + &table.render(width);
        text.push('\n');
        for note in cells.iter().chain(&self.notes) {
            text.push_str(&wrap(note, 0, 2, width));
        }
        text
    }
}

impl Line {
    /// None unless some cell has the metric in both runs.
    fn of(pairs: Vec<Pair>, metric: Metric, share: f64) -> Option<Line> {
        let sides = Sides::of(&metric, &pairs, [|it| it.value; 2], share);
        let has_failed = |it: &Pair| it.among_failures(0) + it.among_failures(1) > 0;
        (!sides.cells.is_empty() || pairs.iter().any(has_failed)).then_some(())?;
        let (by_cell, cell_words) = sides.by_cell(&metric);
        let lacks = |it: &Pair, run: usize| it.samples[run].untested == Some(Reason::NotMeasured);
        Some(Line {
            figure: metric.title(),
            before: sides.means[0],
            after: sides.means[1],
            ratio: sides.test.as_ref().map(Comparison::ratio),
            low: f64::NAN,
            high: f64::NAN,
            level: ALPHA,
            bracket: None,
            is_real: false,
            is_new: sides.is_new(&metric),
            is_missing: pairs.iter().any(|it| it.is_cut(1) || lacks(it, 1) && !lacks(it, 0)),
            is_cut: pairs.iter().any(|it| it.is_cut(0) || it.is_cut(1)),
            by_cell,
            cell_words,
            is_capacity: false,
            advice: None,
            shown: sides.means.map(|value| metric.show(value)),
            metric,
            pairs,
            sides,
        })
    }

    /// Where trials have measured only bounds, shows these, and covers all that they allow.
    fn allow_for_brackets(&mut self) {
        if !self.pairs.iter().flat_map(|it| &it.samples).any(Sample::is_bracketed) {
            return;
        }
        let ends: [End; 2] = [|it| it.low, |it| it.high];
        let [least, most] = [[ends[1], ends[0]], ends]
            .map(|it| Sides::of(&self.metric, &self.pairs, it, self.sides.share));
        let interval = |of: &Sides| Some(of.test.as_ref()?.interval(self.level));
        (self.low, self.high) =
            (interval(&least).map_or(0.0, |it| it.0), interval(&most).map_or(f64::MAX, |it| it.1));
        self.is_real &= !(self.low..=self.high).contains(&1.0);
        self.by_cell = [most.by_cell(&self.metric).0[0], least.by_cell(&self.metric).0[1]];
        let bounds = [(most.means[0], least.means[0]), (least.means[1], most.means[1])];
        self.shown = bounds.map(|it| self.metric.span(it) + &self.metric.suffix(it.1));
    }

    /// A run that lacks its longest times has only a lower bound.
    fn mark_unfinished(&mut self) {
        for run in (0..2).filter(|run| self.pairs.iter().any(|it| it.is_cut(*run))) {
            self.shown[run] = match self.sides.means[run] {
                0.0 => "unfinished".to_string(),
                least => format!("at least {}", self.metric.show(least)),
            };
        }
    }

    /// Where a latency is among failures in some trials, its cell has no part in the ratio.
    fn mark_failures(&mut self) {
        for run in 0..2 {
            let values = self.pairs.iter().flat_map(|it| it.samples[run].each(|it| it.value));
            let values = Vec::from_iter(values);
            match self.pairs.iter().map(|it| it.among_failures(run)).sum::<usize>() {
                0 if self.sides.cells.is_empty() => {
                    let median = number::median(&values);
                    self.shown[run] = median.map_or(number::NONE.into(), |it| self.metric.show(it));
                }
                0 => {}
                count => self.shown[run] = format!("among failures in {count} of {}", values.len()),
            }
        }
    }

    /// A cell in which significantly more later trials have the latency among failures.
    fn failing_cell(&self) -> Option<&Pair> {
        let level = ALPHA * self.sides.share / self.pairs.len() as f64;
        let counts = |it: &Pair, run: usize| (it.among_failures(run), it.samples[run].bounds.len());
        self.pairs.iter().find(|it| fisher(counts(it, 1), counts(it, 0)) <= level * 1.001)
    }

    /// What stands for the verdict, if some trials have only a lower bound.
    fn verdict_on_missing_values(&self) -> Option<&'static str> {
        let is_longer = self.is_real && self.after > self.before;
        match self.is_cut {
            _ if self.failing_cell().is_some() => Some("worse: more operations fail"),
            true if is_longer && !self.pairs.iter().any(|it| it.is_cut(0)) => {
                Some("longer, and some did not end")
            }
            true => Some("cannot tell: times are missing"),
            false => None,
        }
    }

    /// Why the measured values may mislead.
    fn caveat(&self) -> Option<Reason> {
        let mut runs = self.pairs.iter().flat_map(|it| it.samples.iter().zip(it.biases));
        runs.find_map(|(sample, bias)| bias.or(sample.untested).or(sample.censoring(|it| it.high)))
    }

    /// One of several cells that has doubled in every trial, and is far from the mean of all.
    fn worst_cell(&self) -> Option<&Change> {
        let least = (NEAR * self.ratio.filter(|_| self.sides.cells.len() > 1)?).max(2.0);
        let far = self.sides.cells.iter().filter(|cell| cell.extremes[0] > least);
        far.max_by(|a, b| a.extremes[0].total_cmp(&b.extremes[0]))
    }

    fn verdict(&self) -> String {
        match self.ratio {
            _ if self.is_new => "new in a cell that had none".to_string(),
            _ if self.is_missing => "missing in some later trials".to_string(),
            None if self.is_capacity => "a choice kept no rate before".to_string(),
            Some(_) if self.is_capacity && !self.is_real && self.before != self.after => {
                "cannot tell".to_string()
            }
            None if self.before == self.after => "equal".to_string(),
            None => "cannot tell".to_string(),
            Some(_) if !self.is_real && self.high.max(1.0 / self.low) > NEAR => {
                "cannot tell".into()
            }
            Some(_) if !self.is_real => "no difference seen".to_string(),
            Some(ratio) => number::difference(ratio - 1.0),
        }
    }
}
