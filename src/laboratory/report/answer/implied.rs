//! Conditions that go without saying: no choice wins by leaving work undone.

use super::choices::{Choice, Table};
use super::figure::Figure;
use super::wanted::{Condition, Goal, Limit, Relation};
use crate::report::group::deciding;
use crate::report::measure::{BROKEN_LINEARIZABILITY, UNDETECTED_DEATHS};
use crate::report::trial::{Mode, Trial};

/// The share of operations that may fail, where the experiment does not say.
pub(super) const MOST_FAILED: f64 = 0.01;
/// The same for the share of the time that a closed loop stands still.
const MOST_OUTAGE: f64 = 0.1;

impl Trial {
    /// Whether each read asks an owner that has the last write.
    pub(super) fn overlaps(&self) -> bool {
        self.by_paxos || self.cell.r + self.cell.w > self.cell.n
    }
}

impl Goal {
    /// Whether a trial kept up with its load.
    pub fn keeps_up(&self, trial: &Trial) -> bool {
        !trial.saturated && !self.is_refused(trial)
    }

    /// A rate that is refused is not kept, unless a condition says how much may fail.
    fn is_refused(&self, trial: &Trial) -> bool {
        let is_failed = |figure: &Figure| matches!(figure, Figure::Failed | Figure::FailedOfKind);
        super::decide::is_of_rates(self)
            && matches!(trial.cell.mode, Mode::Open { .. })
            && !self.figures().any(|(_, figure)| is_failed(figure))
            && Figure::FailedOfKind.of(trial).is_some_and(|share| share >= MOST_FAILED)
    }
}

pub(super) fn conditions(goal: &Goal, table: &Table<'_>, trials: &[Trial]) -> Vec<Condition> {
    let mut all = Vec::new();
    if rewards_failures(goal, trials) {
        let failed = [Figure::FailedOfKind, Figure::Failed];
        all.extend(serves(table, &failed, goal.figure.most_failed()));
        all.extend(serves(table, &[Figure::Outage], MOST_OUTAGE));
    }
    if trials.iter().any(|trial| goal.figure.lacks_deaths(trial)) {
        let (figure, relation) = (Figure::Measure(UNDETECTED_DEATHS), Relation::Equal);
        all.push(Condition::Limit(Limit { figure, relation, value: 0.0 }));
    }
    if trials.iter().any(|trial| goal.is_refused(trial)) {
        let (figure, relation) = (Figure::FailedOfKind, Relation::Below);
        all.push(Condition::Limit(Limit { figure, relation, value: MOST_FAILED }));
    }
    // A run with few operations may not break it, but only overlapping quorums can keep it.
    let linearizable = Figure::Measure(BROKEN_LINEARIZABILITY);
    let is_lucky = |choice: &Choice<'_>| {
        let mut trials = choice.at.iter().flatten();
        trials.all(|it| !it.overlaps() && linearizable.of(it) == Some(0.0))
    };
    let is_asked = goal.figures().any(|it| it == ("where", &linearizable))
        && !goal.conditions.iter().any(|it| matches!(it, Condition::Fresh));
    if is_asked && table.choices.iter().any(is_lucky) {
        all.push(Condition::Fresh);
    }
    all
}

/// Whether a choice can win by refusing operations. A closed loop runs faster then, too.
fn rewards_failures(goal: &Goal, trials: &[Trial]) -> bool {
    let rewards = match &goal.figure {
        Figure::Latency { .. } | Figure::Cpu | Figure::Memory => true,
        Figure::Rate => trials.iter().all(|it| matches!(it.cell.mode, Mode::Closed { .. })),
        Figure::Measure(it) => {
            goal.figure.counts_violations()
                || it.name.starts_with("stale_")
                || it.name.ends_with("_per_operation")
                || it.unit == "ms"
        }
        Figure::Failed | Figure::FailedOfKind | Figure::Outage | Figure::Overlap => false,
    };
    rewards && goal.figures().all(|(_, figure)| *figure != Figure::Failed)
}

/// What is quick because it fails is no answer, if some other choice fails clearly less.
fn serves(table: &Table<'_>, figures: &[Figure], most: f64) -> Option<Condition> {
    let ruling_out = |figure: Figure| {
        let worst = |choice: &Choice<'_>| {
            let trials = choice.at.iter().flat_map(|trials| deciding(trials));
            trials.filter_map(|trial| figure.of(trial)).fold(0.0, f64::max)
        };
        let shares: Vec<f64> = table.choices.iter().map(worst).collect();
        let least = shares.iter().copied().fold(1.0, f64::min);
        let value = most + if least < most { 0.0 } else { 1.5 * least };
        let out = shares.iter().filter(|share| **share >= value).count();
        (out, Limit { figure, relation: Relation::Below, value })
    };
    let (out, limit) = figures.iter().cloned().map(ruling_out).max_by_key(|(out, _)| *out)?;
    (out > 0).then_some(Condition::Limit(limit))
}
