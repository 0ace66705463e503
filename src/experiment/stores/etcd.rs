//! etcd: a Raft group.

use super::check_servers;
use crate::settings::spec::ClusterSpec;
use crate::settings::target::{Connecting, Member, Owners, Servers, Target};
use quorate_report::record::Promise;
use quorate_schema::of;
use quorate_strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::Path;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "etcd",
    about: "an etcd cluster with one member per node; each holds all keys, and n1 is the leader",
    paper: "etcd.io; Ongaro and Ousterhout, USENIX ATC 2014",
    schema: of::<Settings>,
    build: |settings| {
        let settings: Settings = read(settings)?;
        check_servers(&settings.servers)?;
        Ok(Box::new(Etcd { settings }))
    },
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// `host:port` of existing members. Default: start `etcd`.
    servers: Vec<String>,
    /// Database size at which started members refuse writes (`quota-backend-bytes`).
    #[schemars(range(min = 1, max = 1_048_576), extend("x-omit-default" = true))]
    quota_mib: u32,
    /// How long started members keep old revisions (`auto-compaction-retention`). 0: for ever.
    #[schemars(range(min = 0, max = 86_400), extend("x-omit-default" = true))]
    retention_s: u32,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { servers: Vec::new(), quota_mib: 8_192, retention_s: 60 }
    }
}

struct Etcd {
    settings: Settings,
}

impl Target for Etcd {
    fn running(&self) -> &[String] {
        &self.settings.servers
    }

    fn program(&self) -> Option<&'static str> {
        Some("etcd")
    }

    fn arguments(&self, server: &Member, all: &[Member], dir: &Path) -> Vec<String> {
        let url = |address| format!("http://{address}");
        let peer = |member: &Member| format!("{}={}", member.id, url(member.http));
        let peers: Vec<String> = all.iter().map(peer).collect();
        [
            ("name", server.id.to_string()),
            ("data-dir", dir.display().to_string()),
            ("listen-client-urls", url(server.grpc)),
            ("advertise-client-urls", url(server.grpc)),
            ("listen-peer-urls", url(server.http)),
            ("initial-advertise-peer-urls", url(server.http)),
            ("initial-cluster", peers.join(",")),
            ("quota-backend-bytes", (u64::from(self.settings.quota_mib) << 20).to_string()),
            ("auto-compaction-mode", "periodic".to_string()),
            ("auto-compaction-retention", format!("{}s", self.settings.retention_s)),
        ]
        .map(|(name, value)| format!("--{name}={value}"))
        .to_vec()
    }

    fn copies(&self, nodes: u16) -> Option<(u8, u8, u8)> {
        let all = match self.settings.servers.len() {
            0 => nodes.into(),
            named => named,
        } as u8;
        let majority = all / 2 + 1;
        Some((all, majority, majority))
    }

    fn owners(&self, _: &ClusterSpec) -> Owners {
        Box::new(|_| Vec::new())
    }

    /// Leases are shared by many keys: another thing.
    fn expires(&self) -> bool {
        false
    }

    fn scans(&self) -> bool {
        true
    }

    fn promise(&self, _: &ClusterSpec) -> Promise {
        Promise {
            write: "on disk, synchronised".to_string(),
            read: "all acknowledged writes".to_string(),
            memory: "all keys; its file is mapped".to_string(),
            ..Promise::default()
        }
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        quorate_drivers::etcd::connect(servers.endpoints())
    }
}
