//! `quorate cluster can-stop`: whether every range keeps its quorum without some nodes.

use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::{FAILED, print_result, warn};
use quorate_admin::error::names;
use quorate_admin::maintenance::can_stop::{Verdict, assess};
use quorate_api::Level;
use quorate_client::{Client, Options};
use quorate_strategies::NodeId;
use serde_json::json;
use std::process::ExitCode;

/// Check that every range keeps its quorum without these nodes, and exit with 1 if not
///
/// Members that are down, cut off or still reading their data do not count. Where a default level
/// is local_quorum or each_quorum, each data centre must keep its own majority.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The nodes that would be stopped together, e.g. n3
    #[arg(required = true, value_name = "ID", value_parser = node_id, value_delimiter = ',')]
    nodes: Vec<NodeId>,
    #[command(flatten)]
    access: ClusterArgs,
}

pub fn run(Args { nodes, access }: Args) -> anyhow::Result<ExitCode> {
    let options = Options { awaits_sessions: false, ..Options::default() };
    let all = access.with_options(options, async |client: &Client| client.describe_all().await)?;
    let Verdict { level, share_without_quorum: lost, unusable: reasons, warnings } =
        assess(&all, &nodes)?;
    let document = || {
        json!({
            "can_stop": lost == 0.0,
            "share_without_quorum": lost,
            "unusable": reasons,
            "warnings": warnings,
        })
    };
    print_result(access.json, document, || {
        let (percent, nodes) = ((lost * 1e3).ceil() / 10.0, names(&nodes, ", "));
        let place = if level == Level::Quorum { "" } else { " in a data centre" };
        let verdict = match lost {
            0.0 => format!("yes: every range keeps its quorum without {nodes}"),
            _ => format!("no: without {nodes}, {percent} % of the keys have no quorum{place}"),
        };
        [&verdict].into_iter().chain(&reasons).flat_map(|it| [it, "\n"]).collect()
    })?;
    if !access.json {
        warn(&warnings);
    }
    Ok(if lost == 0.0 { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}
