//! Figures that are 0 in some trials. They have no ratio, and their median may hide the others.

use super::decide::{Findings, Outcome, Row};
use super::figure::Figure;
use super::statistics::{ALPHA, permutation};
use super::wanted::{Goal, Order};
use super::words::{Said, is_the_best, value};
use crate::number;
use crate::trial::Trial;

impl Figure {
    /// What to say in place of medians that are all 0, if some trial had more, calm or not:
    /// `up to 1 key in 2 of 5 trials`.
    pub(crate) fn seldom(&self, medians: &[f64], trials: &[&Trial]) -> Option<String> {
        let all: Vec<f64> = trials.iter().filter_map(|trial| self.of(trial)).collect();
        let some = all.iter().filter(|value| **value > 0.0).count();
        let most = self.show(number::spread(&all)?.1);
        let is_hidden = some > 0 && number::spread(medians) == Some((0.0, 0.0));
        is_hidden.then(|| format!("up to {most} in {some} of {} trials", all.len()))
    }

    /// The median of these trials with its unit, unless it is a 0 that hides some of them.
    pub(crate) fn show_median(&self, median: f64, trials: &[&Trial]) -> String {
        self.seldom(&[median], trials).unwrap_or_else(|| self.show(median))
    }
}

/// Whether at each load all trials of one row are so many times below all of another.
fn is_below(low: &Row, high: &Row, times: f64) -> bool {
    low.cells.iter().zip(&high.cells).all(|(low, high)| {
        let ends = number::spread(low).zip(number::spread(high));
        ends.is_some_and(|((_, most), (least, _))| times * most < least)
    })
}

/// A ratio to a few stray events says no more than one to 0.
pub(super) fn has_next_to_none(goal: &Goal, first: &Row, row: &Row) -> bool {
    goal.order == Order::Lowest && first.cells.concat().contains(&0.0) && is_below(first, row, 10.0)
}

/// There is no ratio to 0. But chance puts three trials below three others only once in 20 runs,
/// and more seldom below half of them.
pub(super) fn is_far_behind(found: &Findings<'_>, first: &Row, row: &Row) -> bool {
    let (low, high) = if found.goal.order == Order::Highest { (row, first) } else { (first, row) };
    let has_three = |row: &Row| row.cells.iter().flatten().count() >= 3;
    let has_zero = low.cells.iter().flatten().any(|value| *value == 0.0);
    // The cells of such a mean lack the trials without events.
    let is_seldom = found.goal.figure.is_of_events()
        && high.all_cells.iter().flatten().any(|value| *value == 0.0);
    // Where one never had any, the other need not have some in each trial.
    let is_no_chance = || {
        found.goal.figure.adds_up()
            && low.all_cells.iter().flatten().all(|value| *value == 0.0)
            && low.cells.iter().chain(&high.cells).all(|cell| !cell.is_empty())
            && found.goal.order == Order::Lowest
            && permutation(&high.cells, &low.cells) <= ALPHA / (found.passing - 1) as f64
    };
    has_zero
        && !is_seldom
        && has_three(low)
        && has_three(high)
        && (is_below(low, high, 2.0) || is_no_chance())
}

pub(super) fn alone_at_zero(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> Option<Said> {
    let next = rivals.first().filter(|row| row.judged.ratio.is_none())?;
    let (name, other, figure) = (&first.judged.name, &next.judged.name, &found.goal.figure);
    let is_far = |row| is_below(first, row, 2.0) || is_below(row, first, 2.0);
    let beat_next = format!("beat each of {other} by more than a factor of 2");
    let (own, sure) = match first.cells.iter().flatten().all(|value| *value == 0.0) {
        true if rivals.iter().flat_map(|it| &it.cells).flatten().any(|value| *value == 0.0) => {
            (value(figure, first), "had none, and all others had some too often for chance")
        }
        true if first.judged.seldom.is_none() => {
            ("none".to_string(), "had none, and each of all others had some")
        }
        true => (value(figure, first), "that counts had none, and each of all others had some"),
        false if !rivals.iter().all(is_far) => (value(figure, first), &beat_next[..]),
        false => (value(figure, first), "beat all others by more than a factor of 2"),
    };
    let sentence =
        format!("{name} {}: {own}. {other}: {}.", is_the_best(found), value(figure, next));
    let others = if found.passing < found.rows.len() {
        "the others that are not ruled out"
    } else {
        "all others"
    };
    let sure = sure.replace("all others", others);
    Some((Outcome::Best, sentence, format!("Each trial of {name} {sure}."), None))
}

/// What may bring a verdict where there is no ratio.
pub(super) fn advice(found: &Findings<'_>) -> String {
    let loads = if found.loads > 1 { "one load at a time, or " } else { "" };
    let more = match found.table.has_single_faults() {
        true => "more `repeats` or more load",
        false => "longer trials",
    };
    format!("Try {loads}{more}, or limit it in `where` and compare by another figure.")
}
