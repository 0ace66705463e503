//! Closes a data folder to other accounts, also one that an earlier release or its operator made.

use crate::log;
use crate::names::{ENGINE, FENCED, OUTDATED};
use quorate_platform::private::restrict_path;
use std::io::ErrorKind;
use std::path::Path;

/// How the names in a folder of its own begin. A volume has the last one.
const NAMES: [&str; 6] = [ENGINE, "identity.", "summary", FENCED, OUTDATED, "lost+found"];

/// A folder with other files, such as `/tmp`, keeps its mode, and so does a volume that root owns.
/// All keys and values are in the folder of the engine.
pub fn restrict(folder: &Path) {
    let is_known = |name: &str| NAMES.iter().any(|it| name.starts_with(it));
    let is_its_own = folder.read_dir().is_ok_and(|mut all| {
        all.all(|entry| entry.is_ok_and(|it| is_known(&it.file_name().to_string_lossy())))
    });
    let is_closed = is_its_own && restrict_path(folder).is_ok();
    let engine = folder.join(ENGINE);
    if let Err(error) = restrict_path(&engine)
        && error.kind() != ErrorKind::NotFound
        && !is_closed
    {
        let path = engine.display();
        log::warn!("other accounts may read {path}: {error}; make this account its owner");
    }
}
