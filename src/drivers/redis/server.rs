//! The load's connections to one server, whether it is Redis, Valkey or a quorate node.

use super::connection::{command, reply};
use crate::tasks::{Ask, Lost, unsupported};
use parking_lot::Mutex;
use quorate_api::{Reply, Request};
use quorate_security::Connector;
use redis::aio::MultiplexedConnection;
use redis::{AsyncConnectionConfig, Cmd, RedisConnectionInfo, RedisResult, Value};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::JoinHandle;
use tokio::time::timeout;

/// Connections that each carry a single request. Further requests queue.
const MAX_EXCLUSIVE: usize = 128;
pub const CONNECT_LIMIT: Duration = Duration::from_secs(10);

/// Dropping it closes the connection, even if a command still blocks it.
struct Link {
    connection: MultiplexedConnection,
    driver: JoinHandle<()>,
}

impl Link {
    fn is_open(&self) -> bool {
        !self.driver.is_finished()
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.driver.abort();
    }
}

/// Opens connections on demand, and replaces closed ones. It never sends a request twice.
pub struct Server {
    address: SocketAddr,
    pipeline: bool,
    pub connector: Connector,
    /// The first command of each connection.
    pub greeting: Option<Cmd>,
    shared: tokio::sync::Mutex<Option<Link>>,
    idle: Mutex<Vec<Link>>,
    exclusive: Semaphore,
}

impl Server {
    /// With `pipeline`, requests share one connection.
    pub fn new(address: SocketAddr, pipeline: bool) -> Server {
        Server {
            address,
            pipeline,
            connector: Connector::default(),
            greeting: None,
            shared: tokio::sync::Mutex::default(),
            idle: Mutex::default(),
            exclusive: Semaphore::new(MAX_EXCLUSIVE),
        }
    }

    /// Callers box this future, or the task of every request would have room for a TLS handshake.
    async fn open(&self) -> RedisResult<Link> {
        let stream = self.connector.connect(self.address, None, CONNECT_LIMIT).await?;
        let info = RedisConnectionInfo::default();
        // The load has its own timeout.
        let config = AsyncConnectionConfig::new().set_response_timeout(None);
        let (connection, driver) =
            MultiplexedConnection::new_with_config(&info, stream, config).await?;
        let mut link = Link { connection, driver: tokio::spawn(driver) };
        if let Some(greeting) = &self.greeting {
            greeting.exec_async(&mut link.connection).await?;
        }
        Ok(link)
    }

    async fn share(&self) -> RedisResult<MultiplexedConnection> {
        let mut shared = self.shared.lock().await;
        let link = match shared.take().filter(Link::is_open) {
            Some(link) => link,
            None => Box::pin(self.open()).await?,
        };
        Ok(shared.insert(link).connection.clone())
    }

    pub async fn ping(&self) -> Result<(), String> {
        let ping = async { redis::cmd("PING").exec_async(&mut self.share().await?).await };
        match timeout(CONNECT_LIMIT, ping).await {
            Ok(result) => result.map_err(|error| format!("{}: {error}", self.address)),
            Err(_) => Err(format!("{}: timed out", self.address)),
        }
    }

    pub async fn send(&self, command: Cmd) -> Result<Value, Lost> {
        if !self.pipeline {
            return self.exclusively([command]).await.map(|[response]| response);
        }
        let mut connection = self.share().await.map_err(|_| Lost::Unsent)?;
        connection.send_packed_command(&command).await.map_err(|_| Lost::Broken)
    }

    /// Sends commands together, on a connection that nothing else uses meanwhile.
    pub async fn exclusively<const N: usize>(
        &self,
        commands: [Cmd; N],
    ) -> Result<[Value; N], Lost> {
        let mut lease = self.lease().await?;
        let responses = lease.send(commands).await?;
        lease.release();
        responses.try_into().map_err(|_| Lost::Broken)
    }

    /// The leases that are in use.
    pub fn leased(&self) -> usize {
        MAX_EXCLUSIVE - self.exclusive.available_permits()
    }

    #[cfg(test)]
    pub fn occupy(&self, leases: usize) {
        self.exclusive.forget_permits(leases);
    }

    pub async fn lease(&self) -> Result<Lease<'_>, Lost> {
        let permit = self.exclusive.acquire().await.map_err(|_| Lost::Unsent)?;
        let idle = std::iter::from_fn(|| self.idle.lock().pop()).find(Link::is_open);
        let link = match idle {
            Some(link) => link,
            None => Box::pin(self.open()).await.map_err(|_| Lost::Unsent)?,
        };
        Ok(Lease { server: self, link, _permit: permit })
    }
}

/// A connection that nothing else uses. It is closed unless it is released.
pub struct Lease<'a> {
    server: &'a Server,
    link: Link,
    _permit: SemaphorePermit<'a>,
}

impl Lease<'_> {
    /// Sends commands together.
    pub async fn send(
        &mut self,
        commands: impl IntoIterator<Item = Cmd>,
    ) -> Result<Vec<Value>, Lost> {
        let mut all = redis::pipe();
        for command in commands {
            all.add_command(command);
        }
        let responses = self.link.connection.send_packed_commands(&all, 0, all.len()).await;
        responses.map_err(|_| Lost::Broken)
    }

    pub fn release(self) {
        self.server.idle.lock().push(self.link);
    }
}

impl Ask for Arc<Server> {
    async fn is_back(&self) -> bool {
        self.ping().await.is_ok()
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        let Some(command) = command(&request) else { return Ok(unsupported()) };
        self.send(command).await.map(reply)
    }
}
