//! Searches this node's disk for keys under a fenced prefix: records, tombstones, and copies for
//! other owners. Storage is in token order, so all of it is read.

use super::{Load, Replica, mark};
use crate::step_context::StepContext;
use crate::{Effect, storage};
use bytes::Bytes;

const PAGE_RECORDS: usize = 4_096;
const PAGE_BYTES: usize = 4 << 20;

#[derive(Default)]
pub struct Search {
    epoch: u64,
    /// None: all was read.
    after: Option<Bytes>,
    is_reading: bool,
    pub has_found: bool,
    /// When it last made progress.
    pub moved_us: u64,
}

fn is_fenced(ctx: &StepContext, place: &Bytes) -> bool {
    let is_note = *place >= storage::all_tombstones().0;
    let record = if is_note { &storage::tombstone_record(place) } else { place };
    ctx.keyspaces.is_fenced(&storage::client_key(record))
}

impl Replica {
    /// Starts from the first key, unless the search of this epoch has begun.
    pub fn begin_search(&mut self, ctx: &StepContext) {
        let (epoch, moved_us) = (ctx.routing.epoch(), ctx.now.mono_us);
        if self.search.epoch != epoch {
            let after = Some(storage::all_records().0);
            self.search = Search { epoch, after, moved_us, ..Search::default() };
        }
    }

    /// Reads the next page, once the changes from before the fence are on disk.
    pub fn search(&mut self, ctx: &mut StepContext) {
        let Search { epoch, is_reading: false, has_found: false, .. } = self.search else { return };
        let Some(after) = self.search.after.clone() else { return };
        if self.is_full() || self.latches.keys().any(|place| is_fenced(ctx, place)) {
            return;
        }
        self.search.is_reading = true;
        let (ticket, until) =
            (self.loads.insert(Load::Search { epoch }), storage::all_tombstones().1);
        ctx.out.push(Effect::Scan { ticket, after, until, limit: PAGE_RECORDS, bytes: PAGE_BYTES });
    }

    /// A page that could not be read is tried again at the next call of [`Self::search`].
    pub(super) fn searched(
        &mut self,
        ctx: &mut StepContext,
        epoch: u64,
        page: Option<Vec<(Bytes, Bytes)>>,
    ) {
        if epoch != ctx.routing.epoch() {
            return;
        }
        self.search.is_reading = false;
        let Some(page) = page else { return };
        self.search.has_found = page.iter().any(|(place, _)| is_fenced(ctx, place));
        self.search.after = page.last().map(|(place, _)| place.clone());
        self.search.moved_us = ctx.now.mono_us;
        if page.is_empty() {
            // A power cut must not bring back a record whose removal was not synchronised.
            self.unsaved_marks += 1;
            mark(ctx, &mut self.saves.open, storage::SYNCED, None);
        }
        self.search(ctx);
    }

    /// Whether the search has shown that no fenced key is on this disk.
    pub fn is_clear(&self) -> bool {
        self.search.after.is_none() && self.unsaved_marks == 0 && !self.read_only
    }
}
