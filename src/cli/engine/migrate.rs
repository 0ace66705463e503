//! `quorate engine migrate`: upgrades a data folder without starting its node.

use crate::cli::output::print_result;
use crate::cli::store::serve;
use quorate_config::Sources;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

/// Upgrade the data folder of a stopped node from an older format, as `serve` does at its start
#[derive(Debug, clap::Args)]
pub(super) struct Args {
    /// The node file that the data was written with
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Go on if records do not fit the node file: convert those of another conflict strategy, leave
    /// out the others, and keep the old files in engine/format-1
    #[arg(long)]
    force: bool,
    /// Print one JSON document instead of text
    #[arg(long)]
    json: bool,
}

pub(super) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    serve::start_log(false)?;
    let config = Sources::from_file(&args.config).load()?;
    let data = config.data.display().to_string();
    anyhow::ensure!(config.data.is_dir(), "{data}: no such data folder");
    let migrated = quorate_folder::migrate(&config, args.force)?;
    // An unreadable identity must not pass for a current one.
    quorate_folder::checkpoint_of(&config.data)?;
    let text = || format!("{data}: {}\n", if migrated { "migrated" } else { "nothing to migrate" });
    print_result(args.json, || json!({"data": data, "migrated": migrated}), text)?;
    Ok(ExitCode::SUCCESS)
}
