//! Conditions in words: what was asked, and how a choice has missed it.

use super::decide::Findings;
use super::figure::{self, Figure};
use super::wanted::{Condition, Limit, Relation};
use super::words::{list, percent};
use crate::report::number;
use crate::report::trial::Trial;

const UNTESTED: &str = "not judged, or no operation put it to the test";

impl super::Failure {
    /// Whether nobody knows if the promise was kept.
    pub(super) fn is_untested(&self) -> bool {
        self.what.ends_with(UNTESTED)
    }

    /// With where and how often: `read p99 12.3 ms, wanted below 10 ms (at 8,000/s, 3 of 3
    /// trials)`.
    pub fn sentence(&self) -> String {
        if self.is_certain {
            return self.what.clone();
        }
        let load = if self.load.is_empty() { String::new() } else { format!("{}, ", self.load) };
        format!("{} ({load}{} of {} trials)", self.what, self.missed, self.trials)
    }
}

/// What was seen and what was wanted: `stale reads 0.12 %, wanted 0 %`.
pub(super) fn failure(limit: &Limit, trials: &[&Trial]) -> String {
    if limit.figure == Figure::Overlap {
        let seen = trials.iter().map(|trial| figure::stale_reads(trial)).fold(0.0, f64::max);
        let seen =
            if seen > 0.0 { format!("; up to {} were", percent(seen)) } else { String::new() };
        let sums = trials.iter().all(|trial| !trial.overlaps());
        let why = if sums { ", since R + W is not above N" } else { "" };
        return format!("reads can be stale{why}{seen}");
    }
    if trials.iter().any(|trial| limit.figure.lacks_deaths(trial)) {
        return "some deaths were not detected while they lasted".to_string();
    }
    let values: Vec<f64> = trials.iter().filter_map(|trial| limit.figure.of(trial)).collect();
    let failing = trials.iter().filter(|trial| limit.fails_too_often(trial));
    let failed: Vec<f64> = failing.filter_map(|trial| Figure::FailedOfKind.of(trial)).collect();
    if let Some(share) = number::median(&failed) {
        let (share, name) = (percent(share), limit.figure.words());
        return format!("{share} of one kind failed, too many for {name} {}", bound(limit));
    }
    if limit.is_promise() && values.len() < trials.len() && values.iter().all(|it| *it == 0.0) {
        return format!("{}: {UNTESTED}", limit.figure.title());
    }
    let seen = match limit.is_promise() {
        true => number::spread(&values).map(|(_, most)| most),
        false => limit.figure.middle(&values),
    };
    let seen = seen.map(|value| limit.figure.with_value(&limit.figure.show(value)));
    let seen = seen.unwrap_or_else(|| format!("{} without data", limit.figure.title()));
    let missed = values.iter().filter(|value| !limit.allows(**value)).count();
    let which = if limit.is_promise() && missed > 1 { " in the worst trial" } else { "" };
    format!("{seen}{which}, wanted {}", bound(limit))
}

fn bound(limit: &Limit) -> String {
    let relation = match limit.relation {
        Relation::Below => "below ",
        Relation::NearBest => return "near the least of all".to_string(),
        Relation::AtMost => "at most ",
        Relation::Equal if limit.value == 0.0 => return "none".to_string(),
        Relation::Equal => "",
        Relation::AtLeast => "at least ",
        Relation::Above => "above ",
    };
    format!("{relation}{}", limit.figure.show(limit.value))
}

/// What the conditions ask, as what a choice did: `met all targets and never read stale data`.
pub(super) fn clauses(found: &Findings<'_>) -> String {
    clauses_of(&found.goal.conditions, found.has_targets)
}

pub(super) fn clauses_of(conditions: &[Condition], has_targets: bool) -> String {
    let clause = |condition: &Condition| match condition {
        Condition::Targets => has_targets.then(|| "met all targets".to_string()),
        Condition::Fresh => Some("kept every read fresh".to_string()),
        Condition::Limit(limit) => {
            Some(match (&limit.figure, limit.is_promise() && limit.value == 0.0) {
                (Figure::Failed, true) => "failed no operation".to_string(),
                (Figure::Measure(it), true) if *it == crate::report::measure::STALE_READS_SHARE => {
                    "never read stale data".to_string()
                }
                (Figure::Measure(it), true) => match it.name.strip_prefix("broken_") {
                    Some(promise) => format!("kept {}", promise.replace('_', " ")),
                    None => format!("had no {}", it.name.replace('_', " ")),
                },
                _ => format!("kept {} {}", limit.figure.words(), bound(limit)),
            })
        }
    };
    let all: Vec<String> = conditions.iter().filter_map(clause).collect();
    list(&all.iter().map(String::as_str).collect::<Vec<_>>())
}
