//! The experiments that are embedded in the binary, so that it needs no checkout.

use anyhow::Context;
use quorate_laboratory::{Source, program};
use std::path::Path;

macro_rules! embed {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!("../../../experiments/", $name, ".yaml")))),*]
    };
}

/// The name and the text of each.
pub const EXPERIMENTS: &[(&str, &str)] = embed![
    "anti_entropy",
    "availability",
    "calibration",
    "capacity",
    "cassandra",
    "cassandra_kill",
    "cassandra_node",
    "cassandra_quorum",
    "compaction",
    "compaction_large",
    "conflict",
    "data_centers",
    "detection",
    "engines",
    "fan_out",
    "gossip_scale",
    "gray",
    "growth",
    "handoff",
    "kill",
    "node_cost",
    "overload",
    "partition",
    "partitioning",
    "pbs",
    "power_cut",
    "protocols",
    "quorum",
    "ranges",
    "rebalance",
    "reference",
    "registers",
    "replace",
    "replication",
    "retry_storm",
    "scale",
    "selection",
    "sessions",
    "sloppy",
    "smoke",
    "stall",
    "stores",
    "stores_replicated",
    "throughput",
    "trace",
];

/// The experiment in a file or, for a bare name that is no file, the shipped one. With `-` it comes
/// from standard input, and its paths begin at the current folder.
pub fn source(argument: &Path) -> anyhow::Result<Source> {
    if argument.as_os_str() == "-" {
        let text =
            program::read_input().context("cannot read the experiment from standard input")?;
        return Ok(Source { file: "<stdin>".to_string(), text });
    }
    let is_file = argument.metadata().is_ok_and(|it| !it.is_dir());
    let Some(name) = argument.to_str().filter(|it| !is_file && !it.contains(['/', '.'])) else {
        return Ok(Source::read(argument)?);
    };
    match EXPERIMENTS.iter().find(|(shipped, _)| *shipped == name) {
        Some((_, text)) => Ok(Source { file: name.to_string(), text: text.to_string() }),
        None => {
            let names: Vec<&str> = EXPERIMENTS.iter().map(|(name, _)| *name).collect();
            let unknown = quorate_schema::unknown("experiment", name, &names);
            anyhow::bail!("{unknown}, or the path of a YAML file")
        }
    }
}
