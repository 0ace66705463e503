//! What this node remembers of all its records, to compare them with those of other owners.
//!
//! Every change of a record goes into the summary. A range whose hashes are unknown is **unread**,
//! and the node compares nothing until a [`Pass`] has read it. That is a range
//!
//! * whose bounds are new in this epoch,
//! * in which a damaged record was replaced, since its hash cannot be taken out,
//! * or any range after a start without a [`journal`], and after a refinement.
//!
//! A scrub reads a range in the same way, but its hashes stay in use meanwhile.
//!
//! While ranges move, nothing is compared, and the summary is that of the new placement. So a new
//! owner counts the records as they arrive.

pub mod journal;
mod pass;
mod scrub;
mod terms;

use crate::Settings;
use crate::cluster::routing::Routing;
use crate::cluster::storage;
use crate::storage::Span;
use bytes::Bytes;
use journal::Journal;
use pass::Pass;
use quorate_strategies::NodeId;
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::repair::{Comparison, Repairer, Summary};
use scrub::Scrub;
use std::collections::BTreeSet;

pub(crate) struct RecordSummary {
    repairer: Box<dyn Repairer>,
    /// See [`Repairer::refined`].
    steps: u8,
    /// None: the repair strategy needs no summary.
    hashes: Option<Box<dyn Summary>>,
    /// The ranges that this node owns, ascending, and the owners of each.
    bounds: Vec<TokenRange>,
    owners: Vec<Vec<NodeId>>,
    moves: bool,
    /// Positions in `bounds`.
    unread: BTreeSet<usize>,
    scrub: Scrub,
    pass: Option<Pass>,
    /// A scan is on its way, perhaps for a pass that was given up.
    is_reading: bool,
    /// The spans that other threads are loading. Their records count once that has ended.
    loads: Vec<Span>,
    /// A hash of all settings that the hashes depend on.
    terms: u64,
    /// None: the shell keeps none.
    journal: Option<Box<Journal>>,
}

impl RecordSummary {
    pub fn new(settings: &Settings, routing: &Routing) -> Self {
        let mut summary = RecordSummary {
            repairer: settings.repair.build(),
            steps: 0,
            hashes: None,
            bounds: Vec::new(),
            owners: Vec::new(),
            moves: false,
            unread: BTreeSet::new(),
            scrub: Scrub::default(),
            pass: None,
            is_reading: false,
            loads: Vec::new(),
            terms: 0,
            journal: None,
        };
        summary.follow(settings, routing);
        summary
    }

    /// Takes the ranges of another epoch, and keeps the hashes of those whose bounds stay.
    pub fn follow(&mut self, settings: &Settings, routing: &Routing) {
        let bounds: Vec<TokenRange>;
        (bounds, self.owners) = routing.coming_ranges_of(settings.id).into_iter().unzip();
        self.moves = settings.next.is_some();
        if bounds == self.bounds {
            return;
        }
        let old_bounds = std::mem::replace(&mut self.bounds, bounds);
        let (old_hashes, old_unread) = (self.hashes.take(), std::mem::take(&mut self.unread));
        self.forget_all();
        self.scrub.follow(&old_bounds, &self.bounds);
        for (at, bounds) in old_bounds.iter().enumerate().filter(|it| !old_unread.contains(&it.0)) {
            if let Some(state) = old_hashes.as_ref().and_then(|it| it.export(at)) {
                self.take_over(*bounds, &state);
            }
        }
    }

    /// Takes the exported state of a range, if this node has one with these bounds.
    fn take_over(&mut self, bounds: TokenRange, state: &[u8]) -> Option<usize> {
        let at = self.bounds.binary_search_by_key(&bounds.start, |it| it.start).ok()?;
        let is_taken = self.bounds[at] == bounds && self.hashes.as_mut()?.import(at, state);
        is_taken.then(|| self.unread.remove(&at)).map(|_| at)
    }

    /// Takes the refinement that the members have agreed on.
    pub fn refine(&mut self, steps: u8) {
        if std::mem::replace(&mut self.steps, steps) != steps {
            self.forget_all();
        }
    }

    /// The refinement that would suit this node's records, if it is finer than the present one.
    pub fn wanted_refinement(&self) -> Option<u8> {
        let more = self.hashes.as_ref().filter(|_| self.has_read_all())?.wanted_steps();
        self.steps.checked_add(more).filter(|_| more > 0)
    }

    /// All records are read again.
    pub fn forget_all(&mut self) {
        (self.hashes, self.pass) = (self.repairer.refined(&self.bounds, self.steps), None);
        self.unread = (0..self.bounds.len()).filter(|_| self.hashes.is_some()).collect();
        self.review_journal();
    }

    /// Some ranges may have become unread or due for a scrub, or are not this node's any more.
    fn review_journal(&mut self) {
        self.journal.iter_mut().for_each(|it| it.needs_review = true);
    }

    /// Saves some states that the journal lacks.
    pub fn catch_up(&mut self) {
        self.journal.iter_mut().for_each(|it| it.catch_up());
    }

    /// The hashes of a range change in a way that the journal does not show.
    fn save_anew(&mut self, at: usize) {
        if let Some(journal) = &mut self.journal {
            let range = journal::bounds(self.bounds[at]);
            journal.forget(range);
            journal.unsaved.insert(range);
        }
    }

    /// The positions of the ranges that a span touches.
    fn ranges_of(&self, Span(after, through): &Span) -> std::ops::Range<usize> {
        let (first, last) = (storage::token(after), storage::last_token(through));
        let end = self.bounds.partition_point(|it| it.start.0 <= last);
        self.bounds.partition_point(|it| it.end < first).min(end)..end
    }

    /// Another thread is about to store records in a span.
    pub fn begin_load(&mut self, span: &Span) {
        self.ranges_of(span).for_each(|at| self.save_anew(at));
        self.pass.iter_mut().for_each(|it| it.loads.push(span.clone()));
        self.loads.push(span.clone());
    }

    /// It has stored records of so many bytes, with these storage keys and digests.
    pub fn end_load<'a>(
        &mut self,
        span: &Span,
        digests: impl Iterator<Item = (&'a [u8], u64)>,
        bytes: usize,
    ) {
        self.loads.retain(|it| it != span);
        self.ranges_of(span).for_each(|at| self.save_anew(at));
        self.journal.iter_mut().for_each(|it| it.count_load(bytes));
        let Some(hashes) = &mut self.hashes else { return };
        for (place, digest) in digests {
            hashes.change(storage::token(place), 0, digest);
            self.pass.iter_mut().for_each(|it| it.add_loaded(place, digest));
        }
    }

    /// A damaged record is about to be replaced. If it was counted, its range is read again.
    pub fn forget(&mut self, storage_key: &Bytes) {
        let token = storage::token(storage_key);
        let at = self.bounds.partition_point(|it| it.end < token);
        let is_inside = self.bounds.get(at).is_some_and(|it| it.start <= token);
        if self.hashes.is_none() || !is_inside || storage::is_copy(storage_key) {
            return;
        }
        let was_counted = self.unread.insert(at);
        self.review_journal();
        if was_counted || self.pass.as_ref().is_some_and(|it| it.has_passed(storage_key)) {
            self.pass = None;
        }
        if !self.is_divisible() && self.pass.is_none() {
            self.forget_all();
        }
    }

    /// Whether the strategy can replace the hashes of one range.
    fn is_divisible(&self) -> bool {
        self.hashes.as_ref().is_some_and(|it| it.export(0).is_some())
    }

    /// A record was changed on this node. The hashes are 0 if there is no record.
    #[inline]
    pub fn change(&mut self, storage_key: &Bytes, before: u64, after: u64) {
        let Some(hashes) = &mut self.hashes else { return };
        let token = storage::token(storage_key);
        hashes.change(token, before, after);
        if let Some(journal) = &mut self.journal {
            journal.change(token, before, after);
        }
        if let Some(pass) = &mut self.pass {
            pass.change(storage_key, before, after);
        }
    }

    pub fn has_read_all(&self) -> bool {
        self.unread.is_empty()
    }

    /// One step of a comparison with a peer. None: this node has nothing to compare with it now.
    pub fn compare(&self, peer: NodeId, message: Option<&[u8]>) -> Option<Comparison> {
        let hashes = self.hashes.as_ref().filter(|_| self.has_read_all() && !self.moves)?;
        let shared = (0..self.owners.len()).filter(|at| self.owners[*at].contains(&peer));
        let shared = Vec::from_iter(shared);
        (!shared.is_empty()).then(|| hashes.compare(&shared, message))
    }

    /// Whether it is the summary of these storage keys and digests.
    pub fn matches<'a>(&self, digests: impl Iterator<Item = (&'a Bytes, u64)>) -> bool {
        let right = self.repairer.refined(&self.bounds, self.steps);
        let Some((mut right, own)) = right.zip(self.hashes.as_ref()) else { return true };
        digests.for_each(|(key, digest)| right.change(storage::token(key), 0, digest));
        let all = Vec::from_iter(0..self.bounds.len());
        right.compare(&all, None) == own.compare(&all, None)
    }
}

#[cfg(test)]
mod tests;
