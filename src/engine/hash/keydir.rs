//! The index in memory. It has the position of the newest value of each key. Bitcask calls it the
//! keydir.

use super::file::{DataFile, Location};
use crate::entry::Kind;
use bytes::Bytes;
use quorate_strategies::KeyHash;
use std::collections::{BTreeSet, HashMap};
use std::ops::Bound;
use std::sync::Arc;

/// The memory for each key in the hash table, without the key itself.
const SLOT_BYTES: u64 = 33;
/// The memory for each key in the ordered set, without the key itself.
const ORDERED_BYTES: u64 = 16;

/// The index. A commit holds its lock until the whole batch is applied, so readers never see a part
/// of a batch.
#[derive(Default)]
pub struct KeyDir {
    locations: HashMap<Box<[u8]>, Location, KeyHash>,
    /// All keys, sorted. None until the first scan.
    ordered: Option<BTreeSet<Box<[u8]>>>,
    files: HashMap<u32, OpenFile>,
    key_bytes: u64,
    /// The size of the entries that were replaced or removed since the store last set this to 0.
    pub dead_bytes: u64,
}

pub struct OpenFile {
    pub file: Arc<DataFile>,
    /// The size of the entries that the index points to.
    pub live_bytes: u64,
    pub tombstone_bytes: u64,
    pub has_hint: bool,
    /// Whether the file is damaged. Then it is not merged, and gets no hint file.
    pub is_damaged: bool,
}

/// The position of a value. It can be read after the lock is released.
pub type Found = (Arc<DataFile>, Location);

impl KeyDir {
    pub fn add_file(&mut self, file: Arc<DataFile>) {
        let (live_bytes, tombstone_bytes, has_hint, is_damaged) = (0, 0, false, false);
        let number = file.number;
        let file = OpenFile { file, live_bytes, tombstone_bytes, has_hint, is_damaged };
        self.files.insert(number, file);
    }

    pub fn remove_file(&mut self, number: u32) -> Option<OpenFile> {
        self.files.remove(&number)
    }

    pub fn file(&self, number: u32) -> Option<&OpenFile> {
        self.files.get(&number)
    }

    pub fn update_file(&mut self, number: u32, change: impl FnOnce(&mut OpenFile)) {
        self.files.get_mut(&number).map(change);
    }

    pub fn location(&self, key: &[u8]) -> Option<Location> {
        self.locations.get(key).copied()
    }

    pub fn get(&self, key: &[u8]) -> Option<Found> {
        let location = self.location(key)?;
        Some((Arc::clone(&self.files.get(&location.file)?.file), location))
    }

    /// Updates the index with an entry of a file.
    pub fn apply(&mut self, key: &[u8], kind: Kind, location: Location) {
        match kind {
            Kind::Tombstone => {
                self.add_tombstone(location);
                self.remove(key);
            }
            _ => self.put(key, location),
        }
    }

    pub fn add_tombstone(&mut self, location: Location) {
        self.update_file(location.file, |file| file.tombstone_bytes += u64::from(location.bytes));
    }

    pub fn put(&mut self, key: &[u8], location: Location) {
        self.update_file(location.file, |file| file.live_bytes += u64::from(location.bytes));
        if let Some(held) = self.locations.get_mut(key) {
            let old = std::mem::replace(held, location);
            return self.mark_dead(old);
        }
        self.key_bytes += key.len() as u64;
        self.locations.insert(key.into(), location);
        if let Some(ordered) = &mut self.ordered {
            ordered.insert(key.into());
        }
    }

    pub fn remove(&mut self, key: &[u8]) {
        let Some(old) = self.locations.remove(key) else { return };
        self.mark_dead(old);
        self.key_bytes -= key.len() as u64;
        if let Some(ordered) = &mut self.ordered {
            ordered.remove(key);
        }
    }

    fn mark_dead(&mut self, old: Location) {
        self.dead_bytes += u64::from(old.bytes);
        self.update_file(old.file, |file| file.live_bytes -= u64::from(old.bytes));
    }

    pub fn is_ordered(&self) -> bool {
        self.ordered.is_some()
    }

    /// Sorts all keys. From then on, `ordered` is updated with each change.
    pub fn order(&mut self) {
        self.ordered.get_or_insert_with(|| self.locations.keys().cloned().collect());
    }

    /// Returns at most `limit` keys between two bounds, in their order. Call `order` before.
    pub fn range(&self, from: Bound<&[u8]>, to: Bound<&[u8]>, limit: usize) -> Vec<(Bytes, Found)> {
        let keys = self.ordered.iter().flat_map(|keys| keys.range::<[u8], _>((from, to)));
        let found = keys.filter_map(|key| Some((Bytes::copy_from_slice(key), self.get(key)?)));
        found.take(limit).collect()
    }

    /// The memory of the index, without the free space in the hash table.
    pub fn memory_bytes(&self) -> u64 {
        let slots = |keys: usize, bytes: u64| keys as u64 * bytes;
        let ordered = self.ordered.as_ref();
        let ordered = ordered.map_or(0, |keys| self.key_bytes + slots(keys.len(), ORDERED_BYTES));
        self.key_bytes + slots(self.locations.len(), SLOT_BYTES) + ordered
    }
}
