//! A row for each node of a trial: the requests that it coordinated, and what its process used.

use super::{Header, Row};
use crate::metric::Unit;
use crate::record::{Latencies, ProcessUse, Trial, at_percentile, usage};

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
type NodeColumn = (&'static str, &'static str, &'static str, fn(&Node<'_>) -> Option<f64>);

const COLUMNS: [NodeColumn; 8] = [
    ("requests", "requests coordinated", "", |it| Some(it.requests)),
    ("rate", "requests coordinated", "op/s", |it| Some(it.requests / it.trial.measured_s)),
    ("request_share", "share of requests", "share", |it| Some(it.requests / it.total)),
    ("relative_load", "relative load", "", |it| Some(it.requests * it.count / it.total)),
    ("all.p50", "p50", "ms", |it| Some(at_percentile(it.latencies?, 50.0) / 1e3)),
    ("all.p99", "p99", "ms", |it| Some(at_percentile(it.latencies?, 99.0) / 1e3)),
    ("cpu_s", "CPU time", "s", |it| it.process.map(|it| it.cpu_user_s + it.cpu_system_s)),
    ("memory_mib", "peak memory", "MiB", |it| it.process.map(|it| it.resident_peak_mib)),
];

pub(super) fn names() -> impl Iterator<Item = &'static str> {
    COLUMNS.iter().map(|it| it.0)
}

pub(super) fn header(name: &str) -> Option<Header> {
    COLUMNS.iter().find(|it| it.0 == name).map(|it| Header::new(it.0, it.1, Unit::of(it.2)))
}

pub(super) fn rows(trial: &Trial, metrics: &[&str], by_rank: bool) -> Vec<Row> {
    let processes = usage::node_processes(trial);
    let requests = |name: &&str| trial.by_node.get(*name).map_or(0, Latencies::len);
    let mut names = Vec::from_iter(usage::nodes(trial));
    names.sort_by_key(|it| (by_rank.then(|| std::cmp::Reverse(requests(it))), it.len()));
    let (total, count) = (names.iter().map(requests).sum::<u64>() as f64, names.len() as f64);
    let rows = names.iter().zip(1..).map(|(name, place): (_, u32)| {
        let (latencies, process) = (trial.by_node.get(*name), processes.get(name).copied());
        let node =
            Node { trial, requests: requests(name) as f64, total, count, latencies, process };
        let value = |name: &&str| COLUMNS.iter().find(|it| it.0 == *name)?.3(&node);
        let values = metrics.iter().map(|it| value(it).into()).collect();
        let key = if by_rank { place.to_string() } else { name.to_string() };
        let samples = vec![requests(name); metrics.len()];
        Row { key, at: place.into(), values, samples, ..Row::default() }
    });
    rows.collect()
}
