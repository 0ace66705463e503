//! Our own cluster, through its client library.

mod existing;

use super::check_servers;
use crate::settings::secrets::{Secrets, pack, unpack};
use crate::settings::spec::{ClusterSpec, Experiment, RouteSpec};
use crate::settings::target::{Connecting, Owners, Servers, Target, is_for_all};
use quorate_config::{EngineConfig, SyncPolicy};
use quorate_report::record::Promise;
use quorate_schema::{OutOfRange, of};
use quorate_strategies::{Entry, NodeId, read};
use quorate_workloads::Workload;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
        Box::pin(async move {
            let (endpoints, is_sloppy) = (servers.endpoints(), servers.cluster.replication.sloppy);
            quorate_drivers::quorate::connect(endpoints, unpack(with)?, is_sloppy).await
        })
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

/// What an acknowledged write means on one node.
pub fn durability(engine: &quorate_config::EngineConfig) -> String {
    let Some((sync, interval_ms)) = engine.sync() else {
        return "memory: nothing outlives the process".to_string();
    };
    let policy = match sync {
        SyncPolicy::Always => return "always".to_string(),
        SyncPolicy::Interval => format!("interval {interval_ms} ms"),
        SyncPolicy::Never => "never".to_string(),
    };
    match engine {
        quorate_config::EngineConfig::Btree(_) => {
            format!(
                "{policy} with btree: what is not yet synchronised does not outlive the process"
            )
        }
        _ => policy,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durability_says_what_a_process_takes_with_it() {
        let btree =
            |sync| quorate_config::BtreeConfig { sync, ..quorate_config::BtreeConfig::default() };
        let of = |sync| durability(&quorate_config::EngineConfig::Btree(btree(sync)));
        assert_eq!(of(SyncPolicy::Always), "always");
        assert!(of(SyncPolicy::Interval).starts_with("interval 100 ms with btree: what is not"));
        let hash = quorate_config::HashConfig {
            sync: SyncPolicy::Never,
            ..quorate_config::HashConfig::default()
        };
        assert_eq!(durability(&quorate_config::EngineConfig::Hash(hash)), "never");
    }
}
