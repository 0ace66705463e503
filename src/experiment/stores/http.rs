//! Our own cluster, through its HTTP API.

use super::check_servers;
use super::quorate::{Quorate, owners, promise};
use crate::settings::spec::ClusterSpec;
use crate::settings::target::{Connecting, Owners, Servers, Target, is_for_all};
use quorate_drivers::{Endpoints, http};
use quorate_report::record::Promise;
use quorate_schema::of;
use quorate_strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::net::SocketAddr;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "http",
    about: "the cluster that `cluster` describes, over its HTTP API",
    paper: "this program",
    schema: of::<Settings>,
    build: |settings| {
        let settings: Settings = read(settings)?;
        check_servers(&settings.servers)?;
        Ok(Box::new(Http { settings }))
    },
};

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// `host:port` of existing nodes. Default: start a cluster.
    servers: Vec<String>,
}

struct Http {
    settings: Settings,
}

impl Target for Http {
    fn running(&self) -> &[String] {
        &self.settings.servers
    }

    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        owners(cluster)
    }

    fn reaches_owners(&self) -> bool {
        false
    }

    /// Levels and tokens travel with each request. The client opens the connections that it needs.
    fn follows(&self, field: &str) -> bool {
        let is_level = field.starts_with("load.levels")
            || field == "load.context"
            || ["cluster.replication.r", "cluster.replication.w"].contains(&field);
        let is_of_nodes = field.starts_with("cluster.") && self.running().is_empty();
        is_level || is_of_nodes || is_for_all(field) && field != "load.connections"
    }

    fn promise(&self, cluster: &ClusterSpec) -> Promise {
        promise(cluster)
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move {
            let mut addresses: Vec<SocketAddr> =
                servers.started.iter().map(|member| member.http).collect();
            if addresses.is_empty() {
                addresses.clone_from(&servers.addresses);
            }
            if servers.to_owners && !addresses.is_empty() {
                let mut grpc = servers.addresses.clone();
                if servers.started.is_empty() {
                    let status = http::status(&addresses).await?;
                    let members = status["members"].as_array().into_iter().flatten();
                    let named = members.filter_map(|it| Some(it["grpc"].as_str()?.to_string()));
                    grpc = super::resolve(&named.collect::<Vec<_>>())?;
                }
                let servers = Servers { addresses: grpc, started: Vec::new(), ..*servers };
                return Quorate::default().connect(&servers).await;
            }
            let endpoints = Endpoints { addresses: addresses.clone(), ..servers.endpoints() };
            let store = http::connect(endpoints).await?;
            if !self.running().is_empty() {
                is_as_described(&http::status(&addresses).await?, servers.cluster)?;
            }
            Ok(store)
        })
    }
}

/// Levels, verdicts and the report rest on what the file says of a cluster that runs.
fn is_as_described(status: &Value, cluster: &ClusterSpec) -> Result<(), String> {
    let said = [
        ("replicas", "replication.n", cluster.replication.n.to_string()),
        ("conflict", "strategies.conflict", cluster.strategies.conflict.name().to_string()),
        ("engine", "engine", cluster.engine.name().to_string()),
    ];
    let differing = said.into_iter().filter_map(|(name, field, said)| {
        let found = match &status[name] {
            Value::Object(choice) => choice.keys().next()?.clone(),
            Value::String(name) => name.clone(),
            other => other.to_string(),
        };
        (found != said).then(|| format!("`cluster.{field}` is {found} there, and {said} here"))
    });
    match differing.collect::<Vec<_>>().join("; ") {
        none if none.is_empty() => Ok(()),
        some => Err(format!("{some}. Describe the servers that run under `cluster`")),
    }
}
