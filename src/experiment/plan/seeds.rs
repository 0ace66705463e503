//! The seed of a trial follows from that of the run, the load and the repeat. So all choices of a
//! repeat meet the same requests, ring and times of faults: common random numbers.

use super::{Plan, Planned, operations, rings};
use crate::common::seeds::mix;
use crate::settings::spec::{Backend, Fresh};
use quorate_report::record::{Run, Trial};
use quorate_report::tidy::is_world;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;

impl Plan {
    /// The trial with its seed and its ring. `retry` counts the earlier trials of its cell and
    /// repeat: they may count as well, so it must be no copy of them.
    pub fn seeded(&self, mut trial: Planned, retry: usize) -> Planned {
        let mut recorded = self.recorded_seeds.iter().filter(|it| it.0 == trial.cell);
        let parts = [fingerprint(&trial), trial.cell.repeat.into(), retry as u64];
        let own = parts.into_iter().fold(self.spec.seed, mix);
        trial.seed = recorded.nth(retry).map_or(own, |it| it.1);
        rings::draw(&mut trial);
        trial
    }

    /// Gives each of its trials its seed.
    pub(super) fn with_seeds(mut self) -> Plan {
        let trials = std::mem::take(&mut self.trials);
        self.trials = trials.into_iter().map(|it| self.seeded(it, 0)).collect();
        self
    }

    /// With the seeds and the rings of a saved run of this plan. Before version 0.5, a seed
    /// followed from the number of its trial, and simulations drew no rings by default.
    pub fn with_seeds_of(mut self, run: &Run) -> Plan {
        let by_number = |trial: &Trial| {
            let seed = mix(self.spec.seed, trial.id.parse().ok()?);
            // Another build has recorded the seed of its own first trial.
            [seed, mix(seed, 1)].contains(&trial.seed).then(|| (trial.cell.clone(), seed))
        };
        let Some(seeds) = run.trials.iter().map(by_number).collect() else { return self };
        (self.recorded_seeds, self.draws_rings) = (seeds, run.info.draws_rings);
        if self.draws_rings != Some(true) {
            self.trials.iter_mut().for_each(rings::keep_default);
        }
        self.with_seeds()
    }
}

/// Of the settings that make up the load, whether or not the matrix varies them.
fn fingerprint(trial: &Planned) -> u64 {
    let Planned { cell, cluster, workload, .. } = trial;
    let mut operations = json!(workload);
    // Names and paths change no request, and a search scales the count.
    for field in ["name", "client", "operation_count"] {
        operations[field] = Value::Null;
    }
    operations["trace"] = json!(workload.trace.as_ref().map(|it| (&workload.name, it.speed)));
    let all = json!({
        "backend": trial.backend, "records": trial.records, "workload": operations,
        "operations": cell.labels.get(operations::AXIS), "load": trial.load,
        "nodes": cluster.nodes, "locations": cluster.node_locations(), "links": cluster.links,
        "network": trial.network, "disk": trial.disk, "faults": trial.faults,
    });
    let mut settings = BTreeMap::new();
    add_leaves("", &all, &mut settings);
    settings.retain(|path, _| is_world(path));
    // Servers that outlive a trial would have the requests of the next choice in their caches.
    let keeps_servers = cluster.fresh != Fresh::PerTrial || !trial.is_started();
    if trial.backend == Backend::Processes && keeps_servers {
        add_leaves("cell.", &json!(cell.at_any_rate()), &mut settings);
    }
    let sum = Sha256::digest(json!(settings).to_string());
    sum.iter().take(8).fold(0, |all, byte| all << 8 | u64::from(*byte))
}

/// Leaves out what is unset, so that a new setting changes no seed until it is used.
fn add_leaves(path: &str, value: &Value, all: &mut BTreeMap<String, String>) {
    match value {
        Value::Object(map) => {
            map.iter().for_each(|(name, it)| add_leaves(&format!("{path}{name}."), it, all));
        }
        Value::Array(list) => {
            (0..).zip(list).for_each(|(at, it)| add_leaves(&format!("{path}{at}."), it, all));
        }
        Value::Null | Value::Bool(false) => {}
        _ if value.as_f64() == Some(0.0) => {}
        _ => drop(all.insert(path.to_string(), value.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use crate::settings::parse::Source;
    use std::collections::BTreeSet;

    fn seeds(yaml: &str) -> BTreeSet<u64> {
        let text = format!("{{name: x, question: y, load: {{rate: 9}}, {yaml}}}");
        let plan = crate::plan::of_file(&Source { file: "x.yaml".to_string(), text });
        plan.trials.iter().map(|it| it.seed).collect()
    }

    #[test]
    fn no_choice_changes_a_seed() {
        for axis in [
            "quorum: [[1, 1], [3, 3]]",
            "replication.n: [2, 3]",
            "engine: [memory, lsm]",
            "strategies.conflict: [lww, vector_clock]",
            "strategies.partitioning: [vnodes, hash_slots]",
            "workload.update: [record, field]",
            "load.route: [any, replica]",
            "load.timeout_ms: [50, 100]",
            "load.retry: [none, fixed]",
        ] {
            assert_eq!(seeds(&format!("matrix: {{{axis}}}")), seeds(""), "{axis}");
        }
    }

    #[test]
    fn each_load_has_its_own_seed_on_an_axis_or_alone() {
        for (axis, alone) in [
            ("rate: [9, 10]", ""),
            ("workload: [a, b]", "workload: b"),
            ("records: [10, 20]", "records: 20"),
            ("nodes: [3, 5]", "cluster: {nodes: 5}"),
            ("load.missing_share: [0, 0.1]", ""),
            ("faults: [none: [], some: [kill: {node: 1, at_s: 1}]]", ""),
        ] {
            let both = seeds(&format!("matrix: {{{axis}}}"));
            assert!(both.len() == 2 && both.is_superset(&seeds(alone)), "{axis}");
        }
        assert_eq!((&seeds("repeats: 3") | &seeds("repeats: 3, seed: 2")).len(), 6);
    }

    #[test]
    fn choices_that_share_servers_send_different_requests() {
        let shared = "cluster: {fresh: when_needed}, matrix: {quorum: [[1, 1], [3, 3]]}";
        assert_eq!(seeds(shared).len(), 2);
    }
}
