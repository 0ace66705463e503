//! Starts and stops a node: bind the ports, lock the data folder, open the engine, serve, drain,
//! close.

mod folder;
mod health;
pub mod join;
mod listeners;
mod running;
mod seek;

use crate::access::security::Security;
use crate::error::ServeError;
use crate::system::faults::UnderTest;
use crate::system::files::raise_limit;
use quorate_config::{Found, NodeConfig};
use quorate_folder::Founder;
use quorate_protocol::Settings;
use quorate_security::SecurityError;
use quorate_strategies::guard::caught;
use quorate_strategies::registry::is_outside;
use running::{Running, TEAR_DOWN};
use std::future::Future;
use std::path::PathBuf;
use std::sync::Arc;

/// What the program that starts a node knows about this start.
#[derive(Clone, Debug, Default)]
pub struct StartOptions {
    pub test: UnderTest,
    /// The node last ran on this same data folder, or started over a second ago. So it need not
    /// wait for the next second to get a new incarnation.
    pub at_once: bool,
    /// With an empty data folder, found the cluster without looking for an existing one.
    pub new_cluster: bool,
    /// The node file. Beside it, a founder marks that its cluster exists.
    pub file: Option<PathBuf>,
}

impl From<UnderTest> for StartOptions {
    fn from(test: UnderTest) -> Self {
        StartOptions { test, at_once: test.first_start, new_cluster: test.first_start, file: None }
    }
}

/// Runs a node until `stop` completes, then stops it gracefully. Blocks, with a runtime of its own.
/// The caller may keep a clone of `security` to reload it.
///
/// # Errors
/// If the node cannot start, if a listener fails, if the engine cannot be closed, or if `security`
/// was loaded from another configuration.
pub fn run(
    mut config: NodeConfig,
    options: StartOptions,
    security: Arc<Security>,
    // Not generic, so that the node is compiled here, and optimised as this crate is.
    mut stop: std::pin::Pin<Box<dyn Future<Output = ()> + '_>>,
) -> Result<(), ServeError> {
    if !security.belongs_to(&config) {
        return Err(SecurityError::at("`security`", "loaded from another configuration").into());
    }
    config.cluster.apply_profile();
    let founder = Founder::of(&config, options.file.as_deref(), options.new_cluster);
    if founder.is_marked() {
        config.found = Found::Never;
    }
    for it in config.warnings() {
        tracing::warn!("`{}` is {}; recommended: {}", it.field, it.found, it.allowed);
    }
    raise_limit();
    crate::node::strategies::watch(&config);
    let mut builder = match config.threads {
        0 | 1 => tokio::runtime::Builder::new_current_thread(),
        threads => {
            let mut builder = tokio::runtime::Builder::new_multi_thread();
            builder.worker_threads(threads);
            builder
        }
    };
    let runtime = builder.enable_all().build().map_err(ServeError::Threads)?;
    let result = runtime.block_on(async {
        tokio::spawn(crate::access::security::watch(Arc::clone(&security)));
        // A node that joins may have to wait for the others.
        let running = tokio::select! {
            running = Running::start(config, (options, founder), security) => running?,
            () = &mut stop => return Ok(()),
        };
        running.until(stop).await
    });
    runtime.shutdown_timeout(TEAR_DOWN);
    result
}

/// Checks what it can of a configuration without ports, peers or the data folder.
///
/// # Errors
/// If no node can start with it.
pub fn check(config: &NodeConfig) -> Result<(), ServeError> {
    if let Some(address) = config.unprotected() {
        return Err(ServeError::Unprotected { address: address.clone() });
    }
    if config.cluster.is_private() && !quorate_platform::tells_accounts() {
        return Err(ServeError::UnknownAccounts);
    }
    if config.join.is_empty() && config.cluster_id.is_none() {
        let settings = Settings::from_config(config, 0);
        settings.check()?;
        if is_outside(&settings.partitioning) {
            let (partitioner, factor) =
                (settings.partitioning.build(), settings.replication.factor());
            caught(|| factor.place(&*partitioner, &settings.topology))?;
        }
    }
    Ok(())
}
