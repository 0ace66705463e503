//! Sorted keys, for scans and flushes. Keys are sorted only when a scan or a flush needs them.
//!
//! ```text
//!   ""    ─► a, b, d          a list covers the keys from its bound to the next one
//!   "g"   ─► g, h, k, m
//!   "n"   ─► n, x, y          new: c, i ─► the first two lists are replaced
//! ```

use super::SHARDS;
use super::arena::At;
use super::shard::Shard;
use crate::keys::{common_prefix, head};
use parking_lot::RwLock;
use quorate_storage::bounds;
use std::collections::BTreeMap;
use std::ops::Bound::{self, Excluded, Included, Unbounded};
use std::ops::Deref;
use std::sync::Arc;

/// The longest list. Longer ones are divided.
const LONGEST: usize = 64;
/// How many new keys of a shard are read before its lock is released. Writes to the shard wait for
/// that long.
const READ_AT_ONCE: usize = 1_024;

/// The position of a key: the number of its shard, and its first address in the arena.
pub type Place = (u8, At);

/// A list of keys, with their positions.
#[derive(Clone, Default)]
pub struct List {
    bytes: Vec<u8>,
    /// Where each key ends in `bytes`.
    ends: Vec<usize>,
    places: Vec<Place>,
}

impl List {
    pub fn len(&self) -> usize {
        self.ends.len()
    }

    fn start(&self, at: usize) -> usize {
        if at == 0 { 0 } else { self.ends[at - 1] }
    }

    pub fn key(&self, at: usize) -> &[u8] {
        &self.bytes[self.start(at)..self.ends[at]]
    }

    pub fn place(&self, at: usize) -> Place {
        self.places[at]
    }

    fn keys(&self) -> impl Iterator<Item = (&[u8], Place)> {
        (0..self.len()).map(|at| (self.key(at), self.place(at)))
    }

    fn insert(&mut self, at: usize, (key, place): (&[u8], Place)) {
        let start = self.start(at);
        self.bytes.extend_from_slice(key);
        self.bytes[start..].rotate_right(key.len());
        self.ends.insert(at, start);
        self.ends[at..].iter_mut().for_each(|end| *end += key.len());
        self.places.insert(at, place);
    }

    /// The index of the first key that is not below the bound. The first `low` keys are known to be
    /// below it.
    fn position(&self, from: Bound<&[u8]>, mut low: usize) -> usize {
        let is_before = |key: &[u8]| match from {
            Included(from) => key < from,
            Excluded(from) => key <= from,
            Unbounded => false,
        };
        let mut high = self.len();
        while low < high {
            let middle = (low + high) / 2;
            if is_before(self.key(middle)) { low = middle + 1 } else { high = middle }
        }
        low
    }

    /// Divides the list into lists that are not too long.
    fn divided(&self) -> impl Iterator<Item = List> {
        let each = self.len().div_ceil(self.len().div_ceil(LONGEST));
        (0..self.len()).step_by(each).map(move |start| {
            let (end, first) = (self.len().min(start + each), self.start(start));
            List {
                bytes: self.bytes[first..self.ends[end - 1]].to_vec(),
                ends: self.ends[start..end].iter().map(|end| end - first).collect(),
                places: self.places[start..end].to_vec(),
            }
        })
    }
}

/// The sorted keys of a memtable. Keys that were added after the last scan are missing.
pub struct Order {
    /// The sorted lists. Each has the keys from its lower bound up to the bound of the next list.
    lists: BTreeMap<Vec<u8>, Arc<List>>,
    /// How many keys of each shard are in the lists.
    known: [usize; SHARDS],
    /// The size of the memtable when the lists had all keys.
    complete_at_bytes: u64,
}

impl Default for Order {
    fn default() -> Self {
        let lists = BTreeMap::from([(Vec::new(), Arc::default())]);
        Order { lists, known: [0; SHARDS], complete_at_bytes: 0 }
    }
}

impl Order {
    /// Whether the lists have all keys. `bytes` is the current size of the memtable, which grows
    /// with each new key.
    pub fn is_complete(&self, bytes: u64) -> bool {
        self.complete_at_bytes >= bytes
    }

    /// Adds the keys that are missing in the lists.
    pub fn catch_up(&mut self, bytes: u64, shards: &[RwLock<Shard>; SHARDS]) {
        self.complete_at_bytes = bytes;
        let mut new = List::default();
        for (number, (known, shard)) in self.known.iter_mut().zip(shards).enumerate() {
            let len = shard.read().keys().len();
            while *known < len {
                let end = len.min(*known + READ_AT_ONCE);
                let shard = shard.read();
                let keys = shard.keys()[*known..end].iter();
                keys.for_each(|at| new.insert(new.len(), (shard.key(*at), (number as u8, *at))));
                *known = end;
            }
        }
        let shared = shared_bytes(new.keys().map(|(key, _)| key));
        let sorted = sorted((new.keys(), new.len()), shared, |(key, _)| key);
        let mut rest = &sorted[..];
        while let Some((_, (first, _))) = rest.first() {
            let next = self.lists.range::<[u8], _>((Excluded(*first), Unbounded)).next();
            let here = next.map_or(rest.len(), |(next, _)| {
                rest.partition_point(|(_, (key, _))| *key < &next[..])
            });
            self.insert(first, &rest[..here]);
            rest = &rest[here..];
        }
    }

    /// Adds new keys to the list to which `first` belongs. The keys must be in ascending order.
    fn insert(&mut self, first: &[u8], new: &[(u64, (&[u8], Place))]) {
        let list = self.lists.range_mut::<[u8], _>((Unbounded, Included(first))).next_back();
        let (_, list) = list.expect("the first list has no bound");
        // A scan that uses this list at the moment continues with the old one.
        let keys = Arc::make_mut(list);
        let mut at = 0;
        for (_, (key, place)) in new {
            at = keys.position(Included(key), at);
            keys.insert(at, (key, *place));
        }
        if keys.len() > LONGEST {
            let keys = std::mem::take(keys);
            let mut parts = keys.divided().map(Arc::new);
            *list = parts.next().unwrap_or_default();
            self.lists.extend(parts.map(|part| (part.key(0).to_vec(), part)));
        }
    }

    /// Finds the first key that is not below a bound. Returns its list, and its index there.
    pub fn find(&self, from: Bound<&[u8]>) -> Option<(Arc<List>, usize)> {
        let key = bounds::start(from);
        let list = self.lists.range::<[u8], _>((Unbounded, Included(key))).next_back();
        let place = list.map(|(_, list)| (list, list.position(from, 0)));
        let next = || {
            let next = self.lists.range::<[u8], _>((Excluded(key), Unbounded)).next();
            next.map(|(_, list)| (list, 0))
        };
        let (list, at) = place.filter(|(list, at)| *at < list.len()).or_else(next)?;
        Some((Arc::clone(list), at))
    }
}

/// The length of the prefix that all keys share.
fn shared_bytes<'a>(mut keys: impl Iterator<Item = &'a [u8]>) -> usize {
    let Some(first) = keys.next() else { return 0 };
    keys.fold(first.len(), |shared, key| common_prefix(&first[..shared], key))
}

/// Sorts items by their keys. The first `shared` bytes of all keys are the same. To be fast, this
/// compares the next eight bytes as numbers, and compares the whole keys only if these are equal.
fn sorted<'k, T: Copy>(
    (items, count): (impl Iterator<Item = T>, usize),
    shared: usize,
    key: impl Fn(T) -> &'k [u8],
) -> Vec<(u64, T)> {
    let mut sorted = Vec::with_capacity(count);
    sorted.extend(items.map(|item| (head(&key(item)[shared..]), item)));
    sorted.sort_unstable_by(|(a_head, a), (b_head, b)| {
        a_head.cmp(b_head).then_with(|| key(*a)[shared..].cmp(&key(*b)[shared..]))
    });
    sorted
}

/// The positions of all keys, in the order of the keys.
pub(crate) fn sorted_places<S: Deref<Target = Shard>>(shards: &[S]) -> impl Iterator<Item = Place> {
    // With the index of a key instead of its address, the list takes a third less memory.
    let numbered = || {
        let lengths = shards.iter().map(|shard| shard.keys().len() as u32);
        (0..).zip(lengths).flat_map(|(shard, keys)| (0..keys).map(move |at| (shard, at)))
    };
    let place = |(shard, at): (u8, u32)| (shard, shards[usize::from(shard)].keys()[at as usize]);
    let key = |number: (u8, u32)| shards[usize::from(number.0)].key(place(number).1);
    let shared = shared_bytes(numbered().map(key));
    let count = shards.iter().map(|shard| shard.keys().len()).sum();
    sorted((numbered(), count), shared, key).into_iter().map(move |(_, number)| place(number))
}
