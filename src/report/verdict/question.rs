//! What a run asks of its trials.

use super::capacity::is_kept;
use super::conditions::check;
use super::goal::{Condition, Goal, Limit};
use crate::collect::distinct;
use crate::metric::Metric;
use crate::record::{RunInfo, Trial};

/// The `answer`, `expect` and `targets` of a run, with their metrics looked up.
pub(crate) trait Question {
    /// What its `answer` asks, if it has a valid one.
    fn goal(&self) -> Option<Goal>;
    fn goal_or_default(&self) -> Option<Goal>;
    /// The conditions of `expect`.
    fn expected(&self) -> Vec<Condition>;
    /// The percentiles of latencies that the experiment compares or limits.
    fn percentiles(&self) -> Vec<f64>;
    /// Whether the experiment gives nothing to rank or to test its choices by.
    fn only_describes(&self) -> bool;
    /// The limits of `targets`.
    fn target_limits(&self) -> Vec<Limit>;
    /// The limits of `expect`. Without an `answer`, every choice must meet the targets as well.
    fn expected_limits(&self) -> Vec<Limit>;
    /// The limits of `answer.where`.
    fn stated_limits(&self) -> Vec<Limit>;
    /// Whether the experiment asks for the highest rate.
    fn seeks_capacity(&self) -> bool;
    /// Whether a trial kept its schedule and met every condition of the answer.
    fn is_met_in(&self, trial: &Trial) -> bool;
    /// Whether a choice sustained a rate: its trials there miss no condition, and most of them met
    /// all conditions and their schedule at once. The search, the answer and `compare` all use it.
    fn sustains(&self, trials: &[&Trial]) -> bool;
}

/// The limits of a condition. Those of the targets are about their window.
fn limits(info: &RunInfo, condition: &Condition) -> Vec<Limit> {
    let window = info.targets_window.filter(|_| *condition == Condition::Targets);
    let all = condition.limits(&info.targets).into_iter();
    all.map(|it| Limit { metric: it.metric.limited_to(window), ..it }).collect()
}

impl Question for RunInfo {
    fn goal(&self) -> Option<Goal> {
        Goal::of(self.answer.as_ref()?).ok()
    }

    fn goal_or_default(&self) -> Option<Goal> {
        Goal::of(&self.answer.clone().unwrap_or_default()).ok()
    }

    fn expected(&self) -> Vec<Condition> {
        self.expect.iter().flat_map(Condition::all).flatten().collect()
    }

    fn percentiles(&self) -> Vec<f64> {
        let compared = self.goal().into_iter().map(|it| it.metric);
        let conditions = self.answer.iter().map(|it| &it.conditions).chain(&self.expect);
        let conditions = conditions.flat_map(Condition::all).flatten();
        let all = conditions.chain([Condition::Targets]).flat_map(|it| limits(self, &it));
        let percentile = |metric: Metric| Some(metric.whole().percentile()?.1);
        compared.chain(all.map(|it| it.metric)).filter_map(percentile).collect()
    }

    fn only_describes(&self) -> bool {
        self.answer.is_none() && self.expect.is_none() && self.targets.is_empty()
    }

    fn target_limits(&self) -> Vec<Limit> {
        limits(self, &Condition::Targets)
    }

    fn expected_limits(&self) -> Vec<Limit> {
        let targets =
            (self.expect.is_some() && self.answer.is_none()).then_some(Condition::Targets);
        let conditions = self.expected().into_iter().chain(targets);
        distinct(conditions.flat_map(|it| limits(self, &it)))
    }

    fn stated_limits(&self) -> Vec<Limit> {
        let conditions = Condition::all(&self.answer.clone().unwrap_or_default().conditions);
        distinct(conditions.iter().flatten().flat_map(|it| limits(self, it)))
    }

    fn seeks_capacity(&self) -> bool {
        self.goal().is_some_and(|it| it.seeks_rate() && it.tradeoff().is_none())
    }

    fn is_met_in(&self, trial: &Trial) -> bool {
        let goal = self.goal_or_default();
        goal.is_some_and(|goal| goal.keeps_up(trial))
            && self.stated_limits().iter().all(|it| it.holds(trial))
    }

    fn sustains(&self, trials: &[&Trial]) -> bool {
        is_kept(trials, |trial| self.is_met_in(trial))
            && !self.stated_limits().iter().any(|it| check(it, trials).is_missed())
    }
}
