//! Decides when the commands of one connection may start, and returns them in their order.

use quorate_strategies::KeyHash;
use smallvec::SmallVec;
use std::collections::{HashMap, VecDeque};
use std::hash::BuildHasher;

/// An idle pipeline keeps room for this many commands.
pub const KEPT: usize = 4;

pub struct Pipeline<T> {
    entries: VecDeque<Entry<T>>,
    /// The number of the first entry. Commands are numbered in order of arrival.
    first: u64,
    /// The latest unfinished command on each key hash. A collision only costs concurrency.
    latest: HashMap<u64, u64, KeyHash>,
    ready: VecDeque<u64>,
    /// The last entry, if it runs alone.
    barrier: Option<u64>,
    /// The commands that wait for their turn.
    queue: VecDeque<(u64, Place)>,
    /// How many have their turn, and the place of the first of them.
    in_turn: usize,
    place: Place,
}

struct Entry<T> {
    item: T,
    keys: SmallVec<[u64; 2]>,
    /// The commands that wait for this one, and the number that it waits for.
    followers: SmallVec<[u64; 2]>,
    blockers: usize,
    is_finished: bool,
    place: Option<Place>,
}

impl<T> Default for Pipeline<T> {
    fn default() -> Self {
        let (entries, first, latest, ready, barrier) = Default::default();
        let (queue, in_turn, place) = (VecDeque::new(), 0, Place::Exclusive);
        Pipeline { entries, first, latest, ready, barrier, queue, in_turn, place }
    }
}

/// What a command waits for.
pub enum Order {
    /// Earlier commands on these key hashes.
    Keys(SmallVec<[u64; 2]>),
    /// Earlier commands that take turns. They start in their order.
    InTurn(Place),
    /// All earlier commands. Nothing may be pushed until it has been popped.
    Alone,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// It has its turn together with its neighbours of this kind.
    Shared,
    Exclusive,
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
        let number = self.end();
        let place = if let Order::InTurn(place) = order { Some(place) } else { None };
        let (keys, mut blockers) = match order {
            Order::Keys(keys) => (keys, 0),
            Order::InTurn(place) => {
                self.queue.push_back((number, place));
                (SmallVec::new(), 1)
            }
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
        let (followers, is_finished) = (SmallVec::new(), false);
        self.entries.push_back(Entry { item, keys, followers, blockers, is_finished, place });
    }

    /// The number of the next command to be pushed.
    pub fn end(&self) -> u64 {
        self.first + self.entries.len() as u64
    }

    /// Whether a command may start that takes no turn.
    pub fn has_ready(&self) -> bool {
        !self.ready.is_empty()
    }

    /// The number of a command that must be started now.
    pub fn next_ready(&mut self) -> Option<u64> {
        self.ready.pop_front().or_else(|| {
            let is_shared = self.place == Place::Shared;
            let may_start =
                |it: &mut (u64, Place)| self.in_turn == 0 || is_shared && it.1 == Place::Shared;
            let (number, place) = self.queue.pop_front_if(may_start)?;
            (self.in_turn, self.place) = (self.in_turn + 1, place);
            Some(number)
        })
    }

    /// None: it takes no turn.
    pub fn place(&mut self, number: u64) -> Option<Place> {
        self.entry(number).place
    }

    pub fn item(&mut self, number: u64) -> &mut T {
        &mut self.entry(number).item
    }

    /// The command that may take effect right after this one, which has just started or was just
    /// returned, if it `fits`. It becomes ready once this one has finished.
    pub fn successor(&mut self, number: u64, fits: impl Fn(&T) -> bool) -> Option<u64> {
        if self.entry(number).place.is_none() {
            let next = *self.entry(number).followers.first()?;
            return (self.entry(next).blockers == 1 && fits(self.item(next))).then_some(next);
        }
        let (next, place) = *self.queue.front()?;
        if self.place == Place::Shared && place == Place::Exclusive || !fits(self.item(next)) {
            return None;
        }
        self.queue.pop_front();
        self.in_turn += 1;
        self.entry(number).followers.push(next);
        Some(next)
    }

    pub fn finish(&mut self, number: u64) {
        let entry = self.entry(number);
        entry.is_finished = true;
        let followers = std::mem::take(&mut entry.followers);
        let keys = std::mem::take(&mut entry.keys);
        self.in_turn -= usize::from(self.place(number).is_some());
        for key in keys {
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
            self.queue.shrink_to(KEPT);
        } else if let Some(barrier) = self.barrier {
            self.unblock(barrier);
        }
        Some(entry.item)
    }

    /// Its size in memory, without what the items point to.
    pub fn bytes(&self) -> usize {
        self.entries.capacity() * size_of::<Entry<T>>()
            + (self.latest.capacity() + self.queue.capacity()) * size_of::<(u64, u64)>()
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
