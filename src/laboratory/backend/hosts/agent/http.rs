//! Asks a node for its health, status and metrics. The load does not use this.

use super::http;
use bytes::Bytes;
use http_body_util::BodyExt;
use hyper_util::client::legacy;
use hyper_util::client::legacy::ResponseFuture;
use parking_lot::Mutex;
use quorate_drivers::keyring;
use quorate_drivers::transport::Transport;
use quorate_measurement::generator::last_reads::SETTLE;
use quorate_security::Credentials;
use std::collections::BTreeMap;
use std::error::Error as _;
use std::io::{Error, ErrorKind};
use std::net::SocketAddr;
use std::sync::{Arc, LazyLock, Weak, mpsc};
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};
use tonic::codegen::http::{Method, Request};

pub const PROBE_LIMIT: Duration = Duration::from_millis(500);

/// Status code and body of `GET path`. `timeout` bounds the wait for each part of the reply.
pub fn get(address: SocketAddr, path: &str, timeout: Duration) -> Result<(u16, String), Error> {
    ask(address, Method::GET, path, "", timeout)
}

/// The same for `PUT path` with a body.
pub fn put(
    address: SocketAddr,
    path: &str,
    body: &str,
    timeout: Duration,
) -> Result<(u16, String), Error> {
    ask(address, Method::PUT, path, body, timeout)
}

fn ask(
    address: SocketAddr,
    method: Method,
    path: &str,
    body: &str,
    timeout: Duration,
) -> Result<(u16, String), Error> {
    // A thread of its own, because a caller may be inside another runtime.
    static RUNTIME: LazyLock<Result<Runtime, Error>> =
        LazyLock::new(|| Builder::new_multi_thread().worker_threads(1).enable_all().build());
    let runtime = RUNTIME.as_ref().map_err(Error::other)?;
    let transport = transport(address).map_err(Error::other)?;
    let (request, body) = (Request::builder().method(method), Bytes::from(body.to_string()));
    let response = transport.send(request, address, path, body).map_err(Error::other)?;
    let (done, outcome) = mpsc::channel();
    runtime.spawn(async move { done.send(receive(response, timeout).await) });
    outcome.recv().map_err(Error::other)?
}

async fn receive(response: ResponseFuture, limit: Duration) -> Result<(u16, String), Error> {
    let mut response = tokio::time::timeout(limit, response).await?.map_err(root_cause)?;
    let mut body = Vec::new();
    while let Some(frame) = tokio::time::timeout(limit, response.frame()).await? {
        body.extend_from_slice(&frame.map_err(Error::other)?.into_data().unwrap_or_default());
    }
    Ok((response.status().as_u16(), String::from_utf8_lossy(&body).into_owned()))
}

/// The client's own message names only the step that failed.
fn root_cause(error: legacy::Error) -> Error {
    match std::iter::successors(error.source(), |&it| it.source()).last() {
        Some(cause) => {
            let kind = cause.downcast_ref().map_or(ErrorKind::Other, Error::kind);
            Error::new(kind, cause.to_string())
        }
        None => Error::other(error),
    }
}

/// Keeps a TLS connection open. A handshake for each sample would slow down the measured node.
fn transport(address: SocketAddr) -> Result<Transport, String> {
    type Open = BTreeMap<SocketAddr, (Weak<Credentials>, Transport)>;
    static OPEN: Mutex<Open> = Mutex::new(BTreeMap::new());
    let Some(credentials) = keyring::credentials(address) else {
        return Transport::new(&[address]);
    };
    let (mut all, owner) = (OPEN.lock(), Arc::downgrade(&credentials));
    all.retain(|_, it| it.0.strong_count() > 0);
    if let Some((_, known)) = all.get(&address).filter(|it| it.0.ptr_eq(&owner)) {
        return Ok(known.clone());
    }
    let new = Transport::new(&[address])?;
    all.insert(address, (owner, new.clone()));
    Ok(new)
}

/// The counters of a Prometheus page, by name; samples of one name are summed over their labels.
///
/// Counters are what ends in `_total`; histograms add `_sum` and `_count`. Gauges are no deltas and
/// are left out.
pub fn counters(page: &str) -> BTreeMap<String, f64> {
    samples(page, is_counter)
}

/// The gauges of a Prometheus page, by name; samples of one name are summed over their labels.
pub fn gauges(page: &str) -> BTreeMap<String, f64> {
    samples(page, |name| !is_counter(name) && !name.ends_with("_bucket"))
}

/// What a cache has gained counts as one: it tells a cold cache from a small one.
fn is_counter(name: &str) -> bool {
    ["_total", "_sum", "_summed", "_count", "_cache_bytes"].iter().any(|end| name.ends_with(end))
}

fn samples(page: &str, wanted: impl Fn(&str) -> bool) -> BTreeMap<String, f64> {
    let mut all = BTreeMap::new();
    for line in page.lines().filter(|line| line.starts_with("quorate_")) {
        let Some((series, value)) = line.rsplit_once(' ') else { continue };
        let name = series.split('{').next().unwrap_or(series);
        if let (true, Ok(value)) = (wanted(name), value.parse::<f64>()) {
            *all.entry(name.to_string()).or_insert(0.0) += value;
        }
    }
    all
}

/// Asks a real node.
pub fn has_handed_back(address: std::net::SocketAddr) -> bool {
    let page = http::get(address, "/v1/status", SETTLE).ok();
    let status =
        page.and_then(|(_, page)| quorate_schema::json::read::<serde_json::Value>(&page).ok());
    status.is_some_and(|it| it["behind"][0].is_null() && it["oldest_write_ms"] == 0)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use std::io::{Read, Write};
    use std::net::TcpListener;

    #[test]
    fn status_and_body_are_told_apart() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let server = std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            let mut request = [0; 256];
            let length = stream.read(&mut request).unwrap();
            stream.write_all(b"HTTP/1.0 503 Busy\r\nX: y\r\n\r\nnot yet\n").unwrap();
            String::from_utf8_lossy(&request[..length]).into_owned()
        });
        let answer = get(address, "/health/ready", Duration::from_secs(5)).unwrap();
        assert_eq!(answer, (503, "not yet\n".to_string()));
        assert!(server.join().unwrap().starts_with("GET /health/ready HTTP/1.1\r\n"));
    }

    #[test]
    fn counters_are_summed_over_labels_and_gauges_left_out() {
        let page = "# TYPE quorate_requests counter\n\
                    quorate_requests_total{kind=\"read\"} 3\n\
                    quorate_requests_total{kind=\"write\"} 4\n\
                    quorate_queue_length 9\n\
                    quorate_sync_seconds_sum 0.5\n\
                    process_total 1\n";
        let expected = [
            ("quorate_requests_total".to_string(), 7.0),
            ("quorate_sync_seconds_sum".to_string(), 0.5),
        ];
        assert_eq!(counters(page), expected.into());
    }
}
