//! Since when this node has known the versions that its Redis clients have read and written.
//!
//! A version never returns once it is replaced. So if it was known before a read began, and the
//! read finds it, then the key had it at the read's beginning. That lets concurrent reads show that
//! they have seen one state, without a clock. To forget a version only costs another read.

use quorate_strategies::KeyHash;
use quorate_strategies::conflict::Answer;
use std::collections::HashMap;
use std::hash::BuildHasher;

/// At least so many versions are remembered. They fill a table of 4 MiB, and there are two.
const REMEMBERED: usize = 7 << 15;

/// A point in time, as the number of versions that were noted until then.
pub type Moment = u64;

#[derive(Default)]
pub struct Versions {
    /// By the hash of key and version.
    newer: HashMap<u64, Moment, KeyHash>,
    older: HashMap<u64, Moment, KeyHash>,
    now: Moment,
}

impl Versions {
    pub fn now(&self) -> Moment {
        self.now
    }

    /// Takes a version that has taken effect, and returns since when that is known. An expired
    /// value keeps its version. A key without one has been absent for longer than a request takes.
    pub fn note(&mut self, key: &[u8], version: &[u8], has_value: bool) -> Moment {
        if version.is_empty() && !has_value {
            return 0;
        }
        if self.newer.len() >= REMEMBERED {
            std::mem::swap(&mut self.newer, &mut self.older);
            self.newer.clear();
        }
        let hash = KeyHash::of_process().hash_one((has_value, key, version));
        *self.newer.entry(hash).or_insert_with(|| {
            self.older.get(&hash).copied().unwrap_or_else(|| {
                self.now += 1;
                self.now
            })
        })
    }

    pub fn note_read(&mut self, key: &[u8], answer: &Answer) -> Moment {
        self.note(key, &answer.context, !answer.values.is_empty())
    }
}
