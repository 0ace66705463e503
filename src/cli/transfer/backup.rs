//! `quorate backup`.

use super::session::{TransferArgs, ended};
use crate::cli::output::{print_result, say};
use clap::parser::ValueSource;
use clap::{ArgMatches, Command};
use quorate_admin::archive::{Archive, MANIFEST, Manifest};
use quorate_admin::backup::{self, Options};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

/// The manifest lists all gaps, so no more than these are printed.
const PRINTED_GAPS: usize = 20;

const LEVEL_HELP: &str = "Consistency level: one, quorum, all, local_quorum, each_quorum, or a \
    number of replicas [default: quorum, or a higher one if writes need that]";

/// Back up a running cluster to a folder, or resume an interrupted backup
#[derive(Debug, clap::Args)]
#[command(mut_arg("level", |level| level.help(LEVEL_HELP).hide_default_value(true)))]
pub struct Args {
    /// The folder; it is created if needed
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Only keys that begin with this
    #[arg(long)]
    prefix: Option<String>,
    /// Instead of failing, save what is readable, list what is not, and then exit with 4
    #[arg(long)]
    partial: bool,
    #[command(flatten)]
    is_level_given: IsLevelGiven,
    #[command(flatten)]
    transfer: TransferArgs,
}

/// Whether the user has named a `--level`. It must precede the field that takes the value.
#[derive(Clone, Copy, Debug)]
struct IsLevelGiven(bool);

impl clap::FromArgMatches for IsLevelGiven {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        Ok(IsLevelGiven(matches.value_source("level") != Some(ValueSource::DefaultValue)))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|new| *self = new)
    }
}

impl clap::Args for IsLevelGiven {
    fn augment_args(command: Command) -> Command {
        command
    }

    fn augment_args_for_update(command: Command) -> Command {
        command
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { folder, prefix, partial, is_level_given, transfer } = args;
    let (level, json) = (is_level_given.0.then_some(transfer.level), transfer.access.json);
    let options = Options { folder, prefix: prefix.unwrap_or_default(), level, partial };
    transfer.run(move |session| {
        let archive = backup::take(session, &options)?;
        report(&archive, json)?;
        Ok(ended(archive.is_partial()))
    })
}

fn report(archive: &Archive, json: bool) -> anyhow::Result<()> {
    let Manifest { source, parts, warnings, shortfall, .. } = &archive.manifest;
    shortfall.gaps.iter().take(PRINTED_GAPS).for_each(say);
    if shortfall.gaps.len() > PRINTED_GAPS {
        let (all, path) = (shortfall.gaps.len(), archive.folder.join(MANIFEST));
        say(format!("{} lists all {all} gaps", path.display()));
    }
    if archive.is_partial() {
        say(format!("warning: the backup is partial: {}", shortfall.summary()));
    }
    let (keys, bytes) = (archive.keys(), parts.iter().map(|part| part.bytes).sum::<u64>());
    let document = || {
        json!({
            "keys": keys,
            "bytes": bytes,
            "level": source.level,
            "warnings": warnings,
            "gaps": shortfall.gaps,
            "unconfirmed_keys": shortfall.unconfirmed_keys,
        })
    };
    let folder = archive.folder.display();
    print_result(json, document, || format!("backed up {keys} keys to {folder} ({bytes} bytes)\n"))
}
