//! The names of the files in the folder of an engine.

use crate::disk::Folder;
use crate::table::is_spare;
use quorate_storage::EngineError;
use std::path::Path;

pub const CURRENT: &str = "CURRENT";
pub const LOCK: &str = "LOCK";
/// Exists from before a salvage drops anything until it has told what that was.
pub const UNFINISHED_SALVAGE: &str = "SALVAGE";

/// The kind of a file. Its name tells it. While the engine is open, no number is used twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Table(u64),
    /// The file of an obsolete SSTable. A new SSTable will overwrite it.
    Spare(u64),
    /// A segment of the log, an old segment that will be reused, or the name of the active one.
    Log,
    Manifest(u64),
    /// A file of large values.
    Blob(u64),
    Current,
    Lock,
    /// A file that was not finished because of a crash.
    Temporary,
    /// A file that does not belong to the engine. It is ignored.
    Foreign,
}

pub fn table(id: u64) -> String {
    format!("{id:012}.table")
}

pub fn manifest(number: u64) -> String {
    format!("{number:012}.manifest")
}

pub fn blob(number: u64) -> String {
    format!("{number:012}.blob")
}

/// The name under which a salvage keeps a table or a file of large values.
pub fn damaged(number: u64) -> String {
    format!("{number:012}.damaged")
}

/// The kind of the file with this name.
pub fn kind(name: &str) -> Kind {
    match name {
        CURRENT => return Kind::Current,
        LOCK => return Kind::Lock,
        _ if name.ends_with(".tmp") => return Kind::Temporary,
        _ => {}
    }
    let Some((stem, extension)) = name.split_once('.') else { return Kind::Foreign };
    match (stem.parse::<u64>(), extension) {
        (Ok(number), "table") => Kind::Table(number),
        (Ok(number), _) if is_spare(name) => Kind::Spare(number),
        (Ok(_), "wal" | "spare" | "salvaged" | "active") => Kind::Log,
        (Ok(number), "manifest") => Kind::Manifest(number),
        (Ok(number), "blob") => Kind::Blob(number),
        _ => Kind::Foreign,
    }
}

/// The error for a file that the engine cannot do without.
pub fn missing(path: &Path, what: &str) -> EngineError {
    EngineError::refused(path, format!("{what}; keep the folder, and see `quorate engine salvage`"))
}

/// The error for a folder with [`UNFINISHED_SALVAGE`].
pub(crate) fn check_salvage(folder: &Folder, files: &[(String, Kind)]) -> Result<(), EngineError> {
    if files.iter().all(|(name, _)| name != UNFINISHED_SALVAGE) {
        return Ok(());
    }
    let what = "a salvage was interrupted; run `quorate engine salvage` again";
    Err(EngineError::refused(folder.path(), what))
}

/// All files of the folder, with their kinds.
pub fn list(folder: &Folder) -> Result<Vec<(String, Kind)>, EngineError> {
    let names = folder.list()?;
    Ok(names.into_iter().map(|name| (name.clone(), kind(&name))).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_read_as_they_are_written() {
        assert_eq!(kind(&table(7)), Kind::Table(7));
        assert_eq!(kind("000000000004.wal"), Kind::Log);
        assert_eq!(kind("000000000004.retired"), Kind::Spare(4));
        assert_eq!(kind(&manifest(1)), Kind::Manifest(1));
        assert_eq!(kind(&blob(2)), Kind::Blob(2));
        assert_eq!(kind(CURRENT), Kind::Current);
        assert_eq!(kind(LOCK), Kind::Lock);
        assert_eq!(kind("replace.tmp"), Kind::Temporary);
        assert_eq!(kind("notes.txt"), Kind::Foreign);
        assert_eq!(kind("7.retired"), Kind::Foreign);
        assert_eq!(kind("x.table"), Kind::Foreign);
    }
}
