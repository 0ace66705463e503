//! A node's file: who the node is, where it listens, and where its members are.

mod exposure;
pub mod sources;
#[cfg(test)]
mod tests;
mod warnings;

use crate::cluster::is_default;
use crate::{Address, ClusterConfig, ConfigError, REPLICAS_MAX, Sources};
use quorate_schema::{OutOfRange, check};
use quorate_strategies::{Member, NodeId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// Everything that a node is started with.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NodeConfig {
    /// This node's id in `members`.
    pub id: NodeId,
    /// Data folder, relative to this file. Created if missing, and locked while the node runs.
    pub data: PathBuf,
    /// Every node of a new cluster, this one included; the same list on every node. A node that
    /// joins a cluster lists itself alone.
    pub members: Vec<MemberConfig>,
    /// gRPC addresses of members of a running cluster. If its data folder is empty, this node asks
    /// them to let it join.
    #[serde(default)]
    pub join: Vec<Address>,
    /// With an empty data folder, only enter the cluster with this id, as `quorate status` shows
    /// it. The node then never founds one, and follows any member of it that calls.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster_id: Option<u64>,
    /// Only for data without a cluster id, after all addresses changed: a former `grpc` address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moved_from: Option<Address>,
    /// Id of the lost member that this node replaces when it joins.
    #[serde(default)]
    pub replaces: Option<NodeId>,
    /// Local bind addresses, if different from those in `members`, e.g. in a container or behind
    /// NAT.
    #[serde(default)]
    pub listen: Listen,
    #[serde(default)]
    pub cluster: ClusterConfig,
    /// Seed for random choices such as gossip partners. Default: random, and logged at startup.
    #[serde(default)]
    pub seed: Option<u64>,
    /// Threads for HTTP and gRPC, in addition to the protocol thread.
    #[serde(default = "one")]
    #[schemars(range(min = 1, max = 256))]
    pub threads: usize,
    /// Whether a node with an empty data folder founds the cluster in `members` by itself. With
    /// `auto` it does after 5 s without a sign of an existing one. With `never` it waits for a
    /// member, or for `quorate cluster init`.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(extend("default" = "auto"))]
    pub found: Found,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Found {
    #[default]
    Auto,
    Never,
}

fn one() -> usize {
    1
}

/// Addresses of the node's own machine, such as `0.0.0.0:7101` for all its interfaces.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Listen {
    /// Bind address for gRPC and peers.
    pub grpc: Option<Address>,
    /// Bind address for HTTP.
    pub http: Option<Address>,
    /// Bind address for Redis clients. Without it, the node has no Redis port.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub redis: Option<Address>,
}

/// Where a member is reached and what it can carry.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MemberConfig {
    pub id: NodeId,
    /// Advertised address for peers, the command line and gRPC clients.
    pub grpc: Address,
    /// Advertised address for the HTTP API, health checks and metrics.
    pub http: Address,
    /// Share of the data relative to other members.
    #[serde(default = "unit_weight")]
    #[schemars(range(min = 1, max = Member::MAX_WEIGHT))]
    pub weight: u32,
    /// Replicas are spread over the racks of a data centre.
    #[serde(default)]
    pub rack: String,
    /// Replicas are spread evenly over data centres, unless `replication.n` has a number for each.
    #[serde(default)]
    pub data_center: String,
}

fn unit_weight() -> u32 {
    1
}

impl MemberConfig {
    /// What a partitioner may know of it.
    pub fn member(&self) -> Member {
        Member {
            id: self.id,
            weight: self.weight,
            rack: self.rack.clone(),
            data_center: self.data_center.clone(),
        }
    }
}

impl NodeConfig {
    /// Reads and checks a node's file. A relative `data` folder is relative to that file.
    pub fn load(path: &Path) -> Result<NodeConfig, ConfigError> {
        Sources::from_file(path).load()
    }

    /// Refuses what no node can run with.
    pub fn check(&self) -> Result<(), OutOfRange> {
        check(self)?;
        if self.data.starts_with("~") {
            let allowed = "a path without `~`, which only a shell replaces";
            return Err(OutOfRange::new("data", self.data.display(), allowed));
        }
        let members = &self.members;
        if members.is_empty() {
            return Err(OutOfRange::new("members", "empty", "at least one node"));
        }
        for (index, member) in members.iter().enumerate() {
            member.check(index, &members[..index])?;
        }
        let Some((grpc, http)) = self.listens_at() else {
            let known: Vec<_> = members.iter().map(|member| member.id.0.to_string()).collect();
            return Err(OutOfRange::new("id", self.id.0, known.join(", ")));
        };
        for (name, address) in [("listen.grpc", grpc), ("listen.http", http)] {
            has_port(name, address)?;
        }
        if grpc.meets(http) {
            let allowed = format!("another port than that of gRPC, {grpc}");
            return Err(OutOfRange::new("listen.http", http, allowed));
        }
        self.check_redis(grpc, http)?;
        if !self.join.is_empty() {
            return self.check_joining();
        }
        if let Some(replaced) = self.replaces {
            let allowed = "nothing, or `join` with the addresses of other members beside it";
            return Err(OutOfRange::new("replaces", replaced.0, allowed));
        }
        let members = Vec::from_iter(members.iter().map(MemberConfig::member));
        let (to_find, to_found) =
            (self.cluster.check(REPLICAS_MAX), self.cluster.check_members(&members));
        match to_found {
            _ if self.cluster_id.is_some() => to_find,
            Err(it) if to_find.is_ok() => Err(OutOfRange {
                allowed: it.allowed + "; if the cluster has grown, set `cluster_id`",
                ..it
            }),
            checked => checked,
        }
    }

    fn check_redis(&self, grpc: &Address, http: &Address) -> Result<(), OutOfRange> {
        let Some(redis) = &self.listen.redis else { return Ok(()) };
        if redis.meets(grpc) || redis.meets(http) {
            let allowed = format!("another port than those of gRPC, {grpc}, and HTTP, {http}");
            return Err(OutOfRange::new("listen.redis", redis, allowed));
        }
        has_port("listen.redis", redis)
    }

    /// How many nodes there are is known to the members that this node asks.
    fn check_joining(&self) -> Result<(), OutOfRange> {
        if self.members.len() > 1 {
            let allowed = "this node alone, because `join` names the others";
            return Err(OutOfRange::new(
                "members",
                format!("{} nodes", self.members.len()),
                allowed,
            ));
        }
        // The cluster would keep this address in its state.
        if let Some(unreachable) = self.wildcard_addresses().next() {
            return Err(unreachable);
        }
        if self.replaces == Some(self.id) {
            let allowed = "the id of another member; this node needs an id of its own";
            return Err(OutOfRange::new("replaces", self.id.0, allowed));
        }
        for (index, address) in self.join.iter().enumerate() {
            has_port(&format!("join[{index}]"), address)?;
        }
        self.cluster.check(REPLICAS_MAX)
    }

    /// Where this node listens, for gRPC and for HTTP. None: it is no member.
    pub fn listens_at(&self) -> Option<(&Address, &Address)> {
        let own = self.members.iter().find(|member| member.id == self.id)?;
        let Listen { grpc, http, .. } = &self.listen;
        Some((grpc.as_ref().unwrap_or(&own.grpc), http.as_ref().unwrap_or(&own.http)))
    }
}

fn has_port(field: &str, address: &Address) -> Result<(), OutOfRange> {
    match address.port() {
        0 => Err(OutOfRange::new(field, address, "a port from 1 to 65535")),
        _ => Ok(()),
    }
}

impl MemberConfig {
    fn check(&self, index: usize, earlier: &[MemberConfig]) -> Result<(), OutOfRange> {
        let field = |name: &str| format!("members[{index}].{name}");
        if earlier.iter().any(|other| other.id == self.id) {
            return Err(OutOfRange::new(field("id"), self.id.0, "each id once"));
        }
        let used = |address: &Address| {
            earlier.iter().any(|other| other.grpc == *address || other.http == *address)
        };
        if used(&self.grpc) {
            return Err(OutOfRange::new(field("grpc"), &self.grpc, "each address once"));
        }
        if used(&self.http) || self.http == self.grpc {
            return Err(OutOfRange::new(field("http"), &self.http, "each address once"));
        }
        for (name, address) in [("grpc", &self.grpc), ("http", &self.http)] {
            has_port(&field(name), address)?;
        }
        Ok(())
    }
}
