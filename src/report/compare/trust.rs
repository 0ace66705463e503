//! What keeps a run from giving an answer also keeps it from passing a guard.

use super::setup::Obstacle;
use super::sides::Change;
use super::terms::Terms;
use super::{Difference, Guard, Line, NEAR, of_calm_trials};
use crate::collect::distinct;
use crate::metric::Metric;
use crate::record::Run;
use crate::text::wrap;
use crate::verdict::goal::{Goal, metrics_named};
use crate::verdict::{Question, with_disturbed};
use serde::Serialize;

#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Trust {
    /// Why one of the runs shows nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unsound: Option<String>,
    /// The same comparison with the disturbed trials counted.
    #[serde(skip)]
    pub with_disturbed: Option<Box<Difference>>,
    #[serde(skip)]
    pub obstacles: Vec<Obstacle>,
    /// How to get more trials, if the two sides are of one run.
    #[serde(skip)]
    pub advice: Option<String>,
}

impl Trust {
    pub fn warning(&self, width: usize) -> String {
        self.unsound.as_ref().map_or(String::new(), |why| wrap(why, 0, 2, width) + "\n")
    }
}

/// Compares a run with an earlier one, in the usual figures and in those of `guards`.
///
/// # Errors
/// If no cell of the one is in the other: says what differs.
pub fn difference(before: &Run, after: &Run, guards: &[Guard]) -> Result<Difference, String> {
    difference_on([before, after], guards, Terms::of_runs([before, after]))
}

pub(super) fn difference_on(
    [before, after]: [&Run; 2],
    guards: &[Guard],
    terms: Terms,
) -> Result<Difference, String> {
    let mut found = of_calm_trials([before, after], guards, terms)?;
    let runs = [("later", after), ("earlier", before)];
    found.trust.unsound =
        runs.into_iter().find_map(|(name, run)| match crate::verdict::flaws(&run.trials).first() {
            Some(it) => Some(format!("{}: in the {name} run, {}", it.title, it.clause)),
            None if run.info.has_broken_strategy() => {
                let broken = run.info.strategies.iter().find(|it| it.is_broken)?;
                Some(format!("in the {name} run, {}", broken.clause()))
            }
            None => run.info.interrupted.then(|| format!("the {name} run was interrupted")),
        });
    let [earlier, later] = [before, after].map(|run| with_disturbed(&run.trials));
    if earlier.is_some() || later.is_some() {
        let [before, after] = [(before, earlier), (after, later)]
            .map(|(run, trials)| run.with(trials.unwrap_or_else(|| run.trials.clone())));
        found.trust.with_disturbed =
            Some(Box::new(of_calm_trials([&before, &after], guards, terms)?));
    }
    Ok(found)
}

/// The metrics that an experiment ranks or limits, beyond those that are always compared.
pub(super) fn asked(run: &Run) -> Vec<Metric> {
    let (goal, expected) = (run.info.goal(), run.info.expected());
    let named = goal.iter().flat_map(Goal::metrics).chain(metrics_named(&expected));
    let targets = run.info.target_limits().into_iter().map(|it| it.metric);
    let targets = targets.filter(|it| !matches!(it.percentile(), Some((_, 50.0 | 99.0))));
    named
        .filter(|it| it.quantity().is_none() && **it != Metric::rate())
        .cloned()
        .chain(targets)
        .collect()
}

impl Difference {
    /// Why the runs may differ although the store does not.
    pub fn unfair(&self) -> Option<&'static str> {
        (self.disturbed != [0; 3]).then_some("some cells have no calm trial")
    }

    /// The figures that are surely a quarter apart in some cell, or in all together.
    pub fn apart(&self) -> Vec<&str> {
        let is_apart = |line: &&Line| {
            let is_far = |cell: &Change| cell.extremes[0] > NEAR || cell.extremes[1] * NEAR < 1.0;
            let is_sure = |cell: &Change| cell.repeats >= 3 && is_far(cell);
            line.low.max(line.by_cell[1]) > NEAR
                || line.high.min(line.by_cell[0]) * NEAR < 1.0
                || line.sides.has_zeros && line.sides.parted(is_sure).is_some()
        };
        self.lines.iter().filter(is_apart).map(|it| it.figure.as_str()).collect()
    }

    /// The figures of which some cell was measured twice as large in one run, or in one alone.
    /// Trials count that the store may have disturbed itself.
    pub fn seemingly_apart(&self) -> Vec<&str> {
        let is_far = |[a, b]: [f64; 2]| a.max(b) > 2.0 * a.min(b);
        let is_apart = |line: &&Line| {
            let mut means = line.sides.cells.iter().map(|it| it.means);
            line.is_missing || is_far([line.before, line.after]) || means.any(is_far)
        };
        let lines =
            self.lines.iter().chain(self.trust.with_disturbed.iter().flat_map(|it| &it.lines));
        distinct(lines.filter(is_apart).map(|it| it.figure.as_str()))
    }
}
