//! The flags and `QUORATE_*` variables that override a node's file.

use crate::cli::arguments::node_id;
use crate::cli::store::redis;
use anyhow::anyhow;
use quorate_config::{Address, Override, Sources};
use quorate_strategies::NodeId;
use std::collections::BTreeMap;
use std::path::PathBuf;

#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Settings")]
pub struct Flags {
    /// The node's YAML file [default: one node on 127.0.0.1, with its data in ./quorate-data]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// This node's id. If `members` does not list it, the node joins them
    #[arg(long, value_parser = node_id)]
    id: Option<NodeId>,
    /// Data folder
    #[arg(long, value_name = "FOLDER", value_parser = folder)]
    data: Option<String>,
    /// Advertised address for peers and gRPC clients
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    grpc: Option<String>,
    /// Advertised address for HTTP clients
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    http: Option<String>,
    /// Local bind address, if different from the advertised one
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    listen_grpc: Option<String>,
    /// Local bind address, if different from the advertised one
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    listen_http: Option<String>,
    /// Bind address for Redis clients [default without a file: 127.0.0.1:6379]
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    listen_redis: Option<String>,
    #[command(flatten)]
    redis: redis::Flags,
    /// gRPC addresses of members of the cluster to join
    #[arg(long, value_name = "ADDR[,ADDR]", value_parser = address, value_delimiter = ',')]
    join: Option<Vec<String>>,
    /// This node's rack
    #[arg(long)]
    rack: Option<String>,
    /// This node's data centre
    #[arg(long)]
    data_center: Option<String>,
    /// Any other setting, e.g. cluster.timing.hedge_ms=20; the value is YAML
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<Override>,
}

fn address(text: &str) -> Result<String, String> {
    Address::try_from(text.trim().to_string()).map(String::from)
}

/// Unlike a path in the file, it is relative to the current folder.
fn folder(text: &str) -> Result<String, String> {
    if text.starts_with('~') {
        return Err(format!("found `{text}`; allowed: a path without `~`"));
    }
    let absolute = std::path::absolute(text).map_err(|error| error.to_string())?;
    absolute.into_os_string().into_string().map_err(|_| "the path is not UTF-8".to_string())
}

/// The `QUORATE_*` variables that are not empty, without that prefix.
#[derive(Default)]
pub struct Variables(BTreeMap<String, std::ffi::OsString>);

impl Variables {
    pub fn from_environment() -> Variables {
        let set = std::env::vars_os().filter(|(_, value)| !value.is_empty());
        let own = set.filter_map(|(name, value)| {
            Some((name.to_str()?.strip_prefix("QUORATE_")?.to_string(), value))
        });
        Variables(own.collect())
    }

    /// The flag if it was given, else the variable.
    fn or<T>(
        &self,
        flag: Option<T>,
        name: &str,
        parse: impl Fn(&str) -> Result<T, String>,
    ) -> anyhow::Result<Option<T>> {
        let Some(value) = self.0.get(name).filter(|_| flag.is_none()) else { return Ok(flag) };
        let parsed = value.to_str().ok_or("the value is not UTF-8".to_string()).and_then(parse);
        parsed.map(Some).map_err(|why| anyhow!("QUORATE_{name}: {why}"))
    }
}

impl Flags {
    pub fn into_sources(self, variables: &Variables) -> anyhow::Result<Sources> {
        let file = self.config.or(variables.0.get("CONFIG").map(PathBuf::from));
        let mut sources = Sources { file, ..Sources::default() };
        let overrides = &mut sources.overrides;
        for name in variables.0.keys().filter(|name| name.contains("__")) {
            let path = name.to_lowercase().replace("__", ".");
            let parse = |value: &str| format!("{path}={value}").parse::<Override>();
            overrides.extend(variables.or(None, name, parse)?);
        }
        let id = variables.or(self.id, "ID", node_id)?;
        overrides.extend(id.map(|id| Override::new("id", id.0)));
        let seeds = variables.or(self.join, "JOIN", |all| all.split(',').map(address).collect())?;
        overrides.extend(seeds.map(|seeds| Override::new("join", seeds)));
        for (path, value) in [
            ("data", variables.or(self.data, "DATA", folder)?),
            ("listen.grpc", variables.or(self.listen_grpc, "LISTEN_GRPC", address)?),
            ("listen.http", variables.or(self.listen_http, "LISTEN_HTTP", address)?),
            ("listen.redis", variables.or(self.listen_redis, "LISTEN_REDIS", address)?),
        ] {
            overrides.extend(value.map(|value| Override::new(path, value)));
        }
        overrides.extend(self.redis.overrides());
        overrides.extend(self.set);
        let text = |value: &str| Ok(value.to_string());
        for (field, value) in [
            ("grpc", variables.or(self.grpc, "GRPC", address)?),
            ("http", variables.or(self.http, "HTTP", address)?),
            ("rack", variables.or(self.rack, "RACK", text)?),
            ("data_center", variables.or(self.data_center, "DATA_CENTER", text)?),
        ] {
            sources.member.extend(value.map(|value| (field.to_string(), value.into())));
        }
        Ok(sources)
    }
}
