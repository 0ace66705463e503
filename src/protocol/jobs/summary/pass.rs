//! Counts the records of some ranges into new hashes, which replace the old ones range by range.
//! Meanwhile clients write:
//!
//! ```text
//!   storage keys   ├──── counted ────┤── being read ──┤──── not read yet ────┤
//!   a change       goes into the      is remembered,   is ignored: it will
//!                  new hashes         and replaces     be read
//!                                     what was read
//! ```
//!
//! The record of a key that is still being saved may be missing in what is read. So such keys count
//! as changed when a scan begins.
//!
//! Nor does anybody know which records of a load a scan has seen. So a page that overlaps one is
//! read again.
//!
//! A pass does not get past damage. It tries that page again and again, so the node goes on
//! reporting it.

use super::RecordSummary;
use crate::Effect;
use crate::cluster::storage;
use crate::io::tickets::SUMMARY;
use crate::jobs::Jobs;
use crate::jobs::walk::Walk;
use crate::storage::Span;
use bytes::Bytes;
use quorate_api::jobs::Job;
use quorate_strategies::repair::Summary;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The pause after an error doubles from the first to the longest.
const FIRST_PAUSE_US: u64 = 1_000;
const LONGEST_PAUSE_US: u64 = 10_000_000;

pub(super) struct Pass {
    job: Job,
    /// The positions of its ranges, and how many of them are finished.
    ranges: Vec<usize>,
    finished: usize,
    walk: Walk,
    /// Of these ranges alone. None: the pass only reads.
    hashes: Option<Box<dyn Summary>>,
    /// While records are being read: the hashes of keys that have changed since.
    changed: Option<BTreeMap<Bytes, u64>>,
    /// The spans that were being loaded at some time since the latest scan began.
    pub loads: Vec<Span>,
    pause_us: u64,
    pub next_us: u64,
}

impl Pass {
    pub fn has_passed(&self, storage_key: &[u8]) -> bool {
        self.walk.position().is_none_or(|at| *storage_key <= **at)
    }

    pub fn add_loaded(&mut self, storage_key: &[u8], digest: u64) {
        if let (true, Some(hashes)) = (self.has_passed(storage_key), &mut self.hashes) {
            hashes.change(storage::token(storage_key), 0, digest);
        }
    }

    pub fn change(&mut self, storage_key: &Bytes, before: u64, after: u64) {
        match (self.has_passed(storage_key), &mut self.hashes, &mut self.changed) {
            (true, Some(hashes), _) => hashes.change(storage::token(storage_key), before, after),
            (false, _, Some(changed)) => drop(changed.insert(storage_key.clone(), after)),
            _ => {}
        }
    }
}

impl RecordSummary {
    /// Unread ranges come before those that are due for a scrub.
    fn next_pass(&self) -> Option<Pass> {
        let (job, ranges) = match self.has_read_all() {
            false => (Job::Summary, &self.unread),
            true => (Job::Scrub, &self.scrub.due),
        };
        ranges.first()?;
        let bounds = Vec::from_iter(ranges.iter().map(|at| self.bounds[*at]));
        let counts = job == Job::Summary || self.is_divisible();
        Some(Pass {
            job,
            ranges: ranges.iter().copied().collect(),
            finished: 0,
            hashes: counts.then(|| self.repairer.refined(&bounds, self.steps)).flatten(),
            walk: Walk::records(Arc::new(bounds.into_iter().collect())),
            changed: None,
            loads: Vec::new(),
            pause_us: FIRST_PAUSE_US,
            next_us: 0,
        })
    }

    /// The scan of the next page, if one is due. `in_progress` are the keys that are being saved,
    /// with the hashes of their newest records.
    pub fn read_next(
        &mut self,
        now_us: u64,
        jobs: &Jobs,
        in_progress: impl Iterator<Item = (Bytes, u64)>,
    ) -> Option<Effect> {
        if self.is_reading || !jobs.allows(now_us) {
            return None;
        }
        if self.pass.is_none() {
            self.pass = self.next_pass();
        }
        let pass = self.pass.as_mut().filter(|it| it.next_us <= now_us)?;
        let scan = pass.walk.scan(SUMMARY, jobs.page())?;
        pass.changed = Some(in_progress.filter(|(key, _)| !pass.has_passed(key)).collect());
        pass.loads.clone_from(&self.loads);
        self.is_reading = true;
        Some(scan)
    }

    /// The job whose pass runs, and how far it is.
    pub fn running(&self) -> Option<(Job, f64)> {
        self.pass.as_ref().map(|it| (it.job, it.walk.done()))
    }

    /// Takes the result of that scan. `digest` hashes a record with its storage key.
    pub fn add(
        &mut self,
        now_us: u64,
        page: Option<Vec<(Bytes, Bytes)>>,
        digest: impl Fn(&Bytes, &Bytes) -> u64,
    ) {
        self.is_reading = false;
        let Some(pass) = &mut self.pass else { return };
        let Some(mut changed) = pass.changed.take() else { return };
        let Some(mut page) = page else {
            pass.next_us = now_us + pass.pause_us;
            pass.pause_us = (2 * pass.pause_us).min(LONGEST_PAUSE_US);
            self.scrub.is_ordered = false;
            return;
        };
        pass.pause_us = FIRST_PAUSE_US;
        let mut walk = pass.walk.clone();
        walk.turn(&mut page);
        let [after, through] = [&pass.walk, &walk]
            .map(|it| it.position().cloned().unwrap_or_else(|| storage::all_records().1));
        let passed = Span(after, through);
        if pass.loads.iter().any(|it| it.overlaps(&passed)) {
            pass.next_us = now_us + FIRST_PAUSE_US;
            return;
        }
        pass.walk = walk;
        changed.retain(|key, _| pass.has_passed(key));
        if let Some(hashes) = &mut pass.hashes {
            let unchanged = page.iter().filter(|(key, _)| !changed.contains_key(key));
            let read = unchanged.map(|(key, record)| (key, digest(key, record)));
            for (key, hash) in read.chain(changed.iter().map(|(key, hash)| (key, *hash))) {
                hashes.change(storage::token(key), 0, hash);
            }
        }
        self.finish_ranges();
    }

    fn finish_ranges(&mut self) {
        let Some(pass) = &mut self.pass else { return };
        let (first, reached) = (pass.finished, pass.walk.position().map(|at| storage::token(at)));
        let is_passed = |at: &&usize| reached.is_none_or(|token| self.bounds[**at].end < token);
        while let Some(at) = pass.ranges.get(pass.finished).filter(is_passed) {
            let state = pass.hashes.as_ref().and_then(|it| it.export(pass.finished));
            if state.zip(self.hashes.as_mut()).is_some_and(|(state, it)| it.import(*at, &state)) {
                self.unread.remove(at);
            }
            self.scrub.finish(*at);
            pass.finished += 1;
        }
        let finished = pass.ranges[first..pass.finished].to_vec();
        finished.into_iter().for_each(|at| self.save_anew(at));
        // A strategy that exports nothing is replaced as a whole.
        if let Some(pass) = self.pass.take_if(|_| reached.is_none())
            && pass.job == Job::Summary
            && self.unread.len() == self.bounds.len()
            && pass.ranges.len() == self.bounds.len()
        {
            (self.hashes, self.unread) = (pass.hashes, Default::default());
        }
    }
}
