//! Searches this node's disk for keys under a fenced prefix: records, tombstones, and copies for
//! other owners. Storage is in token order, so all of it is read.

use super::{Load, Replica, mark};
use crate::keyspaces::Tolerated;
use crate::step_context::StepContext;
use crate::{Effect, storage};
use bytes::Bytes;
use quorate_strategies::conflict::Record;

const PAGE_RECORDS: usize = 4_096;
const PAGE_BYTES: usize = 4 << 20;

#[derive(Default)]
pub struct Search {
    epoch: u64,
    /// None: all was read.
    after: Option<Bytes>,
    is_reading: bool,
    /// It has met what the fence does not tolerate.
    pub has_found: bool,
    /// It has met something else under the prefix.
    pub has_remnants: bool,
    /// When it last made progress.
    pub moved_us: u64,
}

fn tolerated(ctx: &StepContext) -> Option<Tolerated> {
    ctx.keyspaces.fence().map(|it| it.tolerates)
}

/// Whether a record or a copy may show a value. A note never does.
fn has_value(ctx: &StepContext, place: &Bytes, stored: &Bytes) -> bool {
    // To a clock that is ahead, live values look expired.
    let now_ms = if ctx.is_ahead { 0 } else { ctx.now.wall_us / 1_000 };
    let shows = |record: Record| match ctx.keyspaces.protocol_at(place).resolver() {
        Some(resolver) => !resolver.answer(&record, now_ms).values.is_empty(),
        None => record.siblings().any(|it| it.live_at(now_ms).is_some()),
    };
    *place < storage::all_tombstones().0 && Record::decode(stored.clone()).map_or(true, shows)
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
        if self.is_full() || self.changes(|key| ctx.keyspaces.is_fenced(key)) {
            return;
        }
        if tolerated(ctx) == Some(Tolerated::Everything) {
            self.search.after = None;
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
        for (place, stored) in &page {
            if ctx.keyspaces.is_fenced(&storage::subject(place)) {
                let is_strict = tolerated(ctx) == Some(Tolerated::Nothing);
                self.search.has_found |= is_strict || has_value(ctx, place, stored);
                self.search.has_remnants = true;
            }
        }
        self.search.after = page.last().map(|(place, _)| place.clone());
        self.search.moved_us = ctx.now.mono_us;
        if page.is_empty() {
            // A power cut must not bring back a record whose removal was not synchronised.
            self.unsaved_marks += 1;
            mark(ctx, &mut self.saves.open, storage::SYNCED, None);
        }
        self.search(ctx);
    }

    /// Whether the search has shown that this disk holds only what the fence tolerates.
    pub fn is_clear(&self) -> bool {
        self.search.after.is_none() && self.unsaved_marks == 0 && !self.read_only
    }
}
