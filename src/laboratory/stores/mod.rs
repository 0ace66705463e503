//! The stores that a load can drive: our own cluster, and others to compare it with.
//!
//! ```text
//!   target: redis ─► Target ─► arguments ─► cluster: the servers run
//!                          └─► connect ───► a Store ─► the same load, the same measurement
//! ```
//!
//! A store is one module and one row of `ENTRIES`. It says how its servers are started, how a
//! request reaches them, and what they promise when they answer.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * Requests of other stores go through their client libraries: a small task for each. That costs
//!   the load more processor time than our own client does, and the servers nothing.
//! * Tokens of versions and content types are our own. Others get the key, the value and the time
//!   to live, and Cassandra also the consistency level.
//! * Only our own client gives up the requests to a silent server before their timeout. The sheet
//!   of promises says so.

pub(crate) mod cassandra;
mod dynamodb;
mod etcd;
mod exec;
mod health;
mod http;
mod quorate;
mod redis;
pub(crate) mod secrets;
mod tasks;

pub(crate) use exec::adapter_processes;
pub use secrets::Secrets;

use crate::cluster::Member;
use crate::load::Store;
use crate::matrix::{Plan, Planned};
use crate::spec::{ClusterSpec, Load, RouteSpec, Spec};
use quorate_report::trial::{Promise, TARGET_LABEL};
use quorate_schema::OutOfRange;
use quorate_strategies::{Choice, Entry, Family, Invalid, NodeId};
use quorate_workloads::Workload;
use std::collections::BTreeSet;
use std::future::Future;
use std::net::{SocketAddr, TcpStream, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

/// The family's marker: what YAML says under `target`.
pub enum Targets {}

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
    redis::resp::ENTRY,
    redis::REDIS,
    redis::REDIS_CLUSTER,
    redis::VALKEY,
    redis::VALKEY_CLUSTER,
    etcd::ENTRY,
    cassandra::ENTRY,
    dynamodb::ENTRY,
    exec::ENTRY,
];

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
    fn check(&self, _spec: &Spec, _workload: &Workload) -> Result<(), OutOfRange> {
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

/// The servers that hold a key. None are named where each holds all keys.
pub type Owners = Box<dyn Fn(&[u8]) -> Vec<NodeId>>;

/// Whether a field means something to every store.
fn is_for_all(field: &str) -> bool {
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
fn any_server(route: RouteSpec) -> &'static str {
    if route == RouteSpec::Any { "each server in turn" } else { "any live server" }
}

/// A client, or why no server answers.
pub type Connecting<'a> = Pin<Box<dyn Future<Output = Result<Arc<dyn Store>, String>> + Send + 'a>>;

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
    /// The timeouts of reads and writes, for servers that have none of their own.
    fn timeouts_ms(&self) -> [u32; 2] {
        [self.cluster.timing.read_timeout_ms, self.cluster.timing.write_timeout_ms]
    }

    /// How long the load waits for an answer at most.
    fn timeout_ms(&self) -> u32 {
        self.cluster.timing.read_timeout_ms.max(self.cluster.timing.write_timeout_ms)
    }
}

/// What the stores of a plan promise. Nothing where our own cluster is alone.
pub fn promises(plan: &Plan) -> Vec<Promise> {
    if plan.trials.iter().all(|planned| planned.target == TargetChoice::default()) {
        return Vec::new();
    }
    let mut stores: Vec<Vec<&Planned>> = Vec::new();
    for planned in &plan.trials {
        match stores.iter_mut().find(|trials| store_name(trials[0]) == store_name(planned)) {
            Some(trials) => trials.push(planned),
            None => stores.push(vec![planned]),
        }
    }
    stores.iter().map(|trials| of_store(trials)).collect()
}

/// Where the trials of a store differ, it names what each of them has.
fn of_store(trials: &[&Planned]) -> Promise {
    let each: Vec<Promise> = trials.iter().copied().map(promise).collect();
    let all = |part: fn(&Promise) -> &str| {
        Vec::from_iter(each.iter().map(part).collect::<BTreeSet<_>>()).join(" or ")
    };
    let target = trials[0].target.build();
    let version = match (target.program(), target.is_external()) {
        (None, false) => env!("CARGO_PKG_VERSION").to_string(),
        (Some(_), false) => installed_version(&trials[0].target).unwrap_or_default(),
        _ => "unknown".to_string(),
    };
    let mut promise = Promise {
        store: store_name(trials[0]),
        version,
        write: all(|it| &it.write),
        read: all(|it| &it.read),
        memory: all(|it| &it.memory),
        payload: all(|it| &it.payload),
        asks: all(|it| &it.asks),
        waits: target.waits().to_string(),
    };
    target.inspect(&mut promise, trials[0].workload.record_bytes());
    promise
}

/// What tables call the store of a trial.
pub fn store_name(planned: &Planned) -> String {
    let label = planned.cell.labels.get(TARGET_LABEL).cloned();
    label.unwrap_or_else(|| planned.target.name().to_string())
}

fn promise(planned: &Planned) -> Promise {
    let target = planned.target.build();
    let asks = target.asks(planned.load.route).to_string();
    let (workload, bytes) = (&planned.workload, planned.workload.record_bytes());
    let payload = match workload.update_bytes() {
        _ if workload.least_bytes() < bytes => format!("up to {bytes} B"),
        update if update < bytes => format!("{bytes} B, updates {update} B"),
        _ => format!("{bytes} B"),
    };
    match target.is_external() {
        true => Promise { payload, asks, ..target.external_promise(&planned.cluster) },
        false => Promise { payload, asks, ..target.promise(&planned.cluster) },
    }
}

fn unknown_promise() -> Promise {
    let [write, read, memory] = [Promise::UNKNOWN; 3].map(str::to_string);
    Promise { write, read, memory, ..Promise::default() }
}

/// The version of the servers that would be started on this host.
pub(crate) fn installed_version(choice: &TargetChoice) -> Option<String> {
    match cassandra::Cassandra::of(choice) {
        Some(it) => Some(cassandra::installation::Installation::find(&it.home).ok()??.version),
        None => find(choice.build().program()?).and_then(version),
    }
}

/// The first number with a dot that a program says of itself.
pub(crate) fn version(program: PathBuf) -> Option<String> {
    let said = Command::new(program).arg("--version").stdin(Stdio::null()).output().ok()?.stdout;
    let said = String::from_utf8_lossy(&said).into_owned();
    let numbers = said.split_whitespace().map(|word| word.trim_start_matches("v="));
    let mut numbers = numbers.filter(|word| word.contains('.'));
    let number = numbers.find(|word| word.starts_with(|c: char| c.is_ascii_digit()))?;
    // Valkey also installs itself as `redis-server`.
    Some(if said.starts_with("Valkey") { format!("Valkey {number}") } else { number.to_string() })
}

/// The program on the PATH.
pub fn find(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path).map(|dir| dir.join(program)).find(|file| file.is_file())
}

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
