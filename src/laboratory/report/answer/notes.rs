//! What a reader must know of a run before he trusts its answer.

use super::choices::{Choice, Table};
use super::wanted::Condition;
use super::{Answer, Outcome, words};
use crate::report::capacity::is_kept;
use crate::report::group::{distinct, is_disturbed};
use crate::report::number;
use crate::report::trial::{Impact, Mode, RunInfo, Trial};

/// How sure the answer is, with all that limits it.
pub(super) fn beside(answer: &Answer, info: &RunInfo, trials: &[Trial]) -> String {
    let is_best = answer.outcome == Outcome::Best;
    let durability =
        || format!("The choices differ in durability: {}.", info.provenance.durability);
    let notes = [
        Some(answer.sure.clone()),
        (is_best && info.provenance.syncs_differ()).then(durability),
        answer.choices.first().filter(|_| is_best).and_then(|it| targets(&it.name, info, trials)),
        info.shaped.then(|| "The load has a shape, so a rate is a mean over time.".to_string()),
        outage_in_a_closed_loop(answer, trials).map(|what| format!("Mind that {what}.")),
        without_compactions(trials),
        without_calm_trials(trials),
    ];
    notes.into_iter().flatten().collect::<Vec<_>>().join(" ").trim().to_string()
}

/// So many trials and operations with invalid data are named; the rest are counted.
const PLACES: usize = 5;

/// What must not be overlooked: data that nobody wrote, and where.
pub(super) fn invalid_data(trials: &[Trial]) -> Option<String> {
    let (mut places, mut all) = (Vec::new(), 0);
    for trial in trials {
        for operation in trial.operations.iter().filter(|all| all.outcomes.invalid > 0) {
            let count = number::grouped(operation.outcomes.invalid as f64);
            places.push(format!("trial {} {} {count}", trial.id, operation.kind));
            all += operation.outcomes.invalid;
        }
    }
    let more = places.len().saturating_sub(PLACES);
    places.truncate(PLACES);
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    (all > 0).then(|| {
        format!(
            "INVALID DATA: {} acknowledged reads returned a value that nobody wrote for that key \
             ({}{more}). Do not trust anything below.",
            number::grouped(all as f64),
            places.join(", ")
        )
    })
}

/// A `where` of its own takes the place of the targets.
fn targets(best: &str, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let goal = info.answer.as_ref()?.goal().ok().filter(|it| !super::decide::is_of_rates(it))?;
    let is_asked = goal.conditions.iter().any(|it| matches!(it, Condition::Targets));
    let limits = Condition::Targets.limits(&info.targets);
    let choice = Table::of(trials, false).choices.into_iter().find(|it| it.name == best)?;
    let holds = |trial: &Trial| limits.iter().all(|limit| limit.holds(trial));
    let misses = choice.at.iter().any(|trials| !trials.is_empty() && !is_kept(trials, holds));
    (misses && !is_asked).then(|| format!("{best} missed a target, and `where` lacks `targets`."))
}

/// Clients that wait send nothing, so an outage hardly shows in shares and percentiles.
pub(super) fn outage_in_a_closed_loop(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let is_out = |name| answer.choices.iter().any(|it| it.name == name && !it.failures.is_empty());
    let longest = |choice: Choice<'_>| {
        let closed = choice.at.iter().flatten();
        let closed = closed.filter(|trial| matches!(trial.cell.mode, Mode::Closed { .. }));
        let impacts = closed.flat_map(|trial| &trial.faults).filter_map(|it| it.impact.as_ref());
        // On a slow network, everybody waits that long all the time.
        let is_unusual =
            |it: &&Impact| it.longest_outage_s * 1e6 > 2.0 * it.before.response_p99_us as f64;
        (
            impacts.filter(is_unusual).map(|impact| impact.longest_outage_s).fold(0.0, f64::max),
            choice.name,
        )
    };
    let all = Table::whole(trials).choices.into_iter().map(longest);
    let hidden = all.filter(|(s, name)| *s >= 0.5 && !is_out(name.clone()));
    let (longest_s, name) = hidden.max_by(|a, b| a.0.total_cmp(&b.0))?;
    Some(format!(
        "{name} had an outage of {longest_s:.1} s, which hardly shows in the failures and \
         percentiles of a closed loop; an open loop would count it"
    ))
}

fn without_compactions(trials: &[Trial]) -> Option<String> {
    let labels = trials.iter().flat_map(|trial| &trial.cell.labels);
    let strategies = distinct(labels.filter(|(name, _)| name.contains("compaction")));
    let has = |counter| trials.iter().any(|it| it.counters.get(counter).is_some_and(|n| *n > 0.0));
    let is_idle = has("quorate_engine_writes_total") && !has("quorate_engine_compactions_total");
    let note = "No compaction ran, so its strategy made no difference: write more, or lower \
                `cluster.engine.lsm.memtable_mib`.";
    (strategies.len() > 1 && is_idle).then(|| note.to_string())
}

/// Names the choices that a busy machine may have made look worse.
fn without_calm_trials(trials: &[Trial]) -> Option<String> {
    let all = Table::whole(trials).choices;
    let some = all.iter().filter(|choice| choice.at.iter().any(|trials| is_disturbed(trials)));
    let names = match some.map(|choice| choice.name.as_str()).collect::<Vec<_>>() {
        names if names.is_empty() => return None,
        names if names.len() == all.len().max(2) => "every choice".to_string(),
        names => words::list(&names),
    };
    Some(format!("Mind that disturbed trials count for {names}, where none was calm."))
}
