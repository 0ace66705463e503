//! Forms a Redis Cluster from the servers that an experiment has started.

use super::connection::open;
use super::slots;
use super::slots::{SLOTS, slot_of};
use crate::{Member, Owners};
use quorate_strategies::NodeId;
use redis::aio::ConnectionManager;
use redis::{FromRedisValue, InfoDict, RedisResult, ToRedisArgs};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// A failover needs a majority of the primaries.
const MIN_PRIMARIES: usize = 3;
const JOIN_LIMIT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(50);

/// The first servers are primaries with equal shares of the slots. Counted from 0, server `i`
/// belongs to the shard of primary `i % primaries`.
#[derive(Clone, Copy)]
pub struct Layout {
    primaries: usize,
    copies: usize,
}

impl Layout {
    pub const SINGLE: Layout = Layout { primaries: 1, copies: 1 };

    pub fn new(nodes: u16, replicas: u8) -> Layout {
        let copies = usize::from(replicas) + 1;
        Layout { primaries: (usize::from(nodes) / copies).max(MIN_PRIMARIES), copies }
    }

    pub fn servers(self) -> usize {
        self.primaries * self.copies
    }

    fn first_slot(self, primary: usize) -> usize {
        primary * SLOTS / self.primaries
    }

    pub fn owners(self) -> Owners {
        let slot_of = slot_of();
        Box::new(move |key| {
            let slot = slot_of(key);
            let primary = (0..self.primaries).filter(|it| self.first_slot(*it) <= slot).count();
            (primary..=self.servers()).step_by(self.primaries).map(|it| NodeId(it as u64)).collect()
        })
    }

    /// Returns once every replica is in sync. Leaves a cluster that is already formed unchanged.
    pub(super) async fn form(self, members: &[Member]) -> Result<(), String> {
        let formed = timeout(JOIN_LIMIT, self.join(members)).await;
        let formed = formed.map_err(|_| "the servers do not find each other")?;
        formed.map_err(|it| format!("cannot form a cluster, which needs Redis 7 or Valkey: {it}"))
    }

    async fn join(self, members: &[Member]) -> RedisResult<()> {
        let mut servers = Vec::new();
        for member in members {
            let server = open(member.grpc).await?;
            if !slots::fetch(&server, member.grpc).await?.is_empty() {
                return Ok(());
            }
            servers.push(server);
        }
        for (index, server) in servers.iter().enumerate() {
            cluster::<()>(server, ("SET-CONFIG-EPOCH", index + 1)).await?;
            if index < self.primaries {
                let (first, last) = (self.first_slot(index), self.first_slot(index + 1) - 1);
                cluster::<()>(server, ("ADDSLOTSRANGE", first, last)).await?;
            }
            for Member { grpc, http, .. } in &members[..index] {
                let meet = ("MEET", grpc.ip().to_string(), grpc.port(), http.port());
                cluster::<()>(server, meet).await?;
            }
        }
        for (index, server) in servers.iter().enumerate().skip(self.primaries) {
            while slots::fetch(server, members[index].grpc).await?.len() < self.primaries {
                sleep(POLL).await;
            }
            let primary: String = cluster(&servers[index % self.primaries], "MYID").await?;
            cluster::<()>(server, ("REPLICATE", primary)).await?;
        }
        for (server, member) in servers.iter().zip(members) {
            while !self.is_ready(server, member).await? {
                sleep(POLL).await;
            }
        }
        Ok(())
    }

    async fn is_ready(self, server: &ConnectionManager, member: &Member) -> RedisResult<bool> {
        let info: InfoDict = redis::cmd("INFO").query_async(&mut server.clone()).await?;
        // After its first synchronisation a replica rewrites its log, and confirms no fsync.
        let in_sync = [("master_link_status", "up"), ("aof_rewrite_in_progress", "0")];
        if in_sync.iter().any(|(name, good)| info.get::<String>(name).is_some_and(|it| it != *good))
        {
            return Ok(false);
        }
        let state: Option<String> = cluster::<InfoDict>(server, "INFO").await?.get("cluster_state");
        let shards = slots::fetch(server, member.grpc).await?;
        let known: usize = shards.iter().map(|shard| shard.servers.len()).sum();
        Ok(state.as_deref() == Some("ok") && known == self.servers())
    }
}

async fn cluster<T: FromRedisValue>(
    server: &ConnectionManager,
    arguments: impl ToRedisArgs,
) -> RedisResult<T> {
    redis::cmd("CLUSTER").arg(arguments).query_async(&mut server.clone()).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_on_the_servers_of_its_slot() {
        // `CLUSTER KEYSLOT` says 5061, 7365 and 12182.
        let found = |replicas| [&b"bar"[..], b"c", b"foo"].map(Layout::new(3, replicas).owners());
        assert_eq!(found(0), [1, 2, 3].map(|it| vec![NodeId(it)]));
        assert_eq!(found(1), [1, 2, 3].map(|it| vec![NodeId(it), NodeId(it + 3)]));
    }
}
