//! The settings that take effect in a trial, by their paths.

use super::Planned;
use crate::settings::spec::{Backend, ClusterSpec, Load};
use quorate_config::SyncPolicy;
use quorate_report::verdict::simulates;
use quorate_simulator::{DiskSpeed, Link};
use serde_json::{Value, json};

/// The settings that the backend of a trial takes.
pub fn effective(planned: &Planned) -> Vec<(String, String)> {
    let Planned { cluster, network, disk, load, .. } = planned;
    let mut all = settings(cluster, network, disk, load);
    let has_interval = matches!(cluster.engine.sync(), Some((SyncPolicy::Interval, _)));
    let is_taken = |path: &str| match planned.backend {
        Backend::Simulation => simulates(path),
        Backend::Processes => path != "cpu_us_per_message",
    };
    all.retain(|(path, _)| is_taken(path) && (has_interval || !path.ends_with("sync_interval_ms")));
    all
}

/// Why two trials have the same effective settings, and what is allowed.
pub(crate) fn why_the_same(one: &Planned, other: &Planned) -> &'static str {
    if one.cluster.engine.sync() != other.cluster.engine.sync() {
        "; allowed: `sync_interval_ms` with `sync: interval`, as in the axis `engine: [lsm: {sync: \
         always}, lsm: {sync: interval, sync_interval_ms: 10}]`"
    } else if one.backend == Backend::Simulation
        && one.cluster.without_adjustments() != other.cluster.without_adjustments()
    {
        ", since the simulation has no threads and no storage engine; allowed: with `backend: \
         processes`"
    } else {
        "; allowed: axes that change something, and that no other field overrules"
    }
}

/// Each setting by its path.
pub fn settings(
    cluster: &ClusterSpec,
    network: &Link,
    disk: &DiskSpeed,
    load: &Load,
) -> Vec<(String, String)> {
    let rest = json!({"network": network, "disk": disk, "load": load});
    let main = leaves("", &json!(cluster.without_adjustments()));
    let mut all = leaves("", &json!(cluster));
    all.sort_by_key(|it| !main.contains(it));
    all.extend(leaves("", &rest));
    all
}

pub fn leaves(path: &str, value: &Value) -> Vec<(String, String)> {
    match value {
        Value::Object(map) => {
            let dot = if path.is_empty() { "" } else { "." };
            map.iter().flat_map(|(name, it)| leaves(&format!("{path}{dot}{name}"), it)).collect()
        }
        Value::String(text) => vec![(path.to_string(), text.clone())],
        other => vec![(path.to_string(), other.to_string())],
    }
}
