//! Finds out which engine has created a folder.

use crate::{btree, hash, lsm};
use quorate_config::EngineConfig;
use quorate_storage::EngineError;
use std::path::Path;

/// Fails if another engine has created the folder. Otherwise the new engine would start without
/// data.
pub(crate) fn refuse_others(config: &EngineConfig, dir: &Path) -> Result<(), EngineError> {
    if config == &EngineConfig::Memory {
        return Ok(());
    }
    match other(config.name(), |file| dir.join(file).exists()) {
        Some((engine, file)) => {
            let set = config.name();
            let what =
                format!("it holds {file} of the engine `{engine}`; the settings say `{set}`");
            Err(EngineError::refused(dir, what))
        }
        None => Ok(()),
    }
}

/// Returns the engine that has created the folder, and the file that shows it. Returns None if this
/// is `own`.
pub fn other(own: &str, has: impl Fn(&str) -> bool) -> Option<(&'static str, &'static str)> {
    let marks = [("lsm", lsm::CURRENT), ("btree", btree::FILE), ("hash", hash::FILES)];
    marks.into_iter().find(|(engine, file)| *engine != own && has(file))
}
