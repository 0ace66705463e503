//! `for_each`: an answer for each value of some axes, because "it depends" is often the finding.

use super::decide::{Decision, Finding, Rules, decide};
use super::headline::{AMONG, Headline};
use super::reason::Advice;
use super::result::{Answer, Judged, Outcome};
use super::{Question, render, warnings};
use crate::record::{Aliases, Run};
use crate::text::Sheet;
use crate::tidy::cases::{of_records, split_with};
use crate::tidy::choices::Grid;
use crate::words::{list, quoted};
use serde::Serialize;
use std::collections::BTreeMap;

/// The answer within one case.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub(crate) struct Case {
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
    /// For each case: its name, its best choices, their value and a note.
    rows: Vec<[String; 4]>,
    /// The best choices of each case that has a winner among several.
    winners: Vec<Vec<String>>,
    /// Of each case that has one choice, the value by which it is sorted, and its place.
    sole: Vec<(f64, usize)>,
    /// Such as `read p99`, and `lowest read p99`.
    metric: String,
    best: String,
    /// Some winner had rivals that missed a condition.
    has_misses: bool,
}

/// By the id of a trial: `best`, `tied` or `ruled out`, if its choice is one of these.
pub(crate) type Standings = BTreeMap<String, &'static str>;

pub(super) fn standings(decision: &Decision, answer: &Answer, run: &Run) -> Standings {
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
    pub fn of(run: &Run) -> Option<Cases> {
        let names = Some(run.design.for_each.names()).filter(|it| !it.is_empty())?;
        let (trials, aliases) = (of_records(&run.trials), Aliases::of(&run.trials));
        let parts = split_with(names, &trials, run.info.seeks_capacity(), &aliases);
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

    fn add(&mut self, name: String, run: &Run, rules: Rules) {
        let decision = decide(&run.info, &run.trials, rules);
        let (mut answer, advice) = render::answer(&decision, &[], run);
        self.advice.add(advice);
        let is_alone = decision.rows.len() == 1;
        let [best, value, note] = self.row(&decision, &mut answer, run);
        self.rows.push([name.clone(), best, value, note]);
        for (choice, fact) in warnings::of_choices(&decision, &run.info, &run.trials) {
            let who = if is_alone { name.clone() } else { format!("{choice} ({name})") };
            self.of_choices.push((who, fact));
        }
        self.standings.extend(standings(&decision, &answer, run));
        self.is_sensitive |= decision.is_sensitive;
        self.all.push(Case { name, answer });
    }

    /// The best choices of the next case, their value, and a note.
    fn row(&mut self, decision: &Decision, answer: &mut Answer, run: &Run) -> [String; 3] {
        let none = if answer.outcome == Outcome::NoneMeets { "none" } else { "no verdict" };
        let Some((goal, leader)) = decision.goal.as_ref().zip(decision.rows.first()) else {
            return [none.into(), String::new(), answer.sentence.clone()];
        };
        let table = &Grid::of(&run.trials, goal.seeks_rate());
        let headline = Headline { goal, decision, table };
        let (value, (best, has_misses)) = (headline.value(leader), headline.best());
        match decision.finding {
            Finding::Winner => (self.metric, self.best) = (headline.metric().title(), best),
            Finding::Unbeaten(place, reason) if decision.rows[place].misses() == 0 => {
                let [own, other] = [leader, &decision.rows[place]].map(|it| quoted(&it.name));
                return [none.into(), String::new(), format!("{own} against {other}: {reason}")];
            }
            _ => return [none.into(), String::new(), answer.sentence.clone()],
        }
        if decision.rows.len() == 1 {
            // The case is all that tells a choice without rivals from the others.
            answer.sentence = headline.alone() + ".";
            let size = crate::number::median(&leader.values).unwrap_or(f64::INFINITY);
            self.sole.push((size, self.rows.len()));
            return [String::new(), value, String::new()];
        }
        let tied = decision.rows.iter().filter(|it| it.is_tied);
        let names = Vec::from_iter([leader].into_iter().chain(tied).map(|it| it.name.clone()));
        let best = match names.len() {
            count @ 3.. if count == decision.rows.len() => format!("all {count} choices"),
            _ => list(&names),
        };
        self.has_misses |= has_misses;
        self.winners.push(names);
        [best, value, headline.margin()]
    }

    /// What the table comes to.
    fn sentence(&self) -> String {
        let Cases { metric, best, winners, .. } = self;
        let all = self.all.len();
        let cases = |count: usize| match count {
            2 if all == 2 => "both cases".to_string(),
            _ if count == all => format!("all {all} cases"),
            _ => format!("{count} of {all} cases"),
        };
        let among = if self.has_misses { AMONG } else { "" };
        let everywhere = |name: &&String| winners.iter().all(|it| it.contains(name));
        let common = Vec::from_iter(winners.iter().take(1).flatten().filter(everywhere));
        let mut sole = self.sole.clone();
        sole.sort_by(|a, b| a.0.total_cmp(&b.0));
        let end = |place: usize| format!("{} ({})", self.rows[place][0], self.rows[place][2]);
        let mut sentences = Vec::from_iter(match (&common[..], &sole[..]) {
            ([], _) if !winners.is_empty() => {
                Some(format!("Which choice has the {best}{among} depends on the case."))
            }
            ([], []) => None,
            ([], [only]) => {
                Some(format!("Only one case has a result for {metric}: {}.", end(only.1)))
            }
            ([], [low, .., high]) => Some(format!(
                "Across {} cases, {metric} ranges from {} to {}.",
                sole.len(),
                end(low.1),
                end(high.1)
            )),
            (names, _) => {
                let verb = match names {
                    [_] if winners.iter().all(|it| it.len() == 1) => "has",
                    [_] => "has or ties for",
                    _ => "tie for",
                };
                let names = list(names.iter().map(|it| quoted(it)));
                Some(format!("{names} {verb} the {best}{among} in {}.", cases(winners.len())))
            }
        });
        let count = |of: Outcome| self.all.iter().filter(|it| it.answer.outcome == of).count();
        let (missed, open) =
            (count(Outcome::NoneMeets), count(Outcome::Undecided) + count(Outcome::NoData));
        let rest = |count: usize| match count {
            _ if common.is_empty() || winners.len() + count != all => cases(count),
            1 => "the other case".to_string(),
            _ => "the other cases".to_string(),
        };
        sentences.extend(
            (missed > 0).then(|| format!("In {}, no choice meets the conditions.", rest(missed))),
        );
        sentences.extend((open > 0).then(|| format!("In {}, there is no verdict.", rest(open))));
        sentences.join(" ")
    }

    /// The worst of the outcomes.
    pub fn outcome(&self) -> Outcome {
        let has = |outcome: &Outcome| self.all.iter().any(|it| it.answer.outcome == *outcome);
        let worst_first = [Outcome::NoneMeets, Outcome::Undecided, Outcome::NoData];
        worst_first.into_iter().find(has).unwrap_or(Outcome::Best)
    }

    /// Replaces the ranking in `answer`. Returns a row for each case.
    pub fn conclude(&self, answer: &mut Answer, run: &Run) -> Sheet {
        let choices = self.all.iter().flat_map(|Case { name, answer }| {
            answer.choices.iter().map(move |it| match answer.choices.len() {
                1 => Judged { name: name.clone(), ..it.clone() },
                _ => Judged { name: format!("{} ({name})", it.name), ..it.clone() },
            })
        });
        answer.choices = choices.collect();
        answer.next = self.advice.text(run);
        answer.effects.clear();
        answer.sentence = self.sentence();
        Sheet::of(["case", "best", &self.metric, "note"], &self.rows)
    }
}
