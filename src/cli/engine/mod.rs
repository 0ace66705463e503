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

use quorate_engine::EngineError;
use quorate_engine::inspect::{Content, Inspection, Survey};
use quorate_server::{BOOTSTRAPPED, CHECKPOINT, ENGINE, checkpoint_of, is_first_format};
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

/// A node keeps its engine in a folder of its data folder.
fn engine_folder(dir: &Path) -> PathBuf {
    let inner = dir.join("engine");
    let is_node = inner.is_dir() && !dir.join("CURRENT").exists();
    // `.` does not say whose engine it is.
    let named = dir.canonicalize().ok().filter(|_| dir.file_name().is_none());
    if is_node { inner } else { named.unwrap_or_else(|| dir.to_path_buf()) }
}

/// The data folder of an engine. `..` would be another one, if the engine's folder is a link.
fn above(engine: &Path) -> &Path {
    engine.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// All damage. An engine cannot tell that the end of its log is gone, but its node's identity can.
fn surveyed(
    inspection: &Inspection,
    engine: &Path,
    look: fn(&Inspection) -> Survey,
) -> anyhow::Result<Survey> {
    let mut survey = look(inspection);
    if !survey.damage.is_empty() || !engine.ends_with(ENGINE) || is_first_format(above(engine))? {
        return Ok(survey);
    }
    let value = |key: &[u8]| -> anyhow::Result<_> {
        let mut found = inspection.entries(Bound::Included(key), Bound::Included(key))?;
        Ok(found.next().transpose()?.map(|entry| entry.content))
    };
    let saved = match value(&CHECKPOINT)? {
        Some(Content::Value(bytes)) => bytes.first_chunk().copied().map_or(0, u64::from_be_bytes),
        _ => 0,
    };
    // A snapshot or a salvaged engine is behind on purpose, and does not claim to have all data.
    let expected = checkpoint_of(above(engine))?;
    if saved < expected && (saved == 0 || value(&BOOTSTRAPPED)?.is_some()) {
        let what = format!(
            "its latest writes are gone: it has checkpoint {saved}, and identity.json has \
             {expected}; its node reads them from the others when it starts"
        );
        survey.damage.push(EngineError::refused(engine, what));
    }
    Ok(survey)
}
