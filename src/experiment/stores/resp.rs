//! Our own cluster, through its Redis port and the client that also drives Redis.

use crate::settings::spec::{ClusterSpec, ContextUse, Experiment};
use crate::settings::target::{Connecting, Owners, Servers, Target};
use crate::stores::quorate::{Quorate, owners, promise};
use quorate_report::record::Promise;
use quorate_schema::{OutOfRange, of};
use quorate_strategies::{Entry, read};
use quorate_workloads::Workload;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "resp",
    about: "the cluster that `cluster` describes, over the Redis protocol",
    paper: "this program",
    schema: of::<Resp>,
    build: |settings| {
        let target: Resp = read(settings)?;
        Ok(Box::new(target))
    },
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Resp {
    /// Whether requests share connections. If not, each request in flight has its own.
    #[schemars(extend("x-omit-default" = true))]
    pipeline: bool,
}

impl Default for Resp {
    fn default() -> Self {
        Resp { pipeline: true }
    }
}

impl Target for Resp {
    fn uses_redis_port(&self) -> bool {
        true
    }

    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        owners(cluster)
    }

    fn reaches_owners(&self) -> bool {
        false
    }

    fn follows(&self, field: &str) -> bool {
        field != "load.route"
    }

    /// `GET` and `SET` carry neither versions nor siblings.
    fn check(&self, spec: &Experiment, workload: &Workload) -> Result<(), OutOfRange> {
        let conflict = spec.cluster.strategies.conflict.name();
        let compares = workload.share(|it| it.read_modify_write) > 0.0
            && spec.cluster.replication.is_linearizable(workload.key_prefix.as_bytes());
        let (field, found, allowed) = if conflict != "lww" {
            ("cluster.strategies.conflict", conflict, "`lww`")
        } else if spec.load.context == ContextUse::LastSeen {
            ("load.context", "last_seen", "`none`")
        } else if compares {
            ("workload", "a compare-and-set of linearizable keys", "no `read_modify_write`")
        } else {
            return Ok(());
        };
        Err(OutOfRange::new(field, found, format!("{allowed}, because `resp` carries no versions")))
    }

    fn promise(&self, cluster: &ClusterSpec) -> Promise {
        promise(cluster)
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        if servers.to_owners {
            return Box::pin(async move { Quorate::default().connect(servers).await });
        }
        quorate_drivers::redis::quorate::connect(servers.endpoints(), self.pipeline)
    }
}
