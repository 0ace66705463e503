//! Starts the threads and tasks of a node, and stops them in their order.

use super::folder::{check_data, claim, migrate};
use super::listeners::{Listeners, log_addresses};
use super::seek::seek;
use super::{StartOptions, check};
use crate::access::security::Security;
use crate::budget::Memory;
use crate::driver::{Driver, State, assembly};
use crate::error::ServeError;
use crate::inbox::{self, DRAIN, Inbound, Sender};
use crate::net::io_threads::IoThreads;
use crate::node::handle::NodeHandle;
use crate::node::shared::Shared;
use crate::node::space::watch_space;
use crate::peers::{LinkContext, OUTBOX_BYTES, Peers};
use crate::ports::{grpc, http, redis};
use crate::storage::{Commits, Storage};
use crate::system::faults;
use quorate_config::{Found, NodeConfig};
use quorate_folder::{ENGINE, Founder, Identity, checkpoint, origin};
use quorate_protocol::BadSettings;
use quorate_protocol::founding::LISTEN_US;
use quorate_strategies::guard::caught;
use std::future::Future;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// How long the tasks of connections may take to end.
pub const TEAR_DOWN: Duration = Duration::from_millis(500);

/// A node that serves.
pub struct Running {
    /// Keeps the data folder locked until the engine is closed.
    identity: Arc<Identity>,
    storage: Arc<Storage>,
    shared: Arc<Shared>,
    inbox: Sender,
    /// Cancelled first: no more requests of clients. Peers stay connected.
    closing: CancellationToken,
    /// Cancelled last: all tasks end.
    ended: CancellationToken,
    driver: JoinHandle<Result<(), ServeError>>,
    grpc: JoinHandle<Result<(), tonic::transport::Error>>,
    http: JoinHandle<io::Result<()>>,
}

/// Checks the settings, binds the ports and migrates the data folder.
async fn prepare(config: &NodeConfig, security: &Arc<Security>) -> Result<Listeners, ServeError> {
    config.cluster.check(quorate_config::REPLICAS_MAX).map_err(BadSettings::from)?;
    check(config)?;
    let mut listeners = Listeners::bind(config, security).await?;
    origin::refuse_files(config)?;
    migrate(config, &mut listeners.http).await?;
    Ok(listeners)
}

/// Leaves the search for the cluster to a task, and to the driver.
fn search(driver: &mut Driver, node: &Arc<NodeHandle>) {
    let config = &node.config;
    driver.state.begin_search(config, node.shared.fingerprint(), driver.now.mono_us);
    if config.cluster_id.is_none() && config.found == Found::Auto {
        // An empty node then waits for writes that may have counted on a lost disk.
        let wait = Duration::from_millis(config.cluster.timing.write_timeout_ms.into());
        node.shared.hold_requests(Duration::from_micros(2 * LISTEN_US) + wait);
    }
    tokio::spawn(seek(Arc::clone(node)));
}

impl Running {
    pub async fn start(
        config: NodeConfig,
        (StartOptions { test, at_once, new_cluster, .. }, founder): (StartOptions, Founder),
        security: Arc<Security>,
    ) -> Result<Running, ServeError> {
        if !at_once {
            tokio::time::sleep(quorate_folder::until_new_incarnation(&config.data)).await;
        }
        let mut listeners = prepare(&config, &security).await?;
        let kept = origin::check_identity(&config)?;
        let identity = claim(&config, &mut listeners).await?;
        let (engine_config, boot) = (&config.cluster.sized_engine(), identity.boot());
        let seeks = identity.is_empty && config.join.is_empty() && !new_cluster;
        identity.set_seeking(seeks)?;
        let settings = assembly::settings(&config, &identity, seeks)?;
        let picker = config.cluster.strategies.compaction.build();
        let (clocks, disk, faults) = faults::start(test, config.id.0);
        let engine =
            quorate_engine::open_on(disk, engine_config, &config.data.join(ENGINE), picker)?;
        if !seeks {
            let cluster_id = identity.agreement().map(|it| it.id);
            origin::claim(&*engine, &config, &settings, cluster_id, &kept)?;
        }
        let (poll, inbox, receiver) = inbox::channel().map_err(ServeError::Threads)?;
        let storage = Storage::start(engine, Commits::of(engine_config), clocks, &inbox);
        let storage = storage.map_err(ServeError::Threads)?;
        let data = check_data(&storage, &identity, test.first_start && config.join.is_empty())?;
        tracing::info!(id = %config.id, boot.incarnation, seed = settings.seed, "starting");
        log_addresses(&config);
        let (disk, now) = ((&*identity, storage.engine()), clocks.now());
        let (node, effects) = caught(|| assembly::node(&config, disk, settings, data, now))??;
        let fingerprint = assembly::fingerprint(&config, &identity);
        let shared = Arc::new(Shared::new(config.id, fingerprint, faults.clone()).of(founder));
        let (closing, ended) = (CancellationToken::new(), CancellationToken::new());
        let peers = Peers::new(LinkContext {
            id: config.id,
            fingerprint,
            clocks,
            faults,
            seed: boot.actor,
            outbox_bytes: config.cluster.limits.queue_bytes(OUTBOX_BYTES),
            inbox: inbox.clone(),
            ended: ended.clone(),
            security: Arc::clone(&security),
        });
        let memory = Memory::new(config.cluster.limits.buffer_mib);
        let memory = Arc::new(memory.expecting(config.cluster.limits.value_bytes));
        let threads = IoThreads::start(config.cluster.io_threads, clocks, inbox.nudge());
        let mut driver = Driver {
            node,
            clocks,
            now: clocks.now(),
            inbox: receiver,
            sender: inbox.clone(),
            storage: Arc::clone(&storage),
            peers,
            poll,
            shared: Arc::clone(&shared),
            identity: Arc::clone(&identity),
            state: State::new(effects, Arc::clone(&memory), threads.map_err(ServeError::Threads)?),
        };
        driver.configure(&config);
        let node =
            Arc::new(NodeHandle::new(&inbox, &shared, config, clocks, &storage, security, memory));
        if seeks {
            search(&mut driver, &node)
        } else {
            driver.link(fingerprint)
        }
        let driver = tokio::task::spawn_blocking(move || caught(|| driver.run())?);
        tokio::spawn(watch_space(Arc::clone(&node), Arc::downgrade(&identity)));
        let grpc = grpc::serve(listeners.grpc, &node, &closing, &ended);
        redis::serve(listeners.redis, &node, &closing);
        let http = http::serve(listeners.http, node, &closing);
        Ok(Running { identity, storage, shared, inbox, closing, ended, driver, grpc, http })
    }

    /// Serves until `stop`, or until a part of the node ends by itself.
    pub async fn until(mut self, stop: impl Future<Output = ()>) -> Result<(), ServeError> {
        let ended = |what, reason: String| Err(ServeError::Ended { what, reason });
        let outcome = tokio::select! {
            () = stop => Ok(()),
            end = &mut self.driver => match end {
                Ok(Err(error)) => Err(error),
                end => ended("the driver", format!("{end:?}")),
            },
            end = &mut self.grpc => ended("the gRPC listener", format!("{end:?}")),
            end = &mut self.http => ended("the HTTP listener", format!("{end:?}")),
        };
        let stopped = self.stop(outcome.is_ok()).await;
        outcome.and(stopped)
    }

    /// Answers the open requests, ends all streams, and closes the engine.
    async fn stop(mut self, drain: bool) -> Result<(), ServeError> {
        tracing::info!("stopping");
        self.shared.set_stopping();
        self.closing.cancel();
        if drain && tokio::time::timeout(DRAIN, drained(&self.inbox)).await.is_err() {
            tracing::warn!("some requests had no reply after {DRAIN:?}");
        }
        // Only now: this node needed its peers for its own requests. It still answers theirs.
        if drain && self.inbox.send(Inbound::Input(quorate_protocol::Input::Stop)).await.is_ok() {
            tokio::time::sleep(quorate_faults::STOP_NOTICE).await;
        }
        // Let the last replies leave before the streams end.
        finish(&mut self.http, "the HTTP listener").await;
        self.ended.cancel();
        // It may have ended by itself.
        let _ = self.inbox.send(Inbound::End).await;
        finish(&mut self.grpc, "the gRPC listener").await;
        finish(&mut self.driver, "the driver").await;
        // The lease of a fault of the disk must be able to end meanwhile.
        let closed = tokio::task::spawn_blocking(move || {
            self.storage.stop();
            self.identity.stop();
            checkpoint::advance(self.storage.engine(), &self.identity);
            self.storage.engine().close()
        });
        closed
            .await
            .map_err(|it| ServeError::Ended { what: "the engine", reason: it.to_string() })??;
        tracing::info!("stopped");
        Ok(())
    }
}

/// Waits for a task to end, but not for ever: a client that does not read must not keep the node
/// from stopping. A task that has ended already must not be polled again.
async fn finish<T>(task: &mut JoinHandle<T>, what: &str) {
    if !task.is_finished() && tokio::time::timeout(TEAR_DOWN, task).await.is_err() {
        tracing::debug!("{what} was cut off");
    }
}

/// Done when no client waits for a reply any more.
async fn drained(inbox: &Sender) {
    if inbox.send(Inbound::Stopping).await.is_ok() {
        tokio::time::sleep(quorate_faults::STOP_NOTICE).await;
    }
    let (reply, answered) = oneshot::channel();
    if inbox.send(Inbound::Drain(reply)).await.is_ok() {
        let _ = answered.await;
    }
}
