//! `quorate cluster repair`.

use crate::cli::arguments::ClusterArgs;
use crate::cli::output::{FAILED, Terminal, print_result, say};
use quorate_admin::maintenance::repair;
use quorate_client::Client;
use serde_json::json;
use std::process::ExitCode;

/// Run anti-entropy now and wait until all replicas agree
///
/// Nodes also do this periodically, as set by their `repair` strategy. Each node additionally reads
/// all its records once; the command fails if any are corrupt.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    access: ClusterArgs,
}

pub fn run(Args { access }: Args) -> anyhow::Result<ExitCode> {
    let found = access.as_operator(async |client: &Client| {
        match access.within(repair::run(client, &Terminal)).await {
            Ok(found) => found.map_err(|error| error.to_string()),
            // This program orders each round, so the cluster does not finish a repair by itself.
            Err(_) => Err("timed out before all replicas were found to agree; run it again".into()),
        }
    })?;
    let differences = match found {
        Ok(differences) => differences,
        Err(why) => {
            say(format!("quorate: {why}"));
            return Ok(ExitCode::from(FAILED));
        }
    };
    let text = match differences {
        0 => "all running replicas agree\n",
        _ => "repaired differing keys; all running replicas agree\n",
    };
    print_result(access.json, || json!({ "differences": differences }), || text.to_string())?;
    Ok(ExitCode::SUCCESS)
}
