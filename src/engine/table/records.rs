//! The record cache: single entries that point reads have found in SSTables.
//!
//! Keys are stored in token order, so the neighbours of a hot key are cold, and a cached block of
//! 100-byte values wastes most of its memory. Entries are cached under their table's number. Tables
//! never change, so no write has to invalidate anything.
//!
//! Each shard appends entries to its young generation. When that is full, it replaces the old one.
//! A hit in the old generation copies the entry to the young one, which approximates LRU without an
//! allocation or a list link per entry.

use crate::counter::Counter;
use crate::entry::{Found, Kind};
use bytes::Bytes;
use hashbrown::HashTable;
use parking_lot::Mutex;
use quorate_strategies::KeyHash;
use std::hash::BuildHasher;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// Small, so that growing or dropping a generation does not delay a request.
const SHARD_BYTES: u64 = 4 << 20;

/// Table, expiry, and the lengths with the kind: three numbers before the key and the value.
const HEADER_BYTES: usize = 3 * 8;

/// The most that an entry takes in a hash table, which is at least 7/16 full.
const SLOT_BYTES: usize = (size_of::<Slot>() + 1) * 16 / 7 + 1;

pub(crate) struct RecordCache {
    shards: Box<[Mutex<Shard>]>,
    generation_bytes: AtomicUsize,
    hash: KeyHash,
    pub hits: Counter,
    pub misses: Counter,
}

#[derive(Default)]
struct Shard {
    young: Generation,
    old: Generation,
}

#[derive(Default)]
struct Generation {
    slots: HashTable<Slot>,
    entries: Vec<u8>,
    /// The memory that it has kept from its last use.
    kept_bytes: usize,
}

struct Slot {
    tag: u32,
    offset: u32,
}

/// What an entry is cached under.
#[derive(Clone, Copy)]
struct Name<'a> {
    table: u64,
    key: &'a [u8],
    tag: u32,
}

/// The hash table uses both the lowest and the highest bits.
fn widen(tag: u32) -> u64 {
    u64::from(tag) << 32 | u64::from(tag)
}

impl RecordCache {
    pub fn new(bytes: u64) -> RecordCache {
        let shards = (0..bytes.div_ceil(SHARD_BYTES).max(1)).map(|_| Mutex::default()).collect();
        let (generation_bytes, hash, hits, misses) = Default::default();
        let cache = RecordCache { shards, generation_bytes, hash, hits, misses };
        cache.limit(bytes);
        cache
    }

    /// Sets the capacity, up to the initial one. Memory follows as generations are replaced.
    pub fn limit(&self, bytes: u64) {
        let of_shard = (bytes / self.shards.len() as u64).min(SHARD_BYTES);
        self.generation_bytes.store(of_shard as usize / 2, Relaxed);
    }

    fn locate<'a>(&self, table: u64, key: &'a [u8]) -> (&Mutex<Shard>, Name<'a>) {
        let hash = self.hash.hash_one(key);
        let shard = ((hash >> 32) * self.shards.len() as u64) >> 32;
        (&self.shards[shard as usize], Name { table, key, tag: (hash ^ table) as u32 })
    }

    pub fn get(&self, table: u64, key: &[u8]) -> Option<Found> {
        let (shard, name) = self.locate(table, key);
        let mut shard = shard.lock();
        let found = shard.young.get(name).or_else(|| {
            let found = shard.old.get(name)?;
            shard.add(name, &found, self.generation_bytes.load(Relaxed));
            Some(found)
        });
        found.inspect(|_| self.hits.add(1))
    }

    pub fn insert(&self, table: u64, key: &[u8], found: &Found) {
        let (shard, name) = self.locate(table, key);
        shard.lock().add(name, found, self.generation_bytes.load(Relaxed));
    }

    pub fn usage_bytes(&self) -> u64 {
        let shards = self.shards.iter().map(|shard| shard.lock());
        let bytes = |it: &Generation| it.bytes().max(it.kept_bytes) as u64;
        shards.map(|shard| bytes(&shard.young) + bytes(&shard.old)).sum()
    }
}

impl Shard {
    fn add(&mut self, name: Name, found: &Found, limit: usize) {
        let bytes = SLOT_BYTES + HEADER_BYTES + name.key.len() + found.value.len();
        if self.young.bytes() + bytes > limit {
            std::mem::swap(&mut self.young, &mut self.old);
            self.young.clear(limit, self.old.slots.len());
        }
        if bytes <= limit {
            self.young.entries.reserve_exact(limit - self.young.entries.len());
            self.young.push(name, found);
        }
    }
}

impl Generation {
    fn bytes(&self) -> usize {
        self.entries.len() + self.slots.len() * SLOT_BYTES
    }

    /// Keeps memory for at most so many bytes and entries.
    fn clear(&mut self, bytes: usize, count: usize) {
        self.kept_bytes = self.bytes().min(bytes);
        self.entries.clear();
        self.entries.shrink_to(bytes);
        self.slots.clear();
        self.slots.shrink_to(count, |slot| widen(slot.tag));
    }

    fn push(&mut self, Name { table, key, tag }: Name, found: &Found) {
        let slot = Slot { tag, offset: self.entries.len() as u32 };
        self.slots.insert_unique(widen(tag), slot, |slot| widen(slot.tag));
        let lengths = (found.value.len() as u64) << 32 | (key.len() as u64) << 8;
        let header = [table, found.expires_s, lengths | u64::from(found.kind.code())];
        self.entries.extend_from_slice(header.map(u64::to_le_bytes).as_flattened());
        self.entries.extend_from_slice(key);
        self.entries.extend_from_slice(&found.value);
    }

    fn get(&self, name: Name) -> Option<Found> {
        let slots = self.slots.iter_hash(widen(name.tag));
        slots.filter(|slot| slot.tag == name.tag).find_map(|slot| {
            let (header, rest) = self.entries[slot.offset as usize..].split_at(HEADER_BYTES);
            let [table, expires_s, packed] =
                header.as_chunks().0.first_chunk()?.map(u64::from_le_bytes);
            let (key, rest) = rest.split_at((packed as u32 >> 8) as usize);
            let kind = Kind::from_code(packed as u8)?;
            let value = || Bytes::copy_from_slice(&rest[..(packed >> 32) as usize]);
            (table == name.table && key == name.key).then(|| Found {
                kind,
                expires_s,
                value: value(),
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(number: u64) -> Found {
        let value = vec![number as u8; number as usize % 300].into();
        let kind = [Kind::Value, Kind::Pointer, Kind::Tombstone][number as usize % 3];
        Found { kind, expires_s: number, value }
    }

    #[test]
    fn hot_entries_stay_while_cold_ones_pass_through_within_the_limit() {
        let cache = RecordCache::new(100_000);
        cache.insert(1, b"hot", &entry(7));
        for number in 0..10_000_u64 {
            cache.insert(1, &number.to_le_bytes(), &entry(number));
            assert_eq!(cache.get(1, &number.to_le_bytes()), Some(entry(number)));
            assert_eq!(cache.get(1, b"hot"), Some(entry(7)));
            assert!(cache.usage_bytes() <= 100_000);
        }
        assert!(cache.usage_bytes() > 98_000);
        assert_eq!(cache.get(1, &0_u64.to_le_bytes()), None);
    }

    #[test]
    fn another_table_with_the_same_tag_does_not_get_the_entry() {
        let cache = RecordCache::new(100_000);
        cache.insert(1, b"key", &entry(1));
        assert_eq!(cache.get(1 + (1 << 32), b"key"), None);
    }

    #[test]
    fn a_lower_limit_frees_memory() {
        let cache = RecordCache::new(100_000);
        for limit in [100_000, 10_000, 0] {
            cache.limit(limit);
            (0..1_000_u64).for_each(|it| cache.insert(1, &it.to_le_bytes(), &entry(it)));
            let shard = cache.shards[0].lock();
            assert!(
                shard.young.entries.capacity() + shard.old.entries.capacity() <= limit as usize
            );
        }
    }
}
