//! Decides when the commands of one connection may start, and returns them in their order.

use quorate_strategies::KeyHash;
use smallvec::SmallVec;
use std::collections::{HashMap, VecDeque};
use std::hash::BuildHasher;

/// An idle pipeline keeps room for this many commands.
const KEPT: usize = 4;

pub struct Pipeline<T> {
    entries: VecDeque<Entry<T>>,
    /// The number of the first entry. Commands are numbered in order of arrival.
    first: u64,
    /// The latest unfinished command on each key hash. A collision only costs concurrency.
    latest: HashMap<u64, u64, KeyHash>,
    ready: VecDeque<u64>,
    /// The last entry, if it runs alone.
    barrier: Option<u64>,
}

struct Entry<T> {
    item: T,
    keys: SmallVec<[u64; 2]>,
    /// The commands that wait for this one, and the number that it waits for.
    followers: SmallVec<[u64; 2]>,
    blockers: usize,
    is_finished: bool,
}

impl<T> Default for Pipeline<T> {
    fn default() -> Self {
        let (entries, first, latest, ready, barrier) = Default::default();
        Pipeline { entries, first, latest, ready, barrier }
    }
}

/// What a command waits for.
pub enum Order {
    /// Earlier commands on these key hashes.
    Keys(SmallVec<[u64; 2]>),
    /// All earlier commands. Nothing may be pushed until it has been popped.
    Alone,
}

impl Order {
    pub fn of_keys(keys: impl Iterator<Item = impl AsRef<[u8]>>) -> Order {
        Order::Keys(keys.map(|key| KeyHash::of_process().hash_one(key.as_ref())).collect())
    }
}

impl<T> Pipeline<T> {
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub fn has_barrier(&self) -> bool {
        self.barrier.is_some()
    }

    pub fn push(&mut self, item: T, order: Order) {
        debug_assert!(!self.has_barrier());
        let number = self.first + self.entries.len() as u64;
        let (keys, mut blockers) = match order {
            Order::Keys(keys) => (keys, 0),
            Order::Alone => {
                self.barrier = Some(number);
                (SmallVec::new(), self.entries.len())
            }
        };
        for key in &keys {
            if let Some(earlier) = self.latest.insert(*key, number).filter(|it| *it != number) {
                self.entry(earlier).followers.push(number);
                blockers += 1;
            }
        }
        if blockers == 0 {
            self.ready.push_back(number);
        }
        let followers = SmallVec::new();
        self.entries.push_back(Entry { item, keys, followers, blockers, is_finished: false });
    }

    /// The number of a command that must be started now.
    pub fn next_ready(&mut self) -> Option<u64> {
        self.ready.pop_front()
    }

    pub fn item(&mut self, number: u64) -> &mut T {
        &mut self.entry(number).item
    }

    /// The command that waits for this one and for no other.
    pub fn successor(&mut self, number: u64) -> Option<u64> {
        let next = *self.entry(number).followers.first()?;
        (self.entry(next).blockers == 1).then_some(next)
    }

    pub fn finish(&mut self, number: u64) {
        let entry = self.entry(number);
        entry.is_finished = true;
        let followers = std::mem::take(&mut entry.followers);
        for key in std::mem::take(&mut entry.keys) {
            if self.latest.get(&key) == Some(&number) {
                self.latest.remove(&key);
            }
        }
        followers.into_iter().for_each(|follower| self.unblock(follower));
    }

    /// The oldest command, if it has finished.
    pub fn pop(&mut self) -> Option<T> {
        let entry = self.entries.pop_front_if(|it| it.is_finished)?;
        self.first += 1;
        if self.entries.is_empty() {
            self.barrier = None;
            self.entries.shrink_to(KEPT);
            self.latest.shrink_to(KEPT);
        } else if let Some(barrier) = self.barrier {
            self.unblock(barrier);
        }
        Some(entry.item)
    }

    /// Its size in memory, without what the items point to.
    pub fn bytes(&self) -> usize {
        self.entries.capacity() * size_of::<Entry<T>>()
            + self.latest.capacity() * size_of::<(u64, u64)>()
    }

    fn unblock(&mut self, number: u64) {
        let entry = self.entry(number);
        entry.blockers -= 1;
        if entry.blockers == 0 {
            self.ready.push_back(number);
        }
    }

    fn entry(&mut self, number: u64) -> &mut Entry<T> {
        &mut self.entries[(number - self.first) as usize]
    }
}
