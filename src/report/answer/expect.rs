//! What `expect:` asks of every choice. It makes an experiment a test.

use super::choices::{Choice, Table};
use super::conditions::{clauses_of, failures_at, worst_of_each};
use super::decide::{Answer, Failure, Outcome};
use super::doubts;
use super::figure::{Figure, no_write_succeeded};
use super::late;
use super::notes;
use super::wanted::{Condition, Limit};
use super::words::percent;
use crate::group::distinct;
use crate::trial::{FaultWindow, RunInfo, Trial};

impl Answer {
    /// None: the experiment expects nothing or has not ended, or the answer says what did not hold.
    pub(super) fn expected_sentence(&self, info: &RunInfo, trials: &[Trial]) -> Option<String> {
        let is_kept = info.expect.is_some() && self.unmet.is_empty() && !info.interrupted;
        let outage = notes::outage_in_a_closed_loop(self, trials);
        let are_faults_idle = super::setup::faults_without_load(trials).is_some();
        let trials = trials.iter().filter(|trial| !info.searched || info.is_met_by(trial));
        let trials: Vec<_> = trials.collect();
        let (limits, all) = (limits(info), trials.len());
        let missed = trials.iter().filter(|trial| !limits.iter().all(|it| it.holds(trial)));
        let mut faults = trials.iter().flat_map(|trial| &trial.faults);
        let failed = trials.iter().filter_map(|it| Figure::Failed.of(it)).fold(0.0, f64::max);
        let mut promises = limits.iter().filter(|it| it.is_promise() || it.figure.is_of_promises());
        let reservation = if faults.any(|it| it.node.ends_with(FaultWindow::NOT_ENDED)) {
            Some("a join or leave had not ended; raise `phases.measure_s`".to_string())
        } else if failed > 0.1 {
            Some(format!("up to {} of the operations failed", percent(failed)))
        } else if trials.iter().any(|trial| no_write_succeeded(trial)) {
            Some("in some trial no write succeeded".to_string())
        } else if let Some(why) = promises.find_map(|limit| limit.figure.by_luck(&trials)) {
            Some(format!("by luck: {why}"))
        } else if are_faults_idle {
            Some("no request met a fault".to_string())
        } else {
            outage
        };
        let did = clauses_of(&conditions(info), !info.targets.is_empty());
        let middle =
            if limits.iter().all(|it| it.figure.is_averaged()) { "mean" } else { "median" };
        is_kept.then(|| match (missed.count(), reservation) {
            (0, None) => format!("Every choice {did}"),
            (0, Some(what)) => format!("Every choice {did}, but {what}"),
            (some, what) => format!(
                "In the {middle} every choice {did}, but not in {some} of {all} trials{}",
                what.map_or(String::new(), |what| format!("; and {what}"))
            ),
        })
    }

    /// What did not hold is the answer, whatever else was measured.
    pub(super) fn held_against(mut self, info: &RunInfo, trials: &[Trial]) -> Answer {
        let table = Table::whole(trials);
        let (limits, mut unmet, mut out) = (limits(info), Vec::new(), Vec::new());
        for choice in &table.choices {
            let failures = failures(info, &table, choice, trials);
            unmet.extend(failures.iter().map(|it| format!("{}: {}", choice.name, it.sentence())));
            out.extend(failures.first().map(|_| &choice.name));
            if let Some(judged) = self.choices.iter_mut().find(|it| it.name == choice.name) {
                let missed = failures.iter().map(|it| it.missed).fold(judged.missed, usize::max);
                judged.missed = missed.min(judged.trials);
                judged.failures.retain(|it| !failures.contains(it));
                judged.failures.extend(failures);
            }
        }
        let skipped = info.skipped.keys().filter(|_| !limits.is_empty());
        unmet.extend(skipped.map(|store| format!("{store}: not measured")));
        let is_in = |choice: &Choice<'_>, _| !out.contains(&&choice.name);
        let untested = doubts::untested(None, &conditions(info), (&table, is_in), info, trials);
        let next = untested.as_ref().map(|(_, next)| next.to_string());
        unmet.extend(untested.map(|(sentence, _)| sentence.trim_end_matches('.').to_string()));
        let is_test = info.expect.is_some() && info.answer.is_none();
        let invalid = notes::invalid_data(trials).filter(|_| is_test);
        unmet.extend(invalid.map(|_| "Reads returned values that nobody wrote".to_string()));
        if unmet.is_empty() {
            return if is_test { self.of_a_test(info, trials) } else { self };
        }
        self.choices.iter_mut().for_each(|judged| judged.ratio = None);
        self.choices.sort_by_key(|judged| !judged.failures.is_empty());
        let lead = if is_test { "Failed:" } else { "Not as expected." };
        let sentence = format!("{lead} {}.", unmet.join(". "));
        let sure = late::disturbed(self.choices.iter());
        Answer { outcome: Outcome::NotAsExpected, sentence, sure, next, unmet, ..self }
    }

    /// What `expect` asks has held, and nobody has asked which choice is the best.
    fn of_a_test(mut self, info: &RunInfo, trials: &[Trial]) -> Answer {
        let Some(held) = self.expected_sentence(info, trials) else { return self };
        if self.outcome == Outcome::NoneMeets {
            let why = self.sentence.trim_start_matches("No verdict: ");
            return Answer { sentence: format!("Failed: {}", self.going_on(why)), ..self };
        }
        self.choices.iter_mut().for_each(|judged| (judged.ratio, judged.trails) = (None, None));
        let missed = self.choices.iter().filter(|it| !it.failures.is_empty());
        let mut sure: Vec<String> =
            missed.map(|it| format!("Beside that, {}: {}.", it.name, it.reasons())).collect();
        let (behind, all) = (trials.iter().filter(|it| it.saturated).count(), trials.len());
        if behind > 0 && !info.searched {
            sure.push(format!("{behind} of {all} trials did not reach the offered rate."));
        }
        let sentence = format!("Passed: {}.", self.going_on(&held));
        Answer { outcome: Outcome::Passed, sentence, sure: sure.join(" "), next: None, ..self }
    }

    /// A sentence as the rest of another. The name of a choice keeps its capital.
    pub(super) fn going_on(&self, sentence: &str) -> String {
        let is_name = self.choices.iter().any(|it| sentence.starts_with(&it.name));
        let mut text = sentence.to_string();
        let is_word = text.chars().nth(1).is_some_and(char::is_lowercase);
        if let Some(first) = text.get_mut(..1).filter(|_| is_word && !is_name) {
            first.make_ascii_lowercase();
        }
        text
    }
}

/// In a test no choice is picked, so each must meet the targets, too.
fn conditions(info: &RunInfo) -> Vec<Condition> {
    let Some(expected) = &info.expect else { return Vec::new() };
    let has_targets = info.answer.is_none() && !info.targets.is_empty();
    let targets = has_targets.then_some(Condition::Targets);
    distinct(expected.parse().into_iter().flatten().chain(targets))
}

pub(super) fn limits(info: &RunInfo) -> Vec<Limit> {
    distinct(conditions(info).iter().flat_map(|condition| condition.limits(&info.targets)))
}

/// What did not hold for a choice.
fn failures(info: &RunInfo, table: &Table<'_>, choice: &Choice<'_>, all: &[Trial]) -> Vec<Failure> {
    let limits = limits(info);
    let loads = (0..table.loads.len()).filter(|load| !choice.at[*load].is_empty());
    let is_met = |load: usize| info.is_rate_kept(&choice.at[load]);
    // A search overloads on purpose. What it must not break there are the promises.
    let has_found = info.searched && loads.clone().any(is_met);
    let failures = loads.flat_map(|load| {
        let mut found = failures_at(table, choice, &limits, load);
        let counts = !has_found || is_met(load);
        let is_safety = |limit: &Limit| limit.is_promise() && limit.figure != Figure::Failed;
        found.retain(|(place, _)| counts || is_safety(&limits[*place]));
        found
    });
    match worst_of_each(failures.collect()) {
        none if none.is_empty() => Vec::from_iter(doubts::hidden_miss(table, choice, &limits, all)),
        some => some,
    }
}
