//! `quorate agent`.

use crate::cli::output::print;
use crate::cli::program::BUILD;
use quorate_laboratory::{agent_identity, serve_agent};
use serde_json::Value;
use std::io::IsTerminal;
use std::path::PathBuf;
use std::process::ExitCode;

/// Run nodes, load and simulations for a runner on another host
///
/// `experiment --hosts` and `sim --hosts` start it. It takes orders on standard input, and stops
/// everything that it has started when that closes.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Folder for the nodes' files
    #[arg(long, value_name = "DIR", required_unless_present = "identify")]
    dir: Option<PathBuf>,
    /// Print this build's version, commit and checksum, and exit
    #[arg(long, conflicts_with = "dir")]
    identify: bool,
}

/// `job` runs a batch of simulations.
pub fn run(args: Args, job: fn(Value) -> Result<Value, String>) -> anyhow::Result<ExitCode> {
    match args.dir {
        None => print(agent_identity(&BUILD)? + "\n")?,
        Some(dir) => {
            let advice = "standard input is a terminal; `quorate experiment --hosts` starts agents";
            anyhow::ensure!(!std::io::stdin().is_terminal(), advice);
            serve_agent(&dir, job)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}
