//! What a trial served, and what its processes used for that.

use super::{Latencies, ProcessUse, Trial};
use std::collections::{BTreeSet, HashMap};

/// Acknowledged operations of all kinds.
pub(crate) fn acknowledged(trial: &Trial) -> u64 {
    trial.operations.iter().map(|operation| operation.outcomes.acknowledged).sum()
}

/// What was served during the measured phase. A run of an older version counts what was asked in
/// it.
fn served(trial: &Trial) -> u64 {
    trial.served.unwrap_or_else(|| acknowledged(trial))
}

/// Acknowledgements of all kinds per second of the measured phase.
pub(crate) fn achieved(trial: &Trial) -> f64 {
    per_second(served(trial), trial)
}

pub(crate) fn per_second(operations: u64, trial: &Trial) -> f64 {
    if trial.measured_s > 0.0 { operations as f64 / trial.measured_s } else { 0.0 }
}

/// The process that offers the load; every other one is a node.
pub(crate) const LOAD: &str = "load";

/// CPU seconds of all nodes, user and system.
pub(crate) fn server_cpu_s(trial: &Trial) -> f64 {
    let nodes = trial.processes.iter().filter(|process| process.name != LOAD);
    nodes.map(|process| process.cpu_user_s + process.cpu_system_s).sum()
}

/// CPU microseconds of all nodes per operation served meanwhile; not a number without any, and
/// where the nodes' processes are not known.
pub(crate) fn server_cpu_per_operation_us(trial: &Trial) -> f64 {
    match served(trial) {
        0 => f64::NAN,
        _ if trial.processes.iter().all(|process| process.name == LOAD) => f64::NAN,
        operations => server_cpu_s(trial) * 1e6 / operations as f64,
    }
}

/// CPU seconds of the process that offers the load.
pub(crate) fn load_cpu_s(trial: &Trial) -> f64 {
    let load = trial.processes.iter().filter(|process| process.name == LOAD);
    load.map(|process| process.cpu_user_s + process.cpu_system_s).sum()
}

/// The same in microseconds per operation served; not a number without any.
pub(crate) fn load_cpu_per_operation_us(trial: &Trial) -> f64 {
    match served(trial) {
        0 => f64::NAN,
        operations => load_cpu_s(trial) * 1e6 / operations as f64,
    }
}

/// Peak resident memory of all nodes together, were the peaks at the same time.
pub(crate) fn server_memory_mib(trial: &Trial) -> f64 {
    let nodes = trial.processes.iter().filter(|process| process.name != LOAD);
    nodes.map(|process| process.resident_peak_mib).sum()
}

/// Operations of all kinds, whatever their outcome.
pub(crate) fn attempts(trial: &Trial) -> f64 {
    let outcomes = trial.operations.iter().map(|it| it.outcomes);
    outcomes.map(|it| (it.acknowledged + it.failed + it.unknown) as f64).sum()
}

/// The process of each node, by the node's name.
pub(crate) fn node_processes(trial: &Trial) -> HashMap<&str, &ProcessUse> {
    trial.processes.iter().filter(|it| it.name != LOAD).map(|it| (it.node(), it)).collect()
}

/// The nodes that coordinated requests or have a process.
pub(crate) fn nodes(trial: &Trial) -> BTreeSet<&str> {
    trial.by_node.keys().map(String::as_str).chain(node_processes(trial).into_keys()).collect()
}

/// The requests of the busiest node over the mean of all nodes.
pub(crate) fn request_imbalance(trial: &Trial) -> Option<f64> {
    let requests = || trial.by_node.values().map(Latencies::len);
    Some(requests().max()? as f64 * nodes(trial).len() as f64 / requests().sum::<u64>() as f64)
}
