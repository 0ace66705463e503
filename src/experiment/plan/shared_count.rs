//! Whether a trial has shared counts, and how its store keeps them.

use super::Planned;
use crate::settings::spec::{Experiment, LoadMode};
use quorate_workloads::Workload;

/// Keys that begin with this are counts. A workload inherits it from `base: shared_count`.
const PREFIX: &str = "shared_count:";

pub fn is_used_by(workload: &Workload) -> bool {
    workload.key_prefix.starts_with(PREFIX)
}

/// Whether the clients keep the counts as tallies, because the store has no counters.
pub fn needs_tallies(planned: &Planned) -> bool {
    is_used_by(&planned.workload) && !planned.has_counters()
}

/// Why this workload cannot run in this experiment, if it is a shared count.
pub fn problem(spec: &Experiment, workload: &Workload) -> Option<&'static str> {
    if !is_used_by(workload) {
        None
    } else if spec.load.mode == LoadMode::Open {
        Some(
            "found a shared count in an open loop, which has no fixed clients; allowed: with \
              `load: {mode: closed, outstanding: 8}`",
        )
    } else if workload.share(|it| it.update + it.insert + it.delete) > 0.0
        || workload.ttl_s.is_some()
    {
        Some(
            "found a shared count with other writes or a `ttl_s`; allowed: `read` and \
              `read_modify_write`",
        )
    } else {
        None
    }
}
