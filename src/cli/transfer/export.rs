//! `quorate export`.

use super::session::{TransferArgs, ended};
use crate::cli::output::{self, Terminal, restrict_output, say};
use crate::cli::store::keyspace;
use quorate_admin::export::{self, Exported, Options};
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
    restrict_output();
    let options = Options { prefix: prefix.unwrap_or_default(), partial, sink: output::write };
    match from {
        Some(from) => {
            Ok(conclude(&export::from_folder(&from, config.as_deref(), &options, &Terminal)?))
        }
        None => {
            transfer.run(move |session| Ok(conclude(&export::from_cluster(session, &options)?)))
        }
    }
}

fn conclude(exported: &Exported) -> ExitCode {
    let Exported { keys, shortfall, lost_keys, damage, dropped_keys, .. } = exported;
    shortfall.gaps.iter().for_each(say);
    damage.iter().for_each(|it| say(format!("damage: {it}")));
    if *dropped_keys > 0 {
        say(format!("left out {dropped_keys} keys of dropped keyspaces"));
    }
    let whose = if exported.is_of_one_node { ", as this one node holds them" } else { "" };
    say(format!("exported {keys} keys{whose}"));
    if !shortfall.is_empty() {
        say(format!("warning: the export is partial: {}", shortfall.summary()));
    }
    if !damage.is_empty() {
        say("warning: the export is partial: keys may be missing or outdated, and deleted ones \
             may be present");
    }
    let commands = Vec::from_iter(exported.keyspaces.iter().map(keyspace::creation));
    if !commands.is_empty() {
        let commands = commands.join("\n  ");
        say(format!(
            "before an import, create the keyspaces that the cluster lacks:\n  {commands}"
        ));
    }
    if *lost_keys > 0 {
        say(format!("warning: the export is partial: unreadable parts held {lost_keys} keys"));
    }
    ended(exported.is_partial())
}
