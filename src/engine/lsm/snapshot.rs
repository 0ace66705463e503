//! Snapshots: a copy of the engine in another folder; on the same disk it is made of hard links.

use super::files;
use super::manifest::Manifest;
use super::{Lsm, recovery};
use crate::disk::Folder;
use crate::wal::{Log, Replayed};
use quorate_storage::EngineError;
use std::path::Path;

impl Lsm {
    /// Makes a copy of everything that was committed before the call, in a folder that is empty or
    /// not there yet. Tables are never changed, so the copy costs no space until they are compacted
    /// here. An engine can be opened on it at once. `Inspection::copy_to` restores it.
    ///
    /// # Errors
    /// The folder is not empty; an I/O error. The part of the copy
    /// that was made then stays, without a `CURRENT`, and no engine opens it.
    pub fn snapshot(&self, dir: &Path) -> Result<(), EngineError> {
        let shared = &self.tree.shared;
        let target = empty_folder(&shared.folder, dir)?;
        self.flush()?;
        // While it is held, no table is added or deleted.
        let manifest = shared.versions.manifest.lock();
        let version = shared.versions.current().version.clone();
        for table in version.tables() {
            shared.folder.link(&files::table(table.table.id()), &target)?;
        }
        for blob in version.blobs.files() {
            shared.folder.link(&files::blob(blob.number()), &target)?;
        }
        let contents = manifest.contents().clone();
        drop(manifest);
        let last_sequence = contents.flushed_sequence;
        let mut replayed = Replayed::default();
        replayed.last_sequence = last_sequence;
        let mut log = Log::start(&target, recovery::log_settings(&shared.options), &replayed)?;
        log.close()?;
        Manifest::create(&target, 1, contents)?;
        Ok(())
    }
}

/// A folder for a copy, on the same kind of disk.
pub(super) fn empty_folder(beside: &Folder, dir: &Path) -> Result<Folder, EngineError> {
    let target = beside.sibling(dir);
    target.create()?;
    if let Some(name) = target.list()?.first() {
        let what = format!("the copy wants an empty folder; found `{name}`");
        return Err(EngineError::refused(dir, what));
    }
    Ok(target)
}
