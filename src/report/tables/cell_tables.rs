//! The tables with a row for each cell: latencies by kind of operation, and what they cost.

use crate::collect::distinct;
use crate::metric::{Metric, Unit};
use crate::number::{self, NONE};
use crate::record::{Cell, Mode, OperationResult, RunInfo, Trial};
use crate::text::{Align, Column, TextTable};
use crate::tidy::cells::{self, Group, Names};
use crate::verdict::Question;
use crate::verdict::targets::{self, Verdict};

/// A column of the table of costs: its heading, how dispensable it is, its metric, the value of a
/// trial that has not measured it, and the form of a value.
type Cost = (&'static str, &'static str, u8, &'static str, Option<f64>, fn(f64) -> String);

const COSTS: [Cost; 8] = [
    ("server CPU", "µs per op", 0, "cpu_us_per_op", None, |us| format!("{us:.1}")),
    ("server CPU", "cores", 3, "cpu_cores", Some(0.0), |cores| format!("{cores:.2}")),
    ("load CPU", "µs per op", 0, "load_cpu_us_per_op", None, |us| format!("{us:.1}")),
    ("load CPU", "cores", 3, "load_cpu_cores", Some(0.0), |cores| format!("{cores:.2}")),
    ("server memory", "peak MiB", 2, "memory_mib", Some(0.0), number::grouped),
    ("lag p50", "ms", 4, "lag.p50", None, number::ms),
    ("lag p99", "ms", 0, "lag.p99", None, number::ms),
    ("", "unsent", 1, "unsent", Some(0.0), number::grouped),
];

/// What the nodes and the load generator have cost.
pub(crate) fn cost_table(groups: &[Group<'_>], names: &Names) -> TextTable {
    let left = [
        Column::new("", "R,W", Align::Left, 0),
        Column::new("", "with", Align::Left, 0),
        Column::new("", "workload", Align::Left, 0),
        Column::new("offered", "1/s", Align::Right, 0),
    ];
    let costs = COSTS.iter().map(|it| Column::new(it.0, it.1, Align::Right, it.2));
    let trials = Column::new("", "trials", Align::Right, 1);
    let mut table = TextTable::new(left.into_iter().chain(costs).chain([trials]).collect());
    // Simulated nodes cost nothing that could be told.
    let has_processes = |group: &&Group<'_>| group.trials.iter().any(|it| !it.processes.is_empty());
    let groups = Vec::from_iter(groups.iter().filter(has_processes));
    for (index, group) in groups.iter().enumerate() {
        if index > 0 && new_block(groups[index - 1].cell, group.cell) {
            table.rule();
        }
        let mut cells = coordinates(group, names);
        cells.extend(COSTS.iter().map(|&(.., name, otherwise, show)| {
            let metric = Metric::find(name).expect("the costs are built-in metrics");
            let values = match metric.unit() {
                Unit::Milliseconds => group.microseconds(&metric),
                _ => group.trials.iter().filter_map(|it| metric.value(it).or(otherwise)).collect(),
            };
            number::median(&values).map_or(NONE.into(), show)
        }));
        cells.push(group.trials.len().to_string());
        table.row(cells);
    }
    table
}

/// The percentiles of the table of latencies, in their order.
pub(crate) fn percentiles(info: &RunInfo) -> Vec<f64> {
    let mut shown = distinct([50.0, 99.0, 99.9].into_iter().chain(info.percentiles()));
    shown.sort_by(f64::total_cmp);
    shown
}

/// The place of the first of [`percentiles`] among the columns.
pub(crate) const FIRST_PERCENTILE: usize = 6;

/// The throughput of each repeat.
pub(crate) fn achieved(group: &Group<'_>) -> Vec<f64> {
    group.trials.iter().map(|it| Metric::rate().value(it).unwrap_or(0.0)).collect()
}

pub(crate) fn latency_table(groups: &[Group<'_>], names: &Names, info: &RunInfo) -> TextTable {
    let mut operations = groups.iter().flat_map(|it| &it.trials).flat_map(|it| &it.operations);
    let is_all_done = operations.all(|it| it.outcomes.failed + it.outcomes.unknown == 0);
    let has_closed = groups.iter().any(|it| it.cell.mode.is_closed());
    let is_one_workload = cells::workloads(groups).len() == 1;
    let (named, shown) = (info.percentiles(), percentiles(info));
    let percentiles = shown.iter().map(|it| {
        let is_spare = *it == 99.9 && !named.contains(it);
        Column::new(&number::percentile(*it), "ms", Align::Right, 5 * u8::from(is_spare))
    });
    let left = [
        Column::new("", "R,W", Align::Left, 0),
        Column::new("", "with", Align::Left, 0),
        Column::new("", "workload", Align::Left, if is_one_workload { 8 } else { 0 }),
        Column::new("offered", "1/s", Align::Right, 0),
        Column::new("achieved", "1/s", Align::Right, u8::from(!has_closed)),
        Column::new("", "operation", Align::Left, 0),
    ];
    let right = [
        Column::new("service", "p99 ms", Align::Right, 7),
        Column::new("", "targets", Align::Left, 0),
        Column::new("", "failed", Align::Right, 2 * u8::from(is_all_done)),
        Column::new("", "unknown", Align::Right, 2 * u8::from(is_all_done)),
        Column::new("not", "found", Align::Right, 0),
        Column::new("", "load", Align::Left, 0),
    ];
    let mut table = TextTable::new(left.into_iter().chain(percentiles).chain(right).collect());
    for (index, group) in groups.iter().enumerate() {
        let before = index.checked_sub(1).map(|before| groups[before].cell);
        if before.is_some_and(|cell| new_block(cell, group.cell)) {
            table.rule();
        }
        for (row, kind) in group.kinds().into_iter().enumerate() {
            let mut cells = coordinates(group, names);
            cells.push(number::median(&achieved(group)).map_or(NONE.into(), number::count));
            cells.iter_mut().filter(|_| row > 0).for_each(String::clear);
            cells.extend(measures(group, kind, info, &shown));
            cells.push(saturation(group, info, row == 0));
            table.row(cells);
            if group.trials.len() > 1 {
                table.row(spreads(group, kind, row == 0, &shown));
            }
        }
    }
    table
}

/// A rule separates workloads and offered loads, whichever varies more slowly.
fn new_block(before: &Cell, cell: &Cell) -> bool {
    before.workload != cell.workload
        || (before.mode != cell.mode && !cells::same_line(before, cell))
}

/// R and W, the labels, the workload and the offered load.
pub(super) fn coordinates(group: &Group<'_>, names: &Names) -> Vec<String> {
    let cell = group.cell;
    let offered = match cell.mode {
        Mode::Open { rate } => number::count(rate),
        Mode::Closed { outstanding } => format!("closed {outstanding}"),
        Mode::Idle => NONE.to_string(),
    };
    vec![names.levels(cell), names.labels(cell), cell.workload.clone(), offered]
}

fn measures(group: &Group<'_>, kind: &str, info: &RunInfo, shown: &[f64]) -> Vec<String> {
    let operations = group.operations(kind);
    let at = |of: Metric| number::median(&group.microseconds(&of)).map_or(NONE.into(), number::ms);
    let sum = |count: fn(&OperationResult) -> u64| {
        operations.iter().map(|operation| count(operation)).sum::<u64>() as f64
    };
    let mut cells = vec![kind.to_string()];
    cells.extend(shown.iter().map(|it| at(Metric::latency(kind, *it))));
    let not_found = sum(|operation| operation.outcomes.not_found);
    cells.extend([
        at(Metric::service_time(kind, 99.0)),
        verdict_words(group, kind, info),
        number::grouped(sum(|operation| operation.outcomes.failed)),
        number::grouped(sum(|operation| operation.outcomes.unknown)),
        // Mostly nothing, and then there is no such column.
        if not_found > 0.0 { number::grouped(not_found) } else { String::new() },
    ]);
    cells
}

/// The line beneath a median: from the smallest to the largest repeat.
fn spreads(group: &Group<'_>, kind: &str, first: bool, shown: &[f64]) -> Vec<String> {
    let repeats = group.operations(kind).len();
    let range = |values: Vec<f64>, show: fn(f64) -> String| {
        number::spread(&values)
            .map_or(NONE.into(), |(low, high)| format!("{}–{}", show(low), show(high)))
    };
    let mut cells = vec![String::new(); 12 + shown.len()];
    if first {
        cells[4] = range(achieved(group), number::count);
    }
    cells[5] = format!("  {repeats} repeat{}", if repeats == 1 { "" } else { "s" });
    let latencies = shown.iter().map(|it| Metric::latency(kind, *it));
    for (column, of) in
        (FIRST_PERCENTILE..).zip(latencies.chain([Metric::service_time(kind, 99.0)]))
    {
        cells[column] = range(group.microseconds(&of), number::ms);
    }
    cells
}

/// `met`, `missed p99`, with repeats `missed p99 (1 of 3)`.
fn verdict_words(group: &Group<'_>, kind: &str, info: &RunInfo) -> String {
    let judge = |trial: &&Trial| {
        let operation = trial.operations.iter().find(|it| it.kind == kind)?;
        Some(targets::judge_in(trial, operation, info))
    };
    let verdicts = Vec::from_iter(group.trials.iter().filter_map(judge));
    let all = verdicts.len();
    let mut missed: Vec<&str> = Vec::new();
    for verdict in &verdicts {
        match verdict {
            Verdict::Missed(percentiles) => {
                missed.extend(percentiles.iter().map(String::as_str));
            }
            Verdict::NoData => missed.push("(no data)"),
            Verdict::Met | Verdict::NoTarget => {}
        }
    }
    missed.sort_unstable();
    missed.dedup();
    let failing = verdicts
        .iter()
        .filter(|verdict| matches!(verdict, Verdict::Missed(_) | Verdict::NoData))
        .count();
    match failing {
        0 if verdicts.iter().all(|verdict| *verdict == Verdict::NoTarget) => NONE.into(),
        0 => "met".into(),
        _ if all == 1 => format!("missed {}", missed.join(" ")),
        _ => format!("missed {} ({failing} of {all})", missed.join(" ")),
    }
}

/// The highest rate is sought, this one does not count as kept, and no other word says so.
pub(crate) fn is_missed(group: &Group<'_>, info: &RunInfo) -> bool {
    info.seeks_capacity()
        && matches!(group.cell.mode, Mode::Open { .. })
        && group.trials.iter().any(|trial| trial.trouble().is_none() && !trial.cut)
        && !info.sustains(&group.all)
}

/// Whether the schedule was kept, and whether the time was served.
fn saturation(group: &Group<'_>, info: &RunInfo, first: bool) -> String {
    let all = group.trials.len();
    let of_all = |word: &str, count: usize| match count {
        0 => None,
        count if count < all => Some(format!("{word} {count} of {all}")),
        _ => Some(word.to_string()),
    };
    if !first {
        return String::new();
    }
    let saturated =
        of_all("FAILING", group.failing()).or_else(|| of_all("SATURATED", group.saturated()));
    let missed = is_missed(group, info).then(|| "MISSED".to_string());
    let kept = (saturated.is_none() && missed.is_none()).then(|| "kept".to_string());
    let cut = of_all("CUT", group.cut());
    let disturbed = (group.disturbed > 0).then(|| match group.disturbed {
        all_of_them if group.is_disturbed() => {
            format!("DISTURBED {all_of_them}")
        }
        left_out => format!("{left_out} disturbed left out"),
    });
    [kept, saturated, missed, cut, disturbed].into_iter().flatten().collect::<Vec<_>>().join(", ")
}
