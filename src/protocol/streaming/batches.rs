//! The blocks that have arrived wait here, until they are worth a table and a loader is free.
//!
//! ```text
//!   a block ─┬─► few of its records were missing ───────────────────────┐
//!            └─► waits ─► a batch: neighbours of one source ─► load ─► what is left is merged
//! ```
//!
//! Nothing goes to the replica unless its source still waits for that page. So whatever voids a
//! question also voids the blocks that wait here, and so does age.

use super::receiver::Receiver;
use super::{Bootstrap, Storing};
use crate::cluster::storage;
use crate::replica::blocks::{BlockSizes, Loaded, Packed, Unmerged};
use crate::storage::Span;
use crate::{Now, Settings};
use bytes::Bytes;
use quorate_api::RequestId;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::{BTreeMap, VecDeque};

/// A block is merged at once if the receiver had so many times as many of its records.
const SPARSE_PART: usize = 16;

/// After so long, a batch is loaded however small it is.
const LONGEST_WAIT_US: u64 = 1_000_000;

/// So many records are being merged at most. Clients wait while the event loop begins them.
const MERGES: usize = 64;

#[derive(Default)]
pub(super) struct Batches {
    pub sizes: Option<BlockSizes>,
    busy_loaders: usize,
    /// By source and position.
    waiting: BTreeMap<(NodeId, Bytes), Waiting>,
    /// The records that are left of some blocks.
    unmerged: VecDeque<(RequestId, Vec<(Bytes, Record)>)>,
    /// The records that the replica has not answered for.
    pub merging: usize,
    /// Of all blocks that are not stored yet.
    pub bytes: usize,
}

struct Waiting {
    id: RequestId,
    span: Span,
    block: Packed,
    since_us: u64,
}

impl Batches {
    /// Whether the sources may be asked for further blocks. One batch forms while the others load.
    pub fn has_room(&self) -> bool {
        self.sizes.is_none_or(|it| self.bytes < it.table_bytes * (it.loaders + 1))
    }
}

/// An older page may hold values whose tombstones are gone.
pub(super) fn oldest_us(now: Now, settings: &Settings) -> i64 {
    now.mono_us as i64 - i64::from(settings.timing.grace_ms()) * 1_000
}

impl Receiver {
    pub fn set_block_sizes(&mut self, sizes: Option<BlockSizes>) {
        self.batches.sizes = sizes;
    }

    pub fn block_sizes(&self) -> Option<BlockSizes> {
        self.batches.sizes
    }

    #[inline]
    pub fn has_blocks(&self) -> bool {
        !self.batches.waiting.is_empty() || !self.batches.unmerged.is_empty()
    }

    /// Takes the block of a page that [`Self::begin_storing`] has given this id.
    pub(super) fn add_block(&mut self, now: Now, id: RequestId, span: Span, block: Packed) {
        let Some(page) = self.storing.get_mut(&id) else { return };
        (page.left, page.block_bytes) = (1, Some(block.0.len()));
        self.batches.bytes += block.0.len();
        let [count, skipped] = block.counts();
        if count > skipped / SPARSE_PART {
            let key = (page.from, span.0.clone());
            let waiting = Waiting { id, span, block, since_us: now.mono_us };
            // It stands in the place of one whose question is void.
            let replaced = self.batches.waiting.insert(key, waiting);
            return replaced.into_iter().for_each(|it| self.abandon(it.id));
        }
        let records = block.items().map(|items| {
            let copy = |bytes| block.0.slice_ref(bytes);
            let decoded = items.iter().map(|it| (copy(it.place), Record::decode(copy(it.record))));
            decoded.filter_map(|(at, it)| Some((storage::client_key(&at), it.ok()?))).collect()
        });
        self.leave(now, id, records);
    }

    /// These records of a block are to be merged. A damaged one is asked for again at once.
    fn leave(&mut self, now: Now, id: RequestId, records: Unmerged) {
        match records {
            Some(records) if records.is_empty() => self.count_down(now, id, true),
            Some(records) => self.batches.unmerged.push_back((id, records)),
            None => self.abandon(id),
        }
    }

    /// A load has ended. Its loader may need a rest.
    pub fn loaded(&mut self, now: Now, loaded: Loaded) {
        let is_wanted = loaded.left.iter().all(|it| self.is_wanted(it.0, i64::MIN));
        if let Some(Bootstrap { recent, .. }) = &mut self.bootstrap {
            recent.note(loaded.stored, loaded.is_nearly_all && is_wanted && !loaded.has_failed);
        }
        for (id, left) in loaded.left {
            match loaded.has_failed {
                true => self.count_down(now, id, false),
                false => self.leave(now, id, left),
            }
        }
    }

    pub fn free_loader(&mut self) {
        self.batches.busy_loaders = self.batches.busy_loaders.saturating_sub(1);
    }

    fn is_wanted(&self, id: RequestId, oldest_us: i64) -> bool {
        let is_wanted = |(bootstrap, page): (&Bootstrap, &Storing)| {
            let mut sources = bootstrap.sources.iter();
            sources.any(|it| it.id == page.from && it.awaits(page.question, oldest_us))
        };
        self.bootstrap.as_ref().zip(self.storing.get(&id)).is_some_and(is_wanted)
    }

    /// The rest of a page is not stored. It is asked for again, if it is still needed.
    fn abandon(&mut self, id: RequestId) {
        let Some(page) = self.storing.get_mut(&id) else { return };
        let source = self.bootstrap.as_mut().and_then(|it| it.source(page.from));
        source.into_iter().for_each(|it| it.stored(page.question, false));
        page.left -= 1;
        if page.left == 0 {
            self.batches.bytes -=
                self.storing.remove(&id).and_then(|it| it.block_bytes).unwrap_or(0);
        }
    }

    /// The next record for the replica to merge, and the id with which it is to answer.
    pub fn next_merge(
        &mut self,
        now: Now,
        settings: &Settings,
    ) -> Option<(RequestId, Bytes, Record)> {
        while self.batches.merging < MERGES {
            let (id, mut records) = self.batches.unmerged.pop_front()?;
            let Some((key, record)) =
                records.pop().filter(|_| self.is_wanted(id, oldest_us(now, settings)))
            else {
                self.abandon(id);
                continue;
            };
            // The last record takes the place of the block in the count.
            if !records.is_empty() {
                self.storing.entry(id).and_modify(|it| it.left += 1);
                self.batches.unmerged.push_front((id, records));
            }
            self.batches.merging += 1;
            return Some((id, key, record));
        }
        None
    }

    /// The next blocks to load. `is_held`: whether another load has a part of a span.
    pub fn next_batch(
        &mut self,
        now: Now,
        settings: &Settings,
        is_held: impl Fn(&Span) -> bool,
    ) -> Option<(Span, Vec<(RequestId, Packed)>)> {
        let sizes = self.batches.sizes.filter(|it| self.batches.busy_loaders < it.loaders)?;
        let oldest_us = oldest_us(now, settings);
        let is_void = |it: &(&(NodeId, Bytes), &Waiting)| !self.is_wanted(it.1.id, oldest_us);
        let void =
            Vec::from_iter(self.batches.waiting.iter().filter(is_void).map(|it| it.0.clone()));
        for key in void {
            self.batches.waiting.remove(&key).into_iter().for_each(|it| self.abandon(it.id));
        }
        let (source, span, count) = self.bootstrap.as_ref()?.sources.iter().find_map(|source| {
            // A block that comes later must not lie within the table of its neighbours.
            let gap = source.first_unanswered();
            let own = self.batches.waiting.range((source.id, Bytes::new())..);
            let own = own.take_while(|it| it.0.0 == source.id).map(|it| it.1);
            let (mut batch, mut bytes) = (Vec::<&Waiting>::new(), 0);
            for next in own.take_while(|it| gap.is_none_or(|gap| it.span.0 < gap)) {
                if bytes >= sizes.table_bytes {
                    break;
                }
                bytes += next.block.0.len();
                batch.push(next);
            }
            let span = Span(batch.first()?.span.0.clone(), batch.last()?.span.1.clone());
            let is_due = bytes >= sizes.table_bytes
                || gap.is_none()
                || !self.batches.has_room() && self.batches.busy_loaders == 0
                || batch
                    .iter()
                    .any(|it| it.since_us + LONGEST_WAIT_US.min(wait_us(settings)) <= now.mono_us);
            (is_due && !is_held(&span)).then_some((source.id, span, batch.len()))
        })?;
        self.batches.busy_loaders += 1;
        let batch = self.batches.waiting.extract_if((source, Bytes::new()).., |_, _| true);
        Some((span, batch.take(count).map(|(_, it)| (it.id, it.block)).collect()))
    }
}

/// A block must not wait until it is too old.
fn wait_us(settings: &Settings) -> u64 {
    u64::from(settings.timing.grace_ms()) * 1_000 / 4
}
