//! Replaces a file atomically, so that a node that reloads it never sees a part.

use anyhow::Context;
use std::fs::{self, File, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt, fchown};
use std::path::Path;

pub const PRIVATE: u32 = 0o600;
pub const PUBLIC: u32 = 0o644;

/// A new file gets `mode`. An existing one keeps its owner and mode, so the node can still read it.
pub fn replace(path: &Path, text: &str, mode: u32) -> anyhow::Result<()> {
    let write = || {
        let path = fs::canonicalize(path).or_else(|_| std::path::absolute(path))?;
        let mut file = tempfile::Builder::new()
            .permissions(Permissions::from_mode(mode))
            .tempfile_in(path.with_file_name("."))?;
        if let Ok(old) = path.metadata() {
            fchown(&file, Some(old.uid()), Some(old.gid()))?;
            file.as_file().set_permissions(old.permissions())?;
        }
        file.write_all(text.as_bytes())?;
        file.as_file().sync_all()?;
        file.persist(&path)?;
        File::open(path.with_file_name("."))?.sync_all()
    };
    write().with_context(|| format!("cannot write {}", path.display()))
}

/// Makes other commands wait before they change a file in `folder`, until the result is dropped.
pub fn lock(folder: &Path) -> anyhow::Result<File> {
    let locked: io::Result<File> = File::open(folder).and_then(|it| it.lock().map(|()| it));
    locked.with_context(|| format!("cannot lock {}", folder.display()))
}
