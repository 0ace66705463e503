//! The metrics that a running node exports, and those that experiments record.

use super::{publish, sentence, table};
use crate::common::{Cluster, until_some};
use std::collections::BTreeSet;

/// One metric family of the OpenMetrics text, starting after `# HELP `.
fn row(family: &str) -> [String; 4] {
    let (name, help) = family.lines().next().unwrap().split_once(' ').unwrap();
    let declaration = family.lines().find(|line| line.starts_with("# TYPE ")).unwrap();
    let kind = declaration.rsplit(' ').next().unwrap();
    let sets = family.lines().filter_map(|line| Some(line.split_once('{')?.1.split_once('}')?.0));
    let pairs = sets.flat_map(|set| set.split(',')).filter_map(|pair| pair.split_once('='));
    let labels: BTreeSet<String> =
        pairs.filter(|(label, _)| *label != "le").map(|(label, _)| format!("`{label}`")).collect();
    let suffix = if kind == "counter" { "_total" } else { "" };
    [format!("`{name}{suffix}`"), kind.into(), Vec::from_iter(labels).join(", "), sentence(help)]
}

#[test]
#[cfg_attr(
    any(not(target_os = "linux"), not(feature = "jemalloc"), feature = "portable"),
    ignore = "this build exports fewer metrics"
)]
fn node_metrics_are_current() {
    let cluster = Cluster::start(1, "replication: {n: 1}");
    let text = until_some("it has looked for hints", || {
        let text = cluster.request(1, "GET", "/metrics", &[], b"").text();
        (!text.contains("quorate_behind_seconds{")).then_some(text)
    });
    let rows: BTreeSet<_> = text.split("# HELP ").skip(1).map(row).collect();
    let intro = "Served at `GET /metrics`. Counters start at 0 when the node starts. Series by \
                 `peer` or `level` appear once they have data. \
                 See [Monitoring](../operate/monitoring.md).";
    let table = table(["Metric", "Type", "Labels", "Description"], rows);
    publish("metrics", "Node metrics", &format!("{intro}\n\n{table}"));
}

#[test]
fn experiment_metrics_are_current() {
    let all = quorate_report::metric::recorded::QUANTITIES.iter();
    let rows = all.map(|it| [format!("`{}`", it.name), it.unit.to_string(), sentence(it.about)]);
    let intro = "Names for `measures.csv` and for an experiment's \
                 [objective and conditions](../testbed/answers.md#rank-the-choices). Most need \
                 an entry in [`measure`](../testbed/experiments.md#measurements). \
                 `not_found_share` is derived from \
                 `trials.csv`.";
    let table = table(["Metric", "Unit", "Description"], rows);
    publish("measures", "Experiment metrics", &format!("{intro}\n\n{table}"));
}
