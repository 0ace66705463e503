//! Removes the records of the ranges that this node does not own, and then their notes. Otherwise
//! an old value could come back once the node owns its range again. The next move waits for this.
//!
//! It reads only those ranges. It spares system keys, which belong to the committee whatever their
//! tokens are.

use super::expiry_index;
use crate::cluster::routing::Routing;
use crate::cluster::storage::{self, SYSTEM_PREFIX};
use crate::context::StepContext;
use crate::io::tickets::CLEANUP;
use crate::jobs::walk::{Walk, size};
use crate::{Branch, Effect, Settings};
use bytes::Bytes;
use quorate_api::jobs::Job;
use std::sync::Arc;

#[derive(Default)]
pub(crate) struct Cleanup {
    /// The last one is the present one.
    walks: Vec<Walk>,
    waits_for: Option<Operation>,
    /// The removals must be durable before the others hear of them.
    needs_sync: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Operation {
    Scan,
    /// It was begun for other ranges.
    OutdatedScan,
    Removal,
    Sync,
}

impl Cleanup {
    /// Starts over with the ranges of this epoch.
    pub fn begin(&mut self, settings: &Settings, routing: &Routing) {
        self.walks.clear();
        // A node that has left keeps its data: if it was taken for lost, nobody else may have it.
        if settings.next.is_none() && !settings.removed.contains(&settings.id) {
            let others = Arc::new(routing.tokens(|owners, _| !owners.contains(&settings.id)));
            self.walks.extend([Walk::notes(Arc::clone(&others)), Walk::records(others)]);
            self.walks.retain(|it| it.position().is_some());
        }
        if self.waits_for == Some(Operation::Scan) {
            self.waits_for = Some(Operation::OutdatedScan);
        }
    }

    pub fn is_done(&self) -> bool {
        self.walks.is_empty() && !self.needs_sync
    }

    /// Whether a scan may still show a record that it has removed.
    pub fn is_removing(&self) -> bool {
        self.waits_for == Some(Operation::Removal)
    }

    /// How far it is. Notes are small.
    pub fn progress(&self) -> Option<f64> {
        (!self.is_done()).then(|| self.walks.get(1).map_or(1.0, Walk::done))
    }

    /// Takes the next step. A scan begins only if it `may_read`.
    pub fn go_on(&mut self, ctx: &mut StepContext, may_read: impl FnOnce(&StepContext) -> bool) {
        if self.waits_for.is_some() {
            return;
        }
        match self.walks.last_mut() {
            Some(walk) if ctx.jobs.allows(ctx.now.mono_us) && may_read(ctx) => {
                ctx.out.extend(walk.scan(CLEANUP, ctx.jobs.page()));
                self.waits_for = Some(Operation::Scan);
            }
            None if self.needs_sync => {
                let (key, record) = (storage::SYNCED, Bytes::from_static(b"1"));
                ctx.out.push(Effect::Save { ticket: CLEANUP, key, record, expires_s: 0 });
                self.waits_for = Some(Operation::Sync);
            }
            _ => {}
        }
    }

    /// Removes what a page has.
    pub fn scanned(&mut self, ctx: &mut StepContext, page: Result<Vec<(Bytes, Bytes)>, String>) {
        ctx.jobs.read(Job::Cleanup, ctx.now.mono_us, &page);
        let is_current = self.waits_for.take() == Some(Operation::Scan);
        let (Some(walk), Ok(mut page), true) = (self.walks.last_mut(), page, is_current) else {
            return;
        };
        walk.turn(&mut page);
        self.walks.pop_if(|it| it.position().is_none());
        page.retain(|(place, _)| !storage::subject(place).starts_with(SYSTEM_PREFIX));
        ctx.jobs.cost(Job::Cleanup).written.add(page.len(), size(&page));
        let Some((last, _)) = page.last().cloned() else { return };
        (self.waits_for, self.needs_sync) = (Some(Operation::Removal), true);
        if storage::is_record(&last) {
            ctx.counters.cleaned_up += page.len() as u64;
            ctx.reached(Branch::CleanedUp);
        }
        page.iter().for_each(|(place, stored)| expiry_index::forget(ctx, place, stored));
        let ticket = |key: &Bytes| if *key == last { CLEANUP } else { 0 };
        ctx.out
            .extend(page.into_iter().map(|(key, _)| Effect::Remove { ticket: ticket(&key), key }));
    }

    /// The removals of a page are done, or all are durable.
    pub fn saved(&mut self) {
        self.needs_sync &= self.waits_for.take() != Some(Operation::Sync);
    }
}
