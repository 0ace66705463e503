//! The field `target`: the store under load, and what the other layers may ask of it.
//!
//! Only the contract is here. [`crate::stores`] has the stores, and the table of their names.

pub use quorate_drivers::{Connecting, Member, Owners, Store};

use super::secrets::Secrets;
use super::spec::{ClusterSpec, Experiment, Load, RouteSpec};
use quorate_drivers::Endpoints;
use quorate_report::record::Promise;
use quorate_schema::OutOfRange;
use quorate_strategies::{Choice, NodeId};
use quorate_workloads::Workload;
use std::net::SocketAddr;
use std::path::Path;

pub(crate) const READ_REPAIR: &str = "cluster.replication.read_repair";
pub(crate) const HANDOFF: &str = "cluster.strategies.handoff";

/// The family's marker: what YAML says under `target`.
pub enum Targets {}

/// What YAML says: `redis`, or `redis: {sync: never}`.
pub type TargetChoice = Choice<Targets>;

/// A store under load.
pub trait Target: Send + Sync {
    /// Addresses of servers that run already. None: the experiment starts its own.
    fn running(&self) -> &[String] {
        &[]
    }

    /// The id and the address of every server that runs already.
    ///
    /// # Errors
    /// If they must be asked, and do not answer.
    fn members(&self) -> Result<Vec<(NodeId, String)>, String> {
        Ok((1..).map(NodeId).zip(self.running().iter().cloned()).collect())
    }

    /// Replaces the settings that running servers can tell themselves.
    ///
    /// # Errors
    /// If they do not answer.
    fn describe(&self, _cluster: &mut ClusterSpec) -> Result<(), String> {
        Ok(())
    }

    /// Whether the experiment's own nodes are not what is under load.
    fn is_other(&self) -> bool {
        self.program().is_some() || self.is_external()
    }

    /// Whether the experiment starts no servers for it. [`Target::running`] may still be empty.
    fn is_external(&self) -> bool {
        !self.running().is_empty()
    }

    /// The program of its servers, looked for on the PATH. None: they are nodes of this program.
    fn program(&self) -> Option<&'static str> {
        None
    }

    /// The arguments of one of these servers, whose files belong into `dir`. Clients use its first
    /// address; the second one is for its peers.
    fn arguments(&self, _server: &Member, _all: &[Member], _dir: &Path) -> Vec<String> {
        Vec::new()
    }

    /// Whether the experiment's own nodes open a Redis port, to which the load then connects.
    fn uses_redis_port(&self) -> bool {
        false
    }

    /// Checks one cell of an experiment.
    ///
    /// # Errors
    /// If its client cannot do what a setting asks.
    fn check(&self, _spec: &Experiment, _workload: &Workload) -> Result<(), OutOfRange> {
        Ok(())
    }

    /// Servers that it needs where the experiment wants so many nodes.
    fn servers(&self, nodes: u16) -> u16 {
        nodes
    }

    /// Copies of each key, and how many a read and a write wait for. None: as the cluster says.
    fn copies(&self, _nodes: u16) -> Option<(u8, u8, u8)> {
        None
    }

    /// Its consistency level, if it has no R and W.
    fn level(&self) -> Option<&'static str> {
        None
    }

    /// Whether the final reads can tell the copies of a key apart.
    fn shows_copies(&self) -> bool {
        true
    }

    /// Who holds each key on the servers that are started.
    fn owners(&self, cluster: &ClusterSpec) -> Owners;

    /// Whether the client of the load can read each copy of a key.
    fn reaches_owners(&self) -> bool {
        true
    }

    /// Whether it does what this field of an experiment says, such as `cluster.engine.lsm.sync`.
    fn follows(&self, field: &str) -> bool {
        is_for_all(field)
    }

    /// Whom the load sends a request to, in few words.
    fn asks(&self, route: RouteSpec) -> &'static str {
        any_server(route)
    }

    /// What becomes of requests that were sent to a server that is silent.
    fn waits(&self) -> &'static str {
        "wait for the timeout"
    }

    /// When its servers synchronise, if they are not nodes of this program.
    fn syncs(&self) -> &'static str {
        "always"
    }

    /// Whether it serves scans.
    fn scans(&self) -> bool {
        false
    }

    /// Whether a value can have a time to live of its own.
    fn expires(&self) -> bool {
        true
    }

    /// What its answers mean, and what it holds in memory.
    fn promise(&self, cluster: &ClusterSpec) -> Promise;

    /// The part of [`Target::promise`] that also holds for servers that somebody else configured.
    fn external_promise(&self, _cluster: &ClusterSpec) -> Promise {
        unknown_promise()
    }

    /// Adds what only the running store can tell, such as its version. Called once before a run.
    fn inspect(&self, _promise: &mut Promise, _value_bytes: usize) {}

    /// Connects to servers that accept connections. Runs inside the runtime of the client.
    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a>;

    /// Reads its credentials, on the runner.
    ///
    /// # Errors
    /// If a file or a variable is missing.
    fn secrets(&self) -> Result<Secrets, String> {
        Ok(Secrets::default())
    }

    /// Like [`Target::connect`], on a host that cannot read [`Target::secrets`] itself.
    fn connect_with<'a>(&'a self, servers: &'a Servers<'a>, _: &'a Secrets) -> Connecting<'a> {
        self.connect(servers)
    }
}

/// Whether a field means something to every store.
pub fn is_for_all(field: &str) -> bool {
    match field.strip_prefix("cluster.") {
        Some(rest) => {
            ["nodes", "timing.read_timeout_ms", "timing.write_timeout_ms"].contains(&rest)
        }
        None => {
            !["load.levels", "load.context", "load.route"].iter().any(|it| field.starts_with(it))
        }
    }
}

/// Whom a client asks that does not know the owners of a key.
pub fn any_server(route: RouteSpec) -> &'static str {
    if route == RouteSpec::Any { "each server in turn" } else { "any live server" }
}

/// What a client needs to know.
pub struct Servers<'a> {
    /// The first address of each server, or its Redis port: see [`Target::uses_redis_port`].
    pub addresses: Vec<SocketAddr>,
    /// With both addresses, if the experiment started them.
    pub started: Vec<Member>,
    pub cluster: &'a ClusterSpec,
    pub load: &'a Load,
    /// The client is for reading each copy: see [`Target::reaches_owners`].
    pub to_owners: bool,
}

impl Servers<'_> {
    /// The part that every driver needs.
    pub(crate) fn endpoints(&self) -> Endpoints {
        let timing = &self.cluster.timing;
        Endpoints {
            addresses: self.addresses.clone(),
            started: self.started.clone(),
            connections: self.load.connections.into(),
            timeouts_ms: [timing.read_timeout_ms, timing.write_timeout_ms],
            data_center: self.load.data_center.clone(),
        }
    }
}

pub fn unknown_promise() -> Promise {
    let [write, read, memory] = [Promise::UNKNOWN; 3].map(str::to_string);
    Promise { write, read, memory, ..Promise::default() }
}
