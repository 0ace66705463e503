//! `quorate cluster cancel`.

use crate::cli::arguments::ClusterArgs;
use crate::cli::output::{FAILED, print_result, say};
use quorate_client::{Client, Description};
use serde_json::json;
use std::process::ExitCode;

/// Cancel a join, leave or rebalance, or a change of the replication factor or of a keyspace
///
/// Use this when a node that must still receive data is lost. The previous members still hold all
/// data. A node that was joining needs a new id to try again. A keyspace that was being created or
/// dropped stays as it was.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    access: ClusterArgs,
}

pub fn run(Args { access }: Args) -> anyhow::Result<ExitCode> {
    let cancelled = access.as_operator(async |client: &Client| {
        let all = client.describe_all().await;
        let newest = all.nodes.iter().flat_map(|it| &it.1).max_by_key(|it| it.position());
        let what = newest.and_then(keyspace_change);
        client.cancel_change().await.map(|()| what)
    })?;
    let text = match cancelled {
        Ok(Some(change)) => format!("cancelled the {change}\n"),
        Ok(None) => {
            "membership change cancelled; if a node was joining, it needs a new id to try again\n"
                .to_string()
        }
        Err(error) => {
            say(format!("quorate: {error}"));
            return Ok(ExitCode::from(FAILED));
        }
    };
    print_result(access.json, || json!({ "state": "cancelled" }), || text)?;
    Ok(ExitCode::SUCCESS)
}

/// The one that is in progress, unless members change too.
fn keyspace_change(node: &Description) -> Option<String> {
    let is_moving = node.status.members.iter().any(|it| !it.change.is_empty());
    let agreed = node.hello.agreement.as_ref().filter(|_| !is_moving)?;
    let dropping = agreed.dropping.as_ref().filter(|it| it.obstacle.is_none());
    let creation = agreed.creation.as_ref().filter(|it| it.obstacle.is_none());
    let (what, keyspace) = dropping
        .map(|it| ("drop", &it.keyspace))
        .or(creation.map(|it| ("creation", &it.keyspace)))?;
    Some(format!("{what} of keyspace {}", keyspace.name))
}
