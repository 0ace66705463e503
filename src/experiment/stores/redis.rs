//! Redis and Valkey, as a single server or as a cluster: settings and server arguments.

use super::{check_servers, resolve};
use crate::settings::spec::{ClusterSpec, RouteSpec};
use crate::settings::target::{Connecting, Member, Owners, Servers, Target, any_server};
use quorate_config::SyncPolicy;
use quorate_drivers::redis::{self, ClusterOptions, Layout};
use quorate_report::record::Promise;
use quorate_schema::of;
use quorate_strategies::{Entry, Invalid, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::Path;

pub(super) const REDIS: Entry<dyn Target> = Entry {
    name: "redis",
    about: "a single Redis server, or another store that speaks its protocol",
    paper: "redis.io",
    schema: of::<Settings>,
    build: |settings| Redis::single("redis-server", read(settings)?),
};

pub(super) const REDIS_CLUSTER: Entry<dyn Target> = Entry {
    name: "redis_cluster",
    about: "a Redis Cluster with one server per node: at least 3 primaries, and their replicas",
    paper: "redis.io, Redis cluster specification",
    schema: of::<ClusterSettings>,
    build: |settings| Redis::cluster("redis-server", read(settings)?),
};

pub(super) const VALKEY: Entry<dyn Target> = Entry {
    name: "valkey",
    about: "a single Valkey server",
    paper: "valkey.io",
    schema: of::<Settings>,
    build: |settings| Redis::single("valkey-server", read(settings)?),
};

pub(super) const VALKEY_CLUSTER: Entry<dyn Target> = Entry {
    name: "valkey_cluster",
    about: "a Valkey Cluster with one server per node: at least 3 primaries, and their replicas",
    paper: "valkey.io",
    schema: of::<ClusterSettings>,
    build: |settings| Redis::cluster("valkey-server", read(settings)?),
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// `host:port` of an existing server. Default: start one.
    servers: Vec<String>,
    /// Fsync policy (`appendfsync`) of the server that the experiment starts.
    sync: SyncPolicy,
    /// Whether requests share connections. If not, each request in flight has its own.
    #[schemars(extend("x-omit-default" = true))]
    pipeline: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { servers: Vec::new(), sync: SyncPolicy::Always, pipeline: true }
    }
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct ClusterSettings {
    /// `host:port` of existing servers. Default: start a cluster.
    servers: Vec<String>,
    /// Fsync policy (`appendfsync`) of the servers that the experiment starts.
    sync: SyncPolicy,
    /// Whether requests share connections. If not, each request in flight has its own.
    #[schemars(extend("x-omit-default" = true))]
    pipeline: bool,
    /// Replicas of each primary.
    #[schemars(range(min = 0, max = 8), extend("x-omit-default" = true))]
    replicas: u8,
    /// Replicas that must confirm each write (`WAIT`).
    #[schemars(range(min = 0, max = 8), extend("x-omit-default" = true))]
    wait_replicas: u8,
    /// Wait until the primary and `wait_replicas` replicas have fsynced each write (`WAITAOF`).
    #[schemars(extend("x-omit-default" = true))]
    wait_aof: bool,
    /// Silence after which a replica replaces its primary (`cluster-node-timeout`).
    #[schemars(range(min = 100, max = 60_000), extend("x-omit-default" = true))]
    node_timeout_ms: u32,
}

impl Default for ClusterSettings {
    fn default() -> Self {
        let Settings { servers, sync, pipeline } = Settings::default();
        ClusterSettings {
            servers,
            sync,
            pipeline,
            replicas: 0,
            wait_replicas: 0,
            wait_aof: false,
            node_timeout_ms: 15_000,
        }
    }
}

struct Redis {
    program: &'static str,
    settings: ClusterSettings,
    is_cluster: bool,
}

impl Redis {
    fn single(program: &'static str, settings: Settings) -> Result<Box<dyn Target>, Invalid> {
        let Settings { servers, sync, pipeline } = settings;
        check_servers(&servers)?;
        if servers.len() > 1 {
            let allowed = "one server, or those of a `redis_cluster` or `valkey_cluster`";
            return Err(Invalid::setting("servers", servers.join(", "), allowed));
        }
        let settings = ClusterSettings { servers, sync, pipeline, ..ClusterSettings::default() };
        Ok(Box::new(Redis { program, settings, is_cluster: false }))
    }

    fn cluster(
        program: &'static str,
        settings: ClusterSettings,
    ) -> Result<Box<dyn Target>, Invalid> {
        check_servers(&settings.servers)?;
        if settings.wait_replicas > settings.replicas {
            let allowed = format!("at most `replicas`, {}", settings.replicas);
            return Err(Invalid::setting("wait_replicas", settings.wait_replicas, allowed));
        }
        if settings.wait_aof && settings.sync == SyncPolicy::Never {
            return Err(Invalid::setting("sync", "never", "always or interval, with `wait_aof`"));
        }
        Ok(Box::new(Redis { program, settings, is_cluster: true }))
    }

    fn layout(&self, nodes: u16) -> Layout {
        if self.is_cluster { Layout::new(nodes, self.settings.replicas) } else { Layout::SINGLE }
    }
}

impl Target for Redis {
    fn syncs(&self) -> &'static str {
        match self.settings.sync {
            SyncPolicy::Always => "always",
            SyncPolicy::Interval => "interval 1000 ms",
            SyncPolicy::Never => "never",
        }
    }

    fn running(&self) -> &[String] {
        &self.settings.servers
    }

    fn program(&self) -> Option<&'static str> {
        Some(self.program)
    }

    fn arguments(&self, server: &Member, _: &[Member], dir: &Path) -> Vec<String> {
        let mut arguments = Vec::new();
        let mut set = |name: &str, value: &dyn ToString| {
            arguments.extend([format!("--{name}"), value.to_string()]);
        };
        let sync = match self.settings.sync {
            SyncPolicy::Always => "always",
            SyncPolicy::Interval => "everysec",
            SyncPolicy::Never => "no",
        };
        set("port", &server.grpc.port());
        set("bind", &server.grpc.ip());
        if !server.grpc.ip().is_loopback() {
            set("protected-mode", &"no");
        }
        set("dir", &dir.display());
        // Snapshots and log rewrites would fork the server during the measurement.
        set("save", &"");
        set("auto-aof-rewrite-percentage", &0);
        set("appendonly", &"yes");
        set("appendfsync", &sync);
        if self.is_cluster {
            set("cluster-enabled", &"yes");
            set("cluster-port", &server.http.port());
            set("cluster-announce-ip", &server.grpc.ip());
            set("cluster-node-timeout", &self.settings.node_timeout_ms);
            // Otherwise one dead shard stops all others.
            set("cluster-require-full-coverage", &"no");
            set("cluster-allow-replica-migration", &"no");
            set("repl-diskless-sync-delay", &0);
            // The final reads must wait for a replica that is still resynchronising.
            set("replica-serve-stale-data", &"no");
        }
        arguments
    }

    fn servers(&self, nodes: u16) -> u16 {
        self.layout(nodes).servers() as u16
    }

    fn copies(&self, _: u16) -> Option<(u8, u8, u8)> {
        Some((self.settings.replicas + 1, 1, self.settings.wait_replicas + 1))
    }

    fn owners(&self, cluster: &ClusterSpec) -> Owners {
        self.layout(cluster.nodes).owners()
    }

    fn asks(&self, route: RouteSpec) -> &'static str {
        if self.is_cluster { "the server of the key" } else { any_server(route) }
    }

    fn promise(&self, _: &ClusterSpec) -> Promise {
        let ClusterSettings { sync, replicas, wait_replicas, wait_aof, .. } = self.settings;
        let write = match sync {
            _ if wait_aof => "on disk, synchronised",
            SyncPolicy::Always if wait_replicas > 0 => "synchronised on the primary",
            SyncPolicy::Always => "on disk, synchronised",
            SyncPolicy::Interval => "disk synchronised: every second",
            SyncPolicy::Never => "disk synchronised: never",
        };
        let read =
            if replicas == 0 { "all acknowledged writes" } else { "may be stale after a failover" };
        let [write, read, memory] = [write, read, "all data"].map(str::to_string);
        Promise { write, read, memory, ..Promise::default() }
    }

    fn inspect(&self, promise: &mut Promise, _: usize) {
        let addresses = resolve(self.running()).unwrap_or_default();
        if let Some(version) = addresses.into_iter().find_map(redis::version) {
            promise.version = version;
        }
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        let ClusterSettings { pipeline, replicas, wait_replicas, wait_aof, .. } = self.settings;
        if !self.is_cluster {
            return redis::connect(servers.endpoints(), pipeline);
        }
        let layout = self.layout(servers.cluster.nodes);
        let options = ClusterOptions { layout, pipeline, replicas, wait_replicas, wait_aof };
        redis::connect_cluster(servers.endpoints(), options)
    }
}
