//! A broken strategy withholds the verdict, since it may have been the answer.

use super::decide::{Decision, Finding};
use super::result::{Answer, Outcome};
use crate::record::RunInfo;

/// One sentence for each quality that a strategy lacks.
pub(super) fn warnings(info: &RunInfo) -> impl Iterator<Item = String> {
    let lacking = info.strategies.iter().filter(|it| !it.is_broken);
    lacking.map(|it| format!("T{}.", &it.clause()[1..]))
}

/// Replaces the conclusion of a run with a broken strategy.
pub(super) fn conclude(answer: &mut Answer, decision: &Decision, info: &RunInfo) {
    let broken = Vec::from_iter(info.strategies.iter().filter(|it| it.is_broken));
    if broken.is_empty() {
        return;
    }
    let clauses = Vec::from_iter(broken.iter().map(|it| it.clause()));
    let rest = match (&decision.rows[..], &decision.goal) {
        _ if !answer.unmet.is_empty() => format!(" {}", answer.sentence),
        ([leader, _, ..], Some(goal))
            if decision.finding == Finding::Winner && !info.interrupted =>
        {
            format!(" Of the other choices, {} leads in {}.", leader.name, goal.metric.title())
        }
        _ => String::new(),
    };
    let (word, outcome) = match info.expect {
        Some(_) => ("Failed", Outcome::NotAsExpected),
        None => ("No verdict", Outcome::Undecided),
    };
    let are = if clauses.len() == 1 { "It is" } else { "They are" };
    let clauses_text = clauses.join("; ");
    answer.sentence = format!("{word}: {clauses_text}. {are} ruled out, with all trials.{rest}");
    answer.next = Some("Correct it, or leave it out, and run the experiment again.".to_string());
    (answer.outcome, answer.expected) = (outcome, None);
    answer.unmet.extend(clauses);
}
