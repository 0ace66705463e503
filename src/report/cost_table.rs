//! The table of what the nodes and the load generator have cost.

use super::group::{self, Group, Names};
use super::number::{self, NONE};
use super::summary::{coordinates, new_block};
use super::text::{Align, Column, TextTable};
use super::trial::Trial;
use super::verdict;

pub(super) fn cost_table(groups: &[Group<'_>], names: &Names) -> TextTable {
    let mut table = TextTable::new(vec![
        Column::new("", "R,W", Align::Left, 0),
        Column::new("", "with", Align::Left, 0),
        Column::new("", "workload", Align::Left, 0),
        Column::new("offered", "1/s", Align::Right, 0),
        Column::new("server CPU", "µs per op", Align::Right, 0),
        Column::new("server CPU", "cores", Align::Right, 3),
        Column::new("load CPU", "µs per op", Align::Right, 0),
        Column::new("load CPU", "cores", Align::Right, 3),
        Column::new("server memory", "peak MiB", Align::Right, 2),
        Column::new("lag p50", "ms", Align::Right, 4),
        Column::new("lag p99", "ms", Align::Right, 0),
        Column::new("", "unsent", Align::Right, 1),
        Column::new("", "trials", Align::Right, 1),
    ]);
    // Simulated nodes cost nothing that could be told.
    let groups: Vec<&Group<'_>> = groups.iter().filter(|group| has_processes(group)).collect();
    for (index, group) in groups.iter().enumerate() {
        let before = index.checked_sub(1).map(|before| groups[before].cell);
        if before.is_some_and(|cell| new_block(cell, group.cell)) {
            table.rule();
        }
        let mut cells = coordinates(group, names, true);
        cells.truncate(4);
        cells.extend(costs(group));
        table.row(cells);
    }
    table
}

fn has_processes(group: &Group<'_>) -> bool {
    group.trials.iter().any(|trial| !trial.processes.is_empty())
}

fn costs(group: &Group<'_>) -> Vec<String> {
    let middle = |measure: fn(&Trial) -> f64, show: fn(f64) -> String| {
        number::median(&group.each(measure)).map_or(NONE.into(), show)
    };
    let cores = |value: f64| format!("{value:.2}");
    vec![
        middle(group::server_cpu_per_operation_us, |us| format!("{us:.1}")),
        middle(|trial| group::server_cpu_s(trial) / trial.measured_s, cores),
        middle(group::load_cpu_per_operation_us, |us| format!("{us:.1}")),
        middle(|trial| group::load_cpu_s(trial) / trial.measured_s, cores),
        middle(group::server_memory_mib, number::grouped),
        middle(|trial| verdict::at(&trial.schedule.lag, 50.0), number::ms),
        middle(|trial| verdict::at(&trial.schedule.lag, 99.0), number::ms),
        middle(|trial| trial.schedule.unsent as f64, number::grouped),
        group.trials.len().to_string(),
    ]
}
