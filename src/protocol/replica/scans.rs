//! Replicas read many records at once for a node that fills its disk, and for the summary of all
//! records.

use super::{Load, Replica, mark, refuse};
use crate::bootstrap::Page;
use crate::step_context::StepContext;
use crate::storage::SYSTEM_PREFIX;
use crate::{Branch, Effect, Ticket, storage, summary};
use bytes::Bytes;
use quorate_api::{Message, Refused};
use quorate_strategies::conflict::Record;
use std::collections::BTreeSet;

/// The most records that are read for one answer to a Fetch.
const FETCH_RECORDS: usize = 512;
/// The size after which no further records are read for one answer to a Fetch.
const FETCH_BYTES: usize = 4 << 20;
const PAGES_PER_S: u64 = 100;

/// The most records that are read at once for the summary of all records.
const SUMMARY_RECORDS: usize = 4_096;

impl Replica {
    /// The topology has changed. Refuses the changes that still wait for a record which this node
    /// does not own any more.
    pub fn enter_epoch(&mut self, ctx: &mut StepContext) {
        let epoch = ctx.routing.epoch();
        for (place, latch) in &mut self.latches {
            latch.old_saves = if latch.loading { usize::MAX } else { latch.saves };
            if latch.waiting.is_empty() || is_owned(ctx, &storage::client_key(place)) {
                continue;
            }
            self.queued -= latch.waiting.len();
            for work in latch.waiting.drain(..) {
                self.queued_bytes -= work.job.bytes();
                refuse(ctx, work.from, work.id, Refused::OtherEpoch { epoch });
            }
        }
    }

    /// Reads the next records for the summary of all records, if some are missing. Is called often.
    pub fn summarize(&mut self, ctx: &mut StepContext) {
        self.damage.forget_old(ctx);
        // A scan would miss a record that is still being saved, and so never remove it.
        let is_given_away =
            |place: &Bytes| !storage::is_copy(place) && !is_owned(ctx, &storage::client_key(place));
        // An empty node may have read a part of a range that it did not get, or been restored.
        if ctx.bootstrap.is_some() && ctx.routing.epoch() == 1
            || ctx.summary.has_read_all()
            || self.latches.keys().any(is_given_away)
        {
            return;
        }
        let saved = self.latches.iter().filter(|(key, it)| it.saves > 0 && !storage::is_copy(key));
        let saved = saved.map(|(key, latch)| (key.clone(), latch.hash));
        if let Some((after, until)) = ctx.summary.read_next(saved) {
            let ticket = self.loads.insert(Load::Summary { epoch: ctx.routing.epoch() });
            let (limit, bytes) = (SUMMARY_RECORDS, FETCH_BYTES);
            ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
        }
    }

    /// Reads the next records for a node that fills its disk. If this replica is overloaded it does
    /// not answer, and the node asks again.
    pub fn fetch(&mut self, ctx: &mut StepContext, page: Page, known: Bytes) {
        // A change of an earlier epoch counts without the new owners, so they must find it here.
        if self.is_full() || self.latches.values().any(|it| it.old_saves > 0) {
            return;
        }
        let is_new = ctx.bootstrap.is_some_and(|bootstrap| bootstrap.is_new);
        let epoch = ctx.routing.epoch();
        self.scan_page(ctx, page, |page| Load::Fetch { page, known, epoch, is_new });
    }

    /// Reads what this node has of a page, and then asks its source for the rest.
    pub fn fetch_missing(&mut self, ctx: &mut StepContext, page: Page) {
        let epoch = ctx.routing.epoch();
        if !self.is_full() {
            self.scan_page(ctx, page, |page| Load::Known { page, epoch });
        }
    }

    fn scan_page(
        &mut self,
        ctx: &mut StepContext,
        page: Page,
        why: impl FnOnce(Box<Page>) -> Load,
    ) {
        let (after, (_, end)) = (page.after.clone(), storage::all_records());
        let behind = page.through.as_ref().map(|last| Bytes::from([&last[..], &[0]].concat()));
        let until = behind.filter(|it| after < *it && *it < end).unwrap_or(end);
        let ticket = self.loads.insert(why(Box::new(page)));
        // Clients wait while a page is handled. So it is no larger than the throttle needs.
        let page_bytes = (ctx.settings.limits.stream_kib_per_s << 10) / PAGES_PER_S;
        let (limit, bytes) = (FETCH_RECORDS, FETCH_BYTES.min(page_bytes as usize));
        ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
    }

    /// Sends the records that were read for a Fetch, if both nodes own them. After a read error or
    /// a change of the epoch nothing is sent, and the node asks again.
    pub fn scanned(
        &mut self,
        ctx: &mut StepContext,
        ticket: Ticket,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    ) {
        let load = self.loads.remove(ticket);
        if let Some(Load::List { from, request }) = &load {
            return self.listed(ctx, *from, request, result);
        }
        if let Some(Load::Search { epoch }) = load {
            return self.searched(ctx, epoch, result.ok());
        }
        if let Some(Load::Summary { epoch }) = load {
            // What was read for an earlier summary says nothing of what this one has read.
            if epoch != ctx.routing.epoch() {
                return;
            }
            let hashes = result.ok().map(|read| {
                read.into_iter()
                    .map(|(key, record)| {
                        let hash = kept(ctx, &key, &record);
                        (key, hash)
                    })
                    .collect()
            });
            ctx.summary.add(hashes);
            // The removals must be durable before the others hear of them.
            if ctx.summary.has_read_all() && ctx.counters.cleaned_up > 0 {
                self.unsaved_marks += 1;
                mark(ctx, &mut self.saves.open, storage::SYNCED, None);
            }
            return;
        }
        if let Some(Load::Known { page, epoch }) = load {
            return ask_for_missing(ctx, *page, epoch, &result.unwrap_or_default());
        }
        let Some(Load::Fetch { page, known, epoch, is_new }) = load else { return };
        let Page { peer: from, id, through, only_gained, .. } = *page;
        let known = BTreeSet::from_iter(known.as_chunks::<8>().0);
        let Some(entries) = result.ok().filter(|_| epoch == ctx.routing.epoch()) else { return };
        let next = entries.last().map(|entry| entry.0.clone()).or(through);
        let mut records = Vec::new();
        for (storage_key, record) in entries {
            let key = storage::client_key(&storage_key);
            let owners = ctx.routing.owners(&key);
            // This node has missed the deletes of what it gave away and has not removed yet.
            let is_left_over = !owners.contains(&ctx.settings.id);
            let has_it = only_gained && !ctx.routing.gains_key(from, &key)
                || !known.is_empty()
                    && known.contains(&summary::hash(&storage_key, &record).to_le_bytes());
            if is_left_over || has_it || !ctx.routing.stores(from, &key) {
                continue;
            }
            // A damaged record is skipped. The next client read will rebuild it.
            if let Ok(record) = Record::decode(record) {
                records.push((key, record));
            }
        }
        ctx.send(from, Message::Fetched { id, records, next, is_new });
    }
}

/// Asks for a page up to the last of this node's `own` records in it.
fn ask_for_missing(ctx: &mut StepContext, page: Page, epoch: u64, own: &[(Bytes, Bytes)]) {
    let Page { peer, id, after, through, only_gained } = page;
    let through = own.last().map(|(key, _)| key.clone()).or(through);
    let known = own.iter().flat_map(|(key, it)| summary::hash(key, it).to_le_bytes()).collect();
    ctx.send(peer, Message::FetchMissing { id, epoch, after, through, known, only_gained });
}

/// The hash of a record for the summary, or 0 if it does not count. Removes the record if this node
/// does not own it any more.
fn kept(ctx: &mut StepContext, place: &Bytes, record: &Bytes) -> u64 {
    let key = storage::client_key(place);
    // A node that has left keeps its data: if it was taken for lost, nobody else may have it.
    let has_left = ctx.settings.removed.contains(&ctx.settings.id);
    if !is_owned(ctx, &key) && !key.starts_with(SYSTEM_PREFIX) && !has_left {
        ctx.counters.cleaned_up += 1;
        ctx.reached(Branch::CleanedUp);
        for key in [storage::tombstone_key(place), place.clone()] {
            ctx.out.push(Effect::Remove { ticket: 0, key });
        }
        return 0;
    }
    ctx.keyspaces.protocol_at(place).digest(place, record)
}

fn is_owned(ctx: &StepContext, key: &[u8]) -> bool {
    ctx.routing.stores(ctx.settings.id, key)
}
