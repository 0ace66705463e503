//! Keeps the readers and writers of a run inside its folder, which may be somebody else's work.

use super::seal::{NAME, RECORD};
use crate::error::ReportError;
use std::fs;
use std::path::Path;

/// Refuses a link or a special file in the record, and a link to a folder beside it. A link to
/// another file may stand there: a derived file is replaced, and a trace needs consent.
pub(super) fn refuse(dir: &Path) -> Result<(), ReportError> {
    let mut open = vec![(dir.to_path_buf(), false)];
    while let Some((folder, is_within_record)) = open.pop() {
        for entry in fs::read_dir(&folder).map_err(ReportError::io("list", &folder))? {
            let entry = entry.map_err(ReportError::io("list", &folder))?;
            let (path, name) = (entry.path(), entry.file_name());
            // Unfinished files are hidden. They are never read, and may vanish at any time.
            if name.as_encoded_bytes().starts_with(b".") {
                continue;
            }
            let kind = entry.file_type().map_err(ReportError::io("read", &path))?;
            let is_record = is_within_record || name == NAME || RECORD.iter().any(|it| name == *it);
            if kind.is_dir() {
                open.extend(is_record.then_some((path, true)));
            } else if !kind.is_file() && (is_record || path.is_dir()) {
                return Err(ReportError::Damaged {
                    path,
                    line: None,
                    found: "a symbolic link or a special file".into(),
                    expected: "a plain file or folder in its place, since a result must not lead \
                               outside its own folder"
                        .into(),
                });
            }
        }
    }
    Ok(())
}
