//! The disk trait for the files of the operating system.

use super::{Disk, File, Mode};
use crate::lock::Lock;
use quorate_platform::private;
use rustix::buffer::spare_capacity;
use rustix::io::{pread, retry_on_intr};
use std::any::Any;
use std::fs::{self, OpenOptions};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt};
use std::path::Path;
use std::sync::Arc;

/// The real disk.
#[derive(Clone, Copy, Debug, Default)]
pub struct Real;

impl Disk for Real {
    fn open(&self, path: &Path, mode: Mode) -> io::Result<Arc<dyn File>> {
        let mut options = OpenOptions::new();
        options.read(true).mode(private::FILE_MODE);
        match mode {
            Mode::Read => &mut options,
            Mode::Write => options.write(true),
            Mode::Create => options.write(true).create(true).truncate(true),
        };
        Ok(Arc::new(options.open(path)?))
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        let name = |entry: io::Result<fs::DirEntry>| {
            entry.map(|entry| entry.file_name().to_string_lossy().into_owned())
        };
        fs::read_dir(dir)?.map(name).collect()
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::rename(from, to)
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        fs::remove_file(path)
    }

    fn link(&self, from: &Path, to: &Path) -> io::Result<()> {
        use io::ErrorKind::{CrossesDevices, PermissionDenied};
        // Linux lets nobody link a file of another user that he may only read.
        match fs::hard_link(from, to) {
            Err(error) if matches!(error.kind(), CrossesDevices | PermissionDenied) => {
                let mut options = OpenOptions::new();
                let mut copy =
                    options.write(true).create_new(true).mode(private::FILE_MODE).open(to)?;
                io::copy(&mut fs::File::open(from)?, &mut copy)?;
                copy.sync_all()
            }
            linked => linked,
        }
    }

    fn create_dir(&self, dir: &Path) -> io::Result<()> {
        if dir.is_dir() {
            return Ok(());
        }
        let above = dir.parent().filter(|above| !above.as_os_str().is_empty());
        if let Some(above) = above {
            self.create_dir(above)?;
        }
        private::create_folder(dir)?;
        self.sync_dir(above.unwrap_or(Path::new(".")))
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        fs::File::open(dir)?.sync_all()
    }

    fn inode(&self, path: &Path) -> io::Result<Option<(u64, u64)>> {
        quorate_platform::inode(path).map(Some)
    }

    fn lock(&self, path: &Path) -> io::Result<Option<Box<dyn Any + Send + Sync>>> {
        let mut options = OpenOptions::new();
        let file = options.create(true).truncate(false).write(true).open(path);
        // A backup may be read-only.
        let file = file.or_else(|error| fs::File::open(path).map_err(|_| error))?;
        Ok(Lock::take(file)?.map(|lock| Box::new(lock) as Box<dyn Any + Send + Sync>))
    }
}

impl File for fs::File {
    fn bytes(&self) -> io::Result<u64> {
        Ok(self.metadata()?.len())
    }

    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        self.read_exact_at(buffer, offset)
    }

    /// Reads into a new buffer without filling it with zeros first.
    fn read_new(&self, bytes: usize, offset: u64) -> io::Result<Vec<u8>> {
        let mut buffer = Vec::with_capacity(bytes);
        while buffer.len() < bytes {
            let at = offset + buffer.len() as u64;
            match retry_on_intr(|| pread(self, spare_capacity(&mut buffer), at))? {
                0 => return Err(io::ErrorKind::UnexpectedEof.into()),
                _ => buffer.truncate(bytes),
            }
        }
        Ok(buffer)
    }

    fn read_cached(&self, buffer: &mut [u8], offset: u64) -> bool {
        quorate_platform::read_cached(self, buffer, offset)
    }

    fn write_at(&self, bytes: &[u8], offset: u64) -> io::Result<()> {
        self.write_all_at(bytes, offset)
    }

    fn set_len(&self, bytes: u64) -> io::Result<()> {
        fs::File::set_len(self, bytes)
    }

    fn allocate(&self, bytes: u64) {
        quorate_platform::preallocate(self, bytes);
    }

    fn read_ahead(&self, offset: u64, bytes: u64) {
        quorate_platform::read_ahead(self, offset, bytes);
    }

    fn names(&self) -> io::Result<u64> {
        Ok(self.metadata()?.nlink())
    }

    fn sync_data(&self) -> io::Result<()> {
        fs::File::sync_data(self)
    }
}
