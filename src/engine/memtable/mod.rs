//! The memtable: the newest entries, in memory. It uses hash tables, and sorts keys only for scans
//! and flushes.
//!
//! ```text
//!   put, get ─► hash of the key ─► one of 16 shards ─► hash table: key ─► address in its arena
//!   scan ─────► sorted lists of keys ─► get
//!   flush ────► sort all keys once
//! ```
//!
//! Most engines use a skip list, which keeps all keys sorted and so makes each write slower. But
//! single keys are read and written far more often than scanned. Here a scan first adds new keys to
//! sorted lists (`order.rs`), and then looks up one key after the other. Writes can continue at the
//! same time. They keep a copy of each entry that they change, so the scan still sees the old entry
//! (`undo.rs`).
//!
//! Each shard stores its keys and values in an arena, one after the other. If a new value is not
//! longer than the old one, it overwrites it. So a key that is written a thousand times needs the
//! memory of one entry.
//!
//! # Invariants
//!
//! * For each key, the entry with the highest sequence number stays. Several batches can be applied
//!   at the same time, in any order.
//! * A scan sees each batch completely or not at all.
//! * The bytes of a key never change or move. The bytes of a value may change, but only under the
//!   lock of the shard.
//!
//! # Caveats
//!
//! * If a new value is longer than the old one, the old memory is wasted until the flush. `bytes`
//!   includes this memory, so the memtable is flushed earlier.
//! * A read copies the value while it holds the lock of the shard. Only values above 64 KiB are not
//!   copied.
//! * `bytes` includes neither the sorted lists nor the copies for scans. A long scan can double the
//!   memory.
//! * The first scan after many writes has to sort all new keys. For 380,000 keys, a full memtable
//!   with values of 100 bytes, this takes about 100 ms.

mod arena;
mod index;
mod order;
mod shard;
mod undo;

use crate::entry::{Cursor, Found, Item, Rank};
use bytes::Bytes;
use order::{List, Order};
use parking_lot::{RwLock, RwLockReadGuard};
use quorate_storage::EngineError;
use quorate_strategies::KeyHash;
pub use shard::OVERHEAD_BYTES;
use shard::Shard;
use std::hash::BuildHasher;
use std::ops::Bound::{Excluded, Included};
use std::sync::Arc;
use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::sync::atomic::{AtomicBool, AtomicU64};
use undo::Scans;

const SHARDS: usize = 16;

/// The most keys that are prefetched together.
const PREFETCHED: usize = 64;

/// A memtable. All methods can be called from any thread.
#[derive(Default)]
pub struct Memtable {
    shards: [RwLock<Shard>; SHARDS],
    hash: KeyHash,
    /// A commit holds the read lock from its append to the log until its batch is applied. A flush
    /// takes the write lock, and so waits for all commits.
    pins: RwLock<()>,
    /// Whether no more writes will come: the memtable is immutable, and all batches were applied.
    is_quiet: AtomicBool,
    order: RwLock<Order>,
    scans: Scans,
    bytes: AtomicU64,
    committed_bytes: AtomicU64,
    last_sequence: AtomicU64,
}

/// Held by a commit that will still write to the memtable. A flush waits until this is dropped.
pub struct Pin<'a> {
    memtable: &'a Memtable,
    _pinned: RwLockReadGuard<'a, ()>,
}

impl Pin<'_> {
    /// Applies the changes of a batch. A scan sees all of them or none. A change is ignored if the
    /// key already has a newer one.
    pub fn apply<'c>(&self, changes: impl Iterator<Item = (u64, &'c [u8], Item<'c>)>) {
        let memtable = self.memtable;
        let (_held_off, scans) = memtable.scans.hold_off();
        let (mut taken, mut committed) = (0, 0);
        for (sequence, key, item) in changes {
            committed += key.len() + item.value.len();
            let hash = memtable.hash.hash_one(Raw(key));
            taken += memtable.shard(hash).write().put(scans, hash, sequence, key, item);
        }
        memtable.committed_bytes.fetch_add(committed as u64, Relaxed);
        if taken > 0 {
            memtable.bytes.fetch_add(taken as u64, Relaxed);
        }
    }
}

/// Hashes only the bytes of a key. Rust would add its length.
struct Raw<'a>(&'a [u8]);

impl std::hash::Hash for Raw<'_> {
    fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
        state.write(self.0);
    }
}

/// The hash tables use the lowest bits, so this uses others.
fn shard_of(hash: u64) -> usize {
    (hash >> 40) as usize % SHARDS
}

impl Memtable {
    fn shard(&self, hash: u64) -> &RwLock<Shard> {
        &self.shards[shard_of(hash)]
    }

    /// Must be called before a batch is applied. The caller must hold the lock of the log, so that
    /// the memtable is still the active one.
    pub fn pin(&self) -> Pin<'_> {
        Pin { memtable: self, _pinned: self.pins.read() }
    }

    /// Makes the memtable immutable. There will be no new batches, but some may still be applied.
    /// `last_sequence` is the last sequence number of all of them.
    pub(crate) fn mark_immutable(&self, last_sequence: u64) {
        self.last_sequence.store(last_sequence, Relaxed);
    }

    /// Waits until all batches were applied.
    pub(crate) fn wait_for_writers(&self) {
        if !self.is_quiet.load(Acquire) {
            drop(self.pins.write());
            self.is_quiet.store(true, Release);
        }
    }

    /// The newest entry of a key, which may be a tombstone.
    pub fn get(&self, key: &[u8]) -> Option<Found> {
        let hash = self.hash.hash_one(Raw(key));
        self.shard(hash).read().get(hash, key)
    }

    /// Reads a little of each key's entry. The reads do not depend on each other, so the processor
    /// waits for all of them at once. A lock between two of them would prevent that.
    pub fn prefetch<'k>(&self, keys: impl Iterator<Item = &'k [u8]>) {
        let mut shards = [const { None }; SHARDS];
        let (mut wanted, mut count) = ([(0, None); PREFETCHED], 0);
        for ((hash, _), key) in wanted.iter_mut().zip(keys) {
            *hash = self.hash.hash_one(Raw(key));
            if let locked @ None = &mut shards[shard_of(*hash)] {
                *locked = self.shard(*hash).try_read();
            }
            count += 1;
        }
        for (hash, at) in &mut wanted[..count] {
            *at = shards[shard_of(*hash)].as_ref().and_then(|shard| shard.likely_place(*hash));
        }
        for (hash, at) in &wanted[..count] {
            if let (Some(shard), Some(at)) = (&shards[shard_of(*hash)], at) {
                shard.touch(*at);
            }
        }
    }

    /// The memory for all entries, including memory that is wasted.
    pub fn bytes(&self) -> u64 {
        self.bytes.load(Relaxed)
    }

    /// The keys and values of all changes, including those that later ones have replaced.
    pub(crate) fn committed_bytes(&self) -> u64 {
        self.committed_bytes.load(Relaxed)
    }

    /// The last sequence number. Only for an immutable memtable.
    pub fn last_sequence(&self) -> u64 {
        self.last_sequence.load(Relaxed)
    }

    pub fn is_empty(&self) -> bool {
        self.shards.iter().all(|shard| shard.read().is_empty())
    }

    /// Passes all entries to `entry`, in the order of their keys. Only for an immutable memtable,
    /// because the shards stay locked until the end.
    ///
    /// # Errors
    /// Stops at the first error of `entry`, and returns it.
    pub fn walk(
        &self,
        mut entry: impl FnMut(&[u8], Item<'_>) -> Result<(), EngineError>,
    ) -> Result<(), EngineError> {
        let shards: Vec<_> = self.shards.iter().map(|shard| shard.read()).collect();
        for (shard, first) in order::sorted_places(&shards) {
            let (key, item) = shards[usize::from(shard)].entry(first);
            entry(key, item)?;
        }
        Ok(())
    }

    /// Creates a cursor over the current entries. Later changes do not affect it. `newer` is the
    /// number of newer memtables.
    pub fn cursor(self: &Arc<Self>, newer: usize) -> MemtableCursor {
        let scan = self.scans.begin();
        let bytes = self.bytes();
        if !self.order.read().is_complete(bytes) {
            self.order.write().catch_up(bytes, &self.shards);
        }
        MemtableCursor {
            memtable: Arc::clone(self),
            scan,
            // Memtables are newer than all SSTables, so they come before level 0.
            rank: (0, newer as u64),
            keys: Arc::default(),
            at: 0,
            found: None,
        }
    }
}

/// A cursor over the entries that a memtable had when the cursor was created.
pub struct MemtableCursor {
    memtable: Arc<Memtable>,
    scan: u64,
    rank: Rank,
    /// The sorted list with the current key. `at` is the index of the key.
    keys: Arc<List>,
    at: usize,
    found: Option<Found>,
}

impl MemtableCursor {
    /// Moves on to the next key that existed when the cursor was created. It may be the current
    /// one.
    fn load(&mut self) {
        loop {
            while self.at < self.keys.len() {
                let (shard, first) = self.keys.place(self.at);
                let shard = self.memtable.shards[usize::from(shard)].read();
                self.found = shard.get_for(self.scan, self.keys.key(self.at), first);
                if self.found.is_some() {
                    return;
                }
                self.at += 1;
            }
            let last = self.keys.key(self.at - 1);
            let Some(next) = self.memtable.order.read().find(Excluded(last)) else {
                self.found = None;
                return;
            };
            (self.keys, self.at) = next;
        }
    }
}

impl Drop for MemtableCursor {
    fn drop(&mut self) {
        self.memtable.scans.end(self.scan);
    }
}

impl Cursor for MemtableCursor {
    fn seek(&mut self, key: &[u8]) -> Result<(), EngineError> {
        let first = self.memtable.order.read().find(Included(key));
        self.found = None;
        if let Some(first) = first {
            (self.keys, self.at) = first;
            self.load();
        }
        Ok(())
    }

    fn next(&mut self) -> Result<(), EngineError> {
        if self.found.is_some() {
            self.at += 1;
            self.load();
        }
        Ok(())
    }

    fn is_valid(&self) -> bool {
        self.found.is_some()
    }

    fn key(&self) -> &[u8] {
        self.keys.key(self.at)
    }

    fn item(&self) -> Item<'_> {
        let found = self.found.as_ref().expect("only a valid cursor is asked");
        Item { kind: found.kind, expires_s: found.expires_s, value: &found.value }
    }

    fn value(&self) -> Bytes {
        self.found.as_ref().expect("only a valid cursor is asked").value.clone()
    }

    fn rank(&self) -> Rank {
        self.rank
    }
}

#[cfg(test)]
mod tests;
