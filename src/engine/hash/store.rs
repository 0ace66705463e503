//! The state that all threads of the engine share, and commits.

use super::file::{self, DataFile, Writer};
use super::keydir::KeyDir;
use super::manifest::Manifest;
use crate::counter::Counter;
use crate::disk::{Folder, Mode};
use crate::failure::Failure;
use crate::group::Groups;
use crate::sync_lag::SyncLag;
use crate::threads::Shared;
use crate::{EngineError, Stats, Write, wal};
use parking_lot::{Condvar, Mutex, RwLock};
use quorate_config::{HashConfig, SyncPolicy};
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

/// The most batches that are written together. With this limit, offsets in a file always fit into
/// 32 bits, because a batch has at most 32 MiB.
const GROUP_BATCHES: usize = 64;

/// The settings of the engine, converted to bytes and durations.
#[derive(Clone)]
pub struct Options {
    pub sync: SyncPolicy,
    pub sync_interval: Duration,
    pub file_bytes: u64,
    pub merge_dead_percent: u64,
    /// The id of a new store, a random number. An existing store keeps its id.
    pub store: u64,
    /// If set, there are no background threads. Commits then merge files themselves, so that tests
    /// are repeatable.
    pub inline: bool,
    /// Values that expire up to this time may be dropped, in seconds since 1970.
    pub expired_s: Arc<AtomicU64>,
    pub space: crate::disk::FreeSpace,
}

impl Options {
    pub fn new(config: &HashConfig) -> Self {
        Options {
            sync: config.sync,
            sync_interval: Duration::from_millis(config.sync_interval_ms),
            file_bytes: config.file_mib << 20,
            merge_dead_percent: config.merge_dead_percent,
            store: RandomState::new().hash_one("a new store"),
            inline: false,
            space: crate::disk::FreeSpace::real(),
            expired_s: Arc::default(),
        }
    }
}

/// The shared state. A thread that needs several locks must take them in this order: `active`,
/// `manifest`, `keydir`.
pub struct Store {
    pub folder: Folder,
    pub options: Options,
    pub keydir: RwLock<KeyDir>,
    pub active: Mutex<Writer>,
    pub manifest: Mutex<Manifest>,
    groups: Groups<Batch>,
    pub signals: Mutex<Signals>,
    pub changed: Condvar,
    pub failure: Failure,
    pub lag: SyncLag,
    pub reads: Counter,
    /// Counts what was written.
    pub stats: Mutex<Stats>,
}

struct Batch {
    writes: Vec<Write>,
    must_sync: bool,
}

/// The signals that the background threads wait for.
#[derive(Default)]
pub struct Signals {
    /// Whether a file was closed, so that there may be something to merge.
    pub is_due: bool,
    pub is_merging: bool,
    /// Files with a lower number are merged however live they are.
    pub merge_below: u32,
    pub is_closing: bool,
}

impl Shared for Store {
    fn fail(&self, error: String) {
        self.failure.set_after(&error, self.folder.path());
        self.signal(|_| {});
    }

    fn end(&self) {
        self.signal(|signals| signals.is_closing = true);
    }
}

impl Store {
    pub fn new(
        folder: Folder,
        mut options: Options,
        mut keydir: KeyDir,
        active: Writer,
        manifest: Manifest,
    ) -> Self {
        keydir.add_file(Arc::clone(&active.file));
        options.store = manifest.store;
        Store {
            folder,
            options,
            keydir: RwLock::new(keydir),
            active: Mutex::new(active),
            manifest: Mutex::new(manifest),
            groups: Groups::default(),
            signals: Mutex::new(Signals { is_due: true, ..Signals::default() }),
            changed: Condvar::new(),
            failure: Failure::default(),
            lag: SyncLag::default(),
            reads: Counter::default(),
            stats: Mutex::default(),
        }
    }

    pub fn count(&self, change: impl FnOnce(&mut Stats)) {
        change(&mut self.stats.lock());
    }

    /// Waits for work, but at most for `timeout`. Returns false if the thread must end.
    pub fn wait(&self, timeout: Option<Duration>) -> bool {
        let mut signals = self.signals.lock();
        while !self.must_stop(&signals) {
            if let Some(timeout) = timeout {
                self.changed.wait_for(&mut signals, timeout);
                break;
            }
            if signals.is_due {
                break;
            }
            self.changed.wait(&mut signals);
        }
        !self.must_stop(&signals)
    }

    pub(crate) fn must_stop(&self, signals: &Signals) -> bool {
        signals.is_closing || self.failure.check().is_err()
    }

    pub fn signal(&self, change: impl FnOnce(&mut Signals)) {
        change(&mut self.signals.lock());
        self.changed.notify_all();
    }

    pub fn commit(&self, writes: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError> {
        self.failure.check()?;
        if writes.is_empty() {
            return Ok(());
        }
        wal::check_batch(writes.iter().map(wal::Change::from))
            .map_err(|what| EngineError::refused(self.folder.path(), what))?;
        let must_sync = self.lag.must_sync(sync.unwrap_or(self.options.sync));
        self.groups.submit(Batch { writes, must_sync }, |group| {
            self.failure.check()?;
            let written = group.chunks(GROUP_BATCHES).try_for_each(|group| self.write(group));
            written.inspect_err(|error| self.fail(error.to_string()))
        })?;
        if self.options.inline { self.maintain() } else { Ok(()) }
    }

    fn write(&self, group: &[Batch]) -> Result<(), EngineError> {
        let must_sync = group.iter().any(|batch| batch.must_sync);
        let batches: Vec<&[Write]> = group.iter().map(|batch| &batch.writes[..]).collect();
        let bytes = self.append(&mut self.active.lock(), &batches, must_sync)?;
        self.count(|stats| {
            stats.writes += batches.iter().map(|batch| batch.len() as u64).sum::<u64>();
            stats.wal_bytes += bytes;
        });
        Ok(())
    }

    /// Writes batches to the active file, synchronises it if required, and then updates the index.
    /// So a crash cannot undo a write that a reader has seen. Returns the number of bytes written.
    pub fn append(
        &self,
        active: &mut Writer,
        batches: &[&[Write]],
        must_sync: bool,
    ) -> Result<u64, EngineError> {
        if u64::from(active.offset) >= self.options.file_bytes {
            self.start_file(active)?;
        }
        let mut locations = Vec::new();
        for batch in batches {
            for (position, write) in batch.iter().enumerate() {
                locations
                    .push(active.append(&wal::Change::from(write), position + 1 == batch.len()));
            }
        }
        let bytes = active.write(must_sync)?;
        if must_sync {
            self.sync_active(active)?;
        }
        active.file.handle.check_committed(must_sync)?;
        let mut keydir = self.keydir.write();
        for (write, location) in batches.iter().copied().flatten().zip(locations) {
            let change = wal::Change::from(write);
            keydir.apply(change.key, change.item.kind, location);
        }
        // Deletes free much, and take long to fill a file.
        if keydir.dead_bytes >= self.options.file_bytes / 4 {
            keydir.dead_bytes = 0;
            drop(keydir);
            self.signal(|signals| signals.is_due = true);
        }
        Ok(bytes)
    }

    fn sync_active(&self, active: &mut Writer) -> Result<(), EngineError> {
        let syncs = u64::from(active.sync()?);
        self.count(|stats| stats.wal_syncs += syncs);
        Ok(())
    }

    /// Closes the active file, and starts a new one. The old file is always synchronised first. So
    /// after a crash, only the last file can be incomplete.
    fn start_file(&self, active: &mut Writer) -> Result<(), EngineError> {
        let start = Instant::now();
        self.sync_active(active)?;
        let (sealed, id) = (active.sealed(), (self.options.store, active.file.number + 1));
        let name = file::data_name(id.1);
        *active = Writer::new(DataFile::open(&self.folder, &name, id, Mode::Create)?);
        self.manifest.lock().update(&self.folder, |manifest| {
            manifest.sealed.push(sealed);
            manifest.active = id.1;
        })?;
        self.keydir.write().add_file(Arc::clone(&active.file));
        self.signal(|signals| signals.is_due = true);
        let stall_us = start.elapsed().as_micros() as u64;
        self.count(|stats| {
            stats.longest_stall_us = stats.longest_stall_us.max(stall_us);
            stats.stalled_us += stall_us;
        });
        Ok(())
    }

    /// Closes the active file and marks all files for merging. Returns the next file's number.
    pub(crate) fn merge_all(&self) -> Result<u32, EngineError> {
        let mut active = self.active.lock();
        self.failure.check()?;
        if active.sealed().bytes > 0 {
            self.start_file(&mut active).inspect_err(|error| self.fail(error.to_string()))?;
        }
        self.signal(|signals| signals.merge_below = active.file.number);
        Ok(active.file.number)
    }

    /// Makes all commits durable. Other commits can continue at the same time.
    pub fn sync(&self) -> Result<(), EngineError> {
        let unsynced = self.active.lock().unsynced();
        if let Some((file, offset)) = unsynced {
            file.handle.sync().inspect_err(|error| self.fail(error.to_string()))?;
            self.count(|stats| stats.wal_syncs += 1);
            self.active.lock().mark_durable(file.number, offset);
        }
        Ok(())
    }

    /// Closes the active file. No new one is started.
    pub fn close(&self) -> Result<(), EngineError> {
        let mut active = self.active.lock();
        let failed = self.failure.check();
        self.failure.set("the engine is closed");
        self.signal(|_| {});
        failed?;
        active.sync()?;
        let sealed = active.sealed();
        if sealed.bytes == 0 {
            return Ok(());
        }
        self.manifest.lock().update(&self.folder, |manifest| {
            manifest.sealed.push(sealed);
            manifest.active = 0;
        })
    }
}
