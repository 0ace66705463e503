//! Carries out what [`crate::removal`] decides, where that needs the latch of a key.

use super::latch::Latch;
use super::latch::{self, Work};
use super::{Load, Replica, Save};
use crate::Effect;
use crate::Space;
use crate::cluster::storage;
use crate::context::StepContext;
use crate::context::pager::Entries;
use crate::context::table::Table;
use crate::removal::collection;
use crate::removal::notes;
use crate::removal::stripping::Step;
use bytes::Bytes;
use quorate_api::jobs::Job;
use quorate_strategies::conflict::Record;

/// Removes a tombstone or an expired value that all owners have, and its note; or the copy of a
/// stand-in that they have. The latch stays until then, or the next change would load it again.
pub fn collect(
    ctx: &mut StepContext,
    latch: &mut Latch,
    saves: &mut Table<Save>,
    place: &Bytes,
    mark: u64,
) {
    if !collection::release(ctx, place, latch.record.as_ref(), mark) {
        return;
    }
    let (protocol, is_copy) = (ctx.keyspaces.protocol_at(place), storage::is_copy(place));
    ctx.out.push(Effect::Remove { ticket: 0, key: storage::tombstone_key(place) });
    let is_over = |record: &mut Record| protocol.ends(record) || is_copy;
    if let Some(record) = latch.record.take_if(is_over) {
        let (hash, bytes) = (std::mem::take(&mut latch.hash), record.bytes().len());
        if is_copy {
            ctx.counters.copies_returned += 1;
        } else {
            ctx.counters.collected += 1;
            ctx.jobs.cost(Job::Tombstones).written.add(1, place.len() + bytes);
            ctx.backlog.discount(bytes as u64);
            ctx.summary.change(place, hash, 0);
        }
        latch.saves += 1;
        latch.last_save = saves.insert(Save::unasked(place));
        ctx.out.push(Effect::Remove { ticket: latch.last_save, key: place.clone() });
    }
}

impl Replica {
    /// Takes the next steps of the pass that strips expired values, as far as there is room.
    pub(super) fn go_on_stripping(&mut self, ctx: &mut StepContext) {
        // The other places are for clients.
        while self.open_operations() < self.limit.div_ceil(2)
            && self.space < Space::Exhausted
            && !self.read_only
            && let Some(step) = self
                .stripping
                .next(ctx, |place| self.latches.get(place).is_none_or(|it| it.loading))
        {
            match step {
                Step::Read { after, until } => {
                    let (limit, bytes) = ctx.jobs.page();
                    let ticket = self.loads.insert(Load::Expiries);
                    ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
                }
                Step::Strip { place, entry_s, passed_s } => {
                    let job = latch::Job::Strip { entry_s, passed_s };
                    let work = Work::new(ctx.settings.id, 0, job);
                    self.change(ctx, place, Work { is_streamed: true, ..work });
                }
                Step::Nothing => {}
            }
        }
    }

    /// A page of the expiry index was read.
    pub(super) fn found_expiries(&mut self, ctx: &mut StepContext, page: Entries) {
        if self.stripping.found(ctx, page) {
            self.go_on_stripping(ctx);
        }
    }

    /// A mere promise has no note, nor has a linearizable tombstone or a long counter of an earlier
    /// release. So this looks for the note of each such record in a page that is read anyway.
    pub fn find_unnoted(&mut self, ctx: &mut StepContext, page: &[(Bytes, Bytes)]) {
        for (place, stored) in page {
            let protocol = ctx.keyspaces.protocol_at(place);
            let resolver = protocol.resolver();
            if resolver.is_none_or(|it| it.folding().is_some())
                && let Ok(record) = Record::decode(stored.clone())
                && resolver.map_or_else(|| protocol.ends(&record), |it| it.wants_pruning(&record))
                // The other places are for clients.
                && self.loads.len() < self.limit / 2
            {
                let ticket = self.loads.insert(Load::Note { place: place.clone(), record });
                let key = storage::tombstone_key(place);
                ctx.out.push(Effect::Load { ticket, key, expires_us: u64::MAX });
            }
        }
    }
}

/// A record was found without a note.
pub fn note_late(ctx: &mut StepContext, place: &Bytes, record: &Record) {
    let key = storage::client_key(place);
    if ctx.routing.stores(ctx.settings.id, &key) && !ctx.keyspaces.is_void(&key) {
        notes::note_late(ctx, place, record);
    }
}
