//! The stores that a load can drive: our own cluster, and others to compare it with.
//!
//! ```text
//!   target: redis ─► Target ─► arguments ─► cluster: the servers run
//!                          └─► connect ───► a Store ─► the same load, the same measurement
//! ```
//!
//! A store is one module and one row of `ENTRIES`. It says how its servers are started, what
//! they promise when they answer, and which client of `quorate-drivers` reaches them.

pub mod cassandra;
mod dynamodb;
mod etcd;
mod exec;
mod http;
pub mod programs;
pub mod quorate;
mod redis;
mod resp;

use crate::settings::target::{Target, Targets};
use quorate_strategies::{Entry, Family, Invalid};
use std::net::{SocketAddr, TcpStream, ToSocketAddrs};
use std::time::Duration;

impl Family for Targets {
    type Strategy = dyn Target;
    const NAME: &'static str = "target";
    const KIND: &'static str = "target";
    const ABOUT: &'static str = "Which store is under load?";
    const DEFAULT: &'static str = "quorate";

    fn entries() -> &'static [Entry<dyn Target>] {
        ENTRIES
    }
}

/// One row for each store.
const ENTRIES: &[Entry<dyn Target>] = &[
    quorate::ENTRY,
    http::ENTRY,
    resp::ENTRY,
    redis::REDIS,
    redis::REDIS_CLUSTER,
    redis::VALKEY,
    redis::VALKEY_CLUSTER,
    etcd::ENTRY,
    cassandra::ENTRY,
    dynamodb::ENTRY,
    exec::ENTRY,
];

/// The addresses of servers that run; for a name, the first one that accepts a connection.
pub fn resolve(servers: &[String]) -> Result<Vec<SocketAddr>, String> {
    let one = |server: &String| {
        let found = server.to_socket_addrs().map_err(|error| format!("{server}: {error}"))?;
        reachable(found.as_slice()).ok_or_else(|| format!("{server} has no address"))
    };
    servers.iter().map(one).collect()
}

/// Falls back to the first address, so that the store's client reports the error.
fn reachable(addresses: &[SocketAddr]) -> Option<SocketAddr> {
    const LIMIT: Duration = Duration::from_secs(2);
    let accepts =
        |it: &&SocketAddr| addresses.len() == 1 || TcpStream::connect_timeout(it, LIMIT).is_ok();
    addresses.iter().find(accepts).or(addresses.first()).copied()
}

/// Refuses a server without a port.
fn check_servers(servers: &[String]) -> Result<(), Invalid> {
    let is_good = |server: &&String| {
        let parts = server.rsplit_once(':');
        parts.is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
    };
    match servers.iter().find(|server| !is_good(server)) {
        None => Ok(()),
        Some(bad) => Err(Invalid::setting("servers", bad, "host:port, such as localhost:6379")),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_name_resolves_to_the_address_that_listens() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let deaf = tokio::net::TcpSocket::new_v4().unwrap();
        deaf.bind(([127, 0, 0, 1], 0).into()).unwrap();
        let (open, closed) = (listener.local_addr().unwrap(), deaf.local_addr().unwrap());
        assert_eq!(reachable(&[closed, open]), Some(open));
        assert_eq!(reachable(&[closed, closed]), Some(closed));
    }
}
