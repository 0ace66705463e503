//! A replica removes a record that all owners have confirmed.

use super::latch::Latch;
use super::{Load, Replica, Save};
use crate::key_protocol::KeyProtocol;
use crate::step_context::StepContext;
use crate::table::Table;
use crate::{Effect, acceptor, notes, storage};
use bytes::Bytes;
use quorate_api::Ballot;
use quorate_api::cluster::MAINTENANCE;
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
    let (protocol, is_copy) = (ctx.keyspaces.protocol_at(place), storage::is_copy(place));
    let may_be_live = ctx.is_ahead && !is_copy;
    if protocol.mark(place, latch.record.as_ref()) != mark || may_be_live {
        return;
    }
    if let (KeyProtocol::Paxos { .. }, Some(record)) = (protocol, &latch.record) {
        let (promised, _) = acceptor::ballots(record);
        // A floor in the future would make each new key's first proposal fail.
        let is_early = promised.number > ctx.clock.peek(ctx.now.wall_us);
        match acceptor::has_value(record) {
            true if acceptor::expires_at_ms(record).is_some() => return,
            true => {}
            false if is_early => return,
            false => ctx.floor.raise(promised, ctx.out),
        }
    }
    // A disk that has gone back must learn that this delete is forgotten.
    let ends = |it: &&Record| protocol.resolver().is_some() && protocol.ends(it) && !is_copy;
    if let Some(record) = latch.record.as_ref().filter(ends).filter(|_| ctx.is_active(MAINTENANCE))
    {
        let number = protocol.latest(record);
        if !ctx.floor.is_loaded() || number > ctx.clock.peek(ctx.now.wall_us) {
            return;
        }
        ctx.floor.raise(Ballot { number, actor: 0 }, ctx.out);
    }
    ctx.out.push(Effect::Remove { ticket: 0, key: storage::tombstone_key(place) });
    let is_over = |record: &mut Record| protocol.ends(record) || is_copy;
    if let Some(record) = latch.record.take_if(is_over) {
        let (hash, bytes) = (std::mem::take(&mut latch.hash), record.bytes().len());
        if is_copy {
            ctx.counters.copies_returned += 1;
        } else {
            ctx.counters.collected += 1;
            ctx.jobs.cost(Job::Tombstones).written.add(1, place.len() + bytes);
            ctx.dues.discount(bytes as u64);
            ctx.summary.change(place, hash, 0);
        }
        latch.saves += 1;
        latch.last_save = saves.insert(Save::unasked(place));
        ctx.out.push(Effect::Remove { ticket: latch.last_save, key: place.clone() });
    }
}

impl Replica {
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
