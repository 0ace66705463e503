//! `quorate import`. Each line sets its key to what it names, so an import can be repeated.

use super::session::TransferArgs;
use crate::cli::arguments::open;
use crate::cli::output::print_result;
use quorate_admin::import::{self, Imported};
use quorate_schema::text::Text;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

/// Write keys from JSON Lines, such as those of `quorate export`, to a running cluster
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The input; `-` is standard input
    #[arg(default_value = "-")]
    file: PathBuf,
    /// Give values without `expires_at_ms` the default TTL of their keyspace [default: they do not
    /// expire]
    #[arg(long)]
    default_ttl: bool,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let mut input = Text::new(open(&args.file)?);
    let (json, default_ttl) = (args.transfer.access.json, args.default_ttl);
    args.transfer.run(move |session| {
        let Imported { keys, expired } = import::run(session, &mut input, default_ttl)?;
        let skipped = if expired > 0 { format!("; {expired} had expired") } else { String::new() };
        let text = || format!("imported {keys} keys{skipped}\n");
        print_result(json, || json!({ "keys": keys, "expired": expired }), text)?;
        Ok(ExitCode::SUCCESS)
    })
}
