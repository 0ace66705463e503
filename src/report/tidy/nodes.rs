//! A row for each node of a trial: the requests that it coordinated, and what its process used.

use super::{Quantity, Row};
use crate::trial::{Latencies, ProcessUse, Trial};
use crate::{group, verdict};
use serde_json::Value;
use std::collections::{BTreeSet, HashMap};

struct Node<'a> {
    trial: &'a Trial,
    requests: f64,
    /// The requests of all nodes, and the number of nodes.
    total: f64,
    count: f64,
    latencies: Option<&'a Latencies>,
    process: Option<&'a ProcessUse>,
}

/// Name, title, unit and value.
type Column = (&'static str, &'static str, &'static str, fn(&Node<'_>) -> Option<f64>);

const COLUMNS: [Column; 8] = [
    ("requests", "requests coordinated", "", |it| Some(it.requests)),
    ("rate", "requests coordinated", "op/s", |it| Some(it.requests / it.trial.measured_s)),
    ("request_share", "share of requests", "%", |it| Some(it.requests / it.total)),
    ("relative_load", "relative load", "", |it| Some(it.requests * it.count / it.total)),
    ("all.p50", "p50", "ms", |it| Some(verdict::at(it.latencies?, 50.0) / 1e3)),
    ("all.p99", "p99", "ms", |it| Some(verdict::at(it.latencies?, 99.0) / 1e3)),
    ("cpu_s", "CPU time", "s", |it| it.process.map(|it| it.cpu_user_s + it.cpu_system_s)),
    ("memory_mib", "peak memory", "MiB", |it| it.process.map(|it| it.resident_peak_mib)),
];

pub(super) fn names() -> impl Iterator<Item = &'static str> {
    COLUMNS.iter().map(|it| it.0)
}

pub(super) fn quantity(name: &str) -> Option<Quantity> {
    COLUMNS.iter().find(|it| it.0 == name).map(|it| Quantity::new(it.0, it.1, it.2))
}

/// Gives each node of the cluster that coordinated nothing an empty histogram. A trial's files
/// have none for it, and a simulated node has no process either.
pub(crate) fn add_idle_nodes(trial: &mut Trial, spec: &Value) {
    let own = trial.cell.labels.get("nodes").and_then(|it| it.parse().ok());
    let count = own.or(spec["cluster"]["nodes"].as_u64()).filter(|_| !trial.by_node.is_empty());
    for number in 1..=count.and_then(|it| u16::try_from(it).ok()).unwrap_or(0) {
        let empty = || Latencies::new(0).expect("0 is a valid precision");
        trial.by_node.entry(format!("n{number}")).or_insert_with(empty);
    }
}

/// The highest `relative_load`.
pub(crate) fn request_imbalance(trial: &Trial) -> Option<f64> {
    rows(trial, &["relative_load"], true).first()?.values[0]
}

pub(super) fn rows(trial: &Trial, metrics: &[&str], by_rank: bool) -> Vec<Row> {
    let processes = trial.processes.iter().filter(|it| it.name != group::LOAD);
    // The name of a process may end in that of its program.
    let processes = processes.filter_map(|it| Some((it.name.split(' ').next()?.to_string(), it)));
    let processes = HashMap::<_, _>::from_iter(processes);
    let names = BTreeSet::from_iter(trial.by_node.keys().chain(processes.keys()).cloned());
    let requests = |name: &String| trial.by_node.get(name).map_or(0, Latencies::len);
    let mut names = Vec::from_iter(names);
    names.sort_by_key(|it| (by_rank.then(|| std::cmp::Reverse(requests(it))), it.len()));
    let (total, count) = (names.iter().map(requests).sum::<u64>() as f64, names.len() as f64);
    let rows = names.iter().zip(1..).map(|(name, place): (_, u32)| {
        let (latencies, process) = (trial.by_node.get(name), processes.get(name).copied());
        let node =
            Node { trial, requests: requests(name) as f64, total, count, latencies, process };
        let value = |name: &&str| COLUMNS.iter().find(|it| it.0 == *name)?.3(&node);
        let values = metrics.iter().map(|it| value(it).filter(|it| it.is_finite())).collect();
        let key = if by_rank { place.to_string() } else { name.clone() };
        let samples = vec![requests(name); metrics.len()];
        Row { key, at: place.into(), values, samples, ..Row::default() }
    });
    rows.collect()
}
