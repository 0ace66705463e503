//! Starts and stops a node: bind the ports, lock the data folder, open the engine, serve, drain,
//! close.

use crate::assembly::{self, Data};
use crate::budget::Memory;
use crate::clients::IoThreads;
use crate::clocks::wall_us;
use crate::driver::{Driver, State};
use crate::grpc::{ClientService, bounds};
use crate::grpc_port::GrpcPort;
use crate::handle::NodeHandle;
use crate::inbox::{self, Inbound, Sender};
use crate::join::{Callers, greet, join, show_life};
use crate::keyspaces::KeyspaceService;
use crate::listener::{self, Listener};
use crate::peers::{LinkContext, OUTBOX_BYTES, Peers};
use crate::shared::Shared;
use crate::space::watch_space;
use crate::storage::{Commits, Storage};
use crate::{
    DRAIN, HTTP2_STREAM_BYTES, HTTP2_STREAMS, HTTP2_WINDOW_BYTES, MESSAGE_BYTES, Security, faults,
    founding, http,
};
use quorate_config::{Address, Found, NodeConfig};
use quorate_engine::EngineError;
use quorate_folder::layout::{Layout, fingerprint};
use quorate_folder::{ENGINE, FolderError, Founder, Identity, checkpoint, origin};
use quorate_protocol::founding::LISTEN_US;
use quorate_protocol::storage::STREAMED;
use quorate_protocol::topology::{ClusterState, EpochState};
use quorate_protocol::{BadSettings, Settings};
use quorate_security::SecurityError;
use quorate_strategies::internal::{caught, is_outside};
use quorate_wire::bounded_scans_server::BoundedScansServer;
use quorate_wire::counters_server::CountersServer;
use quorate_wire::keyspace_changes_server::KeyspaceChangesServer;
use quorate_wire::keyspaces_server::KeyspacesServer;
use quorate_wire::scans_server::ScansServer;
use quorate_wire::store_server::StoreServer;
use std::future::Future;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::transport::server::Server;

/// How long the tasks of connections may take to end.
const TEAR_DOWN: Duration = Duration::from_millis(500);

#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ServeError {
    #[error("cannot listen on {address} ({what} of this node): {source}{}", hint(source))]
    Bind { address: Address, what: &'static str, source: io::Error },
    #[error(
        "this node has no users, so anyone who reaches {address} would have full access. Either \
         set `cluster.tls` and `cluster.users` (see `quorate certs` and \
         docs/operate/security.md), or, if all who can reach it are trusted, set \
         `cluster.trusted_network: true`"
    )]
    Unprotected { address: Address },
    #[error(
        "this node has no users, and cannot learn which account has connected, so every local \
         account would have full access. On Linux, allow it netlink sockets (for systemd, add \
         `AF_NETLINK` to `RestrictAddressFamilies`). Otherwise set `cluster.tls` and \
         `cluster.users`, or, if all accounts are trusted, `cluster.trusted_network: true`"
    )]
    UnknownAccounts,
    #[error(transparent)]
    Settings(#[from] BadSettings),
    #[error(transparent)]
    Identity(#[from] FolderError),
    #[error(transparent)]
    Security(#[from] SecurityError),
    #[error("cannot join the cluster: {0}")]
    Join(String),
    #[error("{0}")]
    Strategy(String),
    #[error("cannot start: {0}")]
    Threads(io::Error),
    #[error("{what} ended: {reason}")]
    Ended { what: &'static str, reason: String },
}

impl From<EngineError> for ServeError {
    fn from(error: EngineError) -> ServeError {
        ServeError::Identity(error.into())
    }
}

/// What helps where the address is not of this machine.
fn hint(source: &io::Error) -> &'static str {
    match source.kind() {
        io::ErrorKind::AddrInUse | io::ErrorKind::PermissionDenied => "",
        _ => {
            "; if others reach this node at an address that its machine does not have, set `listen`"
        }
    }
}

/// What only experiments and tests ask of a node.
#[derive(Clone, Copy, Debug, Default)]
pub struct UnderTest {
    /// Whoever reaches it over HTTP may spoil its links, its disk and its clocks.
    pub allow_faults: bool,
    /// The same, and a kill loses all that the engine has not synchronised.
    pub power_cuts: bool,
    /// It has never run, so it need not wait for writes that counted on a lost disk.
    pub first_start: bool,
}

/// What the program that starts a node knows about this start.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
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
    listener::raise_limit();
    crate::strategies::watch(&config);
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
        tokio::spawn(crate::security::watch(Arc::clone(&security)));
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

/// A node that serves.
struct Running {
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

/// The sockets of a node, bound.
struct Listeners {
    grpc: Listener,
    http: Listener,
    redis: Option<Listener>,
}

impl Listeners {
    async fn bind(config: &NodeConfig, security: &Arc<Security>) -> Result<Listeners, ServeError> {
        let (grpc, http) = config.listens_at().ok_or(BadSettings::NotAMember(config.id))?;
        let bind = async |address: &Address, what: &'static str| {
            let listener = TcpListener::bind(address.to_string()).await;
            let listener = listener.map(|it| Listener::new(it, Arc::clone(security)));
            let address = address.clone();
            listener.map_err(|source| ServeError::Bind { address, what, source })
        };
        let (grpc, http) = (bind(grpc, "`grpc`").await?, bind(http, "`http`").await?);
        let redis = match config.listen.redis.as_ref() {
            Some(address) => Some(bind(address, "`listen.redis`").await?),
            None => None,
        };
        Ok(Listeners { grpc, http, redis })
    }
}

/// Locks the data folder. A node that is no member yet asks to become one.
async fn claim(config: &NodeConfig, ports: &mut Listeners) -> Result<Arc<Identity>, ServeError> {
    let (layout, wall_s) = (Layout::of(config), wall_us() / 1_000_000);
    let identity = Identity::claim(&config.data, config.id, layout, wall_s)?;
    if identity.members().is_none() && !config.join.is_empty() {
        let callers = Callers::default();
        let (fingerprint, members) = tokio::select! {
            joined = join(config, &callers) => joined.map_err(ServeError::Join)?,
            never = greet(&mut ports.grpc, config.id, &callers) => match never {},
            never = show_life(&mut ports.http) => match never {},
        };
        identity.keep(fingerprint, members)?;
    }
    // In the first epoch, the other members take the fingerprint from their files.
    let names_all = |it: &ClusterState| it.members == Layout::of(config).members;
    if let Some(members) = identity.members().filter(|it| it.epoch == 1 && names_all(it))
        && config.join.is_empty()
    {
        identity.keep(fingerprint(config, identity.founding()), EpochState::new(members, None))?;
    }
    Ok(Arc::new(identity))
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
    tokio::spawn(founding::seek(Arc::clone(node)));
}

/// Finds out what the engine holds, and saves the next checkpoint.
fn check_data(storage: &Storage, identity: &Identity, is_new: bool) -> Result<Data, ServeError> {
    let data = match checkpoint::is_whole(storage.engine(), identity)? {
        true => Data::Whole,
        // Whatever loses records also removes this progress.
        false if storage.engine().get(&STREAMED)?.is_some() => Data::Partial,
        false => Data::Lost,
    };
    checkpoint::advance(storage.engine(), identity);
    Ok(if is_new && identity.is_first { Data::Unused } else { data })
}

/// Migrates, and answers health checks meanwhile, so that no supervisor restarts the node.
async fn migrate(config: &NodeConfig, http: &mut Listener) -> Result<(), ServeError> {
    let config = config.clone();
    let ended = tokio::select! {
        ended = tokio::task::spawn_blocking(move || quorate_folder::migrate(&config, false)) => ended,
        never = show_life(http) => match never {},
    };
    let panicked = |reason: String| ServeError::Ended { what: "the migration", reason };
    Ok(ended.map_err(|error| panicked(error.to_string()))?.map(drop)?)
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

fn log_addresses(config: &NodeConfig) {
    if let Some((grpc, http)) = config.listens_at() {
        let redis = config.listen.redis.as_ref().map(tracing::field::display);
        tracing::info!(%grpc, %http, redis, data = %config.data.display(), "listening");
    }
}

impl Running {
    async fn start(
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
        let threads = IoThreads::start(config.cluster.io_threads, clocks, &inbox);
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
        let grpc = serve_grpc(listeners.grpc, &node, &closing, &ended);
        serve_redis(listeners.redis, &node, &closing);
        let http = serve_http(listeners.http, node, &closing);
        Ok(Running { identity, storage, shared, inbox, closing, ended, driver, grpc, http })
    }

    /// Serves until `stop`, or until a part of the node ends by itself.
    async fn until(mut self, stop: impl Future<Output = ()>) -> Result<(), ServeError> {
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

/// Nodes of the first release link over gRPC, and log this answer.
async fn refuse_grpc_peer() -> axum::response::Response {
    let why = "this node runs a later release, which cannot link to bdc3949; stop all nodes and \
               restart them with the later release";
    tonic::Status::failed_precondition(why).into_http()
}

/// Serves frames and gRPC, which share a port.
fn serve_grpc(
    listener: Listener,
    node: &Arc<NodeHandle>,
    closing: &CancellationToken,
    ended: &CancellationToken,
) -> JoinHandle<Result<(), tonic::transport::Error>> {
    let port = Arc::new(GrpcPort {
        node: Arc::clone(node),
        closing: closing.clone(),
        ended: ended.clone(),
    });
    let store = StoreServer::new(ClientService { port: Arc::clone(&port) });
    let store =
        store.max_decoding_message_size(MESSAGE_BYTES + node.config.cluster.limits.value_bytes);
    let counted = axum::middleware::from_fn_with_state(Arc::clone(node), bounds::count);
    let keyspaces = KeyspacesServer::new(KeyspaceService(Arc::clone(node)));
    let scans = ScansServer::new(ClientService { port: Arc::clone(&port) });
    let routes = tonic::service::Routes::new(store).add_service(scans).add_service(keyspaces);
    let routes = routes.add_service(BoundedScansServer::new(ClientService { port: port.clone() }));
    let routes = routes.add_service(CountersServer::new(ClientService { port: port.clone() }));
    let changes = KeyspaceChangesServer::new(KeyspaceService(Arc::clone(node)));
    let routes = routes.add_service(changes.max_decoding_message_size(1_024));
    let routes = routes.add_service(crate::factor::service(node));
    let routes = routes.add_service(crate::compaction::service(node));
    let routes = routes.add_service(founding::service(node));
    let routes = crate::grpc::with_conventions(routes, &port);
    let routes = routes.route("/quorate.v1.Peer/Link", axum::routing::post(refuse_grpc_peer));
    let routes = routes.layer(counted);
    let router = Server::builder()
        .initial_stream_window_size(HTTP2_STREAM_BYTES)
        .initial_connection_window_size(HTTP2_WINDOW_BYTES)
        .max_concurrent_streams(HTTP2_STREAMS)
        // `h2` may keep each stream that it resets for an error of the client.
        .http2_max_local_error_reset_streams(Some(1024))
        .http2_keepalive_interval(Some(Duration::from_secs(10)))
        .http2_keepalive_timeout(Some(Duration::from_secs(20)))
        .add_routes(routes.into());
    let (sender, streams) = mpsc::channel(1);
    let until = closing.clone().cancelled_owned();
    tokio::spawn(async move {
        let streams = ReceiverStream::new(streams);
        let grpc = router.serve_with_incoming_shutdown(streams, until);
        tokio::join!(grpc, port.listen(listener, sender)).0
    })
}

fn serve_redis(listener: Option<Listener>, node: &Arc<NodeHandle>, closing: &CancellationToken) {
    if let Some(listener) = listener {
        tokio::spawn(crate::redis::listen(listener, Arc::clone(node), closing.clone()));
    }
}

fn serve_http(
    listener: Listener,
    node: Arc<NodeHandle>,
    closing: &CancellationToken,
) -> JoinHandle<io::Result<()>> {
    let until = closing.clone().cancelled_owned();
    let connections = http::Connections::new(listener, Arc::clone(&node));
    let routes = http::router(node).into_make_service_with_connect_info::<http::Origin>();
    let server = axum::serve(connections, routes).with_graceful_shutdown(until);
    tokio::spawn(server.into_future())
}
