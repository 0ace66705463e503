//! Files of obsolete tables, reused for new ones.
//!
//! ```text
//!   table ─ retired, last reader gone ─► spare ─ rename ─► new table ─ truncated to its length
//! ```
//!
//! A compaction writes about as much as it makes obsolete. A new file needs new blocks from the
//! file system, with entries in its journal, and new pages of memory. A file that is overwritten
//! has all of that already. The log treats its segments in the same way (`wal/pool.rs`).
//!
//! # Invariants
//!
//! * A file is kept only once no durable edit names its table and no reader holds it. A section's
//!   checksum covers the table's number, so the old content never passes for the new table's.
//! * A file that has a second name belongs to a snapshot, and is not reused.
//! * The total size of the kept files is limited: by a setting, and by the size of the tables.
//!
//! Commits wait for flushes rather than for compactions, so a compaction leaves some spares to
//! flushes.

use crate::disk::{Folder, Handle, Mode};
use parking_lot::Mutex;
use quorate_storage::EngineError;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The file extension of spares.
const EXTENSION: &str = "retired";

/// How many times larger than the spares the tables are at least.
const TABLES_TO_SPARES: u64 = 8;

/// A small store may keep more, so that it has one for a flush: so much, up to half of its tables.
const ONE_TABLE_BYTES: u64 = 17 << 20;

struct Spare {
    name: String,
    bytes: u64,
}

/// The spares of a folder.
pub struct Spares {
    folder: Folder,
    /// The setting.
    limit_bytes: u64,
    /// Total size of the tables. The maximum until it is known.
    table_bytes: AtomicU64,
    /// None after `give_up`.
    kept: Mutex<Option<Vec<Spare>>>,
}

impl Spares {
    pub fn new(folder: &Folder, limit_bytes: u64) -> Self {
        Spares {
            folder: folder.clone(),
            limit_bytes,
            table_bytes: AtomicU64::new(u64::MAX),
            kept: Mutex::new(Some(Vec::new())),
        }
    }

    /// The tables have this size now. Deletes spares that are too many beside them.
    pub fn set_table_bytes(&self, bytes: u64) {
        self.table_bytes.store(bytes, Relaxed);
        let (most, mut kept) = (self.most_bytes(), self.kept.lock());
        let Some(kept) = kept.as_mut() else { return };
        let mut held: u64 = kept.iter().map(|spare| spare.bytes).sum();
        while held > most
            && let Some(spare) = kept.pop()
        {
            held -= spare.bytes;
            self.folder.remove(&spare.name);
        }
    }

    fn most_bytes(&self) -> u64 {
        let tables = self.table_bytes.load(Relaxed);
        self.limit_bytes.min((tables / TABLES_TO_SPARES).max(ONE_TABLE_BYTES.min(tables / 2)))
    }

    /// The total size of all spares.
    pub fn bytes(&self) -> u64 {
        self.kept.lock().iter().flatten().map(|spare| spare.bytes).sum()
    }

    /// Deletes all spares.
    pub fn release(&self) {
        let kept = self.kept.lock().as_mut().map(std::mem::take);
        kept.iter().flatten().for_each(|spare| self.folder.remove(&spare.name));
    }

    /// Deletes all spares, and keeps none from now on.
    pub fn give_up(&self) {
        let kept = self.kept.lock().take();
        kept.iter().flatten().for_each(|spare| self.folder.remove(&spare.name));
    }

    /// Finds the spares that are already in the folder. Must be called after the manifest is
    /// durable.
    pub fn adopt(&self) -> Result<(), EngineError> {
        for name in self.folder.list()?.iter().filter(|name| is_spare(name)) {
            let handle = self.folder.open(name, Mode::Read)?;
            self.keep(name, &handle, handle.bytes()?);
        }
        Ok(())
    }

    /// Keeps the file of an obsolete SSTable as a spare. If there are enough spares, deletes it.
    pub(super) fn keep(&self, name: &str, handle: &Handle, bytes: u64) {
        if !self.try_keep(name, handle, bytes) {
            self.folder.remove(name);
        }
    }

    fn try_keep(&self, name: &str, handle: &Handle, bytes: u64) -> bool {
        let mut kept = self.kept.lock();
        let Some(kept) = kept.as_mut() else { return false };
        let held: u64 = kept.iter().map(|spare| spare.bytes).sum();
        if held.saturating_add(bytes) > self.most_bytes()
            || !handle.names().is_ok_and(|names| names == 1)
        {
            return false;
        }
        let stem = name.split_once('.').map_or(name, |(stem, _)| stem);
        let spare = format!("{stem}.{EXTENSION}");
        if name != spare && self.folder.rename(name, &spare).is_err() {
            return false;
        }
        kept.push(Spare { name: spare, bytes });
        true
    }

    /// Takes the spare with the most similar size. It may be at most twice as long as needed.
    fn take_nearest(&self, bytes: u64, leave: u64) -> Option<Spare> {
        let mut kept = self.kept.lock();
        let kept = kept.as_mut()?;
        let held: u64 = kept.iter().map(|spare| spare.bytes).sum();
        let fits = |at: &usize| kept[*at].bytes / 2 <= bytes && held - kept[*at].bytes >= leave;
        let fitting = (0..kept.len()).filter(fits);
        let nearest = fitting.min_by_key(|at| kept[*at].bytes.abs_diff(bytes))?;
        Some(kept.swap_remove(nearest))
    }

    /// Creates the file for an SSTable of about `bytes` bytes. Reuses a spare, if at least `leave`
    /// bytes of spares are left after that.
    pub fn create(&self, name: &str, bytes: u64, leave: u64) -> Result<Handle, EngineError> {
        let Some(spare) = self.take_nearest(bytes, leave) else {
            return self.folder.open(name, Mode::Create);
        };
        let renamed = self.folder.rename(&spare.name, name);
        let open =
            |()| self.folder.open(name, Mode::Write).inspect_err(|_| self.folder.remove(name));
        // An operator may have deleted the file, or made it read-only as a part of a backup.
        renamed.and_then(open).or_else(|error| {
            tracing::warn!(spare = spare.name, %error, "cannot reuse the file of an old table");
            self.folder.open(name, Mode::Create)
        })
    }
}

/// Whether this is the name of a spare.
pub fn is_spare(name: &str) -> bool {
    let digits = |stem: &str| stem.len() >= 12 && stem.bytes().all(|byte| byte.is_ascii_digit());
    name.split_once('.').is_some_and(|(stem, extension)| extension == EXTENSION && digits(stem))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_larger_store_keeps_a_smaller_part() {
        let folder = Folder::new(std::sync::Arc::new(crate::disk::Real), "unused".as_ref());
        let spares = Spares::new(&folder, 1 << 30);
        let most_mib = [8, 100, 800, 80_000].map(|mib| {
            spares.set_table_bytes(mib << 20);
            spares.most_bytes() >> 20
        });
        assert_eq!(most_mib, [4, 17, 100, 1_024]);
    }
}
