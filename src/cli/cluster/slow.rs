//! `quorate slow`: the latest slow requests of all nodes.

use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::text::TextTable;
use crate::cli::output::traces::{as_json, key, ms, steps};
use crate::cli::output::{FAILED, print_result, warn};
use quorate_client::{Client, Options, Trace, Tracing};
use quorate_security::Timestamp;
use quorate_strategies::NodeId;
use serde_json::json;
use std::process::ExitCode;

/// List the latest slow requests of all nodes, and the replicas that each has waited for
///
/// A node keeps its last 64 requests that took `timing.slow_ms` or more, or failed for lack of
/// answers. Keys that you may not read are hidden.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Only the requests that this node has coordinated
    #[arg(long, value_name = "ID", value_parser = node_id)]
    node: Option<NodeId>,
    /// Show the latest so many
    #[arg(long, value_name = "N", default_value_t = 20)]
    limit: usize,
    /// Show all steps of each request
    #[arg(long)]
    trace: bool,
    #[command(flatten)]
    access: ClusterArgs,
}

pub fn run(Args { node, limit, trace, access }: Args) -> anyhow::Result<ExitCode> {
    let options = Options { awaits_sessions: false, ..Options::default() };
    let describe = async |client: &Client| client.describe_all().await;
    let mut nodes = access.with_tracing(options, Tracing::All, describe)?.nodes;
    if let Some(node) = node {
        let members = Vec::from_iter(nodes.iter().map(|it| it.0.to_string())).join(", ");
        nodes.retain(|it| it.0 == node);
        anyhow::ensure!(!nodes.is_empty(), "{node} is not a member; members: {members}");
    }
    let (mut all, mut warnings, mut has_answer) = (Vec::new(), Vec::new(), false);
    for (id, answer) in nodes {
        has_answer |= answer.is_ok();
        match answer.map(|it| it.hello.node) {
            Ok(Some(own)) => {
                warnings.extend(own.warnings.iter().map(|it| format!("{id} {it}")));
                all.extend(own.slow_requests);
            }
            Ok(None) => warnings.push(format!("{id} runs a release without a slow log")),
            Err(error) => warnings.push(error.to_string()),
        }
    }
    all.sort_by_key(|it| it.ended_us);
    let all = &all[all.len().saturating_sub(limit)..];
    let document = || json!({ "slow_requests": as_json(all), "warnings": warnings });
    print_result(access.json, document, || match (all, trace) {
        ([], _) => "no slow requests\n".to_string(),
        (_, true) => Vec::from_iter(all.iter().map(steps)).join("\n"),
        (_, false) => table(all),
    })?;
    if !access.json {
        warn(&warnings);
    }
    Ok(if has_answer { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}

fn table(all: &[Trace]) -> String {
    let headings = ["time", "node", "request", "key", "took", "outcome", "replicas"];
    let mut table = TextTable::plain(&headings, &[4]);
    for it in all {
        let time = Timestamp::from_unix_s((it.ended_us / 1_000_000) as i64).to_string();
        let (node, operation) = (it.coordinator.to_string(), it.operation.clone());
        table.row(vec![
            time,
            node,
            operation,
            key(it),
            ms(it.took_us),
            it.outcome.clone(),
            it.summary(),
        ]);
    }
    format!("{}\n", table.render(usize::MAX).trim_end())
}
