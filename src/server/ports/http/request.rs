//! Turns HTTP requests into requests to the node.

use super::conditions::{is_cached, weight};
use super::error::Problem;
use super::response::{self, Form};
use super::uri::{pairs, percent_decode};
use super::writes::write;
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use axum::body::{Body, HttpBody};
use axum::extract::{Extension, State};
use axum::http::{HeaderMap, Uri, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use quorate_api::{Level, Operation, Reply, Request, token, ttl};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;
use std::sync::Arc;
use std::time::Duration;
use tokio_stream::StreamExt;

const JSON: &str = "application/json";

const PUT_BODY: &str = "{\"value\": \"text\"} with an optional \"ttl\" in seconds; \
    with `?raw` or another Content-Type, any body is stored as it is";
const INCREMENT_BODY: &str = "{\"by\": 1}";

/// A character of JSON text may take six bytes (`\u0000`), and there are braces and field names.
const JSON_OVERHEAD: usize = 6;

/// How long a client may take to send a body.
const BODY_TIME: Duration = Duration::from_secs(60);

pub async fn get(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let query = Query::parse(&uri, &["r", "sloppy", "raw", "json", "siblings"])?;
    let operation = if query.newest { Operation::GetNewest } else { Operation::Get };
    let form = form(&query, &headers);
    let request = request(&uri, &headers, operation, query)?;
    let answer = match serve(&node, request, &call).await? {
        Reply::Read(answer) => answer,
        _ => return Err(unexpected()),
    };
    // Conditions apply only where the response would be a success.
    if answer.values.len() == 1 && is_cached(&headers, &answer)? {
        return Ok(response::not_modified(&answer.context));
    }
    let sizes = answer.values.iter().map(|it| it.payload.value.len() + it.version.0.len());
    let most = JSON_OVERHEAD * (sizes.sum::<usize>() + answer.context.len());
    if node.bodies.take(most)?.is_none() {
        return Ok(response::read(answer, form));
    }
    let (head, body) = {
        let _share = node.bodies.take(most / JSON_OVERHEAD)?;
        let _turn = node.large_messages.lock().await;
        tokio::task::yield_now().await;
        response::read(answer, form).into_parts()
    };
    Ok(Response::from_parts(
        head,
        node.bodies.keep(read(&node, body, usize::MAX, 0).await?)?.into(),
    ))
}

/// The query decides, then the `Accept` header.
fn form(query: &Query, headers: &HeaderMap) -> Form {
    let (json, raw) = (weight(headers, JSON), weight(headers, "application/octet-stream"));
    match () {
        () if query.raw => Form::Raw,
        () if query.json || (json > Some(0.0) && json >= raw) => Form::Json,
        () if raw > Some(0.0) || json.is_some() => Form::Raw,
        () => Form::AsStored,
    }
}

pub async fn put(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let request = put_request(&node, &uri, &headers, body).await?;
    Ok(write(&node, request, &headers, &call).await?.into_response())
}

pub async fn delete(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let query = Query::parse(&uri, &["w", "sloppy", "version"])?;
    let limit = node.config.cluster.limits.value_bytes.max(1024);
    if !body.is_end_stream() && names_a_version(&read(&node, body, limit, limit).await?) {
        let why = "found a version in the body; allowed: as `If-Match` or `?version=`";
        return Err(Problem::bad_request(why));
    }
    let request = request(&uri, &headers, Operation::Delete, query)?;
    Ok(response::deleted(&write(&node, request, &headers, &call).await?.context))
}

/// The body of a DELETE is ignored. Ignoring a version in it would delete more than was meant.
fn names_a_version(body: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct Fields {
        version: Option<IgnoredAny>,
        context: Option<IgnoredAny>,
    }
    parse(body, "").is_ok_and(|it: Fields| it.version.or(it.context).is_some())
}

pub async fn increment(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let request = increment_request(&node, &uri, &headers, body).await?;
    Ok(write(&node, request, &headers, &call).await?.into_response())
}

/// Never returns `Reply::Failed`.
pub async fn serve(node: &NodeHandle, request: Request, call: &Call) -> Result<Reply, Problem> {
    Problem::unless_done(node.call(request, call).await?)
}

pub fn unexpected() -> Problem {
    Problem::internal("the node's reply does not fit the request")
}

/// The JSON body of a PUT.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PutBody<'a> {
    #[serde(borrow)]
    value: &'a RawValue,
    /// Not `f64`: to refuse a long string, serde would first escape all of it.
    #[serde(default, borrow)]
    ttl: Option<&'a RawValue>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct IncrementBody {
    by: i64,
}

async fn put_request(
    node: &NodeHandle,
    uri: &Uri,
    headers: &HeaderMap,
    body: Body,
) -> Result<Request, Problem> {
    let query = Query::parse(uri, &["w", "sloppy", "ttl", "raw", "version"])?;
    if headers.get_all(header::CONTENT_ENCODING).iter().any(|it| it != "identity") {
        let why = "`Content-Encoding` is not stored, so readers could not decode the value; send \
                   it plain, or with a type such as `Content-Type: application/gzip`";
        return Err(Problem::bad_request(why));
    }
    if headers
        .get_all(header::TRANSFER_ENCODING)
        .iter()
        .any(|it| !it.as_bytes().eq_ignore_ascii_case(b"chunked"))
    {
        return Err(Problem::bad_request("found another `Transfer-Encoding`; allowed: chunked"));
    }
    if headers.contains_key(header::CONTENT_RANGE) {
        return Err(Problem::bad_request("found `Content-Range`; allowed: a whole value"));
    }
    let limit = node.config.cluster.limits.value_bytes;
    let content_type = headers.get(header::CONTENT_TYPE);
    let is_json = !query.raw && content_type.is_some_and(|it| is_media_type(it.as_bytes(), JSON));
    let most = if is_json { limit * JSON_OVERHEAD + 1024 } else { limit };
    let body = read(node, body, most, limit).await?;
    let (value, ttl_ms, content_type) = if is_json {
        if let Some(_share) = node.bodies.take(body.len())? {
            let _turn = node.large_messages.lock().await;
            tokio::task::yield_now().await;
        }
        let PutBody { value, ttl } = parse(&body, PUT_BODY)?;
        let in_body = ttl.map(|it| ttl::parse(it.get())).transpose()?;
        let (value, content_type) = super::value::stored(value)?;
        (value, in_body.or(query.ttl_ms), content_type)
    } else {
        let raw = content_type.map_or(&b"application/octet-stream"[..], |it| it.as_bytes());
        (body, query.ttl_ms, Bytes::copy_from_slice(raw))
    };
    if value.len() > limit {
        return Err(value_too_large(limit));
    }
    let operation = Operation::Put { value, content_type, flags: 0, ttl_ms };
    request(uri, headers, operation, query)
}

async fn increment_request(
    node: &NodeHandle,
    uri: &Uri,
    headers: &HeaderMap,
    body: Body,
) -> Result<Request, Problem> {
    let query = Query::parse(uri, &["w", "sloppy", "version"])?;
    let IncrementBody { by } = parse(&read(node, body, 1024, 1024).await?, INCREMENT_BODY)?;
    request(uri, headers, Operation::Sum(by), query)
}

/// The request for the key of a path. Its context is the query's `version`.
pub fn request(
    uri: &Uri,
    headers: &HeaderMap,
    operation: Operation,
    query: Query,
) -> Result<Request, Problem> {
    let level = level(headers, if operation.is_read() { query.r } else { query.w })?;
    let (key, context, sloppy) = (key(uri)?, query.version, query.sloppy);
    Ok(Request { key, operation, level, context, timeout_ms: None, sloppy })
}

/// The token in a field or parameter of this name.
pub fn version(name: &str, text: &str) -> Result<Bytes, Problem> {
    token::decode(text).map_err(|error| Problem::bad_request(format!("`{name}`: {error}")))
}

/// Parses a JSON object. A list is refused, which serde would accept in its place.
pub fn parse<'a, T: Deserialize<'a>>(body: &'a [u8], expected: &str) -> Result<T, Problem> {
    let refused = |what: &str| {
        Problem::bad_request(format!("malformed JSON body: {what}; expected {expected}"))
    };
    match body.trim_ascii_start().first() {
        Some(b'{') => serde_json::from_slice(body).map_err(|error| refused(&error.to_string())),
        Some(_) => Err(refused("it is not an object")),
        None => Err(refused("it is empty")),
    }
}

/// The whole body, at most `most` bytes. The error message names `limit`.
pub async fn read(
    node: &NodeHandle,
    body: Body,
    most: usize,
    limit: usize,
) -> Result<Bytes, Problem> {
    let unreadable =
        |why: String| Problem::bad_request(format!("the body could not be read: {why}"));
    let reading = async {
        let (mut parts, mut all, mut _share) = (body.into_data_stream(), Vec::new(), None);
        while let Some(part) = parts.next().await {
            all.extend_from_slice(&part.map_err(|error| unreadable(error.to_string()))?);
            if all.len() > most {
                return Err(value_too_large(limit));
            }
            _share = node.bodies.take(all.len())?;
            // A body may come byte by byte.
            tokio::task::consume_budget().await;
        }
        Ok(all.into())
    };
    tokio::time::timeout(BODY_TIME, reading).await.map_err(|late| unreadable(late.to_string()))?
}

fn value_too_large(limit: usize) -> Problem {
    Problem::too_large(format!("the body is too long; allowed here: {limit} bytes of content"))
}

/// The query's level if there is one, else the header's, else the node's default.
pub fn level(headers: &HeaderMap, query: Option<String>) -> Result<Option<Level>, Problem> {
    let text = match (query, headers.get("consistency")) {
        (Some(text), _) => text,
        (None, Some(header)) => String::from_utf8_lossy(header.as_bytes()).into_owned(),
        (None, None) => return Ok(None),
    };
    text.trim()
        .parse()
        .map(Some)
        .map_err(|unknown: quorate_api::UnknownLevel| Problem::bad_request(unknown.to_string()))
}

/// The key of `…/kv/{key}/…` or `…/sets/{key}`: bytes, whatever their encoding.
pub fn key(uri: &Uri) -> Result<Bytes, Problem> {
    let mut segments = uri.path().split('/').skip_while(|it| !["kv", "sets"].contains(it));
    let segment = segments.nth(1).unwrap_or("");
    if segment.is_empty() {
        return Err(Problem::bad_request("the key is empty; allowed: at least 1 byte"));
    }
    percent_decode(segment)
}

/// The parameters of a query.
#[derive(Debug, Default)]
pub struct Query {
    pub r: Option<String>,
    pub w: Option<String>,
    pub sloppy: Option<bool>,
    pub version: Option<Bytes>,
    ttl_ms: Option<u64>,
    raw: bool,
    json: bool,
    newest: bool,
}

impl Query {
    /// If a parameter is repeated, the last value counts.
    pub fn parse(uri: &Uri, allowed: &[&str]) -> Result<Query, Problem> {
        let mut query = Query::default();
        for pair in pairs(uri, allowed) {
            let (name, value) = pair?;
            match name {
                "r" => query.r = Some(value.to_string()),
                "w" => query.w = Some(value.to_string()),
                "sloppy" => {
                    let refused = || {
                        let message = format!("`sloppy` is `{value}`; allowed: true or false");
                        Problem::bad_request(message)
                    };
                    query.sloppy = Some(value.parse().map_err(|_| refused())?);
                }
                "siblings" if ["all", "newest"].contains(&value) => query.newest = value != "all",
                "siblings" => {
                    let message = format!("`siblings` is `{value}`; allowed: all or newest");
                    return Err(Problem::bad_request(message));
                }
                "version" => query.version = Some(version(name, value)?),
                "raw" => query.raw = value != "false",
                "json" => query.json = value != "false",
                _ => query.ttl_ms = Some(ttl::parse(value)?),
            }
        }
        Ok(query)
    }
}

/// Whether a content type such as `text/plain; charset=utf-8` is of this kind, without its
/// parameters.
fn is_media_type(content_type: &[u8], kind: &str) -> bool {
    let end = content_type.iter().position(|byte| *byte == b';').unwrap_or(content_type.len());
    content_type[..end].trim_ascii().eq_ignore_ascii_case(kind.as_bytes())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn keys_are_any_bytes() {
        let key = |path: &str| key(&path.parse::<Uri>().unwrap());
        assert_eq!(key("/v1/kv/plain").unwrap(), "plain");
        assert_eq!(key("/api/v1/kv/a%2Fb%00%fF").unwrap(), &b"a/b\0\xff"[..]);
        assert_eq!(key("/v1/kv/counter/increment").unwrap(), "counter");
        assert_eq!(key("/v1/kv/%2Fkv%2F").unwrap(), "/kv/");
        for bad in
            ["/v1/kv/", "/v1/kv/%", "/v1/kv/%4", "/v1/kv/%4x", "/v1/kv/%%41", "/v1/kv//increment"]
        {
            assert!(key(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_media_type_is_known_with_its_parameters_and_in_any_case() {
        assert!(is_media_type(b"Application/JSON; charset=utf-8", JSON));
        assert!(!is_media_type(b"application/jsonl", JSON));
    }

    #[test]
    fn a_query_knows_its_parameters() {
        let uri: Uri = "/v1/kv/k?r=2&raw".parse().unwrap();
        let query = Query::parse(&uri, &["r", "raw"]).unwrap();
        assert_eq!((query.r.as_deref(), query.raw), (Some("2"), true));
        assert!(Query::parse(&uri, &["w", "sloppy"]).is_err());
        let uri: Uri = "/v1/kv/k?ttl=soon".parse().unwrap();
        assert!(Query::parse(&uri, &["ttl"]).is_err());
    }
}
