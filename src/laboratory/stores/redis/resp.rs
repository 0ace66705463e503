//! Our own cluster, through its Redis port and the client that also drives Redis.

use super::server::Server;
use crate::settings::spec::{ClusterSpec, ContextUse, Experiment};
use crate::settings::target::{Connecting, Owners, Servers, Target};
use crate::stores::keyring;
use crate::stores::quorate::{Quorate, owners, promise};
use crate::stores::tasks::{Ask, Lost, Tasks};
use parking_lot::Mutex;
use quorate_api::{Level, Reply, Request};
use quorate_report::record::Promise;
use quorate_schema::{OutOfRange, of};
use quorate_security::Connector;
use quorate_strategies::{Entry, read};
use quorate_workloads::Workload;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

pub const ENTRY: Entry<dyn Target> = Entry {
    name: "resp",
    about: "the cluster that `cluster` describes, over the Redis protocol",
    paper: "this program",
    schema: of::<Resp>,
    build: |settings| {
        let target: Resp = read(settings)?;
        Ok(Box::new(target))
    },
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Resp {
    /// Whether requests share connections. If not, each request in flight has its own.
    #[schemars(extend("x-omit-default" = true))]
    pipeline: bool,
}

impl Default for Resp {
    fn default() -> Self {
        Resp { pipeline: true }
    }
}

impl Target for Resp {
    fn uses_redis_port(&self) -> bool {
        true
    }

    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        owners(cluster)
    }

    fn reaches_owners(&self) -> bool {
        false
    }

    fn follows(&self, field: &str) -> bool {
        field != "load.route"
    }

    /// `GET` and `SET` carry neither versions nor siblings.
    fn check(&self, spec: &Experiment, workload: &Workload) -> Result<(), OutOfRange> {
        let conflict = spec.cluster.strategies.conflict.name();
        let compares = workload.share(|it| it.read_modify_write) > 0.0
            && spec.cluster.replication.is_linearizable(workload.key_prefix.as_bytes());
        let (field, found, allowed) = if conflict != "lww" {
            ("cluster.strategies.conflict", conflict, "`lww`")
        } else if spec.load.context == ContextUse::LastSeen {
            ("load.context", "last_seen", "`none`")
        } else if compares {
            ("workload", "a compare-and-set of linearizable keys", "no `read_modify_write`")
        } else {
            return Ok(());
        };
        Err(OutOfRange::new(field, found, format!("{allowed}, because `resp` carries no versions")))
    }

    fn promise(&self, cluster: &ClusterSpec) -> Promise {
        promise(cluster)
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        if servers.to_owners {
            return Box::pin(async move { Quorate::default().connect(servers).await });
        }
        Box::pin(async move {
            let grpc = Vec::from_iter(servers.started.iter().map(|member| member.grpc));
            let (connector, mut nodes) = (keyring::connector(&grpc)?, Vec::new());
            for &address in &servers.addresses {
                for _ in 0..servers.load.connections {
                    let (connector, pipeline) = (connector.clone(), self.pipeline);
                    let node = Node { address, connector, pipeline, lanes: Mutex::default() };
                    node.lane(Lane::default()).ping().await?;
                    nodes.push(Arc::new(node));
                }
            }
            Ok(Tasks::store(nodes, servers.load.connections.into(), [servers.timeout_ms(); 2]))
        })
    }
}

/// Requests that may use the same connection.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Lane {
    level: Option<Level>,
    /// Replies keep their order. Without this, reads would wait for the fsync of writes exactly
    /// when R equals W, which would distort a comparison of quorums.
    is_pipelined_read: bool,
}

struct Node {
    address: SocketAddr,
    connector: Connector,
    pipeline: bool,
    lanes: Mutex<HashMap<Lane, Arc<Server>>>,
}

impl Node {
    fn lane(&self, lane: Lane) -> Arc<Server> {
        let new = || {
            let mut server = Server::new(self.address, self.pipeline);
            server.connector = self.connector.clone();
            server.greeting =
                lane.level.map(|level| redis::cmd("QUORATE.LEVEL").arg(level.to_string()).clone());
            Arc::new(server)
        };
        Arc::clone(self.lanes.lock().entry(lane).or_insert_with(new))
    }
}

impl Ask for Arc<Node> {
    async fn is_back(&self) -> bool {
        self.lane(Lane::default()).is_back().await
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        let is_pipelined_read = self.pipeline && request.operation.is_read();
        self.lane(Lane { level: request.level, is_pipelined_read }).ask(request).await
    }
}
