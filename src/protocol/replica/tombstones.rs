//! A replica removes a record that all owners have confirmed.

use super::Save;
use super::latch::Latch;
use crate::step_context::StepContext;
use crate::table::Table;
use crate::{Effect, storage};
use bytes::Bytes;
use quorate_strategies::conflict::Record;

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
