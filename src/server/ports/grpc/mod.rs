//! The gRPC service for clients in every language: sessions with batches, and single calls.
//!
//! ```text
//!   ClientBatch ─► decode ─► frames ─┐ a pair of sockets
//!   ReplyBatch  ◄─ encode ◄─ frames ─┴─► a session like any other
//! ```
//!
//! So the node knows one kind of session, and gRPC costs only those who use it.

mod bounds;
mod compaction;
mod counters;
mod deadline;
mod founding;
mod health;
mod keyspaces;
mod replication;
mod routes;
mod scans;

pub use routes::serve;

use super::grpc_port::GrpcPort;
use crate::access::Caller;
use crate::admin::members;
use crate::budget::calls::Call;
use crate::budget::{Budget, Permit};
use crate::inbox::Inbound;
use crate::net::ask::receive;
use crate::net::socket::Stream;
use crate::node::handle::STOPPING;
use bounds::exhausted;
use quorate_api::Failure;
use quorate_api::trace::Tracing;
use quorate_wire::frame::{Batch, Frame, Frames, Kind};
use quorate_wire::store_server::Store;
use quorate_wire::{
    ClientBatch, Malformed, MembersChange, MembersReply, Reply, ReplyBatch, StatusReply,
    StatusRequest, TracedReply,
};
use std::io;
use std::sync::Arc;
use tokio::io::AsyncWriteExt;
use tokio::net::UnixStream;
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::{Request, Response, Status, Streaming};

/// What a decoded request or reply takes beside its value.
const DECODED_BYTES: usize = 256;

/// The way to the client of a session.
struct Batches {
    stream: mpsc::Sender<Result<ReplyBatch, Status>>,
    budget: Budget,
    call: Arc<Call>,
}

impl Batches {
    /// Waits until the stream has taken the replies. Their values have `bytes`.
    async fn send(&self, replies: Vec<Reply>, bytes: usize) -> Result<(), Status> {
        let bytes = bytes + replies.len() * DECODED_BYTES;
        self.call.has_body(bytes);
        let _share = self.budget.take(bytes).map_err(exhausted)?;
        // Whoever has gone is noticed by the next line.
        let _ = self.stream.send(Ok(ReplyBatch { replies })).await;
        self.stream.reserve().await.map(drop).map_err(|_| Status::cancelled("the client has gone"))
    }

    /// Tells the client why its session ends.
    async fn end(&self, result: Result<(), Status>) {
        if let Err(status) = result {
            let _ = self.stream.send(Err(status)).await;
        }
    }
}

/// Adds what gRPC tools expect of a server: health checks, reflection and deadlines.
pub fn with_conventions(routes: tonic::service::Routes, port: &Arc<GrpcPort>) -> axum::Router {
    const VALID: &str = "the descriptors are generated, and tested";
    let reflection = || {
        tonic_reflection::server::Builder::configure()
            .register_encoded_file_descriptor_set(quorate_wire::FILE_DESCRIPTOR_SET)
            .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
    };
    routes
        .add_service(health::service(Arc::clone(port)))
        .add_service(reflection().build_v1().expect(VALID))
        .add_service(reflection().build_v1alpha().expect(VALID))
        .into_axum_router()
        .layer(axum::middleware::from_fn(deadline::enforce))
}

pub struct ClientService {
    pub port: Arc<GrpcPort>,
}

impl ClientService {
    /// Opens a session, and returns the client's end.
    async fn pair(&self, caller: Arc<Caller>) -> io::Result<(UnixStream, Permit)> {
        let take = || self.port.node.slots.for_session();
        let (permit, own_permit) = (take()?, take()?);
        let (own, node) = std::os::unix::net::UnixStream::pair()?;
        own.set_nonblocking(true)?;
        node.set_nonblocking(true)?;
        let stream = Stream::Unix(mio::net::UnixStream::from_std(node));
        let tracing = Tracing::Failures;
        self.port
            .node
            .tell(Inbound::Client { stream, frames: Frames::default(), permit, caller, tracing })
            .await?;
        Ok((UnixStream::from_std(own)?, own_permit))
    }

    /// Serves the single request of a call, within its deadline.
    async fn unary<T>(
        &self,
        request: Request<T>,
        decode: fn(T) -> Result<quorate_api::Request, Malformed>,
    ) -> Result<(TracedReply, Arc<Call>), Status> {
        let node = &self.port.node;
        if !node.shared.admits().await {
            return Err(Status::unavailable(node.shared.why_closed()));
        }
        let call = call(&request)?;
        let deadline = request.extensions().get::<deadline::Deadline>().copied();
        let mut request = decode(request.into_inner())
            .map_err(|malformed| Status::invalid_argument(malformed.to_string()))?;
        if let Some(deadline) = deadline {
            deadline.limit(&mut request, &node.config.cluster.timing);
        }
        Ok((node.call(request, &call).await?, call))
    }
}

#[tonic::async_trait]
impl Store for ClientService {
    type SessionStream = ReceiverStream<Result<ReplyBatch, Status>>;

    async fn session(
        &self,
        request: Request<Streaming<ClientBatch>>,
    ) -> Result<Response<Self::SessionStream>, Status> {
        let closing = self.port.closing.clone();
        // A client counts a node as connected when the session is open.
        let open = closing.run_until_cancelled(self.port.node.shared.opened());
        open.await.ok_or_else(|| Status::unavailable(STOPPING))?;
        let node = |error: io::Error| Status::unavailable(error.to_string());
        let caller = Arc::clone(call(&request)?.caller()?);
        let (own, permit) = self.pair(caller).await.map_err(node)?;
        let (stream, batches) = mpsc::channel(1);
        let replies =
            Batches { stream, budget: self.port.node.bodies.clone(), call: call(&request)? };
        let (read, write) = own.into_split();
        let requests = request.into_inner();
        tokio::spawn(async move {
            let reading = async {
                replies.end(read_requests(requests, write, &replies, closing).await).await;
                Ok(())
            };
            let writing = async {
                let written = write_replies(read, &replies).await;
                replies.end(written.clone()).await;
                written
            };
            // After the writer has failed, the node may never take the next batch.
            let _ = tokio::try_join!(reading, writing);
            drop(permit);
        });
        Ok(Response::new(ReceiverStream::new(batches)))
    }

    async fn call(
        &self,
        request: Request<quorate_wire::Request>,
    ) -> Result<Response<Reply>, Status> {
        let tag = request.get_ref().tag;
        let (mut reply, call) = self.unary(request, quorate_wire::decode_request).await?;
        if let quorate_api::Reply::Read(answer) = &mut reply.reply {
            call.has_body(answer.values.iter().map(|it| it.payload.value.len()).sum());
            let mut values = answer.values.iter_mut().map(|shown| &mut shown.payload.value);
            let bodies = &self.port.node.bodies;
            let kept = values.try_for_each(|it| bodies.keep(it.clone()).map(|kept| *it = kept));
            reply = kept.map_or_else(|it| quorate_api::Reply::Failed(it).into(), |()| reply);
        }
        Ok(Response::new(encode(tag, reply)))
    }

    async fn change_members(
        &self,
        request: Request<MembersChange>,
    ) -> Result<Response<MembersReply>, Status> {
        // Logs the change, which is known only now.
        call(&request)?
            .caller()?
            .check_ask(&quorate_wire::Ask::Members(request.get_ref().clone()))?;
        members::change(&self.port.node, request.into_inner()).await.map(Response::new)
    }

    async fn status(
        &self,
        request: Request<StatusRequest>,
    ) -> Result<Response<StatusReply>, Status> {
        let caller = Arc::clone(call(&request)?.caller()?);
        match self.port.node.report().await {
            Some(report) => Ok(Response::new(caller.redact(self.port.node.status(&report).await))),
            None => Err(Status::unavailable(STOPPING)),
        }
    }
}

/// [`bounds::count`] has put it there.
fn call<T>(request: &Request<T>) -> Result<Arc<Call>, Status> {
    request.extensions().get().cloned().ok_or_else(|| Status::internal("the call is not counted"))
}

/// Hands batches to the node until the stream ends or the node stops.
async fn read_requests(
    mut requests: Streaming<ClientBatch>,
    mut node: OwnedWriteHalf,
    replies: &Batches,
    closing: CancellationToken,
) -> Result<(), Status> {
    while let Some(next) = closing.run_until_cancelled(requests.message()).await
        && let Some(received) = next?
    {
        let mut batch = Batch::new(Kind::Requests);
        let mut refused = Vec::new();
        for request in received.requests {
            let tag = request.tag;
            match quorate_wire::decode_request(request) {
                Ok(request) => batch.push(&(tag, request)),
                Err(malformed) => {
                    let failure = Failure::Invalid(malformed.to_string());
                    let failure = quorate_api::Reply::Failed(failure);
                    refused.push(quorate_wire::encode_reply(tag, failure));
                }
            }
        }
        if !refused.is_empty() {
            replies.send(refused, 0).await?;
        }
        if node.write_all(batch.seal(&received.sent_us)).await.is_err() {
            break;
        }
    }
    Ok(())
}

/// Hands the node's replies to the stream until the session ends, and says why if the node ends it.
async fn write_replies(mut node: OwnedReadHalf, replies: &Batches) -> Result<(), Status> {
    let (mut frames, mut end) = (Frames::default(), Ok(()));
    while let Ok(frame) = receive(&mut node, &mut frames, None).await {
        if frame.kind == Kind::Replies {
            let bytes = frame.body.len();
            replies.send(decode(frame)?, bytes).await?;
        } else if frame.kind == Kind::End {
            end = Err(Status::unavailable(frame.open::<String>().map_err(io::Error::from)?.0));
        }
    }
    end
}

fn decode(frame: Frame) -> io::Result<Vec<Reply>> {
    let (((), mut items), mut replies) = (frame.open()?, Vec::new());
    while items.next_item()? {
        let (tag, reply) = items.tagged()?;
        replies.push(encode(tag, reply?));
    }
    Ok(replies)
}

fn encode(tag: u64, traced: TracedReply) -> Reply {
    let (silence, mut reply) = (traced.silence(), quorate_wire::encode_reply(tag, traced.reply));
    if let Some(quorate_wire::reply::Outcome::Failure(failure)) = &mut reply.outcome {
        name_replicas(failure, silence);
    }
    reply
}

/// Adds [`TracedReply::silence`] to the reason of a failure.
fn name_replicas(failure: &mut quorate_wire::Failure, silence: Option<String>) {
    let Some(silence) = silence else { return };
    let separator = if failure.reason.is_empty() { "" } else { "; " };
    failure.reason = format!("{}{separator}{silence}", failure.reason);
}
