//! `quorate engine snapshot` and `restore`.

use super::inspect::damage_lines;
use super::{Place, above, engine_folder, open, surveyed};
use crate::cli::output::{FAILED, print_result, say};
use quorate_config::LsmConfig;
use quorate_engine::inspect::{Inspection, Survey};
use quorate_engine::{Engine, Lsm, Write};
use quorate_folder::{ENGINE, copy_identity, holds_first_format, is_first_format, mark_restored};
use quorate_protocol::storage::{BOOTSTRAPPED, STREAMED};
use quorate_strategies::compaction::{Job, Picker, View};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Verify the data and copy it to an empty folder (hard links on the same file system)
#[derive(Debug, clap::Args)]
pub(super) struct Snapshot {
    #[command(flatten)]
    place: Place,
    /// Destination folder
    #[arg(value_name = "TARGET")]
    target: PathBuf,
}

/// Verify a snapshot, and link or copy it into a data folder that is new or has no engine
#[derive(Debug, clap::Args)]
pub(super) struct Restore {
    /// The snapshot folder; it is not modified
    #[arg(value_name = "SNAPSHOT")]
    snapshot: PathBuf,
    #[command(flatten)]
    place: Place,
}

/// Never compacts, so that the folder changes as little as possible.
pub(super) struct NoCompaction;

impl Picker for NoCompaction {
    fn pick(&self, _: &View<'_>) -> Option<Job> {
        None
    }
}

pub(super) fn snapshot(args: &Snapshot) -> anyhow::Result<ExitCode> {
    copy(&args.place, ("snapshot", "nothing was copied"), &args.place.dir, &args.target)
}

pub(super) fn restore(args: &Restore) -> anyhow::Result<ExitCode> {
    copy(&args.place, ("restored", "nothing was restored"), &args.snapshot, &args.place.dir)
}

/// Reports every damage.
pub(super) fn refuse(survey: &Survey, what: &str) -> ExitCode {
    say(format!("{}quorate: {what}", damage_lines(survey)));
    ExitCode::from(FAILED)
}

/// Verifies and copies an engine. That of a node becomes a data folder with its identity.
/// Data of format 1 is copied as it is, so that the release that wrote it can still read the copy.
fn copy(
    place: &Place,
    (done, not_done): (&str, &str),
    from: &Path,
    to: &Path,
) -> anyhow::Result<ExitCode> {
    let from = engine_folder(from);
    // The survey reports damage.
    let is_old = holds_first_format(&from).unwrap_or(false);
    let source = open(&from)?;
    let survey = surveyed(&source, &from, Inspection::verify)?;
    if !survey.damage.is_empty() {
        return Ok(refuse(&survey, not_done));
    }
    let data = to.parent().filter(|_| to.ends_with(ENGINE)).unwrap_or(to);
    anyhow::ensure!(
        !data.join(ENGINE).read_dir().is_ok_and(|mut all| all.next().is_some()),
        "{}: the destination must be empty; found `{ENGINE}`. Choose another folder, or rename \
         this one",
        data.display()
    );
    let has_identity = from.ends_with(ENGINE) && !is_old && !is_first_format(above(&from))?;
    let is_node = has_identity && copy_identity(above(&from), data)?;
    let is_node = is_node || data.join("identity.json").exists();
    let to = if is_node { data.join(ENGINE) } else { engine_folder(to) };
    mark_restored(data)?;
    source.copy_to(&to)?;
    // It may have existed, and links keep the modes of their files.
    if let Err(error) = quorate_platform::private::restrict_path(&to) {
        say(format!("warning: other accounts may read {}: {error}", to.display()));
    }
    if !is_old {
        close_as_incomplete(Lsm::open(&LsmConfig::default(), &to, Box::new(NoCompaction))?)?;
    }
    let (from, to) = (from.display().to_string(), to.display().to_string());
    let document = || json!({"done": done, "from": from, "to": to});
    print_result(place.json, document, || format!("{done}: {from} to {to}\n"))?;
    Ok(ExitCode::SUCCESS)
}

/// Acknowledged writes and promises may be missing. So a node must read its data from the others
/// again, before its answers count.
pub(super) fn close_as_incomplete(engine: Lsm) -> anyhow::Result<()> {
    engine.commit([BOOTSTRAPPED, STREAMED].map(|key| Write::Remove { key }).into())?;
    Ok(engine.close()?)
}
