//! Access to the running node for HTTP and for unary gRPC calls.

use super::shared::Shared;
use crate::access::Denied;
use crate::access::rules::Rule;
use crate::access::security::Security;
use crate::budget::calls::{Call, Calls};
use crate::budget::{Activity, Budget, Class, Memory, Room, Slots};
use crate::inbox::{Gone, Inbound, Report, Sender};
use crate::storage::Storage;
use crate::system::clocks::Clocks;
use quorate_api::keyspace::Keyspace;
use quorate_api::order::Order;
use quorate_api::scan::Page;
use quorate_api::trace::Trace;
use quorate_api::{Failure, Reply, Request};
use quorate_config::NodeConfig;
use quorate_engine::Stats;
use quorate_wire::TracedReply;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// Why a request is refused before the node has heard its peers.
pub const STARTING: &str = "the node has just started and waits until it hears its peers";

pub const STOPPING: &str = "the node is stopping";

/// Sends single requests to the driver, and describes the node.
pub struct NodeHandle {
    pub inbox: Sender,
    pub shared: Arc<Shared>,
    pub config: Arc<NodeConfig>,
    pub storage: Arc<Storage>,
    pub bodies: Budget,
    /// Large HTTP responses are made and large gRPC messages are decoded one at a time. Small ones
    /// pass between them.
    pub large_messages: Arc<tokio::sync::Mutex<()>>,
    /// The same for the batches of sessions, which take far longer: nobody else waits for them.
    pub large_batches: Arc<tokio::sync::Mutex<()>>,
    pub reserve: Budget,
    calls: Budget,
    pub backlogs: Budget,
    pub open: Arc<Calls>,
    pub slots: Slots,
    pub security: Arc<Security>,
    /// Each join that is being checked takes a connection of its own.
    pub joins: Arc<tokio::sync::Semaphore>,
    /// One thread at most waits for the figures of the engine.
    asks_engine: Arc<tokio::sync::Mutex<()>>,
    pub compaction: Arc<parking_lot::Mutex<quorate_wire::CompactionReport>>,
    pub last_stats: parking_lot::Mutex<Stats>,
    /// The file system of the data folder cannot read from the page cache without blocking.
    pub has_blocking_reads: bool,
}

impl NodeHandle {
    pub fn new(
        inbox: &Sender,
        shared: &Arc<Shared>,
        config: NodeConfig,
        clocks: Clocks,
        storage: &Arc<Storage>,
        security: Arc<Security>,
        memory: Arc<Memory>,
    ) -> NodeHandle {
        let open = Arc::new(Calls::new(clocks, &config.cluster.timing, memory));
        let (most, io_threads) = (config.cluster.limits.connections, config.cluster.io_threads);
        let slots = Slots::new(most, io_threads, clocks, open.patience_us);
        NodeHandle {
            inbox: inbox.clone(),
            shared: Arc::clone(shared),
            has_blocking_reads: has_blocking_reads(&config),
            config: Arc::new(config),
            storage: Arc::clone(storage),
            bodies: Budget::new(&open, Room::LargeBodies),
            large_messages: Arc::default(),
            large_batches: Arc::default(),
            asks_engine: Arc::default(),
            compaction: Arc::default(),
            last_stats: Default::default(),
            calls: Budget::new(&open, Room::Calls),
            reserve: Budget::new(&open, Room::Reserve),
            backlogs: Budget::new(&open, Room::Backlogs),
            open,
            slots,
            security,
            joins: tokio::sync::Semaphore::new(2).into(),
        }
    }

    /// The head of a request was read. Takes room for its call, until the second part is dropped.
    pub fn begin(
        &self,
        connection: Option<Arc<Activity>>,
        rule: Option<Rule>,
        bytes: usize,
    ) -> Result<(Arc<Call>, impl Send + Sync + use<>), Failure> {
        let budget = if rule == Some(Rule::Probe) { &self.reserve } else { &self.calls };
        let share = budget.take(bytes)?;
        let (call, listed) = self.open.add(connection);
        Ok((call, (share, listed)))
    }

    /// Decides whether an HTTP or gRPC call reaches its handler.
    pub fn authorize(
        &self,
        call: &Call,
        rule: Option<Rule>,
        request: &axum::extract::Request,
    ) -> Result<(), Denied> {
        if matches!(rule, Some(Rule::Probe | Rule::Static)) {
            return Ok(());
        }
        let known = call.connection.as_ref().and_then(|it| Some((it, it.remote.get()?)));
        let (connection, remote) = known.ok_or(Denied::Unauthenticated("unknown connection"))?;
        let caller =
            remote.authenticate_request(&self.security, &self.config, rule, request.headers())?;
        let rule = rule.ok_or(Denied::NoRule)?;
        caller.check(rule, format_args!("{} {}", request.method(), request.uri().path()))?;
        call.set_caller(caller);
        let class = if rule == Rule::Keys { Class::Client } else { Class::Operator };
        self.slots.settle(connection, class)
    }

    /// Serves one request, if the caller has the role for its key.
    pub async fn call(&self, request: Request, call: &Call) -> Result<TracedReply, Denied> {
        call.caller()?.check_request(&request)?;
        Ok(self.serve(request, call).await)
    }

    /// If the inbox is full, the reply is `Overloaded` at once.
    async fn serve(&self, request: Request, call: &Call) -> TracedReply {
        let write = !request.operation.is_read();
        if write {
            look_at_connections().await;
        }
        let (reply, answered) = oneshot::channel();
        match self.inbox.try_send(Inbound::Call { request, begun_us: call.begun_us, reply }) {
            Ok(true) => {}
            Ok(false) => return overloaded("the node's inbox is full"),
            Err(Gone) => return overloaded(STOPPING),
        }
        // The driver answers every request by its deadline, unless the node is torn down before.
        call.waits_for_the_node();
        let reply = answered.await;
        call.waits_for_the_client();
        reply.unwrap_or(Reply::Failed(Failure::Disconnected { maybe_done: write }).into())
    }

    /// The page in the reply to a scan. It counts as a body until it is dropped.
    pub fn page(&self, mut reply: Reply, call: &Call) -> Result<Page, Failure> {
        if let Reply::Read(answer) = &mut reply {
            for packed in answer.values.iter_mut().map(|it| &mut it.payload.value) {
                call.has_body(packed.len());
                *packed = self.bodies.keep(packed.clone())?;
            }
        }
        Page::of_reply(reply)
    }

    /// Waits for room in the inbox of the driver.
    pub async fn tell(&self, news: Inbound) -> io::Result<()> {
        self.inbox.send(news).await.map_err(|_| io::Error::other(STOPPING))
    }

    /// State and counters of the node. None while the node is stopping.
    pub async fn report(&self) -> Option<Box<Report>> {
        let (reply, answered) = oneshot::channel();
        self.inbox.send(Inbound::Status(reply)).await.ok()?;
        let mut report = answered.await.ok()?;
        report.warnings.extend(self.security.warnings().into_iter().chain(self.storage.warnings()));
        report.warnings.extend(super::strategies::warnings());
        Some(report)
    }

    /// The slow log, with all its keys. Empty while the node is stopping.
    pub async fn slow_requests(&self) -> Vec<Trace> {
        let (reply, answered) = oneshot::channel();
        let _ = self.inbox.send(Inbound::SlowLog(reply)).await;
        answered.await.unwrap_or_default()
    }

    /// Why a health probe fails. None: it succeeds.
    pub async fn probe(
        &self,
        why_not: fn(&NodeHandle) -> Option<&'static str>,
    ) -> Option<&'static str> {
        // A driver that is stuck cannot say so.
        const STUCK: Duration = Duration::from_secs(2);
        match why_not(self) {
            None => match tokio::time::timeout(STUCK, self.report()).await {
                Ok(report) => report.and_then(|it| super::factors::why_no_local_level(self, &it)),
                Err(_) => Some("too busy to answer, or its disk hangs"),
            },
            why => why,
        }
    }

    pub fn why_not_ready(&self) -> Option<&'static str> {
        self.shared.why_not_ready()
    }

    pub fn why_not_serving(&self) -> Option<&'static str> {
        let expired = self.security.has_expired().then_some("its certificate has expired");
        self.shared.why_not_serving().or(expired)
    }

    /// An engine may have to wait for its disk to tell. Then these are the last known figures.
    pub async fn engine_stats(&self, patience: Duration) -> Stats {
        let fresh = async {
            let turn = Arc::clone(&self.asks_engine).lock_owned().await;
            let storage = Arc::clone(&self.storage);
            tokio::task::spawn_blocking(move || (storage.engine().stats(), turn)).await
        };
        let patience = if self.storage.hangs() { patience / 10 } else { patience };
        if let Ok(Ok((stats, _turn))) = tokio::time::timeout(patience, fresh).await {
            self.last_stats.lock().clone_from(&stats);
            return stats;
        }
        self.last_stats.lock().clone()
    }
}

/// Warns if so. Only `lsm` would read that way.
fn has_blocking_reads(config: &NodeConfig) -> bool {
    let file = std::fs::File::open(config.data.join(quorate_folder::IDENTITY));
    let blocks = matches!(config.cluster.engine, quorate_config::EngineConfig::Lsm(_))
        && file.is_ok_and(|it| quorate_platform::refuses_cached_reads(&it));
    if blocks {
        tracing::warn!(
            "the file system of the data folder refuses non-blocking reads, as overlayfs does. \
             Reads that miss the engine's cache cost over twice the CPU; use a volume"
        );
    }
    blocks
}

/// Waits until the runtime has asked the operating system for news once. If the client has closed
/// its connection, the server learns of it and drops the call that waits here. So a client that
/// gave up while this process stood still does not get its write done after all.
async fn look_at_connections() {
    // A task of its own, which nothing else can wake before that. It cannot fail.
    let _ = tokio::spawn(tokio::task::yield_now()).await;
}

fn overloaded(what: &str) -> TracedReply {
    Reply::Failed(Failure::Overloaded { what: what.to_string() }).into()
}

impl NodeHandle {
    pub fn keyspaces(&self) -> Vec<Keyspace> {
        self.shared.keyspaces.lock().clone()
    }

    /// Returns when the keyspace is active.
    pub async fn create_keyspace(&self, keyspace: Keyspace) -> Result<(), Failure> {
        self.decided(|reply| Inbound::CreateKeyspace { keyspace: keyspace.into(), reply }).await
    }

    /// Returns when the members have agreed on it.
    pub async fn order(&self, order: Order) -> Result<(), Failure> {
        self.decided(|reply| Inbound::Order { order: order.into(), reply }).await
    }

    async fn decided(
        &self,
        asked: impl FnOnce(oneshot::Sender<Reply>) -> Inbound,
    ) -> Result<(), Failure> {
        let (reply, answered) = oneshot::channel();
        let sent = self.inbox.send(asked(reply)).await;
        sent.map_err(|_| Failure::Disconnected { maybe_done: false })?;
        match answered.await.map_err(|_| Failure::Disconnected { maybe_done: true })? {
            Reply::Failed(failure) => Err(failure),
            _ => Ok(()),
        }
    }
}
