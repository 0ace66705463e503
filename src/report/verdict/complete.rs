//! Gives trials the values that only their whole run tells.

use super::Question;
use super::capacity::{Capacity, search_merit};
use super::goal::{Goal, metrics_named};
use crate::collect::{distinct, grouped};
use crate::metric::Metric;
use crate::record::{BACKEND_LABEL, Cell, Run, TARGET_LABEL, Trial, Value};
use crate::tidy::cases::aliases;
use crate::tidy::cells::{Group, groups};
use rayon::prelude::*;
use std::collections::BTreeSet;

/// For a run whose trials have been selected.
pub(crate) fn complete(run: &mut Run) {
    for (found, bounds) in capacities(run) {
        let is_at = |it: &&mut Trial| Cell { repeat: found.repeat, ..it.cell.clone() } == found;
        for trial in run.trials.iter_mut().filter(is_at) {
            trial.values.insert(Metric::capacity().name().into(), bounds);
        }
    }
    mark_absent_counters(run);
    keep_windows(run);
    let aliases = aliases(run);
    run.trials.iter_mut().for_each(|it| it.aliases = aliases.clone());
}

/// Obtains each windowed metric of the question once: that decodes a histogram for every second.
fn keep_windows(Run { info, trials, .. }: &mut Run) {
    let limits = [info.target_limits(), info.stated_limits(), info.expected_limits()].concat();
    let ranked = Vec::from_iter(info.goal().iter().flat_map(Goal::metrics).cloned());
    let mut named = distinct(ranked.into_iter().chain(limits.into_iter().map(|it| it.metric)));
    named.retain(|it| it.window().is_some());
    trials.par_iter_mut().for_each(|trial| {
        let of_kinds = Vec::from_iter(named.iter().flat_map(|it| it.by_kind(&[&*trial])));
        for metric in named.iter().chain(&of_kinds) {
            let value = metric.read(trial);
            trial.values.insert(metric.name().into(), value);
        }
    });
}

/// Each capacity, with the cell at its lower bound.
fn capacities(Run { info, trials, .. }: &Run) -> Vec<(Cell, Value)> {
    let groups = if info.seeks_capacity() { groups(trials) } else { Vec::new() };
    let of = |choice: Cell| {
        let is_own = |cell: &Cell| cell.at_any_rate() == choice;
        let bounds = Capacity::of(info, &groups, is_own)?.bounds();
        let merit = |it: &'_ Group<'_>| search_merit(info, &it.all);
        let own = groups.iter().filter(|it| is_own(it.cell));
        let found = own.reduce(|a, b| if merit(b) > merit(a) { b } else { a })?;
        Some((found.cell.clone(), bounds))
    };
    distinct(groups.iter().map(|it| it.cell.at_any_rate())).into_iter().filter_map(of).collect()
}

/// A counter that a trial lacks is 0 if a trial on the same backend, store and build has it, and
/// otherwise not measured. Before version 0.5, trials omitted those that stayed at zero.
fn mark_absent_counters(Run { info, trials, .. }: &mut Run) {
    let (goal, expected) = (info.goal(), info.expected());
    let named = goal.iter().flat_map(Goal::metrics).chain(metrics_named(&expected)).cloned();
    let recorded = BTreeSet::from_iter(trials.iter().flat_map(|it| it.counters.keys()));
    let all = Vec::from_iter(recorded.into_iter().map(|it| Metric::counter(it)).chain(named));
    let origin = |it: &&mut Trial| {
        [BACKEND_LABEL, TARGET_LABEL, "binary"].map(|name| it.cell.labels.get(name).cloned())
    };
    for mut peers in grouped(trials.iter_mut(), origin) {
        let is_absent = |of: &&Metric| peers.iter().all(|it| of.is_unlisted(it));
        for counter in Vec::from_iter(all.iter().filter(is_absent)) {
            for trial in &mut peers {
                trial.values.insert(counter.name().into(), Value::NotMeasured);
            }
        }
    }
}
