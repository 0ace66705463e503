//! Searches this node's disk for keys under a fenced prefix: records, tombstones, and copies for
//! other owners. Storage is in token order, so all of it is read.

use super::{Load, Replica, latch, mark};
use crate::Effect;
use crate::cluster::storage;
use crate::context::StepContext;
use crate::records::keyspaces::Tolerated;
use bytes::Bytes;
use quorate_api::Refused;
use quorate_api::jobs::Job;
use quorate_strategies::conflict::Record;

#[derive(Default)]
pub struct Search {
    epoch: u64,
    /// None: all was read.
    after: Option<Bytes>,
    is_reading: bool,
    /// It has met what the fence does not tolerate.
    pub has_found: bool,
    /// It has met something else under the prefix, or has not looked.
    pub has_remnants: bool,
    /// When it last made progress.
    pub moved_us: u64,
}

impl Search {
    /// How far it is, if it runs in this epoch.
    pub fn progress(&self, epoch: u64) -> Option<f64> {
        let after = self.after.as_ref().filter(|_| self.epoch == epoch && !self.has_found);
        after.map(|at| storage::share_before(at))
    }

    /// Whether it has shown in this epoch that the disk holds nothing at all under the prefix.
    pub fn has_found_nothing(&self, epoch: u64) -> bool {
        self.epoch == epoch && self.after.is_none() && !self.has_remnants
    }
}

fn tolerated(ctx: &StepContext) -> Option<Tolerated> {
    ctx.keyspaces.fence().map(|it| it.tolerates)
}

/// Whether a fence lets a job through: the round in which a read makes an expiry final. That brings
/// no value, and only [changes a record](require_remnant), which the search has met or will meet.
pub(super) fn passes(ctx: &StepContext, job: &latch::Job, for_read: bool) -> bool {
    tolerated(ctx) == Some(Tolerated::Remnants)
        && match job {
            latch::Job::Prepare { .. } => for_read,
            latch::Job::Accept { record, .. } => record.is_deleted(),
            _ => false,
        }
}

/// A new record behind a fence would stay, if the search has found nothing to remove.
pub(super) fn require_remnant(
    ctx: &StepContext,
    key: &[u8],
    held: Option<&Record>,
) -> Result<(), Refused> {
    match held.is_none() && ctx.keyspaces.is_fenced(key) {
        true => Err(Refused::OtherEpoch { epoch: ctx.routing.epoch() }),
        false => Ok(()),
    }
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
        let is_changing = self.changes(|key| ctx.keyspaces.is_fenced(key));
        if self.is_full() || is_changing || self.loads_from_before(epoch) {
            return;
        }
        if tolerated(ctx) == Some(Tolerated::Everything) {
            (self.search.after, self.search.has_remnants) = (None, true);
            return;
        }
        if !ctx.jobs.allows(ctx.now.mono_us) {
            // A pause for the budget is no stall.
            self.search.moved_us = ctx.now.mono_us;
            return;
        }
        self.search.is_reading = true;
        let (ticket, until) =
            (self.loads.insert(Load::Search { epoch }), storage::all_tombstones().1);
        let (limit, bytes) = ctx.jobs.page();
        ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
    }

    /// A page that could not be read is tried again at the next call of [`Self::search`].
    pub(super) fn searched(
        &mut self,
        ctx: &mut StepContext,
        epoch: u64,
        page: Result<Vec<(Bytes, Bytes)>, String>,
    ) {
        ctx.jobs.read(Job::Search, ctx.now.mono_us, &page);
        if epoch != ctx.routing.epoch() {
            return;
        }
        self.search.is_reading = false;
        let Ok(page) = page else { return };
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
