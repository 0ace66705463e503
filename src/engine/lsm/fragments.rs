//! Joins neighbouring SSTables that are much smaller than usual.
//!
//! A table that overlaps nothing moves down as it is, and no later compaction may ever touch it. A
//! slow stream ingests such a table every second, and each keeps a file open.

use super::compaction::{Span, Wanted};
use super::options::FLUSH_TABLE_BYTES;
use super::tree::Tree;
use super::version::{Version, stored_bytes};
use crate::table::Table;
use quorate_storage::EngineError;
use std::sync::Arc;

/// Fewer small neighbours are left as they are.
const LEAST_NEIGHBOURS: usize = 4;

impl Tree {
    /// Returns false if it gave up.
    pub(crate) fn join_fragments(&self) -> Result<bool, EngineError> {
        let version = Arc::clone(&self.shared.versions.current().version);
        let flushed_bytes = FLUSH_TABLE_BYTES.min(self.shared.options.memtable_bytes);
        let spans =
            fragments(&version, self.compactor.table_bytes(&version).min(flushed_bytes) / 2);
        // It would keep the files of the rewritten SSTables.
        drop(version);
        if spans.is_empty() { Ok(true) } else { self.rewrite_all(spans) }
    }
}

/// The rows of tables below `small_bytes`. Level 0, and a level with several runs, are left to the
/// strategy, which is going to merge them.
fn fragments(version: &Version, small_bytes: u64) -> Vec<Span> {
    let is_small = |table: &Arc<Table>| stored_bytes(table) < small_bytes;
    let is_settled = |level| level > 0 && version.runs().filter(|it| it.0 == level).count() == 1;
    let mut spans = Vec::new();
    for (level, run) in version.runs().filter(|it| is_settled(it.0)) {
        let rows = run.tables.split(|it| !is_small(it)).filter(|it| it.len() >= LEAST_NEIGHBOURS);
        spans.extend(rows.map(|row| {
            Span::of(level, run, row, Wanted::Listed(row.iter().map(|it| it.id()).collect()))
        }));
    }
    spans
}
