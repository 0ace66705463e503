//! What a run will do, for `--dry-run` and before its first trial.

use super::long;
use crate::backend::estimate::expected;
use crate::backend::{Context, estimate};
use crate::common::progress::about;
use quorate_experiment::plan::names::numbered_title as title;
use quorate_experiment::plan::{Plan, names};
use quorate_report::record::Trial;

/// The trials that would run beside those that are `there` already. Of a search only the first one
/// is known.
pub fn listing(plan: &Plan, there: &[Trial]) -> String {
    let (Plan { spec, drawn, .. }, trials) = (plan, plan.with_added());
    let mut lines = vec![format!("{}: {}", spec.name, spec.question)];
    lines.extend(spec.describe_hosts());
    let finished = Vec::from_iter(there.iter().filter(|it| !it.cut).map(|it| &it.cell));
    if !finished.is_empty() {
        lines.push(format!("trials already measured: {}", finished.len()));
    }
    let all = trials.iter().enumerate();
    if spec.searches_rate() {
        let each = all.map(|(index, it)| (index + 1, trials.len(), names::title(it)));
        lines.extend(each.map(|(at, of, title)| format!("search {at}/{of} begins with {title}")));
        lines.push(format!("{} in all", about(expected(plan))));
    } else {
        let left = all.filter(|(_, it)| !finished.contains(&&it.cell));
        lines.extend(left.clone().map(|(index, it)| title(index + 1, trials.len(), it)));
        let left: Vec<_> = left.map(|(_, planned)| planned.clone()).collect();
        lines.push(about(estimate::of(plan, &left)));
    }
    lines.extend(long::note(plan).into_iter().chain(plan.warning()));
    lines.extend((!drawn.is_empty()).then(|| format!("faults:\n{}", drawn.trim_end())));
    lines.join("\n") + "\n"
}

/// Says what a run is about to do. `done`: the trials that a resumed one has already.
pub fn announce(Context { plan, fleet, progress, .. }: Context, done: usize) {
    let (Plan { spec, drawn, .. }, number) = (plan, plan.with_added().len());
    let expected = about(expected(plan));
    let (one, many) =
        if spec.searches_rate() { ("search", "searches") } else { ("trial", "trials") };
    let what = if number == 1 { one } else { many };
    progress.say(&format!("{}: {}", spec.name, spec.question));
    let done = Some(done).filter(|done| *done > 0);
    let done = done.map_or(String::new(), |done| format!(" in all; already measured: {done}"));
    let primes = plan.spec.prime_s > 0.0;
    let priming = if primes { " plus priming" } else { "" };
    progress.say(&format!("{number} {what}, {expected}{priming}{done}"));
    plan.notes.iter().for_each(|note| progress.say(note));
    if fleet.is_remote() {
        let names = Vec::from_iter(fleet.hosts.iter().map(|it| it.name.as_str()));
        progress.say(&format!("hosts: {}", names.join(", ")));
    }
    long::note(plan).iter().chain(&plan.warning()).for_each(|it| progress.say(it));
    if !drawn.is_empty() {
        progress.say(&format!("faults that were drawn:\n{}", drawn.trim_end()));
    }
}
