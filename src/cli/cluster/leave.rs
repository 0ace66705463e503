//! `quorate cluster leave`.

use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::{FAILED, Terminal, print_result, say, warn};
use quorate_admin::cluster::guarantees;
use quorate_admin::maintenance::wait::until_left;
use quorate_client::Client;
use quorate_strategies::NodeId;
use serde_json::json;
use std::process::ExitCode;

/// Remove nodes from the cluster after moving their data to the others
///
/// Keep the leaving nodes running until the command returns. Lost nodes can also be removed.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The nodes to remove, e.g. n3
    #[arg(required = true, value_name = "ID", value_parser = node_id)]
    nodes: Vec<NodeId>,
    /// Return as soon as the members have agreed, before the data has moved
    #[arg(long)]
    no_wait: bool,
    /// Do not wait for leaving nodes that are down or send no data for the write timeout plus 30 s.
    /// Acknowledged writes may be lost. Stop these nodes first and never restart them. A running
    /// node that may hold fallback copies is still waited for
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    access: ClusterArgs,
}

pub fn run(Args { nodes, no_wait, force, access }: Args) -> anyhow::Result<ExitCode> {
    let left = access.as_operator(async |client: &Client| {
        let epoch = client.epoch();
        let lost = guarantees::lost_with(client, &nodes).await;
        client.leave(&nodes, force).await.map_err(|error| error.to_string())?;
        warn(&lost);
        if !no_wait {
            say("membership change accepted; moving data");
            access.try_within(until_left(client, epoch, &nodes, force, &Terminal)).await?;
        }
        Ok::<(), String>(())
    })?;
    if let Err(error) = left {
        say(format!("quorate: {error}"));
        return Ok(ExitCode::from(FAILED));
    }
    let names = nodes.iter().map(NodeId::to_string).collect::<Vec<_>>();
    let state = if no_wait { "leaving" } else { "left" };
    let text = match no_wait {
        true => {
            format!("{}: leaving; run `quorate cluster wait` to wait for it\n", names.join(", "))
        }
        false => format!("{}: removed from the cluster; safe to stop\n", names.join(", ")),
    };
    print_result(access.json, || json!({ "nodes": names, "state": state }), || text)?;
    Ok(ExitCode::SUCCESS)
}
