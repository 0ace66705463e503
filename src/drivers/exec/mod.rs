//! Any store, through adapter processes that answer JSON lines. See docs/reference/adapters.md.

mod adapter;
mod process;

pub use self::process::adapter_processes;

use self::adapter::Adapter;
use crate::tasks::Tasks;
use crate::{Connecting, Endpoints};
use std::process::Command;
use std::time::Duration;

/// Starts each command, and tells each process the `named` servers.
pub fn connect(commands: Vec<Command>, named: &[String], servers: Endpoints) -> Connecting<'_> {
    Box::pin(async move {
        let adapters = commands.into_iter().map(Adapter::start);
        let adapters = adapters.collect::<Result<Vec<_>, _>>()?;
        for adapter in &adapters {
            adapter.hello(named).await?;
        }
        let processes = adapters.len();
        Ok(Tasks::store(adapters, processes, servers.timeouts_ms))
    })
}

/// What an adapter has told before a run.
#[derive(Default)]
pub struct Inspection {
    /// That of its store.
    pub version: Option<String>,
    /// The time that it adds to a request.
    pub overhead: Option<Duration>,
}

/// Has no error, because the first trial reports an adapter that does not work.
pub fn inspect(command: Command, named: &[String], value_bytes: usize) -> Inspection {
    let mut found = Inspection::default();
    let ask = async {
        let adapter = Adapter::start(command)?;
        found.version = adapter.hello(named).await?["version"].as_str().map(str::to_string);
        found.overhead = Some(adapter.round_trip(value_bytes).await?);
        Ok::<_, String>(())
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let _ = runtime.map(|it| it.block_on(ask));
    found
}
