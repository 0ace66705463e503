//! What a simulation leaves out, where that may decide its answer.

use super::{Answer, Figure};
use crate::trial::Trial;

fn is_simulated(trial: &Trial) -> bool {
    trial.machine.is_none() && trial.processes.is_empty()
}

pub(super) fn rate(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let note = "Mind that simulated nodes compute in no time, so only delays limit these rates.";
    let is_of_rates = answer.figure == Figure::Rate.words();
    (is_of_rates && trials.iter().all(is_simulated)).then(|| note.to_string())
}

pub(super) fn near_clients(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let note = "Mind that `network` lies between the nodes: clients are next to each of them, so \
                one copy can answer without that delay.";
    let is_spared = |it: &Trial| it.cell.r.min(it.cell.w) == 1 && !it.operations.is_empty();
    let matters = answer.figure != Figure::Failed.words();
    (matters && trials.iter().any(|it| is_simulated(it) && is_spared(it))).then(|| note.to_string())
}

pub(super) fn disk(trials: &[Trial]) -> Option<String> {
    let note = "Mind that simulated nodes have no cache: each read meets the fault of its disk. On \
                processes, reads of cached records do not.";
    let mut faults = trials.iter().filter(|it| is_simulated(it)).flat_map(|it| &it.faults);
    faults
        .any(|it| it.what.contains(" slow") || it.what.contains(" failing"))
        .then(|| note.to_string())
}

/// How the paths of settings begin that only real processes take. Of an engine, the simulation
/// takes when it syncs.
const NOT_SIMULATED: [&str; 6] = [
    "engine.",
    "strategies.compaction",
    "threads",
    "huge_pages",
    "limits.disk_reserve_mib",
    "load.connections",
];

/// Whether the simulation takes the setting with this path.
pub fn simulates(path: &str) -> bool {
    let is_of_syncs = path.starts_with("engine.") && path.contains(".sync");
    is_of_syncs || !NOT_SIMULATED.iter().any(|start| path.starts_with(start))
}
