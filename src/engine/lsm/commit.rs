//! Commits write a batch to the log and to the memtable.
//!
//! ```text
//!   sync: always               log ─► fdatasync ─► memtable    in groups, see engine/group.rs
//!   sync: interval or never    log ─► memtable
//! ```
//!
//! The log is locked only while a batch is appended. After that, several threads can add their
//! batches to the memtable at the same time. Each entry has a sequence number, and for each key the
//! one with the highest number stays.

use super::signals::Signals;
use super::tree::Tree;
use crate::counter::Counter;
use crate::entry::Item;
use crate::group::Groups;
use crate::sync_lag::SyncLag;
use crate::wal::{self, Change, Log};
use parking_lot::{Mutex, MutexGuard};
use quorate_config::SyncPolicy;
use quorate_storage::EngineError;
use quorate_storage::Stats;
use quorate_storage::Write;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The write-ahead log, and the groups of commits that wait for it.
pub struct CommitLog {
    pub log: Mutex<Log>,
    pub lag: SyncLag,
    groups: Groups<Vec<Write>>,
    writes: Counter,
    written_bytes: AtomicU64,
    syncs: AtomicU64,
    /// The value of `written_bytes` when the active memtable was created.
    bytes_at_switch: AtomicU64,
}

impl CommitLog {
    pub fn new(log: Log) -> Self {
        CommitLog {
            log: Mutex::new(log),
            lag: SyncLag::default(),
            groups: Groups::default(),
            writes: Counter::default(),
            written_bytes: AtomicU64::new(0),
            syncs: AtomicU64::new(0),
            bytes_at_switch: AtomicU64::new(0),
        }
    }

    /// The bytes that were written to the log since the engine was opened.
    pub fn written_bytes(&self) -> u64 {
        self.written_bytes.load(Relaxed)
    }

    /// The bytes that were written to the log since the active memtable was created.
    pub fn bytes_since_switch(&self) -> u64 {
        self.written_bytes() - self.bytes_at_switch.load(Relaxed)
    }

    /// Must be called when a new memtable becomes active.
    pub fn memtable_switched(&self) {
        self.bytes_at_switch.store(self.written_bytes(), Relaxed);
    }

    /// Synchronises the log. Everything that was appended before is durable then.
    pub fn sync(&self) -> Result<(), EngineError> {
        if wal::sync(&self.log)? {
            self.syncs.fetch_add(1, Relaxed);
        }
        Ok(())
    }

    /// Appends batches to the log. Returns the sequence number of the first change.
    fn append(
        &self,
        log: &mut Log,
        batches: &[&[Write]],
        signals: &Signals,
    ) -> Result<u64, EngineError> {
        let batches = batches.iter().map(|batch| batch.iter().map(Change::from));
        let appended = log.append_many(batches)?;
        self.written_bytes.fetch_add(appended.bytes, Relaxed);
        if appended.needs_maintenance {
            signals.notify(|requests| requests.segment_due = true);
        }
        Ok(appended.first_sequence)
    }

    pub fn add_stats(&self, stats: &mut Stats) {
        stats.writes = self.writes.get();
        stats.wal_bytes = self.written_bytes();
        stats.wal_syncs = self.syncs.load(Relaxed);
    }
}

/// The changes of a batch, with their sequence numbers.
fn changes(batch: &[Write], first_sequence: u64) -> impl Iterator<Item = (u64, &[u8], Item<'_>)> {
    (first_sequence..).zip(batch).map(|(sequence, write)| {
        let Change { key, item } = Change::from(write);
        (sequence, key, item)
    })
}

impl Tree {
    /// Commits a batch. Returns when it is as durable as `sync` requires, or the setting if `sync`
    /// is None.
    pub fn commit(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError> {
        self.shared.check_writable()?;
        if batch.is_empty() {
            return Ok(());
        }
        wal::check_batch(batch.iter().map(Change::from))
            .map_err(|what| EngineError::refused(self.shared.folder.path(), what))?;
        let bytes = batch.iter().map(Write::bytes).sum();
        self.throttle.slow_down(&self.shared, &self.flusher, bytes);
        if self.commit_log.lag.must_sync(sync.unwrap_or(self.shared.options.sync)) {
            self.commit_log.groups.submit(batch, |batches| self.commit_group(&batches))?;
        } else {
            self.commit_alone(&batch)?;
        }
        self.work_inline()
    }

    fn commit_alone(&self, batch: &[Write]) -> Result<(), EngineError> {
        let mut log = self.make_room()?;
        let sequence = self.append(&mut log, &[batch])?;
        let active = Arc::clone(&self.shared.versions.current().active);
        let pin = active.pin();
        drop(log);
        pin.apply(changes(batch, sequence));
        self.commit_log.writes.add(batch.len() as u64);
        Ok(())
    }

    /// Commits several batches with one fsync. They are added to the memtable only afterwards. So a
    /// crash cannot undo a write that a reader has seen.
    fn commit_group(&self, batches: &[Vec<Write>]) -> Result<(), EngineError> {
        let mut log = self.make_room()?;
        let slices: Vec<&[Write]> = batches.iter().map(Vec::as_slice).collect();
        let mut sequence = self.append(&mut log, &slices)?;
        let active = Arc::clone(&self.shared.versions.current().active);
        let pin = active.pin();
        drop(log);
        self.commit_log.sync().inspect_err(|error| self.shared.fail(error))?;
        let mut written = 0;
        for batch in slices {
            if batch.len() > 1 {
                active.prefetch(changes(batch, sequence).map(|(_, key, _)| key));
            }
            pin.apply(changes(batch, sequence));
            sequence += batch.len() as u64;
            written += batch.len() as u64;
        }
        self.commit_log.writes.add(written);
        Ok(())
    }

    fn append(&self, log: &mut Log, batches: &[&[Write]]) -> Result<u64, EngineError> {
        let appended = self.commit_log.append(log, batches, &self.shared.signals);
        appended.inspect_err(|error| self.shared.fail(error))
    }

    /// Waits until the active memtable has room, and locks the log.
    fn make_room(&self) -> Result<MutexGuard<'_, Log>, EngineError> {
        loop {
            let mut log = self.commit_log.log.lock();
            self.shared.check_writable()?;
            if !self.is_memtable_full() {
                return Ok(log);
            }
            if self.may_switch_memtable() {
                self.switch_memtable(&mut log);
                return Ok(log);
            }
            drop(log);
            self.wait_for_room()?;
        }
    }
}
