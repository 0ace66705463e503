//! The HTTP API: JSON or raw bytes, health checks and metrics.
//!
//! ```text
//!   PUT    /v1/kv/{key}            {"value": "…", "ttl": 60}, or raw bytes, ?ttl=60
//!                                  → 200 {"version"}
//!   GET    /v1/kv/{key}            → 200 {"value", "version"} or raw bytes · 300 siblings · 404
//!   GET    /v1/kv?prefix=&cursor=  → 200 {"items", "cursor"}
//!   DELETE /v1/kv/{key}            → 204
//!   POST   /v1/kv/{key}/increment  {"by": 1} → 200 {"version", "value"}
//!   PUT    /v1/faults              conditions of `quorate-faults`, if the node allows them
//!   GET    /health/live · /health/serving · /health/ready · /metrics · /v1/status · /v1/activity
//! ```
//!
//! `/api/v1/…` is the same as `/v1/…`. A key is one percent-encoded path segment of any bytes.
//!
//! # Consistency levels
//!
//! The header `Consistency` (strong, eventual, one, two, quorum, all or a number) says how many
//! replicas take part. The query parameters `r` (for reads) and `w` (for writes) override it.
//!
//! # Versions
//!
//! Every response carries a version token, in its body and as `ETag`. A write can send the token of
//! an earlier response as `If-Match`, to say which version its writer has seen. For a linearizable
//! key that is a condition: if the key has another version, the write fails with 412. For others it
//! is none:
//!
//! * Under `vector_clock` the write replaces what its writer has seen. Other values stay as
//!   siblings.
//! * Under `lww` the write replaces all values, also those that its writer has not seen.
//!
//! `If-None-Match: *` lets a linearizable key be written only if it has no value. For other keys it
//! is refused with 400.
//!
//! # Values
//!
//! A value that was stored as JSON is returned as JSON, and raw bytes are returned raw, with their
//! content type. `?json` or `Accept: application/json` always returns JSON, with bytes that are not
//! UTF-8 as `value_base64`. `?raw` always returns the bytes. Siblings are always JSON.
//!
//! # Caveats
//!
//! An HTTP request costs several times the CPU of one in a batched gRPC session. Values are not
//! streamed, and there are no range requests.

mod activity;
mod admin;
mod batch;
mod conditions;
mod connections;
mod error;
mod keyspaces;
mod openapi;
mod page;
mod request;
mod response;
mod scan;
mod sets;
mod uri;
mod value;
mod writes;

use crate::access::rules::{self, Rule};
use crate::budget::calls::Call;
use crate::budget::{SMALL_BYTES, tie, tie_header};
use crate::metrics::Snapshot;
use crate::net::listener::Listener;
use crate::node::handle::NodeHandle;
use crate::system::process::Process;
use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::{ConnectInfo, Extension, MatchedPath, Request, State};
use axum::http::{Method, StatusCode, Version, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, get, patch, post, put};
use connections::{Connections, Origin};
use error::Problem;
use http_body_util::StreamBody;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Poll, ready};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// A body that was not read ends a connection of HTTP/1. The client must not send more on it.
const CLOSE: [(header::HeaderName, header::HeaderValue); 1] =
    [(header::CONNECTION, header::HeaderValue::from_static("close"))];

/// For every response that does not set them itself. A stored value has the content type that its
/// writer chose, but must neither run as a page of this origin nor be loaded into another page.
const INERT: [(header::HeaderName, &str); 3] = [
    (header::CONTENT_SECURITY_POLICY, "sandbox; default-src 'none'; frame-ancestors 'none'"),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
];

/// All routes of a node.
pub fn router(node: Arc<NodeHandle>) -> Router {
    versioned(&node)
        .route("/", get(page::html))
        .route("/openapi.json", get(openapi::document))
        .route("/health/live", get(live))
        .route("/health/ready", get(ready))
        .route("/health/serving", get(serving))
        .route("/metrics", get(metrics))
        .fallback(unknown_path)
        .method_not_allowed_fallback(wrong_method)
        .layer(from_fn_with_state(Arc::clone(&node), count))
        .with_state(node)
}

/// Serves each route under both prefixes. `Router::nest` would rewrite the URI of every request.
struct Versioned(Router<Arc<NodeHandle>>);

impl Versioned {
    fn route(self, path: &str, methods: MethodRouter<Arc<NodeHandle>>) -> Versioned {
        let add = |all, prefix| Router::route(all, &format!("{prefix}{path}"), methods.clone());
        Versioned(["/v1", "/api/v1"].into_iter().fold(self.0, add))
    }
}

fn versioned(node: &Arc<NodeHandle>) -> Router<Arc<NodeHandle>> {
    let key = get(request::get).put(request::put).delete(request::delete);
    let if_open = from_fn_with_state(Arc::clone(node), when_open);
    let keyspace = patch(keyspaces::alter).delete(keyspaces::remove).route_layer(if_open.clone());
    Versioned(Router::new())
        .route("/kv", get(scan::page))
        .route("/kv/{key}/record", put(scan::restore))
        .route("/kv/", key.clone())
        .route("/kv/{key}", key)
        .route("/kv/{key}/increment", post(request::increment))
        .route("/batch", post(batch::post))
        .route("/sets/{key}", get(sets::get).post(sets::post))
        .route("/keyspaces", get(keyspaces::list).post(keyspaces::create).route_layer(if_open))
        .route("/keyspaces/{name}", keyspace)
        .route("/status", get(status))
        .route("/activity", get(activity::get))
        .route("/ring", get(page::ring))
        .route("/faults", put(admin::put_faults))
        .route("/admin/compact", get(admin::get_compaction).post(admin::post_compaction))
        .route("/replication", get(admin::get_factor).put(admin::put_factor))
        .0
}

/// Authorizes a request, and counts it until its client has read the response. One connection of
/// HTTP/2 has hundreds.
async fn count(State(node): State<Arc<NodeHandle>>, mut request: Request, next: Next) -> Response {
    let route = request.extensions().get().map(MatchedPath::as_str);
    let rule = rules::of_route(request.method(), route);
    // A node that is only busy must not be restarted.
    let bytes = if rule == Some(Rule::Probe) { 0 } else { 2 * SMALL_BYTES };
    let origin = request.extensions().get::<ConnectInfo<Origin>>();
    let Ok((call, room)) = node.begin(origin.map(|it| Arc::clone(&it.0.0)), rule, bytes) else {
        return (CLOSE, Problem::unavailable("too many requests are open")).into_response();
    };
    let sent = request.body().size_hint().upper().map_or(usize::MAX, |it| it as usize);
    call.has_body(sent);
    request.extensions_mut().insert(Arc::clone(&call));
    if request.version() == Version::HTTP_2 {
        request = request.map(whole);
    }
    let is_read = [Method::PUT, Method::POST, Method::PATCH].contains(request.method());
    let access = node.authorize(&call, rule, &request);
    let response = match access {
        Ok(()) if rule == Some(Rule::Keys) => when_open(State(node), request, next).await,
        Ok(()) => next.run(request).await,
        Err(denied) => (CLOSE, Problem::from(denied)).into_response(),
    };
    let (mut head, body) = response.into_parts();
    if sent > 0 && (!is_read || matches!(head.status.as_u16(), 400 | 403 | 404 | 405 | 413)) {
        head.headers.extend(CLOSE);
    }
    head.headers.insert(header::CACHE_CONTROL, header::HeaderValue::from_static("no-store"));
    for (name, value) in INERT {
        head.headers.entry(name).or_insert(header::HeaderValue::from_static(value));
    }
    let body = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
    call.has_body(body.len());
    let room = Arc::new(room);
    tie_header(Arc::clone(&room), head.headers.get_mut(header::ETAG));
    Response::from_parts(head, tie(Some(room), body).into())
}

/// Fails at the end of a body that its client has given up. To the library, a stream that is reset
/// without an error has simply ended, and a part would be stored as the value.
fn whole(mut body: Body) -> Body {
    Body::new(StreamBody::new(futures_util::stream::poll_fn(move |context| {
        let frame = ready!(Pin::new(&mut body).poll_frame(context));
        let is_cut = frame.is_none() && !body.is_end_stream();
        Poll::Ready(if is_cut {
            Some(Err(axum::Error::new("the stream was reset")))
        } else {
            frame
        })
    })))
}

/// Passes requests on once the node takes them.
async fn when_open(State(node): State<Arc<NodeHandle>>, request: Request, next: Next) -> Response {
    match node.shared.admits().await {
        true => next.run(request).await,
        false => (CLOSE, Problem::unavailable(node.shared.why_closed())).into_response(),
    }
}

/// A strategy that hangs holds up its thread for good, and only a restart helps.
async fn live() -> (StatusCode, String) {
    probed(quorate_watchdog::hanging().map(|it| it.to_string()).as_deref(), "live")
}

async fn ready(State(node): State<Arc<NodeHandle>>) -> (StatusCode, String) {
    probed(node.probe(NodeHandle::why_not_ready).await, "ready")
}

async fn serving(State(node): State<Arc<NodeHandle>>) -> (StatusCode, String) {
    probed(node.probe(NodeHandle::why_not_serving).await, "serving")
}

fn probed(why_not: Option<&str>, state: &str) -> (StatusCode, String) {
    match why_not {
        None => (StatusCode::OK, format!("{state}\n")),
        Some(why) => (StatusCode::SERVICE_UNAVAILABLE, format!("{why}\n")),
    }
}

async fn metrics(State(node): State<Arc<NodeHandle>>, headers: header::HeaderMap) -> Response {
    let accept = headers.get(header::ACCEPT).and_then(|it| it.to_str().ok()).unwrap_or_default();
    let Some(report) = node.report().await else {
        return Problem::stopping().into_response();
    };
    let snapshot = Snapshot {
        report: *report,
        engine: node.engine_stats(std::time::Duration::from_secs(3)).await,
        process: Process::read(),
        ready: node.shared.why_not_ready().is_none(),
        serving: node.why_not_serving().is_none(),
        has_blocking_reads: node.has_blocking_reads,
        credentials: node.security.status(),
    };
    match snapshot.render() {
        Ok(text) if accept.contains("text/plain") && !accept.contains("openmetrics") => {
            let content_type = [(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")];
            (content_type, crate::metrics::to_prometheus_text(&text)).into_response()
        }
        Ok(text) => {
            let content_type = "application/openmetrics-text; version=1.0.0; charset=utf-8";
            ([(header::CONTENT_TYPE, content_type)], text).into_response()
        }
        Err(error) => Problem::internal(format!("metrics: {error}")).into_response(),
    }
}

async fn status(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
) -> Result<Response, Problem> {
    let report = node.report().await.ok_or_else(Problem::stopping)?;
    let status = call.caller()?.redact(node.status(&report).await);
    let why_not = node.why_not_ready().or(crate::node::factors::why_no_local_level(&node, &report));
    Ok(response::status(&status, &report, why_not))
}

async fn unknown_path(uri: axum::http::Uri) -> Problem {
    let why = "no such path; keys live under /v1/kv/{key}, with %2F for a slash in a key; \
               /openapi.json lists all routes";
    // With 404, a client would take its key for absent.
    if uri.path().contains("/v1/kv/") { Problem::bad_request(why) } else { Problem::not_found(why) }
}

async fn wrong_method() -> Problem {
    Problem::wrong_method()
}

pub fn serve(
    listener: Listener,
    node: Arc<NodeHandle>,
    closing: &CancellationToken,
) -> JoinHandle<io::Result<()>> {
    let until = closing.clone().cancelled_owned();
    let connections = Connections::new(listener, Arc::clone(&node));
    let routes = router(node).into_make_service_with_connect_info::<Origin>();
    let server = axum::serve(connections, routes).with_graceful_shutdown(until);
    tokio::spawn(server.into_future())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_body_that_stops_before_its_end_is_no_value() {
        let part = tokio_stream::once(Ok::<_, axum::Error>("part"));
        assert!(axum::body::to_bytes(whole(Body::from_stream(part)), 9).await.is_err());
        assert!(axum::body::to_bytes(whole("all".into()), 9).await.is_ok_and(|it| it == "all"));
    }
}
