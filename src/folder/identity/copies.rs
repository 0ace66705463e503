//! The identity has two files with the same contents, so that it survives the loss of one.
//!
//! Both are written before the node acts on a change. A second copy that cannot be written is
//! removed, because an outdated one would bring back earlier members.

use super::Identity;
use super::files::stamp;
use super::stored::{Stored, read};
use crate::error::{FolderError, io_error};
use crate::log;
use crate::names::{BACKUP, ENGINE, FILE, LOCK};
use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;

/// The identity, and the name of the file that has it.
pub(super) fn find(
    folder: &Path,
    wall_s: u64,
) -> Result<Option<(Stored, &'static str)>, FolderError> {
    let first = read(&folder.join(FILE), wall_s);
    let is_lost = match &first {
        // Whoever has removed the data, too, wants a new node.
        Ok(None) => folder.join(ENGINE).exists(),
        Err(FolderError::Damaged { .. }) => true,
        _ => false,
    };
    match is_lost.then(|| read(&folder.join(BACKUP), wall_s)) {
        None | Some(Ok(None) | Err(FolderError::Damaged { .. })) => {
            Ok(first?.map(|stored| (stored, FILE)))
        }
        Some(second) => Ok(second?.map(|stored| (stored, BACKUP))),
    }
}

pub(super) fn load(folder: &Path, wall_s: u64) -> Result<Option<Stored>, FolderError> {
    Ok(find(folder, wall_s)?.map(|(stored, _)| stored))
}

/// The same for whoever writes it again. A copy of a running node's folder may lack writes.
pub(super) fn take(folder: &Path, wall_s: u64) -> Result<Option<Stored>, FolderError> {
    let Some((stored, name)) = find(folder, wall_s)? else { return Ok(None) };
    if name == BACKUP {
        log::warn!("{FILE} is damaged or missing; writing it again from {BACKUP}");
    }
    let is_copy = stored.running_in.is_some_and(|it| it != [folder, &folder.join(name)].map(stamp));
    Ok(Some(if is_copy { stored.incomplete() } else { stored }))
}

/// Writes the second copy with `write`. A node can run without it.
pub(super) fn back_up(folder: &Path, write: impl FnOnce() -> io::Result<()>) -> io::Result<()> {
    write().or_else(|_| match fs::remove_file(folder.join(BACKUP)) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    })
}

/// Whether `identity.json` is damaged or missing, and its second copy is sound.
///
/// # Errors
/// If a node has run on the folder, and neither file can be read.
pub fn needs_backup(folder: &Path) -> Result<bool, FolderError> {
    let has_run = || [LOCK, BACKUP].iter().any(|it| folder.join(it).exists());
    match find(folder, u64::MAX)? {
        Some((_, name)) => Ok(name == BACKUP),
        None if has_run() => Err(FolderError::Missing { path: folder.display().to_string() }),
        None => Ok(false),
    }
}

/// Writes `identity.json` of a stopped node again if it [`needs_backup`], and returns whether so.
///
/// # Errors
/// As `needs_backup`, and if it cannot be written.
pub fn repair_identity(folder: &Path) -> Result<bool, FolderError> {
    if !needs_backup(folder)? {
        return Ok(false);
    }
    take(folder, u64::MAX)?.map_or(Ok(false), |stored| stored.write(folder).map(|()| true))
}

impl Identity {
    /// Writes the files again if somebody has removed or emptied the first one.
    pub fn restore_files(&self) -> Result<(), FolderError> {
        let path = self.folder.join(FILE);
        match path.metadata() {
            Ok(file) if file.len() > 0 => return Ok(()),
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(io_error(&path)(error));
            }
            _ => {}
        }
        self.save(&self.stored.lock())?;
        log::warn!("{} was removed or emptied, and is written again", path.display());
        Ok(())
    }
}
