//! Writes sorted entries straight into a table, past the log and the memtable.
//!
//! The table becomes a new run on level 0, so to a compaction strategy it is one more flush. If its
//! keys overlap no other table, it then moves down without being rewritten.
//!
//! # Invariants
//!
//! * Tables enter level 0 in the order of their sequence numbers. So no table is ingested during a
//!   flush, and the next flush begins above it.
//! * A key that has an entry in a memtable is committed instead. That entry would hide the table's.
//! * All earlier commits are durable before the table is.

use super::output::{LargeValues, RunWriter};
use super::read::memtable_keys;
use super::tree::Tree;
use crate::entry::{Item, Kind};
use crate::table::Origin;
use quorate_storage::EngineError;
use quorate_storage::Entry;

/// Less than this part of a memtable is not worth a table.
const LEAST_PART: u64 = 64;

/// So many runs of level 0 are left to flushes, before commits would be delayed.
const RUNS_FOR_FLUSHES: usize = 3;

impl Tree {
    /// Returns the entries that must be committed instead.
    pub fn ingest<'a>(&self, entries: &[Entry<'a>]) -> Result<Vec<Entry<'a>>, EngineError> {
        let shared = &self.shared;
        let Some((first, last)) = entries.first().zip(entries.last()) else {
            return Ok(Vec::new());
        };
        let bytes = entries.iter().map(|it| it.bytes() as u64).sum::<u64>();
        let is_worth_it = bytes >= shared.options.memtable_bytes / LEAST_PART;
        let Some(no_flush) = self.flusher.exclusion.try_read().filter(|_| is_worth_it) else {
            return Ok(entries.to_vec());
        };
        shared.check_writable()?;
        let in_memory = memtable_keys(&shared.versions, first.key, last.key)?;
        let mut in_memory = in_memory.into_iter().peekable();
        let (values, mut left) = (LargeValues::default(), Vec::new());
        let mut output = RunWriter::for_ingestion(shared, bytes, &values);
        let write = || {
            for entry in entries {
                while in_memory.next_if(|it| **it < *entry.key).is_some() {}
                if in_memory.next_if(|it| **it == *entry.key).is_some() {
                    left.push(*entry);
                    continue;
                }
                let Entry { key, value, expires_s } = *entry;
                output.add(key, Item { kind: Kind::Value, expires_s, value })?;
            }
            self.commit_log.sync()?;
            self.install(output, bytes)
        };
        write().inspect_err(|error| shared.fail(error))?;
        drop(no_flush);
        self.tables_changed();
        if shared.options.inline {
            self.work()?;
        }
        Ok(left)
    }

    fn install(&self, mut output: RunWriter, input_bytes: u64) -> Result<(), EngineError> {
        let (shared, _turn) = (&self.shared, self.flusher.installing.lock());
        let (sequence, now_s) = (shared.versions.last_sequence() + 1, (shared.options.now_s)());
        output.origin = Origin {
            min_sequence: sequence,
            max_sequence: sequence,
            min_written_s: now_s,
            max_written_s: now_s,
        };
        let files = output.finish()?;
        shared.folder.sync().inspect_err(|_| files.delete(shared))?;
        shared.versions.log_and_apply(&[], &files.at_level(0, None), &files.blobs, None)?;
        self.flusher.count(files.bytes(), input_bytes);
        Ok(())
    }

    /// Whether a further table would neither meet a flush nor delay commits. An engine that has
    /// failed is ready to say so.
    pub fn is_ready_to_ingest(&self) -> bool {
        let (shared, current) = (&self.shared, self.shared.versions.current());
        let most = shared.options.level0_slowdown.saturating_sub(RUNS_FOR_FLUSHES).max(1);
        let has_room = current.version.level0_runs() < most || !self.compactor.may_make_room();
        has_room && current.immutable.is_empty() || shared.check_writable().is_err()
    }
}
