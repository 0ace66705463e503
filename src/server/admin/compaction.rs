//! A full compaction on an operator's request. It may take hours, so callers start it and poll.

use crate::node::handle::NodeHandle;
use quorate_engine::Engine;
use quorate_wire::CompactionReport;
use std::sync::Arc;

/// Reports on this node's compactions. With `start`, it first starts one unless one is running.
pub fn report(node: &NodeHandle, start: bool) -> CompactionReport {
    let mut report = node.compaction.lock();
    if start && report.started == report.finished {
        report.started += 1;
        let (storage, shared) = (Arc::clone(&node.storage), Arc::clone(&node.compaction));
        tokio::task::spawn_blocking(move || {
            let engine = storage.engine();
            let bytes_before = used_bytes(engine);
            let error = engine.compact().err().map(|it| it.to_string()).unwrap_or_default();
            let bytes_after = used_bytes(engine);
            let mut report = shared.lock();
            let (started, finished) = (report.started, report.started);
            *report = CompactionReport { started, finished, bytes_before, bytes_after, error };
        });
    }
    report.clone()
}

fn used_bytes(engine: &dyn Engine) -> u64 {
    let stats = engine.stats();
    stats.memtable_bytes + stats.table_bytes + stats.value_bytes + stats.spare_bytes
}
