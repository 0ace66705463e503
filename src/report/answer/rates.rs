//! Which loads count for a choice. Of several rates, that is the highest one that it kept.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::{Failure, Judged, is_of_rates};
use super::figure::Figure;
use super::wanted::{Goal, Limit};
use crate::capacity::{always_missed, is_kept};
use crate::group::deciding;
use crate::number;
use crate::trial::{Mode, RunInfo, Trial};
use std::cmp::Ordering;

impl Choice<'_> {
    /// An overloaded trial may serve more, but nobody can rely on that.
    pub(super) fn kept_up(&self, load: usize) -> bool {
        is_kept(&self.at[load], |trial| !trial.saturated)
    }
}

impl Table<'_> {
    /// The figure of those trials that decide.
    pub fn values(&self, figure: &Figure, trials: &[&Trial]) -> Vec<f64> {
        let counted = figure.telling(deciding(trials));
        counted.iter().filter_map(|trial| self.value(figure, trial)).collect()
    }
}

/// Whether the highest rate is sought, and this load offers one.
pub(super) fn is_offered(goal: &Goal, mode: Mode) -> bool {
    is_of_rates(goal) && matches!(mode, Mode::Open { .. })
}

/// Says so if a choice has missed no rate.
pub(super) fn without_limit(info: &RunInfo, table: &Table<'_>, judged: &Judged) -> Option<String> {
    let Judged { name, missed, trials, .. } = judged;
    let choice = table.choices.iter().find(|choice| choice.name == *name)?;
    let mut tried = choice.at.iter().filter(|trials| !trials.is_empty());
    let some = format!(" {missed} of its {trials} trials missed a condition.");
    let some = if *missed > 0 { &some } else { "" };
    tried
        .all(|trials| info.is_rate_kept(trials))
        .then(|| format!("{name} kept the most that was offered: its limit is unknown.{some}"))
}

/// Each limit holds in the median, but too few trials kept all of them and their schedule.
fn not_at_once(info: &RunInfo, table: &Table<'_>, choice: &Choice<'_>, load: usize) -> Failure {
    let trials = deciding(&choice.at[load]);
    let missed = trials.iter().filter(|trial| !info.is_met_by(trial)).count();
    Failure {
        what: "missed its rate or some condition".to_string(),
        load: table.load_name(&table.loads[load]),
        missed,
        trials: trials.len(),
        varies: missed < trials.len(),
        ..Failure::default()
    }
}

/// One load of each column, the limits that are missed at these, and how many times higher the
/// highest rate may be.
pub(super) fn counted(
    info: &RunInfo,
    table: &Table<'_>,
    choice: &Choice<'_>,
    goal: &Goal,
    limits: &[Limit],
    columns: &[Vec<usize>],
) -> (Vec<usize>, Vec<(usize, Failure)>, f64) {
    let middle = |load: usize| {
        number::median(&table.values(&goal.figure, &choice.at[load])).unwrap_or(f64::NAN)
    };
    let is_missed = |load: usize| {
        is_offered(goal, table.loads[load].mode) && !info.is_rate_kept(&choice.at[load])
    };
    let mut failures = Vec::new();
    // Rates that were only tried on the way to the highest one do not count.
    let (mut counted, mut headroom) = (Vec::new(), 1.0);
    for column in columns {
        let tried = column.iter().filter(|load| !choice.at[**load].is_empty());
        let judged = tried.map(|load| (*load, failures_at(table, choice, limits, *load)));
        let judged: Vec<(usize, Vec<(usize, Failure)>)> = judged.collect();
        let passing = judged.iter().filter(|(_, failures)| failures.is_empty());
        // A promise holds at every rate, or not at all.
        for (load, found) in judged.iter().filter(|_| passing.clone().next().is_some()) {
            let is_broken = |(place, _): &&(usize, Failure)| {
                let limit = &limits[*place];
                let mut seen = choice.at[*load].iter().filter_map(|it| limit.seen(it));
                limit.is_promise()
                    && limit.figure.is_of_promises()
                    && seen.any(|it| !limit.allows(it))
            };
            failures.extend(found.iter().filter(is_broken).cloned());
        }
        let merit = |load: usize| (!is_missed(load), choice.kept_up(load), middle(load));
        match passing.max_by(|a, b| merit(a.0).partial_cmp(&merit(b.0)).unwrap_or(Ordering::Equal))
        {
            // What was served under overload is told as such.
            Some((load, _)) if is_missed(*load) && choice.kept_up(*load) => {
                counted.push(*load);
                failures.push((limits.len(), not_at_once(info, table, choice, *load)));
            }
            Some((load, _)) => {
                counted.push(*load);
                if let (true, Mode::Open { rate }) = (is_of_rates(goal), table.loads[*load].mode) {
                    let trials = column.iter().flat_map(|load| &choice.at[*load]).copied();
                    let missed = always_missed(info, rate, &trials.collect::<Vec<_>>());
                    headroom *= (missed / rate).powf(1.0 / columns.len() as f64);
                }
            }
            None => {
                let least = judged.into_iter().min_by_key(|(_, failures)| failures.len());
                let Some((load, found)) = least else { continue };
                counted.push(load);
                failures.extend(found);
            }
        }
    }
    (counted, failures, headroom)
}
