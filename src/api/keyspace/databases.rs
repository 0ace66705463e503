//! The numbered databases of the Redis protocol.
//!
//! They are the prefixes `0/` to `15/` within one linearizable keyspace, whose name says whether
//! database 0 is among them. So the members agree on the mapping, and backups contain it.

use super::Keyspace;
use std::ops::RangeInclusive;

/// The feature for numbered databases, and for hashes and sets as linearizable values.
pub const REDIS: &str = "redis";

const PREFIX: &str = "redis/";
const LAST: u8 = 15;
/// By the first database.
const NAMES: [&str; 2] = ["redis:0-15", "redis:1-15"];

impl Keyspace {
    /// The keyspace of the Redis databases up to 15. Without `maps_zero`, database 0 stands for all
    /// other keys of the cluster.
    pub fn for_redis(maps_zero: bool) -> Keyspace {
        Keyspace { linearizable: true, ..Keyspace::new(NAMES[usize::from(!maps_zero)], PREFIX) }
    }

    /// The Redis databases that it holds.
    pub fn redis_databases(&self) -> Option<RangeInclusive<u8>> {
        let first = NAMES.iter().position(|it| self.linearizable && self.name == *it)?;
        Some(first as u8..=LAST)
    }

    /// The feature without which it cannot be created. An older node would take the keys of the
    /// Redis databases for those of database 0.
    pub fn feature(&self) -> &'static str {
        if self.redis_databases().is_some() { REDIS } else { super::KEYSPACES }
    }

    /// Whether it hides all other keys from Redis clients.
    pub fn holds_database_zero(&self) -> bool {
        self.redis_databases().is_some_and(|it| it.contains(&0))
    }

    /// The Redis database of a stored key, in a cluster with this keyspace of databases.
    pub fn database_of(key: &[u8], databases: Option<&Keyspace>) -> Option<u8> {
        let Some(keyspace) = databases else { return Some(0) };
        let mut all = keyspace.redis_databases()?;
        match key.strip_prefix(keyspace.prefix.as_bytes()) {
            Some(rest) => all.find(|number| rest.starts_with(format!("{number}/").as_bytes())),
            None => (!all.contains(&0)).then_some(0),
        }
    }

    /// The definition with which a cluster that may have keys in database 0 adds it.
    pub fn sparing_database_zero(self) -> Keyspace {
        match self.redis_databases() {
            Some(_) => Keyspace { name: NAMES[1].into(), ..self },
            None => self,
        }
    }
}
