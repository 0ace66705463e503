//! Compaction merges SSTables. The compaction strategy (the picker) decides which ones.
//!
//! ```text
//!   Picker ─► job ─► checked, inputs claimed ─┬─► moved: nothing in the output run overlaps them
//!             `jobs`                          └─► merged, slice by slice (`slices`), each slice by
//!                                                 several threads (`merge`)
//! ```
//!
//! To return disk space, the engine adds jobs of its own, which take turns with these (`spans`).
//!
//! # Invariants
//!
//! * An SSTable is the input of at most one job at a time.
//! * A job never changes which of two entries of a key is found first (`jobs::check`).
//! * A tombstone is dropped only if no SSTable outside the job can have an older entry of its key.
//! * A job does not fill the disk: it gives up before, and is tried again later (`space`).

mod jobs;
mod limiter;
mod merge;
mod older;
mod slices;
mod space;
mod spans;

pub use jobs::Schedule;
#[cfg(test)]
pub use jobs::check;
pub use spans::{Span, Wanted};

use super::output::at_level;
use super::shared::SharedState;
use super::signals::Signals;
use super::version::LevelTable;
use crate::table::Table;
use jobs::{ClaimedJob, RunningJobs};
use limiter::Limiter;
use parking_lot::Mutex;
use quorate_storage::EngineError;
use quorate_storage::Stats;
use quorate_strategies::compaction::Picker;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

/// Several threads may run jobs at once.
pub struct Compactor {
    picker: Box<dyn Picker>,
    running: Mutex<RunningJobs>,
    limiter: Limiter,
    compactions: AtomicU64,
    read_bytes: AtomicU64,
    written_bytes: AtomicU64,
    moved_bytes: AtomicU64,
    unfinished_bytes: AtomicU64,
}

/// What a job did for level 0.
pub struct Compacted {
    pub level0_bytes: u64,
    pub took: Duration,
}

impl Compactor {
    /// Writes at most so many bytes per second; 0: without a limit.
    pub fn new(picker: Box<dyn Picker>, bytes_per_s: u64) -> Self {
        Compactor {
            picker,
            running: Mutex::default(),
            limiter: Limiter::new(bytes_per_s),
            compactions: AtomicU64::new(0),
            read_bytes: AtomicU64::new(0),
            written_bytes: AtomicU64::new(0),
            moved_bytes: AtomicU64::new(0),
            unfinished_bytes: AtomicU64::new(0),
        }
    }

    /// Whether a compaction runs, or may be about to. If not, waiting makes no room on level 0.
    pub fn may_make_room(&self) -> bool {
        self.running.lock().may_make_room()
    }

    /// The tables changed: the picker may have something to do again.
    pub fn tables_changed(&self, signals: &Signals) {
        self.running.lock().is_idle = false;
        signals.notify(|requests| requests.compactions.due = true);
    }

    /// Runs one job. None: the picker has none, it does not fit on the disk, or the engine is
    /// closing.
    pub fn compact_once(&self, shared: &SharedState) -> Result<Option<Compacted>, EngineError> {
        let Some(mut claimed) = self.claim(shared) else { return Ok(None) };
        if shared.signals.is_closing() {
            return Ok(None);
        }
        tracing::debug!(job = ?claimed.job, "compaction");
        // Another thread may find a job beside this one.
        shared.signals.notify(|requests| requests.compactions.due = true);
        let start = Instant::now();
        let level0 = claimed.inputs.iter().filter(|input| input.level == 0);
        let level0_bytes = level0.map(|input| input.table.bytes()).sum();
        // The engine must have failed before the job ends, or its span would seem to lack space.
        if !self.run(shared, &mut claimed).inspect_err(|error| shared.fail(error))? {
            if claimed.rewrite.is_none() && !shared.signals.is_closing() {
                self.running.lock().pause = Some(space::Pause::after(shared, start.elapsed()));
            }
            drop(claimed);
            // Commits that wait for level 0 learn from the next attempt that no job runs.
            shared.signals.notify(|requests| requests.compactions.due = true);
            return Ok(None);
        }
        claimed.rewrite.iter_mut().for_each(|rewrite| rewrite.is_done = true);
        self.compactions.fetch_add(1, Relaxed);
        Ok(Some(Compacted { level0_bytes, took: start.elapsed() }))
    }

    fn run(&self, shared: &SharedState, claimed: &mut ClaimedJob<'_>) -> Result<bool, EngineError> {
        Ok(self.move_tables(shared, claimed)? || self.merge(shared, claimed)?)
    }

    /// A trivial move: tables that overlap nothing in a deeper output level change their level
    /// without being rewritten. Returns whether they did.
    fn move_tables(
        &self,
        shared: &SharedState,
        claimed: &ClaimedJob<'_>,
    ) -> Result<bool, EngineError> {
        let ClaimedJob { job, inputs, .. } = claimed;
        let version = Arc::clone(&shared.versions.current().version);
        let own: BTreeSet<u64> = job.inputs.iter().copied().collect();
        let joined = job.output_run.and_then(|run| version.run(job.output_level, run));
        let movable = |LevelTable { level, table, .. }: &LevelTable| {
            let fits = table.bytes() <= job.table_bytes.saturating_mul(2);
            let met = joined.map_or(&[][..], |run| run.within(table.first_key(), table.last_key()));
            *level < job.output_level && fits && met.iter().all(|it| own.contains(&it.id()))
        };
        let mut by_key: Vec<&Table> = inputs.iter().map(|input| &*input.table).collect();
        by_key.sort_by(|a, b| a.first_key().cmp(b.first_key()));
        let disjoint = by_key.windows(2).all(|pair| !pair[0].overlaps(pair[1]));
        let bytes: u64 = by_key.iter().map(|table| table.bytes()).sum();
        // Keys that arrive in order would otherwise stay in the small tables of their flush.
        let too_small = inputs.len() > 1
            && bytes / (inputs.len() as u64) < job.table_bytes / 2
            && version.tables_per_level().iter().sum::<u64>() > shared.options.many_tables;
        if !disjoint || too_small || !inputs.iter().all(movable) {
            return Ok(false);
        }
        let is_bottommost = || claimed.older_outside(&version, inputs).runs().next().is_none();
        if by_key.iter().any(|it| it.tombstones() * 4 > it.entries()) && is_bottommost() {
            return Ok(false);
        }
        let tables: Vec<Arc<Table>> = inputs.iter().map(|input| Arc::clone(&input.table)).collect();
        let moved = at_level(&tables, job.output_level, job.output_run);
        shared.versions.log_and_apply(inputs, &moved, &[], None)?;
        self.moved_bytes.fetch_add(bytes, Relaxed);
        Ok(true)
    }

    pub fn add_stats(&self, stats: &mut Stats) {
        stats.compactions = self.compactions.load(Relaxed);
        stats.compaction_read_bytes = self.read_bytes.load(Relaxed);
        stats.compaction_written_bytes = self.written_bytes.load(Relaxed);
        stats.unfinished_bytes = self.unfinished_bytes.load(Relaxed);
        stats.moved_bytes = self.moved_bytes.load(Relaxed);
    }
}
