//! Our own cluster, through its HTTP API.

use super::quorate::{owners, promise};
use super::tasks::{Ask, Lost, Tasks, failed, found, no_counter, written};
use super::{Connecting, Owners, Servers, Target, check_servers, is_for_all};
use crate::report::trial::Promise;
use crate::spec::ClusterSpec;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::{self, Client};
use hyper_util::rt::TokioExecutor;
use quorate_api::{Operation, Reply, Request};
use quorate_schema::of;
use quorate_strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::net::SocketAddr;
use tonic::codegen::http::{self, Method, StatusCode};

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
    /// `host:port` of nodes that run already. None: the experiment starts its own.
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

    /// Levels travel with each request. The client opens the connections that it needs.
    fn follows(&self, field: &str) -> bool {
        let is_level = field.starts_with("load.levels")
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
            let client = Client::builder(TokioExecutor::new()).build_http();
            let nodes: Vec<Node> = addresses
                .into_iter()
                .map(|address| Node { address, client: client.clone() })
                .collect();
            for node in &nodes {
                node.ready().await.map_err(|error| format!("{}: {error}", node.address))?;
            }
            if let Some(node) = nodes.first().filter(|_| !self.running().is_empty()) {
                let status = node.send(Method::GET, "/v1/status", Bytes::new()).await;
                let status = status.and_then(|(_, body)| Ok(serde_json::from_slice(&body)?));
                let status = status.map_err(|error| format!("{}: {error}", node.address))?;
                is_as_described(&status, servers.cluster)?;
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
    client: Client<HttpConnector, Full<Bytes>>,
}

type Failed = Box<dyn std::error::Error + Send + Sync>;

impl Node {
    async fn ready(&self) -> Result<(), Failed> {
        match self.send(Method::GET, "/health/ready", Bytes::new()).await?.0 {
            StatusCode::OK => Ok(()),
            status => Err(format!("/health/ready answers {status}").into()),
        }
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        body: Bytes,
    ) -> Result<(StatusCode, Bytes), Failed> {
        let request = http::Request::builder()
            .method(method)
            .uri(format!("http://{}{path}", self.address))
            .body(Full::new(body))?;
        let answer = self.client.request(request).await?;
        let status = answer.status();
        Ok((status, answer.into_body().collect().await?.to_bytes()))
    }
}

impl Ask for Node {
    async fn is_back(&self) -> bool {
        self.ready().await.is_ok()
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        let Request { key, operation, level, .. } = request;
        let mut path = "/v1/kv/".to_string();
        for byte in &key {
            match byte {
                b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' => path.push(*byte as char),
                _ => path.push_str(&format!("%{byte:02X}")),
            }
        }
        let reads = operation == Operation::Get;
        if let Some(level) = level {
            path.push_str(&format!("?{}={level}", if reads { "r" } else { "w" }));
        }
        let (method, body) = match operation {
            Operation::Get => (Method::GET, Bytes::new()),
            Operation::Put { value, ttl_ms, .. } => {
                if let Some(ttl_ms) = ttl_ms {
                    path.push_str(&format!("&ttl={}", ttl_ms as f64 / 1_000.0));
                }
                (Method::PUT, value)
            }
            Operation::Delete => (Method::DELETE, Bytes::new()),
            Operation::Increment(_) => return Ok(no_counter()),
        };
        Ok(match self.send(method, &path, body).await {
            Ok((StatusCode::OK | StatusCode::NO_CONTENT, _)) if !reads => written(),
            Ok((StatusCode::OK, value)) => found(Some(value)),
            Ok((StatusCode::NOT_FOUND, _)) => found(None),
            Ok((status, body)) => {
                let text = String::from_utf8_lossy(&body);
                let maybe_done = !reads && !text.contains("not_done") && status.is_server_error();
                failed(format!("{status} {text}"), maybe_done)
            }
            Err(error) if error.is::<http::Error>() => failed(error, false),
            Err(error) => {
                let is_unsent = error.downcast_ref().is_some_and(legacy::Error::is_connect);
                return Err(if is_unsent { Lost::Unsent } else { Lost::Broken });
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::target::tasks::tests::write;

    #[tokio::test]
    async fn a_write_whose_connection_is_refused_was_not_sent() {
        let client = Client::builder(TokioExecutor::new()).build_http();
        let node = Node { address: ([127, 0, 0, 1], 1).into(), client };
        assert_eq!(node.ask(write()).await, Err(Lost::Unsent));
    }
}
