//! `quorate engine`: inspects and repairs the folder of an engine that is not open.
//!
//! ```text
//!   verify, stats, dump ─► read the files, and change nothing
//!   snapshot, restore ───► make hard links to the files in another folder
//!   salvage ─────────────► cuts a damaged log, replaces damaged tables, and sets the rest aside
//!   migrate ─────────────► upgrades a data folder of an older format
//! ```
//!
//! # Invariants
//!
//! * Exit codes: 0 success; 1 damage was found, and is reported with file and offset; 2 the folder
//!   is missing, in use, or not that of an engine.
//! * Keys and values are bytes. They are written and read as ASCII with escapes.
//!
//! # Caveats
//!
//! `snapshot`, `restore` and `salvage` open the engine with default settings, because the folder
//! does not record its own. They write what is only in the log into a table with these settings.

mod dump;
mod escape;
mod inspect;
mod maintenance;
mod migrate;
mod salvage;

use quorate_admin::export::{above, engine_folder};
use quorate_engine::EngineError;
use quorate_engine::inspect::{Content, Inspection, Survey};
use quorate_folder::checkpoint::lost_writes;
use quorate_folder::{ENGINE, FolderError, checkpoint_of, is_first_format, needs_backup};
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Inspect, verify, back up or salvage the data of a stopped node
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Exit codes: 0 success; 1 corruption was found; 2 the folder is missing, in use, \
                        or not an engine folder."
)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    Verify(inspect::Verify),
    Stats(inspect::Stats),
    Dump(dump::Args),
    Snapshot(maintenance::Snapshot),
    Restore(maintenance::Restore),
    Salvage(salvage::Args),
    Migrate(migrate::Args),
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    match args.command {
        Command::Verify(args) => inspect::verify(&args),
        Command::Stats(args) => inspect::stats(&args),
        Command::Dump(args) => dump::run(&args),
        Command::Snapshot(args) => maintenance::snapshot(&args),
        Command::Restore(args) => maintenance::restore(&args),
        Command::Salvage(args) => salvage::run(&args),
        Command::Migrate(args) => migrate::run(&args),
    }
}

/// Which engine.
#[derive(Debug, clap::Args)]
struct Place {
    /// A node's data folder, or the `engine` folder in it
    #[arg(value_name = "DIR")]
    dir: PathBuf,
    /// Print one JSON document instead of text
    #[arg(long)]
    json: bool,
}

impl Place {
    fn survey(&self, look: fn(&Inspection) -> Survey) -> anyhow::Result<Survey> {
        surveyed(&self.inspect()?, &engine_folder(&self.dir), look)
    }

    fn inspect(&self) -> anyhow::Result<Inspection> {
        open(&engine_folder(&self.dir))
    }
}

/// Locks an engine, unless its node is of a newer format or in the middle of a migration.
fn open(engine: &Path) -> anyhow::Result<Inspection> {
    is_first_format(if engine.ends_with(ENGINE) { above(engine) } else { engine })?;
    Ok(Inspection::open(engine)?)
}

/// The data folder above an engine, unless it has none or one of format 1.
fn node_of(engine: &Path) -> anyhow::Result<Option<&Path>> {
    Ok((engine.ends_with(ENGINE) && !is_first_format(above(engine))?).then(|| above(engine)))
}

/// All damage, also that which only the node's identity shows.
fn surveyed(
    inspection: &Inspection,
    engine: &Path,
    look: fn(&Inspection) -> Survey,
) -> anyhow::Result<Survey> {
    let mut survey = look(inspection);
    let Some(data) = node_of(engine)? else { return Ok(survey) };
    let is_sound = survey.damage.is_empty();
    match needs_backup(data) {
        Err(lost @ (FolderError::Damaged { .. } | FolderError::Missing { .. })) => {
            survey.damage.push(EngineError::refused(data, lost.to_string()));
            return Ok(survey);
        }
        Ok(true) => {
            let what = "damaged or missing; a start or a salvage writes it again from its copy";
            survey.damage.push(EngineError::refused(&data.join("identity.json"), what));
        }
        other => drop(other?),
    }
    if is_sound {
        survey.damage.extend(lost_end(inspection, engine)?);
    }
    Ok(survey)
}

/// An engine cannot tell that the end of its log is gone, but its node's identity can.
fn lost_end(inspection: &Inspection, engine: &Path) -> anyhow::Result<Option<EngineError>> {
    let value = |key: &[u8]| -> anyhow::Result<_> {
        let mut found = inspection.entries(Bound::Included(key), Bound::Included(key))?;
        Ok(match found.next().transpose()?.map(|entry| entry.content) {
            Some(Content::Value(bytes)) => Some(bytes),
            _ => None,
        })
    };
    let lost = lost_writes(value, checkpoint_of(above(engine))?)?;
    Ok(lost.map(|what| EngineError::refused(engine, what)))
}
