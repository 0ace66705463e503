//! `GET` and `POST /v1/sets/{key}`.

use super::conditions::is_cached;
use super::error::Problem;
use super::request::{Query, parse, read, request, serve, unexpected};
use super::response::not_modified;
use super::writes::write;
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use axum::body::Body;
use axum::extract::{Extension, State};
use axum::http::{HeaderMap, Uri, header};
use axum::response::{IntoResponse, Response};
use quorate_api::{Failure, Operation, Reply, token};
use quorate_strategies::conflict::SetChange;
use serde::Deserialize;
use serde_json::json;
use std::sync::Arc;

const BODY: &str = r#"{"add": ["tea"], "remove": ["milk"]} with an optional "version""#;

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct ChangeBody {
    add: Vec<String>,
    remove: Vec<String>,
    version: Option<String>,
}

pub async fn get(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let query = Query::parse(&uri, &["r", "sloppy"])?;
    let request = request(&uri, &headers, Operation::Get, query)?;
    let answer = match serve(&node, request, &call).await? {
        Reply::Read(answer) => answer,
        _ => return Err(unexpected()),
    };
    let no_set = || Failure::Invalid("the key holds a value that is not a set".into());
    let (elements, version) =
        (answer.elements().ok_or_else(no_set)?, token::encode(&answer.context));
    if !answer.values.is_empty() && is_cached(&headers, &answer)? {
        return Ok(not_modified(&answer.context));
    }
    let body = json!({ "elements": elements, "version": version }).to_string();
    let headers = [
        (header::CONTENT_TYPE, "application/json".into()),
        (header::ETAG, format!("\"{version}\"")),
    ];
    Ok((headers, node.bodies.keep(body.into())?).into_response())
}

pub async fn post(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let mut query = Query::parse(&uri, &["w", "sloppy", "version"])?;
    let limit = node.config.cluster.limits.value_bytes + (64 << 10);
    let ChangeBody { add, remove, version } = parse(&read(&node, body, limit, limit).await?, BODY)?;
    if let Some(text) = version {
        query.version = Some(super::request::version("version", &text)?);
    }
    let request = request(&uri, &headers, Operation::Set(SetChange { add, remove }), query)?;
    Ok(write(&node, request, &headers, &call).await?.into_response())
}
