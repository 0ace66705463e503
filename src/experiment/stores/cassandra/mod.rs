//! Apache Cassandra and ScyllaDB, through the `scylla` driver.
//!
//! Cassandra has quorate's design, so it follows the same settings of an experiment: N, R and W,
//! the fsync policy, the memory, the timeouts, the hedging delay, read repair and hinted handoff.

pub mod installation;
pub mod jemalloc;
pub mod server;

use super::{check_servers, quorate};
use crate::common::error::CASSANDRA;
use crate::settings::secrets::{Secrets, pack, unpack, variable};
use crate::settings::spec::{ClusterSpec, Experiment, RouteSpec};
use crate::settings::target;
use crate::settings::target::{
    Connecting, HANDOFF, Owners, READ_REPAIR, Servers, Target, TargetChoice, is_for_all,
};
use quorate_api::Level;
use quorate_config::SyncPolicy;
use quorate_drivers::cassandra::{self as driver, Login, Options, Replicas};
use quorate_report::record::Promise;
use quorate_schema::{OutOfRange, of};
use quorate_security::{Credentials, Secret, read_text};
use quorate_strategies::{Entry, Invalid, NodeId, read};
use quorate_workloads::{Kind, Workload};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

pub const NAME: &str = CASSANDRA;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: NAME,
    about: "Cassandra with the N, R, W, fsync policy and memory of `cluster`, or an existing \
            Cassandra or ScyllaDB cluster",
    paper: "cassandra.apache.org; Lakshman and Malik, LADIS 2009",
    schema: of::<Cassandra>,
    build: |settings| {
        let it: Cassandra = read(settings)?;
        check_servers(&it.servers)?;
        let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
        if !(1..=48).contains(&it.keyspace.len()) || !it.keyspace.chars().all(is_plain) {
            let allowed = "1 to 48 lower-case letters, digits and `_`";
            return Err(Invalid::setting("keyspace", format!("`{}`", it.keyspace), allowed));
        }
        Ok(Box::new(it))
    },
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Cassandra {
    /// `host:port` of existing nodes. Default: start Cassandra 5.
    servers: Vec<String>,
    /// Keyspace of the table `quorate_records`. Both are created if missing, and never dropped.
    keyspace: String,
    /// Role to log in as. Default: no login.
    user: String,
    /// File with the role's password. Default: the value of `CASSANDRA_PASSWORD`.
    password_file: String,
    /// Connect with TLS, and trust the CA certificates in this file.
    tls_ca: String,
    /// Who assigns the timestamps of writes.
    timestamps: Timestamps,
    /// An installation, or a folder of its jars, on each host. Default: `CASSANDRA_HOME`.
    pub home: String,
    /// Settings that override those in the `cassandra.yaml` of started nodes.
    config: Map<String, Value>,
    /// Further arguments for the JVMs of started nodes.
    jvm_options: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Timestamps {
    /// The load generator, in microseconds, as Cassandra's Java driver does.
    Client,
    /// Each coordinator, in milliseconds. Consecutive writes can then be reordered.
    Coordinator,
}

impl Default for Cassandra {
    fn default() -> Self {
        Cassandra {
            servers: Vec::new(),
            keyspace: "quorate".to_string(),
            user: String::new(),
            password_file: String::new(),
            tls_ca: String::new(),
            timestamps: Timestamps::Client,
            home: String::new(),
            config: Map::new(),
            jvm_options: Vec::new(),
        }
    }
}

impl Cassandra {
    /// None for another store.
    pub fn of(choice: &TargetChoice) -> Option<Cassandra> {
        read(choice.settings()).ok().filter(|_| choice.name() == NAME)
    }

    fn password(&self) -> Result<Secret, String> {
        if self.password_file.is_empty() {
            let missing = "`user` needs `password_file` or CASSANDRA_PASSWORD";
            return Ok(Secret::new(variable("CASSANDRA_PASSWORD").ok_or(missing)?));
        }
        let text = read_text(self.password_file.as_ref()).map_err(|it| it.to_string())?;
        let password = text.lines().find(|it| !it.trim().is_empty());
        password
            .map(Secret::new)
            .ok_or(format!("{} is empty; allowed: a password", self.password_file))
    }
}

fn replicas(cluster: &ClusterSpec) -> Replicas {
    let it = &cluster.replication;
    Replicas {
        n: it.n,
        per_center: it.is_per_center().then(|| it.data_centers.clone()),
        center: cluster.centers().pop().filter(|it| !it.is_empty()),
    }
}

fn refuse(field: &str, found: impl ToString, allowed: &str) -> Result<(), OutOfRange> {
    Err(OutOfRange::new(field, found, format!("{allowed} with `target: cassandra`")))
}

/// What only nodes that the experiment starts depend on.
fn check_nodes(cluster: &ClusterSpec) -> Result<(), OutOfRange> {
    if !matches!(cluster.engine.sync(), Some((SyncPolicy::Always | SyncPolicy::Interval, _))) {
        refuse("cluster.engine", "no fsync", "`sync: always` or `interval`")
    } else if server::memory_mib(cluster) < server::LEAST_MIB {
        let allowed = format!("at least {}", server::LEAST_MIB);
        refuse("cluster.limits.memory_mib", server::memory_mib(cluster), &allowed)
    } else {
        Ok(())
    }
}

impl Target for Cassandra {
    fn running(&self) -> &[String] {
        &self.servers
    }

    fn program(&self) -> Option<&'static str> {
        Some(NAME)
    }

    fn check(
        &self,
        Experiment { cluster, load, .. }: &Experiment,
        _: &Workload,
    ) -> Result<(), OutOfRange> {
        let (it, conflict) = (&cluster.replication, cluster.strategies.conflict.name());
        let of_kinds = Kind::ALL.iter().filter_map(|kind| load.levels.of(*kind));
        let levels = [("cluster.replication.r", it.r), ("cluster.replication.w", it.w)];
        for (field, level) in levels.into_iter().chain(of_kinds.map(|it| ("load.levels", it))) {
            if level == Level::Own || !driver::has_level(level, it.n) {
                return refuse(field, level, "1 to 3, a majority or all replicas");
            }
        }
        if conflict != "lww" {
            refuse("cluster.strategies.conflict", conflict, "`lww`")
        } else if it.sloppy || !it.linearizable.is_empty() {
            refuse("cluster.replication", "`sloppy` or `linearizable`", "plain quorums")
        } else if load.route == RouteSpec::NonReplica {
            refuse("load.route", "`non_replica`", "`replica` or `any`")
        } else if cluster.centers().len() > 1 && !it.is_per_center() {
            refuse("cluster.replication.n", it.n, "a number for each data centre")
        } else if self.servers.is_empty() {
            check_nodes(cluster)
        } else {
            Ok(())
        }
    }

    /// Each data centre takes its next nodes on the ring.
    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        let (centers, factors) =
            (server::centers(cluster), replicas(cluster).factors(server::CENTER));
        Box::new(move |key| {
            let (token, nodes) = (driver::token(key), centers.len());
            let first = (0..nodes).find(|at| token <= server::token(*at, nodes)).unwrap_or(0);
            let ring = (first..nodes).chain(0..first);
            let of_center = |(name, n): (&String, &usize)| {
                Vec::from_iter(ring.clone().filter(|at| centers[*at] == *name).take(*n))
            };
            factors.iter().flat_map(of_center).map(|at| NodeId(at as u64 + 1)).collect()
        })
    }

    fn shows_copies(&self) -> bool {
        false
    }

    fn follows(&self, field: &str) -> bool {
        let of_requests = ["cluster.replication.r", "cluster.replication.w", "load.route"];
        let of_nodes = [
            "cluster.replication.n",
            "cluster.engine.lsm.sync",
            "cluster.engine.lsm.sync_interval_ms",
            "cluster.limits.memory_mib",
            "cluster.timing.hedge_ms",
            READ_REPAIR,
        ];
        is_for_all(field)
            || field.starts_with("load.levels")
            || of_requests.contains(&field)
            || (of_nodes.contains(&field) || field.starts_with(HANDOFF)) && self.servers.is_empty()
    }

    fn asks(&self, route: RouteSpec) -> &'static str {
        if route == RouteSpec::Any { "each server in turn" } else { "a connected replica" }
    }

    fn scans(&self) -> bool {
        true
    }

    fn promise(&self, cluster: &ClusterSpec) -> Promise {
        let memory = format!("a heap of {} MiB", server::heap_mib(cluster));
        Promise { memory, ..quorate::promise(cluster) }
    }

    fn external_promise(&self, cluster: &ClusterSpec) -> Promise {
        Promise { read: self.promise(cluster).read, ..target::unknown_promise() }
    }

    fn secrets(&self) -> Result<Secrets, String> {
        let ca = (!self.tls_ca.is_empty()).then(|| Credentials::load(self.tls_ca.as_ref()));
        let ca = ca.transpose().map_err(|it| it.to_string())?.map(|it| it.ca);
        let password = (!self.user.is_empty()).then(|| self.password()).transpose()?;
        Ok(pack(&Login { password, ca }))
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move { self.connect_with(servers, &self.secrets()?).await })
    }

    fn connect_with<'a>(&'a self, servers: &'a Servers<'a>, with: &'a Secrets) -> Connecting<'a> {
        let options = Options {
            names: self.servers.clone(),
            keyspace: self.keyspace.clone(),
            user: self.user.clone(),
            has_own_timestamps: self.timestamps == Timestamps::Client,
            needs_table: with.needs_table,
            replicas: replicas(servers.cluster),
            has_blocking_repair: servers.cluster.replication.read_repair.blocks(),
            hedge_ms: servers.cluster.timing.hedge_ms,
        };
        Box::pin(async move { driver::connect(options, unpack(with)?, servers.endpoints()).await })
    }
}
