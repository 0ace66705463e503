//! Two runs side by side: two commits, two machines, or one build twice.
//!
//! Only cells that both runs have are compared, all of them together: a ratio is the mean over the
//! cells, so a run with more of the slow ones does not look slower. The rules are those of an
//! answer: the trial is the unit, and what chance may have made is no difference.

mod guard;
mod sides;
mod trust;

pub use guard::Guard;
pub use trust::difference;

use super::answer::{ALPHA, Comparison, Figure, Reason, holm};
use super::capacity::Capacity;
use super::group::{Group, Names, distinct, groups, kinds_of};
use super::number;
use super::reader::Run;
use super::text::{Align, Column, TextTable, wrap};
use super::trial::{Cell, Trial};
use super::{ReportError, files};
use crate::answer::simulates;
use crate::trial::SIMULATION;
use serde::Serialize;
use serde_json::Value;
use sides::{Change, Pair, Sides};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use trust::asked;

/// An interval that reaches beyond this ratio does not say that two figures are alike.
const NEAR: f64 = 1.25;

/// A cell so far outside the interval of the mean is shown.
const APART: f64 = 1.1;

/// How often equal runs may seem to differ in some cell.
const CELL_ALPHA: f64 = 0.01;

/// With this note no guard passes.
const NOT_SIMULATED: &str = "settings of engines, threads or connections differ, which are not \
                             simulated: compare them with `backend: processes`";

/// Nor with this one.
const ONE_RING: &str = "who owns which key differs, and each run has one ring, whose luck no \
                        interval covers: give both `draw_rings: true`";

/// How the settings begin that change who owns the popular keys.
const PLACING: [&str; 9] = [
    "cluster.nodes",
    "cluster.data_centers",
    "cluster.replication.n",
    "records",
    "workload.key_prefix",
    "workload.insert_order",
    "workload.key_size",
    "workload.zero_padding",
    "workload.first_record",
];

const PLAIN_MEANS: &str = "the plain mean of shares, of broken promises, of times of detection, \
                           gossip and moves, and where some value is 0";

const THIS_RING: &str = "a run has only one ring, and another may give another difference: \
                         `draw_rings: true` in both tells";

const OTHER_ROUNDS: &str = "gossip rounds have different lengths in the two runs";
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
    metric: Figure,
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
fn of_calm_trials(before: &Run, after: &Run, guards: &[Guard]) -> Result<Difference, String> {
    let (old, new) = (groups(&before.trials), groups(&after.trials));
    let same = |old: &Group<'_>| new.iter().find(|new| is_same(old.cell, new.cell));
    let pairs: Vec<_> = old.iter().filter_map(|old| Some((old, same(old)?))).collect();
    if pairs.is_empty() {
        return Err(what_differs(&old, &new));
    }
    let figures = [figures(&before.trials, &after.trials), asked(after)].concat();
    let highest = highest_rate([(before, &old), (after, &new)]);
    let guarded = guards.iter().flat_map(|it| [Some(it.figure.clone()), it.figure.failures()]);
    let guarded = guarded.flatten().filter(|figure| *figure != Figure::Rate || highest.is_none());
    let names = Names::of(&after.trials);
    let line = |figure: Figure| Line::of(sides::pairs(&pairs, &names, &figure), figure);
    let mut lines =
        Vec::from_iter(distinct(figures.into_iter().chain(guarded)).into_iter().filter_map(line));
    let ps =
        Vec::from_iter(lines.iter().map(|it| it.sides.test.as_ref().map_or(1.0, Comparison::p)));
    for (line, (is_real, level)) in lines.iter_mut().zip(holm(&ps)) {
        (line.is_real, line.level) = (is_real, level);
        if let Some(test) = &line.sides.test {
            (line.low, line.high) = test.interval(level);
        }
    }
    let each = || pairs.iter().map(|(old, new)| (old.is_disturbed(), new.is_disturbed()));
    let disturbed = SIDES.map(|which| each().filter(|it| *it == which).count());
    let mut notes = notes(before, after);
    for reason in distinct(lines.iter().filter_map(Line::caveat)) {
        let affected = lines.iter().filter(|it| it.caveat() == Some(reason));
        notes.push(format!(
            "{}: {reason}",
            Vec::from_iter(affected.map(|it| &it.figure[..])).join(", ")
        ));
    }
    if pairs.len() > 1 {
        let mean = format!("the geometric mean over those of the {} cells", pairs.len());
        notes.insert(0, format!("a figure is {mean} that have it; {PLAIN_MEANS}"));
    }
    let [earlier, later] = [&old, &new].map(|it| it.iter().map(|it| it.disturbed).sum::<usize>());
    if earlier + later > 0 {
        let unfair = "; some cells have no calm one, so times and CPU may differ for that alone";
        let unfair = if disturbed == [0; 3] { "" } else { unfair };
        notes.insert(0, format!("disturbed trials: {earlier} before, {later} after{unfair}"));
    }
    let (cells, missing, trust) = (pairs.len(), old.len() - pairs.len(), Default::default());
    for (run, all) in [("later", old.len()), ("earlier", new.len())] {
        let lacks = |count| format!("the {run} run lacks {count} of {all} cells: not compared");
        notes.splice(0..0, (all > pairs.len()).then(|| lacks(all - pairs.len())));
    }
    let lines = highest.into_iter().chain(lines).collect();
    Ok(Difference { cells, trust, missing, disturbed, lines, notes })
}

/// The highest rates that were kept, if both runs ask for that, and have the same choices.
fn highest_rate(runs: [(&Run, &[Group<'_>]); 2]) -> Option<Line> {
    let choices = distinct(runs[0].1.iter().map(|group| group.cell.at_any_rate()));
    let both = choices.iter().map(|choice| {
        let [old, new] = runs.map(|(run, groups)| Capacity::of(&run.info, groups, choice));
        old.zip(new)
    });
    let both: Vec<_> = both.collect::<Option<_>>()?;
    let mean = |value: fn(&Capacity<'_>, &Capacity<'_>) -> f64| {
        let sum: f64 = both.iter().map(|(old, new)| value(old, new).ln()).sum();
        (sum / both.len() as f64).exp()
    };
    let (before, after) = (mean(|old, _| old.kept), mean(|_, new| new.kept));
    let (low, high) = (mean(|old, new| new.by(old).0), mean(|old, new| new.by(old).1));
    let each = || both.iter().map(|(old, new)| new.by(old));
    let pairs = runs[0].1.iter().flat_map(|old| runs[1].1.iter().map(move |new| (old, new)));
    let mut pairs = pairs.filter(|(old, new)| old.cell.at_any_rate() == new.cell.at_any_rate());
    // No choice is shown to be good by the others.
    let alone = each().fold([low, high], |[low, high], it| [low.min(it.0), high.max(it.1)]);
    let is_diluted = pairs.any(|(old, new)| sides::is_diluted(&Figure::Rate, old, new));
    Some(Line {
        figure: Figure::Rate.title(),
        before,
        after,
        ratio: (before > 0.0).then_some(after / before),
        low,
        high,
        metric: Figure::Rate,
        pairs: Vec::new(),
        sides: Sides::default(),
        level: ALPHA,
        bracket: Some(if is_diluted { Err(Reason::UnequalWork) } else { Ok(alone) }),
        is_capacity: true,
        is_real: !(low..=high).contains(&1.0),
        is_new: false,
        is_missing: false,
        is_cut: false,
        by_cell: extremes(each()),
        cell_words: [None, None],
        shown: [before, after].map(|rate| Figure::Rate.show(rate)),
    })
}

/// The lowest and the highest ratio that one of these intervals makes sure.
fn extremes(intervals: impl Iterator<Item = (f64, f64)>) -> [f64; 2] {
    intervals.fold([1.0; 2], |[low, high], it| [low.min(it.1), high.max(it.0)])
}

fn is_same(a: &Cell, b: &Cell) -> bool {
    Cell { repeat: 0, ..a.clone() } == Cell { repeat: 0, ..b.clone() }
}

/// The coordinate that keeps the runs apart.
fn what_differs(old: &[Group<'_>], new: &[Group<'_>]) -> String {
    let value = |cell: &Cell, name: &str| match name {
        "workload" => cell.workload.clone(),
        "load" => super::group::load_name(cell.mode),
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
fn figures(before: &[Trial], after: &[Trial]) -> Vec<Figure> {
    let all: Vec<&Trial> = before.iter().chain(after).collect();
    let latency = |kind: &String| {
        [50.0, 99.0].map(|percentile| Figure::Latency { kind: kind.clone(), percentile })
    };
    let mut figures: Vec<Figure> = kinds_of(&all).iter().flat_map(latency).collect();
    if all.iter().any(|trial| trial.cell.mode.is_closed()) {
        figures.push(Figure::Rate);
    }
    figures.extend([Figure::Cpu, Figure::Memory, Figure::Failed, Figure::FailedOfKind]);
    let rare = [Figure::Outage, Figure::Measure(super::measure::NOT_FOUND_SHARE)];
    let rare = kinds_of(&all).into_iter().map(Figure::FailedOf).chain(rare);
    figures.extend(rare.filter(|it| all.iter().any(|trial| it.of(trial) > Some(0.0))));
    let measures = all.iter().flat_map(|trial| &trial.measures);
    let measures = distinct(measures.map(|measure| measure.name.as_str()));
    figures.extend(measures.into_iter().filter_map(|name| Figure::parse(name).ok()));
    figures
}

/// Says which settings of the experiments differ, from the records of two runs.
///
/// # Errors
/// If one of the files cannot be read.
pub fn settings(before: &Path, after: &Path) -> Result<Vec<String>, ReportError> {
    let read = |folder: &Path| {
        let path = folder.join(files::SPEC);
        let text = std::fs::read_to_string(&path).map_err(ReportError::io("read", &path))?;
        let mut settings = BTreeMap::new();
        flatten(&serde_yaml::from_str(&text).unwrap_or_default(), "", &mut settings);
        Ok::<_, ReportError>(settings)
    };
    let draw_rings = [before, after].map(|folder| {
        let info = std::fs::read(folder.join(files::RUN)).unwrap_or_default();
        serde_json::from_slice::<Value>(&info).ok()?["draws_rings"].as_bool()
    });
    let (before, after) = (read(before)?, read(after)?);
    let names: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
    let line = |name: &&String| {
        let value =
            |of: &BTreeMap<String, String>| of.get(*name).map_or("not set", |it| it).to_string();
        let (old, new) = (value(&before), value(&after));
        (old != new).then(|| format!("{name}: {old} before, {new} after"))
    };
    let are_simulated = [&before, &after]
        .iter()
        .all(|it| it.get("backend").is_some_and(|it| it.contains(SIMULATION)));
    let is_ignored =
        |name: &&String| are_simulated && !simulates(name.trim_start_matches("cluster."));
    let (ignored, names): (Vec<_>, Vec<_>) = names.into_iter().partition(is_ignored);
    let warning = ignored.iter().find_map(line).map(|_| NOT_SIMULATED.to_string());
    let has_one_ring = draw_rings.contains(&Some(false));
    let may_decide = |name: &&&String| {
        name.contains("partitioning")
            || has_one_ring && PLACING.iter().any(|it| name.starts_with(it))
    };
    let rings = names.iter().filter(may_decide).find_map(line);
    let rings = rings.filter(|_| draw_rings != [Some(true); 2]).map(|_| ONE_RING);
    let rings = rings.or(has_one_ring.then_some(THIS_RING)).map(str::to_string);
    let rounds = names.iter().filter(|it| it.ends_with("gossip_interval_ms")).find_map(line);
    let rounds = rounds.map(|_| OTHER_ROUNDS.to_string());
    Ok(warning
        .into_iter()
        .chain(rings)
        .chain(rounds)
        .chain(names.iter().filter_map(line))
        .collect())
}

/// Every field by its whole path. Names and texts for people are left out.
fn flatten(value: &Value, path: &str, into: &mut BTreeMap<String, String>) {
    match value {
        Value::Object(fields) => fields.iter().for_each(|(name, value)| match path {
            "" if ["name", "question"].contains(&name.as_str()) => {}
            "" => flatten(value, name, into),
            _ => flatten(value, &format!("{path}.{name}"), into),
        }),
        Value::Array(all) if path == "faults" => {
            (0..).zip(all).for_each(|(at, it)| flatten(it, &format!("{path}[{at}]"), into));
        }
        value => drop(into.insert(path.to_string(), value.to_string())),
    }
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
            let ratio = line.ratio.map_or(number::NONE.to_string(), ratio);
            let interval = match line.ratio {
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
            let verdict =
                if line.is_cut { "cannot tell: times are missing".into() } else { verdict };
            table.row(vec![line.figure.clone(), before, after, ratio, interval, verdict]);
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
    fn of(pairs: Vec<Pair>, metric: Figure) -> Option<Line> {
        let sides = Sides::of(&metric, &pairs, [|it| it.value; 2]);
        sides.cells.first()?;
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
            shown: sides.means.map(|value| metric.show(value)),
            metric,
            pairs,
            sides,
        })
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

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::sample::{self, Matrix};
    use crate::trial::Mode;

    fn run(rates: &[f64], cpu: f64) -> Run {
        let matrix =
            Matrix { levels: &[(2, 2)], workloads: &["ycsb_a"], rates, repeats: 5, seconds: 1 };
        let mut trials = sample::trials(&matrix);
        for trial in &mut trials {
            let wobble = 1.0 + 0.01 * f64::from(trial.cell.repeat);
            trial.processes.iter_mut().for_each(|it| it.cpu_user_s = 0.1 * cpu * wobble);
        }
        Run { info: sample::info(), trials }
    }

    #[test]
    fn a_difference_is_found_and_guards_a_build() {
        let found = difference(&run(&[500.0], 1.0), &run(&[500.0], 1.3), &[]).unwrap();
        let fails = |text: &str| Guard::parse(text).unwrap().fails(&found);
        assert_eq!(fails("cpu_us_per_op > 1.1x"), Ok(true));
        assert_eq!(fails("cpu_us_per_op > 1.5x"), Ok(false));
        assert_eq!(fails("read.p50 > 1.1x"), Ok(false), "the same");
        assert!(fails("delete.p50 > 1.1x").unwrap_err().contains("there are: read p50"));
        let text = found.text(120);
        assert!(text.contains("no difference seen") && text.contains("+2"), "{text}");
    }

    fn fails(text: &str, runs: &[Run; 2]) -> Result<bool, String> {
        let guards = [Guard::parse(text).unwrap()];
        guards[0].fails(&difference(&runs[0], &runs[1], &guards).unwrap())
    }

    #[test]
    fn no_guard_passes_for_a_store_that_has_lost_its_records() {
        let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0], cpu));
        let all = runs[1].trials.iter_mut().flat_map(|it| &mut it.operations);
        for reads in all.filter(|it| it.kind == "read") {
            reads.outcomes.not_found = reads.outcomes.acknowledged / 2;
        }
        assert!(
            fails("cpu_us_per_op > 1.6x", &runs).unwrap_err().contains(Reason::EmptyReads.advice())
        );
        runs[1].trials.iter_mut().for_each(|trial| trial.removes = true);
        assert!(fails("cpu_us_per_op > 1.6x", &runs).is_err(), "both have deleted as much");
    }

    #[test]
    fn a_guard_sees_one_cell_that_got_worse_or_lost_its_figure() {
        let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0, 600.0, 700.0], cpu));
        let is_first = |trial: &&mut Trial| trial.cell.mode == Mode::Open { rate: 500.0 };
        let nodes = runs[1].trials.iter_mut().filter(is_first).flat_map(|it| &mut it.processes);
        nodes.for_each(|node| node.cpu_user_s *= 3.0);
        assert_eq!(fails("cpu_us_per_op > 1.6x", &runs), Ok(true));
        runs[1].trials.iter_mut().filter(is_first).for_each(|trial| trial.processes.clear());
        assert!(fails("cpu_us_per_op > 1.6x", &runs).is_err());
    }

    #[test]
    fn a_rate_that_chance_may_have_missed_is_no_ceiling() {
        // How many trials miss each rate, of so many.
        let sweep = |missed: [(u32, u32); 4]| {
            let rates = [500.0, 700.0, 1_000.0, 1_400.0];
            let mut run = run(&rates, 1.0);
            run.info.answer = serde_yaml::from_str("highest: rate").unwrap();
            run.info.targets.clear();
            run.trials.retain_mut(|trial| {
                let at =
                    rates.iter().position(|rate| trial.cell.mode == Mode::Open { rate: *rate });
                let (missed, all) = missed[at.unwrap()];
                trial.saturated = trial.cell.repeat <= missed;
                trial.cell.repeat <= all
            });
            run
        };
        let lucky = [(0, 3), (0, 3), (1, 3), (1, 3)];
        let unlucky = [(0, 3), (2, 3), (2, 3), (3, 3)];
        let guard = |runs: [_; 2]| fails("rate < 0.9x", &runs.map(sweep)).ok();
        assert_eq!(guard([lucky, unlucky]), None);
        assert!(!difference(&sweep(unlucky), &sweep(lucky), &[]).unwrap().lines[0].is_real);
        assert_eq!(guard([unlucky, lucky]), Some(false));
        assert_eq!(guard([unlucky, [(0, 3), (0, 3), (3, 3), (3, 3)]]), None, "it may keep 1,399");
        assert_eq!(guard([[(0, 3); 4], [(0, 2), (1, 2), (0, 0), (0, 0)]]), None, "a tie");
        // A search tries a rate that it keeps once, and one that it misses twice.
        let halved = [(0, 1), (0, 3), (2, 2), (0, 0)];
        assert_eq!(guard([[(0, 1), (0, 1), (0, 2), (0, 3)], halved]), Some(true));
    }

    #[test]
    fn two_searches_are_compared_by_their_highest_rates() {
        let search = |kept: f64, missed: f64| {
            let mut run = run(&[100.0, kept, missed], 1.0);
            run.info.answer = serde_yaml::from_str("highest: rate").unwrap();
            run.info.targets.clear();
            for trial in &mut run.trials {
                trial.saturated = trial.cell.mode == Mode::Open { rate: missed };
            }
            run
        };
        let guard = |after| fails("rate < 0.8x", &[search(1_000.0, 1_100.0), after]).ok();
        assert_eq!(guard(search(950.0, 1_020.0)), Some(false));
        assert_eq!(guard(search(500.0, 550.0)), Some(true));
        assert_eq!(guard(search(500.0, 1_000.0)), None, "it may keep 999");
        assert_eq!(guard(search(1_000.0, 30_000.0)), Some(false));
        let coarse = [search(1_000.0, 30_000.0), search(1_000.0, 30_000.0)];
        assert!(fails("rate < 0.8x", &coarse).is_err(), "it may have kept 29,000 before");
        let with_another = |mut run: Run, other: Run| {
            run.trials.extend(other.trials.into_iter().map(|mut it| {
                it.cell.r = 1;
                it
            }));
            run
        };
        let two = [(search(1_000.0, 1_100.0), 1_000.0), (search(500.0, 1_000.0), 2_000.0)];
        let two = two.map(|(run, other)| with_another(run, search(other, other + 50.0)));
        assert!(fails("rate < 0.8x", &two).is_err(), "one choice does not make up for another");
        let mut refusing = search(1_000.0, 1_100.0);
        let fast =
            refusing.trials.iter_mut().filter(|it| it.cell.mode != Mode::Open { rate: 100.0 });
        fast.for_each(|it| it.operations[0].outcomes.failed = 500);
        assert_eq!(guard(refusing), None, "it kept 100, and refused much of 1,000");
        let mut disturbed = search(500.0, 550.0);
        disturbed.trials.iter_mut().for_each(sample::disturb);
        assert_eq!(guard(disturbed), None);
        let mut runs = [search(1_000.0, 1_100.0), search(500.0, 550.0)];
        let trials = runs.iter_mut().flat_map(|run| &mut run.trials);
        let lowest = trials.filter(|it| it.cell.mode == Mode::Open { rate: 100.0 });
        lowest.for_each(sample::disturb);
        assert_eq!(fails("rate < 0.8x", &runs), Ok(true), "calm trials missed 550");
    }

    #[test]
    fn a_guard_does_not_blame_the_store_for_a_busy_machine() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 2.0)];
        assert_eq!(fails("cpu_us_per_op > 1.1x", &runs), Ok(true));
        runs[1].trials.iter_mut().for_each(sample::disturb);
        assert!(
            fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains(Reason::Disturbed.advice())
        );
        assert!(fails("cpu_us_per_op > 3x", &runs).is_err(), "it may cost less when it is busy");
        runs.reverse();
        assert!(
            fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains(Reason::Disturbed.advice())
        );
    }

    #[test]
    fn a_guard_asks_for_calm_trials_where_those_lack() {
        for cpu in [1.01, 2.0] {
            let mut runs = [run(&[500.0], 1.0), run(&[500.0], cpu)];
            let trials = runs.iter_mut().flat_map(|run| &mut run.trials[1..]);
            trials.for_each(sample::disturb);
            let said = fails("cpu_us_per_op > 1.1x", &runs).unwrap_err();
            assert!(said.contains(Reason::FewRepeats.advice()), "{said}");
        }
    }

    #[test]
    fn two_disturbed_runs_decide_no_guard() {
        for cpu in [1.0, 2.0] {
            let mut runs = [run(&[500.0], 1.0), run(&[500.0], cpu)];
            let trials = runs.iter_mut().flat_map(|run| &mut run.trials);
            trials.for_each(sample::disturb);
            assert!(
                fails("cpu_us_per_op > 1.1x", &runs)
                    .unwrap_err()
                    .contains(Reason::Disturbed.advice())
            );
        }
    }

    #[test]
    fn a_guard_passes_only_what_the_runs_rule_out() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        for (trial, factor) in runs[1].trials.iter_mut().zip([0.5, 2.0, 0.5, 2.0, 1.0]) {
            trial.processes.iter_mut().for_each(|it| it.cpu_user_s *= factor);
        }
        assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains("the ratio may be"));
        assert_eq!(fails("cpu_us_per_op > 9x", &runs), Ok(false));
    }

    #[test]
    fn stalls_that_both_runs_have_are_said_and_let_no_latency_pass() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
            trial.cell.mode = Mode::Closed { outstanding: 4 };
            trial.operations[0].response.record_n(400_000, 5).unwrap();
        }
        assert!(fails("read.p50 > 1.1x", &runs).unwrap_err().contains(Reason::ClosedLoop.advice()));
        let notes = difference(&runs[0], &runs[1], &[]).unwrap().notes;
        assert!(notes.iter().any(|it| it.contains(&Reason::ClosedLoop.to_string())), "{notes:?}");
    }

    #[test]
    fn failing_writes_do_not_hide_that_the_tail_of_reads_is_cut_off() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        for (run, reads) in runs.iter_mut().zip([0, 10]) {
            for trial in &mut run.trials {
                trial.operations[0].outcomes.failed = reads;
                trial.operations[1].outcomes.failed = 100;
            }
        }
        assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
    }

    #[test]
    fn no_guard_fails_against_a_run_that_hid_its_slow_requests() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        for trial in &mut runs[1].trials {
            trial.operations[0].response.record_n(90_000, 100).unwrap();
        }
        assert_eq!(fails("read.p99 > 1.1x", &runs), Ok(true));
        runs[0].trials.iter_mut().for_each(|it| it.operations[0].outcomes.failed = 100);
        assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
    }

    #[test]
    fn a_cell_that_hid_its_slow_requests_does_not_excuse_another_one() {
        let mut runs = [run(&[500.0, 600.0], 1.0), run(&[500.0, 600.0], 1.0)];
        for trial in &mut runs[1].trials {
            trial.operations[0].response.record_n(90_000, 100).unwrap();
        }
        let first =
            runs[0].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
        first.for_each(|it| it.operations[0].outcomes.failed = 100);
        assert_eq!(fails("read.p99 > 1.1x", &runs), Ok(true));
    }

    #[test]
    fn a_guard_that_demands_a_gain_does_not_pass_an_unchanged_cell() {
        let mut runs = [run(&[500.0, 600.0], 1.0), run(&[500.0, 600.0], 1.0)];
        let first =
            runs[0].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
        first.for_each(|it| it.operations[0].response.record_n(90_000, 100).unwrap());
        assert!(fails("read.p99 > 0.9x", &runs).unwrap_err().contains("600"));
    }

    #[test]
    fn a_guard_may_name_any_latency() {
        let runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        assert_eq!(fails("write.p99.5 > 2x", &runs), Ok(false));
        assert!(fails("write.p99.9 > 2x", &runs).unwrap_err().contains("needs 693"));
    }

    #[test]
    fn a_guard_does_not_pass_what_is_new_what_fails_or_what_it_cannot_tell() {
        use crate::measure::{LOST_UPDATES, LOST_WRITES};
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 2.0)];
        for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
            trial.measures = vec![LOST_UPDATES.of(0.0, 9), LOST_WRITES.of(0.0, 9)];
        }
        runs[1].trials[0].measures[1].value = 1.0;
        assert_eq!(fails("lost_writes > 1.1x", &runs), Ok(true));
        assert_eq!(fails("lost_updates > 1.1x", &runs), Ok(false));
        runs.iter_mut().for_each(|run| run.trials.truncate(1));
        assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains("Raise `repeats`"));
        runs[1].trials[0].operations[0].outcomes.failed = 500;
        assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
    }

    #[test]
    fn a_guard_does_not_pass_a_tail_that_fails_instead() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        runs[1].trials.iter_mut().for_each(|it| it.operations[0].outcomes.failed = 1);
        assert!(fails("read.p99.9 > 3x", &runs).unwrap_err().contains(Reason::Failures.advice()));
        assert_eq!(fails("read.p50 > 3x", &runs), Ok(false));
    }

    #[test]
    fn a_guard_does_not_pass_noise_missing_cells_or_a_loss_in_one_disturbed_trial() {
        use crate::measure::LOST_WRITES;
        let mut runs = [run(&[500.0, 800.0], 1.0), run(&[500.0, 800.0], 1.0)];
        let first = runs[0].trials[0].cell.mode;
        for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
            let lost = if trial.cell.mode == first { 0.0 } else { 90.0 };
            trial.measures = vec![LOST_WRITES.of(lost, 900)];
        }
        runs[1].trials[0].processes[0].cpu_user_s *= 500.0;
        assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains("Raise `repeats`"));
        runs[1].trials[0].measures[0].value = 1.0;
        sample::disturb(&mut runs[1].trials[0]);
        assert_eq!(fails("lost_writes > 1.1x", &runs), Ok(true));
        runs[1].trials.retain(|trial| trial.cell.mode != first);
        assert!(fails("lost_writes > 1.1x", &runs).unwrap_err().contains("lacks some cells"));
    }

    #[test]
    fn a_cell_that_always_fails_does_not_hide_one_that_has_begun_to() {
        let mut runs = [run(&[500.0, 800.0], 1.0), run(&[500.0, 800.0], 1.0)];
        for (run, failed) in runs.iter_mut().zip([[0, 1], [20, 20]]) {
            for trial in &mut run.trials {
                let is_low = trial.cell.mode == Mode::Open { rate: 500.0 };
                trial.operations[0].outcomes.failed =
                    if is_low { failed[trial.cell.repeat as usize % 2] } else { 5_000 };
            }
        }
        assert_eq!(fails("failed > 1.1x", &runs), Ok(true));
        assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
        let found = difference(&runs[0], &runs[1], &[]).unwrap();
        assert!(found.lines.iter().all(|line| line.after >= line.before));
    }

    #[test]
    fn the_ratio_of_shares_is_that_of_the_means_beside_it() {
        let runs = [[30, 30], [1, 99]].map(|failed| {
            let mut run = run(&[500.0, 900.0], 1.0);
            for trial in &mut run.trials {
                let at = usize::from(trial.cell.mode == Mode::Open { rate: 900.0 });
                trial.operations.iter_mut().for_each(|it| it.outcomes.failed = failed[at]);
            }
            run
        });
        let lines = difference(&runs[0], &runs[1], &[]).unwrap().lines;
        let failures: Vec<_> = lines.iter().filter(|it| it.figure.contains("failed")).collect();
        assert!(!failures.is_empty());
        for Line { before, after, ratio, .. } in failures {
            assert!(after > before && (ratio.unwrap() - after / before).abs() < 1e-9);
        }
    }

    #[test]
    fn a_few_failures_neither_fail_a_guard_nor_pass_it() {
        let guard = |failed: [[u64; 5]; 2]| {
            let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
            for (run, failed) in runs.iter_mut().zip(failed) {
                let trials = run.trials.iter_mut().zip(failed);
                trials.for_each(|(trial, failed)| trial.operations[0].outcomes.failed = failed);
            }
            fails("failed > 1.5x", &runs).ok()
        };
        assert_eq!(guard([[0; 5], [1, 0, 0, 0, 0]]), None);
        assert_eq!(guard([[2, 0, 3, 1, 1], [2, 2, 0, 1, 1]]), None);
        assert_eq!(guard([[2, 0, 3, 1, 1], [0; 5]]), Some(false));
        assert_eq!(guard([[2, 0, 3, 1, 1], [9; 5]]), Some(true));
    }

    #[test]
    fn of_many_cells_with_a_few_failures_one_may_part_by_chance() {
        let found = |parted: usize| {
            let rates = [500.0, 600.0, 700.0, 800.0];
            let mut runs = [run(&rates, 1.0), run(&rates, 1.0)];
            for (side, run) in (0..).zip(&mut runs) {
                run.trials.retain(|trial| trial.cell.repeat <= 3);
                for trial in &mut run.trials {
                    let has_parted = rates[..parted]
                        .iter()
                        .any(|rate| trial.cell.mode == Mode::Open { rate: *rate });
                    let failed = if has_parted { side } else { trial.cell.repeat.into() };
                    trial.operations[0].outcomes.failed = failed;
                }
            }
            let text = difference(&runs[0], &runs[1], &[]).unwrap().text(200);
            (fails("failed > 1.5x", &runs).ok(), text.contains("significantly more in one cell"))
        };
        assert_eq!([1, 2].map(found), [(None, false), (Some(true), true)]);
    }

    #[test]
    fn a_tail_that_jumps_in_one_cell_and_a_stray_failure_decide_nothing() {
        let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0, 600.0, 700.0, 800.0], cpu));
        for (side, run) in (0..).zip(&mut runs) {
            run.trials.retain(|trial| trial.cell.repeat <= 3);
            for trial in &mut run.trials {
                let is_first = trial.cell.mode == Mode::Open { rate: 500.0 };
                let us = if is_first {
                    500 + 400 * side
                } else {
                    400 + 200 * u64::from(trial.cell.repeat)
                };
                trial.operations[0].response.reset();
                trial.operations[0].response.record(us).unwrap();
                let stray = u64::from(side == 0 && trial.cell.repeat == 1);
                trial.operations[1].outcomes.failed = if is_first { 5_000 * side } else { stray };
            }
        }
        assert_ne!(fails("read.p99 > 1.5x", &runs), Ok(true));
        let is_named = |runs: &[Run; 2]| {
            let text = difference(&runs[0], &runs[1], &[]).unwrap().text(200);
            text.contains("read p99 went from")
        };
        assert!(!is_named(&runs));
        let first =
            runs[1].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
        first.for_each(|trial| trial.operations[0].response.record_n(5_000, 9).unwrap());
        assert!(is_named(&runs), "ten times as much is shown, sure or not");
        assert_eq!(fails("failed > 1.5x", &runs), Ok(true));
    }

    #[test]
    fn calm_cells_do_not_average_a_bad_one_away() {
        let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0, 600.0, 700.0, 800.0], cpu));
        let bad = runs[1].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
        for (trial, factor) in bad.zip([2.1, 6.0, 2.1, 6.0, 3.0]) {
            trial.processes.iter_mut().for_each(|it| it.cpu_user_s *= factor);
        }
        assert!(fails("cpu_us_per_op > 2x", &runs).unwrap_err().contains("at R=2 W=2"));
    }

    #[test]
    fn runs_without_a_common_cell_say_what_differs() {
        let refused = difference(&run(&[500.0], 1.0), &run(&[800.0], 1.0), &[]).unwrap_err();
        let said = "load is 500/s offered there and 800/s offered here";
        assert!(refused.contains(said), "{refused}");
    }

    #[test]
    fn a_bad_guard_says_what_is_allowed() {
        for text in ["read.p99", "read.p99 > 1.1", "read.p99 > fast", "read.p99 > -1x"] {
            assert!(Guard::parse(text).unwrap_err().contains("such as `read.p99 > 1.1x`"));
        }
        assert!(Guard::parse("speed > 1.1x").unwrap_err().contains("is no figure"));
    }

    #[test]
    fn stale_reads_of_a_disturbed_trial_let_no_guard_pass() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
            trial.measures = vec![crate::measure::STALE_READS_SHARE.of(0.0, 900)];
        }
        assert_eq!(fails("stale_reads > 1x", &runs), Ok(false));
        runs[1].trials[0].measures[0].value = 0.03;
        sample::disturb(&mut runs[1].trials[0]);
        assert!(fails("stale_reads > 1x", &runs).is_err());
    }

    #[test]
    fn totals_need_runs_of_one_length() {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
            trial.measures = vec![crate::measure::COMPARISON_BYTES.of(1e3, 900)];
        }
        assert_eq!(fails("comparison_bytes > 1.1x", &runs), Ok(false));
        runs[1].trials.iter_mut().for_each(|it| it.measured_s /= 2.0);
        assert!(
            fails("comparison_bytes > 1.1x", &runs)
                .unwrap_err()
                .contains(Reason::UnequalWork.advice())
        );
    }
}
