//! The routes for the replication factor, full compactions and injected faults.

use super::error::Problem;
use super::request::read;
use crate::admin::compaction::report;
use crate::admin::factor::{REQUEST_BYTES, current, invalid, set};
use crate::node::factors::Factors;
use crate::node::handle::NodeHandle;
use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use quorate_wire::CompactionReport;
use serde_json::{Value, json};
use std::sync::Arc;
use tonic::{Code, Status};

fn problem(status: Status) -> Problem {
    match status.code() {
        Code::InvalidArgument => Problem::bad_request(status.message()),
        _ => Problem::unavailable(status.message()),
    }
}

/// `GET /v1/replication`.
pub async fn get_factor(State(node): State<Arc<NodeHandle>>) -> Result<Json<Factors>, Problem> {
    current(&node).await.map(Json).map_err(problem)
}

/// `PUT /v1/replication`.
pub async fn put_factor(
    State(node): State<Arc<NodeHandle>>,
    body: Body,
) -> Result<Json<Factors>, Problem> {
    let body = read(&node, body, REQUEST_BYTES, REQUEST_BYTES).await?;
    let wanted =
        quorate_schema::json::read(body.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(&body[..]))
            .map_err(|error| problem(invalid(format!("invalid body: {error}"))))?;
    set(&node, wanted).await.map(Json).map_err(|it| problem(it.status).with_outcome(it.outcome))
}

/// `GET /v1/admin/compact`.
pub async fn get_compaction(State(node): State<Arc<NodeHandle>>) -> Json<Value> {
    as_json(report(&node, false))
}

/// `POST /v1/admin/compact`.
pub async fn post_compaction(State(node): State<Arc<NodeHandle>>) -> (StatusCode, Json<Value>) {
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

/// Room for a rule about each of a thousand peers.
const ORDER_BYTES: usize = 256 << 10;

/// `PUT /v1/faults`.
pub async fn put_faults(
    State(node): State<Arc<NodeHandle>>,
    body: Body,
) -> Result<StatusCode, Problem> {
    let Some(faults) = node.shared.faults() else {
        let message = "fault injection is disabled; start the node with `--allow-faults`";
        return Err(Problem::forbidden(message));
    };
    let order = quorate_schema::json::read(&read(&node, body, ORDER_BYTES, ORDER_BYTES).await?)
        .map_err(|error| Problem::bad_request(format!("invalid fault request: {error}")))?;
    faults.follow(order).await.map_err(Problem::internal)?;
    Ok(StatusCode::NO_CONTENT)
}
