//! Any store, through adapter processes that answer JSON lines. See docs/reference/adapters.md.

mod adapter;
mod process;

pub use self::process::adapter_processes;

use self::adapter::Adapter;
use super::check_servers;
use super::tasks::Tasks;
use crate::settings::spec::{ClusterSpec, RouteSpec};
use crate::settings::target;
use crate::settings::target::{Connecting, Owners, Servers, Target, is_for_all};
use quorate_report::record::Promise;
use quorate_schema::of;
use quorate_strategies::{Entry, Invalid, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
    async fn describe(&self, promise: &mut Promise, value_bytes: usize) -> Result<(), String> {
        let adapter = Adapter::start(&self.words)?;
        let hello = adapter.hello(&self.settings.servers).await?;
        if let Some(version) = hello["version"].as_str() {
            promise.version = version.to_string();
        }
        let overhead_us = adapter.round_trip(value_bytes).await?.as_micros();
        promise.asks = format!("an adapter, which adds {overhead_us} µs");
        Ok(())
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
        if let Ok(runtime) = tokio::runtime::Builder::new_current_thread().enable_all().build() {
            // The first trial reports an adapter that does not work.
            let _ = runtime.block_on(self.describe(promise, value_bytes));
        }
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move {
            let Settings { command, processes, servers: named } = &self.settings;
            let failed = |error: String| format!("`{command}`: {error}");
            let adapters = (0..*processes).map(|_| Adapter::start(&self.words));
            let adapters = adapters.collect::<Result<Vec<_>, _>>().map_err(failed)?;
            for adapter in &adapters {
                adapter.hello(named).await.map_err(failed)?;
            }
            Ok(Tasks::store(adapters, usize::from(*processes), servers.timeouts_ms()))
        })
    }
}
