//! The port that `members` calls `grpc`. Nodes and the client library send frames there, all others
//! gRPC.
//!
//! ```text
//!   accept ─► first byte ─┬─ else ─► gRPC (`grpc`)
//!                         └─ "q" ──► first frame ─┬─ Messages ─► a peer ───┐
//!                                                 ├─ Ask ──────► one answer
//!                                                 └─ Ping ─────► a client ─┴─► the driver's loop
//! ```
//!
//! A TLS handshake may come before the first byte.

use crate::access::{Caller, Remote};
use crate::budget::{Budget, Class, Permit, SMALL_BYTES};
use crate::connection::{Activity, Connection};
use crate::handle::{NodeHandle, STOPPING};
use crate::inbox::Inbound;
use crate::listener::{Listener, handshake};
use crate::{join, older_callers, socket};
use quorate_api::Outcome;
use quorate_api::cluster::{Hello, NodeInfo};
use quorate_api::order::Order;
use quorate_api::trace::Tracing;
use quorate_protocol::Input;
use quorate_security::{Secret, Stream};
use quorate_wire::frame::{Frame, Frames, Kind, MAGIC, single};
use quorate_wire::internal::Question;
use quorate_wire::{Ask, Told};
use socket2::{SockRef, TcpKeepalive};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// How long a new connection may take until it has said what it is.
pub const FIRST_FRAME: Duration = Duration::from_secs(10);

pub struct GrpcPort {
    pub node: Arc<NodeHandle>,
    /// Cancelled when the node takes no more requests of clients.
    pub closing: CancellationToken,
    /// Cancelled when it leaves its peers.
    pub ended: CancellationToken,
}

/// What an authenticated connection with frames is for.
enum Purpose {
    Peer(Option<quorate_strategies::NodeId>, Frame),
    Question(Arc<Caller>, Box<Question>),
    Session(Arc<Caller>, Tracing),
}

/// Small frames leave at once, and a machine that is gone is noticed within half a minute.
pub fn tune(stream: &TcpStream) {
    let socket = SockRef::from(stream);
    let probes = TcpKeepalive::new().with_time(Duration::from_secs(10));
    let probes = probes.with_interval(Duration::from_secs(5));
    let set = socket.set_tcp_nodelay(true).and(socket.set_tcp_keepalive(&probes));
    let set =
        set.and(quorate_platform::set_unacknowledged_timeout(&socket, Duration::from_secs(20)));
    if let Err(error) = set {
        tracing::debug!("options of a socket: {error}");
    }
}

/// Waits for the next frame. That of a stranger takes from a `budget`.
pub async fn receive(
    stream: &mut (impl AsyncRead + Unpin),
    frames: &mut Frames,
    budget: Option<&Budget>,
) -> io::Result<Frame> {
    loop {
        let _share =
            budget.map(|it| it.take(frames.bytes())).transpose().map_err(io::Error::other)?;
        if let Some(frame) = frames.next_frame()? {
            return Ok(frame);
        }
        if stream.read_buf(frames.room()).await? == 0 {
            return Err(io::Error::new(io::ErrorKind::UnexpectedEof, "the connection was closed"));
        }
    }
}

impl GrpcPort {
    /// Takes connections until the node takes no more requests. Returns when all have ended. Those
    /// that speak gRPC go to `grpc`.
    pub async fn listen(
        self: Arc<Self>,
        mut listener: Listener,
        grpc: mpsc::Sender<io::Result<Connection>>,
    ) {
        let connections = TaskTracker::new();
        while let Some(stream) = self.closing.run_until_cancelled(listener.accept()).await {
            let (permit, activity) = self.node.slots.admit();
            let serving = Arc::clone(&self).admit(stream, permit, activity, grpc.clone());
            let ended = self.ended.clone();
            connections.spawn(async move { ended.run_until_cancelled(serving).await });
            self.node.slots.pace().await;
        }
        // A load balancer retries a refused connection, but not one that waits in the backlog.
        drop(listener);
        connections.close();
        connections.wait().await;
    }

    async fn admit(
        self: Arc<Self>,
        tcp: TcpStream,
        permit: Permit,
        activity: Arc<Activity>,
        grpc: mpsc::Sender<io::Result<Connection>>,
    ) {
        let opening = tokio::time::timeout(FIRST_FRAME, async {
            let mut stream = handshake(self.node.security.acceptor(), tcp).await?;
            stream.peek().await.map(|first| (stream, first))
        });
        let Some(Ok(Ok((stream, Some(first))))) = activity.unless_evicted(opening).await else {
            return;
        };
        if first != MAGIC[0] {
            let connection = Connection::new(stream, permit, activity, &self.node);
            // The node stops if nobody takes it.
            let _ = grpc.send(Ok(connection.with_preface_within(FIRST_FRAME))).await;
            return;
        }
        drop(grpc);
        let serving = Box::pin(self.serve(stream, permit, &activity));
        if let Some(Err(error)) = activity.unless_evicted(serving).await {
            tracing::debug!("a connection has ended: {error}");
        }
    }

    /// Reads the first frame of a connection, and checks that its sender may send it.
    async fn identify(
        &self,
        stream: &mut Stream,
        frames: &mut Frames,
        activity: &Activity,
    ) -> io::Result<Purpose> {
        let NodeHandle { security, slots, shared, reserve, bodies, .. } = &*self.node;
        let remote = Remote::of(stream, security);
        let peer = remote.as_peer(security);
        let budget = if peer.is_ok() { reserve } else { bodies };
        let first = receive(stream, frames, Some(budget));
        let first = tokio::time::timeout(FIRST_FRAME, first).await??;
        let caller = |hello: &Hello| {
            let caller = remote.authenticate(security, hello.token.as_ref().map(Secret::expose))?;
            caller.check_login().map(|()| caller)
        };
        match first.kind {
            Kind::Messages => Ok(Purpose::Peer(peer.map_err(|it| remote.deny(it))?, first)),
            Kind::Ask | Kind::Ping if first.body.len() > SMALL_BYTES => {
                let bytes = first.body.len();
                Err(io::Error::other(format!("a frame of {bytes} bytes; allowed: {SMALL_BYTES}")))
            }
            Kind::Ask => {
                let question = Box::new(Question::decode(first)?);
                let caller = caller(&question.hello)?;
                slots.settle(activity, Class::Operator)?;
                Ok(Purpose::Question(caller, question))
            }
            Kind::Ping => {
                let hello = first.open::<Hello>()?.0;
                let caller = caller(&hello)?;
                shared.hello().common_format(&hello).map_err(io::Error::other)?;
                slots.settle(activity, Class::Client)?;
                Ok(Purpose::Session(caller, hello.tracing))
            }
            other => Err(io::Error::other(format!("a connection that begins with {other:?}"))),
        }
    }

    async fn serve(
        &self,
        mut stream: Stream,
        permit: Permit,
        activity: &Activity,
    ) -> io::Result<()> {
        let (mut frames, shared) = (Frames::default(), &self.node.shared);
        match self.identify(&mut stream, &mut frames, activity).await {
            Ok(Purpose::Peer(certified, first)) => {
                let stream = socket::Stream::adopt(stream)?;
                self.tell(Inbound::Peer { certified, stream, frames, first }).await
            }
            Ok(Purpose::Question(caller, question)) => {
                drop(frames);
                let told = match self.answer_to(&caller, *question).await {
                    Ok(answer) => single(Kind::Told, &answer),
                    Err(error) => single(Kind::End, &error.to_string()),
                };
                tokio::time::timeout(FIRST_FRAME, stream.send(&told)).await?
            }
            Ok(Purpose::Session(caller, tracing)) => {
                // A client counts a node as connected when its first ping is answered.
                let open = self.closing.run_until_cancelled(shared.opened());
                open.await.ok_or_else(|| io::Error::other(STOPPING))?;
                let own =
                    ((shared.id(), shared.fingerprint()), caller.redact_hello(shared.hello()));
                stream.send(&single(Kind::Pong, &own)).await?;
                let (stream, permit) = (socket::Stream::adopt(stream)?, permit.into_session());
                self.tell(Inbound::Client { stream, frames, permit, caller, tracing }).await
            }
            Err(error) => {
                drop(frames);
                // Earlier clients read only the text.
                stream
                    .send(&single(Kind::End, &(error.to_string(), shared.id())))
                    .await
                    .and(Err(error))
            }
        }
    }

    async fn answer_to(&self, caller: &Caller, question: Question) -> io::Result<(Told, Hello)> {
        let (Question { ask, order, .. }, tracing) = (question.clone(), question.hello.tracing);
        let known = question.hello.features.clone();
        let access = order.iter().try_for_each(|it| caller.check_order(it));
        let access = access.and_then(|()| caller.check_ask(&ask)).map_err(|it| it.to_string());
        let is_informed = |it| older_callers::check(it, &known, &self.node.shared.hello());
        let answer = match access.and_then(|()| order.iter().try_for_each(is_informed)) {
            Err(why) => (Told::Refused(why), self.node.shared.hello()),
            Ok(()) => match crate::forward::ask(&self.node, question).await? {
                Some(answer) => answer,
                None => {
                    let mut info = join::own_info(&self.node.config);
                    info.is_listening = self.node.shared.holds_requests();
                    info.why_not_serving = self.node.why_not_serving().map(String::from);
                    if tracing == Tracing::All {
                        info.slow_requests = self.node.slow_requests().await;
                    }
                    let told = match self.carry_out(order).await {
                        Ok(()) => self.answer(ask, &mut info).await?,
                        Err(why) => Told::Refused(why),
                    };
                    let mut own = self.node.shared.hello();
                    own.node = Some(info.into());
                    own.founding_factor = Some(self.node.config.cluster.replication.factor());
                    (told, own)
                }
            },
        };
        let (told, mut hello) =
            (answer.0, caller.redact_hello(older_callers::warn(answer.1, &known)));
        let Told::Status(status) = told else { return Ok((told, hello)) };
        hello.node.iter_mut().for_each(|it| it.admin_prefixes = caller.admin_prefixes());
        Ok((Told::Status(caller.redact(status)), hello))
    }

    async fn carry_out(&self, order: Option<Order>) -> Result<(), String> {
        let Some(order) = order else { return Ok(()) };
        self.node.order(order).await.map_err(|failure| {
            let is_open = failure.outcome() == Outcome::Unknown;
            let advice = if is_open { ". It may still take place; repeat the command" } else { "" };
            format!("{}{advice}", crate::keyspaces::status_of(failure).message())
        })
    }

    async fn answer(&self, ask: Ask, info: &mut NodeInfo) -> io::Result<Told> {
        match ask {
            Ask::Repair => self.tell(Inbound::Input(Input::CompareRecords)).await?,
            Ask::Scrub => self.tell(Inbound::Input(Input::Scrub)).await?,
            Ask::Hints { pause } => self.tell(Inbound::Input(Input::PauseHints(pause))).await?,
            Ask::CreateKeyspace(ref keyspace) => {
                if let Err(status) = crate::keyspaces::create(&self.node, keyspace.clone()).await {
                    return Ok(Told::Refused(status.message().to_string()));
                }
            }
            _ => {}
        }
        Ok(match ask {
            Ask::Status | Ask::Repair | Ask::Scrub | Ask::Hints { .. } | Ask::CreateKeyspace(_) => {
                match self.node.report().await {
                    Some(report) => {
                        info.warnings.clone_from(&report.warnings);
                        info.relocated =
                            crate::racks::relocated(&report.members).cloned().collect();
                        info.jobs.clone_from(&report.jobs);
                        info.is_seeking = report.wait.is_some();
                        (info.is_purging, info.is_fenced) = (report.is_purging, report.is_fenced);
                        info.awaits_admission = report.awaits_admission;
                        info.rebalance.clone_from(&report.rebalance);
                        info.is_rebuilding = report.node.has_empty_disk;
                        info.condition = Some(crate::availability::condition(&self.node, &report));
                        let grace_ms = self.node.config.cluster.timing.grace_ms();
                        info.time = Some(quorate_api::cluster::NodeTime {
                            wall_us: report.wall_us,
                            grace_ms,
                        });
                        Told::Status(self.node.status(&report).await)
                    }
                    None => Told::Refused(STOPPING.to_string()),
                }
            }
            Ask::SetFactor(change) => match crate::factor::change(&self.node, change).await {
                Ok(_) => Told::Members(Default::default()),
                Err(status) => Told::Refused(status.message().to_string()),
            },
            Ask::Compact { start } => {
                Told::Compaction(crate::compaction::report(&self.node, start))
            }
            Ask::Members(change) => match join::change(&self.node, change).await {
                Ok(members) => Told::Members(members),
                Err(status) => Told::Refused(status.message().to_string()),
            },
        })
    }

    pub async fn tell(&self, news: Inbound) -> io::Result<()> {
        self.node.inbox.send(news).await.map_err(|_| io::Error::other(STOPPING))
    }
}
