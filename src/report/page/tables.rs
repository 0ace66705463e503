//! What the page says in tables: the comparisons, the setup, and every cell.

use crate::collect::distinct;
use crate::metric::Metric;
use crate::number;
use crate::record::{Aliases, Mode, Run, SIMULATION, Trial};
use crate::summary::Summary;
use crate::tables::cell_tables::achieved;
use crate::tables::hosts::Hosts;
use crate::tables::stores::{self, Promises};
use crate::tables::{fault_table, measure_tables};
use crate::text::Sheet;
use crate::tidy::cells::{self, Group, Names};
use crate::verdict::{Answer, Case, Failure, Judged};
use serde::Serialize;
use std::cmp::Ordering;

/// For each choice, the conditions that it missed, or else its difference from the first choice.
pub fn comparisons(summary: &Summary) -> Vec<String> {
    let of_case = |case: &Case| {
        let all = [case.answer.sentence.clone()].into_iter().chain(lines(&case.answer));
        Vec::from_iter(all.map(|it| format!("{}: {it}", case.name)))
    };
    match summary.answer.cases.is_empty() {
        true => lines(&summary.answer),
        false => summary.answer.cases.iter().flat_map(of_case).collect(),
    }
}

fn lines(answer: &Answer) -> Vec<String> {
    let line = |judged: &Judged| {
        if !judged.failures.is_empty() {
            let missed: Vec<String> = judged.failures.iter().map(Failure::sentence).collect();
            let standing = if answer.is_out(judged) { " is ruled out" } else { "" };
            return Some(format!("{}{standing}: {}.", judged.name, missed.join("; ")));
        }
        let ratio = judged.ratio?;
        let [change, low, high] =
            [ratio.ratio, ratio.low, ratio.high].map(|it| number::difference(it - 1.0));
        let range = if ratio.is_bounded() { format!(" ({low} to {high})") } else { String::new() };
        let doubt = if ratio.is_real { "" } else { ", not significant" };
        let (name, metric, first) = (&judged.name, &answer.figure, &answer.choices[0].name);
        let mean = if judged.values.len() > 1 { " on average over the loads" } else { "" };
        Some(format!("{name}: {metric} {change}{range} relative to {first}{mean}{doubt}."))
    };
    answer.choices.iter().filter_map(line).collect()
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
pub(crate) fn fairness(run: &Run, hosts: &Hosts) -> Vec<Fact> {
    let provenance = &run.info.provenance;
    let mut facts = Vec::new();
    if !run.info.setup.is_empty() {
        let mind = "spec.yaml lists every setting";
        facts.push(fact("Settings", run.info.setup.clone(), mind));
    }
    if !run.info.tuned.is_empty() {
        let mind = "The names of the choices omit these settings";
        facts.push(fact("Per choice", run.info.tuned_text(), mind));
    }
    let names = Some(Aliases::of(&run.trials).meanings()).filter(|it| !it.is_empty());
    facts.extend(names.map(|it| fact("Names", it, "The CSV files have the original values")));
    if run.info.backend == SIMULATION {
        let mind = "Simulated nodes use no CPU time unless cluster.cpu_us_per_message is set";
        facts.push(fact("Environment", "A simulation in virtual time".into(), mind));
    } else {
        facts.push(environment(provenance.cores, hosts));
        facts.extend(hosts.hardware().into_iter().map(|it| fact("Hardware", it, "")));
        let mind = if provenance.syncs_differ() { "Differs between choices" } else { "" };
        facts.push(fact("fsync", provenance.durability.clone(), mind));
    }
    let lengths: Vec<f64> = run.trials.iter().map(|trial| trial.measured_s).collect();
    let length_s = number::median(&lengths).unwrap_or_default();
    let repeats = run.trials.iter().map(|trial| trial.cell.repeat).max().unwrap_or(1);
    // A pause of a hundredth of the time delays a hundredth of the requests.
    let mind = match length_s < 10.0 {
        true => format!("A single pause of {:.0} ms can determine a trial's p99", length_s * 10.0),
        false => String::new(),
    };
    let times = if repeats == 1 { "once".into() } else { format!("{repeats} repeats") };
    let text = format!("{} s per trial, {times}", number::count(length_s));
    facts.push(fact("Duration", text, mind));
    for name in distinct(run.trials.iter().map(|trial| cells::keys_name(&trial.cell))) {
        let mut trials = run.trials.iter().filter(|trial| cells::keys_name(&trial.cell) == name);
        let Some(skew) = trials.find_map(|trial| trial.realised_skew) else { continue };
        let [top, one, _, twenty] = skew.map(|share| format!("{:.1} %", share * 100.0));
        let text =
            format!("{top} for the top key, {one} for the top 1 % of keys, {twenty} for 20 %");
        facts.push(fact("Key skew", text, name));
    }
    let others = run.trials.iter().filter_map(|trial| Some(trial.machine.as_ref()?.others * 100.0));
    let others: Vec<f64> = others.collect();
    if let (Some(middle), Some((_, most))) = (number::median(&others), number::spread(&others)) {
        let text =
            format!("Used {middle:.0} % of the CPU in the median trial, {most:.0} % in the worst");
        let mind = "A trial counts as disturbed above 10 % CPU or 2 MiB/s of disk I/O";
        facts.push(fact("Other programs", text, mind));
    }
    facts
}

fn environment(cores: u32, hosts: &Hosts) -> Fact {
    let load = hosts.names(|it| it.generates_load).join(", ");
    if load.is_empty() {
        return fact(
            "Environment",
            format!("All nodes and the load generator on one machine with {cores} cores"),
            "Nodes communicate over loopback: a real network adds a round trip wherever a request \
             waits for another node",
        );
    }
    let nodes = hosts.names(|it| !it.nodes.is_empty()).join(", ");
    let nodes = if nodes.is_empty() { nodes } else { format!("; nodes on {nodes}") };
    let both = hosts.names(|it| it.generates_load && !it.nodes.is_empty()).join(", ");
    let mind =
        if both.is_empty() { both } else { format!("Nodes and load share the CPUs of {both}") };
    fact("Environment", format!("Load from {load}{nodes}"), mind)
}

pub fn hosts(hosts: &Hosts) -> Sheet {
    Sheet { headings: Hosts::HEADINGS.map(String::from).into(), rows: hosts.rows() }
}

/// Each trial that something disturbed.
pub fn disturbed(run: &Run) -> Vec<Fact> {
    let names = Names::of(&run.trials);
    let trials = run.trials.iter().filter(|trial| trial.is_disturbed());
    let line = |trial: &Trial| {
        let load = cells::load_name(trial.cell.mode);
        let cell = format!("{}, {} {load}", names.line(&trial.cell), trial.cell.workload);
        fact(&format!("Trial {}", trial.id), trial.disturbances().join("; "), cell)
    };
    trials.map(line).collect()
}

/// What the stores promise.
pub fn promises(run: &Run) -> Sheet {
    let Promises { headings, rows } = stores::promises(run);
    Sheet { headings, rows }
}

fn load_name(group: &Group<'_>) -> String {
    let disturbed = group.is_disturbed().then(|| "DISTURBED".to_string());
    let marks = disturbed.into_iter().chain(cells::troubles(&group.all));
    marks.fold(cells::load_name(group.cell.mode), |name, mark| name + ", " + &mark)
}

/// Medians of every cell, with the smallest and the largest repeat.
pub fn cells(run: &Run) -> Sheet {
    let names = Names::of(&run.trials);
    let groups = cells::groups(&run.trials);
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
            let at = |percentile| range(&group.microseconds(&Metric::latency(kind, percentile)));
            let achieved = number::median(&achieved(group));
            vec![
                names.line(group.cell),
                group.cell.workload.clone(),
                load_name(group),
                achieved.map_or(String::new(), number::count),
                kind.replace('_', " "),
                at(50.0),
                at(99.0),
                all.len().to_string(),
            ]
        };
        group.kinds().into_iter().map(row).collect::<Vec<_>>()
    });
    let headings =
        ["choice", "workload", "load", "served/s", "operation", "p50 (ms)", "p99 (ms)", "trials"];
    Sheet { rows: rows.collect(), headings: headings.map(str::to_string).into() }
}

/// What clients saw of each fault.
pub fn faults(run: &Run) -> Sheet {
    let (headings, rows) = fault_table::sheet(&cells::groups(&run.trials), &Names::of(&run.trials));
    Sheet { headings, rows }
}

/// What `measure` asked for, a row for each cell.
pub fn measures(run: &Run) -> Sheet {
    let names = Names::of(&run.trials);
    let groups = cells::groups(&run.trials);
    let kinds = measure_tables::kinds(&run.trials);
    let value = |group: &Group<'_>, kind| {
        measure_tables::of(group, kind).map_or(number::NONE.to_string(), |found| found.text())
    };
    let row = |group: &Group<'_>| {
        let load = match (group.cell.mode, load_name(group)) {
            (Mode::Idle, load) => load,
            (_, load) => format!("{} {load}", group.cell.workload),
        };
        let cell = [names.line(group.cell), load, group.trials.len().to_string()];
        cell.into_iter().chain(kinds.iter().map(|kind| value(group, kind))).collect()
    };
    let heading = |kind: &&crate::record::Measure| format!("{} ({})", kind.words(), kind.unit);
    let headings = ["choice".to_string(), "load".to_string(), "trials".to_string()];
    let headings: Vec<String> = headings.into_iter().chain(kinds.iter().map(heading)).collect();
    let rows = if kinds.is_empty() { Vec::new() } else { groups.iter().map(row).collect() };
    Sheet { headings, rows }
}
