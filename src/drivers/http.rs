//! Our own cluster, through its HTTP API.

use crate::tasks::{Ask, Lost, Tasks, failed, shown};
use crate::transport::Transport;
use crate::{Asking, Connecting, Endpoints};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http_body_util::BodyExt;
use hyper_util::client::legacy;
use quorate_api::{Failure, Operation, Reply, Request, token};
use quorate_strategies::conflict::Answer;
use serde_json::Value;
use std::net::SocketAddr;
use tonic::codegen::http;
use tonic::codegen::http::header::{ETAG, HeaderName, IF_MATCH, IF_NONE_MATCH};
use tonic::codegen::http::{Method, Response, StatusCode};

pub fn connect(servers: Endpoints) -> Connecting<'static> {
    Box::pin(async move {
        let client = Transport::new(&servers.addresses)?;
        let node = |&address| Node { address, client: client.clone() };
        let nodes = Vec::from_iter(servers.addresses.iter().map(node));
        for node in &nodes {
            node.ready().await.map_err(|error| format!("{}: {error}", node.address))?;
        }
        // HTTP/1.1 has one request in flight on a connection: the client opens what it needs.
        Ok(Tasks::store(nodes, 1, [servers.timeout_ms(); 2]))
    })
}

/// What the first node says of itself and its cluster.
pub fn status(addresses: &[SocketAddr]) -> Asking<'_, Value> {
    Box::pin(async move {
        let address = *addresses.first().ok_or("no server is named")?;
        Node { address, client: Transport::new(addresses)? }.status().await
    })
}

#[derive(Clone)]
struct Node {
    address: SocketAddr,
    client: Transport,
}

type Failed = Box<dyn std::error::Error + Send + Sync>;

impl Node {
    async fn status(&self) -> Result<Value, String> {
        let status = self.send(Method::GET, "/v1/status", None, Bytes::new()).await;
        let status = status.and_then(|it| Ok(serde_json::from_slice(it.body())?));
        status.map_err(|error| format!("{}: {error}", self.address))
    }

    async fn ready(&self) -> Result<(), Failed> {
        match self.send(Method::GET, "/health/ready", None, Bytes::new()).await?.status() {
            StatusCode::OK => Ok(()),
            status => Err(format!("/health/ready answers {status}").into()),
        }
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        header: Option<(HeaderName, String)>,
        body: Bytes,
    ) -> Result<Response<Bytes>, Failed> {
        let mut request = http::Request::builder().method(method);
        if let Some((name, value)) = header {
            request = request.header(name, value);
        }
        let response = self.client.send(request, self.address, path, body)?;
        let (head, body) = response.await?.into_parts();
        Ok(Response::from_parts(head, body.collect().await?.to_bytes()))
    }
}

impl Ask for Node {
    async fn is_back(&self) -> bool {
        self.ready().await.is_ok()
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        let Request { key, operation, level, context, .. } = request;
        let mut path = "/v1/kv/".to_string();
        for byte in &key {
            match byte {
                b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' => path.push(*byte as char),
                _ => path.push_str(&format!("%{byte:02X}")),
            }
        }
        let reads = operation.is_read();
        let level = level.map(|level| format!("{}={level}", if reads { "r" } else { "w" }));
        let (method, body, option) = match operation {
            Operation::Get => (Method::GET, Bytes::new(), Some("raw".to_string())),
            Operation::Put { value, ttl_ms, .. } => {
                (Method::PUT, value, ttl_ms.map(|ms| format!("ttl={}", ms as f64 / 1_000.0)))
            }
            Operation::GetNewest => (Method::GET, Bytes::new(), Some("raw&siblings=newest".into())),
            Operation::Set(change) => {
                path = path.replacen("/kv/", "/sets/", 1);
                let body = serde_json::json!({ "add": change.add, "remove": change.remove });
                (Method::POST, body.to_string().into(), None)
            }
            Operation::Delete => (Method::DELETE, Bytes::new(), None),
            Operation::Scan(_)
            | Operation::Restore(_)
            | Operation::Atomic(_)
            | Operation::Sum(_)
            | Operation::Guarded(_) => {
                return Ok(super::tasks::unsupported());
            }
            Operation::Increment(by) => {
                path.push_str("/increment");
                (Method::POST, format!("{{\"by\": {by}}}").into(), None)
            }
        };
        // Only linearizable keys have no level. For the others, a context is no condition.
        let (seen, version) = match (context.map(|it| token::encode(&it)), level.is_none()) {
            (Some(none), true) if none.is_empty() => (Some((IF_NONE_MATCH, "*".into())), None),
            (Some(text), true) => (Some((IF_MATCH, format!("\"{text}\""))), None),
            (Some(text), false) if !text.is_empty() => (None, Some(format!("version={text}"))),
            _ => (None, None),
        };
        let parts = level.iter().chain(&option).chain(&version);
        for (mark, part) in ['?', '&', '&'].into_iter().zip(parts) {
            path.push(mark);
            path.push_str(part);
        }
        match self.send(method, &path, seen, body).await {
            Ok(answer) => Ok(reply(answer, reads)),
            Err(error) if error.is::<http::Error>() => Ok(failed(error, false)),
            Err(error) => {
                let is_unsent = error.downcast_ref().is_some_and(legacy::Error::is_connect);
                Err(if is_unsent { Lost::Unsent } else { Lost::Broken })
            }
        }
    }
}

fn reply(answer: Response<Bytes>, reads: bool) -> Reply {
    let tag = answer.headers().get(ETAG).and_then(|tag| tag.to_str().ok());
    let context = tag.and_then(|tag| token::decode(tag.trim_matches('"')).ok()).unwrap_or_default();
    let (status, body) = (answer.status(), answer.into_body());
    let json = || serde_json::from_slice::<Value>(&body).unwrap_or_default();
    let values: Vec<Bytes> = match status {
        StatusCode::OK | StatusCode::NO_CONTENT if !reads => {
            let stand_ins = json()["stand_ins"].as_u64().unwrap_or(0) as _;
            return Reply::Written { context, stand_ins };
        }
        StatusCode::OK => vec![body],
        StatusCode::NOT_FOUND if reads => Vec::new(),
        StatusCode::MULTIPLE_CHOICES => {
            let value = |it: &Value| match it["value"].as_str() {
                Some(text) => Some(Bytes::copy_from_slice(text.as_bytes())),
                None => Some(STANDARD.decode(it["value_base64"].as_str()?).ok()?.into()),
            };
            json()["siblings"].as_array().into_iter().flatten().filter_map(value).collect()
        }
        StatusCode::PRECONDITION_FAILED => return Reply::Failed(Failure::OtherVersion { context }),
        _ => {
            let maybe_done = !reads && json()["outcome"] != "not_done" && status.is_server_error();
            return failed(format!("{status} {}", String::from_utf8_lossy(&body)), maybe_done);
        }
    };
    Reply::Read(Answer { values: values.into_iter().map(shown).collect(), context })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tasks::tests::write;

    #[tokio::test]
    async fn a_write_whose_connection_is_refused_was_not_sent() {
        let client = Transport::new(&[]).expect("it needs no certificate");
        let node = Node { address: ([127, 0, 0, 1], 1).into(), client };
        assert_eq!(node.ask(write()).await, Err(Lost::Unsent));
    }
}
