//! Files and folders that no other account can read, whatever the umask.

use rustix::fs::{Mode, fchmod, fstat};
use std::fs::{DirBuilder, File};
use std::io;
use std::os::fd::AsFd;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

/// The mode of a new file.
pub const FILE_MODE: u32 = 0o600;

/// Creates a folder and its missing parents. Those that exist keep their modes.
pub fn create_folder(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Takes all permissions from the group and from others. Returns whether they had any.
pub fn restrict(file: impl AsFd) -> io::Result<bool> {
    let (mode, others) = (Mode::from_raw_mode(fstat(&file)?.st_mode), Mode::RWXG | Mode::RWXO);
    if mode.intersects(others) {
        fchmod(file, mode - others)?;
    }
    Ok(mode.intersects(others))
}

/// The same for a path.
pub fn restrict_path(path: &Path) -> io::Result<bool> {
    restrict(File::open(path)?)
}
