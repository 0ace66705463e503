//! `quorate cluster init`: founds a cluster whose nodes have `found: never`.

use crate::cli::arguments::ClusterArgs;
use crate::cli::output::{FAILED, print_result, say};
use serde_json::json;
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Found a new cluster, whose nodes have `found: never` and empty data folders
///
/// It waits until every node in `members` runs, and changes nothing if the cluster exists. Run it
/// once, and never from a script that restarts nodes.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    access: ClusterArgs,
}

const POLL: Duration = Duration::from_millis(200);
/// So often the command says what it waits for.
const WORD: Duration = Duration::from_secs(6);

pub fn run(Args { access }: Args) -> anyhow::Result<ExitCode> {
    let connector = access.credentials.connector()?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let (started, mut said) = (Instant::now(), Instant::now());
    for address in access.cluster.iter().cycle() {
        let refusal = match runtime.block_on(quorate_server::init(&connector, address)) {
            Ok(founded) => {
                let text = match founded {
                    true => "founded the cluster; `quorate cluster wait` returns when it is ready",
                    false => "the cluster exists already",
                };
                print_result(
                    access.json,
                    || json!({ "founded": founded }),
                    || format!("{text}\n"),
                )?;
                return Ok(ExitCode::SUCCESS);
            }
            Err(refusal) => refusal,
        };
        let is_late =
            access.timeout_ms.is_some_and(|ms| started.elapsed().as_millis() >= ms.into());
        if is_late || !refusal.is_passing {
            say(format!("quorate: {}", refusal.why));
            break;
        } else if said.elapsed() >= WORD {
            say(format!("still waiting: {}", refusal.why));
            said = Instant::now();
        }
        std::thread::sleep(POLL);
    }
    Ok(ExitCode::from(FAILED))
}
