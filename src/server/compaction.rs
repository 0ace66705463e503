//! A full compaction on an operator's request. It may take hours, so callers start it and poll.

use crate::handle::NodeHandle;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use quorate_engine::Engine;
use quorate_wire::compaction_server::{Compaction, CompactionServer};
use quorate_wire::{CompactionReport, CompactionRequest};
use serde_json::{Value, json};
use std::sync::Arc;
use tonic::{Request, Response, Status};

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

pub async fn get(State(node): State<Arc<NodeHandle>>) -> Json<Value> {
    as_json(report(&node, false))
}

pub async fn post(State(node): State<Arc<NodeHandle>>) -> (StatusCode, Json<Value>) {
    (StatusCode::ACCEPTED, as_json(report(&node, true)))
}

fn as_json(report: CompactionReport) -> Json<Value> {
    Json(json!({
        "started": report.started,
        "finished": report.finished,
        "bytes_before": report.bytes_before,
        "bytes_after": report.bytes_after,
        "error": Some(report.error).filter(|it| !it.is_empty()),
    }))
}

pub struct Service(Arc<NodeHandle>);

pub fn service(node: &Arc<NodeHandle>) -> CompactionServer<Service> {
    CompactionServer::new(Service(Arc::clone(node))).max_decoding_message_size(1_024)
}

#[tonic::async_trait]
impl Compaction for Service {
    async fn compact(
        &self,
        request: Request<CompactionRequest>,
    ) -> Result<Response<CompactionReport>, Status> {
        Ok(Response::new(report(&self.0, request.into_inner().start)))
    }
}
