//! The settings of a node and of a cluster, and what is wrong with a YAML file.
//!
//! ```text
//!   node.yaml ───────► NodeConfig    who this node is, and where its members are
//!                        └─ cluster: ClusterConfig   equal on every node
//!   experiment.yaml ─────── cluster:      ┘          the same block
//!                             ├─ replication, timing, limits
//!                             ├─ strategies   one of each family
//!                             └─ engine       [`EngineConfig`]
//! ```
//!
//! `quorate serve --config node.yaml` reads a node's file; an experiment writes one for each of its
//! processes. Unknown fields are errors that name the known ones, and every error says where it is.
//!
//! A release refuses a file with a field that it does not know. So a new setting is written only if
//! it differs from its default, and a node that is rolled back can read its file.
//!
//! # Caveats
//!
//! SIGHUP reloads certificates, tokens and the log filter. Other changes need a restart.

mod address;
mod engine;
mod keyspaces;
mod limits;
mod memory;
mod redis;
mod replication;
mod security;
mod sources;
mod warnings;

pub use address::Address;
pub use engine::{
    BtreeConfig, Compression, CompressionByLevel, EngineConfig, Engines, HashConfig, LsmConfig,
    SyncPolicy,
};
pub use limits::Limits;
use quorate_api::Level;
use quorate_api::factor::Factor;
use quorate_api::guarantees::ReadRepair;
use quorate_api::keyspace::Keyspace;
use quorate_schema::yaml::Malformed;
use quorate_schema::{OutOfRange, check};
use quorate_strategies::internal::AnyChoice;
use quorate_strategies::{
    Choice, Compaction, Conflict, Detection, Handoff, Member, NodeId, Partitioning, Repair,
    Selection,
};
pub use redis::{Profile, RedisCounts, RedisMulti};
use schemars::JsonSchema;
pub use security::{Tls, TlsMode};
use serde::{Deserialize, Serialize};
pub use sources::{Override, Sources};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The most copies of a key. A set of owners has room for twice as many, while ranges move.
pub const REPLICAS_MAX: usize = Factor::MAX;

/// Requests that a table can name: the width of the slot in a request's id.
pub const IN_FLIGHT_MAX: usize = 1 << 20;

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

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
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

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(from = "replication::File", into = "replication::File")]
#[schemars(with = "replication::File")]
pub struct Replication {
    /// Replication factor (N), over all data centres.
    pub n: usize,
    /// How many of the `n` replicas each data centre holds. Empty: they are spread evenly. See
    /// [`Replication::set_factor`].
    pub data_centers: BTreeMap<String, usize>,
    /// The factor for which ranges are moving. Only a running node sets it.
    pub next_factor: Option<Factor>,
    /// Default read consistency level (R): `one`, `two`, `quorum`, `all` or a number of replicas.
    pub r: Level,
    /// Default write consistency level (W).
    pub w: Level,
    /// Replicas that a read contacts first: the `needed` R, or `all` N.
    pub read_fanout: ReadFanout,
    /// Use sloppy quorums by default: fallback replicas count in place of owners that are down.
    /// This improves availability, but R + W > N no longer guarantees fresh reads. Fallback
    /// replicas store whole records with any `handoff` strategy.
    pub sloppy: bool,
    /// Automatically remove nodes that are down for `timing.failed_after_ms`, and re-replicate
    /// their data. Suspended while any keyspace has sloppy quorums, writes to one replica, or
    /// gets fresh reads from one.
    pub remove_failed: bool,
    /// Prefixes of linearizable keys. Their writes use Paxos, and `If-Match` is compare-and-set.
    /// `[""]` selects all keys.
    pub linearizable: Vec<String>,
    /// How a read repairs the stale replicas that it meets.
    pub read_repair: ReadRepair,
}

impl Replication {
    /// How many replicas a read asks, if it sees the writes of its own data centre.
    pub fn fresh_read_quorum(&self) -> Option<usize> {
        self.factor().spread().is_fresh_locally(self.r, self.w).then(|| self.needed(self.r))
    }

    /// Whether the owners of a key agree on each write.
    #[inline]
    pub fn is_linearizable(&self, key: &[u8]) -> bool {
        self.linearizable.iter().any(|prefix| key.starts_with(prefix.as_bytes()))
    }
}

impl Default for Replication {
    fn default() -> Self {
        let quorum = Level::Quorum;
        Replication {
            n: 3,
            data_centers: BTreeMap::new(),
            next_factor: None,
            r: quorum,
            w: quorum,
            read_fanout: ReadFanout::Needed,
            sloppy: false,
            remove_failed: false,
            linearizable: Vec::new(),
            read_repair: ReadRepair::default(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReadFanout {
    Needed,
    All,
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

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Timing {
    /// Default read timeout.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub read_timeout_ms: u32,
    /// Default write timeout.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub write_timeout_ms: u32,
    /// Delay before a read contacts the remaining replicas, a write asks another replica to issue
    /// its version, or a Paxos round is retried. Writes and Paxos wait at least twice their recent
    /// latency. Over long links, a request waits for the measured round trip, and as long again up
    /// to this delay. A late replica is contacted last for 5 s.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub hedge_ms: u32,
    /// Time between heartbeats to a peer. Adjust the timeouts in `strategies.detection` to match.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub heartbeat_interval_ms: u32,
    /// Maximum number of peers that a node exchanges heartbeats with. It learns about the others by
    /// gossip.
    #[schemars(range(min = 2, max = 1_000))]
    pub heartbeat_peers: usize,
    /// A node is marked `failed` once most of its heartbeat peers have seen it down for this long.
    #[schemars(range(min = 1, max = 2_000_000_000))]
    pub failed_after_ms: u32,
    /// Time between failure detector checks; at most `heartbeat_interval_ms`.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub judge_interval_ms: u32,
    /// If a check is late by more heartbeat intervals than this, the node itself was paused. It
    /// then listens for one heartbeat interval before it suspects anyone.
    #[schemars(range(min = 1, max = 1_000))]
    pub pause_guard_intervals: u32,
    /// Time between gossip rounds and between checks for deliverable hints. Above one second, hints
    /// are also checked at each heartbeat.
    #[schemars(range(min = 1, max = 3_600_000))]
    pub gossip_interval_ms: u32,
    /// A node ignores a peer whose clock is further ahead than this.
    #[schemars(range(min = 1, max = 86_400_000))]
    pub max_clock_drift_ms: u32,
    /// Minimum retention of tombstones, also of expired values. They are removed only after all
    /// owners confirm them. Also the maximum request timeout.
    #[schemars(range(min = 1, max = 2_000_000_000))]
    pub tombstone_grace_ms: u32,
    /// Time in which the periodic scrub reads all records of a node once. 0 turns it off.
    #[serde(skip_serializing_if = "is_a_week")]
    #[schemars(range(min = 0, max = 1_000_000_000), extend("default" = WEEK_S))]
    pub scrub_interval_s: u32,
    /// Requests that take this long enter the slow log, and `status` warns of a disk that does.
    /// 0 turns both off.
    #[serde(skip_serializing_if = "is_usual_threshold")]
    #[schemars(range(min = 0, max = 3_600_000), extend("default" = SLOW_MS))]
    pub slow_ms: u32,
}

const WEEK_S: u32 = 7 * 86_400;
const SLOW_MS: u32 = 100;

fn is_a_week(seconds: &u32) -> bool {
    *seconds == WEEK_S
}

fn is_usual_threshold(ms: &u32) -> bool {
    *ms == SLOW_MS
}

impl Default for Timing {
    fn default() -> Self {
        Timing {
            read_timeout_ms: 5_000,
            write_timeout_ms: 2_000,
            hedge_ms: 50,
            heartbeat_interval_ms: 1_000,
            heartbeat_peers: 32,
            failed_after_ms: 600_000,
            judge_interval_ms: 100,
            pause_guard_intervals: 1,
            gossip_interval_ms: 1_000,
            max_clock_drift_ms: 10_000,
            tombstone_grace_ms: 3_600_000,
            scrub_interval_s: WEEK_S,
            slow_ms: SLOW_MS,
        }
    }
}

impl Timing {
    /// The interval of judgements that holds.
    pub fn judged_every_ms(&self) -> u32 {
        self.judge_interval_ms.min(self.heartbeat_interval_ms)
    }

    /// The grace of tombstones that holds: not shorter than the default timeouts together.
    #[inline]
    pub fn grace_ms(&self) -> u32 {
        let timeouts_ms = self.read_timeout_ms.saturating_add(self.write_timeout_ms);
        self.tombstone_grace_ms.max(timeouts_ms)
    }
}

/// Why a configuration cannot be taken. The text says where, what was found, and what is allowed.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    #[error("{path}: {source}")]
    Read { path: String, source: std::io::Error },
    #[error("{path}{}{}: {}", line_suffix(.malformed.line), field_prefix(&.malformed.field),
        .malformed.message)]
    Parse { path: String, malformed: Malformed },
    #[error("{path}: {refused}")]
    Invalid { path: String, refused: OutOfRange },
}

fn line_suffix(line: Option<usize>) -> String {
    line.map(|line| format!(":{line}")).unwrap_or_default()
}

fn field_prefix(field: &str) -> String {
    if field.is_empty() { String::new() } else { format!(": {field}") }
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

/// The largest record, with all its siblings. An engine must be able to write it in one batch. A
/// single write may fill only an N-th of it. So the records of N replicas can still be merged after
/// a network partition.
pub const RECORD_BYTES: usize = (32 << 20) - (128 << 10);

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

impl Replication {
    /// Refuses what a cluster of `nodes` members cannot offer.
    pub fn check(&self, nodes: usize) -> Result<(), OutOfRange> {
        let n = self.n;
        if n > REPLICAS_MAX || n != self.factor().total() {
            let allowed = format!("the sum over all data centres, at most {REPLICAS_MAX}");
            return Err(OutOfRange::new("n", n, allowed));
        }
        if n > nodes {
            return Err(OutOfRange::new("n", n, format!("1 to {nodes}, the number of nodes")));
        }
        for (field, level) in [("r", self.r), ("w", self.w)] {
            if !(1..=n).contains(&level.needed(n)) {
                let allowed = format!("a level that needs 1 to {n} replicas, since `n` is {n}");
                return Err(OutOfRange::new(field, level, allowed));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    const THREE: &str = "
id: 1
data: data/n1
members:
  - {id: 1, grpc: '127.0.0.1:1', http: '127.0.0.1:2'}
  - {id: 2, grpc: '127.0.0.1:3', http: '127.0.0.1:4'}
  - {id: 3, grpc: '127.0.0.1:5', http: '127.0.0.1:6'}
";

    fn load(text: &str) -> Result<NodeConfig, ConfigError> {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("node.yaml");
        std::fs::write(&path, text).unwrap();
        NodeConfig::load(&path)
    }

    #[test]
    fn a_data_folder_is_relative_to_its_file() {
        let config = load(THREE).unwrap();
        assert!(config.data.is_absolute() && config.data.ends_with("data/n1"));
    }

    #[test]
    fn a_node_listens_at_its_own_address_or_where_it_is_told() {
        let at = |config: NodeConfig| config.listens_at().map(|(a, b)| format!("{a} {b}"));
        let named = THREE.replace("127.0.0.1:1", "node1.example:1");
        assert_eq!(at(load(&named).unwrap()).unwrap(), "node1.example:1 127.0.0.1:2");
        let elsewhere = format!("{named}listen: {{grpc: '0.0.0.0:7'}}\n");
        assert_eq!(at(load(&elsewhere).unwrap()).unwrap(), "0.0.0.0:7 127.0.0.1:2");
    }

    #[test]
    fn a_written_configuration_reads_back() {
        let config = load(THREE).unwrap();
        assert_eq!(load(&serde_yaml::to_string(&config).unwrap()).unwrap(), config);
    }

    #[test]
    fn what_cannot_run_is_refused_by_field() {
        let with = |cluster: &str| format!("{THREE}cluster: {cluster}\n");
        for (text, field) in [
            (THREE.replace("id: 1\ndata", "id: 9\ndata"), "`id` is 9"),
            (THREE.replace("id: 3", "id: 2"), "members[2].id"),
            (THREE.replace(":5'", ":2'"), "members[2].grpc"),
            (THREE.replace(":6'", ":5'"), "members[2].http"),
            (THREE.replace(":6'", ":0'"), "a port from 1"),
            (
                "{id: 1, data: d, join: [a:1], members: [{id: 1, grpc: '0.0.0.0:5', http: a:2}]}"
                    .to_string(),
                "members[0].grpc` is 0.0.0.0:5; allowed: an",
            ),
            (format!("{THREE}listen: {{grpc: '[::]:0'}}\n"), "listen.grpc"),
            (format!("{THREE}listen: {{grpc: '0.0.0.0:2'}}\n"), "`listen.http` is 127.0.0.1:2"),
            (with("{replication: {n: 4}}"), "allowed: 1 to 3"),
            (with("{replication: {n: 2, w: 3}}"), "`cluster.replication.w` is 3"),
            (with("{timing: {hedge_ms: 0}}"), "hedge_ms"),
            (with("{timing: {judge_interval_ms: 0}}"), "judge_interval_ms"),
            (with("{users: u}"), "`cluster.users` is u"),
            (with("{users: u, tls: {ca: a, certificate: b, key: c, mode: prefer}}"), "`require`"),
            (with("{http_hosts: [a, 'b:7201']}"), "`cluster.http_hosts[1]` is b:7201"),
            (with("{limits: {key_bytes: 0}}"), "key_bytes"),
            (format!("{THREE}threads: 0\n"), "threads"),
            (format!("{THREE}replaces: 2\n"), "`replaces` is 2; allowed: nothing, or `join`"),
        ] {
            let error = load(&text).unwrap_err().to_string();
            assert!(error.contains(field) && error.contains("node.yaml"), "{field}: {error}");
        }
    }

    #[test]
    fn doubtful_settings_load_with_a_warning() {
        assert_eq!(load(THREE).unwrap().warnings(), []);
        let with = |cluster: &str| format!("{THREE}cluster: {cluster}\n");
        let removes = "cluster.replication.remove_failed";
        let siblings = "{limits: {value_bytes: 16777216}, strategies: {conflict: vector_clock}}";
        for (text, field) in [
            (THREE.replace("127.0.0.1:5", "0.0.0.0:5"), "members[2].grpc"),
            (
                with("{timing: {heartbeat_interval_ms: 5000}}"),
                "cluster.timing.heartbeat_interval_ms",
            ),
            (with("{limits: {key_bytes: 65535}}"), "cluster.limits.key_bytes"),
            (
                with("{limits: {memory_mib: 256, value_bytes: 9000000}}"),
                "cluster.limits.memory_mib",
            ),
            (with("{limits: {buffer_mib: 64, value_bytes: 9000000}}"), "cluster.limits.buffer_mib"),
            (with(siblings), "cluster.limits.value_bytes"),
            (with("{replication: {w: one, remove_failed: true}}"), removes),
            (with("{replication: {n: 2, sloppy: true, remove_failed: true}}"), removes),
            (with("{replication: {r: one, w: all, remove_failed: true}}"), removes),
        ] {
            let warnings = load(&text).unwrap().warnings();
            assert_eq!(Vec::from_iter(warnings.iter().map(|it| &it.field)), [field]);
        }
    }

    #[test]
    fn a_typo_is_refused_with_its_line() {
        let error = load(&THREE.replace("data:", "dta:")).unwrap_err().to_string();
        let said = "node.yaml:3: unknown field `dta`, did you mean `data`? allowed: id, data,";
        assert!(error.contains(said), "{error}");
        let error = load(&THREE.replace("127.0.0.1:3", "foo")).unwrap_err().to_string();
        let said = "node.yaml:6: members[1].grpc: found `foo`; allowed: a name or an IP address";
        assert!(error.contains(said), "{error}");
        assert!(matches!(
            NodeConfig::load(Path::new("/nowhere/node.yaml")),
            Err(ConfigError::Read { .. })
        ));
    }
}
