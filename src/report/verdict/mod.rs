//! Decides which choice answers an experiment's question.
//! docs/concepts/verdicts.md describes the method.
//!
//! ```text
//! trials ─► observe ─► conditions, contrast ─► decide ─► render ─► Answer
//! ```
//!
//! 1. The registry gives each metric its scale, minimum sample and biases.
//! 2. `observe`: a trial yields bounds on a metric, or a `Reason` why it did not test it.
//! 3. `conditions`: a condition is met, violated or unknown. `implied` adds the default ones.
//! 4. `contrast`, `decide`: a winner meets every condition and beats every rival not ruled out.
//! 5. `decide`: the decision is made with and without disturbed trials, and must not change.
//!
//! A **choice** is what the experimenter controls: R, W, a strategy, an engine. A **load** is what
//! it has to cope with: the workload, its rate, the size of the cluster, the network.
//!
//! # Invariants
//!
//! * The trial is the statistical unit, because the requests of one trial are not independent.
//! * Trials are compared in pairs only where their recorded seeds say that they are pairs.
//! * Wider bounds can withhold a verdict. They never make another choice win.
//! * Text is output only: nothing in `render` or `warnings` affects an outcome.
//!
//! # Caveats
//!
//! * All loads have the same weight, unless `cases` answers for each.

mod broken;
pub(crate) mod capacity;
mod cases;
mod complete;
mod conditions;
mod contrast;
mod decide;
mod describe;
mod effects;
mod flaws;
pub(crate) mod goal;
mod headline;
mod implied;
mod interpreter;
mod observe;
mod question;
mod reason;
mod render;
mod result;
pub mod search;
mod simulated;
pub(crate) mod targets;
#[cfg(test)]
mod tests;
pub(crate) mod tradeoff;
mod warnings;

use crate::number::percent;
use crate::record::Run;
use crate::text::Sheet;
use crate::tidy::choices::Grid;
use cases::Cases;
pub(crate) use cases::{Case, Standings};
pub(crate) use complete::complete;
pub(crate) use conditions::check;
pub(crate) use contrast::{bias, is_uneven, samples};
use decide::{Decision, Rules};
pub(crate) use decide::{holm_at, may_be_own, with_disturbed};
pub use effects::Effect;
pub(crate) use flaws::flaws;
pub use goal::{Condition, Goal, Limit, metrics_named};
pub(crate) use observe::{Bounds, Sample, unexercised};
pub(crate) use question::Question;
pub(crate) use reason::{ANY_RUN, Reason, resume, search_advice};
pub use result::{Answer, Failure, Judged, Outcome, Ratio};
pub use simulated::simulates;
use std::collections::BTreeSet;
use tradeoff::Tradeoff;
pub(crate) use warnings::looks;

/// What the failures in the answer are about, whatever their sizes: the name of each choice and
/// metric, and whether the limit was missed or only not confirmed.
pub fn failed_conditions(run: &Run) -> BTreeSet<(String, String, bool)> {
    let decision = decide::decide(&run.info, &run.trials, Rules::of(&run.design));
    let mut all = BTreeSet::new();
    for row in &decision.rows {
        for check in decision.failures(row) {
            all.insert((row.name.clone(), check.limit.metric.name().into(), check.is_missed()));
        }
    }
    all
}

/// Answers the question of a run from its record alone.
pub(crate) fn answer(run: &Run) -> Answer {
    let Run { info, trials, design } = run;
    let mut decision = decide::decide(info, trials, Rules::of(design));
    let tradeoff = Tradeoff::asked(run);
    let mut warnings = Vec::from_iter(broken::warnings(info));
    warnings.extend(tradeoff.as_ref().and_then(Tradeoff::warning));
    // A trade-off or the cases take the place of the ranking, but not of a failure.
    let is_whole = decision.outcome != Outcome::NotAsExpected
        && !info.interrupted
        && info.skipped.is_empty()
        && !info.has_broken_strategy();
    let cases = (is_whole && tradeoff.is_none()).then(|| Cases::of(run)).flatten();
    let has_curve =
        |it: &Tradeoff| decision.outcome != Outcome::NoneMeets || !it.scenarios.is_empty();
    let tradeoff = tradeoff.filter(|it| is_whole && has_curve(it));
    if let Some(tradeoff) = &tradeoff {
        (decision.outcome, decision.is_sensitive) = (tradeoff.outcome(), false);
    }
    let of_choices = match &cases {
        None => warnings::of_choices(&decision, info, trials),
        Some(cases) => {
            (decision.outcome, decision.is_sensitive) = (cases.outcome(), cases.is_sensitive);
            cases.of_choices.clone()
        }
    };
    warnings.extend(warnings::of(&decision, info, trials, &of_choices));
    warnings.extend(looks(design, design.share_of_level()));
    let floor = decision.floor.map(|it| percent(it - 1.0));
    warnings.extend(floor.map(|it| format!("Two identical clusters differed by {it}.")));
    let (mut answer, _) = render::answer(&decision, &warnings, run);
    broken::conclude(&mut answer, &decision, info);
    let table = match (&tradeoff, &cases) {
        (Some(tradeoff), _) => tradeoff.conclude(&mut answer),
        (_, Some(cases)) => cases.conclude(&mut answer, run),
        _ if decision.outcome == Outcome::NotAsExpected => render::failures(&decision),
        _ => leads(&decision, run).unwrap_or_default(),
    };
    let (standings, cases) = match cases {
        Some(cases) => (cases.standings, cases.all),
        None => (cases::standings(&decision, &answer, run), vec![]),
    };
    let mut headline = vec![answer.sentence.clone()];
    headline.extend(headline::targets(answer.outcome, info, trials));
    answer.sentence = headline.join(" ");
    Answer { headline, table, warnings, cases, standings, ..answer }
}

/// None unless the sentence names a winner whose lead varies.
fn leads(decision: &Decision, Run { info, trials, .. }: &Run) -> Option<Sheet> {
    let is_ranking = matches!(decision.outcome, Outcome::Best | Outcome::Undecided)
        && !info.interrupted
        && !info.has_broken_strategy();
    let goal = decision.goal.as_ref().filter(|_| is_ranking)?;
    headline::Headline { goal, decision, table: &Grid::of(trials, goal.seeks_rate()) }.leads()
}
