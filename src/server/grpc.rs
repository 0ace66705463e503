//! The gRPC service for clients in every language: sessions with batches, and single calls.
//!
//! ```text
//!   ClientBatch ─► decode ─► frames ─┐ a pair of sockets
//!   ReplyBatch  ◄─ encode ◄─ frames ─┴─► a session like any other
//! ```
//!
//! So the node knows one kind of session, and gRPC costs only those who use it.

use super::grpc_port::{GrpcPort, receive};
use super::handle::{STARTING, STOPPING};
use super::inbox::Inbound;
use super::listener::{FOR_CLIENTS, check_room};
use super::socket::Stream;
use super::{BATCH_REQUESTS, join};
use quorate_api::Failure;
use quorate_wire::frame::{Batch, Frames, Kind};
use quorate_wire::store_server::Store;
use quorate_wire::{
    ClientBatch, MembersChange, MembersReply, Reply, ReplyBatch, StatusReply, StatusRequest,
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

type Batches = mpsc::Sender<Result<ReplyBatch, Status>>;

pub struct ClientService {
    pub port: Arc<GrpcPort>,
}

impl ClientService {
    /// Opens a session, and returns the client's end.
    async fn pair(&self) -> io::Result<UnixStream> {
        let (own, node) = std::os::unix::net::UnixStream::pair()?;
        check_room(&node, FOR_CLIENTS)?;
        own.set_nonblocking(true)?;
        node.set_nonblocking(true)?;
        let stream = Stream::Unix(mio::net::UnixStream::from_std(node));
        self.port.tell(Inbound::Client { stream, frames: Frames::default() }).await?;
        UnixStream::from_std(own)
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
        let own = self.pair().await.map_err(node)?;
        let (replies, batches) = mpsc::channel(1);
        let (read, write) = own.into_split();
        tokio::spawn(read_requests(request.into_inner(), write, replies.clone(), closing));
        tokio::spawn(write_replies(read, replies));
        Ok(Response::new(ReceiverStream::new(batches)))
    }

    async fn call(
        &self,
        request: Request<quorate_wire::Request>,
    ) -> Result<Response<Reply>, Status> {
        if !self.port.node.shared.is_open() {
            return Err(Status::unavailable(STARTING));
        }
        let request = request.into_inner();
        let tag = request.tag;
        let decoded = quorate_wire::decode_request(request)
            .map_err(|malformed| Status::invalid_argument(malformed.to_string()))?;
        let mut reply = self.port.node.call(decoded).await;
        if let quorate_api::Reply::Read(answer) = &mut reply {
            let mut values = answer.values.iter_mut().map(|shown| &mut shown.payload.value);
            let bodies = &self.port.node.bodies;
            let kept = values.try_for_each(|it| bodies.keep(it.clone()).map(|kept| *it = kept));
            reply = kept.map_or_else(quorate_api::Reply::Failed, |()| reply);
        }
        Ok(Response::new(quorate_wire::encode_reply(tag, reply)))
    }

    async fn change_members(
        &self,
        request: Request<MembersChange>,
    ) -> Result<Response<MembersReply>, Status> {
        join::change(&self.port.node, request.into_inner()).await.map(Response::new)
    }

    async fn status(&self, _: Request<StatusRequest>) -> Result<Response<StatusReply>, Status> {
        match self.port.node.report().await {
            Some(report) => Ok(Response::new(self.port.node.status(&report))),
            None => Err(Status::unavailable(STOPPING)),
        }
    }
}

/// Hands batches to the node until the stream ends or the node stops.
async fn read_requests(
    mut requests: Streaming<ClientBatch>,
    mut node: OwnedWriteHalf,
    replies: Batches,
    closing: CancellationToken,
) {
    let mut batch = Batch::default();
    let bounded = |batch: ClientBatch| match batch.requests.len() as u64 {
        ..=BATCH_REQUESTS => Ok(batch),
        more => {
            Err(Status::invalid_argument(format!("{more} requests; allowed: {BATCH_REQUESTS}")))
        }
    };
    while let Some(next) = closing.run_until_cancelled(requests.message()).await {
        let received = match next.and_then(|batch| batch.map(bounded).transpose()) {
            Ok(Some(received)) => received,
            Ok(None) => return,
            Err(status) => return drop(replies.send(Err(status)).await),
        };
        batch.begin(Kind::Requests);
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
        // Whoever does not listen any more is noticed by the other task.
        if !refused.is_empty() {
            let _ = replies.send(Ok(ReplyBatch { replies: refused })).await;
        }
        if node.write_all(batch.seal(&received.sent_us)).await.is_err() {
            return;
        }
    }
}

/// Hands the node's replies to the stream until the session ends.
async fn write_replies(mut node: OwnedReadHalf, replies: Batches) -> io::Result<()> {
    let mut frames = Frames::default();
    loop {
        let frame = receive(&mut node, &mut frames, None).await?;
        if frame.kind != Kind::Replies {
            continue;
        }
        let ((), mut items) = frame.open()?;
        let mut batch = ReplyBatch::default();
        while items.next_item()? {
            let (tag, reply) = items.tagged()?;
            batch.replies.push(quorate_wire::encode_reply(tag, reply?));
        }
        replies.send(Ok(batch)).await.map_err(io::Error::other)?;
    }
}
