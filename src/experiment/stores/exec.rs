//! Any store, through adapter processes that answer JSON lines. See docs/reference/adapters.md.

use super::check_servers;
use crate::common::program;
use crate::settings::spec::{ClusterSpec, RouteSpec};
use crate::settings::target;
use crate::settings::target::{Connecting, Owners, Servers, Target, is_for_all};
use quorate_drivers::exec;
use quorate_report::record::Promise;
use quorate_schema::of;
use quorate_strategies::{Entry, Invalid, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::process::Command;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "exec",
    about: "any store, through a program that answers get, put and delete as JSON lines",
    paper: "docs/reference/adapters.md",
    schema: of::<Settings>,
    build: |settings| {
        let settings: Settings = read(settings)?;
        check_servers(&settings.servers)?;
        let allowed = "a program and its arguments, with balanced quotes: python3 adapter.py";
        let words = shlex::split(&settings.command).filter(|it| !it.is_empty());
        let words = words.ok_or_else(|| {
            Invalid::setting("command", format!("`{}`", settings.command), allowed)
        })?;
        Ok(Box::new(Exec { settings, words }))
    },
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// The adapter and its arguments, quoted as in a shell but not expanded. Required.
    command: String,
    /// Adapter processes that share the load.
    #[schemars(range(min = 1, max = 256))]
    processes: u16,
    /// `host:port` of the store's servers. The adapter receives them, and local ones are measured.
    servers: Vec<String>,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { command: String::new(), processes: 1, servers: Vec::new() }
    }
}

struct Exec {
    settings: Settings,
    words: Vec<String>,
}

impl Exec {
    /// Starts an adapter that ends with this process.
    fn command(&self) -> Command {
        let mut command = program::bare_command();
        command.args(["tied", &std::process::id().to_string(), "--"]).args(&self.words);
        command
    }
}

impl Target for Exec {
    fn running(&self) -> &[String] {
        &self.settings.servers
    }

    fn is_external(&self) -> bool {
        true
    }

    fn copies(&self, _: u16) -> Option<(u8, u8, u8)> {
        Some((1, 1, 1))
    }

    fn owners(&self, _: &ClusterSpec) -> Owners {
        Box::new(|_| Vec::new())
    }

    fn follows(&self, field: &str) -> bool {
        is_for_all(field) && field != "load.connections"
    }

    fn asks(&self, _: RouteSpec) -> &'static str {
        "an adapter of unknown overhead"
    }

    fn expires(&self) -> bool {
        false
    }

    fn promise(&self, _: &ClusterSpec) -> Promise {
        target::unknown_promise()
    }

    fn inspect(&self, promise: &mut Promise, value_bytes: usize) {
        let found = exec::inspect(self.command(), &self.settings.servers, value_bytes);
        if let Some(version) = found.version {
            promise.version = version;
        }
        if let Some(overhead) = found.overhead {
            promise.asks = format!("an adapter, which adds {} µs", overhead.as_micros());
        }
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move {
            let Settings { command, processes, servers: named } = &self.settings;
            let commands = (0..*processes).map(|_| self.command()).collect();
            let store = exec::connect(commands, named, servers.endpoints()).await;
            store.map_err(|error| format!("`{command}`: {error}"))
        })
    }
}
