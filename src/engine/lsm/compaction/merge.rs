//! Merges the inputs of a compaction into new SSTables.
//!
//! A job is done in slices. Each slice is divided by keys into parts of about the same size, the
//! subcompactions, and several threads merge them at the same time. Their outputs together are one
//! sorted run.

use super::Compactor;
use super::jobs::{ClaimedJob, origin_of};
use super::older::Older;
use super::slices::{self, Slice};
use super::space::Floor;
use super::spans::Hidden;
use crate::entry::{Cursor, Item, Kind};
use crate::lsm::options::FLUSH_TABLE_BYTES;
use crate::lsm::output::{LargeValues, OutputFiles, RunWriter};
use crate::lsm::shared::SharedState;
use crate::lsm::version::LevelTable;
use crate::table::{MergeCursor, Origin, RunCursor};
use quorate_storage::EngineError;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// After this many entries at most, a merge checks whether the engine is closing, whether the disk
/// has space, and whether it must slow down because of `compaction_mib_per_s`.
const CHECK_ENTRIES: u64 = 4_096;
/// The smallest subcompaction that gets its own thread.
const LEAST_PART_BYTES: u64 = 16 << 20;

const TOMBSTONE: Item<'static> = Item { kind: Kind::Tombstone, expires_s: 0, value: &[] };

impl Compactor {
    /// Merges the inputs into new SSTables. Returns false if the engine is closing or the disk
    /// lacks space. The slices that were finished before stay.
    pub fn merge(
        &self,
        shared: &SharedState,
        claimed: &mut ClaimedJob<'_>,
    ) -> Result<bool, EngineError> {
        // Each slice ends with a partly filled SSTable, so it must hold several.
        let times = (claimed.job.table_bytes / FLUSH_TABLE_BYTES).max(1);
        let slice_bytes = shared.options.slice_bytes.saturating_mul(times);
        let mut slices = slices::cut(claimed, slice_bytes).into_iter().peekable();
        while let Some(slice) = slices.next() {
            let mut obsolete = slice.rewritten.clone();
            if slices.peek().is_none() {
                obsolete.extend_from_slice(&claimed.inputs);
            }
            if !self.merge_slice(shared, claimed, &slice, &obsolete)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn merge_slice(
        &self,
        shared: &SharedState,
        claimed: &ClaimedJob<'_>,
        slice: &Slice,
        obsolete: &[LevelTable],
    ) -> Result<bool, EngineError> {
        let merge = SliceMerge::new(self, shared, claimed, slice);
        let parts = merge.run(&merge.cut())?;
        let complete = parts.iter().all(Option::is_some);
        let files = parts.into_iter().flatten().fold(OutputFiles::default(), OutputFiles::and);
        if !complete {
            files.delete(shared);
            return Ok(false);
        }
        shared.folder.sync().inspect_err(|_| files.delete(shared))?;
        let added = files.at_level(claimed.job.output_level, claimed.job.output_run);
        shared.versions.log_and_apply(obsolete, &added, &files.blobs, None)?;
        let read: u64 = obsolete.iter().map(|input| input.table.bytes()).sum();
        self.read_bytes.fetch_add(read, Relaxed);
        self.written_bytes.fetch_add(files.bytes(), Relaxed);
        Ok(true)
    }
}

/// A slice of a job while it is merged.
struct SliceMerge<'a> {
    compactor: &'a Compactor,
    shared: &'a SharedState,
    claimed: &'a ClaimedJob<'a>,
    slice: &'a Slice,
    inputs: Vec<LevelTable>,
    /// SSTables outside the job that may have older entries. Tombstones for these keys must stay.
    older: Older,
    origin: Origin,
    values: LargeValues,
    expired_s: u64,
    floor: Floor,
    /// Its part of the compactor's count.
    unfinished_bytes: AtomicU64,
}

impl Drop for SliceMerge<'_> {
    fn drop(&mut self) {
        self.compactor.unfinished_bytes.fetch_sub(*self.unfinished_bytes.get_mut(), Relaxed);
    }
}

impl<'a> SliceMerge<'a> {
    fn new(
        compactor: &'a Compactor,
        shared: &'a SharedState,
        claimed: &'a ClaimedJob<'a>,
        slice: &'a Slice,
    ) -> Self {
        let inputs: Vec<_> = claimed.inputs.iter().chain(&slice.rewritten).cloned().collect();
        let origin = origin_of(&inputs);
        let version = Arc::clone(&shared.versions.current().version);
        let older = claimed.older_outside(&version, &inputs);
        let looks_up = claimed.rewrite.as_ref().is_some_and(|rewrite| rewrite.looks_up);
        let older = if looks_up { Older::tables(older) } else { Older::ranges(&older) };
        let expired_s = shared.options.expired_s.load(Relaxed);
        let values = version.large_values();
        drop(version);
        SliceMerge {
            compactor,
            shared,
            claimed,
            slice,
            inputs,
            older,
            origin,
            values,
            expired_s,
            floor: Floor::now(shared),
            unfinished_bytes: AtomicU64::new(0),
        }
    }

    /// The keys at which the slice is divided. There are none if it is small, or if no thread is
    /// idle.
    fn cut(&self) -> Vec<Vec<u8>> {
        let running = self.shared.signals.lock().compactions.running.max(1);
        let idle = self.shared.options.compaction_threads.saturating_sub(running);
        if idle == 0 || self.shared.options.inline {
            return Vec::new();
        }
        let mut keys: Vec<Vec<u8>> =
            self.inputs.iter().flat_map(|input| input.table.sample_keys()).collect();
        let all = keys.len().max(1) as u64;
        keys.retain(|key| self.slice.holds(key));
        let bytes: u64 = self.inputs.iter().map(|input| input.table.bytes()).sum();
        let slice_bytes = (bytes as f64 * keys.len() as f64 / all as f64) as u64;
        let parts = (idle as u64 + 1).min(slice_bytes / LEAST_PART_BYTES);
        keys.sort_unstable();
        keys.dedup();
        let at = |part: u64| keys.get(keys.len() * part as usize / parts as usize).cloned();
        let mut bounds: Vec<Vec<u8>> = (1..parts).filter_map(at).collect();
        bounds.dedup();
        bounds
    }

    /// Merges the parts between these keys. There is one thread for each part, and this thread
    /// merges the first.
    fn run(&self, bounds: &[Vec<u8>]) -> Result<Vec<Option<OutputFiles>>, EngineError> {
        let Slice { start, end, .. } = self.slice;
        let starts = std::iter::once(start).chain(bounds);
        let ends = bounds.iter().map(Some).chain([end.as_ref()]);
        let mut ranges = starts.zip(ends).map(|(start, end)| (start, end.map(Vec::as_slice)));
        std::thread::scope(|scope| {
            let first = ranges.next();
            let rest: Vec<_> = ranges
                .map(|(start, end)| scope.spawn(move || self.subcompaction(start, end)))
                .collect();
            let mut parts: Vec<_> =
                first.map(|(start, end)| self.subcompaction(start, end)).into_iter().collect();
            parts.extend(rest.into_iter().map(|thread| match thread.join() {
                Ok(part) => part,
                Err(panic) => std::panic::resume_unwind(panic),
            }));
            if parts.iter().any(Result::is_err) {
                parts.iter().flatten().flatten().for_each(|files| files.delete(self.shared));
            }
            parts.into_iter().collect()
        })
    }

    /// Merges the keys from `start` up to `end`, without `end` itself. Returns None if the engine
    /// is closing or the disk lacks space.
    fn subcompaction(
        &self,
        start: &[u8],
        end: Option<&[u8]>,
    ) -> Result<Option<OutputFiles>, EngineError> {
        let mut merge = MergeCursor::new(self.sources());
        merge.seek(start)?;
        let ClaimedJob { job, rewrite, .. } = self.claimed;
        let first_key = if merge.is_valid() { merge.key() } else { start };
        let mut hidden = Hidden::new(rewrite.as_ref(), first_key)?;
        let (level, table_bytes) = (job.output_level, job.table_bytes);
        let mut output = RunWriter::new(self.shared, level, table_bytes, self.origin, &self.values);
        let mut written = 0;
        let (mut entries, mut added, step_bytes) = (0_u64, 0, self.floor.step_bytes(self.shared));
        while merge.is_valid() && end.is_none_or(|end| merge.key() < end) {
            if !hidden.has(merge.key())?
                && let Some(item) = self.kept(merge.key(), merge.item())?
            {
                // A large value may be copied.
                let is_copied = item.kind == Kind::Pointer && !self.values.victims.is_empty();
                added += if is_copied { step_bytes } else { item.value.len() as u64 };
                output.add(merge.key(), item)?;
            }
            entries += 1;
            if entries.is_multiple_of(CHECK_ENTRIES) || added >= step_bytes {
                if self.shared.signals.is_closing() || self.floor.is_reached(self.shared) {
                    return Ok(None);
                }
                added = 0;
                let more = output.bytes().saturating_sub(written);
                written += more;
                self.unfinished_bytes.fetch_add(more, Relaxed);
                self.compactor.unfinished_bytes.fetch_add(more, Relaxed);
                self.compactor.limiter.wrote(more);
            }
            merge.next()?;
        }
        output.finish().map(Some)
    }

    fn sources(&self) -> Vec<RunCursor> {
        let mut inputs = self.inputs.clone();
        inputs.sort_by(|a, b| {
            let run = |input: &LevelTable| (input.level, input.run);
            run(a).cmp(&run(b)).then_with(|| a.table.first_key().cmp(b.table.first_key()))
        });
        let runs = inputs.chunk_by(|a, b| (a.level, a.run) == (b.level, b.run));
        let tables = |run: &[LevelTable]| {
            run.iter().map(|input| Arc::clone(&input.table)).collect::<Vec<_>>()
        };
        runs.map(|run| RunCursor::for_compaction(tables(run), run[0].level + 1)).collect()
    }

    /// Decides what is written for an entry: the entry itself, a tombstone, or nothing. A tombstone
    /// is dropped if there is no older entry of its key.
    fn kept<'i>(&self, key: &[u8], item: Item<'i>) -> Result<Option<Item<'i>>, EngineError> {
        let expired = item.expires_s != 0 && item.expires_s <= self.expired_s;
        if item.kind != Kind::Tombstone && !expired {
            return Ok(Some(item));
        }
        Ok(self.older.may_have(key)?.then_some(TOMBSTONE))
    }
}
