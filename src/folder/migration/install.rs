//! Replaces the old files with the verified new ones. Every step can be repeated after a crash.
//!
//! Files move one by one within `engine`, because that folder may be a link or a mount point.

use super::plan::{Plan, Survey};
use super::rollback::keep_backup;
use super::{Migration, folder, header};
use crate::log;
use crate::names::ENGINE;
use quorate_engine::{EngineError, bulk};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};

/// The new files, while `engine` may still have old ones.
pub const NEW: &str = "new";
/// The same folder once the old files are out of the way.
const READY: &str = "ready";
/// Where a forced migration leaves the old files.
const KEPT: &str = "format-1";

/// Takes the place of the identity while files move. It has no `id`, so earlier releases refuse it.
#[derive(Serialize, Deserialize)]
pub struct Commit {
    /// The identity after the migration.
    migrates_to: Value,
    /// The old files lie in the data folder itself.
    is_flat: bool,
    keeps_old: bool,
}

impl Migration<'_> {
    /// The folder of all temporary files.
    pub(super) fn work(&self) -> PathBuf {
        self.config.data.join(ENGINE).join("migration")
    }

    pub(super) fn commit(
        &self,
        plan: &Plan,
        source: &Path,
        survey: &Survey,
    ) -> Result<(), EngineError> {
        if plan.moves.is_some() {
            log::info!("replicas will move so that they are spread over the data centres");
        }
        let commit = Commit {
            migrates_to: plan.identity(plan.moves.as_ref()),
            is_flat: source == self.config.data,
            keeps_old: survey.misfits > 0,
        };
        header::write(&self.config.data, &json!(commit))?;
        (self.after_step)();
        self.install(&commit)
    }

    pub(super) fn install(&self, commit: &Commit) -> Result<(), EngineError> {
        let (data, work) = (&self.config.data, self.work());
        let (engine, new, ready) = (data.join(ENGINE), work.join(NEW), work.join(READY));
        let old = if commit.keeps_old { engine.join(KEPT) } else { work.join("old") };
        let exists = |path: &Path| path.try_exists().map_err(EngineError::io(path));
        // A killed process may have left its last step in the page cache only.
        folder(data).sync()?;
        if exists(&new)? {
            self.move_files(if commit.is_flat { data } else { &engine }, &old)?;
            folder(&work).rename(NEW, READY)?;
            (self.after_step)();
        }
        if exists(&ready)? {
            folder(&work).sync()?;
            self.move_files(&ready, &engine)?;
        }
        remove_all(&work)?;
        folder(&engine).sync()?;
        (self.after_step)();
        header::write(data, &commit.migrates_to)?;
        (self.after_step)();
        keep_backup(data);
        if commit.keeps_old {
            log::warn!("the files of format 1 are kept in {}", old.display());
        }
        log::info!("migration finished");
        Ok(())
    }

    fn move_files(&self, from: &Path, to: &Path) -> Result<(), EngineError> {
        folder(to).create()?;
        for name in folder(from).list()?.iter().filter(|name| bulk::is_data_file(name)) {
            let file = from.join(name);
            fs::rename(&file, to.join(name)).map_err(EngineError::io(&file))?;
            (self.after_step)();
        }
        folder(to).sync()?;
        folder(from).sync()
    }
}

pub fn remove_all(dir: &Path) -> Result<(), EngineError> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
        removed => removed.map_err(EngineError::io(dir)),
    }
}
