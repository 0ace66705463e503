//! Strips the expired values from this replica's records, so that only their versions wait for
//! `collection.rs`.
//!
//! Each replica does that by itself, once the time has [passed](crate::time::passed_time) on all
//! clocks. It needs no other owner: a stripped record wins over the whole one wherever they meet,
//! and shows no value on any clock. All owners strip the same values in the same second, so their
//! records hardly ever differ.

use super::expiry_index;
use crate::cluster::storage;
use crate::context::StepContext;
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
pub(crate) struct Stripping {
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

/// A record without what has expired before `passed_s`. None: that changes nothing.
pub(crate) fn stripped(
    ctx: &mut StepContext,
    held: Option<&Record>,
    place: &Bytes,
    (entry_s, passed_s): (u64, u64),
) -> Option<Record> {
    // Its keyspace may have gone during the load.
    let held = held.filter(|_| !ctx.keyspaces.is_void(&storage::client_key(place)));
    let protocol = ctx.keyspaces.protocol_at(place);
    let stripped = held.and_then(|it| protocol.stripped(it, (passed_s * 1_000).saturating_sub(1)));
    if stripped.is_none() || held.and_then(expiry_index::due_s) != Some(entry_s) {
        ctx.out.push(expiry_index::removal(entry_s, place));
    }
    let record = stripped?;
    ctx.jobs.cost(jobs::Job::Expiry).written.add(1, place.len() + record.bytes().len());
    Some(record)
}

/// What the replica must do for a pass.
pub(crate) enum Step {
    /// Scan the index between these storage keys.
    Read {
        after: Bytes,
        until: Bytes,
    },
    Strip {
        place: Bytes,
        entry_s: u64,
        passed_s: u64,
    },
    Nothing,
}

impl Stripping {
    /// Whether a pass should begin, if this node's wall clock is right.
    pub fn is_due(&self, now: crate::Now) -> bool {
        let Stripping { next_s, skipped, pass, .. } = self;
        let returns = skipped.is_some_and(|(_, at_us)| at_us <= now.mono_us);
        pass.is_none() && (*next_s <= now.wall_us / 1_000_000 || returns)
    }

    /// Begins a pass through the entries whose time has passed.
    pub fn begin(&mut self, ctx: &StepContext) {
        let passed_s = ctx.passed_s;
        if let Some((at_s, _)) = self.skipped.take_if(|it| it.1 <= ctx.now.mono_us) {
            self.expect(at_s);
        }
        if self.next_s <= passed_s {
            let doublings = self.idle_passes.map_or(MOST_DOUBLINGS, |it| it.min(MOST_DOUBLINGS));
            let until_s = passed_s + (AHEAD_S << doublings);
            let after = Some(storage::expiry_key(self.next_s, b""));
            let (is_reading, waiting) = Default::default();
            self.pass = Some(Pass { passed_s, until_s, after, is_reading, waiting });
            (self.next_s, self.idle_passes) = (until_s, self.idle_passes.map(|it| it + 1));
        }
    }

    /// The next step of the pass, if the budget allows one. `must_load` tells whether a record has
    /// to come from the disk.
    pub fn next(
        &mut self,
        ctx: &mut StepContext,
        must_load: impl FnOnce(&Bytes) -> bool,
    ) -> Option<Step> {
        let may_go_on = self.loading_bytes < AT_ONCE_BYTES && ctx.jobs.allows(ctx.now.mono_us);
        let pass = self.pass.as_mut().filter(|it| may_go_on && !it.is_reading)?;
        Some(if let Some(entry) = pass.waiting.pop_front() {
            let passed_s = pass.passed_s;
            self.take_entry(ctx, entry, passed_s, must_load)
        } else if let Some(after) = pass.after.clone() {
            pass.is_reading = true;
            Step::Read { after, until: storage::expiry_key(pass.until_s, b"") }
        } else {
            self.pass = None;
            Step::Nothing
        })
    }

    /// A page of the index was read. False: the pass has ended.
    pub fn found(
        &mut self,
        ctx: &mut StepContext,
        page: Result<Vec<(Bytes, Bytes)>, String>,
    ) -> bool {
        ctx.jobs.read(jobs::Job::Expiry, ctx.now.mono_us, &page);
        let Some(mut pass) = self.pass.take() else { return false };
        let Ok(mut page) = page else {
            self.skip(pass.after.map_or(0, |it| storage::expiry_s(&it)), ctx.now.mono_us);
            return false;
        };
        if !page.is_empty() {
            self.idle_passes = Some(0);
        }
        let later =
            page.split_off(page.partition_point(|it| storage::expiry_s(&it.0) <= pass.passed_s));
        later.first().into_iter().for_each(|it| self.expect(storage::expiry_s(&it.0)));
        pass.after = page.last().filter(|_| later.is_empty()).map(|it| it.0.clone());
        (pass.is_reading, pass.waiting) = (false, page.into());
        self.pass = Some(pass);
        true
    }

    fn take_entry(
        &mut self,
        ctx: &mut StepContext,
        entry: (Bytes, Bytes),
        passed_s: u64,
        must_load: impl FnOnce(&Bytes) -> bool,
    ) -> Step {
        let (entry_s, place) = (storage::expiry_s(&entry.0), storage::expiring_record(&entry.0));
        let (key, bytes) = (storage::client_key(&place), expiry_index::record_bytes(&entry.1));
        if !ctx.routing.stores(ctx.settings.id, &key) {
            ctx.out.push(expiry_index::removal(entry_s, &place));
            return Step::Nothing;
        }
        // Jobs that take no latch may be removing the record.
        let is_held_up = ctx.keyspaces.is_void(&key)
            || ctx.bootstrap.is_some_and(|it| it.lacks(ctx.routing, &key));
        if is_held_up || self.loading.contains_key(&place) {
            self.skip(entry_s, ctx.now.mono_us);
            return Step::Nothing;
        }
        ctx.jobs.pay(ctx.now.mono_us, 1, bytes);
        if must_load(&place) {
            self.loading.insert(place.clone(), (entry_s, bytes));
            self.loading_bytes += bytes;
        }
        Step::Strip { place, entry_s, passed_s }
    }

    /// A record has come from the disk. False: the pass has not waited for it.
    pub fn loaded(&mut self, now_us: u64, place: &Bytes, is_unreadable: bool) -> bool {
        let Some((entry_s, bytes)) = self.loading.remove(place) else { return false };
        self.loading_bytes -= bytes;
        if is_unreadable {
            self.skip(entry_s, now_us);
        }
        true
    }
}
