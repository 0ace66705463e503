//! Apache Cassandra and ScyllaDB, through the `scylla` driver.

mod client;
mod outcome;
mod schema;
mod tunnel;

pub use self::schema::Replicas;

use crate::{Connecting, Endpoints};
use quorate_api::Level;
use quorate_security::Secret;
use scylla::routing::partitioner::{Murmur3Partitioner, Partitioner};
use serde::{Deserialize, Serialize};

pub struct Options {
    /// The servers as the user has named them, if at all.
    pub names: Vec<String>,
    pub keyspace: String,
    pub user: String,
    /// Whether the client assigns the timestamps of writes.
    pub has_own_timestamps: bool,
    /// Whether a missing table is an error. If not, it is created.
    pub needs_table: bool,
    pub replicas: Replicas,
    /// These two are settings of a table on nodes that the experiment has started.
    pub has_blocking_repair: bool,
    pub hedge_ms: u32,
}

#[derive(Serialize, Deserialize)]
pub struct Login {
    pub password: Option<Secret>,
    /// In PEM.
    pub ca: Option<String>,
}

pub fn connect(options: Options, login: Login, servers: Endpoints) -> Connecting<'static> {
    Box::pin(async move { client::connect(&options, &servers, login).await })
}

/// Whether CQL has a consistency level for it, with `n` replicas.
pub fn has_level(level: Level, n: usize) -> bool {
    outcome::consistency(level, n).is_some()
}

/// The place of a key on the ring.
pub fn token(key: &[u8]) -> i64 {
    Murmur3Partitioner.hash_one(key).value()
}
