//! Removes the records, copies and notes that a purge in the agreement has voided.
//!
//! Each disk stores the revision up to which it is purged. So one rule serves a member that takes
//! part in a drop, one that crashes during it, and an old snapshot: while the agreement has a later
//! purge, the node passes through its disk, and then saves that revision with an fsync.
//!
//! # Invariants
//!
//! * Until then it refuses all requests for those keys. So all that it has of them is void.
//! * Nor does a void record leave it in bulk: it streams, compares and hands back nothing.
//! * It reads no data from others meanwhile, since the pass would remove that, too.

use super::expiry_index;
use crate::Effect;
use crate::cluster::storage;
use crate::context::StepContext;
use crate::io::tickets::PURGE;
use crate::records::keyspaces::is_purged;
use bytes::Bytes;
use quorate_api::jobs::Job;
use quorate_api::keyspace::Purge;

/// The pause after a read has failed.
const AGAIN_US: u64 = 200_000;

#[derive(Default)]
pub(crate) struct Purger {
    /// What [`storage::PURGED`] says. None: it is not loaded yet.
    done: Option<u64>,
    pass: Option<Pass>,
    is_waiting: bool,
    next_us: u64,
}

struct Pass {
    purges: Vec<Purge>,
    /// None: all was read, and the revision is being saved.
    after: Option<Bytes>,
}

impl Pass {
    fn revision(&self) -> u64 {
        self.purges.last().map_or(0, |it| it.revision)
    }
}

impl Purger {
    /// Those of the agreement's purges that this disk may not have finished.
    pub fn pending(&self, all: &[Purge]) -> Vec<Purge> {
        all.iter().filter(|it| self.done < Some(it.revision)).cloned().collect()
    }

    /// Takes the next step of the pending purges. A pass begins once `is_quiet` says that no
    /// earlier work still holds a void record.
    pub fn go_on(
        &mut self,
        ctx: &mut StepContext,
        can_write: bool,
        is_quiet: impl FnOnce(&StepContext) -> bool,
    ) {
        if self.is_waiting || ctx.now.mono_us < self.next_us {
            return;
        }
        if self.done.is_none() {
            self.is_waiting = true;
            let (key, expires_us) = (storage::PURGED, u64::MAX);
            return ctx.out.push(Effect::Load { ticket: PURGE, key, expires_us });
        }
        if self.pass.is_none() && is_quiet(ctx) {
            let (purges, after) = (ctx.keyspaces.purges().to_vec(), Some(storage::all_records().0));
            self.pass = Some(Pass { purges, after });
        }
        let Some(pass) = self.pass.as_ref().filter(|_| can_write) else { return };
        if pass.after.is_some() && !ctx.jobs.allows(ctx.now.mono_us) {
            return;
        }
        self.is_waiting = true;
        ctx.out.push(match pass.after.clone() {
            Some(after) => {
                let (until, (limit, bytes)) = (storage::all_tombstones().1, ctx.jobs.page());
                Effect::Scan { ticket: PURGE, after, until, limit, bytes }
            }
            None => {
                let record = Bytes::copy_from_slice(&pass.revision().to_be_bytes());
                Effect::Save { ticket: PURGE, key: storage::PURGED, record, expires_s: 0 }
            }
        });
    }

    /// How far its pass is.
    pub fn progress(&self) -> Option<f64> {
        self.pass.as_ref().map(|it| it.after.as_ref().map_or(1.0, |at| storage::share_before(at)))
    }

    pub fn loaded(&mut self, now_us: u64, result: Result<Option<Bytes>, String>) {
        let revision = |saved: Bytes| saved.first_chunk().copied().map(u64::from_be_bytes);
        self.done = result.ok().and_then(|saved| saved.map_or(Some(0), revision));
        self.resume(now_us, self.done.is_some());
    }

    /// Removes what is void in a page. The next one is read when that is done.
    pub fn scanned(&mut self, ctx: &mut StepContext, page: Result<Vec<(Bytes, Bytes)>, String>) {
        ctx.jobs.read(Job::Purge, ctx.now.mono_us, &page);
        let (Some(pass), Ok(page)) = (&mut self.pass, page) else {
            return self.resume(ctx.now.mono_us, false);
        };
        pass.after = page.last().map(|(place, _)| place.clone());
        let is_void = |place: &Bytes| is_purged(&pass.purges, &storage::subject(place));
        let mut void = page.into_iter().filter(|(place, _)| is_void(place)).peekable();
        self.is_waiting = void.peek().is_some();
        while let Some((key, record)) = void.next() {
            if storage::is_record(&key) {
                ctx.summary.change(&key, ctx.keyspaces.protocol_at(&key).digest(&key, &record), 0);
            }
            expiry_index::forget(ctx, &key, &record);
            ctx.jobs.cost(Job::Purge).written.add(1, key.len() + record.len());
            let ticket = if void.peek().is_some() { 0 } else { PURGE };
            ctx.out.push(Effect::Remove { ticket, key });
        }
    }

    /// The removals of a page are done, or the revision is durable.
    pub fn saved(&mut self) {
        self.is_waiting = false;
        if let Some(pass) = self.pass.take_if(|it| it.after.is_none()) {
            self.done = Some(pass.revision());
        }
    }

    fn resume(&mut self, now_us: u64, has_succeeded: bool) {
        self.is_waiting = false;
        self.next_us = if has_succeeded { 0 } else { now_us + AGAIN_US };
    }
}
