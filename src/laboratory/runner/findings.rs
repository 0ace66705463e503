//! Keeps track of the strategies of other crates that are broken, or lack a quality.

use super::laws;
use crate::backend::Context;
use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use quorate_laws::Checked;
use quorate_laws::Report;
use quorate_report::record::StrategyFinding;
use quorate_strategies::guard::Breach;
use quorate_strategies::registry::AnyChoice;
use rayon::prelude::*;

#[derive(Default)]
pub struct Findings {
    pub all: Vec<StrategyFinding>,
    /// The id of each recorded trial, and the strategies that may yet rule it out.
    kept: Vec<(String, Vec<AnyChoice>)>,
}

fn is_about(finding: &StrategyFinding, choice: &AnyChoice) -> bool {
    finding.family == choice.family() && finding.strategy == choice.label()
}

/// What a strategy's laws have shown, if any has failed, and whether it is broken.
fn conclusion(report: &Report) -> Option<(String, bool)> {
    let failed = || report.laws().iter().filter(|it| it.failure().is_some());
    let told = |it: &Checked| Some(format!("`{}` ({})", it.name, it.failure()?.what));
    if let Some(law) = failed().find(|it| it.is_fatal()) {
        return Some((format!("breaks the law {}", told(law)?), true));
    }
    let names = Vec::from_iter(failed().map(|it| format!("`{}`", it.name)));
    let what = match &names[..] {
        [] => return None,
        [_] => format!("lacks the quality {}", told(failed().next()?)?),
        _ => format!("lacks the qualities {}", names.join(", ")),
    };
    Some((what, false))
}

impl Findings {
    /// Runs the laws of each strategy of the plan, once for each of its settings.
    pub fn check_laws(&mut self, context: Context) -> Result<(), Error> {
        let mut choices = Vec::new();
        for choice in context.plan.trials.iter().flat_map(Planned::outside_strategies) {
            if !choices.contains(&choice) && !self.is_broken(&choice) {
                context.progress.step(&format!("checking the laws of {}", choice.label()));
                choices.push(choice);
            }
        }
        let check = |it| context.interrupt.check().and_then(|()| laws::check(it));
        let reports: Vec<_> = choices.par_iter().map(check).collect::<Result<_, _>>()?;
        for (choice, report) in choices.iter().zip(reports) {
            if let Some(report) = report.as_ref().ok().filter(|it| !it.is_safe()) {
                context.progress.say(report.to_string().trim_end());
            }
            let found = report.map_or_else(|crash| Some((crash, true)), |it| conclusion(&it));
            if let Some((what, is_broken)) = found {
                self.add(choice, what, is_broken);
            }
        }
        Ok(())
    }

    fn add(&mut self, choice: &AnyChoice, what: String, is_broken: bool) {
        let users = self.kept.iter().filter(|it| is_broken && it.1.contains(choice));
        let trials = users.map(|it| it.0.clone()).collect();
        let (family, strategy) = (choice.family().to_string(), choice.label());
        self.all.retain(|it| !is_about(it, choice));
        self.all.push(StrategyFinding { family, strategy, what, is_broken, trials });
    }

    fn is_broken(&self, choice: &AnyChoice) -> bool {
        self.all.iter().any(|it| it.is_broken && is_about(it, choice))
    }

    pub fn rule_out(&self, planned: &Planned) -> bool {
        self.all.iter().any(|it| it.is_broken)
            && planned.outside_strategies().iter().any(|it| self.is_broken(it))
    }

    pub fn note_kept(&mut self, id: &str, planned: &Planned) {
        self.kept.push((id.to_string(), planned.outside_strategies()));
    }

    /// Rules out the strategies that have broken in a trial. Returns a clause for each, followed
    /// by its traceback if it has one.
    pub fn note_breaches(&mut self, planned: &Planned, breaches: &[Breach]) -> Vec<String> {
        let (used, mut clauses) = (planned.outside_strategies(), Vec::new());
        for first in breaches {
            let count = breaches.iter().filter(|it| it.is_like(first)).map(|it| it.count).sum();
            let breach = Breach { count, ..first.clone() };
            let is_named =
                |it: &&AnyChoice| (it.family(), it.name()) == (&first.family, &first.strategy);
            // Otherwise one of them has built the strategy that broke.
            let is_known = used.iter().any(|it| is_named(&it));
            for choice in used.iter().filter(|it| !is_known || is_named(it)) {
                if !self.is_broken(choice) {
                    let what = if is_known { breach.deed() } else { format!("ran when {breach}") };
                    self.add(choice, what, true);
                    let told =
                        |it: &StrategyFinding| format!("{}\n{}", it.clause(), first.traceback);
                    clauses.extend(self.all.last().map(|it| told(it).trim_end().to_string()));
                }
            }
        }
        clauses
    }

    /// The error of a run in which every trial is ruled out.
    pub fn nothing_left(&self) -> Option<Error> {
        let broken = Vec::from_iter(self.all.iter().filter(|it| it.is_broken));
        let is_out = |id: &String| broken.iter().any(|it| it.trials.contains(id));
        let clauses = Vec::from_iter(broken.iter().map(|it| it.clause())).join("; ");
        (!broken.is_empty() && self.kept.iter().all(|it| is_out(&it.0)))
            .then(|| Error::Report(format!("no trial counts, because {clauses}")))
    }
}
