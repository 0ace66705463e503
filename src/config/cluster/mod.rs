//! The block `cluster`, which node files and experiments share.

mod keyspaces;
pub mod limits;
pub mod memory;
pub mod redis;
pub mod replication;
pub mod security;
pub mod timing;
mod warnings;

use crate::{EngineConfig, Limits, Profile, RedisCounts, RedisMulti, Replication, Timing, Tls};
use quorate_api::keyspace::Keyspace;
use quorate_schema::{OutOfRange, check};
use quorate_strategies::registry::AnyChoice;
use quorate_strategies::{
    Choice, Compaction, Conflict, Detection, Handoff, Partitioning, Repair, Selection,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Replication, strategies, engine, timing and limits. Experiments have the same block.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ClusterConfig {
    pub replication: Replication,
    pub strategies: Strategies,
    pub engine: EngineConfig,
    pub timing: Timing,
    pub limits: Limits,
    /// Use transparent huge pages. Saves some CPU time, but costs about 20 MiB per node and a short
    /// pause whenever memory grows.
    pub huge_pages: bool,
    /// Log filter, e.g. `warn` or `info,quorate_server=debug`. Default: `info`. SIGHUP reloads it,
    /// and `QUORATE_LOG` overrides it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log: Option<String>,
    /// Key prefixes with their own conflict strategy and defaults. One that is added later is
    /// created when the node restarts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub keyspaces: Vec<Keyspace>,
    /// TLS on all ports, mutual between nodes. `quorate certs` creates the files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<Tls>,
    /// Turns on access control: the file with users and roles, relative to this file. Needs `tls`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub users: Option<PathBuf>,
    /// Declares that everyone who reaches this node's ports may have full access. A node without
    /// `users` needs it to listen beyond loopback, and to serve other accounts of its machine.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schemars(extend("default" = false))]
    pub trusted_network: bool,
    /// Further names under which a node without `users` answers plain HTTP, such as that of a load
    /// balancer. IP addresses, `localhost` and the names in `members` and `listen` always work.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub http_hosts: Vec<String>,
    /// With `redis`, a new cluster has 16 Redis databases whose keys are all linearizable. An
    /// existing cluster gains databases 1 to 15, and database 0 keeps its keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub profile: Option<Profile>,
    /// With `refuse`, a Redis `MSET`, `DEL` or `MULTI` block with several keys is refused, and a
    /// pipeline takes effect in order. With `batch`, they all run concurrently for different keys,
    /// and are atomic and ordered only for each key.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("default" = "refuse"))]
    pub redis_multi: Option<RedisMulti>,
    /// What becomes of the Redis commands `DEL`, `INCR`, `SADD` and `SREM` on keys that are not
    /// linearizable: `refuse`, or `estimate`, with which two clients can get the same count.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("default" = "refuse"))]
    pub redis_counts: Option<RedisCounts>,
    /// Threads that read, write and encrypt for the connections of Redis clients and of the Rust
    /// library. With 0, the thread that runs the protocol does that. Each needs a free core.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(range(min = 0, max = 64), extend("default" = 0))]
    pub io_threads: usize,
}

/// One strategy of each family.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Strategies {
    pub partitioning: Choice<Partitioning>,
    pub conflict: Choice<Conflict>,
    pub compaction: Choice<Compaction>,
    pub detection: Choice<Detection>,
    pub handoff: Choice<Handoff>,
    pub repair: Choice<Repair>,
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(extend("default" = Choice::<Selection>::default()))]
    pub selection: Choice<Selection>,
}

pub(crate) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl ClusterConfig {
    /// Refuses what no cluster of `nodes` members can run with.
    pub fn check(&self, nodes: usize) -> Result<(), OutOfRange> {
        check(self).map_err(|refused| refused.within("cluster"))?;
        self.check_users()?;
        self.check_http_hosts()?;
        self.check_keyspaces()?;
        self.replication.check(nodes).map_err(|refused| refused.within("cluster.replication"))
    }

    /// The strategies that a node with these settings runs.
    pub fn chosen_strategies(&self) -> Vec<AnyChoice> {
        let own = self.strategies.clone();
        let mut all = vec![
            AnyChoice::Partitioning(own.partitioning),
            AnyChoice::Conflict(own.conflict),
            AnyChoice::Detection(own.detection),
            AnyChoice::Handoff(own.handoff),
            AnyChoice::Repair(own.repair),
            AnyChoice::Selection(own.selection),
        ];
        let compacts = matches!(self.engine, EngineConfig::Lsm(_));
        all.extend(compacts.then_some(AnyChoice::Compaction(own.compaction)));
        all.extend(
            self.keyspaces.iter().filter_map(|it| it.conflict.clone()).map(AnyChoice::Conflict),
        );
        all
    }
}
