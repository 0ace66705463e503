//! The free space of a disk, and how much of it compactions and merges leave alone.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The free space of the file system with this folder. Some do not tell their size.
pub fn free_bytes(dir: &Path) -> Option<u64> {
    let disk = rustix::fs::statvfs(dir).ok().filter(|disk| disk.f_blocks > 0)?;
    Some(disk.f_bavail.saturating_mul(disk.f_frsize))
}

#[derive(Clone)]
pub(crate) struct FreeSpace {
    /// Of the disk with this folder.
    pub bytes: Arc<dyn Fn(&Path) -> u64 + Send + Sync>,
    reserve: Arc<AtomicU64>,
}

impl FreeSpace {
    pub fn new(bytes: impl Fn(&Path) -> u64 + Send + Sync + 'static) -> Self {
        FreeSpace { bytes: Arc::new(bytes), reserve: Arc::default() }
    }

    pub fn real() -> Self {
        Self::new(|dir| free_bytes(dir).unwrap_or(u64::MAX))
    }

    pub fn set_reserve(&self, bytes: u64) {
        self.reserve.store(bytes, Relaxed);
    }

    /// Whether a node with so much free space may refuse values.
    pub fn is_short(&self, free: u64) -> bool {
        free / 9 < self.reserve.load(Relaxed) / 8
    }

    /// What a job leaves free that found `at_start` bytes: most of the reserve, and `least`. With
    /// less space than that a small job may still run, since it may be the one that makes room.
    pub fn floor(&self, at_start: u64, least: u64) -> u64 {
        (self.reserve.load(Relaxed) / 4 * 3).max(least).min(at_start / 2)
    }
}
