//! Creates and locks a data folder, and tells it from its copies.

use crate::error::{FolderError, io_error};
use crate::names::RESERVE;
use quorate_engine::lock::Lock;
use quorate_platform::private;
use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

const RESERVE_BYTES: usize = 64 << 10;

/// As far as it fits. The node can run without it.
pub fn reserve(folder: &Path) {
    let _ = fs::write(folder.join(RESERVE), vec![1; RESERVE_BYTES]);
}

/// Creates a folder and its parents, and synchronises them so that they survive a power failure.
pub fn create(folder: &Path) -> io::Result<()> {
    if folder.exists() && !folder.is_dir() {
        let message = "`data` is a file; allowed: a folder, or what can become one";
        return Err(io::Error::new(io::ErrorKind::NotADirectory, message));
    }
    let missing: Vec<&Path> = folder.ancestors().take_while(|it| !it.exists()).collect();
    private::create_folder(folder)?;
    for made in missing {
        let above = made.parent().filter(|above| !above.as_os_str().is_empty());
        File::open(above.unwrap_or(Path::new(".")))?.sync_all()?;
    }
    Ok(())
}

/// Tells a file or a folder from its copies, by its inode and its birth. 0: there is none.
pub fn stamp(path: &Path) -> u64 {
    let Ok(file) = path.metadata() else { return 0 };
    let born = file.created().ok().and_then(|at| at.duration_since(std::time::UNIX_EPOCH).ok());
    file.ino() ^ born.unwrap_or_default().as_micros() as u64
}

pub fn lock(path: &Path) -> Result<Lock, FolderError> {
    let mut options = File::options();
    let options = options.read(true).write(true).create(true).truncate(false);
    let file = options.open(path).map_err(io_error(path))?;
    let in_use = || FolderError::InUse { path: path.display().to_string() };
    Lock::take(file).map_err(io_error(path))?.ok_or_else(in_use)
}

/// 64 bits of the operating system's randomness; never 0, which would read as "none".
pub fn random(path: &Path) -> Result<u64, FolderError> {
    let mut bytes = [0; 8];
    let mut source = File::open("/dev/urandom").map_err(io_error(path))?;
    source.read_exact(&mut bytes).map_err(io_error(path))?;
    Ok(u64::from_le_bytes(bytes).max(1))
}
