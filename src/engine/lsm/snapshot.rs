//! A copy of an open engine in another folder. On the same file system it consists of hard links.

use super::manifest::Manifest;
use super::{Lsm, files, recovery};
use crate::wal::{Log, Replayed};
use quorate_storage::EngineError;
use std::path::Path;

impl Lsm {
    /// Copies everything that was committed before the call into a new or empty folder, which can
    /// then be opened as an engine.
    ///
    /// # Errors
    /// If the folder is not empty, or on an I/O error. A partial copy cannot be opened.
    pub fn snapshot(&self, dir: &Path) -> Result<(), EngineError> {
        let shared = &self.tree.shared;
        let target = shared.folder.sibling(dir);
        target.create()?;
        if let Some(name) = target.list()?.first() {
            let what = format!("a snapshot needs an empty folder; found `{name}`");
            return Err(EngineError::refused(dir, what));
        }
        self.flush()?;
        // Until the end it names no manifest, so that a part does not pass for a new store.
        target.replace(files::CURRENT, &[])?;
        // While the lock is held, no table is added or deleted.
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
        let mut replayed = Replayed::default();
        replayed.last_sequence = contents.flushed_sequence;
        Log::start(&target, recovery::log_settings(&shared.options), &replayed)?.close()?;
        Manifest::create(&target, 1, contents).map(drop)
    }
}
