//! Which settings the simulation backend models, and where its model ends.

use crate::record::{RunInfo, Trial};

/// How the paths of settings begin that only real processes take. Of an engine, the simulation
/// takes when it syncs.
const NOT_SIMULATED: [&str; 10] = [
    "engine.",
    "strategies.compaction",
    "threads",
    "io_threads",
    "huge_pages",
    "tls",
    "limits.connections",
    "limits.disk_reserve_mib",
    "limits.memory_mib",
    "load.connections",
];

/// Whether the simulation takes the setting with this path.
pub fn simulates(path: &str) -> bool {
    let is_of_syncs = path.starts_with("engine.") && path.contains(".sync");
    is_of_syncs || !NOT_SIMULATED.iter().any(|start| path.starts_with(start))
}

/// Warnings for the trials that have left what the model can answer.
pub(super) fn limits(info: &RunInfo, trials: &[Trial]) -> impl Iterator<Item = &'static str> {
    // A search overloads its nodes on purpose, and reports only on the rates below.
    let has = |name: &str| !info.searched && trials.iter().any(|it| it.has_counted(name));
    let all = [
        (
            has("simulated_shed_requests_total"),
            "Simulated nodes had to shed load. They do so by the rules of real ones, but refuse at \
             no cost and gain nothing from batches: confirm their goodput on processes.",
        ),
        (
            has("simulated_late_packets_total"),
            "Messages between simulated nodes queued for longer than a timeout. That queue is \
             unbounded, unlike a real one, so only processes can tell how such a node recovers.",
        ),
    ];
    all.into_iter().filter(|it| it.0).map(|it| it.1)
}
