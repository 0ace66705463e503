//! When this replica got the version that it holds of a key.
//!
//! A coordinator that uses `lww` repeats a write with a higher timestamp if too few owners take it,
//! because they have a newer version. That is right if the newer version was there before the write
//! began: then clocks differ, and the write would be lost. If the newer version came later, both
//! are concurrent. Somebody may already have seen this write and replaced it, so it must not come
//! back.

use bytes::Bytes;
use quorate_strategies::KeyHash;
use std::collections::VecDeque;
use std::hash::BuildHasher;

/// So many arrivals are remembered. A version that was forgotten counts as an old one.
const MOST: usize = 1 << 16;

/// The time on the monotonic clock and the hash of the key, oldest first. Every write adds one, but
/// few look for one, so this is a log and no map.
#[derive(Default)]
pub struct Arrivals(VecDeque<(u64, u64)>);

impl Arrivals {
    pub fn note(&mut self, key: &Bytes, now_us: u64) {
        if self.0.len() == MOST {
            self.0.pop_front();
        }
        self.0.push_back((now_us, hash(key)));
    }

    /// Whether the version that is held of a key came after this time.
    pub fn is_after(&self, key: &Bytes, at_us: u64) -> bool {
        let hash = hash(key);
        let mut later = self.0.iter().rev().take_while(|(arrived_us, _)| *arrived_us > at_us);
        later.any(|(_, other)| *other == hash)
    }
}

fn hash(key: &Bytes) -> u64 {
    KeyHash::seeded(0).hash_one(key)
}
