//! `quorate cluster compact`: returns disk space now.

use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::{FAILED, print_result, say};
use quorate_client::{Client, ClientError};
use quorate_strategies::NodeId;
use quorate_wire::CompactionReport;
use serde_json::{Value, json};
use std::process::ExitCode;

/// Rewrite the nodes' data without deleted and overwritten values, one node at a time
///
/// `lsm` needs free space for a few tables, and the other engines for a copy of their live data.
/// Tombstones and expired values stay until their grace period has passed.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The nodes to compact, e.g. n3 [default: all]
    #[arg(value_name = "ID", value_parser = node_id)]
    nodes: Vec<NodeId>,
    #[command(flatten)]
    access: ClusterArgs,
}

type Outcome = (NodeId, Result<CompactionReport, ClientError>);

pub fn run(Args { mut nodes, access }: Args) -> anyhow::Result<ExitCode> {
    let outcomes = access.as_operator(async |client: &Client| {
        if nodes.is_empty() {
            nodes.extend(client.status_all().await.into_iter().map(|it| it.0));
        }
        let mut outcomes: Vec<Outcome> = Vec::new();
        for node in nodes {
            say(format!("compacting {node}"));
            outcomes.push((node, access.within(client.compact(node)).await?));
        }
        Ok::<_, String>(outcomes)
    })?;
    let outcomes = outcomes.map_err(anyhow::Error::msg)?;
    let json = || json!({"nodes": Value::from_iter(outcomes.iter().map(as_json))});
    print_result(access.json, json, || outcomes.iter().map(as_text).collect::<String>())?;
    let failed = outcomes.iter().any(|it| it.1.is_err());
    Ok(if failed { ExitCode::from(FAILED) } else { ExitCode::SUCCESS })
}

fn as_json((node, outcome): &Outcome) -> Value {
    match outcome {
        Ok(it) => {
            json!({"id": node, "bytes_before": it.bytes_before, "bytes_after": it.bytes_after})
        }
        Err(error) => json!({"id": node, "error": error.to_string()}),
    }
}

fn as_text((node, outcome): &Outcome) -> String {
    let mib = |bytes: u64| bytes as f64 / 1_048_576.0;
    match outcome {
        Ok(it) => {
            format!(
                "{node}: {:.1} to {:.1} MiB of data\n",
                mib(it.bytes_before),
                mib(it.bytes_after)
            )
        }
        Err(error) => format!("{node} failed: {error}\n"),
    }
}
