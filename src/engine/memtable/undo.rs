//! Before-images: what entries were when the scans began that are still open.
//!
//! ```text
//!   scan 7 begins ─► put k=b ─► put k=c ─► scan 8 begins ─► put k=d
//!                    keeps 7: a                             keeps 8: c
//!
//!   k is a to scan 7, c to scan 8, and d to everybody else
//! ```
//!
//! A memtable has one entry for each key, and a new write overwrites it. While a scan is in
//! progress, a write first copies the old entry to this list. The scan reads the copy instead of
//! the new entry. A database that updates data in place uses an undo log in the same way.

use super::KeyHash;
use crate::entry::Found;
use parking_lot::{Mutex, RwLock, RwLockReadGuard};
use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Up to this number of copies, they are all kept until no scan is in progress.
const FEW: usize = 64;

/// The scans of a memtable. They are numbered from 1 on.
#[derive(Default)]
pub struct Scans {
    /// The number of the latest scan. A write holds the read lock while it applies a batch. A new
    /// scan takes the write lock, so it sees each batch completely or not at all.
    latest: RwLock<u64>,
    /// The scans in progress, in ascending order.
    open: Mutex<Vec<u64>>,
    /// The oldest scan in progress, or 0.
    oldest: AtomicU64,
}

/// The scans in progress while a batch is applied.
#[derive(Clone, Copy)]
pub struct OpenScans {
    /// The oldest of them, or 0 if there is none.
    oldest: u64,
    latest: u64,
}

impl Scans {
    /// Begins a scan, and returns its number. Waits for batches that are being applied.
    pub fn begin(&self) -> u64 {
        let mut latest = self.latest.write();
        *latest += 1;
        self.update(|open| open.push(*latest));
        *latest
    }

    pub fn end(&self, scan: u64) {
        self.update(|open| open.retain(|other| *other != scan));
    }

    fn update(&self, change: impl FnOnce(&mut Vec<u64>)) {
        let mut open = self.open.lock();
        change(&mut open);
        self.oldest.store(open.first().copied().unwrap_or_default(), Relaxed);
    }

    /// Must be called before a batch is applied. No scan begins until the guard is dropped.
    pub(crate) fn hold_off(&self) -> (RwLockReadGuard<'_, u64>, OpenScans) {
        let latest = self.latest.read();
        let scans = OpenScans { oldest: self.oldest.load(Relaxed), latest: *latest };
        (latest, scans)
    }
}

impl OpenScans {
    pub fn any(self) -> bool {
        self.oldest > 0
    }
}

/// A copy of an entry that was replaced, and the latest scan at that time. The copy is None if the
/// key was new.
type Image = (u64, Option<Found>);

/// The copies of a shard.
#[derive(Default)]
pub struct Undo {
    by_key: HashMap<Vec<u8>, Vec<Image>, KeyHash>,
    images: usize,
    /// When there are this many copies, those that no scan needs are dropped.
    most: usize,
}

impl Undo {
    /// Copies the old entry of a key before it changes. If a key changes several times between the
    /// starts of two scans, only the first copy is needed.
    pub fn keep(&mut self, scans: OpenScans, key: &[u8], old: Option<Found>) {
        if self.images >= self.most {
            self.trim(scans.oldest);
        }
        let images = match self.by_key.get_mut(key) {
            Some(images) => images,
            None => self.by_key.entry(key.to_vec()).or_default(),
        };
        if images.last().is_none_or(|(latest, _)| *latest < scans.latest) {
            images.push((scans.latest, old));
            self.images += 1;
        }
    }

    fn trim(&mut self, oldest: u64) {
        self.by_key.retain(|_, images| {
            images.retain(|(latest, _)| *latest >= oldest);
            !images.is_empty()
        });
        self.images = self.by_key.values().map(Vec::len).sum();
        self.most = (2 * self.images).max(FEW);
    }

    /// Drops all copies. No scan may be in progress.
    pub fn clear(&mut self) {
        if self.images > 0 {
            *self = Undo::default();
        }
    }

    /// The entry of a key at the start of a scan. Returns None if it has not changed since.
    pub fn before(&self, scan: u64, key: &[u8]) -> Option<&Option<Found>> {
        let images = self.by_key.get(key)?;
        let first = images.partition_point(|(latest, _)| *latest < scan);
        images.get(first).map(|(_, old)| old)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::entry::Kind;

    fn entry(value: u64) -> Option<Found> {
        let value = value.to_string().into();
        Some(Found { kind: Kind::Value, expires_s: 0, value })
    }

    #[test]
    fn images_last_as_long_as_a_scan_needs_them() {
        let (scans, mut undo) = (Scans::default(), Undo::default());
        let first = scans.begin();
        for round in 0..10_000 {
            let scan = scans.begin();
            undo.keep(scans.hold_off().1, b"hot", entry(round));
            undo.keep(scans.hold_off().1, b"hot", entry(u64::MAX));
            assert_eq!(undo.before(scan, b"hot"), Some(&entry(round)));
            assert_eq!(undo.before(scan + 1, b"hot"), None, "it has not changed since");
            scans.end(scan);
            if round == 1_000 {
                assert_eq!(undo.before(first, b"hot"), Some(&entry(0)));
                scans.end(first);
            }
        }
        assert!(undo.images <= FEW, "{} images", undo.images);
        assert!(!scans.hold_off().1.any());
    }
}
