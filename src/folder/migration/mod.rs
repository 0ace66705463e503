//! Brings a data folder of format 1 to format 3, before the node opens it.
//!
//! ```text
//!   survey ─► sort ─► write ─► verify ─► commit ─► swap the files ─► remove the old ones
//!   └── a crash starts over (`rewrite`) ──┘    └──── a crash resumes (`install`) ────┘
//! ```
//!
//! The contents of the engine decide whether it needs this, not `identity.json`: a snapshot of
//! format 1 has no identity, and release bdc3949 overwrites any that it finds (`rollback`).
//!
//! # Invariants
//!
//! * Until the commit, the release that wrote the folder can still serve it. From then until the
//!   end, earlier releases refuse the folder.
//! * No record is dropped silently. One that does not fit the node file stops the migration.
//! * No step keeps all keys in memory.

mod header;
mod install;
mod legacy;
mod plan;
mod rewrite;
mod rollback;
#[cfg(test)]
mod tests;

pub use header::{is_first_format, mark_restored};

use crate::error::FolderError;
use crate::names::{BACKUP, ENGINE, LOCK};
use bytes::Bytes;
use header::{Header, IDENTITY};
use plan::Plan;
use quorate_config::NodeConfig;
use quorate_engine::disk::{Folder, Real, free_bytes};
use quorate_engine::lock::Lock;
use quorate_engine::{EngineError, bulk};
use quorate_protocol::storage::CHECKPOINT;
use quorate_strategies::conflict::Record;
use std::fs::File;
use std::ops::ControlFlow::{Break, Continue};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Upgrades the data folder of a stopped node, as its next start would. Returns whether there was
/// anything to do. With `force`, records that do not fit `config` are no error, and the old files
/// are kept if there are any such.
///
/// # Errors
/// If the folder is in use, damaged, of a newer format or not that of `config`, or if the disk
/// lacks space. No data is lost.
pub fn migrate(config: &NodeConfig, force: bool) -> Result<bool, FolderError> {
    Migration { config, force, free_bytes, after_step: &|| () }.run()
}

/// Whether the folder of a closed engine holds a node's records of format 1, and no later ones.
///
/// # Errors
/// If the engine cannot be read.
pub fn holds_first_format(engine: &Path) -> Result<bool, EngineError> {
    let mut found = false;
    legacy::read(engine, &mut |key, value| {
        let Some(value) = value else { return Ok(Continue(())) };
        found = if found { !is_current(key, value) } else { legacy::record(value).is_some() };
        Ok(if found { Continue(()) } else { Break(()) })
    })?;
    Ok(found)
}

/// Whether only a format after the first can have written this entry.
fn is_current(key: &[u8], value: &[u8]) -> bool {
    (key == CHECKPOINT && value.len() == 8) || Record::decode(Bytes::copy_from_slice(value)).is_ok()
}

struct Migration<'a> {
    config: &'a NodeConfig,
    force: bool,
    free_bytes: fn(&Path) -> Option<u64>,
    /// Called after each step that changes the folder, so that tests can crash there.
    after_step: &'a dyn Fn(),
}

impl Migration<'_> {
    fn run(&self) -> Result<bool, FolderError> {
        let data = &self.config.data;
        if Header::read(data)?.is_none() && self.source().is_none() {
            return Ok(false);
        }
        let _lock = lock(data)?;
        let (header, source) = (Header::read(data)?, self.source());
        match &header {
            Some(Header::Committed(commit)) => return Ok(self.install(commit).map(|()| true)?),
            Some(Header::Node(node)) if node.format == 1 => {}
            // Only `lsm` has snapshots. Opening the node reports damage, with its own advice.
            Some(Header::Node(_)) if source.as_deref().is_some_and(is_old_snapshot) => {}
            None if source.as_deref().is_some_and(is_old_or_empty) => {}
            _ => return Ok(false),
        }
        let before = header.and_then(Header::into_node);
        if let Some(found) = before.as_ref().map(|it| it.id).filter(|id| *id != self.config.id) {
            let (path, expected) = (data.display().to_string(), self.config.id);
            return Err(FolderError::OtherNode { path, found, expected });
        }
        let backup = Header::read_file(&data.join(BACKUP))?.and_then(Header::into_node);
        let backup = backup.filter(|node| node.format > 1);
        let plan = Plan::new(self.config, before);
        let Some(source) = source else {
            return self.restore_identity(&plan, backup.is_some()).map(|()| true);
        };
        let set = self.config.cluster.engine.name();
        if let Some(found) = bulk::engine_of(&source).filter(|found| *found != set) {
            let what = format!("the data is of the engine `{found}`; the settings say `{set}`");
            return Err(self.refusal(what));
        }
        match plan.survey(&source)? {
            None => self.undo_rollback(&plan, &source, backup)?,
            Some(survey) => {
                self.rewrite(&plan, &source, &survey)?;
                self.commit(&plan, &source, &survey)?;
            }
        }
        Ok(true)
    }

    /// The folder with the engine's files. A restored snapshot of format 1 may lie in the data
    /// folder itself, unless that is the engine of another data folder.
    fn source(&self) -> Option<PathBuf> {
        let data = &self.config.data;
        let names = folder(&data.join(ENGINE)).list().unwrap_or_default();
        if names.iter().any(|name| bulk::is_data_file(name)) {
            return Some(data.join(ENGINE));
        }
        let is_nested = data.ends_with(ENGINE) && data.with_file_name(IDENTITY).exists();
        (bulk::engine_of(data).is_some() && !is_nested).then(|| data.clone())
    }

    fn refusal(&self, what: String) -> FolderError {
        FolderError::Migration { path: self.config.data.display().to_string(), what }
    }
}

fn is_old_snapshot(engine: &Path) -> bool {
    bulk::engine_of(engine) == Some("lsm") && holds_first_format(engine).unwrap_or(false)
}

fn is_old_or_empty(engine: &Path) -> bool {
    let mut is_empty = true;
    let read = legacy::read(engine, &mut |_, _| {
        is_empty = false;
        Ok(Break(()))
    });
    read.is_ok() && (is_empty || holds_first_format(engine).unwrap_or(false))
}

/// The lock that every release takes on a data folder.
fn lock(data: &Path) -> Result<Lock, FolderError> {
    let path = data.join(LOCK);
    let taken = File::options().append(true).create(true).open(&path).and_then(Lock::take);
    let path = path.display().to_string();
    match taken {
        Ok(lock) => lock.ok_or(FolderError::InUse { path }),
        Err(source) => Err(FolderError::Io { path, source }),
    }
}

fn folder(path: &Path) -> Folder {
    Folder::new(Arc::new(Real), path)
}
