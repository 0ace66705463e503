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

    /// The definition with which a cluster that may have keys in database 0 adds it.
    #[doc(hidden)]
    pub fn sparing_database_zero(self) -> Keyspace {
        match self.redis_databases() {
            Some(_) => Keyspace { name: NAMES[1].into(), ..self },
            None => self,
        }
    }
}
