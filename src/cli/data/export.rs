//! `quorate export`.

mod backup;
mod folder;
mod values;

use super::archive::{MANIFEST, Shortfall};
use super::progress::Progress;
use super::scan::copy::{self, Demand, PARTIAL};
use super::schema::Schema;
use super::session::{PAGE_KEYS, TransferArgs};
use crate::cli::{keyspace, print_bytes, say};
use quorate_api::scan::{Detail, Entry, Scan};
use std::path::PathBuf;
use std::process::ExitCode;

/// Write the keys and values of a cluster, a backup or a stopped node to standard output, as JSON
/// Lines
#[derive(Debug, clap::Args)]
#[command(mut_arg("json", |json| json.hide(true)))]
pub struct Args {
    /// Only keys that begin with this
    #[arg(long)]
    prefix: Option<String>,
    /// Read a backup, or the data folder of a stopped node; this needs no cluster
    #[arg(long, value_name = "DIR", conflicts_with = "level")]
    from: Option<PathBuf>,
    /// The node file of that data folder, for the settings that the folder lacks
    #[arg(long, value_name = "FILE", requires = "from")]
    config: Option<PathBuf>,
    /// Instead of failing, export what is readable, list what is not, and then exit with 4
    #[arg(long)]
    partial: bool,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { prefix, from, config, partial, transfer } = args;
    crate::cli::restrict_output();
    let (prefix, level) = (prefix.unwrap_or_default(), transfer.level);
    if let Some(from) = from {
        let has_gaps = match !from.join(MANIFEST).exists() && folder::is_one(&from) {
            true => folder::run(&from, config.as_deref(), &prefix, partial)?,
            false => backup::run(&from, &prefix, partial)?,
        };
        return Ok(if has_gaps { ExitCode::from(PARTIAL) } else { ExitCode::SUCCESS });
    }
    let mut demands = vec![Demand { level, partial: false }];
    demands.extend(partial.then_some(Demand { level, partial }));
    copy::run(transfer, move |session| {
        let (mut progress, mut out) = (Progress::new("exported"), Vec::new());
        let (scan, mut shortfall) =
            (Scan::new(prefix, PAGE_KEYS, Detail::Values), Shortfall::default());
        let result = copy::pages(session, scan, demands, |page, _| {
            write(&page.entries, &mut out)?;
            shortfall.add(&page);
            progress.add_page(&page);
            Ok(())
        });
        if let Err(error) = result {
            let may_help = !partial && copy::is_unreadable(&error);
            return Err(incomplete(error, progress.keys, may_help));
        }
        conclude(progress, &shortfall);
        Ok(!shortfall.is_empty())
    })
}

fn write(entries: &[Entry], out: &mut Vec<u8>) -> anyhow::Result<()> {
    out.clear();
    for entry in entries {
        entry.write_json(out, false);
        out.push(b'\n');
    }
    print_bytes(out)
}

fn incomplete(error: anyhow::Error, keys: u64, partial_may_help: bool) -> anyhow::Error {
    let hint = if partial_may_help { " (`--partial` exports what is readable)" } else { "" };
    error.context(format!("the export is incomplete after {keys} keys{hint}"))
}

fn conclude(progress: Progress, shortfall: &Shortfall) {
    let keys = progress.keys;
    drop(progress);
    shortfall.gaps.iter().for_each(say);
    say(format!("exported {keys} keys"));
    if !shortfall.is_empty() {
        say(format!("warning: the export is partial: {}", shortfall.summary()));
    }
}

/// The lines hold no keyspaces, and without a cluster there is nobody else to ask for them.
fn name_keyspaces(schema: &Schema, prefix: &str) {
    let overlaps = |own: &str| own.starts_with(prefix) || prefix.starts_with(own);
    let wanted = schema.keyspaces.iter().filter(|it| overlaps(&it.prefix));
    let commands = Vec::from_iter(wanted.map(keyspace::creation));
    if !commands.is_empty() {
        let commands = commands.join("\n  ");
        say(format!(
            "before an import, create the keyspaces that the cluster lacks:\n  {commands}"
        ));
    }
}
