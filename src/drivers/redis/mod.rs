//! Redis and Valkey, as a single server or as a cluster, and the Redis port of our own nodes.

mod cluster;
mod connection;
mod layout;
pub mod quorate;
mod server;
mod slots;
mod wait;

pub use self::connection::version;
pub use self::layout::Layout;

use self::server::Server;
use crate::tasks::Tasks;
use crate::{Connecting, Endpoints};
use std::sync::Arc;

/// To a single server. With `pipeline`, requests share connections.
pub fn connect(servers: Endpoints, pipeline: bool) -> Connecting<'static> {
    Box::pin(async move {
        let address = *servers.addresses.first().ok_or("no server is named")?;
        let mut connections = Vec::new();
        for _ in 0..servers.connections {
            let server = Server::new(address, pipeline);
            server.ping().await?;
            connections.push(Arc::new(server));
        }
        Ok(Tasks::store(connections, servers.connections, servers.timeouts_ms))
    })
}

pub struct ClusterOptions {
    /// Of the servers that the experiment has started.
    pub layout: Layout,
    pub pipeline: bool,
    /// Each shard must have so many.
    pub replicas: u8,
    pub wait_replicas: u8,
    pub wait_aof: bool,
}

pub fn connect_cluster(servers: Endpoints, options: ClusterOptions) -> Connecting<'static> {
    Box::pin(async move {
        options.layout.form(&servers.started).await?;
        cluster::connect(&servers, &options).await
    })
}
