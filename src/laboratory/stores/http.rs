//! Our own cluster, through its HTTP API.

use super::check_servers;
use super::quorate::{Quorate, owners, promise};
use super::tasks::{Ask, Lost, Tasks, failed, shown};
use super::transport::Transport;
use crate::settings::spec::ClusterSpec;
use crate::settings::target::{Connecting, Owners, Servers, Target, is_for_all};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http_body_util::BodyExt;
use hyper_util::client::legacy;
use quorate_api::{Failure, Operation, Reply, Request, token};
use quorate_report::record::Promise;
use quorate_schema::of;
use quorate_strategies::conflict::Answer;
use quorate_strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::net::SocketAddr;
use tonic::codegen::http;
use tonic::codegen::http::header::{ETAG, HeaderName, IF_MATCH, IF_NONE_MATCH};
use tonic::codegen::http::{Method, Response, StatusCode};

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "http",
    about: "the cluster that `cluster` describes, over its HTTP API",
    paper: "this program",
    schema: of::<Settings>,
    build: |settings| {
        let settings: Settings = read(settings)?;
        check_servers(&settings.servers)?;
        Ok(Box::new(Http { settings }))
    },
};

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// `host:port` of existing nodes. Default: start a cluster.
    servers: Vec<String>,
}

struct Http {
    settings: Settings,
}

impl Target for Http {
    fn running(&self) -> &[String] {
        &self.settings.servers
    }

    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        owners(cluster)
    }

    fn reaches_owners(&self) -> bool {
        false
    }

    /// Levels and tokens travel with each request. The client opens the connections that it needs.
    fn follows(&self, field: &str) -> bool {
        let is_level = field.starts_with("load.levels")
            || field == "load.context"
            || ["cluster.replication.r", "cluster.replication.w"].contains(&field);
        let is_of_nodes = field.starts_with("cluster.") && self.running().is_empty();
        is_level || is_of_nodes || is_for_all(field) && field != "load.connections"
    }

    fn promise(&self, cluster: &ClusterSpec) -> Promise {
        promise(cluster)
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move {
            let mut addresses: Vec<SocketAddr> =
                servers.started.iter().map(|member| member.http).collect();
            if addresses.is_empty() {
                addresses.clone_from(&servers.addresses);
            }
            let client = Transport::new(&addresses)?;
            let nodes: Vec<Node> = addresses
                .into_iter()
                .map(|address| Node { address, client: client.clone() })
                .collect();
            if let Some(node) = nodes.first().filter(|_| servers.to_owners) {
                let mut addresses = servers.addresses.clone();
                if servers.started.is_empty() {
                    let status = node.status().await?;
                    let members = status["members"].as_array().into_iter().flatten();
                    let grpc = members.filter_map(|it| Some(it["grpc"].as_str()?.to_string()));
                    addresses = super::resolve(&grpc.collect::<Vec<_>>())?;
                }
                let started = Vec::new();
                return Quorate::default()
                    .connect(&Servers { addresses, started, ..*servers })
                    .await;
            }
            for node in &nodes {
                node.ready().await.map_err(|error| format!("{}: {error}", node.address))?;
            }
            if let Some(node) = nodes.first().filter(|_| !self.running().is_empty()) {
                is_as_described(&node.status().await?, servers.cluster)?;
            }
            // HTTP/1.1 has one request in flight on a connection: the client opens what it needs.
            Ok(Tasks::store(nodes, 1, [servers.timeout_ms(); 2]))
        })
    }
}

/// Levels, verdicts and the report rest on what the file says of a cluster that runs.
fn is_as_described(status: &Value, cluster: &ClusterSpec) -> Result<(), String> {
    let said = [
        ("replicas", "replication.n", cluster.replication.n.to_string()),
        ("conflict", "strategies.conflict", cluster.strategies.conflict.name().to_string()),
        ("engine", "engine", cluster.engine.name().to_string()),
    ];
    let differing = said.into_iter().filter_map(|(name, field, said)| {
        let found = match &status[name] {
            Value::Object(choice) => choice.keys().next()?.clone(),
            Value::String(name) => name.clone(),
            other => other.to_string(),
        };
        (found != said).then(|| format!("`cluster.{field}` is {found} there, and {said} here"))
    });
    match differing.collect::<Vec<_>>().join("; ") {
        none if none.is_empty() => Ok(()),
        some => Err(format!("{some}. Describe the servers that run under `cluster`")),
    }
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
    use crate::stores::tasks::tests::write;

    #[tokio::test]
    async fn a_write_whose_connection_is_refused_was_not_sent() {
        let client = Transport::new(&[]).expect("it needs no certificate");
        let node = Node { address: ([127, 0, 0, 1], 1).into(), client };
        assert_eq!(node.ask(write()).await, Err(Lost::Unsent));
    }
}
