//! What the page says in tables: the decision, what was equal for all, and every cell.

use crate::answer::{Answer, Failure, Figure, Judged, Outcome, Table};
use crate::group::{self, Group, Names, deciding, distinct};
use crate::reader::Run;
use crate::stores::{self, Promises};
use crate::trial::{BACKEND_LABEL, Mode, SIMULATION, Trial};
use crate::{fault_table, measured, number};
use serde::Serialize;
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// Charts have room for so many choices.
const SHOWN: usize = 8;

/// The choices in the order of the answer.
pub struct Columns<'a> {
    pub run: &'a Run,
    pub shown: Vec<Column<'a>>,
    pub workloads: Vec<&'a str>,
    has_best: bool,
    /// By workload: which of several networks or sizes is shown.
    worlds: BTreeMap<&'a str, String>,
}

pub struct Column<'a> {
    pub name: String,
    trials: Vec<&'a Trial>,
}

impl<'a> Column<'a> {
    pub fn of(&self, workload: &str) -> Vec<&'a Trial> {
        self.trials.iter().copied().filter(|trial| trial.cell.workload == workload).collect()
    }
}

impl<'a> Columns<'a> {
    pub fn of(run: &'a Run, answer: &Answer) -> Columns<'a> {
        let table = Table::of(&run.trials, true);
        let place = |name: &str| answer.choices.iter().position(|judged| judged.name == name);
        let (is_shown, worlds) = worlds(&table);
        let column = |choice: crate::answer::Choice<'a>| {
            let at = choice.at.into_iter().zip(&is_shown).filter(|(_, is_shown)| **is_shown);
            Column { name: choice.name, trials: at.flat_map(|(trials, _)| trials).collect() }
        };
        let mut shown: Vec<Column<'a>> = table.choices.into_iter().map(column).collect();
        shown.sort_by_key(|column| place(&column.name));
        shown.truncate(SHOWN);
        let trials = shown.iter().flat_map(|column| &column.trials);
        let loaded = trials.filter(|trial| trial.cell.mode != Mode::Idle);
        let mut workloads = distinct(loaded.map(|trial| trial.cell.workload.as_str()));
        workloads.sort_unstable();
        Columns { run, shown, workloads, worlds, has_best: answer.outcome == Outcome::Best }
    }

    pub fn trials(&self, workload: &str) -> Vec<&'a Trial> {
        self.shown.iter().flat_map(|column| column.of(workload)).collect()
    }

    pub fn kinds(&self, workload: &str) -> Vec<String> {
        group::kinds_of(&self.trials(workload))
    }

    /// The best choice, for the panels of all others.
    pub fn reference(&self, column: &Column<'_>) -> Option<&Column<'a>> {
        let best = self.shown.first().filter(|_| self.has_best)?;
        (best.name != column.name).then_some(best)
    }

    /// After a comma. Empty if there is only one.
    pub fn world(&self, workload: &str) -> &str {
        self.worlds.get(workload).map_or("", String::as_str)
    }

    pub fn legend(&self) -> String {
        match self.shown.as_slice() {
            [best, _, ..] if self.has_best => {
                format!(" The broad, pale line is {}, to compare.", best.name)
            }
            _ => String::new(),
        }
    }

    /// The load that asks most of the store, and its name.
    pub fn busiest(&self, workload: &str) -> Option<(Mode, String)> {
        let modes = self.trials(workload).into_iter().map(|trial| trial.cell.mode);
        // A search ends in overload, and at another rate for each choice.
        let info = &self.run.info;
        let is_of_rates =
            info.answer.as_ref().is_some_and(|it| it.highest.as_deref() == Some("rate"));
        let kept_by = |mode: &Mode| {
            let keeps = |it: &&Trial| is_of_rates && it.cell.mode == *mode && info.is_met_by(it);
            self.shown.iter().filter(|column| column.of(workload).iter().any(keeps)).count()
        };
        let much = |mode: &Mode| match mode {
            Mode::Open { rate } => *rate,
            Mode::Closed { outstanding } => f64::from(*outstanding),
            Mode::Idle => 0.0,
        };
        let most =
            modes.max_by(|a, b| kept_by(a).cmp(&kept_by(b)).then(much(a).total_cmp(&much(b))))?;
        let load = match most {
            Mode::Open { rate } => format!("at {} operations/s", number::count(rate)),
            Mode::Closed { outstanding } => format!("with {outstanding} in flight"),
            Mode::Idle => return None,
        };
        Some((most, load))
    }
}

/// Trials of different networks or sizes have no common median, so one of them is shown for each
/// workload: where most trials fail. Returns which loads that are, and their names.
fn worlds<'a>(table: &Table<'a>) -> (Vec<bool>, BTreeMap<&'a str, String>) {
    let (mut shown, mut names) = (Vec::new(), BTreeMap::new());
    for workload in distinct(table.loads.iter().map(|load| load.workload)) {
        let loads = table.loads.iter().filter(|load| load.workload == workload);
        let all = distinct(loads.map(|load| load.without_rate().1));
        let is_real = |it: &&&BTreeMap<_, _>| it.get(BACKEND_LABEL) != Some(&SIMULATION);
        let failing = |world: &&&BTreeMap<_, _>| {
            let cells = table.choices.iter().flat_map(|it| it.at.iter().zip(&table.loads));
            let own = cells.filter(|(_, load)| load.without_rate() == (workload, **world));
            own.flat_map(|(trials, _)| trials).filter(|it| it.is_failing()).count()
        };
        let Some(world) = all.iter().max_by_key(|it| (is_real(it), failing(it))) else { continue };
        shown.push((workload, *world));
        if all.len() > 1 {
            let varying = world.iter().filter(|it| all.iter().any(|of| of.get(it.0) != Some(it.1)));
            let labels: String = varying.map(|(name, value)| format!(", {name} {value}")).collect();
            names.insert(workload, format!("{labels} (one of {}; the tables have all)", all.len()));
        }
    }
    (table.loads.iter().map(|load| shown.contains(&load.without_rate())).collect(), names)
}

#[derive(Serialize)]
pub struct Decision {
    /// The load that latencies and cost are of.
    load: String,
    /// What was asked for, unless another column has it.
    figure: Option<String>,
    kinds: Vec<String>,
    has_cpu: bool,
    has_limits: bool,
    has_loads: bool,
    rows: Vec<Row>,
}

#[derive(Serialize)]
struct Row {
    name: String,
    verdict: String,
    is_best: bool,
    is_out: bool,
    /// From the least to the greatest over the loads.
    figure: String,
    /// Median p50 and p99 of each kind, in milliseconds.
    latencies: Vec<[String; 2]>,
    cpu: String,
    met: String,
}

pub fn decision(columns: &Columns<'_>, answer: &Answer) -> Decision {
    let workload = columns.workloads.last().copied().unwrap_or_default();
    let busiest = columns.busiest(workload);
    let kinds = columns.kinds(workload);
    let asked = columns.run.info.answer.as_ref().and_then(|it| Some(it.goal().ok()?.figure));
    let asked = asked.filter(|figure| match figure {
        Figure::Latency { percentile, .. } => ![50.0, 99.0].contains(percentile),
        other => *other != Figure::Cpu,
    });
    let row = |(place, judged): (usize, &Judged)| {
        let column = columns.shown.iter().find(|column| column.name == judged.name);
        let mut trials = column.map(|column| column.of(workload)).unwrap_or_default();
        trials.retain(|trial| busiest.as_ref().is_some_and(|it| trial.cell.mode == it.0));
        let trials = deciding(&trials);
        let middle = |values: Vec<f64>| number::median(&values);
        let at = |kind: &str, percentile| {
            let all = trials.iter().flat_map(|trial| &trial.operations);
            let all: Vec<_> = all.filter(|operation| operation.kind == kind).collect();
            let us = middle(group::each_at(&all, |operation| &operation.response, percentile));
            us.map_or(number::NONE.to_string(), number::ms)
        };
        let cpu = trials.iter().map(|trial| group::server_cpu_per_operation_us(trial));
        let cpu = middle(cpu.filter(|us| *us > 0.0).collect());
        let marks = marks(&trials).join(", ").to_lowercase();
        let marks = if marks.is_empty() { marks } else { format!(" ({marks})") };
        let shown = |it| judged.seldom.clone().unwrap_or_else(|| range(it, &judged.values));
        let figure = asked.as_ref().map(shown).unwrap_or_default();
        let is_bound = judged.late_at.is_some() && judged.failures.is_empty();
        Row {
            name: format!("{}{marks}", judged.name),
            verdict: verdict(answer, place, judged),
            is_best: place == 0 && answer.outcome == Outcome::Best,
            is_out: answer.is_out(judged),
            figure: if is_bound { format!("at least {figure}") } else { figure },
            latencies: kinds.iter().map(|kind| [at(kind, 50.0), at(kind, 99.0)]).collect(),
            cpu: cpu.map(|us| format!("{us:.0} µs")).unwrap_or_default(),
            met: match judged.is_unshown {
                true => "not shown".to_string(),
                false => format!("{} of {}", judged.trials - judged.missed, judged.trials),
            },
        }
    };
    let rows: Vec<Row> = answer.choices.iter().enumerate().map(row).collect();
    let load = match (columns.workloads.len(), &busiest) {
        (_, None) => String::new(),
        (1, Some((_, load))) => load.clone(),
        (_, Some((_, load))) => format!("{workload} {load}"),
    };
    let load = load + columns.world(workload);
    let kinds = kinds.iter().map(|kind| kind.replace('_', " ")).collect();
    let is_range = answer.choices.iter().any(|judged| judged.values.len() > 1);
    let figure = asked.map(|it| it.title() + if is_range { ", all loads" } else { "" });
    let has_cpu = rows.iter().any(|row| !row.cpu.is_empty());
    let has_limits = columns.run.info.has_limits();
    Decision { load, figure, kinds, has_cpu, has_limits, has_loads: is_range, rows }
}

fn range(figure: &Figure, values: &[f64]) -> String {
    let values: Vec<f64> = values.iter().copied().filter(|value| value.is_finite()).collect();
    match number::spread(&values).map(|(low, high)| (figure.show(low), figure.show(high))) {
        Some((low, high)) if low == high => low,
        Some((low, high)) => format!("{low} to {high}"),
        None => number::NONE.to_string(),
    }
}

/// In words: the best one, how much worse, or what it did not do.
fn verdict(answer: &Answer, place: usize, judged: &Judged) -> String {
    if answer.outcome == Outcome::Passed {
        let beside = judged.failures.iter().map(|it| format!("; but {}", it.sentence()));
        return beside.fold("Passed".to_string(), |text, it| text + &it);
    }
    if !judged.failures.is_empty() {
        let missed = judged.failures.iter().map(Failure::sentence).collect::<Vec<_>>().join("; ");
        return if answer.is_out(judged) { missed } else { format!("In doubt: {missed}") };
    }
    if answer.outcome == Outcome::NotAsExpected {
        return "Missed nothing that was judged".to_string();
    }
    if let Some(ahead) = &judged.trails {
        return format!("Each trial worse than each of {ahead}");
    }
    let has_none = |it: &Judged| it.values.iter().all(|value| *value == 0.0);
    let clear = answer.outcome == Outcome::Best;
    let Some(ratio) = judged.ratio else {
        let said = match place {
            0 if clear => "The answer",
            0 if answer.choices.iter().any(|it| it.ratio.is_some()) => {
                "No winner; the others are compared with it"
            }
            _ if clear => "Behind the answer",
            _ if has_none(&answer.choices[0]) && judged.values.iter().any(|it| *it > 0.0) => {
                "Mostly above zero, unlike the first"
            }
            _ => "Not ruled out",
        };
        return said.to_string();
    };
    let change = number::difference(ratio.ratio - 1.0);
    let (low, high) = (number::difference(ratio.low - 1.0), number::difference(ratio.high - 1.0));
    match ratio.is_real {
        true if !ratio.is_bounded() => format!("{} {change} at the rates offered", answer.figure),
        false if !ratio.is_bounded() || ratio.high > 4.0 * ratio.low => "Cannot tell".to_string(),
        true if judged.values.len() > 1 => {
            format!("{} {change} on average over all loads ({low} to {high})", answer.figure)
        }
        true => format!("{} {change} ({low} to {high})", answer.figure),
        false if ratio.high > 1.5 * ratio.low => {
            format!("Cannot tell: {} {low} to {high}", answer.figure)
        }
        false => format!("No difference seen: {} {low} to {high}", answer.figure),
    }
}

/// A line of a list: a name, what is so, and what to mind about it.
#[derive(Serialize)]
pub struct Fact {
    name: String,
    text: String,
    mind: String,
}

fn fact(name: &str, text: String, mind: impl Into<String>) -> Fact {
    Fact { name: name.to_string(), text, mind: mind.into() }
}

/// What was the same for all choices.
pub fn fairness(run: &Run) -> Vec<Fact> {
    let provenance = &run.info.provenance;
    let mut facts = Vec::new();
    if !run.info.setup.is_empty() {
        let mind = "Other settings have their defaults, or vary: spec.yaml has all";
        facts.push(fact("Setup", run.info.setup.clone(), mind));
    }
    if !run.info.tuned.is_empty() {
        let mind = "The names of the choices leave these settings out";
        facts.push(fact("Not equal", run.info.tuned_text(), mind));
    }
    if run.info.backend == SIMULATION {
        let mind = "Processors cost no time there: compare counts and waits, not throughput";
        facts.push(fact("Place", "A simulation in virtual time".into(), mind));
    } else {
        let cores = provenance.cores;
        facts.push(fact(
            "Place",
            format!("All nodes and the load on one machine with {cores} cores"),
            "The nodes talk over its loopback: a real network adds a round trip wherever a request \
             waits for another node",
        ));
        let mind = if provenance.syncs_differ() { "Not equal for all choices" } else { "" };
        facts.push(fact("Sync to disk", provenance.durability.clone(), mind));
    }
    let lengths: Vec<f64> = run.trials.iter().map(|trial| trial.measured_s).collect();
    let length_s = number::median(&lengths).unwrap_or_default();
    let repeats = run.trials.iter().map(|trial| trial.cell.repeat).max().unwrap_or(1);
    // A pause of a hundredth of the time delays a hundredth of the requests.
    let mind = match length_s < 10.0 {
        true => format!("Short: one pause of {:.0} ms decides a trial's p99", length_s * 10.0),
        false => String::new(),
    };
    let times = if repeats == 1 { "once".into() } else { format!("{repeats} repeats in turn") };
    let text = format!("{} s a trial, {times}", number::count(length_s));
    facts.push(fact("Length", text, mind));
    for name in distinct(run.trials.iter().map(|trial| group::keys_name(&trial.cell))) {
        let mut trials = run.trials.iter().filter(|trial| group::keys_name(&trial.cell) == name);
        let Some(skew) = trials.find_map(|trial| trial.realised_skew) else { continue };
        let [top, one, _, twenty] = skew.map(|share| format!("{:.1} %", share * 100.0));
        let text =
            format!("{top} for the top key, {one} for the top 1 % of keys, {twenty} for 20 %");
        facts.push(fact("Requests by key", text, name));
    }
    let others = run.trials.iter().filter_map(|trial| Some(trial.machine.as_ref()?.others * 100.0));
    let others: Vec<f64> = others.collect();
    if let (Some(middle), Some((_, most))) = (number::median(&others), number::spread(&others)) {
        let text = format!(
            "Took {middle:.0} % of the processors in the median trial, {most:.0} % in the worst"
        );
        let mind = "Above 10 %, or above 2 MiB/s to or from disks, a trial is measured again";
        facts.push(fact("Other programs", text, mind));
    }
    facts
}

/// Each trial that something disturbed.
pub fn disturbed(run: &Run) -> Vec<Fact> {
    let names = Names::of(&run.trials);
    let trials = run.trials.iter().filter(|trial| !trial.disturbed.is_empty());
    let line = |trial: &Trial| {
        let load = group::load_name(trial.cell.mode);
        let cell = format!("{}, {} {load}", names.line(&trial.cell), trial.cell.workload);
        fact(&format!("Trial {}", trial.id), trial.disturbed.join("; "), cell)
    };
    trials.map(line).collect()
}

/// A plain table.
#[derive(Serialize)]
pub struct Sheet {
    headings: Vec<String>,
    rows: Vec<Vec<String>>,
}

/// What the stores promise.
pub fn promises(run: &Run) -> Sheet {
    let Promises { headings, rows } = stores::promises(run);
    Sheet { headings, rows }
}

fn load_name(group: &Group<'_>) -> String {
    let marks = marks(&deciding(&group.trials));
    marks.iter().fold(group::load_name(group.cell.mode), |name, mark| name + ", " + mark)
}

/// What a reader must know of trials before he takes their latencies.
fn marks(trials: &[&Trial]) -> Vec<&'static str> {
    let troubles = trials.iter().filter_map(|trial| trial.trouble());
    distinct(group::is_disturbed(trials).then_some("DISTURBED").into_iter().chain(troubles))
}

/// Medians of every cell, with the smallest and the largest repeat.
pub fn cells(run: &Run) -> Sheet {
    let names = Names::of(&run.trials);
    let groups = group::groups(&run.trials);
    let range = |values: &[f64]| match (number::median(values), number::spread(values)) {
        (Some(middle), Some((low, high))) if low.total_cmp(&high) == Ordering::Less => {
            format!("{} ({}–{})", number::ms(middle), number::ms(low), number::ms(high))
        }
        (Some(middle), _) => number::ms(middle),
        _ => number::NONE.to_string(),
    };
    let rows = groups.iter().flat_map(|group| {
        let row = |kind: &str| {
            let all = group.operations(kind);
            let at = |percentile| range(&group::each_at(&all, |it| &it.response, percentile));
            let achieved = number::median(&group.each(group::achieved));
            vec![
                names.line(group.cell),
                group.cell.workload.clone(),
                load_name(group),
                achieved.map_or(String::new(), number::count),
                kind.replace('_', " "),
                at(50.0),
                at(99.0),
            ]
        };
        group.kinds().into_iter().map(row).collect::<Vec<_>>()
    });
    let headings = ["choice", "workload", "load", "served/s", "operation", "p50, ms", "p99, ms"];
    Sheet { rows: rows.collect(), headings: headings.map(str::to_string).into() }
}

/// What clients saw of each fault.
pub fn faults(run: &Run) -> Sheet {
    let (headings, rows) = fault_table::sheet(&group::groups(&run.trials), &Names::of(&run.trials));
    Sheet { headings, rows }
}

/// What `measure` asked for, a row for each cell.
pub fn measures(run: &Run) -> Sheet {
    let names = Names::of(&run.trials);
    let groups = group::groups(&run.trials);
    let kinds = measured::kinds(&run.trials);
    let value = |group: &Group<'_>, name: &str| {
        measured::of(group, name).map_or(number::NONE.to_string(), |found| found.text())
    };
    let row = |group: &Group<'_>| {
        let load = match (group.cell.mode, load_name(group)) {
            (Mode::Idle, load) => load,
            (_, load) => format!("{} {load}", group.cell.workload),
        };
        let cell = [names.line(group.cell), load];
        cell.into_iter().chain(kinds.iter().map(|kind| value(group, &kind.name))).collect()
    };
    let heading = |kind: &&crate::measure::Measure| format!("{}, {}", kind.words(), kind.unit);
    let headings = ["choice".to_string(), "load".to_string()];
    let headings: Vec<String> = headings.into_iter().chain(kinds.iter().map(heading)).collect();
    let rows = if kinds.is_empty() { Vec::new() } else { groups.iter().map(row).collect() };
    Sheet { headings, rows }
}
