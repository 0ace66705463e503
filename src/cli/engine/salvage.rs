//! `quorate engine salvage`.
//!
//! ```text
//!   write CURRENT and the identity again ─► prepare new tables ─► save the report
//!     ─► switch to the new tables ─► cut the log ─► correct the marks ─► print and remove it
//! ```
//!
//! While the saved report exists, no node opens the engine, and the next salvage does the remaining
//! steps. The marks are all in the engine, so a copy of it can be salvaged and put back.

mod report;

use super::maintenance::{NoCompaction, close_as_incomplete, refuse};
use super::{Place, above, engine_folder, lost_end, node_of, open};
use anyhow::Context;
use bytes::Bytes;
use quorate_config::LsmConfig;
use quorate_engine::UNFINISHED_SALVAGE;
use quorate_engine::inspect::Survey;
use quorate_engine::{Engine, EngineError, Lsm, Write};
use quorate_folder::advice::WITHOUT_SALVAGE;
use quorate_folder::{
    ENGINE, FolderError, checkpoint_of, doubt_purge_mark, latest_purge, mark_incomplete,
    mark_restored, repair_identity, settle_purge_mark,
};
use quorate_protocol::Age;
use quorate_protocol::storage::{BOOTSTRAPPED, CHECKPOINT, PASSED};
use report::Report;
use std::fs::{self, File};
use std::path::Path;
use std::process::ExitCode;

/// Drop what is corrupt in the tables and the log, so that the rest can be used again
///
/// A key in a corrupt block is lost; no older value takes its place. A corrupt log is cut at its
/// first gap. The corrupt files are kept as *.damaged and *.salvaged. In a cluster, the node then
/// fetches what it has lost from the other replicas, which must be running.
#[derive(Debug, clap::Args)]
pub(super) struct Args {
    #[command(flatten)]
    place: Place,
}

pub(super) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let dir = engine_folder(&args.place.dir);
    let (inspection, node) = (open(&dir)?, node_of(&dir)?);
    let mut report = Report::begin(&dir).with_context(|| dir.display().to_string())?;
    match node.map_or(Ok(false), repair_identity) {
        Err(lost @ (FolderError::Damaged { .. } | FolderError::Missing { .. })) => {
            return Ok(refuse(&inspection.stats(), &format!("nothing was salvaged: {lost}")));
        }
        repaired => report.rewritten.extend(repaired?.then(|| "identity.json".to_string())),
    }
    report.rewritten.extend(inspection.repair_current()?.then(|| "CURRENT".to_string()));
    let survey = inspection.stats();
    if survey.log.is_none() && !survey.damage.is_empty() {
        return Ok(give_up(&survey, "it needs a sound manifest, and a log of this engine"));
    }
    let prepared = match inspection.salvage_tables() {
        Err(why @ EngineError::Refused { .. }) => return Ok(give_up(&survey, &why.to_string())),
        prepared => prepared?,
    };
    report.add(prepared.tables(), survey.log.as_ref());
    if report.loses {
        announce_loss(&dir, &report)?;
    }
    prepared.commit()?;
    let mut has_gone_back = false;
    if !report.loses
        && node.is_some()
        && let Some(lost) = lost_end(&inspection, &dir)?
    {
        (report.loses, _) = (true, report.notes.insert(lost.to_string()));
        announce_loss(&dir, &report)?;
        has_gone_back = true;
    }
    drop(inspection);
    if !report.loses {
        return report.print(&dir, args.place.json).map(|()| ExitCode::SUCCESS);
    }
    reopen(&dir, node, &mut report, has_gone_back)?;
    report.print(&dir, args.place.json)?;
    let saved = dir.join(UNFINISHED_SALVAGE);
    let removed = fs::remove_file(&saved).and_then(|()| File::open(&dir)?.sync_all());
    removed.with_context(|| format!("cannot remove {}", saved.display()))?;
    Ok(ExitCode::SUCCESS)
}

fn give_up(survey: &Survey, why: &str) -> ExitCode {
    refuse(survey, &format!("nothing was salvaged: {why}; {WITHOUT_SALVAGE}"))
}

/// Once the damage is gone, nothing else would show the loss if this is interrupted. Earlier
/// releases know only the mark in the identity.
fn announce_loss(dir: &Path, report: &Report) -> anyhow::Result<()> {
    report.save(dir)?;
    match node_of(dir)? {
        Some(data) => mark_incomplete(data)?,
        None if dir.ends_with(ENGINE) => mark_restored(above(dir))?,
        None => {}
    }
    Ok(())
}

/// Cuts the log if it has a hole, and notes in the engine that writes are missing.
fn reopen(
    dir: &Path,
    node: Option<&Path>,
    report: &mut Report,
    has_gone_back: bool,
) -> anyhow::Result<()> {
    let (engine, replayed) = Lsm::salvage(&LsmConfig::default(), dir, Box::new(NoCompaction))?;
    report.hole = replayed.salvaged.map(|it| it.hole.to_string());
    // Format 1 has no marks.
    if node.is_none() && dir.ends_with(ENGINE) {
        return Ok(engine.close()?);
    }
    // Its records may be the last sound copies, however long the node stays down.
    if !has_gone_back && report.hole.is_none() && engine.get(&BOOTSTRAPPED)?.is_some() {
        engine.commit(vec![Write::Put { key: PASSED, value: Age::SALVAGED.into() }])?;
    }
    if report.may_lose_purge_mark {
        doubt_purge_mark(&engine)?;
    }
    // The checkpoint of an identity is now 2 or more.
    if let Some(data) = node
        && checkpoint_of(data)? > 1
    {
        settle_purge_mark(dir, &engine, latest_purge(data)?.unwrap_or(0))?;
        // `verify` takes a missing checkpoint for damage.
        if engine.get(&CHECKPOINT)?.is_none() {
            let value = Bytes::copy_from_slice(&1_u64.to_be_bytes());
            engine.commit(vec![Write::Put { key: CHECKPOINT, value }])?;
        }
    }
    close_as_incomplete(engine)
}
