//! The trait that all storage engines implement.

use crate::error::EngineError;
use crate::ingest::{Entry, commit_in_parts};
use crate::write::Write;
use bytes::Bytes;
use quorate_config::SyncPolicy;
use std::ops::{Bound, ControlFlow};

/// The result of a read that does not use the disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Peek {
    Found(Bytes),
    Absent,
    /// The disk is needed. Call `get` from a thread that may block.
    OnDisk,
}

/// Statistics of an engine, for metrics and reports. Counters start when the engine is opened.
/// Sizes are in bytes. If an engine does not have something, the value is 0.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Stats {
    /// Committed changes. A batch counts as many as it contains.
    pub writes: u64,
    /// Calls of `peek` and `get` that have finished a read, and scans.
    pub reads: u64,
    /// Bytes that were written to the write-ahead log.
    pub wal_bytes: u64,
    /// How often the write-ahead log was synchronised (fsync).
    pub wal_syncs: u64,
    /// The current size of all memtables, including those that wait for their flush.
    pub memtable_bytes: u64,
    pub flushes: u64,
    /// Bytes that flushes have written.
    pub flushed_bytes: u64,
    /// The keys and values that were committed to the flushed memtables, also those replaced there.
    pub flush_input_bytes: u64,
    pub compactions: u64,
    /// The sizes of the SSTables that compactions have merged.
    pub compaction_read_bytes: u64,
    /// Bytes that compactions have written.
    pub compaction_written_bytes: u64,
    /// The sizes of SSTables that were moved to another level without being rewritten.
    pub moved_bytes: u64,
    /// The current number of SSTables.
    pub tables: u64,
    /// The current size of all SSTables.
    pub table_bytes: u64,
    /// The current size of the files of large values.
    pub value_bytes: u64,
    /// The part of them to which no SSTable points any more.
    pub dead_value_bytes: u64,
    /// The current size of obsolete files that will be reused for new SSTables.
    pub spare_bytes: u64,
    /// The output of running compactions. They give it up before the disk is full.
    pub unfinished_bytes: u64,
    /// Whether an error, also one in the background, has made the engine read-only.
    pub is_read_only: bool,
    /// The current number of entries in SSTables, including tombstones and old versions.
    pub table_entries: u64,
    /// The memory for filters and indexes, outside the block cache.
    pub table_memory_bytes: u64,
    /// The current size of the record and block caches.
    pub cache_bytes: u64,
    pub cache_hits: u64,
    pub cache_misses: u64,
    /// How often a Bloom filter has avoided reading an SSTable.
    pub bloom_negatives: u64,
    /// How often an SSTable did not have the key, although its Bloom filter had allowed it.
    pub bloom_false_positives: u64,
    /// The number of SSTables on each level, beginning with level 0.
    pub tables_per_level: Vec<u64>,
    pub bytes_per_level: Vec<u64>,
    /// The longest write stall: how long a commit had to wait because memory or level 0 was full.
    pub longest_stall_us: u64,
    /// The total time of write stalls.
    pub stalled_us: u64,
    /// The total time by which the write throttle has delayed commits to avoid stalls.
    pub slowed_us: u64,
}

/// The callback of a scan. It gets the key and the value of an entry, and decides whether the scan
/// continues.
pub type Show<'a> = dyn FnMut(&[u8], &[u8]) -> ControlFlow<()> + 'a;

/// Passes entries to the callback of a scan until it has enough. Returns how many it got.
///
/// # Errors
/// The first one among the entries.
pub fn show<K: AsRef<[u8]>, V: AsRef<[u8]>, E>(
    entries: impl Iterator<Item = Result<(K, V), E>>,
    each: &mut Show<'_>,
) -> Result<usize, E> {
    let mut shown = 0;
    for entry in entries {
        let (key, value) = entry?;
        shown += 1;
        if each(key.as_ref(), value.as_ref()).is_break() {
            break;
        }
    }
    Ok(shown)
}

/// A storage engine: an ordered map of keys and values.
///
/// All methods can be called from any thread. A read sees every write whose `commit` has returned.
/// The last write to a key wins, since an engine does not know the versions of the protocol.
pub trait Engine: Send + Sync {
    /// Writes a batch, and returns when it is as durable as `sync` requires. If `sync` is None, the
    /// setting of that name applies. Commits of several threads share one fsync. An empty batch
    /// does nothing.
    ///
    /// # Errors
    /// `lsm` refuses keys and batches above its limits, `wal::MAX_KEY_BYTES` and
    /// `wal::MAX_BATCH_BYTES`, and stays writable. After any other error
    /// the engine is read-only. When it is opened again, the failed batch may be there or not, but
    /// never only a part of it.
    fn commit_with(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError>;

    /// Writes a batch. The `sync` setting decides how durable it is.
    fn commit(&self, batch: Vec<Write>) -> Result<(), EngineError> {
        self.commit_with(batch, None)
    }

    /// Writes entries with ascending keys, which nobody else writes meanwhile. They become durable
    /// after all earlier commits. After an error or a crash, any of them may be there.
    fn ingest(&self, entries: &[Entry<'_>]) -> Result<(), EngineError> {
        commit_in_parts(self, entries.iter().copied())
    }

    /// Whether an ingestion would be quick, and would not delay commits. Never blocks.
    fn is_ready_to_ingest(&self) -> bool {
        true
    }

    /// Reads a key if this is possible without the disk. Never blocks.
    fn peek(&self, key: &[u8]) -> Result<Peek, EngineError>;

    /// These keys will be read next. An engine may bring them into the processor's cache together,
    /// which is quicker than one after the other. Never blocks.
    fn prefetch(&self, _keys: &mut dyn Iterator<Item = &[u8]>) {}

    /// Whether a small commit would wait for nothing but its own sync: no flush, no throttle, no
    /// zeros that are written ahead. Never blocks.
    fn has_room(&self, _bytes: u64) -> bool {
        true
    }

    /// Reads a key. May wait for the disk.
    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError>;

    /// Reads several keys, and returns their values in the same order.
    fn multi_get(&self, keys: &[&[u8]]) -> Result<Vec<Option<Bytes>>, EngineError> {
        keys.iter().map(|key| self.get(key)).collect()
    }

    /// Returns the entries between two keys, in the order of their keys, and at most `limit` of
    /// them. To continue, scan again with the last key as an excluded lower bound.
    ///
    /// # Errors
    /// [`EngineError::Crossed`] if `from` is above `to`.
    fn scan(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        let mut found = Vec::new();
        self.scan_with(from, to, limit, &mut |key, value| {
            found.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
            ControlFlow::Continue(())
        })?;
        Ok(found)
    }

    /// Like `scan`, but passes each entry to the callback `each`, without a copy. The callback can
    /// end the scan, and no value is read after that. Returns the number of entries that were
    /// passed.
    ///
    /// # Errors
    /// As for `scan`. The callback may have got some entries before the error. They are correct.
    fn scan_with(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
        each: &mut Show<'_>,
    ) -> Result<usize, EngineError>;

    /// Allows compactions to drop values that expire up to this time, in seconds since 1970. An
    /// engine drops none by its own clock: an expired value may still have to reach other replicas.
    fn expire(&self, _up_to_s: u64) {}

    /// Compactions and merges leave most of this space on the disk free.
    fn set_reserve(&self, _bytes: u64) {}

    /// Deletes the files that are only kept for reuse, because the disk lacks space.
    fn release_spares(&self) {}

    /// Rewrites the files without deleted, expired and overwritten values, and returns when done.
    ///
    /// # Errors
    /// `Refused` if the disk lacks space for the new files, or the engine closes meanwhile. After
    /// any other error the engine is read-only.
    fn compact(&self) -> Result<(), EngineError> {
        Ok(())
    }

    /// Returns the statistics. They may be slightly inconsistent, because operations continue while
    /// the counters are read.
    fn stats(&self) -> Stats;

    /// Makes everything durable, stops all background threads, and unlocks the folder. A second
    /// call does nothing.
    fn close(&self) -> Result<(), EngineError>;
}
