//! Returns disk space after deletes and expiry, under every compaction strategy.
//!
//! Strategies react to flushes, and deletes are too small to cause any. So a thread searches for
//! spans that are mostly garbage (`garbage.rs`), and has them rewritten (`compaction/spans.rs`). A
//! full compaction does the same with all SSTables. The thread also joins small SSTables
//! (`fragments.rs`).

use super::compaction::{Span, Wanted};
use super::garbage::Search;
use super::tree::Tree;
use crate::{threads, wal};
use quorate_storage::EngineError;
use std::cmp::Reverse;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Instant;

/// After an attempt that has freed nothing, the thread rests this many times as long as that took.
/// One that has freed space has paid for itself, and under a load with TTLs the next is soon due.
const REST_TIMES: u32 = 20;
/// But for no more than so many intervals.
const MOST_INTERVALS: u32 = 30;

#[derive(PartialEq)]
enum Attempt {
    FoundLittle,
    Freed,
    GaveUp,
}

/// The background thread.
pub fn run(tree: &Tree) -> Result<(), EngineError> {
    let (signals, options) = (&tree.shared.signals, &tree.shared.options);
    threads::lower_priority(options.background_nice);
    let interval = options.reclaim_interval;
    let (mut due, mut examined) = (Instant::now() + interval, None);
    while signals.next_work(Some(interval), |_, _| (Instant::now() >= due).then_some(())).is_some()
    {
        let (start, changes) = (Instant::now(), Some(tree.changes()));
        let mut rest_times = REST_TIMES;
        tree.join_fragments()?;
        if changes == examined {
            // Spares only make writes cheaper, and nothing was written for an interval.
            tree.release_spares();
        } else {
            match tree.attempt()? {
                Attempt::Freed => (examined, rest_times) = (changes, 0),
                Attempt::FoundLittle => examined = changes,
                Attempt::GaveUp => {}
            }
        }
        due = Instant::now()
            + (start.elapsed() * rest_times).clamp(interval, interval * MOST_INTERVALS);
    }
    Ok(())
}

impl Tree {
    /// Bytes written and entries expired. While both stand still, an idle disk is left alone.
    fn changes(&self) -> (u64, u64) {
        let expired_s = self.shared.options.expired_s.load(Relaxed);
        let current = self.shared.versions.current_owned();
        let expired = current.version.tables().map(|it| it.meta().expired_entries(expired_s));
        (self.commit_log.written_bytes(), expired.sum())
    }

    /// Makes an attempt. Returns false if it should be tried again.
    #[cfg(test)]
    pub(crate) fn reclaim(&self) -> Result<bool, EngineError> {
        Ok(self.attempt()? != Attempt::GaveUp)
    }

    /// Rewrites spans of garbage until it finds no more.
    fn attempt(&self) -> Result<Attempt, EngineError> {
        let mut search = self.search();
        // Reads report a damaged block. An estimate is no reason to stop taking writes.
        let mut garbage = search.weigh_expiry().and_then(|()| search.find()).unwrap_or_default();
        let expired_s = search.expired_s;
        // It would keep the files of the rewritten SSTables.
        drop(search);
        if garbage.bytes < self.shared.options.least_garbage_bytes() {
            return Ok(Attempt::FoundLittle);
        }
        tracing::info!(garbage_mib = garbage.bytes >> 20, "compacting to return disk space");
        self.flush_committed()?;
        while !garbage.spans.is_empty() {
            if !self.rewrite_all(garbage.spans)? {
                return Ok(Attempt::GaveUp);
            }
            let mut search = self.search();
            (search.with_memtables, search.expired_s) = (false, expired_s);
            garbage = search.find().unwrap_or_default();
        }
        Ok(Attempt::Freed)
    }

    fn search(&self) -> Search<'_> {
        Search::new(&self.shared, self.searches.fetch_add(1, Relaxed))
    }

    /// Takes the oldest span first, so that the tombstones above it can go, too. One that does not
    /// fit on the disk is no reason to leave the others.
    pub(crate) fn rewrite_all(&self, newest_first: Vec<Span>) -> Result<bool, EngineError> {
        let (_turn, mut is_done) = (self.reclaiming.lock(), true);
        for span in newest_first.into_iter().rev() {
            is_done &= self.rewrite(span)?;
        }
        self.release_spares();
        Ok(is_done)
    }

    /// Flushes, rewrites all SSTables and deletes the spare files. Returns false if it gave up.
    pub(crate) fn compact_all(&self) -> Result<bool, EngineError> {
        let _turn = self.reclaiming.lock();
        self.flush_committed()?;
        let victims = || self.shared.versions.current().version.large_values().victims;
        // Only the first pass frees the tombstones, and shows which large values are dead.
        let is_done =
            self.rewrite_runs(&Wanted::All)? && self.rewrite_runs(&Wanted::Leftovers(victims()))?;
        self.release_spares();
        Ok(is_done)
    }

    /// Rewrites each run that has entries from before the call, newest first. The strategy moves
    /// entries only into older runs, or merges runs into a new one. So none escapes the pass, and
    /// new flushes do not prolong it.
    fn rewrite_runs(&self, wanted: &Wanted) -> Result<bool, EngineError> {
        let versions = &self.shared.versions;
        let newest = versions.current().version.runs().map(|(_, run)| run.max_sequence).max();
        let mut done: Option<(u32, Reverse<u64>, u64)> = None;
        loop {
            let version = Arc::clone(&versions.current().version);
            let old = version.runs().filter(|(_, run)| Some(run.min_sequence) <= newest);
            let by_age = old.map(|(level, run)| ((level, Reverse(run.min_sequence), run.id), run));
            let left = by_age.filter(|(age, _)| {
                done.is_none_or(|done| *age > done && (age.0, age.2) != (done.0, done.2))
            });
            let Some((age, run)) = left.min_by_key(|(age, _)| *age) else { return Ok(true) };
            let (level, _, id) = age;
            let span = Span::of(level, run, &run.tables, wanted.clone());
            drop(version);
            if !self.rewrite(span)? {
                return Ok(false);
            }
            if versions.current().version.run(level, id).is_some() {
                done = Some(age);
            }
        }
    }

    /// Waits until the jobs of a span have ended. Returns false if one gave up.
    fn rewrite(&self, span: Span) -> Result<bool, EngineError> {
        self.compactor.begin_span(span, &self.shared.signals);
        let waited = self.wait_for_span();
        let is_done = self.compactor.span_outcome() == Some(true);
        self.compactor.end_span();
        waited.map(|()| is_done)
    }

    fn wait_for_span(&self) -> Result<(), EngineError> {
        let (shared, has_ended) = (&self.shared, || self.compactor.span_outcome().is_some());
        if shared.options.inline {
            while !has_ended() && self.compact_once()? {}
            return Ok(());
        }
        shared.signals.wait_until(|requests| requests.closing || has_ended())?;
        shared.check_writable()
    }

    /// Moves what was committed so far into SSTables.
    fn flush_committed(&self) -> Result<(), EngineError> {
        let shared = &self.shared;
        shared.check_writable()?;
        self.switch_memtable_if_any();
        if shared.options.inline {
            return self.flush_all();
        }
        let Some(newest) = shared.versions.current().immutable.first().cloned() else {
            return Ok(());
        };
        let waits =
            || shared.versions.current().immutable.iter().any(|it| Arc::ptr_eq(it, &newest));
        shared.signals.wait_until(|requests| requests.closing || !waits())
    }

    pub fn release_spares(&self) {
        self.shared.versions.spares.release();
        wal::release_spares(&self.commit_log.log);
    }
}
