//! The client library. The command line and the load generator use it, and other programs can.
//!
//! ```text
//!   submit ─► routing: which node? ─► connection: send queue ─── batch of requests ──► node
//!                                                                                       │
//!   Sink::complete, for each reply ◄─ connection: who waits? ◄── batch of replies ──────┘
//! ```
//!
//! A client asks one node, the seed, for the state of the cluster. The reply has all that a client
//! needs to compute which nodes are the replicas of a key. The client opens a connection to every
//! member, and sends each request to a replica of its key.
//!
//! There are two ways to send a request. [`Client::submit`] is for high rates. It returns at once,
//! and passes the reply to a callback, the [`Sink`]. [`Client::call`] waits for the reply, and
//! retries where that is safe. `get`, `put`, `delete` and `increment` use `call`.
//!
//! # Invariants
//!
//! * The callback is called exactly once for every submitted request, with a reply or a failure.
//!   `submit` itself never calls it. So a callback can submit the next request.
//! * A failure says whether a write may have been done. A write that was never sent is certainly
//!   not done. This includes requests that time out in the send queue, since they are removed from
//!   it.
//! * `submit` never retries. `call` retries a request only if it was certainly not done, and at
//!   most twice. At most a tenth of all calls are retried, because more retries would make an
//!   overload worse.
//! * The send queues are bounded in requests and in bytes. If a queue is full, the request fails as
//!   `Overloaded`.
//!
//! # Caveats
//!
//! * Nodes of releases before 0.4.0 are refused.
//! * A request that the user's roles do not allow fails as `Invalid`.
//! * If a node is suspended, the client avoids it after 0.2 s, and fails its open requests after
//!   0.75 s.
//! * A node that is cut off from its peers still answers clients. Once it has refused a `call`,
//!   the client avoids it for 5 s. Failures of `submit` do not count for that.
//! * Nodes do not send a new topology to clients. A client asks for it every 5 s, and when it loses
//!   a connection.

mod atomics;
mod calls;
mod centers;
mod compaction;
mod conditions;
mod connection;
mod features;
mod gateway;
mod keyspaces;
mod merging;
mod orders;
mod pending;
mod rebalance;
mod retry;
mod routing;
mod scans;
mod socket;
mod tasks;

#[cfg(test)]
mod tests;

pub use calls::{CallOptions, NewValue};
pub use centers::Locality;
pub use features::{Description, Descriptions};
pub use quorate_api::scan::{Detail, Page, Scan};
pub use quorate_api::trace::{Trace, Tracing};
pub use quorate_security::{Connector, Credentials};
pub use rebalance::RebalancePlan;

use arc_swap::ArcSwap;
use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use pending::Entry;
use quorate_api::{Failure, Reply, Request};
use quorate_strategies::NodeId;
use quorate_wire::{Ask, MembersChange, StatusReply};
use retry::Budget;
use routing::{ClusterLayout, NoRoute, Preference, Routing, TURN_US};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio_util::sync::{CancellationToken, DropGuard};

/// The callback for replies to requests that were sent with [`Client::submit`].
pub trait Sink: Send + Sync {
    /// Called once for each submitted request, also if it failed. `tag` is the number that was
    /// given to `submit`, and `node` is the coordinator. This runs on a thread that serves all
    /// requests of the client, so it must be short and must not block.
    fn complete(&self, tag: u64, node: NodeId, reply: Reply);
}

/// Which node coordinates a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    /// A replica of the key. The client takes turns among the replicas that are connected. It
    /// prefers those that have replied in time to earlier requests. Requests that are submitted
    /// together share a turn. With 8 to 128 small requests in flight, a turn lasts 20 ms.
    Replica,
    /// A node without a copy of the key, in turn. If every node has one, a replica.
    NonReplica,
    /// This node, whether or not it is a replica of the key.
    Node(NodeId),
    /// The replica at this place of the key's preference list, from 0.
    Owner(u8),
}

/// How a client behaves.
#[derive(Clone, Debug, PartialEq)]
pub struct Options {
    /// Connections to each node, at least 1. More than one helps only if a single thread cannot
    /// encode the requests fast enough.
    pub connections_per_node: usize,
    /// The timeout of requests that do not name one.
    pub timeout_ms: u32,
    /// How much longer than the timeout the client waits. The coordinator sends its reply when the
    /// timeout ends, and the reply needs some time to arrive.
    pub grace_ms: u32,
    /// The timeout of each attempt to connect, and of each request for a node's status.
    /// The look-up of a name may take longer, unless the seed takes that member for down.
    pub connect_timeout_ms: u32,
    /// The pause between attempts to connect doubles up to this, and a second at most.
    pub reconnect_ms: u32,
    /// Whether connecting waits until a member takes requests. Nodes tell their status before that.
    pub awaits_sessions: bool,
    /// Whether it fails if the nodes have no room for a session. Orders of operators need none.
    pub needs_room: bool,
    /// Whether another node is asked if no replica is connected. It may have a sloppy quorum.
    pub asks_non_replicas: bool,
    /// Whether it avoids a node whose requests hang, although that node answers pings.
    pub avoids_slow: bool,
    /// The most requests that may wait for a reply on one connection. Further requests fail as
    /// `Overloaded`.
    pub in_flight: usize,
    /// The most retries, as a share of all calls, from 0 to 1. With 0 there are no retries.
    pub retry_share: f64,
    /// The seed of the random pauses before retries. None: each process has another seed.
    pub seed: Option<u64>,
}

impl Default for Options {
    fn default() -> Self {
        Options {
            connections_per_node: 1,
            avoids_slow: true,
            timeout_ms: 5_000,
            grace_ms: 250,
            connect_timeout_ms: 1_000,
            reconnect_ms: 1_000,
            awaits_sessions: true,
            needs_room: true,
            asks_non_replicas: true,
            in_flight: 16_384,
            retry_share: 0.1,
            seed: None,
        }
    }
}

/// Why a client cannot reach a cluster or one of its nodes.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    #[error("no node answers at {tried}")]
    NoSeed { tried: String },
    #[error(
        "{first} and {second} are of different clusters, have other settings, or one has long \
         left; name only one of them"
    )]
    TwoClusters { first: SocketAddr, second: SocketAddr },
    #[error("at {address}, the address of {node}, listens {what}")]
    Replaced { node: NodeId, address: String, what: String },
    #[error("the status of {node} is not valid for this client: {what}")]
    BadStatus { node: NodeId, what: String },
    #[error("none of the cluster's nodes takes requests: {tried}; `quorate status` says why")]
    NoMember { tried: String },
    #[error("{node} is not a member; members: {known}")]
    NotAMember { node: NodeId, known: String },
    #[error("{node} says: {why}")]
    Refused { node: NodeId, why: String },
    #[error(
        "no answer from {node}: {cause}. The change may still take place: see `quorate status` in \
         some seconds"
    )]
    Undecided { node: NodeId, cause: String },
    #[error("{node} does not answer at {address}: {cause}")]
    Unreachable { node: NodeId, address: String, cause: String },
}

/// Measures the microseconds since the client was created.
#[derive(Clone, Copy)]
struct Clock(Instant);

impl Clock {
    fn now_us(self) -> u64 {
        self.0.elapsed().as_micros() as u64
    }
}

/// A request that could not be queued. The task `tick` gives the failure to its callback.
struct Refusal {
    tag: u64,
    sink: Arc<dyn Sink>,
    node: NodeId,
    failure: Failure,
}

/// State that the clones of a client and its tasks share.
struct Shared {
    connector: Connector,
    /// The members that the seed took for down. The look-up of such a name may hang.
    down: Vec<NodeId>,
    /// That of the seed.
    fingerprint: u64,
    options: Options,
    clock: Clock,
    /// Random, so that clients that start together favour different replicas.
    first_turn: u16,
    routing: ArcSwap<Routing>,
    refusals: Mutex<Vec<Refusal>>,
    /// Unset: requests go to any data centre.
    locality: std::sync::OnceLock<Locality>,
    /// Limits the retries.
    budget: Budget,
    /// Set once all members are known to support scans.
    has_scans: tokio::sync::OnceCell<()>,
    has_partial_scans: tokio::sync::OnceCell<()>,
    has_bounded_scans: tokio::sync::OnceCell<()>,
    has_atomics: tokio::sync::OnceCell<()>,
    has_guards: tokio::sync::OnceCell<()>,
    /// Cancelled when the last clone is dropped: ends all tasks.
    stop: CancellationToken,
    /// Notified when a connection is lost.
    lost: Arc<Notify>,
}

/// A client of one cluster. Clones share the connections. When the last clone is dropped, the open
/// requests fail as `Disconnected`.
#[derive(Clone)]
pub struct Client {
    shared: Arc<Shared>,
    _stop: Arc<DropGuard>,
}

impl Client {
    /// Asks the seeds for the members, and connects to all of those.
    ///
    /// Must be called in a tokio runtime, which then also runs the background tasks of the client.
    ///
    /// # Errors
    /// If no seed replies, if its reply is invalid, or if no member can be reached.
    pub async fn connect(seeds: &[SocketAddr], options: Options) -> Result<Client, ClientError> {
        Client::connect_with(seeds, options, Connector::default()).await
    }

    /// Like [`Client::connect`], with TLS and credentials.
    ///
    /// ```no_run
    /// # use quorate_client::{Client, Connector, Credentials, Options};
    /// # async fn example(token: &str) -> Result<(), Box<dyn std::error::Error>> {
    /// let credentials = Credentials::load("certs/ca.crt".as_ref())?.with_token(token);
    /// let (seed, connector) = ("127.0.0.1:7101".parse()?, Connector::new(&credentials)?);
    /// let client = Client::connect_with(&[seed], Options::default(), connector).await?;
    /// # Ok(()) }
    /// ```
    ///
    /// # Errors
    /// Also if the seeds refuse the credentials, or their certificates are invalid.
    pub async fn connect_with(
        seeds: &[SocketAddr],
        options: Options,
        connector: Connector,
    ) -> Result<Client, ClientError> {
        Client::connecting(seeds, options, connector).await
    }

    /// An `async fn` is compiled in each crate that awaits it, with the tasks that it spawns. A
    /// boxed future is compiled once, and is optimised as this crate is.
    fn connecting(
        seeds: &[SocketAddr],
        options: Options,
        connector: Connector,
    ) -> BoxFuture<'_, Result<Client, ClientError>> {
        Box::pin(Client::open(seeds, options, connector))
    }

    async fn open(
        seeds: &[SocketAddr],
        options: Options,
        connector: Connector,
    ) -> Result<Client, ClientError> {
        let timeout = Duration::from_millis(options.connect_timeout_ms.into());
        let mut seed = tasks::first_status(&connector, seeds, timeout).await?;
        while options.awaits_sessions && seed.hello.node.as_ref().is_some_and(|it| it.is_listening)
        {
            tokio::time::sleep(Duration::from_millis(100)).await;
            seed = tasks::first_status(&connector, seeds, timeout).await?;
        }
        let (layout, status) = (ClusterLayout::of(&seed)?, seed.status);
        let fingerprint = status.fingerprint;
        let connector = gateway::choose(connector, seeds, &status, timeout).await;
        let stop = CancellationToken::new();
        let guard = Arc::new(stop.clone().drop_guard());
        let lost = Arc::new(Notify::new());
        let context = connection::SessionContext {
            connector: connector.clone(),
            lost: lost.clone(),
            connect_timeout: timeout,
            longest_pause: Duration::from_millis(options.reconnect_ms.max(1).into()),
            fingerprint,
        };
        let (nodes, tried) = tasks::open_nodes(&layout, &[], &options, &context, &stop);
        let tried = if options.awaits_sessions { tried } else { Vec::new() };
        let down = status.members.iter().filter(|it| ["down", "failed"].contains(&&it.verdict[..]));
        let down: Vec<_> = down.map(|it| NodeId(it.id)).collect();
        let refusal = tasks::first_attempts(tried, &nodes, &down, timeout).await;
        let needs_one = options.awaits_sessions && (options.needs_room || refusal.is_none());
        if needs_one && !nodes.iter().any(|node| node.is_up()) {
            let addresses: Vec<_> = layout.addresses.iter().map(|(_, at)| at.as_str()).collect();
            return Err(refusal.unwrap_or(ClientError::NoMember { tried: addresses.join(", ") }));
        }
        let seed = options.seed.unwrap_or_else(process_seed);
        let shared = Arc::new(Shared {
            connector,
            down,
            fingerprint,
            budget: Budget::new(options.retry_share, seed),
            clock: Clock(Instant::now()),
            first_turn: process_seed() as u16,
            routing: ArcSwap::from_pointee(Routing::new(layout, nodes)),
            refusals: Mutex::default(),
            has_scans: Default::default(),
            has_partial_scans: Default::default(),
            has_bounded_scans: Default::default(),
            has_atomics: Default::default(),
            has_guards: Default::default(),
            locality: Default::default(),
            options,
            stop,
            lost,
        });
        tokio::spawn(tasks::tick(shared.clone()));
        tokio::spawn(tasks::refresh(shared.clone(), context));
        Ok(Client { shared, _stop: guard })
    }

    /// Queues a request and returns at once. The callback `sink` later gets the reply and `tag`.
    ///
    /// If the request cannot be queued, the callback gets the failure after up to 5 ms. The delay
    /// slows down a caller that submits a new request after each failure, for example while the
    /// cluster is down.
    pub fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        self.shared.dispatch(tag, request, route, None, sink);
    }

    /// The traces that have come since the last call, oldest first: one for each attempt, and at
    /// most 256 for each connection. [`Connector::tracing`] says which requests have one.
    pub fn take_traces(&self) -> Vec<Trace> {
        let routing = self.shared.routing.load();
        let connections = routing.nodes.iter().flat_map(|node| &node.connections);
        let mut traces = Vec::from_iter(connections.flat_map(|it| it.take_traces()));
        traces.sort_by_key(|it| it.ended_us);
        traces
    }

    /// All members, ascending by id, whether reachable or not.
    pub fn members(&self) -> Vec<NodeId> {
        self.shared.routing.load().nodes.iter().map(|node| node.id).collect()
    }

    /// The epoch of the topology that this client uses to find the replicas of a key.
    pub fn epoch(&self) -> u64 {
        self.shared.routing.load().layout.epoch()
    }

    /// Whether this client is connected to the member.
    pub fn is_up(&self, id: NodeId) -> bool {
        self.shared.routing.load().node(id).is_some_and(|node| node.is_up())
    }

    /// The replicas of a key, in the order of its preference list.
    pub fn owners(&self, key: &[u8]) -> Vec<NodeId> {
        self.shared.routing.load().owners(key).to_vec()
    }

    /// The state of the cluster as one node sees it.
    ///
    /// # Errors
    /// If the node is not a member, or does not reply.
    pub async fn status(&self, id: NodeId) -> Result<StatusReply, ClientError> {
        let routing = self.shared.routing.load_full();
        let Some(node) = routing.node(id) else {
            let known: Vec<_> = self.members().iter().map(NodeId::to_string).collect();
            return Err(ClientError::NotAMember { node: id, known: known.join(", ") });
        };
        Ok(tasks::describe(&self.shared, id, node.address()).await?.status)
    }

    /// Takes members out of the cluster. The others agree on that at once; then the ranges move,
    /// and the members that leave must run until that has ended. `force`: also if so many of them
    /// are down that acknowledged writes may be lost.
    ///
    /// # Errors
    /// If no member can be reached, or the members refuse.
    pub async fn leave(&self, ids: &[NodeId], force: bool) -> Result<(), ClientError> {
        let leave = ids.iter().map(|id| id.0).collect();
        self.change(MembersChange { leave, force, ..MembersChange::default() }).await
    }

    /// Takes back the change of the members that is going on, for which ranges still move.
    ///
    /// # Errors
    /// If no member can be reached, or no change is going on.
    pub async fn cancel_change(&self) -> Result<(), ClientError> {
        self.change(MembersChange { cancel: true, ..MembersChange::default() }).await
    }

    async fn change(&self, change: MembersChange) -> Result<(), ClientError> {
        self.ask_fittest(&change.leave.clone(), Ask::Members(change)).await
    }

    /// Asks the fittest member that stays. One with an empty disk may know no present member.
    fn ask_fittest<'a>(
        &'a self,
        leave: &'a [u64],
        change: Ask,
    ) -> BoxFuture<'a, Result<(), ClientError>> {
        Box::pin(async move {
            let routing = self.shared.routing.load_full();
            let staying = routing.nodes.iter().filter(|node| !leave.contains(&node.id.0));
            // They may only lack the room for a session.
            let asks_all = !staying.clone().any(|node| node.is_up());
            let asked = staying.filter(|node| asks_all || node.is_up());
            let asked = asked.map(async |node| (self.status(node.id).await.ok(), node));
            let all = futures_util::future::join_all(asked).await;
            let answers = all.iter().filter_map(|(status, node)| Some((status.as_ref()?, node)));
            let heard =
                |of: &StatusReply| of.members.iter().filter(|it| it.verdict == "up").count();
            let latest = answers.rev().max_by_key(|(it, _)| (it.epoch, it.ready, heard(it)));
            let node = latest.map(|(_, node)| node).ok_or_else(|| ClientError::NoMember {
                tried: self.members().iter().map(NodeId::to_string).collect::<Vec<_>>().join(", "),
            })?;
            tasks::change(&self.shared, node, change).await
        })
    }

    /// Asks every member to compare its records with those of the other owners now. What differs is
    /// repaired. Returns their status after that; [`StatusReply::comparing`] says when they have
    /// begun all comparisons.
    pub async fn compare_records(&self) -> Vec<(NodeId, Result<StatusReply, ClientError>)> {
        self.order_all(&Ask::Repair).await.into_statuses()
    }

    /// Asks every member to read all its records. Its status says `comparing` until it has, and has
    /// a `problem` if it has met damage.
    pub async fn scrub(&self) -> Vec<(NodeId, Result<StatusReply, ClientError>)> {
        self.order_all(&Ask::Scrub).await.into_statuses()
    }

    /// Pauses or resumes hinted handoff on every member, until it restarts. Returns their status
    /// after that.
    pub async fn pause_hints(
        &self,
        pause: bool,
    ) -> Vec<(NodeId, Result<StatusReply, ClientError>)> {
        self.order_all(&Ask::Hints { pause }).await.into_statuses()
    }

    /// The status of every member, and of every node that is joining.
    pub async fn status_all(&self) -> Vec<(NodeId, Result<StatusReply, ClientError>)> {
        self.order_all(&Ask::Status).await.into_statuses()
    }

    /// Also asks members that only the answers name: the seed may have been behind.
    fn order_all<'a>(&'a self, ask: &'a Ask) -> BoxFuture<'a, Descriptions> {
        Box::pin(async move {
            let (shared, routing) = (&self.shared, self.shared.routing.load_full());
            let order =
                async |id, address: &str| (id, tasks::order(shared, id, address, ask).await);
            let asked = routing.nodes.iter().map(|node| order(node.id, node.address()));
            let mut all = futures_util::future::join_all(asked).await;
            loop {
                let newest =
                    all.iter().filter_map(|it| it.1.as_ref().ok()).max_by_key(|it| it.position());
                let members = newest.into_iter().flat_map(|it| &it.status.members);
                let new = members.filter(|it| all.iter().all(|(id, _)| id.0 != it.id));
                let new =
                    futures_util::future::join_all(new.map(|it| order(NodeId(it.id), &it.grpc)))
                        .await;
                if new.is_empty() {
                    break;
                }
                all.extend(new);
            }
            Descriptions { nodes: all }
        })
    }
}

/// A random number from the standard library, which gets it from the operating system.
fn process_seed() -> u64 {
    use std::hash::{BuildHasher, RandomState};
    RandomState::new().hash_one(std::process::id())
}

impl Shared {
    fn dispatch(
        &self,
        tag: u64,
        request: Request,
        route: Route,
        avoid: Option<NodeId>,
        sink: &Arc<dyn Sink>,
    ) {
        if matches!(route, Route::Node(_) | Route::Owner(_)) && self.connector.is_indirect() {
            let failure = Failure::Invalid(gateway::NO_CHOICE.to_string());
            return self.refuse(Refusal { tag, sink: sink.clone(), node: NodeId(0), failure });
        }
        let routing = self.routing.load();
        let now_us = self.clock.now_us();
        let turn = usize::from(self.first_turn) + (now_us / TURN_US) as usize;
        let preference = Preference { avoid, turn: connection::is_small(&request).then_some(turn) };
        let pick = |route| match self.locality.get() {
            Some(locality) => routing.pick_in(locality, &request.key, route, preference),
            None => routing.pick(&request.key, route, preference),
        };
        let other = |down| match route == Route::Replica && self.options.asks_non_replicas {
            true => pick(Route::NonReplica).map_err(|_| down),
            false => Err(down),
        };
        let connection = match pick(route).or_else(other) {
            Ok(connection) => connection,
            Err(NoRoute::Down(node)) => {
                let failure = Failure::Disconnected { maybe_done: false };
                return self.refuse(Refusal { tag, sink: sink.clone(), node, failure });
            }
            Err(NoRoute::NotAMember(node)) => {
                let failure = Failure::Invalid(format!("{node} is not a member of the cluster"));
                return self.refuse(Refusal { tag, sink: sink.clone(), node, failure });
            }
        };
        let write = !request.operation.is_read();
        let wait_ms = request.timeout_ms.unwrap_or(self.options.timeout_ms);
        let wait_us = 1000 * (u64::from(wait_ms) + u64::from(self.options.grace_ms));
        let deadline_us = now_us + wait_us;
        let sink = sink.clone();
        let entry = Entry { caller_tag: tag, sink, deadline_us, write, sent: false };
        if let Err((entry, failure)) = connection.submit(entry, request) {
            self.refuse(Refusal { tag, sink: entry.sink, node: connection.node, failure });
        }
    }

    /// Keeps the failure until the task `tick` reports it.
    fn refuse(&self, refusal: Refusal) {
        self.refusals.lock().push(refusal);
    }
}
