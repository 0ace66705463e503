//! Routes requests in a Redis Cluster.
//!
//! `WAIT` and `WAITAOF` cover the writes of their own connection, and block it. On the single
//! connection per server of the library's cluster client, they would serialise all writes and stall
//! the reads. So each waiting write borrows a connection, and other requests share one.

use super::connection::{command, open, reply};
use super::server::{CONNECT_LIMIT, Server};
use super::slots::{Shard, SlotOf, slot_of};
use super::wait::Wait;
use super::{ClusterOptions, slots};
use crate::tasks::{Ask, Lost, Tasks, unsupported};
use crate::{Endpoints, Store};
use parking_lot::Mutex;
use quorate_api::{Operation, Reply, Request};
use redis::Value;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const REFRESH_PAUSE: Duration = Duration::from_millis(50);
const REFRESH_LIMIT: Duration = Duration::from_millis(500);

pub async fn connect(
    servers: &Endpoints,
    settings: &ClusterOptions,
) -> Result<Arc<dyn Store>, String> {
    let mut routers = Vec::new();
    for _ in 0..servers.connections {
        let mut shards = Err("no server is named".to_string());
        for &address in &servers.addresses {
            let found = timeout(CONNECT_LIMIT, discover(address, settings)).await;
            let found = found.unwrap_or_else(|_| Err("timed out".into()));
            shards = found.map_err(|error| format!("{address}: {error}"));
            if shards.is_ok() {
                break;
            }
        }
        let waits = settings.wait_aof || settings.wait_replicas > 0;
        let router = Arc::new(Router {
            shards: Mutex::new(shards?),
            servers: Mutex::default(),
            is_stale: AtomicBool::new(false),
            slot_of: slot_of(),
            pipeline: settings.pipeline,
            wait: waits
                .then_some(Wait { replicas: settings.wait_replicas, aof: settings.wait_aof }),
        });
        tokio::spawn(Arc::clone(&router).refresh());
        routers.push(router);
    }
    Ok(Tasks::store(routers, servers.connections, servers.timeouts_ms))
}

/// Fetches the slot map, and verifies that the cluster can do what the settings ask.
async fn discover(
    address: SocketAddr,
    settings: &ClusterOptions,
) -> Result<Vec<Shard>, Box<dyn std::error::Error + Send + Sync>> {
    let mut connection = open(address).await?;
    if settings.wait_aof {
        let known: Vec<Value> =
            redis::cmd("COMMAND").arg("INFO").arg("WAITAOF").query_async(&mut connection).await?;
        if known == [Value::Nil] {
            return Err("`wait_aof` needs Redis 7.2 or Valkey".into());
        }
    }
    let shards = slots::fetch(&connection, address).await?;
    let fewest = shards.iter().map(|it| it.servers.len() - 1).min().ok_or("it has no slots")?;
    if fewest < usize::from(settings.replicas) {
        return Err(format!("`replicas` is {}, but a shard has {fewest}", settings.replicas).into());
    }
    Ok(shards)
}

struct Router {
    shards: Mutex<Vec<Shard>>,
    servers: Mutex<BTreeMap<SocketAddr, Arc<Server>>>,
    /// A request has failed since the last refresh.
    is_stale: AtomicBool,
    slot_of: SlotOf,
    pipeline: bool,
    wait: Option<Wait>,
}

/// Marks the slot map as stale when a request fails, or is dropped at its timeout.
struct Attempt<'a>(Option<&'a AtomicBool>);

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        if let Some(is_stale) = self.0 {
            is_stale.store(true, Relaxed);
        }
    }
}

impl Router {
    fn server(&self, address: SocketAddr) -> Arc<Server> {
        let new = || Arc::new(Server::new(address, self.pipeline));
        Arc::clone(self.servers.lock().entry(address).or_insert_with(new))
    }

    /// Follows failovers in the background, so that healthy shards never wait.
    async fn refresh(self: Arc<Self>) {
        // Stays with a server that answers, so that a silent one delays only one refresh.
        let mut source = 0;
        loop {
            sleep(REFRESH_PAUSE).await;
            if !self.is_stale.swap(false, Relaxed) {
                continue;
            }
            let all: Vec<_> = self.shards.lock().iter().flat_map(|it| it.servers.clone()).collect();
            let address = all[source % all.len()];
            let fetch = async { slots::fetch(&open(address).await?, address).await };
            match timeout(REFRESH_LIMIT, fetch).await {
                Ok(Ok(shards)) if !shards.is_empty() => *self.shards.lock() = shards,
                _ => {
                    source += 1;
                    self.is_stale.store(true, Relaxed);
                }
            }
        }
    }

    fn address(&self, key: &[u8], copy: u8) -> Option<SocketAddr> {
        let (slot, shards) = ((self.slot_of)(key), self.shards.lock());
        let shard = shards.iter().find(|it| it.slots.iter().any(|range| range.contains(&slot)))?;
        shard.servers.get(usize::from(copy)).copied()
    }
}

impl Ask for Arc<Router> {
    /// It stands for all servers, so there is no other to prefer.
    async fn is_back(&self) -> bool {
        true
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        self.ask_copy(request, 0).await
    }

    async fn ask_copy(&self, request: Request, copy: u8) -> Result<Reply, Lost> {
        let Some(command) = command(&request) else { return Ok(unsupported()) };
        let mut attempt = Attempt(Some(&self.is_stale));
        let address = self.address(&request.key, copy).ok_or(Lost::Unsent)?;
        let server = self.server(address);
        let answer = match self.wait {
            Some(wait) if request.operation != Operation::Get => {
                wait.write(&server, command).await?
            }
            _ if copy > 0 => {
                let [_, value] = server.exclusively([redis::cmd("READONLY"), command]).await?;
                reply(value)
            }
            _ => reply(server.send(command).await?),
        };
        attempt.0.take_if(|_| !matches!(answer, Reply::Failed(_)));
        Ok(answer)
    }
}
