//! Our own cluster, through its Redis port and the client that also drives Redis.

use super::server::Server;
use crate::tasks::{Ask, Lost, Tasks};
use crate::{Connecting, Endpoints, keyring};
use parking_lot::Mutex;
use quorate_api::{Level, Reply, Request};
use quorate_security::Connector;
use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

/// The addresses of `servers` are those of the Redis ports.
pub fn connect(servers: Endpoints, pipeline: bool) -> Connecting<'static> {
    Box::pin(async move {
        let grpc = Vec::from_iter(servers.started.iter().map(|member| member.grpc));
        let (connector, mut nodes) = (keyring::connector(&grpc)?, Vec::new());
        for &address in &servers.addresses {
            for _ in 0..servers.connections {
                let connector = connector.clone();
                let node = Node { address, connector, pipeline, lanes: Mutex::default() };
                node.lane(Lane::default()).ping().await?;
                nodes.push(Arc::new(node));
            }
        }
        Ok(Tasks::store(nodes, servers.connections, [servers.timeout_ms(); 2]))
    })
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
