//! Which version of a key this replica held when a write was sent.
//!
//! A coordinator that uses `lww` repeats a write with a higher timestamp if too few owners take it,
//! because they have a newer version. That is right if the newer version was there before the write
//! began: then clocks differ, and the write would be lost. If the newer version came later, both
//! are concurrent. Somebody may already have seen this write and replaced it, so it must not come
//! back.

use quorate_strategies::KeyHash;
use quorate_strategies::conflict::{Record, Resolver};
use std::collections::VecDeque;
use std::hash::BuildHasher;

/// So many arrivals are remembered. A version that was forgotten counts as an old one.
const MOST: usize = 1 << 16;

/// The timestamp and the hash of a version.
#[derive(Clone, Copy)]
pub struct VersionId(u64, u64);

impl VersionId {
    pub fn of(resolver: &dyn Resolver, record: &Record) -> Option<VersionId> {
        let version = record.first()?.version;
        Some(VersionId(resolver.latest(version), KeyHash::seeded(0).hash_one(version)))
    }
}

struct Arrival {
    /// On the monotonic clock.
    at_us: u64,
    /// The hash of the key.
    key: u64,
    replaced: Option<VersionId>,
}

/// Oldest first. Every write adds one, but few look for one, so this is a log and no map.
pub struct Arrivals(VecDeque<Arrival>, KeyHash);

impl Arrivals {
    /// With a seed that clients know, they could make one key pass for another.
    pub fn new(seed: u64) -> Arrivals {
        Arrivals(VecDeque::new(), KeyHash::seeded(seed))
    }

    pub fn note(&mut self, key: &[u8], at_us: u64, replaced: Option<VersionId>) {
        if self.0.len() == MOST {
            self.0.pop_front();
        }
        self.0.push_back(Arrival { at_us, key: self.1.hash_one(key), replaced });
    }

    /// Whether all that is newer than `written` has come after it was sent.
    pub fn are_concurrent(&self, key: &[u8], sent_us: u64, written: Option<VersionId>) -> bool {
        let key = self.1.hash_one(key);
        let later = self.0.iter().rev().take_while(|it| it.at_us > sent_us);
        later.filter(|it| it.key == key).last().is_some_and(|first| {
            first.replaced.zip(written).is_none_or(|(held, new)| held.0 < new.0 || held.1 == new.1)
        })
    }
}
