//! Removes tombstones and expired records once every owner of the key has them. The replicas have
//! usually stripped the values of those long before.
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
//! A counter is folded in the same way, but in several steps, each of which two reads confirm.
//!
//! **Expiry in the engine.** A noted record is saved with a time of expiry, which its note repeats.
//! After a pass through all notes, nothing is left that expires before the earliest of them. Up to
//! then compactions may drop entries and whole tables. So the engine never goes by age alone.
//!
//! **Linearizable keys** go the same way, except that the reads compare accepted ballots and repair
//! nothing: owners that differ get hints. An expired value first becomes a tombstone by Paxos. The
//! [floor](crate::records::floor) keeps the promises. A failed proposal may leave a promise on any
//! one owner, so the other owners take over what the first one has left for long.
//!
//! # Caveats
//!
//! * Nothing is removed while an owner is down, or while ranges move. With sloppy quorums every
//!   node is asked, since an old copy that it holds for an owner would bring the value back. So
//!   nothing is removed while any node is down.
//! * A node that knows its clock to be ahead removes nothing: live values look expired to it.
//! * Only the wall clock puts new versions above a removed tombstone. If all clocks go back by two
//!   graces, one that an owner has kept can replace a later write, unless the key is linearizable.

mod owner;
mod pass;

pub(crate) use owner::release;
pub(crate) use pass::Collection;

use super::notes::{Found, Note, Times, ended_ms, register_ended_ms};
use crate::Branch;
use crate::context::StepContext;
use crate::context::UNTRACKED;
use crate::context::purpose::Purpose;
use crate::records::acceptor;
use bytes::Bytes;
use quorate_api::Failure;
use quorate_api::cluster::{FOLDING, MAINTENANCE};
use quorate_api::{KeyRequest, Message};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Folding, LOGICAL_BITS, Record};

impl Collection {
    /// A read has ended. Returns the next one for its key, if there must be another.
    pub fn read(
        &mut self,
        ctx: &mut StepContext,
        key: &Bytes,
        purpose: Purpose,
        result: Result<Option<Record>, Failure>,
        has_differed: bool,
    ) -> Option<Purpose> {
        let Purpose::Collect { epoch, .. } = purpose else {
            // The write of the tombstone has made a new note.
            return self.finish(key).and(None);
        };
        let found =
            result.as_ref().ok().map(Option::as_ref).filter(|_| epoch == ctx.routing.epoch());
        // A value may only seem expired.
        let is_doubtful = |ms| ctx.is_past(Some(ms)) && ms / 1_000 > ctx.passed_s;
        let found = found.filter(|it| !it.and_then(Record::ends_at_ms).is_some_and(is_doubtful));
        // A repair is not synchronised, and that owner may have shown an old value until now.
        if let Some((note, differed)) = self.reading_mut(key).filter(|_| has_differed) {
            *differed = true;
            if matches!(note.found, Found::Equal { .. }) {
                note.found = Found::Nothing;
                note.save(ctx, &ctx.routing.storage_key(key));
            }
        }
        let next = found.and_then(|record| match ctx.protocol_of(key).resolver() {
            Some(_) => purpose.next(ctx),
            None => {
                ctx.is_past(record.and_then(acceptor::expires_at_ms)).then_some(Purpose::Expire)
            }
        });
        if next.is_some() {
            return next;
        }
        let (note, differed) = self.finish(key)?;
        let next = match found.filter(|_| !ctx.is_ahead) {
            Some(record) => {
                let next = decide(ctx, key, record, note, differed)?;
                next.save(ctx, &ctx.routing.storage_key(key));
                next
            }
            None => note,
        };
        pass::expect(ctx, key, &next);
        None
    }
}

/// A key was read from all owners. Returns its next note, unless it is removed.
fn decide(
    ctx: &mut StepContext,
    key: &Bytes,
    record: Option<&Record>,
    note: Note,
    differed: bool,
) -> Option<Note> {
    let (place, epoch) = (ctx.routing.storage_key(key), ctx.routing.epoch());
    let protocol = ctx.protocol_of(key);
    let (now_ms, grace_ms) = (ctx.wall_ms(), u64::from(ctx.settings.timing.grace_ms()));
    let (hash, later) = (protocol.mark(&place, record), Note { due_ms: now_ms + grace_ms, ..note });
    let ended_ms = match (protocol.resolver(), record) {
        (Some(resolver), Some(record)) if resolver.wants_pruning(record) => {
            return Some(match resolver.folding() {
                Some(folding) => fold(ctx, key, (folding, record), note),
                None => prune(ctx, key, record, note),
            });
        }
        (Some(resolver), _) => record.and_then(|record| ended_ms(ctx.wall_ms(), resolver, record)),
        (None, _) if differed || !ctx.is_active(MAINTENANCE) => return Some(later),
        // Some owner may have a promise although this record has none.
        (None, _) => record.map_or(Some(0), register_ended_ms),
    };
    let Some(ended_ms) = ended_ms else {
        // The key has a value again, or nothing. Only the note must go.
        collect(ctx, ctx.settings.id, key, hash);
        return None;
    };
    let drift_ms = u64::from(ctx.settings.timing.max_clock_drift_ms);
    // Any new write must get a higher timestamp than the tombstone.
    let due_ms = ended_ms.saturating_add(grace_ms + drift_ms);
    if due_ms > now_ms || differed {
        return Some(Note { due_ms, found: Found::Nothing, ..note });
    } else if note.found != (Found::Equal { epoch, hash }) {
        return Some(Note { found: Found::Equal { epoch, hash }, ..later });
    }
    ctx.reached(Branch::CollectedTombstone);
    ctx.owners(key).as_slice().iter().for_each(|owner| collect(ctx, *owner, key, hash));
    None
}

/// All owners have a record with a long context. Prunes it as far as the read before allows, and
/// returns the next note.
fn prune(ctx: &mut StepContext, key: &Bytes, record: &Record, note: Note) -> Note {
    if let Found::Reached { epoch, time } = note.found
        && epoch == ctx.routing.epoch()
    {
        spread(ctx, key, ctx.resolver_of(key).pruned(record, time));
    }
    let time = ctx.resolver_of(key).latest(record.context()).min(past(ctx));
    let found = Found::Reached { epoch: ctx.routing.epoch(), time };
    Note { due_ms: Times::of(ctx).note(0, record).due_ms, found, ..note }
}

/// The same for a counter. Takes its next step, if the read before has found the same one.
fn fold(
    ctx: &mut StepContext,
    key: &Bytes,
    (folding, record): (&dyn Folding, &Record),
    note: Note,
) -> Note {
    let stage = folding.stage(record);
    let found = Found::Reached { epoch: ctx.routing.epoch(), time: stage };
    if !ctx.is_active(FOLDING) || stage > 0 && note.found != found {
        return Note { due_ms: Times::of(ctx).note(0, record).due_ms, found, ..note };
    }
    spread(ctx, key, folding.step(record, past(ctx)));
    Note { due_ms: ctx.wall_ms(), found: Found::Nothing, ..note }
}

/// A timestamp below all that are still to come. An owner that loses a record has only its clock
/// to go by.
fn past(ctx: &StepContext) -> u64 {
    let past_ms = ctx.wall_ms().saturating_sub(ctx.settings.timing.max_clock_drift_ms.into());
    (past_ms * 1_000) << LOGICAL_BITS
}

/// Gives all owners a shortened record.
fn spread(ctx: &mut StepContext, key: &Bytes, record: Record) {
    ctx.reached(Branch::PrunedContext);
    for owner in ctx.owners(key).as_slice() {
        let (request, record) = (untracked(ctx, key), record.clone());
        ctx.send(*owner, Message::Merge { request, record, replaces: None });
    }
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
