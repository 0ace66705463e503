//! A disk that misbehaves on demand: slow, full, failing, volatile, or ignoring synchronisations.
//!
//! ```text
//!   engine ─► Faulty ──────────────► the disk below
//!                └─► kept pages ──┘   until a synchronisation counts, or the lies end
//! ```
//!
//! What a disk has not written is lost in a power cut. The system's cache would save it from
//! the end of the process, so it stays in the process: then `kill -9` is the power cut. Names of
//! files change at once, as a journal may order it.
//!
//! A healthy disk costs a few relaxed loads for each access.

mod kept;

use super::{Disk, File, Mode};
use kept::Kept;
use parking_lot::Mutex;
use quorate_faults::{DiskFault, MessageKind};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::any::Any;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

/// A disk, and what is wrong with it at the moment.
pub struct Faulty {
    disk: Arc<dyn Disk>,
    trouble: Arc<Trouble>,
    /// What files that were opened have kept back, by their present names.
    files: Mutex<BTreeMap<PathBuf, Arc<Kept>>>,
}

struct Trouble {
    is_volatile: bool,
    active: AtomicBool,
    fault: Mutex<(DiskFault, Xoshiro256PlusPlus)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Access {
    Read,
    Write,
    Sync,
}

impl Trouble {
    /// Waits for a slow disk, and refuses what fails. None: the disk is healthy.
    fn meet(&self, access: Access) -> io::Result<Option<DiskFault>> {
        if !self.active.load(Relaxed) {
            return Ok(None);
        }
        let (fault, fails, slow_us) = {
            let (fault, random) = &mut *self.fault.lock();
            let fails = fault.errors > 0.0 && random.random::<f64>() < fault.errors;
            let slow = fault.slow.filter(|_| access != Access::Write);
            let kind = if access == Access::Sync { MessageKind::Write } else { MessageKind::Read };
            (*fault, fails, slow.map_or(0, |slow| slow.sample(kind, random)))
        };
        if slow_us > 0 {
            std::thread::sleep(Duration::from_micros(slow_us));
        }
        if access == Access::Write && fault.full {
            return Err(io::ErrorKind::StorageFull.into());
        }
        if fails {
            return Err(io::Error::other("input/output error of a faulty disk"));
        }
        Ok(Some(fault))
    }
}

impl Faulty {
    /// `disk`, healthy at first. The seed decides which accesses will fail. `is_volatile`: it
    /// writes nothing before a synchronisation.
    pub fn new(disk: Arc<dyn Disk>, seed: u64, is_volatile: bool) -> Faulty {
        let random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let fault = Mutex::new((DiskFault::default(), random));
        let trouble = Arc::new(Trouble { is_volatile, active: AtomicBool::new(false), fault });
        Faulty { disk, trouble, files: Mutex::default() }
    }

    /// Replaces what is wrong. Where synchronisations count again, everything that was kept back is
    /// written and synchronised first.
    ///
    /// # Errors
    /// What was kept back cannot be written.
    pub fn set(&self, fault: DiskFault) -> io::Result<()> {
        let before = std::mem::replace(&mut self.trouble.fault.lock().0, fault);
        self.trouble.active.store(fault != DiskFault::default(), Relaxed);
        if fault.ignores_syncs || !before.ignores_syncs {
            return Ok(());
        }
        let files: Vec<Arc<Kept>> = self.files.lock().values().cloned().collect();
        files.iter().try_for_each(|kept| kept.write_out())
    }
}

impl Disk for Faulty {
    fn open(&self, path: &Path, mode: Mode) -> io::Result<Arc<dyn File>> {
        let file = self.disk.open(path, mode)?;
        let kept = Arc::clone(self.files.lock().entry(path.to_path_buf()).or_default());
        if mode == Mode::Create {
            kept.forget();
        }
        Ok(Arc::new(FaultyFile { file, trouble: Arc::clone(&self.trouble), kept }))
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        self.disk.list(dir)
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        let mut files = self.files.lock();
        self.disk.rename(from, to)?;
        match files.remove(from) {
            Some(kept) => files.insert(to.to_path_buf(), kept),
            None => files.remove(to),
        };
        Ok(())
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        self.files.lock().remove(path);
        self.disk.remove(path)
    }

    fn link(&self, from: &Path, to: &Path) -> io::Result<()> {
        let mut files = self.files.lock();
        self.disk.link(from, to)?;
        if let Some(kept) = files.get(from).cloned() {
            files.insert(to.to_path_buf(), kept);
        }
        Ok(())
    }

    fn create_dir(&self, dir: &Path) -> io::Result<()> {
        self.disk.create_dir(dir)
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        match self.trouble.meet(Access::Sync)? {
            Some(fault) if fault.ignores_syncs => Ok(()),
            _ => self.disk.sync_dir(dir),
        }
    }

    fn inode(&self, path: &Path) -> io::Result<Option<(u64, u64)>> {
        self.disk.inode(path)
    }

    fn lock(&self, path: &Path) -> io::Result<Option<Box<dyn Any + Send + Sync>>> {
        self.disk.lock(path)
    }
}

struct FaultyFile {
    file: Arc<dyn File>,
    trouble: Arc<Trouble>,
    kept: Arc<Kept>,
}

impl FaultyFile {
    /// Whether changes stay in the process.
    fn keeps(&self, access: Access) -> io::Result<bool> {
        let fault = self.trouble.meet(access)?;
        let lies = fault.is_some_and(|fault| fault.ignores_syncs);
        Ok(lies || self.trouble.is_volatile || self.kept.has_any())
    }
}

impl File for FaultyFile {
    fn bytes(&self) -> io::Result<u64> {
        if self.kept.has_any() { self.kept.bytes(&self.file) } else { self.file.bytes() }
    }

    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        self.trouble.meet(Access::Read)?;
        match self.kept.has_any() {
            true => self.kept.read(&self.file, buffer, offset),
            false => self.file.read_at(buffer, offset),
        }
    }

    fn read_new(&self, bytes: usize, offset: u64) -> io::Result<Vec<u8>> {
        if self.kept.has_any() {
            let mut buffer = vec![0; bytes];
            return self.read_at(&mut buffer, offset).map(|()| buffer);
        }
        self.trouble.meet(Access::Read)?;
        self.file.read_new(bytes, offset)
    }

    /// A fault applies to every read, also of cached pages.
    fn read_cached(&self, buffer: &mut [u8], offset: u64) -> bool {
        !self.trouble.active.load(Relaxed)
            && !self.kept.has_any()
            && self.file.read_cached(buffer, offset)
    }

    fn write_at(&self, bytes: &[u8], offset: u64) -> io::Result<()> {
        if self.trouble.active.load(Relaxed) {
            let write_us = self.trouble.fault.lock().0.write_us(bytes.len());
            std::thread::sleep(Duration::from_micros(write_us));
        }
        match self.keeps(Access::Write)? {
            true => self.kept.write(&self.file, bytes, offset),
            false => self.file.write_at(bytes, offset),
        }
    }

    fn set_len(&self, bytes: u64) -> io::Result<()> {
        match self.keeps(Access::Write)? {
            true => self.kept.set_len(&self.file, bytes),
            false => self.file.set_len(bytes),
        }
    }

    fn allocate(&self, bytes: u64) {
        if !self.kept.has_any() {
            self.file.allocate(bytes);
        }
    }

    fn read_ahead(&self, offset: u64, bytes: u64) {
        self.file.read_ahead(offset, bytes);
    }

    fn names(&self) -> io::Result<u64> {
        self.file.names()
    }

    fn sync_data(&self) -> io::Result<()> {
        match self.trouble.meet(Access::Sync)? {
            Some(fault) if fault.ignores_syncs => Ok(()),
            _ if self.kept.has_any() => self.kept.write_out(),
            _ => self.file.sync_data(),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::disk::Real;

    fn disk() -> (tempfile::TempDir, Faulty) {
        (tempfile::tempdir().unwrap(), Faulty::new(Arc::new(Real), 1, false))
    }

    #[test]
    fn a_lying_disk_shows_everything_to_the_process_and_nothing_to_the_next_one() {
        let (folder, disk) = disk();
        let (old, new) = (folder.path().join("old"), folder.path().join("new"));
        let file = disk.open(&old, Mode::Create).unwrap();
        file.write_at(b"durable and long", 0).unwrap();
        disk.set(DiskFault { ignores_syncs: true, ..DiskFault::default() }).unwrap();
        file.write_at(b"LOST", 8_000).unwrap();
        file.set_len(4).unwrap();
        file.write_at(b"gone", 6).unwrap();
        file.sync_data().unwrap();
        disk.rename(&old, &new).unwrap();
        let again = disk.open(&new, Mode::Read).unwrap();
        assert_eq!(again.read_new(10, 0).unwrap(), b"dura\0\0gone");
        assert_eq!(again.bytes().unwrap(), 10);
        assert!(again.read_new(11, 0).is_err(), "behind the end");
        assert_eq!(std::fs::read(&new).unwrap(), b"durable and long");

        disk.set(DiskFault::default()).unwrap();
        assert_eq!(std::fs::read(&new).unwrap(), b"dura\0\0gone");
        file.write_at(b"!", 9).unwrap();
        assert_eq!(std::fs::read(&new).unwrap(), b"dura\0\0gon!");
    }

    #[test]
    fn a_full_disk_refuses_writes_and_a_failing_one_everything() {
        let (folder, disk) = disk();
        let file = disk.open(&folder.path().join("f"), Mode::Create).unwrap();
        file.write_at(b"1", 0).unwrap();
        disk.set(DiskFault { full: true, ..DiskFault::default() }).unwrap();
        assert_eq!(file.write_at(b"2", 0).unwrap_err().kind(), io::ErrorKind::StorageFull);
        assert_eq!(file.read_new(1, 0).unwrap(), b"1");
        disk.set(DiskFault { errors: 1.0, ..DiskFault::default() }).unwrap();
        assert!(file.read_new(1, 0).is_err() && file.sync_data().is_err());
        disk.set(DiskFault::default()).unwrap();
        file.write_at(b"2", 0).unwrap();
    }
}
