//! Our own cluster, through its client library.

mod existing;

use super::promises::durability;
use super::{check_servers, keyring};
use crate::generator::OPEN_LIMIT;
use crate::settings::secrets::{Secrets, pack, unpack};
use crate::settings::spec::{ClusterSpec, Experiment, RouteSpec};
use crate::settings::target::{Connecting, Owners, Servers, Store, Target, is_for_all};
use quorate_api::Request;
use quorate_client::{Client, Locality, Options, Route, Sink};
use quorate_config::{EngineConfig, SyncPolicy};
use quorate_report::record::Promise;
use quorate_schema::{OutOfRange, of};
use quorate_security::Connector;
use quorate_strategies::{Entry, NodeId, read};
use quorate_workloads::Workload;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "quorate",
    about: "the cluster that `cluster` describes, or an existing one, through the client library",
    paper: "this program",
    schema: of::<Quorate>,
    build: |settings| {
        let it: Quorate = read(settings)?;
        check_servers(&it.servers)?;
        Ok(Box::new(it))
    },
};

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct Quorate {
    /// gRPC `host:port` of some members of an existing cluster. Default: start a cluster.
    #[schemars(extend("x-omit-default" = true))]
    servers: Vec<String>,
    /// Connect to them with TLS, and trust the CAs in this file. Default: `QUORATE_TLS_CA`.
    #[schemars(extend("x-omit-default" = true))]
    tls_ca: String,
    /// File with the client certificate. Default: `QUORATE_TLS_CERT`.
    #[schemars(extend("x-omit-default" = true))]
    tls_cert: String,
    /// File with its private key. Default: `QUORATE_TLS_KEY`.
    #[schemars(extend("x-omit-default" = true))]
    tls_key: String,
    /// File with a token. Default: `QUORATE_TOKEN_FILE`, or the value of `QUORATE_TOKEN`.
    #[schemars(extend("x-omit-default" = true))]
    token_file: String,
}

impl Target for Quorate {
    fn running(&self) -> &[String] {
        &self.servers
    }

    fn members(&self) -> Result<Vec<(NodeId, String)>, String> {
        Ok(if self.is_external() { self.ask()?.members() } else { Vec::new() })
    }

    fn describe(&self, cluster: &mut ClusterSpec) -> Result<(), String> {
        if !self.is_external() {
            return Ok(());
        }
        self.ask()?.describe(cluster).map_err(|it| format!("the settings of the servers: {it}"))
    }

    fn inspect(&self, promise: &mut Promise, _: usize) {
        if let Some(Ok(existing)) = self.is_external().then(|| self.ask()) {
            promise.version = existing.status.version;
            promise.read.extend(existing.silent.iter().map(|id| format!("; {id} was down")));
        }
    }

    fn check(&self, Experiment { load, .. }: &Experiment, _: &Workload) -> Result<(), OutOfRange> {
        if self.is_external() && load.data_center.is_some() && load.route == RouteSpec::Any {
            let allowed = "`replica` or `non_replica`, in one data centre of an existing cluster";
            return Err(OutOfRange::new("load.route", "`any`", allowed));
        }
        Ok(())
    }

    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        owners(cluster)
    }

    fn scans(&self) -> bool {
        true
    }

    fn follows(&self, field: &str) -> bool {
        let is_level = ["cluster.replication.r", "cluster.replication.w"].contains(&field);
        !self.is_external() || is_level || field.starts_with("load.") || is_for_all(field)
    }

    fn asks(&self, route: RouteSpec) -> &'static str {
        match route {
            RouteSpec::Replica => "a live replica",
            RouteSpec::Any => "each server in turn",
            RouteSpec::NonReplica => "a live non-replica, if any",
        }
    }

    fn waits(&self) -> &'static str {
        "may fail before timeout"
    }

    fn promise(&self, cluster: &ClusterSpec) -> Promise {
        promise(cluster)
    }

    fn external_promise(&self, cluster: &ClusterSpec) -> Promise {
        promise(cluster)
    }

    fn secrets(&self) -> Result<Secrets, String> {
        let own = if self.is_external() { self.credentials() } else { Ok(None) };
        own.map(|it| pack(&it)).map_err(|it| it.to_string())
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move { self.connect_with(servers, &self.secrets()?).await })
    }

    fn connect_with<'a>(&'a self, servers: &'a Servers<'a>, with: &'a Secrets) -> Connecting<'a> {
        let options = Options {
            connections_per_node: servers.load.connections.into(),
            timeout_ms: servers.timeout_ms(),
            in_flight: OPEN_LIMIT as usize,
            // What a retry would hide is what is measured.
            retry_share: 0.0,
            // A node that hangs would get less of the load, and fail less, than one that refuses.
            avoids_slow: false,
            // A longer pause would count as an outage of the store.
            reconnect_ms: 20,
            asks_non_replicas: servers.cluster.replication.sloppy,
            ..Options::default()
        };
        Box::pin(async move {
            let connector = match unpack(with)? {
                Some(credentials) => Connector::new(&credentials).map_err(|it| it.to_string())?,
                None => keyring::connector(&servers.addresses)?,
            };
            let client = Client::connect_with(&servers.addresses, options, connector).await;
            let client = match &servers.load.data_center {
                Some(name) => client.and_then(|it| it.located(Locality::new(name))),
                None => client,
            };
            client.map(|client| Arc::new(client) as Arc<dyn Store>).map_err(|it| it.to_string())
        })
    }
}

impl Store for Client {
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        Client::submit(self, tag, request, route, sink);
    }
}

/// The replicas of each key, whichever way the nodes are asked.
pub(super) fn owners(cluster: &ClusterSpec) -> Owners {
    let partitioner = cluster.strategies.partitioning.build();
    let placement = cluster.replication.factor().place(&*partitioner, &cluster.topology());
    Box::new(move |key| placement.owners(partitioner.token(key)).to_vec())
}

/// What a node promises, whichever way it is asked.
pub(super) fn promise(cluster: &ClusterSpec) -> Promise {
    let memory = match cluster.config().sized_engine() {
        EngineConfig::Lsm(lsm) => format!("a cache of {} MiB", lsm.cache_mib),
        EngineConfig::Btree(btree) => format!("a cache of {} MiB", btree.cache_mib),
        EngineConfig::Hash(_) => "all keys".to_string(),
        EngineConfig::Memory => "all data".to_string(),
    };
    let write = match cluster.engine.sync() {
        Some((SyncPolicy::Always, _)) => "on disk, synchronised".to_string(),
        None => "in memory only".to_string(),
        Some(_) => format!("disk synchronised: {}", durability(&cluster.engine)),
    };
    let is_fresh = cluster.is_fresh(cluster.replication.r, cluster.replication.w, false);
    let read = if is_fresh { "all acknowledged writes" } else { "may be stale" };
    Promise { write, read: read.to_string(), memory, ..Promise::default() }
}
