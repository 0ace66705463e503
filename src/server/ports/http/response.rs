//! Turns replies of the node into HTTP responses.

use super::error::Problem;
use super::value::{EMBEDDED_JSON, Found};
use crate::node::losses;
use axum::Json;
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use quorate_api::{Reply, token};
use quorate_strategies::conflict::{Answer, Payload};
use quorate_wire::{MemberStatus, StatusReply};
use serde_json::{Value, json};

/// How to represent a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// JSON if it was stored as JSON, else its bytes.
    AsStored,
    Json,
    Raw,
}

const VARY: [(HeaderName, &str); 1] = [(header::VARY, "Accept")];

fn etag(context: &[u8]) -> [(HeaderName, HeaderValue); 1] {
    let tag = format!("\"{}\"", token::encode(context));
    let value = HeaderValue::from_str(&tag).expect("base64 and quotes are visible ASCII");
    [(header::ETAG, value)]
}

/// A successful write.
pub struct Written {
    pub context: Bytes,
    /// How many nodes took it for owners that are down.
    stand_ins: u32,
    /// The new number after an increment of a linearizable key.
    sum: Option<i64>,
}

impl Written {
    /// Takes the reply to a write. None: it has failed.
    pub fn of(reply: Reply) -> Option<Written> {
        match reply.split_sum() {
            (Reply::Written { context, stand_ins }, sum) => {
                Some(Written { context, stand_ins, sum })
            }
            _ => None,
        }
    }

    pub fn json(&self) -> Value {
        let mut body = json!({"version": token::encode(&self.context)});
        if let Some(sum) = self.sum {
            body["value"] = sum.into();
        }
        if self.stand_ins > 0 {
            body["stand_ins"] = self.stand_ins.into();
        }
        body
    }
}

impl IntoResponse for Written {
    fn into_response(self) -> Response {
        (etag(&self.context), Json(self.json())).into_response()
    }
}

pub fn not_modified(context: &[u8]) -> Response {
    (StatusCode::NOT_MODIFIED, etag(context), VARY).into_response()
}

pub fn deleted(context: &[u8]) -> Response {
    (StatusCode::NO_CONTENT, etag(context)).into_response()
}

pub fn read(answer: Answer, form: Form) -> Response {
    let Answer { values, context } = &answer;
    match values.as_slice() {
        [] => {
            // The token covers the tombstone: a writer can show that it has seen the deletion.
            let problem = Problem::not_found("not found");
            match context.is_empty() {
                true => problem.into_response(),
                false => (etag(context), problem).into_response(),
            }
        }
        [one] if form == Form::Raw || (form == Form::AsStored && !is_enveloped(&one.payload)) => {
            let headers = [(header::CONTENT_TYPE, content_type(&one.payload))];
            (etag(context), VARY, headers, one.payload.value.clone()).into_response()
        }
        [_] => (etag(context), VARY, Json(Found::of(&answer))).into_response(),
        _ => {
            (StatusCode::MULTIPLE_CHOICES, etag(context), Json(Found::of(&answer))).into_response()
        }
    }
}

/// Whether the value was written under `value`.
fn is_enveloped(payload: &Payload) -> bool {
    payload.content_type.is_empty() || payload.content_type == EMBEDDED_JSON
}

fn content_type(payload: &Payload) -> HeaderValue {
    match HeaderValue::from_bytes(&payload.content_type) {
        Ok(stored) if stored == EMBEDDED_JSON => HeaderValue::from_static("application/json"),
        Ok(stored) if !stored.is_empty() => stored,
        _ => HeaderValue::from_static("application/octet-stream"),
    }
}

/// The same content as gRPC's Status, as JSON.
pub fn status(
    status: &StatusReply,
    report: &crate::inbox::Report,
    why_not_ready: Option<&str>,
) -> Response {
    let agreement = report.agreement.as_ref();
    let inactive = report.inactive_features.iter().map(|it| (&it.feature, json!(it.waits_for())));
    // These fields of the reply contain JSON as text.
    let parsed = |text: &String| quorate_schema::json::read(text).unwrap_or(Value::Null);
    let members: Vec<Value> = status.members.iter().map(member).collect();
    Json(json!({
        "id": status.id,
        "incarnation": status.incarnation,
        "epoch": status.epoch,
        "ready": status.ready,
        "why_not_ready": why_not_ready,
        "version": status.version,
        "cluster_id": agreement.map_or(status.fingerprint, |it| it.id).to_string(),
        "features": agreement.map(|it| it.features.clone()).unwrap_or_default(),
        "inactive_features": Value::from_iter(inactive),
        "replicas": status.replicas,
        "partitioning": parsed(&quorate_strategies::registry::unmarked(&status.partitioning)),
        "conflict": parsed(&status.conflict),
        "compaction": parsed(&status.compaction),
        "detection": parsed(&status.detection),
        "handoff": parsed(&status.handoff),
        "repair": parsed(&status.repair),
        "engine": parsed(&status.engine),
        "data_bytes": status.data_bytes,
        "behind": status.behind,
        "comparing": status.comparing,
        "differing_keys": status.differing_keys,
        "oldest_write_ms": status.oldest_write_ms,
        "hints_dropped": status.hints_dropped,
        "hints_paused": status.hints_paused,
        "problem": Some(&status.problem).filter(|problem| !problem.is_empty()),
        "warnings": Vec::from_iter(losses::warning(report).iter().chain(&report.warnings)),
        "hot_keys": super::activity::hot_keys(status),
        "members": members,
    }))
    .into_response()
}

fn member(member: &MemberStatus) -> Value {
    json!({
        "id": member.id,
        "incarnation": member.incarnation,
        "grpc": member.grpc,
        "http": member.http,
        "verdict": member.verdict,
        "score": member.score,
        "weight": member.weight,
        "rack": member.rack,
        "data_center": member.data_center,
        "owns_first": member.owns_first,
        "owns_any": member.owns_any,
        "change": member.change,
    })
}
