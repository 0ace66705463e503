//! Removes tombstones and expired values once every owner of the key has them.
//!
//! ```text
//!   a replica saves a record without a value ─► notes it, and when its grace ends
//!   the grace has ended ─► the first owner reads the record from all owners: they are equal
//!   a second grace has ended ─► it reads again: nothing has changed ─► Collect to all owners
//! ```
//!
//! No request may take longer than a grace. So all requests have ended that began before the owners
//! were equal, and nothing is on its way any more that could bring an old value back. If an owner
//! misses the Collect, it keeps its tombstone. Then a read or anti-entropy gives it to the others
//! again, and it is collected later. Owners synchronise their disks before they answer these reads,
//! so no crash takes a tombstone from one that has confirmed it. A read that repairs an owner
//! confirms nothing. The second grace must pass on the monotonic clock, too, as deadlines do.
//!
//! **Pruning.** A long context is noted, too. After the first read all owners have its latest
//! timestamp, and create only later ones. The second read finds every earlier version that was
//! still on its way. Then all owners get a record whose context is pruned up to that timestamp.
//!
//! **Expiry in the engine.** A noted record is saved with a time of expiry, which its note repeats.
//! After a pass through all notes, nothing is left that expires before the earliest of them. Up to
//! then compactions may drop entries and whole tables. So the engine never goes by age alone.
//!
//! # Caveats
//!
//! * Nothing is removed while an owner is down, or while ranges move. With sloppy quorums every
//!   node is asked, since an old copy that it holds for an owner would bring the value back. So
//!   nothing is removed while any node is down.
//! * A node that knows its clock to be ahead removes nothing: live values look expired to it.
//! * Only the wall clock puts new versions above a removed tombstone. If all clocks go back by two
//!   graces, one that an owner has kept can replace a later write.
//! * Linearizable keys keep their tombstones, since these contain the promises of Paxos. An expired
//!   value becomes one when the first owner reads it, after one grace.
//! * A node checks at most [`AT_ONCE`] keys, or [`AT_ONCE_BYTES`], between two judgements of the
//!   failure detectors. Only a pass that is late goes as fast as the owners answer.

use super::gather::Gathered;
use super::pager::{Entries, Job, Pager};
use super::{Purpose, UNTRACKED};
use crate::notes::{Found, Note, ended_ms};
use crate::step_context::StepContext;
use crate::{Branch, Effect, storage, summary};
use bytes::Bytes;
use quorate_api::{KeyRequest, Message};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{LOGICAL_BITS, Record};
use std::collections::BTreeMap;

/// Keys that are read at the same time.
const AT_ONCE: usize = 512;
const AT_ONCE_BYTES: u64 = 4 << 20;
/// Notes that are looked at in one scan.
const NOTES: usize = 4_096;

#[derive(Default)]
pub(super) struct Collection {
    /// When the first pass began, since the clock was last known to be ahead.
    started_us: Option<u64>,
    /// When the next pass through all notes begins.
    next_us: u64,
    /// From then on this pass is late.
    late_us: u64,
    pager: Pager,
    /// No note of this pass expires by then, in seconds since 1970.
    expired_s: u64,
    /// The keys that are being read, with their notes, and whether owners had to be repaired.
    reading: BTreeMap<Bytes, (Note, bool)>,
}

impl Collection {
    /// Looks at the next notes.
    pub fn go_on(&mut self, ctx: &mut StepContext) {
        self.started_us.take_if(|_| ctx.is_ahead);
        let is_busy = self.pager.is_reading() || !self.reading.is_empty() || ctx.is_ahead;
        if is_busy || ctx.now.mono_us < self.next_us || ctx.settings.next.is_some() {
            return;
        }
        if !self.pager.has_begun() {
            self.late_us = ctx.now.mono_us + u64::from(ctx.settings.timing.grace_ms()) * 250;
            // Saves since the pass before expire later. So this pass may miss their notes.
            self.expired_s = *ctx.expiry_floor_s;
            *ctx.expiry_floor_s = self.expired_s.max(ctx.wall_ms() / 1_000);
        }
        self.pager.read(ctx, Job::Tombstones, storage::all_tombstones(), NOTES);
    }

    /// Goes on at once if this pass is late. Otherwise clients could delete faster than it removes.
    pub fn catch_up(&mut self, ctx: &mut StepContext) {
        if self.pager.has_begun() && ctx.now.mono_us > self.late_us {
            self.go_on(ctx);
        }
    }

    /// Some notes were read. Returns the keys that are to be read from all owners.
    pub fn found(&mut self, ctx: &mut StepContext, notes: Entries) -> Vec<Bytes> {
        let started_us = *self.started_us.get_or_insert(ctx.now.mono_us);
        if notes.as_ref().is_ok_and(Vec::is_empty) {
            ctx.out.push(Effect::Expire { up_to_s: self.expired_s });
        }
        let notes = self.pager.turn(notes);
        if notes.is_empty() {
            self.next_us = ctx.now.mono_us + u64::from(ctx.settings.timing.grace_ms()) * 250;
        }
        // Most places are for clients.
        let at_once = AT_ONCE.min(ctx.settings.limits.in_flight.div_ceil(4));
        let mut room_bytes = AT_ONCE_BYTES;
        for (place, note) in notes {
            let (record, mut note) = (storage::tombstone_record(&place), Note::decode(&note));
            let key = storage::client_key(&record);
            if note.is_of_a_fast_clock(ctx) {
                (note.due_ms, note.found) = (0, Found::Nothing);
                note.save(ctx, &record);
            }
            self.pager.after = Some(place);
            if ctx.protocol_of(&key).is_removable() {
                self.expired_s = self.expired_s.min(note.expires_s.saturating_sub(1));
            }
            let is_first = ctx.routing.owners(&key).first() == Some(&ctx.settings.id);
            if is_first && note.is_due(ctx, started_us) {
                room_bytes = room_bytes.saturating_sub(note.bytes);
                self.reading.insert(key, (note, false));
            }
            if self.reading.len() == at_once || room_bytes == 0 {
                break;
            }
        }
        self.reading.keys().cloned().collect()
    }

    /// A read has ended. Returns the next one for its key, if more members must be asked.
    pub fn read(
        &mut self,
        ctx: &mut StepContext,
        key: &Bytes,
        purpose: Purpose,
        result: Gathered,
        has_differed: bool,
    ) -> Option<Purpose> {
        let Purpose::Collect { epoch, .. } = purpose else { return None };
        if !ctx.protocol_of(key).is_removable() {
            self.reading.remove(key);
            self.catch_up(ctx);
            return None;
        }
        let found =
            result.as_ref().ok().map(Option::as_ref).filter(|_| epoch == ctx.routing.epoch());
        // A repair is not synchronised, and that owner may have shown an old value until now.
        if let Some((note, differed)) = self.reading.get_mut(key).filter(|_| has_differed) {
            *differed = true;
            if matches!(note.found, Found::Equal { .. }) {
                note.found = Found::Nothing;
                note.save(ctx, &ctx.routing.storage_key(key));
            }
        }
        if let Some(next) = found.and(purpose.next(ctx)) {
            return Some(next);
        }
        self.ended(ctx, key, found);
        self.catch_up(ctx);
        None
    }

    /// A key was read from all owners. `found` is None if some of them did not answer.
    fn ended(&mut self, ctx: &mut StepContext, key: &Bytes, found: Option<Option<&Record>>) {
        let Some((note, differed)) = self.reading.remove(key) else { return };
        let Some(record) = found.filter(|_| !ctx.is_ahead) else { return };
        let (place, epoch) = (ctx.routing.storage_key(key), ctx.routing.epoch());
        if let Some(record) = record.filter(|record| ctx.resolver_of(key).wants_pruning(record)) {
            return prune(ctx, key, record, note).save(ctx, &place);
        }
        let hash = record.map_or(0, |record| summary::hash(&place, record.bytes()));
        let Some(ended_ms) = record.and_then(|record| ended_ms(ctx, ctx.resolver_of(key), record))
        else {
            // The key has a value again, or nothing. Only the note must go.
            return collect(ctx, ctx.settings.id, key, hash);
        };
        let (now_ms, grace_ms) = (ctx.wall_ms(), u64::from(ctx.settings.timing.grace_ms()));
        let drift_ms = u64::from(ctx.settings.timing.max_clock_drift_ms);
        // Any new write must get a higher timestamp than the tombstone.
        let due_ms = ended_ms.saturating_add(grace_ms + drift_ms);
        let next = if due_ms > now_ms || differed {
            Note { due_ms, found: Found::Nothing, ..note }
        } else if note.found != (Found::Equal { epoch, hash }) {
            Note { due_ms: now_ms + grace_ms, found: Found::Equal { epoch, hash }, ..note }
        } else {
            ctx.reached(Branch::CollectedTombstone);
            ctx.owners(key).as_slice().iter().for_each(|owner| collect(ctx, *owner, key, hash));
            return;
        };
        next.save(ctx, &place);
    }
}

/// All owners have a record with a long context. Prunes it as far as the read before allows, and
/// returns the next note.
fn prune(ctx: &mut StepContext, key: &Bytes, record: &Record, note: Note) -> Note {
    if let Found::Reached { epoch, time } = note.found
        && epoch == ctx.routing.epoch()
    {
        ctx.reached(Branch::PrunedContext);
        let pruned = ctx.resolver_of(key).pruned(record, time);
        for owner in ctx.owners(key).as_slice() {
            let (request, record) = (untracked(ctx, key), pruned.clone());
            ctx.send(*owner, Message::Merge { request, record, replaces: None });
        }
    }
    // An owner that loses the record has only its clock to go by.
    let past_ms = ctx.wall_ms().saturating_sub(ctx.settings.timing.max_clock_drift_ms.into());
    let time = ctx.resolver_of(key).latest(record.context()).min((past_ms * 1_000) << LOGICAL_BITS);
    let found = Found::Reached { epoch: ctx.routing.epoch(), time };
    Note { due_ms: Note::after(ctx, 0, record).due_ms, found, ..note }
}

fn collect(ctx: &mut StepContext, owner: NodeId, key: &Bytes, hash: u64) {
    ctx.send(owner, Message::Collect { request: untracked(ctx, key), hash });
}

fn untracked(ctx: &StepContext, key: &Bytes) -> KeyRequest {
    let (deadline_us, epoch) = (ctx.attempt_ends_us(u64::MAX), ctx.routing.epoch());
    KeyRequest {
        id: UNTRACKED,
        key: key.clone(),
        epoch,
        deadline_us,
        stand_in: false,
        for_read: false,
        syncs: false,
    }
}
