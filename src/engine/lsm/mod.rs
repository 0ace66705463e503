//! The default engine: a log-structured merge tree.
//!
//! ```text
//!   commit ─► log ─ fdatasync ─► active ─ full ─► immutable ─ flush ─► level 0 ─┐
//!                                memtable         memtables                     │
//!   peek ───────────────────────────┴─────────────────┴── caches, page cache    │
//!   get, scan ──────────────────────┴─────────────────┴── tables ◄──────────────┤
//!                                                           ▲                   │
//!   manifest: the tables and their levels, an atomic edit   └─ merge ◄─ Picker ─┘
//!             per flush and per compaction
//! ```
//!
//! The design is that of O'Neil, Cheng, Gawlick, O'Neil, "The Log-Structured Merge-Tree", 1996, and
//! of LevelDB. `tree.rs` shows how the parts work together. The data structures are in other
//! folders: `memtable/`, `table/` (SSTables), `wal/` (the write-ahead log) and `disk/`.
//!
//! # Invariants
//!
//! * With `sync: always`, a batch is written to the log and synchronised before it is added to the
//!   memtable. So a crash cannot undo a write that a reader has seen.
//! * An SSTable is durable before the manifest names it. Its file is deleted or reused only after
//!   the manifest no longer names it.
//! * A read searches the active memtable, then the immutable ones, then the levels from 0 on. The
//!   first entry that it finds is the newest.
//! * A compaction drops a tombstone only if no other SSTable can have an older entry of the key.
//! * The memory is bounded. Level 0 is bounded, too, as long as the compaction strategy has jobs
//!   for it. If flushes or compactions are too slow, commits are delayed (`throttle.rs`).
//!
//! # Caveats
//!
//! * There is no scrubbing. A corrupt block is noticed when it is read. If a client reads it, only
//!   that read fails. If a compaction reads it, the engine becomes read-only, because every further
//!   compaction of this SSTable would fail as well.
//! * Two scans may see the store at different moments.
//! * One thread flushes all memtables, one after the other.
//! * Commits are delayed if level 0 has 12 sorted runs, and stopped if it has 36. These limits are
//!   not settings.
//! * If a commit or a flush finds the disk full, the engine becomes read-only. While a compaction
//!   does not fit on the disk, level 0 grows without a bound.
//! * Do not copy the folder of an open engine, since files may be reused during the copy. Close
//!   it, and use `Inspection::copy_to`.
//! * The threads for flushes and compactions have a low priority (`background_nice`). If other
//!   processes use the whole CPU, commits are delayed.

mod background;
mod blob;
mod commit;
mod compaction;
mod files;
mod flusher;
mod fragments;
mod garbage;
mod header;
mod ingest;
pub mod inspect;
mod manifest;
mod monkey;
mod options;
mod output;
mod rate;
mod read;
mod reclaim;
mod recovery;
mod shared;
mod signals;
mod snapshot;
mod stalls;
mod throttle;
mod tree;
mod version;
mod version_set;
mod watch;

#[cfg(test)]
mod tests;

use crate::disk::{Disk, Folder, FreeSpace, Real};
use crate::wal::{Replayed, Salvage};
use bytes::Bytes;
use options::Options;
use parking_lot::Mutex;
use quorate_config::{LsmConfig, SyncPolicy};
use quorate_storage::EngineError;
use quorate_storage::Write;
use quorate_storage::{Engine, Peek, Show, Stats};
use quorate_storage::{Entry, commit_in_parts};
use quorate_strategies::compaction::Picker;
use std::any::Any;
use std::ops::Bound;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::thread::JoinHandle;
use tree::Tree;

pub use files::{CURRENT, UNFINISHED_SALVAGE};
pub use manifest::read_framed as read_manifest;

/// So many segments that restarts have left almost empty are kept.
const RESTART_SEGMENTS: u64 = 2;

/// An open LSM. It is closed when it is dropped.
pub struct Lsm {
    tree: Arc<Tree>,
    threads: Mutex<Vec<JoinHandle<()>>>,
    /// Held for the lock on the folder.
    owner: Mutex<Option<Box<dyn Any + Send + Sync>>>,
}

/// Which threads flush and compact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Background {
    /// The engine's own.
    Threads,
    /// The thread that commits, before the commit returns. There is no other thread and no clock,
    /// so that a run on a simulated disk can be repeated.
    Inline,
}

impl Lsm {
    /// Opens the folder, recovers what it holds and starts the background threads.
    ///
    /// # Errors
    /// `Refused`: a setting out of range, a folder that another process has open, data without a
    /// `CURRENT`, another format. `Corrupt`: a damaged manifest, a table that cannot be opened, a
    /// hole in the log. `Io`: all else. The files are left as they are.
    pub fn open(
        config: &LsmConfig,
        dir: &Path,
        picker: Box<dyn Picker>,
    ) -> Result<Self, EngineError> {
        Self::open_on(Arc::new(Real), dir, config, picker, Background::Threads)
    }

    /// Opens a folder whose log has a hole, or is missing. Records before the hole are kept; files
    /// `*.salvaged` get the rest. Also returns what was found.
    /// A damaged table or manifest is refused as by [`open`](Self::open); for tables, see
    /// [`inspect::Inspection::salvage_tables`].
    pub fn salvage(
        config: &LsmConfig,
        dir: &Path,
        picker: Box<dyn Picker>,
    ) -> Result<(Self, Replayed), EngineError> {
        quorate_schema::check(config).map_err(|it| EngineError::refused(dir, it.to_string()))?;
        let folder = Folder::new(Arc::new(Real), dir);
        Self::start(folder, Options::new(config), picker, Salvage::Yes)
    }

    /// Opens a folder on some disk.
    pub fn open_on(
        disk: Arc<dyn Disk>,
        dir: &Path,
        config: &LsmConfig,
        picker: Box<dyn Picker>,
        background: Background,
    ) -> Result<Self, EngineError> {
        quorate_schema::check(config).map_err(|it| EngineError::refused(dir, it.to_string()))?;
        let mut options = Options::new(config);
        if background == Background::Inline {
            options.inline = true;
            options.now_s = Arc::new(|| 0);
            options.space = FreeSpace::new(|_| u64::MAX);
            options.log_id = 0;
        }
        Self::open_with(Folder::new(disk, dir), options, picker, Salvage::No)
    }

    fn open_with(
        folder: Folder,
        options: Options,
        picker: Box<dyn Picker>,
        salvage: Salvage,
    ) -> Result<Self, EngineError> {
        Self::start(folder, options, picker, salvage).map(|(lsm, _)| lsm)
    }

    fn start(
        folder: Folder,
        options: Options,
        picker: Box<dyn Picker>,
        salvage: Salvage,
    ) -> Result<(Self, Replayed), EngineError> {
        let owner = Mutex::new(Some(folder.acquire(files::LOCK)?));
        let (tree, replayed) = recovery::recover(folder, options, picker, salvage)?;
        let tree = Arc::new(tree);
        let options = &tree.shared.options;
        // Each start begins a segment, and only a flush gives them back. It must fit on the disk.
        let filled = replayed.bytes / options.segment_bytes;
        let fits =
            (options.space.bytes)(tree.shared.folder.path()) / 2 > tree.stats().memtable_bytes;
        if replayed.segments.len() as u64 > filled + RESTART_SEGMENTS && fits && !options.inline {
            tree.switch_memtable_if_any();
        }
        let threads =
            if tree.shared.options.inline { Vec::new() } else { background::start(&tree)? };
        Ok((Lsm { tree, threads: Mutex::new(threads), owner }, replayed))
    }

    /// Moves everything from memory into tables and waits for it.
    ///
    /// # Errors
    /// `ReadOnly` where a background thread fails meanwhile; without threads the error itself.
    pub fn flush(&self) -> Result<(), EngineError> {
        let shared = &self.tree.shared;
        self.tree.switch_memtable_if_any();
        if shared.options.inline {
            return self.tree.flush_all();
        }
        shared.signals.wait_until(|_| shared.versions.current().immutable.is_empty())
    }

    /// Waits until the picker has nothing more to do, now that nothing more is written.
    ///
    /// # Errors
    /// Those of [`flush`](Self::flush).
    pub fn settle(&self) -> Result<(), EngineError> {
        let shared = &self.tree.shared;
        shared.signals.notify(|requests| {
            requests.compactions.quiet = true;
            requests.compactions.due = true;
        });
        if shared.options.inline {
            return self.tree.work();
        }
        let is_flushed = || shared.versions.current().immutable.is_empty();
        shared.signals.wait_until(|requests| requests.compactions.is_idle() && is_flushed())
    }
}

impl Engine for Lsm {
    fn commit_with(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError> {
        self.tree.commit(batch, sync)
    }

    fn ingest(&self, entries: &[Entry<'_>]) -> Result<(), EngineError> {
        commit_in_parts(self, self.tree.ingest(entries)?)
    }

    fn is_ready_to_ingest(&self) -> bool {
        self.tree.is_ready_to_ingest()
    }

    fn peek(&self, key: &[u8]) -> Result<Peek, EngineError> {
        self.tree.reader.peek(&self.tree.shared.versions, key)
    }

    fn prefetch(&self, keys: &mut dyn Iterator<Item = &[u8]>) {
        self.tree.shared.versions.current().active.prefetch(keys);
    }

    fn has_room(&self, bytes: u64) -> bool {
        !self.tree.throttle.is_limited()
            && !self.tree.commit_log.lag.holds_up(self.tree.shared.options.sync)
            && !self.tree.is_memtable_full()
            && self.tree.commit_log.log.try_lock().is_some_and(|log| log.has_room(bytes))
    }

    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        self.tree.reader.get(&self.tree.shared.versions, key)
    }

    fn scan(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        self.tree.reader.scan(&self.tree.shared.versions, from, to, limit)
    }

    fn scan_with(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
        each: &mut Show<'_>,
    ) -> Result<usize, EngineError> {
        self.tree.reader.scan_with(&self.tree.shared.versions, from, to, limit, each)
    }

    fn expire(&self, up_to_s: u64) {
        self.tree.shared.options.expired_s.fetch_max(up_to_s, Relaxed);
    }

    fn set_reserve(&self, bytes: u64) {
        self.tree.shared.options.space.set_reserve(bytes);
    }

    fn release_spares(&self) {
        self.tree.shared.versions.spares.release();
    }

    fn compact(&self) -> Result<(), EngineError> {
        let done = self.tree.compact_all()?;
        let dir = self.tree.shared.folder.path();
        done.then_some(()).ok_or_else(|| EngineError::refused(dir, crate::NOT_COMPACTED))
    }

    fn stats(&self) -> Stats {
        self.tree.stats()
    }

    fn close(&self) -> Result<(), EngineError> {
        let mut owner = self.owner.lock();
        if owner.is_none() {
            return Ok(());
        }
        let signals = &self.tree.shared.signals;
        signals.notify(|requests| requests.closing = true);
        for thread in self.threads.lock().drain(..) {
            // A panic of the thread was turned into the engine's failure by its watch.
            let _ = thread.join();
        }
        let _no_compaction = self.tree.reclaiming.lock();
        let _no_ingestion = self.tree.flusher.exclusion.write();
        let failed = signals.check_writable();
        let mut log = self.tree.commit_log.log.lock();
        signals.refuse_writes("the engine is closed");
        let closed = log.close();
        drop(log);
        if failed.is_ok() && closed.is_ok() {
            self.tree.release_spares();
        }
        *owner = None;
        failed.and(closed)
    }
}

impl Drop for Lsm {
    fn drop(&mut self) {
        if let Err(error) = self.close() {
            let dir = self.tree.shared.folder.path().display();
            tracing::warn!(%error, %dir, "while closing the engine");
        }
    }
}
