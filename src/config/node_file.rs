//! A node's file. Programs build [`NodeConfig`] and [`crate::Listen`] with full literals, so
//! neither can gain a field, and `listen.redis` is kept in [`ClusterConfig`].

use crate::{Address, ClusterConfig, MemberConfig, NodeConfig, has_port, one};
use quorate_schema::OutOfRange;
use quorate_strategies::NodeId;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::path::PathBuf;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename = "NodeConfig", expecting = "struct NodeConfig")]
struct File {
    id: NodeId,
    data: PathBuf,
    members: Vec<MemberConfig>,
    #[serde(default)]
    join: Vec<Address>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    cluster_id: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    moved_from: Option<Address>,
    #[serde(default)]
    replaces: Option<NodeId>,
    #[serde(default)]
    listen: Listen,
    #[serde(default)]
    cluster: ClusterConfig,
    #[serde(default)]
    seed: Option<u64>,
    #[serde(default = "one")]
    threads: usize,
}

/// Addresses of the node's own machine, such as `0.0.0.0:7101` for all its interfaces.
#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Listen {
    /// Bind address for gRPC and peers.
    grpc: Option<Address>,
    /// Bind address for HTTP.
    http: Option<Address>,
    /// Bind address for Redis clients. Without it, the node has no Redis port.
    #[serde(skip_serializing_if = "Option::is_none")]
    redis: Option<Address>,
}

impl Serialize for NodeConfig {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (it, redis) = (self.clone(), self.listen_redis().cloned());
        let file = File {
            id: it.id,
            data: it.data,
            members: it.members,
            join: it.join,
            cluster_id: it.cluster_id,
            moved_from: it.moved_from,
            replaces: it.replaces,
            listen: Listen { grpc: it.listen.grpc, http: it.listen.http, redis },
            cluster: it.cluster,
            seed: it.seed,
            threads: it.threads,
        };
        file.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for NodeConfig {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let it = File::deserialize(deserializer)?;
        Ok(NodeConfig {
            id: it.id,
            data: it.data,
            members: it.members,
            join: it.join,
            cluster_id: it.cluster_id,
            moved_from: it.moved_from,
            replaces: it.replaces,
            listen: crate::Listen { grpc: it.listen.grpc, http: it.listen.http },
            cluster: ClusterConfig { listen_redis: it.listen.redis, ..it.cluster },
            seed: it.seed,
            threads: it.threads,
        })
    }
}

impl NodeConfig {
    /// `listen.redis` of the file.
    pub fn listen_redis(&self) -> Option<&Address> {
        self.cluster.listen_redis.as_ref()
    }

    /// Sets `listen.redis`. Replacing `cluster` afterwards resets it.
    pub fn set_listen_redis(&mut self, address: Option<Address>) {
        self.cluster.listen_redis = address;
    }

    pub(crate) fn check_redis(&self, grpc: &Address, http: &Address) -> Result<(), OutOfRange> {
        let Some(redis) = self.listen_redis() else { return Ok(()) };
        if redis.meets(grpc) || redis.meets(http) {
            let allowed = format!("another port than those of gRPC, {grpc}, and HTTP, {http}");
            return Err(OutOfRange::new("listen.redis", redis, allowed));
        }
        has_port("listen.redis", redis)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::{NodeConfig, Override, Sources};

    #[test]
    fn the_redis_address_is_checked_and_written_only_if_set() {
        let load = |address: Option<&str>| {
            let overrides = vec![Override::new("listen.redis", address)];
            Sources { overrides, ..Sources::default() }.load()
        };
        for address in [None, Some("127.0.0.1:7301")] {
            let text = serde_yaml::to_string(&load(address).unwrap()).unwrap();
            assert_eq!(text.contains("redis"), address.is_some());
            let again: NodeConfig = serde_yaml::from_str(&text).unwrap();
            assert_eq!(again.listen_redis().map(ToString::to_string).as_deref(), address);
        }
        for bad in ["0.0.0.0:7101", "127.0.0.1:7201", "127.0.0.1:0"] {
            assert!(load(Some(bad)).unwrap_err().to_string().contains("`listen.redis` is"));
        }
    }
}
