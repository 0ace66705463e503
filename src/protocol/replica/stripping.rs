//! Strips the expired values from this replica's records, so that only their versions wait for
//! `coordinator/collection.rs`.
//!
//! Each replica does that by itself, once the time has [passed](crate::passed_time) on all clocks.
//! It needs no other owner: a stripped record wins over the whole one wherever they meet, and shows
//! no value on any clock. All owners strip the same values in the same second, so their records
//! hardly ever differ.

use super::latch::{Job, Latch, Work};
use super::{Load, Replica};
use crate::step_context::StepContext;
use crate::{Effect, Space, expiry_index, storage};
use bytes::Bytes;
use quorate_api::jobs;
use quorate_strategies::conflict::Record;
use std::collections::{BTreeMap, VecDeque};

/// The size of the records that are loaded at the same time.
const AT_ONCE_BYTES: usize = 4 << 20;
/// After so long, the entries are read again that a pass had to skip.
const AGAIN_US: u64 = 10_000_000;
/// A pass looks so far beyond its time for the next entry, and further each time it finds none.
/// Without a limit, it would step over the removed entries of all overwritten values.
const AHEAD_S: u64 = 16;
const MOST_DOUBLINGS: u32 = 12;

#[derive(Default)]
pub(super) struct Stripping {
    /// No entry is earlier, apart from those of the pass and the skipped ones.
    next_s: u64,
    /// The earliest entry that was skipped, and when to return to it.
    skipped: Option<(u64, u64)>,
    /// How many passes in a row have found no entry. None: all so far. Then a pass looks as far as
    /// it can, because each makes the engine sort its memtable, and many nodes never see a TTL.
    idle_passes: Option<u32>,
    pass: Option<Pass>,
    /// The records that are being loaded, each with the time of its entry and its size.
    loading: BTreeMap<Bytes, (u64, usize)>,
    loading_bytes: usize,
}

struct Pass {
    passed_s: u64,
    until_s: u64,
    /// None: all entries that are due were read.
    after: Option<Bytes>,
    is_reading: bool,
    waiting: VecDeque<(Bytes, Bytes)>,
}

impl Stripping {
    /// An entry with this time is on the disk now.
    pub fn expect(&mut self, at_s: u64) {
        self.next_s = self.next_s.min(at_s);
    }

    fn skip(&mut self, at_s: u64, now_us: u64) {
        let (earliest_s, _) = self.skipped.get_or_insert((at_s, now_us + AGAIN_US));
        *earliest_s = at_s.min(*earliest_s);
    }
}

/// The record of a latch without what has expired before `passed_s`. None: that changes nothing.
pub(super) fn stripped(
    ctx: &mut StepContext,
    latch: &Latch,
    place: &Bytes,
    (entry_s, passed_s): (u64, u64),
) -> Option<Record> {
    // Its keyspace may have gone during the load.
    let held =
        latch.record.as_ref().filter(|_| !ctx.keyspaces.is_void(&storage::client_key(place)));
    let protocol = ctx.keyspaces.protocol_at(place);
    let stripped = held.and_then(|it| protocol.stripped(it, (passed_s * 1_000).saturating_sub(1)));
    if stripped.is_none() || held.and_then(expiry_index::due_s) != Some(entry_s) {
        ctx.out.push(expiry_index::removal(entry_s, place));
    }
    let record = stripped?;
    ctx.jobs.cost(jobs::Job::Expiry).written.add(1, place.len() + record.bytes().len());
    Some(record)
}

impl Replica {
    /// Whether a pass should begin, if this node's wall clock is right.
    pub fn has_expired_values(&self, now: crate::Now) -> bool {
        let Stripping { next_s, skipped, pass, .. } = &self.stripping;
        let returns = skipped.is_some_and(|(_, at_us)| at_us <= now.mono_us);
        pass.is_none() && (*next_s <= now.wall_us / 1_000_000 || returns)
    }

    /// Begins a pass through the entries whose time has passed.
    pub fn strip(&mut self, ctx: &StepContext) {
        let (own, passed_s) = (&mut self.stripping, ctx.passed_s);
        if let Some((at_s, _)) = own.skipped.take_if(|it| it.1 <= ctx.now.mono_us) {
            own.expect(at_s);
        }
        if own.next_s <= passed_s {
            let doublings = own.idle_passes.map_or(MOST_DOUBLINGS, |it| it.min(MOST_DOUBLINGS));
            let until_s = passed_s + (AHEAD_S << doublings);
            let after = Some(storage::expiry_key(own.next_s, b""));
            let (is_reading, waiting) = Default::default();
            own.pass = Some(Pass { passed_s, until_s, after, is_reading, waiting });
            (own.next_s, own.idle_passes) = (until_s, own.idle_passes.map(|it| it + 1));
        }
    }

    /// Takes the next entries of the pass, as far as there is room and the budget allows.
    pub(super) fn go_on_stripping(&mut self, ctx: &mut StepContext) {
        // The other places are for clients.
        while self.open_operations() < self.limit.div_ceil(2)
            && self.stripping.loading_bytes < AT_ONCE_BYTES
            && self.space < Space::Exhausted
            && !self.read_only
            && ctx.jobs.allows(ctx.now.mono_us)
            && let Some(pass) = self.stripping.pass.as_mut().filter(|it| !it.is_reading)
        {
            if let Some(entry) = pass.waiting.pop_front() {
                let passed_s = pass.passed_s;
                self.strip_record(ctx, entry, passed_s);
            } else if let Some(after) = pass.after.clone() {
                pass.is_reading = true;
                let (until, (limit, bytes)) =
                    (storage::expiry_key(pass.until_s, b""), ctx.jobs.page());
                let ticket = self.loads.insert(Load::Expiries);
                ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
            } else {
                self.stripping.pass = None;
            }
        }
    }

    pub(super) fn found_expiries(
        &mut self,
        ctx: &mut StepContext,
        page: Result<Vec<(Bytes, Bytes)>, String>,
    ) {
        ctx.jobs.read(jobs::Job::Expiry, ctx.now.mono_us, &page);
        let own = &mut self.stripping;
        let Some(mut pass) = own.pass.take() else { return };
        let Ok(mut page) = page else {
            return own.skip(pass.after.map_or(0, |it| storage::expiry_s(&it)), ctx.now.mono_us);
        };
        if !page.is_empty() {
            own.idle_passes = Some(0);
        }
        let later =
            page.split_off(page.partition_point(|it| storage::expiry_s(&it.0) <= pass.passed_s));
        later.first().into_iter().for_each(|it| own.expect(storage::expiry_s(&it.0)));
        pass.after = page.last().filter(|_| later.is_empty()).map(|it| it.0.clone());
        (pass.is_reading, pass.waiting) = (false, page.into());
        own.pass = Some(pass);
        self.go_on_stripping(ctx);
    }

    fn strip_record(&mut self, ctx: &mut StepContext, entry: (Bytes, Bytes), passed_s: u64) {
        let (entry_s, place) = (storage::expiry_s(&entry.0), storage::expiring_record(&entry.0));
        let (key, bytes) = (storage::client_key(&place), expiry_index::record_bytes(&entry.1));
        let own = &mut self.stripping;
        if !ctx.routing.stores(ctx.settings.id, &key) {
            return ctx.out.push(expiry_index::removal(entry_s, &place));
        }
        // Jobs that take no latch may be removing the record.
        let is_held_up = ctx.keyspaces.is_void(&key)
            || ctx.bootstrap.is_some_and(|it| it.lacks(ctx.routing, &key));
        if is_held_up || own.loading.contains_key(&place) {
            return own.skip(entry_s, ctx.now.mono_us);
        }
        ctx.jobs.pay(ctx.now.mono_us, 1, bytes);
        if self.latches.get(&place).is_none_or(|it| it.loading) {
            own.loading.insert(place.clone(), (entry_s, bytes));
            own.loading_bytes += bytes;
        }
        let work = Work::new(ctx.settings.id, 0, Job::Strip { entry_s, passed_s });
        self.change(ctx, place, Work { is_streamed: true, ..work });
    }

    /// The changes that have waited for a record are made, unless it `is_unreadable`.
    pub(super) fn loaded_to_strip(
        &mut self,
        ctx: &mut StepContext,
        place: &Bytes,
        is_unreadable: bool,
    ) {
        let Some((entry_s, bytes)) = self.stripping.loading.remove(place) else { return };
        self.stripping.loading_bytes -= bytes;
        if is_unreadable {
            self.stripping.skip(entry_s, ctx.now.mono_us);
        }
        self.go_on_stripping(ctx);
    }
}
