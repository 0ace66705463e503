//! What a simulation leaves out, where that may decide its answer.

use super::{Answer, Figure};
use crate::report::trial::Trial;

fn is_simulated(trial: &Trial) -> bool {
    trial.machine.is_none() && trial.processes.is_empty()
}

pub(super) fn rate(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let note = "Mind that simulated nodes compute in no time, so only delays limit these rates.";
    let is_of_rates = answer.figure == Figure::Rate.words();
    (is_of_rates && trials.iter().all(is_simulated)).then(|| note.to_string())
}

pub(super) fn disk(trials: &[Trial]) -> Option<String> {
    let note = "Mind that simulated nodes have no cache: each read meets the fault of its disk. On \
                processes, reads of cached records do not.";
    let mut faults = trials.iter().filter(|it| is_simulated(it)).flat_map(|it| &it.faults);
    faults
        .any(|it| it.what.contains(" slow") || it.what.contains(" failing"))
        .then(|| note.to_string())
}
