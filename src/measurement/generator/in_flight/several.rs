//! Reads of several keys at once, and of keys that were never written.
//!
//! Each key is a request of its own, and has its own row in the history. The read ends with the
//! last answer. It fails if one key fails, and a retry asks only for the keys that have failed.

use super::attempts::Habits;
use super::{InFlight, Pending, is_genuine};
use crate::generator::groups::FanOut;
use crate::generator::history::Asked;
use crate::generator::recorder::Outcome;
use crate::generator::shared_count::Tallies;
use crate::generator::source::Source;
use bytes::Bytes;
use quorate_api::{Failure, Operation as Ask, Reply};
use quorate_strategies::NodeId;
use quorate_workloads::{Kind, Operation};
use rand::RngExt;
use std::collections::BTreeSet;

/// Added to the number of a record, it gives one that no load or insert reaches, and that still
/// fits into a history.
const MISSING: u64 = 1 << 31;
/// After so many draws of keys that the read has already, it takes the next free record.
const DRAWS: usize = 16;

/// The keys of one read.
pub(super) struct Several {
    /// By the numbers of their records. None: it was read.
    keys: Vec<Option<(u64, Bytes)>>,
    /// Requests of the present attempt that have no reply yet.
    waiting: usize,
    failure: Option<Failure>,
    found: bool,
    genuine: bool,
}

impl Habits {
    /// Changes the key of a read, or adds further ones. None: it has a single key.
    pub(super) fn choose_keys(
        &self,
        read: &mut Operation,
        source: &mut Source,
        at_ns: u64,
    ) -> Option<Several> {
        let count = self.settings.keys_per_read.unwrap_or(1) as usize;
        let mut numbers = vec![read.number];
        let mut taken = BTreeSet::from_iter((count > 1).then_some(read.number));
        while numbers.len() < count {
            let records = source.records;
            let drawn = (0..DRAWS).map(|_| source.draw_record(at_ns));
            let mut all = drawn.chain((0..records).map(|it| (read.number + it) % records));
            let Some(number) = all.find(|it| taken.insert(*it)) else { break };
            numbers.push(number);
        }
        if let Some(share) = self.settings.missing_share {
            let random = &mut self.state.lock().random;
            numbers.iter_mut().filter(|_| random.random_bool(share)).for_each(|it| *it += MISSING);
        }
        if numbers[0] != read.number {
            (read.number, read.key) = (numbers[0], source.key(numbers[0]));
        }
        self.settings.keys_per_read.map(|_| {
            let keys = numbers.into_iter().map(|it| Some((it, source.key(it)))).collect();
            Several { keys, waiting: 0, failure: None, found: true, genuine: true }
        })
    }
}

impl Several {
    /// Begins an attempt. Returns each key that is still to be read, with its place.
    pub fn ask(&mut self) -> Vec<(u64, Bytes)> {
        let open = (0..).zip(&self.keys).filter_map(|(at, it)| Some((at, it.as_ref()?.1.clone())));
        let open = Vec::from_iter(open);
        self.waiting = open.len();
        open
    }
}

impl InFlight {
    /// The upper half of each tag is the place of its key, from 1.
    pub(super) fn read_several(&self, slot: u32, pending: Pending, keys: Vec<(u64, Bytes)>) {
        *self.slots[slot as usize].lock() = Some(pending);
        for (place, key) in keys {
            self.send((place + 1) << 32 | u64::from(slot), Kind::Read, key, Ask::Get, None);
        }
    }

    pub(super) fn complete_key(&self, tag: u64, node: NodeId, reply: Reply) {
        let (slot, place) = (tag as u32, (tag >> 32) as usize - 1);
        let mut held = self.slots[slot as usize].lock();
        // The slot is empty if the trial has ended meanwhile.
        let Some(Pending { progress: Some(progress), intended_ns, .. }) = &mut *held else {
            return;
        };
        let (Some(habits), Some(several)) = (&self.habits, &mut progress.several) else { return };
        several.waiting -= 1;
        let is_measured = self.is_measured(*intended_ns);
        if is_measured && progress.attempts == 1 {
            let us = (self.now_ns().saturating_sub(progress.asked_ns) / 1_000).max(1);
            let counts = &mut habits.state.lock().counts;
            counts.fan_out.get_or_insert_with(FanOut::default).record(us, several.waiting == 0);
        }
        if let Reply::Failed(failure) = reply {
            several.failure = Some(failure);
        } else if let Some((record, key)) = several.keys[place].take() {
            let span_ns = (progress.asked_ns, self.clock.ended_ns());
            self.take_key(
                several,
                (Asked { client: slot, record, span_ns }, &key),
                reply,
                is_measured,
            );
        }
        if several.waiting > 0 {
            return;
        }
        let (failure, Several { found, genuine, .. }) = (several.failure.take(), &*several);
        let acknowledged = Outcome::Acknowledged { found: *found, genuine: *genuine };
        let Some(pending) = held.take() else { return };
        drop(held);
        self.end_attempt(
            slot,
            pending,
            node,
            failure.as_ref().map_or(acknowledged, Outcome::Failed),
        );
    }

    fn take_key(
        &self,
        several: &mut Several,
        (asked, key): (Asked, &[u8]),
        mut reply: Reply,
        is_measured: bool,
    ) {
        self.tokens.remember(asked.record, &reply);
        if let (Reply::Read(answer), true) = (&reply, is_measured && self.behaviour.sizes_reads) {
            self.read_sizes.lock().record(answer);
        }
        if self.behaviour.keeps_tallies {
            Tallies::take_from(&mut reply);
        }
        let Reply::Read(answer) = &reply else { return };
        self.history.iter().for_each(|history| history.read(key, asked, answer));
        several.found &= !answer.values.is_empty();
        several.genuine &= answer.values.iter().all(|it| is_genuine(key, &it.payload.value));
    }
}
