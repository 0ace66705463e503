//! `quorate cluster wait`: returns when the cluster is at rest.

use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::{FAILED, print_result, say};
use quorate_admin::maintenance::wait::ready;
use quorate_client::{Client, Options};
use quorate_strategies::NodeId;
use serde_json::json;
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Wait until all members are ready and no membership change is in progress
///
/// Use it in scripts after starting nodes and between membership changes. A new cluster is ready
/// once its features are active.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Also wait until these nodes are members
    #[arg(value_name = "ID", value_parser = node_id)]
    nodes: Vec<NodeId>,
    #[command(flatten)]
    access: ClusterArgs,
}

const POLL: Duration = Duration::from_millis(100);
/// So often the command says what it waits for.
const WORD: Duration = Duration::from_secs(5);

pub fn run(Args { nodes, access }: Args) -> anyhow::Result<ExitCode> {
    // Waiting does not repair a file.
    access.credentials.connector()?;
    let (started, mut said) = (Instant::now(), Instant::now());
    loop {
        let options = Options { awaits_sessions: false, ..Options::default() };
        let answers = access.with_options(options, async |it: &Client| it.describe_all().await);
        let answers = answers.map_err(|it| it.to_string());
        let why = match answers.and_then(|it| ready(it, &nodes).map_err(|it| it.to_string())) {
            Ok(members) => {
                let text = || format!("ready: {}\n", members.join(", "));
                print_result(access.json, || json!({ "ready": members }), text)?;
                return Ok(ExitCode::SUCCESS);
            }
            Err(why) => why,
        };
        if let Some(ms) = access.timeout_ms
            && started.elapsed().as_millis() >= ms.into()
        {
            say(format!("quorate: not ready after {ms} ms: {why}"));
            return Ok(ExitCode::from(FAILED));
        }
        if said.elapsed() >= WORD {
            say(format!("still waiting: {why}"));
            said = Instant::now();
        }
        std::thread::sleep(POLL);
    }
}
