//! The parts of the LSM engine, and how they work together.
//!
//! ```text
//!   commit ─► CommitLog ─► memtable ─► Flusher ─► level 0 ─► Compactor
//!     ▲                                   │                      │
//!     └──────── WriteThrottle ◄───────────┴──────────────────────┘
//! ```
//!
//! Each part has its own state, and gets everything else as arguments. So you can read each part by
//! itself.
//!
//! A thread that needs several locks must take them in this order: those of the flusher, the
//! manifest, the log, the signals, the running jobs of the compactor.

use super::commit::CommitLog;
use super::compaction::Compactor;
use super::flusher::Flusher;
use super::options::Options;
use super::read::Reader;
use super::shared::SharedState;
use super::signals::{Requests, Signals};
use super::stalls::Stalls;
use super::throttle::WriteThrottle;
use super::version_set::VersionSet;
use crate::disk::Folder;
use crate::memtable::Memtable;
use crate::wal::{self, FillSpeed, Log};
use parking_lot::Mutex;
use quorate_storage::EngineError;
use quorate_storage::Stats;
use quorate_strategies::compaction::Picker;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Instant;

/// A memtable is also flushed when the log has grown by this many times the size of a full
/// memtable. If the same keys are overwritten again and again, the memtable stays small but the log
/// grows. A long log makes the next start slow.
const LOG_PER_MEMTABLE: u64 = 4;

pub struct Tree {
    pub shared: SharedState,
    pub commit_log: CommitLog,
    pub reader: Reader,
    pub throttle: WriteThrottle,
    pub flusher: Flusher,
    pub compactor: Compactor,
    /// Held while spans are rewritten, before any other lock.
    pub reclaiming: Mutex<()>,
    /// How often garbage was searched for. Each search reads other blocks.
    pub searches: AtomicU64,
    stalls: Mutex<Stalls>,
}

impl Tree {
    pub fn new(
        folder: Folder,
        options: Options,
        picker: Box<dyn Picker>,
        versions: VersionSet,
        log: Log,
    ) -> Self {
        let signals = Signals::default();
        signals.notify(|requests| {
            requests.compactions.due = true;
            requests.segment_due = true;
        });
        let tree = Tree {
            commit_log: CommitLog::new(log),
            reader: Reader::new(options.cache_bytes, options.block_bytes),
            throttle: WriteThrottle::default(),
            flusher: Flusher::default(),
            compactor: Compactor::new(picker, options.compaction_bytes_per_s),
            reclaiming: Mutex::default(),
            searches: AtomicU64::new(0),
            stalls: Mutex::default(),
            shared: SharedState { folder, options, versions, signals },
        };
        tree.throttle.adjust(&tree.shared);
        tree.reader.tables_changed(&tree.shared.versions);
        tree
    }

    /// Whether the active memtable is full, so that it has to be flushed.
    pub(crate) fn is_memtable_full(&self) -> bool {
        let limit = self.shared.options.memtable_bytes;
        self.shared.versions.current().active.bytes() >= limit
            || self.commit_log.bytes_since_switch() >= limit.saturating_mul(LOG_PER_MEMTABLE)
    }

    /// Whether the active memtable can become immutable now. There must be room for one more
    /// immutable memtable, and for one more sorted run on level 0.
    pub(crate) fn may_switch_memtable(&self) -> bool {
        let (current, options) = (self.shared.versions.current(), &self.shared.options);
        let is_level0_full = current.version.level0_runs() >= options.level0_stop;
        // If no compaction is possible, waiting for more room on level 0 would never end.
        current.immutable.len() < options.max_immutable
            && !(is_level0_full && self.compactor.may_make_room())
    }

    /// Makes the active memtable immutable, so that it is flushed. The caller must hold the lock of
    /// the log.
    pub(crate) fn switch_memtable(&self, log: &mut Log) {
        self.commit_log.memtable_switched();
        self.shared.versions.switch_memtable(log.last_sequence());
        self.throttle.adjust(&self.shared);
        self.shared.signals.notify(|requests| requests.compactions.quiet = false);
    }

    /// The same, unless the active memtable is empty.
    pub(crate) fn switch_memtable_if_any(&self) {
        let mut log = self.commit_log.log.lock();
        if !self.shared.versions.current().active.is_empty() {
            self.switch_memtable(&mut log);
        }
    }

    /// Waits until there is room in memory and on level 0. This is a write stall.
    pub(crate) fn wait_for_room(&self) -> Result<(), EngineError> {
        if self.shared.options.inline {
            return self.work();
        }
        self.stalls.lock().begin(Instant::now());
        let waited = self.shared.signals.wait_until(|_| self.may_switch_memtable());
        let mut stalls = self.stalls.lock();
        *stalls = stalls.ended(Instant::now());
        waited?;
        Ok(())
    }

    pub fn flush(&self, memtable: &Arc<Memtable>) -> Result<(), EngineError> {
        self.flusher.flush(&self.shared, &self.commit_log.log, memtable)?;
        self.tables_changed();
        Ok(())
    }

    /// Level 0 has a new run.
    pub(crate) fn tables_changed(&self) {
        self.throttle.adjust(&self.shared);
        self.reader.tables_changed(&self.shared.versions);
        self.compactor.tables_changed(&self.shared.signals);
    }

    /// Runs one compaction, if there is one to do. Returns whether there was.
    pub(crate) fn compact_once(&self) -> Result<bool, EngineError> {
        let Some(compacted) = self.compactor.compact_once(&self.shared)? else { return Ok(false) };
        self.throttle.left_level0(compacted.level0_bytes, compacted.took);
        self.throttle.adjust(&self.shared);
        self.reader.tables_changed(&self.shared.versions);
        Ok(true)
    }

    /// Flushes all immutable memtables in the current thread.
    pub(crate) fn flush_all(&self) -> Result<(), EngineError> {
        loop {
            let oldest = self.shared.versions.current().immutable.last().cloned();
            let Some(oldest) = oldest else { return Ok(()) };
            self.flush(&oldest).inspect_err(|error| self.shared.fail(error))?;
        }
    }

    /// Flushes and compacts in the current thread until there is nothing more to do. For an engine
    /// without background threads.
    pub fn work(&self) -> Result<(), EngineError> {
        self.flush_all()?;
        while self.compact_once().inspect_err(|error| self.shared.fail(error))? {}
        Ok(())
    }

    /// Does the work of the background threads after a commit, if the engine has none.
    pub(crate) fn work_inline(&self) -> Result<(), EngineError> {
        if !self.shared.options.inline {
            return Ok(());
        }
        if std::mem::take(&mut self.shared.signals.lock().segment_due) {
            wal::maintain(&self.commit_log.log, FillSpeed::Full, &|| false)
                .inspect_err(|error| self.shared.fail(error))?;
        }
        if self.shared.versions.current().immutable.is_empty() { Ok(()) } else { self.work() }
    }

    /// Checks whether the store is quiet: there are few writes at present. Some compaction
    /// strategies wait for this.
    pub(crate) fn check_quiet(&self, requests: &mut Requests) {
        let logged_bytes = self.commit_log.written_bytes();
        requests.compactions.check_quiet(logged_bytes, self.shared.options.memtable_bytes);
    }

    pub fn stats(&self) -> Stats {
        let Stalls { all_us: stalled_us, longest_us: longest_stall_us, .. } =
            self.stalls.lock().ended(Instant::now());
        let is_read_only = self.shared.check_writable().is_err();
        let mut stats = Stats { longest_stall_us, stalled_us, is_read_only, ..Stats::default() };
        self.commit_log.add_stats(&mut stats);
        self.reader.add_stats(&mut stats);
        self.throttle.add_stats(&mut stats);
        self.flusher.add_stats(&mut stats);
        self.compactor.add_stats(&mut stats);
        self.shared.versions.add_stats(&mut stats);
        stats
    }
}
