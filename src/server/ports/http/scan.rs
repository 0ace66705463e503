//! `GET /v1/kv`, one page of a scan, and `PUT /v1/kv/{key}/record`, which restores a record.

use super::error::Problem;
use super::request::{key, level, read, serve};
use super::uri::Parameters;
use super::writes::Unconditional;
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use axum::body::Body;
use axum::extract::{Extension, State};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use quorate_api::scan::{Detail, LIMIT_MAX, Page, Scan};
use quorate_api::{Level, Operation, Request, token};
use quorate_strategies::conflict::Record;
use std::sync::Arc;

pub async fn page(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let allowed = ["prefix", "start", "end", "from", "limit", "cursor", "detail", "r"];
    let query = Parameters::of(&uri, &allowed)?;
    let limit = query.parse("limit", &format!("1 to {LIMIT_MAX}"), |text| text.parse().ok())?;
    let cursor = query.parse("cursor", "that of an earlier page", |it| token::decode(it).ok())?;
    let detail = query.parse("detail", "keys, values or records", Detail::named)?;
    let scan = Scan::default().between(query.bytes("start"), query.bytes("end"));
    let mut scan = scan.at(cursor.unwrap_or_default());
    scan.prefix = query.bytes("prefix");
    (scan.limit, scan.detail) = (limit.unwrap_or(scan.limit), detail.unwrap_or(scan.detail));
    let (scan, level) = (Operation::Scan(Box::new(scan)), level(&headers, query.text("r"))?);
    let reply = serve(&node, request(query.bytes("from"), scan, level), &call).await?;
    let page = node.page(reply, &call)?;
    let body = node.bodies.keep(document(&page))?;
    Ok(([(header::CONTENT_TYPE, "application/json")], body).into_response())
}

pub async fn restore(
    _: Unconditional,
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Result<StatusCode, Problem> {
    let level = level(&headers, Parameters::of(&uri, &["w"])?.text("w"))?;
    let limit = node.config.cluster.limits.record_bytes;
    let record = Record::decode(read(&node, body, limit, limit).await?).map_err(|error| {
        Problem::bad_request(format!("{error}; allowed: the decoded `record_base64` of a scan"))
    })?;
    serve(&node, request(key(&uri)?, Operation::Restore(record), level), &call).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn request(key: Bytes, operation: Operation, level: Option<Level>) -> Request {
    Request { key, operation, level, context: None, timeout_ms: None, sloppy: Some(false) }
}

fn document(page: &Page) -> Bytes {
    let mut out = b"{\"items\":[".to_vec();
    for (index, entry) in page.entries.iter().enumerate() {
        out.extend((index > 0).then_some(b','));
        entry.write_json(&mut out, true);
    }
    let cursor = serde_json::json!(page.cursor.as_deref().map(token::encode));
    out.extend_from_slice(format!("],\"cursor\":{cursor}}}").as_bytes());
    out.into()
}
