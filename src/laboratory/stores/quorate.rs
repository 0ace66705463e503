//! Our own cluster, through its client library.

use super::{Connecting, Owners, Servers, Target};
use crate::load::{OPEN_LIMIT, Store};
use crate::run::provenance::durability;
use crate::spec::{ClusterSpec, RouteSpec};
use quorate_api::Request;
use quorate_client::{Client, Locality, Options, Route, Sink};
use quorate_config::EngineConfig;
use quorate_report::trial::Promise;
use quorate_schema::of;
use quorate_strategies::Entry;
use std::sync::Arc;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "quorate",
    about: "the cluster that `cluster` describes, through the client library",
    paper: "this program",
    schema: of::<()>,
    build: |_| Ok(Box::new(Quorate)),
};

pub(super) struct Quorate;

impl Target for Quorate {
    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        owners(cluster)
    }

    fn scans(&self) -> bool {
        true
    }

    fn follows(&self, _: &str) -> bool {
        true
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

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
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
            let connector = crate::cluster::keyring::connector(&servers.addresses)?;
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
    let write = match durability(&cluster.engine).as_str() {
        "always" => "on disk, synchronised".to_string(),
        _ if cluster.engine == EngineConfig::Memory => "in memory only".to_string(),
        other => format!("disk synchronised: {other}"),
    };
    let is_fresh = cluster.is_fresh(cluster.replication.r, cluster.replication.w, false);
    let read = if is_fresh { "all acknowledged writes" } else { "may be stale" };
    Promise { write, read: read.to_string(), memory, ..Promise::default() }
}
