//! Setups that do not show what their author most likely wants to see.

use super::{Answer, Figure};
use crate::report::group::distinct;
use crate::report::measure::{DETECTION_TIME_S, DIVERGED_KEYS};
use crate::report::trial::Trial;

/// The strategies that are compared had nothing to do. More repeats would not change that.
pub(super) fn idle(trials: &[Trial]) -> Option<String> {
    without_compactions(trials).or_else(|| without_anti_entropy(trials))
}

fn without_compactions(trials: &[Trial]) -> Option<String> {
    let labels = trials.iter().flat_map(|trial| &trial.cell.labels);
    let strategies = distinct(labels.filter(|(name, _)| name.contains("compaction")));
    let has = |counter| trials.iter().any(|it| it.counters.get(counter).is_some_and(|n| *n > 0.0));
    let is_idle = has("quorate_engine_writes_total") && !has("quorate_engine_compactions_total");
    let note = "No compaction ran, so its strategy made no difference: write more, or lower \
                `cluster.engine.lsm.memtable_mib`.";
    (strategies.len() > 1 && is_idle).then(|| note.to_string())
}

fn without_anti_entropy(trials: &[Trial]) -> Option<String> {
    let labels = trials.iter().flat_map(|trial| &trial.cell.labels);
    let strategies = distinct(labels.filter(|(name, _)| name.rsplit('.').next() == Some("repair")));
    let counters = ["quorate_comparison_bytes_total", "simulated_summaries_total"];
    let is_idle = |it: &Trial| !counters.iter().any(|name| it.counters.contains_key(*name));
    let note = "No owners compared their records while it was measured: run longer, or shorten \
                the `interval_ms` of `repair`.";
    (strategies.len() > 1 && trials.iter().all(is_idle)).then(|| note.to_string())
}

pub(super) fn no_time_to_converge(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let diverged = Figure::Measure(DIVERGED_KEYS);
    let is_asked = answer.figure == diverged.words()
        || answer.choices.iter().any(|it| it.reasons().contains("diverged"))
        || answer.unmet.iter().any(|it| it.contains("diverged"));
    let is_cut_short = |trial: &Trial| {
        diverged.of(trial) > Some(0.0)
            && trial.faults.iter().any(|fault| fault.to_s >= 0.99 * trial.measured_s)
    };
    let note = "Mind that a fault lasts to the end, and the copies are read just after it. To give \
                hints and repair some time, end it earlier: `restart_after_s`, or `for_s`.";
    (is_asked && trials.iter().any(is_cut_short)).then(|| note.to_string())
}

pub(super) fn heartbeats(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let mut axes = trials.iter().flat_map(|trial| trial.cell.labels.keys());
    let is_compared = answer.figure == Figure::Measure(DETECTION_TIME_S).words()
        && axes.any(|axis| axis.ends_with("heartbeat_interval_ms"));
    let note = "Mind that the timeouts of `heartbeat` count from the last heartbeat and do not \
                follow its interval, so rare ones can seem quicker. A fault's `jitter_s` spreads \
                the deaths between two of them.";
    is_compared.then(|| note.to_string())
}

pub(super) fn faults_without_load(trials: &[Trial]) -> Option<String> {
    let loaded = trials.iter().filter(|trial| !trial.operations.is_empty());
    let impacts = loaded.flat_map(|trial| &trial.faults).filter_map(|it| it.impact.as_ref());
    let most = impacts.map(|it| it.during.acknowledged + it.during.lost).max()?;
    (most == 0).then(|| "Mind that no request met a fault, so they tested nothing.".to_string())
}
