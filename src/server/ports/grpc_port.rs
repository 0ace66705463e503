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

use super::connection::Connection;
use crate::access::{Caller, Remote};
use crate::admin::questions::answer_to;
use crate::budget::{Activity, Class, Permit, SMALL_BYTES};
use crate::inbox::Inbound;
use crate::net::ask::receive;
use crate::net::listener::{FIRST_FRAME, Listener, handshake};
use crate::net::socket;
use crate::node::handle::{NodeHandle, STOPPING};
use quorate_api::cluster::Hello;
use quorate_api::trace::Tracing;
use quorate_security::{Secret, Stream};
use quorate_wire::Question;
use quorate_wire::frame::{Frame, Frames, Kind, MAGIC, single};
use std::io;
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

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
            caller.check_login()?;
            Hello::check_release(Some(hello)).map_err(io::Error::other)?;
            io::Result::Ok(caller)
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
                self.node.tell(Inbound::Peer { certified, stream, frames, first }).await
            }
            Ok(Purpose::Question(caller, question)) => {
                drop(frames);
                let told = match answer_to(&self.node, &caller, *question).await {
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
                self.node.tell(Inbound::Client { stream, frames, permit, caller, tracing }).await
            }
            Err(error) => {
                drop(frames);
                stream
                    .send(&single(Kind::End, &(error.to_string(), shared.id())))
                    .await
                    .and(Err(error))
            }
        }
    }
}
