//! `POST /v1/batch`: requests for several keys, each with its own outcome.

use super::error::Problem;
use super::request::{Query, level, parse, read, serve, unexpected, version};
use super::response::Written;
use super::value::{self, Found};
use super::writes::{Unconditional, guarded};
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use axum::body::Body;
use axum::extract::{Extension, State};
use axum::http::{HeaderMap, Uri, header};
use axum::response::{IntoResponse, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use futures_util::StreamExt;
use quorate_api::guard::Writes;
use quorate_api::{Operation, Reply, Request, token, ttl};
use quorate_strategies::conflict::Answer;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::json;
use serde_json::value::RawValue;
use std::collections::HashSet;
use std::sync::Arc;

const MAX_REQUESTS: usize = 1_000;
/// The limit of the body. Once the response is this long, further reads fail.
const MAX_BYTES: usize = 8 << 20;
const IN_FLIGHT: usize = 16;

const BODY: &str = r#"{"requests": [{"op": "get", "key": "a"}, …]}"#;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Batch<'a> {
    #[serde(borrow)]
    requests: Vec<Item<'a>>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Op {
    Get,
    Put,
    Delete,
    Increment,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Item<'a> {
    op: Op,
    key: Option<String>,
    key_base64: Option<String>,
    #[serde(default, borrow, deserialize_with = "null_is_a_value")]
    value: Option<&'a RawValue>,
    value_base64: Option<String>,
    content_type: Option<String>,
    #[serde(borrow)]
    ttl: Option<&'a RawValue>,
    version: Option<String>,
    if_version: Option<String>,
    by: Option<i64>,
}

fn null_is_a_value<'a, D: Deserializer<'a>>(from: D) -> Result<Option<&'a RawValue>, D::Error> {
    Deserialize::deserialize(from).map(Some)
}

pub async fn post(
    _: Unconditional,
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let query = Query::parse(&uri, &["r", "w", "sloppy"])?;
    let (r, w) = (level(&headers, query.r)?, level(&headers, query.w)?);
    let body = read(&node, body, MAX_BYTES, MAX_BYTES).await?;
    let _requests_share = node.bodies.take(body.len())?;
    let requests = requests(&body)?;
    drop(body);
    let (node, call, sloppy) = (&node, &call, query.sloppy);
    let answer = |request: Request| async move {
        let (key, is_get) = (request.key.clone(), request.operation == Operation::Get);
        let level = if is_get { r } else { w };
        (key, is_get, serve(node, Request { level, sloppy, ..request }, call).await)
    };
    let mut replies = futures_util::stream::iter(requests).map(answer).buffered(IN_FLIGHT);
    let (mut text, mut shares) = (br#"{"results":["#.to_vec(), Vec::new());
    let mut separator: &[u8] = b"";
    while let Some((key, is_get, reply)) = replies.next().await {
        let is_read = is_get && reply.is_ok();
        let mut outcome = match reply {
            Ok(Reply::Read(answer)) if is_get => found(&key, &answer),
            Ok(reply) => written(&key, reply),
            Err(problem) => failed(&key, &problem),
        };
        // Writes are done by now, so only the result of a read may be withheld.
        if is_read {
            let share = match text.len() {
                ..MAX_BYTES => node.bodies.take(outcome.len()).map_err(Problem::from),
                _ => Err(Problem::too_large("the response is full; read this key again")),
            };
            match share {
                Ok(share) => shares.push(share),
                Err(problem) => outcome = failed(&key, &problem),
            }
        }
        text.extend_from_slice(std::mem::replace(&mut separator, b","));
        text.append(&mut outcome);
    }
    text.extend_from_slice(b"]}");
    let body = crate::budget::tie(Some(shares), text.into());
    Ok(([(header::CONTENT_TYPE, "application/json")], body).into_response())
}

/// Checks the whole batch before any of it runs.
fn requests(body: &[u8]) -> Result<Vec<Request>, Problem> {
    let Batch { requests } = parse(body, BODY)?;
    if requests.len() > MAX_REQUESTS {
        let why = format!("found {} requests; allowed: at most {MAX_REQUESTS}", requests.len());
        return Err(Problem::too_large(why));
    }
    let mut keys = HashSet::new();
    let checked = |(at, item): (usize, Item<'_>)| {
        let once = |request: Request| match keys.insert(request.key.clone()) {
            true => Ok(request),
            false => Err(Problem::bad_request("the key is repeated; allowed: each key once")),
        };
        item.request().and_then(once).map_err(|problem| problem.at(&format!("requests[{at}]")))
    };
    requests.into_iter().enumerate().map(checked).collect()
}

impl Item<'_> {
    fn request(self) -> Result<Request, Problem> {
        let operation = self.operation()?;
        let key = match (self.key, self.key_base64) {
            (Some(key), None) => key.into(),
            (None, Some(key)) => decode("key_base64", &key)?,
            _ => return Err(Problem::bad_request("expected either `key` or `key_base64`")),
        };
        let context = self.version.map(|text| version("version", &text)).transpose()?;
        let request =
            Request { key, operation, level: None, context, timeout_ms: None, sloppy: None };
        let Some(text) = self.if_version else { return Ok(request) };
        if request.operation.is_read() || request.context.is_some() {
            let why = "found `if_version`; allowed: on a write without `version`";
            return Err(Problem::bad_request(why));
        }
        Ok(guarded(request, Writes::Conditional, Some(version("if_version", &text)?)))
    }

    fn operation(&self) -> Result<Operation, Problem> {
        let has_payload = self.value.or(self.ttl).is_some()
            || self.value_base64.is_some()
            || self.content_type.is_some();
        match (self.op, has_payload, self.by) {
            (Op::Get, false, None) => Ok(Operation::Get),
            (Op::Delete, false, None) => Ok(Operation::Delete),
            (Op::Increment, false, Some(by)) => Ok(Operation::Sum(by)),
            (Op::Put, _, None) => self.put(),
            _ => Err(Problem::bad_request(
                "the fields do not fit `op`: increment needs `by`, and only put takes a value, \
                 `content_type` and `ttl`",
            )),
        }
    }

    fn put(&self) -> Result<Operation, Problem> {
        let (value, implied) = match (self.value, &self.value_base64) {
            (Some(value), None) => value::stored(value)?,
            (None, Some(text)) => {
                (decode("value_base64", text)?, "application/octet-stream".into())
            }
            _ => return Err(Problem::bad_request("expected either `value` or `value_base64`")),
        };
        let content_type = self.content_type.clone().map_or(implied, Bytes::from);
        let ttl_ms = self.ttl.map(|it| ttl::parse(it.get())).transpose()?;
        Ok(Operation::Put { value, content_type, flags: 0, ttl_ms })
    }
}

fn decode(field: &str, text: &str) -> Result<Bytes, Problem> {
    let refused = |error| Problem::bad_request(format!("`{field}` is not base64: {error}"));
    STANDARD.decode(text).map(Bytes::from).map_err(refused)
}

fn found(key: &[u8], answer: &Answer) -> Vec<u8> {
    match answer.values.len() {
        0 => result(key, 404, json!({"version": token::encode(&answer.context)})),
        1 => result(key, 200, Found::of(answer)),
        _ => result(key, 300, Found::of(answer)),
    }
}

fn written(key: &[u8], reply: Reply) -> Vec<u8> {
    match Written::of(reply) {
        Some(written) => result(key, 200, written.json()),
        None => failed(key, &unexpected()),
    }
}

fn failed(key: &[u8], problem: &Problem) -> Vec<u8> {
    result(key, problem.status().as_u16(), problem)
}

fn result(key: &[u8], status: u16, fields: impl Serialize) -> Vec<u8> {
    #[derive(Serialize)]
    struct Outcome<'a, T> {
        #[serde(flatten)]
        key: value::Key<'a>,
        status: u16,
        #[serde(flatten)]
        fields: T,
    }
    serde_json::to_vec(&Outcome { key: value::Key::of(key), status, fields })
        .expect("the fields are an object")
}
