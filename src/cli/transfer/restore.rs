//! `quorate restore`.

mod report;

use super::session::{TransferArgs, ended};
use crate::cli::arguments::BumpArgs;
use crate::cli::output::{Terminal, print_result};
use quorate_admin::restore::{self, Options, Selection};
use report::Report;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

/// Restore a backup into a running cluster of any size, or roll keys back to it
///
/// Records keep their versions, so later writes and deletes in the cluster stay in effect, unless
/// `--overwrite` undoes them. If the cluster may have forgotten a delete since the backup, what it
/// lacks is restored only with `--undelete`, and the exit code is 1 without. An interrupted restore
/// can be repeated. With a partial backup, the exit code is 4.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The folder that `quorate backup` wrote
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Only check the backup; this needs no cluster
    #[arg(long, conflicts_with_all = ["overwrite", "dry_run", "bump", "prefixes", "keys"])]
    check: bool,
    /// Make each key equal to the backup, undoing later writes and deletes; keys that the backup
    /// lacks stay
    #[arg(long)]
    overwrite: bool,
    /// Restore what the cluster lacks even if it may have been deleted, as after a loss of data
    #[arg(long, conflicts_with_all = ["overwrite", "check"])]
    undelete: bool,
    /// List what would change, and write nothing
    #[arg(long)]
    dry_run: bool,
    /// Only keys that begin with this (repeatable)
    #[arg(long = "prefix", value_name = "PREFIX")]
    prefixes: Vec<String>,
    /// Only this key (repeatable, also beside `--prefix`)
    #[arg(long = "key", value_name = "KEY", allow_hyphen_values = true)]
    keys: Vec<String>,
    #[command(flatten)]
    bump: BumpArgs,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { folder, check, overwrite, undelete, dry_run, prefixes, keys, bump, transfer } = args;
    let (archive, json) = (restore::open(&folder, &Terminal)?, transfer.access.json);
    let success = ended(archive.is_partial());
    if check {
        restore::check(&archive, &Terminal)?;
        let keys = archive.keys();
        let state = if archive.is_partial() { "undamaged, but partial" } else { "intact" };
        let text = || format!("the backup is {state}: {keys} keys\n");
        let document = || json!({ "keys": keys, "gaps": archive.manifest.shortfall.gaps });
        print_result(json, document, text)?;
        return Ok(success);
    }
    let selection = Selection { prefixes, keys };
    let options = Options { overwrite, undelete, dry_run, selection, bump: bump.into() };
    transfer.run(move |session| {
        let mut report = Report::new(&options, json);
        let tally = restore::run(session, &archive, &options, &mut |key, it| report.name(key, it))?;
        report.conclude(&tally, success)
    })
}
