//! Point reads and scans. Each uses the memtables and SSTables that exist at its start.

use super::blob::Pointer;
use super::version_set::{SuperVersion, VersionSet};
use crate::counter::Counter;
use crate::entry::{Cursor, Found, Item, Kind, Rank};
use crate::memtable::{Memtable, MemtableCursor};
use crate::table::{self, Access, BlockCache, MergeCursor, RecordCache, RunCursor, Table, Wait};
use bytes::Bytes;
use quorate_storage::EngineError;
use quorate_storage::bounds;
use quorate_storage::{Peek, Show, Stats};
use std::ops::{Bound, ControlFlow};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

impl SuperVersion {
    /// The newest entry of a key in the memtables.
    pub(super) fn in_memory(&self, key: &[u8]) -> Option<Found> {
        let memtables = std::iter::once(&self.active).chain(&self.immutable);
        memtables.into_iter().find_map(|memtable| memtable.get(key))
    }
}

/// A scan merges several of these cursors. The variants differ in size, but boxes would be slower.
#[allow(clippy::large_enum_variant)]
enum Source {
    Memtable(MemtableCursor),
    Run(RunCursor),
}

/// Calls a method of either cursor. Unlike a virtual call, this can be inlined.
macro_rules! of {
    ($source:expr, $cursor:ident => $call:expr) => {
        match $source {
            Source::Memtable($cursor) => $call,
            Source::Run($cursor) => $call,
        }
    };
}

impl Cursor for Source {
    fn seek(&mut self, key: &[u8]) -> Result<(), EngineError> {
        of!(self, cursor => cursor.seek(key))
    }

    #[inline]
    fn next(&mut self) -> Result<(), EngineError> {
        of!(self, cursor => cursor.next())
    }

    #[inline]
    fn is_valid(&self) -> bool {
        of!(self, cursor => cursor.is_valid())
    }

    #[inline]
    fn key(&self) -> &[u8] {
        of!(self, cursor => cursor.key())
    }

    #[inline]
    fn item(&self) -> Item<'_> {
        of!(self, cursor => cursor.item())
    }

    fn value(&self) -> Bytes {
        of!(self, cursor => cursor.value())
    }

    fn rank(&self) -> Rank {
        of!(self, cursor => cursor.rank())
    }
}

/// The block cache gets one part in so many of the cache: for indexes, scans and large values.
const BLOCKS_PART: u64 = 4;

/// Reads keys. It has the caches, and counts the reads.
pub struct Reader {
    pub cache: Arc<BlockCache>,
    records: RecordCache,
    /// Shared by the record cache and the filters.
    records_bytes: u64,
    /// Whether the warning that the filters exceed this is in force.
    pub(super) has_warned: AtomicBool,
    reads: Counter,
    bloom_negatives: Counter,
    bloom_false_positives: Counter,
}

impl Reader {
    pub fn new(cache_bytes: u64, block_bytes: usize) -> Self {
        let records_bytes = cache_bytes - cache_bytes / BLOCKS_PART;
        Reader {
            cache: Arc::new(BlockCache::new(cache_bytes / BLOCKS_PART, block_bytes)),
            records: RecordCache::new(records_bytes),
            records_bytes,
            has_warned: AtomicBool::new(false),
            reads: Counter::default(),
            bloom_negatives: Counter::default(),
            bloom_false_positives: Counter::default(),
        }
    }

    /// Takes the memory of filters and pinned indexes out of the record cache.
    pub(crate) fn tables_changed(&self, versions: &VersionSet) {
        let (needed, room) = (versions.table_memory_bytes(), self.records_bytes);
        self.records.limit(room.saturating_sub(needed));
        // The margin keeps a store near the limit from warning after every flush.
        if needed < room - room / 8 {
            self.has_warned.store(false, Relaxed);
        } else if room > 0 && needed > room && !self.has_warned.swap(true, Relaxed) {
            tracing::warn!(
                filters_mib = needed >> 20,
                room_mib = room >> 20,
                "the Bloom filters exceed the cache: no records are cached, and memory grows with \
                 the keys; raise `limits.memory_mib` or `cache_mib`, or lower `bloom_bits`"
            );
        }
    }

    /// Reads a key without waiting for the disk.
    pub fn peek(&self, versions: &VersionSet, key: &[u8]) -> Result<Peek, EngineError> {
        Ok(match self.find(&versions.current(), key, Wait::No)? {
            Some(Some(Found { kind: Kind::Value, value, .. })) => Peek::Found(value),
            Some(None | Some(Found { kind: Kind::Tombstone, .. })) => Peek::Absent,
            None | Some(Some(Found { kind: Kind::Pointer, .. })) => Peek::OnDisk,
        })
    }

    pub fn get(&self, versions: &VersionSet, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        let current = versions.current();
        let found = self.find(&current, key, Wait::Yes)?.flatten();
        found.map_or(Ok(None), |found| value_of(versions, &current, found.kind, found.value))
    }

    /// The newest entry of a key. The outer None: the read would have to wait. It is then not
    /// counted, because the caller repeats it.
    fn find(
        &self,
        current: &SuperVersion,
        key: &[u8],
        wait: Wait,
    ) -> Result<Option<Option<Found>>, EngineError> {
        if let Some(found) = current.in_memory(key) {
            self.reads.add(1);
            return Ok(Some(Some(found)));
        }
        let hash = table::hash(key);
        let (mut negatives, mut false_positives) = (0, 0);
        let look = |table: &Arc<Table>| {
            if !table.may_contain(hash) {
                negatives += 1;
                return None;
            }
            match table.find(key, hash, (&self.records, &self.cache), wait) {
                Ok(Some(None)) => {
                    false_positives += 1;
                    None
                }
                Ok(Some(Some(Found { kind: Kind::Pointer, .. }))) if wait == Wait::No => {
                    Some(Ok(None))
                }
                found => Some(found),
            }
        };
        let found = current.version.search(key, look).unwrap_or(Ok(Some(None)));
        if !matches!(found, Ok(None)) {
            self.reads.add(1);
            self.bloom_negatives.add(negatives);
            self.bloom_false_positives.add(false_positives);
        }
        found
    }

    pub fn scan(
        &self,
        versions: &VersionSet,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        // All keys are in one allocation.
        let (mut keys, mut values) = (Vec::new(), Vec::with_capacity(limit.min(1_024)));
        self.walk(versions, from, to, limit, |current, merge| {
            if let Some(value) = value_of(versions, current, merge.item().kind, merge.value())? {
                keys.extend_from_slice(merge.key());
                values.push((keys.len(), value));
            }
            let full = values.len() == limit;
            Ok(if full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        let keys = Bytes::from(keys);
        let mut start = 0;
        let key_of = |(end, value)| (keys.slice(std::mem::replace(&mut start, end)..end), value);
        Ok(values.into_iter().map(key_of).collect())
    }

    pub fn scan_with(
        &self,
        versions: &VersionSet,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
        each: &mut Show<'_>,
    ) -> Result<usize, EngineError> {
        let mut shown = 0;
        self.walk(versions, from, to, limit, |current, merge| {
            let item = merge.item();
            let flow = match item.kind {
                Kind::Tombstone => return Ok(ControlFlow::Continue(())),
                Kind::Value => each(merge.key(), item.value),
                Kind::Pointer => match value_of(versions, current, item.kind, merge.value())? {
                    Some(value) => each(merge.key(), &value),
                    None => return Ok(ControlFlow::Continue(())),
                },
            };
            shown += 1;
            Ok(if shown == limit { ControlFlow::Break(()) } else { flow })
        })?;
        Ok(shown)
    }

    /// Passes the newest entry of each key within the bounds to `take`, until `take` ends the scan.
    /// `limit` is about how many entries it will use.
    fn walk(
        &self,
        versions: &VersionSet,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
        mut take: impl FnMut(
            &SuperVersion,
            &MergeCursor<Source>,
        ) -> Result<ControlFlow<()>, EngineError>,
    ) -> Result<(), EngineError> {
        self.reads.add(1);
        if bounds::is_empty(from, to)? || limit == 0 {
            return Ok(());
        }
        let (current, memtables) = memtables(versions);
        let sources = memtables.into_iter().map(Source::Memtable);
        let runs = self.runs(&current, to, limit).map(Source::Run);
        let mut merge = MergeCursor::new(sources.chain(runs).collect());
        merge.seek(bounds::start(from))?;
        if let Bound::Excluded(from) = from
            && merge.is_valid()
            && merge.key() == from
        {
            merge.next()?;
        }
        while merge.is_valid() && !bounds::is_behind(to, merge.key()) {
            if take(&current, &merge)?.is_break() {
                break;
            }
            merge.next()?;
        }
        Ok(())
    }

    fn runs(
        &self,
        current: &SuperVersion,
        to: Bound<&[u8]>,
        limit: usize,
    ) -> impl Iterator<Item = RunCursor> {
        let entries: u64 = current.version.runs().map(|(_, run)| run.entries).sum();
        current.version.runs().map(move |(level, run)| {
            // If the scan has no upper bound, the limit tells about how much will be read. Each run
            // gets a share of this.
            let expected_bytes = match to {
                Bound::Unbounded => run.bytes.saturating_mul(limit as u64) / entries.max(1),
                _ => 0,
            };
            let access = Access::Cached { cache: Arc::clone(&self.cache), expected_bytes };
            RunCursor::new(Arc::clone(&run.tables), level + 1, access)
        })
    }

    pub(crate) fn add_stats(&self, stats: &mut Stats) {
        stats.reads = self.reads.get();
        stats.cache_bytes = self.cache.usage_bytes() + self.records.usage_bytes();
        stats.cache_hits = self.cache.hits() + self.records.hits.get();
        stats.cache_misses = self.cache.misses() + self.records.misses.get();
        stats.bloom_negatives = self.bloom_negatives.get();
        stats.bloom_false_positives = self.bloom_false_positives.get();
    }
}

/// The memtables and SSTables for a scan, with cursors over the memtables.
fn memtables(versions: &VersionSet) -> (Arc<SuperVersion>, Vec<MemtableCursor>) {
    loop {
        let current = versions.current_owned();
        let walk = |(newer, memtable): (usize, &Arc<Memtable>)| {
            memtable.wait_for_writers();
            memtable.cursor(newer)
        };
        let mut cursors: Vec<_> = (1..).zip(&current.immutable).map(walk).collect();
        // The active memtable must come last, when the others can no longer change. If it was still
        // the active one afterwards, all cursors see the same moment.
        if !current.active.is_empty() {
            cursors.push(current.active.cursor(0));
        }
        if Arc::ptr_eq(&versions.current().active, &current.active) {
            return (current, cursors);
        }
    }
}

/// The keys from `first` to `last` that have an entry in a memtable, also a tombstone. Ascending.
pub(crate) fn memtable_keys(
    versions: &VersionSet,
    first: &[u8],
    last: &[u8],
) -> Result<Vec<Vec<u8>>, EngineError> {
    let (mut merge, mut keys) = (MergeCursor::new(memtables(versions).1), Vec::new());
    merge.seek(first)?;
    while merge.is_valid() && merge.key() <= last {
        keys.push(merge.key().to_vec());
        merge.next()?;
    }
    Ok(keys)
}

/// The value of an entry. If it is in a file of large values, reads it from there.
fn value_of(
    versions: &VersionSet,
    current: &SuperVersion,
    kind: Kind,
    value: Bytes,
) -> Result<Option<Bytes>, EngineError> {
    match kind {
        Kind::Tombstone => Ok(None),
        Kind::Value => Ok(Some(value)),
        Kind::Pointer => {
            let folder = versions.folder();
            let pointer = Pointer::decode(&value).ok_or_else(|| {
                EngineError::refused(folder.path(), "a malformed pointer in a table")
            })?;
            current.version.blobs.read(folder, &pointer).map(Some)
        }
    }
}
