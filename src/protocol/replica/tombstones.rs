//! A replica notes which of its records show no value, so that they are found once they may be
//! removed.

use super::latch::Latch;
use super::{Save, acceptor};
use crate::coordinator::{Note, ended_ms};
use crate::step_context::StepContext;
use crate::table::Table;
use crate::{Effect, storage};
use bytes::Bytes;
use quorate_strategies::conflict::Record;

/// Notes a record that shows no value from some time on, or whose context is long. Otherwise
/// removes the note of the record before. Returns when it expires in the engine; 0: never.
pub fn note(ctx: &mut StepContext, place: &Bytes, before: Option<&Record>, record: &Record) -> u64 {
    let resolver = ctx.resolver_of(&place[storage::prefix_bytes(place)..]);
    let long_before = before.filter(|it| resolver.wants_pruning(it));
    if resolver.wants_pruning(record) {
        // If each write began the note anew, a busy key would never be pruned.
        let size = |record: &Record| record.context().len().checked_ilog2();
        if long_before.is_none_or(|before| size(before) < size(record)) {
            Note::after(ctx, 0, record).save(ctx, place);
        }
    } else if let Some(end_ms) = ended_ms(ctx, resolver, record) {
        let note = Note::after(ctx, end_ms, record);
        note.save(ctx, place);
        return note.expires_s;
    } else if long_before.is_some() || before.and_then(Record::ends_at_ms).is_some() {
        ctx.out.push(Effect::Remove { ticket: 0, key: storage::tombstone_key(place) });
    }
    0
}

/// Notes when the value of a linearizable key expires. The engine never drops such a record, which
/// also holds promises.
pub fn note_register(
    ctx: &mut StepContext,
    place: &Bytes,
    before: Option<&Record>,
    record: &Record,
) {
    match acceptor::expires_at_ms(record) {
        same if same == before.and_then(acceptor::expires_at_ms) => {}
        Some(end_ms) => {
            let mut note = Note::after(ctx, end_ms, record);
            note.expires_s = 0;
            note.save(ctx, place);
        }
        None => ctx.out.push(Effect::Remove { ticket: 0, key: storage::tombstone_key(place) }),
    }
}

/// Removes a tombstone or an expired value that all owners have, and its note; or the copy of a
/// stand-in that they have. The latch stays until then, or the next change would load it again.
pub fn collect(
    ctx: &mut StepContext,
    latch: &mut Latch,
    saves: &mut Table<Save>,
    place: &Bytes,
    hash: u64,
) {
    let may_be_live = ctx.is_ahead && !storage::is_copy(place);
    if latch.record.as_ref().map_or(0, |_| latch.hash) != hash || may_be_live {
        return;
    }
    ctx.out.push(Effect::Remove { ticket: 0, key: storage::tombstone_key(place) });
    let is_over = |record: &mut Record| record.ends_at_ms().is_some() || storage::is_copy(place);
    if latch.record.take_if(is_over).is_some() {
        let hash = std::mem::take(&mut latch.hash);
        if storage::is_copy(place) {
            ctx.counters.copies_returned += 1;
        } else {
            ctx.counters.collected += 1;
            ctx.summary.change(place, hash, 0);
        }
        latch.saves += 1;
        latch.last_save = saves.insert(Save::unasked(place));
        ctx.out.push(Effect::Remove { ticket: latch.last_save, key: place.clone() });
    }
}
