//! Which loads count for a choice. Of several rates, that is the highest one that it kept.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::{Failure, is_of_rates};
use super::figure::Figure;
use super::wanted::{Goal, Limit};
use crate::report::capacity::{Capacity, is_kept};
use crate::report::group::deciding;
use crate::report::number;
use crate::report::trial::{Mode, Trial};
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
        deciding(trials).iter().filter_map(|trial| self.value(figure, trial)).collect()
    }
}

/// One load of each column, the limits that are missed at these, and how many times higher the
/// highest rate may be.
pub(super) fn counted(
    table: &Table<'_>,
    choice: &Choice<'_>,
    goal: &Goal,
    limits: &[Limit],
    columns: &[Vec<usize>],
) -> (Vec<usize>, Vec<(usize, Failure)>, f64) {
    let middle = |load: usize| {
        number::median(&table.values(&goal.figure, &choice.at[load])).unwrap_or(f64::NAN)
    };
    let mut failures = Vec::new();
    // Rates that were only tried on the way to the highest one do not count.
    let (mut counted, mut headroom) = (Vec::new(), 1.0);
    for column in columns {
        let tried = column.iter().filter(|load| !choice.at[**load].is_empty());
        let judged = tried.map(|load| (*load, failures_at(table, choice, limits, *load)));
        let judged: Vec<(usize, Vec<(usize, Failure)>)> = judged.collect();
        let passing = judged.iter().filter(|(_, failures)| failures.is_empty());
        let merit = |load: usize| (choice.kept_up(load), middle(load));
        match passing.max_by(|a, b| merit(a.0).partial_cmp(&merit(b.0)).unwrap_or(Ordering::Equal))
        {
            Some((load, _)) => {
                counted.push(*load);
                if let (true, Mode::Open { rate }) = (is_of_rates(goal), table.loads[*load].mode) {
                    let trials = column.iter().flat_map(|load| &choice.at[*load]).copied();
                    let Capacity { kept, missed } = Capacity::above(rate, trials);
                    headroom *= (missed / kept).powf(1.0 / columns.len() as f64);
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
