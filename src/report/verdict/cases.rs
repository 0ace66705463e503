//! `for_each`: an answer for each value of some axes, because "it depends" is often the finding.

use super::decide::{Decision, Finding, Rules, decide};
use super::headline::Headline;
use super::reason::Advice;
use super::result::{Answer, Judged, Outcome};
use super::{Question, render, warnings};
use crate::record::RunRecord;
use crate::tidy::cases::{of_records, split};
use crate::tidy::choices::Grid;
use serde::Serialize;
use std::collections::BTreeMap;

/// The answer within one case.
#[derive(Clone, Debug, Serialize)]
pub struct Case {
    pub name: String,
    pub answer: Answer,
}

/// What the cases of a run come to.
#[derive(Default)]
pub(super) struct Cases {
    pub all: Vec<Case>,
    pub of_choices: Vec<(String, String)>,
    pub standings: Standings,
    pub is_sensitive: bool,
    advice: Advice,
}

/// By the id of a trial: `best`, `tied` or `ruled out`, if its choice is one of these.
pub(crate) type Standings = BTreeMap<String, &'static str>;

pub(super) fn standings(decision: &Decision, answer: &Answer, run: &RunRecord) -> Standings {
    let is_tied = |name: &str| decision.rows.iter().any(|it| it.name == name && it.is_tied);
    let has_ties = decision.rows.iter().any(|it| it.is_tied);
    let mut all = Standings::new();
    for choice in Grid::whole(&run.trials).choices.iter().filter(|_| answer.choices.len() > 1) {
        let Some(place) = answer.choices.iter().position(|it| it.name == choice.name) else {
            continue;
        };
        let word = match answer.outcome {
            Outcome::Best if has_ties && (place == 0 || is_tied(&choice.name)) => "tied",
            Outcome::Best if place == 0 => "best",
            _ if answer.is_out(&answer.choices[place]) => "ruled out",
            _ => continue,
        };
        all.extend(choice.at.iter().flatten().map(|it| (it.id.clone(), word)));
    }
    all
}

impl Cases {
    /// None if the run asks for one answer, or has only one case.
    pub fn of(run: &RunRecord) -> Option<Cases> {
        let names = Some(run.design.for_each.names()).filter(|it| !it.is_empty())?;
        let parts = split(names, &of_records(&run.trials), run.info.seeks_capacity());
        let parts = parts.ok().filter(|it| it.len() > 1 && run.info.answer.is_some())?;
        let parts = Vec::from_iter(parts.into_iter().map(|(name, rows)| {
            let mut part = run.with(rows.iter().map(|it| run.trials[*it].clone()).collect());
            part.info.expect = None;
            (name, part)
        }));
        // Bonferroni's correction, since each ranking could name a false winner.
        let rankings = parts.iter().filter(|it| Grid::whole(&it.1.trials).choices.len() > 1);
        let (mut rules, mut cases) = (Rules::of(&run.design), Cases::default());
        rules.share /= rankings.count().max(1) as f64;
        parts.into_iter().for_each(|(name, part)| cases.add(name, &part, rules));
        Some(cases)
    }

    fn add(&mut self, name: String, run: &RunRecord, rules: Rules) {
        let decision = decide(&run.info, &run.trials, rules);
        let (mut answer, advice) = render::answer(&decision, &[], run);
        self.advice.add(advice);
        answer.sentence = answer.sentence.replace('\n', " ");
        // The case is all that tells a choice without rivals from the others.
        let is_alone = decision.rows.len() == 1;
        if let Some(goal) = decision.goal.as_ref().filter(|_| is_alone)
            && decision.finding == Finding::Winner
        {
            let table = &Grid::of(&run.trials, goal.seeks_rate());
            answer.sentence = Headline { goal, decision: &decision, table }.alone() + ".";
        }
        for (choice, fact) in warnings::of_choices(&decision, &run.info, &run.trials) {
            let who = if is_alone { name.clone() } else { format!("{choice} ({name})") };
            self.of_choices.push((who, fact));
        }
        self.standings.extend(standings(&decision, &answer, run));
        self.is_sensitive |= decision.is_sensitive;
        self.all.push(Case { name, answer });
    }

    /// The worst of the outcomes.
    pub fn outcome(&self) -> Outcome {
        let has = |outcome: &Outcome| self.all.iter().any(|it| it.answer.outcome == *outcome);
        let worst_first = [Outcome::NoneMeets, Outcome::Undecided, Outcome::NoData];
        worst_first.into_iter().find(has).unwrap_or(Outcome::Best)
    }

    /// Replaces the ranking in `answer`. Returns a sentence for each case.
    pub fn conclude(&self, answer: &mut Answer, run: &RunRecord) -> Vec<String> {
        let choices = self.all.iter().flat_map(|Case { name, answer }| {
            answer.choices.iter().map(move |it| match answer.choices.len() {
                1 => Judged { name: name.clone(), ..it.clone() },
                _ => Judged { name: format!("{} ({name})", it.name), ..it.clone() },
            })
        });
        answer.choices = choices.collect();
        answer.next = self.advice.text(run);
        answer.effects.clear();
        self.all.iter().map(|it| format!("{}: {}", it.name, it.answer.sentence)).collect()
    }
}
