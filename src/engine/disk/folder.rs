//! The folder of an engine. Files are opened by name, and all errors contain the path.

use super::presence::Presence;
use super::{Disk, File, Mode};
use bytes::Bytes;
use quorate_storage::EngineError;
use std::any::Any;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

/// A folder on a disk. Clones refer to the same folder.
#[derive(Clone)]
pub struct Folder {
    disk: Arc<dyn Disk>,
    path: PathBuf,
    lock: Arc<OnceLock<LockFile>>,
}

struct LockFile {
    path: PathBuf,
    inode: (u64, u64),
}

/// A folder on the real disk.
impl<P: AsRef<Path> + ?Sized> From<&P> for Folder {
    fn from(path: &P) -> Folder {
        Folder::new(Arc::new(super::Real), path.as_ref())
    }
}

impl Folder {
    pub fn new(disk: Arc<dyn Disk>, path: &Path) -> Self {
        Folder { disk, path: path.to_path_buf(), lock: Arc::default() }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The path of a file.
    pub fn path_of(&self, name: &str) -> PathBuf {
        self.path.join(name)
    }

    /// Another folder on the same disk.
    pub fn sibling(&self, path: &Path) -> Folder {
        Folder::new(Arc::clone(&self.disk), path)
    }

    pub fn create(&self) -> Result<(), EngineError> {
        self.disk.create_dir(&self.path).map_err(EngineError::io(&self.path))
    }

    pub fn open(&self, name: &str, mode: Mode) -> Result<Handle, EngineError> {
        let path = self.path_of(name);
        if mode != Mode::Read {
            self.is_ours().map_err(EngineError::io(&path))?;
        }
        let file = self.disk.open(&path, mode).map_err(EngineError::io(&path))?;
        let presence = match mode {
            Mode::Read => None,
            _ => Presence::of(&self.disk, &path).map_err(EngineError::io(&path))?.map(Arc::new),
        };
        Ok(Handle { path, file, presence })
    }

    /// Reads a whole file. Returns None if it does not exist.
    pub fn read(&self, name: &str) -> Result<Option<Bytes>, EngineError> {
        match self.open(name, Mode::Read) {
            Ok(handle) => handle.read_all().map(Some),
            Err(EngineError::Io { source, .. })
                if source.kind() == std::io::ErrorKind::NotFound =>
            {
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    /// The names of all files, sorted.
    pub fn list(&self) -> Result<Vec<String>, EngineError> {
        let mut names = self.disk.list(&self.path).map_err(EngineError::io(&self.path))?;
        names.sort_unstable();
        Ok(names)
    }

    pub fn rename(&self, from: &str, to: &str) -> Result<(), EngineError> {
        let to = self.path_of(to);
        self.is_ours().map_err(EngineError::io(&to))?;
        self.disk.rename(&self.path_of(from), &to).map_err(EngineError::io(&to))
    }

    /// Creates a hard link to a file in another folder.
    pub fn link(&self, name: &str, other: &Folder) -> Result<(), EngineError> {
        let to = other.path_of(name);
        self.disk.link(&self.path_of(name), &to).map_err(EngineError::io(&to))
    }

    /// Synchronises the folder, so that the names of its files are durable. Otherwise a file may be
    /// lost although its content was synchronised.
    pub fn sync(&self) -> Result<(), EngineError> {
        self.disk.sync_dir(&self.path).map_err(EngineError::io(&self.path))
    }

    /// Replaces the content of a file. After a crash the file has either the old content or the new
    /// one.
    pub fn replace(&self, name: &str, bytes: &[u8]) -> Result<(), EngineError> {
        const TEMPORARY: &str = "replace.tmp";
        let file = self.open(TEMPORARY, Mode::Create)?;
        file.write(bytes, 0)?;
        file.sync()?;
        self.rename(TEMPORARY, name)?;
        self.sync()
    }

    /// Deletes a file that is no longer needed. An error is only logged, because it only wastes
    /// space.
    pub fn remove(&self, name: &str) {
        let path = self.path_of(name);
        if let Err(error) = self.is_ours().and_then(|()| self.disk.remove(&path)) {
            tracing::warn!(path = %path.display(), %error, "cannot remove an obsolete file");
        }
    }

    /// Creates the folder and locks it. The lock is released when the returned value is dropped.
    pub fn acquire(&self, lock_name: &str) -> Result<Box<dyn Any + Send + Sync>, EngineError> {
        self.create()?;
        let path = self.path_of(lock_name);
        let lock = self.disk.lock(&path).map_err(EngineError::io(&path))?;
        if let Some(inode) = self.disk.inode(&path).map_err(EngineError::io(&path))? {
            self.lock.get_or_init(|| LockFile { path, inode });
        }
        let what = "in use by another process; one process at a time";
        lock.ok_or_else(|| EngineError::refused(&self.path, what))
    }

    /// Fails if the path no longer leads to the folder that was locked. A new table there, and its
    /// entry in the manifest that is still open, would ruin both folders.
    fn is_ours(&self) -> std::io::Result<()> {
        match self.lock.get() {
            Some(lock) if self.disk.inode(&lock.path)? != Some(lock.inode) => {
                Err(std::io::Error::other("the folder was replaced while it was in use"))
            }
            _ => Ok(()),
        }
    }
}

/// An open file that knows its path.
#[derive(Clone)]
pub struct Handle {
    path: PathBuf,
    file: Arc<dyn File>,
    presence: Option<Arc<Presence>>,
}

impl Handle {
    pub fn path(&self) -> &Path {
        &self.path
    }

    pub fn bytes(&self) -> Result<u64, EngineError> {
        self.file.bytes().map_err(EngineError::io(&self.path))
    }

    pub fn read(&self, buffer: &mut [u8], offset: u64) -> Result<(), EngineError> {
        self.file.read_at(buffer, offset).map_err(EngineError::io(&self.path))
    }

    /// Reads `bytes` bytes into a new buffer. The caller must have checked that the file is long
    /// enough.
    pub(crate) fn read_new(&self, bytes: usize, offset: u64) -> Result<Vec<u8>, EngineError> {
        self.file.read_new(bytes, offset).map_err(EngineError::io(&self.path))
    }

    pub(crate) fn read_cached(&self, buffer: &mut [u8], offset: u64) -> bool {
        self.file.read_cached(buffer, offset)
    }

    pub fn read_all(&self) -> Result<Bytes, EngineError> {
        self.read_new(self.bytes()? as usize, 0).map(Bytes::from)
    }

    pub fn write(&self, bytes: &[u8], offset: u64) -> Result<(), EngineError> {
        self.file.write_at(bytes, offset).map_err(EngineError::io(&self.path))
    }

    pub(crate) fn set_bytes(&self, bytes: u64) -> Result<(), EngineError> {
        self.file.set_len(bytes).map_err(EngineError::io(&self.path))
    }

    pub(crate) fn allocate(&self, bytes: u64) {
        self.file.allocate(bytes);
    }

    pub fn read_ahead(&self, offset: u64, bytes: u64) {
        self.file.read_ahead(offset, bytes);
    }

    pub fn names(&self) -> Result<u64, EngineError> {
        self.file.names().map_err(EngineError::io(&self.path))
    }

    pub fn sync(&self) -> Result<(), EngineError> {
        self.file.sync_data().map_err(EngineError::io(&self.path))
    }

    /// Fails if it was opened for writing, and its path no longer leads to it.
    pub(crate) fn check_present(&self) -> Result<(), EngineError> {
        self.presence.as_ref().map_or(Ok(()), |it| it.check(&self.path))
    }

    /// The same after a commit. One that has not waited for the disk seldom pays for the check.
    pub(crate) fn check_committed(&self, is_synced: bool) -> Result<(), EngineError> {
        let is_due = is_synced || self.presence.as_ref().is_some_and(|it| it.is_due());
        if is_due { self.check_present() } else { Ok(()) }
    }

    /// Also fails if it is shorter than it was made.
    pub(crate) fn check_whole(&self, least_bytes: u64) -> Result<(), EngineError> {
        self.check_present()?;
        let is_cut = self.presence.is_some() && self.bytes().is_ok_and(|it| it < least_bytes);
        if is_cut { Err(super::gone(&self.path)) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn nothing_is_changed_in_a_folder_that_has_replaced_the_locked_one() {
        let dir = tempfile::tempdir().unwrap();
        let own = Folder::new(Arc::new(crate::disk::Real), &dir.path().join("data"));
        let _lock = own.acquire("LOCK").unwrap();
        std::fs::rename(own.path(), dir.path().join("old")).unwrap();
        let other = own.sibling(own.path());
        other.acquire("LOCK").unwrap();
        other.replace("table", b"other").unwrap();
        assert!(own.open("new", Mode::Create).is_err() && own.rename("table", "new").is_err());
        own.remove("table");
        assert_eq!(other.list().unwrap(), ["LOCK", "table"]);
    }
}
