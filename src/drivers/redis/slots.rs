//! The slot map of a Redis Cluster.
//!
//! It comes from `CLUSTER NODES`, because `CLUSTER SLOTS` omits replicas whose replication offset
//! has not been gossiped yet.

use quorate_strategies::{Choice, Partitioning};
use redis::RedisResult;
use redis::aio::ConnectionManager;
use std::net::SocketAddr;
use std::ops::RangeInclusive;

pub const SLOTS: usize = 16_384;

pub type SlotOf = Box<dyn Fn(&[u8]) -> usize + Send + Sync>;

/// `hash_slots` keeps the Redis slot in the highest bits of a token.
pub fn slot_of() -> SlotOf {
    let slots = Choice::<Partitioning>::named("hash_slots").expect("it is a strategy").build();
    Box::new(move |key| (slots.token(key).0 >> (u64::BITS - SLOTS.ilog2())) as usize)
}

#[derive(Debug, PartialEq)]
pub struct Shard {
    pub slots: Vec<RangeInclusive<usize>>,
    /// The primary, then its replicas.
    pub servers: Vec<SocketAddr>,
}

/// The shards as the server at `address` sees them.
pub async fn fetch(connection: &ConnectionManager, address: SocketAddr) -> RedisResult<Vec<Shard>> {
    let mut connection = connection.clone();
    let nodes: String = redis::cmd("CLUSTER").arg("NODES").query_async(&mut connection).await?;
    Ok(parse(&nodes, address))
}

/// Each line is `id ip:port@bus flags primary ping pong epoch link slots…`.
fn parse(nodes: &str, asked: SocketAddr) -> Vec<Shard> {
    let rows = nodes.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    let mut rows: Vec<Vec<&str>> = rows.filter(|row| row.len() >= 8).collect();
    rows.sort_unstable();
    let address = |row: &Vec<&str>| {
        let (ip, port) = row[1].split('@').next()?.rsplit_once(':')?;
        // A server without peers does not know its own address.
        let ip = if ip.is_empty() { asked.ip() } else { ip.parse().ok()? };
        Some(SocketAddr::new(ip, port.parse().ok()?))
    };
    // Skips migrations, which are in brackets.
    let range = |text: &&str| {
        let (first, last) = text.split_once('-').unwrap_or((text, text));
        Some(first.parse().ok()?..=last.parse().ok()?)
    };
    let shard = |primary: &Vec<&str>| {
        let mut servers = vec![address(primary)?];
        servers.extend(rows.iter().filter(|row| row[3] == primary[0]).filter_map(address));
        Some(Shard { slots: primary[8..].iter().filter_map(range).collect(), servers })
    };
    rows.iter().filter_map(shard).filter(|shard| !shard.slots.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn shards_list_the_primary_first() {
        let nodes = "a ::1:7001@8001,name slave b 0 0 2 connected\n\
                     b :7002@8002 myself,master - 0 0 2 connected 0-99 200 [200->-c]\n\
                     c 127.0.0.1:7003@8003 master,fail - 0 0 1 disconnected\n";
        let servers = ["127.0.0.1:7002", "[::1]:7001"].map(|it| it.parse().unwrap());
        let expected = Shard { slots: vec![0..=99, 200..=200], servers: servers.to_vec() };
        assert_eq!(parse(nodes, servers[0]), [expected]);
        assert!((0..nodes.len()).all(|end| parse(&nodes[..end], servers[0]).len() <= 1));
    }
}
