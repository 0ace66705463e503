//! Redis Cluster: each key on one of several servers.
//!
//! The client library chooses the server. Without a connection to that of a key it asks another
//! one, is told `MOVED`, and fetches the table of slots anew, while all other requests wait. So it
//! also finds a replica that has taken over. The servers that are started here have none.

use super::redis::{Redis, Settings, ask, open};
use super::tasks::{Ask, Lost, Tasks};
use super::{Owners, Servers, Target};
use crate::cluster::Member;
use crate::load::Store;
use quorate_api::{Reply, Request};
use quorate_schema::of;
use quorate_strategies::{Choice, Entry, NodeId, Partitioning};
use redis::cluster::ClusterClient;
use redis::cluster_async::ClusterConnection;
use std::sync::Arc;
use std::time::Duration;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "redis_cluster",
    about: "a Redis Cluster with one server per node (at least 3) and no replicas",
    paper: "redis.io, Redis cluster specification",
    schema: of::<Settings>,
    build: |settings| Redis::build(settings, true),
};

/// Servers that a cluster has at least.
pub(super) const LEAST: u16 = 3;
/// Slots that keys are hashed to.
const SLOTS: usize = 16_384;
/// How long the servers may take to find each other.
const JOIN_LIMIT: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(50);

/// Connects to servers that know each other, or tells them of each other first.
pub(super) async fn connect(servers: &Servers<'_>) -> Result<Arc<dyn Store>, String> {
    let refused = |error: redis::RedisError| error.to_string();
    let joined = tokio::time::timeout(JOIN_LIMIT, join(&servers.started)).await;
    joined.map_err(|_| "the servers do not find each other")?.map_err(refused)?;
    let urls = servers.addresses.iter().map(|address| format!("redis://{address}"));
    let client = ClusterClient::builder(urls)
        .retries(0)
        .response_timeout(Duration::from_millis(servers.timeout_ms().into()))
        .build()
        .map_err(refused)?;
    let mut connections = Vec::new();
    for _ in 0..servers.load.connections {
        connections.push(client.get_async_connection().await.map_err(refused)?);
    }
    let for_each = connections.len();
    Ok(Tasks::store(connections, for_each, servers.timeouts_ms()))
}

/// Each server has an equal share of the slots. This is the first of one, counted from 0.
fn first_slot(server: usize, servers: usize) -> usize {
    server * SLOTS / servers
}

/// Which of so many servers has the slot of a key.
pub(super) fn owners(servers: u16) -> Owners {
    let slots = Choice::<Partitioning>::named("hash_slots").expect("it is a strategy").build();
    let servers = usize::from(servers);
    Box::new(move |key| {
        // Its slots are those of Redis, and stand in the highest bits of a token.
        let slot = (slots.token(key).0 >> (u64::BITS - SLOTS.ilog2())) as usize;
        let begun = (0..servers).filter(|server| first_slot(*server, servers) <= slot);
        vec![NodeId(begun.count() as u64)]
    })
}

/// Makes a cluster of servers that were just started.
async fn join(servers: &[Member]) -> redis::RedisResult<()> {
    let mut connections = Vec::new();
    for (index, server) in servers.iter().enumerate() {
        let mut connection = open(&server.grpc.to_string()).await?;
        let slot = |index: usize| first_slot(index, servers.len());
        let mut command = redis::cmd("CLUSTER");
        command.arg("ADDSLOTSRANGE").arg(slot(index)).arg(slot(index + 1) - 1);
        command.query_async::<()>(&mut connection).await?;
        let mut command = redis::cmd("CLUSTER");
        command.arg("SET-CONFIG-EPOCH").arg(index + 1);
        command.query_async::<()>(&mut connection).await?;
        connections.push(connection);
    }
    for connection in connections.iter_mut().skip(1) {
        let first = &servers[0];
        let mut command = redis::cmd("CLUSTER");
        command.arg("MEET").arg(first.grpc.ip().to_string());
        command.arg(first.grpc.port()).arg(first.http.port());
        command.query_async::<()>(connection).await?;
    }
    for connection in &mut connections {
        let knows_all = format!("cluster_known_nodes:{}\r", servers.len());
        loop {
            let info: String = redis::cmd("CLUSTER").arg("INFO").query_async(connection).await?;
            if info.contains("cluster_state:ok") && info.contains(&knows_all) {
                break;
            }
            tokio::time::sleep(POLL).await;
        }
    }
    Ok(())
}

impl Ask for ClusterConnection {
    /// It stands for all servers, so there is no other to prefer.
    async fn is_back(&self) -> bool {
        true
    }

    /// A refusal may be that of another connection than the one that took the request.
    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        ask(&mut self.clone(), request).await.map_err(|_| Lost::Broken)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_on_the_server_of_its_slot() {
        // `CLUSTER KEYSLOT` says 5061, 7365 and 12182.
        let found = [&b"bar"[..], b"c", b"foo"].map(owners(3));
        assert_eq!(found, [1, 2, 3].map(|server| vec![NodeId(server)]));
    }
}
