//! Whether an answer rests on leaving disturbed trials out.
//!
//! A store that takes all cores makes the load late, and its syncs make the hypervisor take time.
//! Bursts of other programs and machines do the same, and no trial tells which it was. So such
//! trials never make a choice win, but they can withhold a verdict.

use super::decide::{Answer, Judged, Outcome, UNEVEN};
use crate::group::{Group, groups};
use crate::trial::Trial;
use std::collections::BTreeMap;

const RELIEVE: &str = "Offer a lower rate, or find a calmer machine with more cores.";

/// What `decide` answers, with a word in its sentence if it would answer otherwise from all trials.
pub(super) fn checked(trials: &[Trial], decide: impl Fn(&[Trial]) -> Answer) -> Answer {
    let mut answer = decide(trials);
    if groups(trials).iter().all(|it| it.disturbed == 0 || it.is_disturbed()) {
        return answer;
    }
    let counting = |counts: fn(&Trial) -> bool| decide(&counting(trials, counts));
    if let Some(best) = best(&answer).filter(|_| trials.iter().any(may_be_own)) {
        let other = counting(may_be_own);
        // An `expect` that only these trials miss withholds no verdict, unless another leads.
        let stands = |it: &Judged| it.failures.is_empty() || !other.unmet.is_empty();
        if !other.choices.first().is_some_and(|it| it.name == best && stands(it)) {
            let sentence = format!(
                "No verdict: {best} is the answer only without trials that the store may have \
                 disturbed itself."
            );
            let sure = format!("With them: {}", other.sentence);
            let (outcome, next) = (Outcome::Undecided, Some(RELIEVE.to_string()));
            return Answer { outcome, sentence, sure, next, ..answer };
        }
    }
    let other = counting(|_| true);
    let has_too_few = |it: &Group<'_>| !it.is_disturbed() && it.has_too_few_calm();
    if answer.unmet.is_empty() && !other.unmet.is_empty() && groups(trials).iter().any(has_too_few)
    {
        let sure = "Disturbed trials count, since too few are calm. Those would pass.";
        let sure = format!("{} {sure}", other.sure).trim().to_string();
        return Answer { sure, next: Some(RELIEVE.to_string()), ..other };
    }
    let is_open = matches!(answer.outcome, Outcome::Undecided | Outcome::NoData);
    let differs = answer.outcome != other.outcome || best(&answer) != best(&other);
    if differs && !(is_open && other.unmet.is_empty()) {
        let which = match groups(trials).iter().any(Group::is_disturbed) {
            true => "the counted",
            false => "the calm",
        };
        answer.sentence = match answer.sentence.split_once(": ") {
            Some((end @ ("Passed" | "Failed"), why)) => format!("{end} in {which} trials: {why}"),
            _ => format!("In {which} trials, {}", answer.going_on(&answer.sentence)),
        };
        let sure = answer.sure.replacen("Sure: the", "In those, the", 1);
        let with = "Mind that the answer rests on leaving disturbed trials out. With them:";
        answer.sure = format!("{sure} {with} {}", other.sentence);
        if other.sure.contains(UNEVEN) {
            answer.sure += UNEVEN;
        }
    }
    answer
}

fn best(answer: &Answer) -> Option<&str> {
    answer.choices.first().filter(|_| answer.outcome == Outcome::Best).map(|it| &it.name[..])
}

/// Copies in which some disturbed trials count as calm.
pub(crate) fn counting(trials: &[Trial], counts: fn(&Trial) -> bool) -> Vec<Trial> {
    let copy = |trial: &Trial| Trial {
        disturbed: if counts(trial) { Vec::new() } else { trial.disturbed.clone() },
        // They are large, and no answer reads them.
        by_node: BTreeMap::new(),
        ..trial.clone()
    };
    trials.iter().map(copy).collect()
}

/// It was disturbed, and not by other programs.
pub(crate) fn may_be_own(trial: &Trial) -> bool {
    !trial.disturbed.is_empty() && trial.machine.is_some_and(|it| it.crowd() <= 1.0)
}
