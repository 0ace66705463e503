//! Holds a measured latency against the targets of the run.

use crate::metric::Metric;
use crate::number;
use crate::record::{OperationResult, RunInfo, Target, Trial, Value, is_kind, of_all};
use rayon::prelude::*;

/// Whether one kind of operation of one trial met its targets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// No target names this kind.
    NoTarget,
    /// A target names it, but nothing was acknowledged that could be held against it.
    NoData,
    Met,
    /// The percentiles that were too high, such as `p99`.
    Missed(Vec<String>),
}

impl Verdict {
    pub(crate) fn word(&self) -> &'static str {
        match self {
            Self::NoTarget => "none",
            Self::NoData => "no_data",
            Self::Met => "met",
            Self::Missed(_) => "missed",
        }
    }
}

/// The targets that hold for operations of `kind`.
pub(crate) fn targets_of<'a>(targets: &'a [Target], kind: &str) -> Vec<&'a Target> {
    targets.iter().filter(|target| is_kind(kind, &target.kind)).collect()
}

/// Judges by response time: the promise is to the user, who waits from the intended start.
pub fn judge(operation: &OperationResult, targets: &[Target]) -> Verdict {
    let targets = targets_of(targets, &operation.kind);
    if targets.is_empty() {
        return Verdict::NoTarget;
    }
    if operation.response.is_empty() {
        return Verdict::NoData;
    }
    let missed: Vec<String> = targets
        .iter()
        .filter(|target| of_all(operation, target.percentile) / 1_000.0 >= target.below_ms)
        .map(|target| number::percentile(target.percentile))
        .collect();
    if missed.is_empty() { Verdict::Met } else { Verdict::Missed(missed) }
}

/// [`judge`] within the window of the targets, if they have one.
pub(crate) fn judge_in(trial: &Trial, operation: &OperationResult, info: &RunInfo) -> Verdict {
    let targets = targets_of(&info.targets, &operation.kind);
    let Some(window) = info.targets_window.filter(|_| !targets.is_empty()) else {
        return judge(operation, &info.targets);
    };
    let mut missed = Vec::new();
    for target in targets {
        match Metric::latency(&operation.kind, target.percentile)
            .limited_to(Some(window))
            .read(trial)
        {
            Value::NotMeasured => return Verdict::NoData,
            Value::Number(ms) if ms < target.below_ms => {}
            _ => missed.push(number::percentile(target.percentile)),
        }
    }
    if missed.is_empty() { Verdict::Met } else { Verdict::Missed(missed) }
}

/// How many rows of the summary missed a target or had no data for one.
pub(crate) fn count_missed(trials: &[Trial], info: &RunInfo) -> usize {
    trials
        .par_iter()
        .flat_map_iter(|trial| trial.operations.iter().map(move |it| judge_in(trial, it, info)))
        .filter(|verdict| matches!(verdict, Verdict::Missed(_) | Verdict::NoData))
        .count()
}
