//! Bounds the memory of all gRPC calls together. HTTP/2 bounds only that of each connection.

use crate::access::rules;
use crate::budget::calls::Call;
use crate::budget::{Activity, HTTP2_STREAM_BYTES, SMALL_BYTES, tie, tie_header};
use crate::node::handle::NodeHandle;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use bytes::Bytes;
use http_body_util::{BodyStream, StreamBody};
use quorate_api::Failure;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use tokio::sync::Mutex;
use tokio_stream::{Stream, StreamExt};
use tonic::Status;

/// A flag and a length of four bytes stand before each message.
const PREFIX_BYTES: usize = 5;

/// What a stream may have decoded between two turns. Two bytes can be a request.
const TURN_BYTES: usize = 512;

/// Follows the messages of a stream. Its buffer grows to the largest one, and stays so.
#[derive(Default)]
struct Buffer {
    /// Of the present message, with its prefix.
    received: usize,
    length: u32,
    largest: usize,
}

impl Buffer {
    /// Returns the size of the messages that end in this part.
    fn follow(&mut self, mut part: &[u8]) -> usize {
        let mut ended = 0;
        while let Some(byte) = part.first() {
            let mut taken = 1;
            if self.received < PREFIX_BYTES {
                self.length = self.length << 8 | u32::from(*byte);
            } else {
                taken = part.len().min(PREFIX_BYTES + self.length as usize - self.received);
            }
            (self.received, part) = (self.received + taken, &part[taken..]);
            self.largest = self.largest.max(self.received);
            if self.received == PREFIX_BYTES + self.length as usize {
                ended += std::mem::take(&mut self.received);
            }
        }
        ended
    }
}

pub fn exhausted(failure: Failure) -> Status {
    Status::resource_exhausted(failure.to_string())
}

/// Authorizes a call, and counts its requests and replies for as long as they are in memory.
pub async fn count(
    State(node): State<Arc<NodeHandle>>,
    mut request: Request,
    next: Next,
) -> Response {
    let connection = request.extensions().get::<Arc<Activity>>().cloned();
    let rule = rules::of_rpc(request.uri().path());
    let Ok((call, room)) = node.begin(connection, rule, HTTP2_STREAM_BYTES as usize) else {
        return Status::resource_exhausted("too many gRPC calls and sessions are open").into_http();
    };
    let access = node.authorize(&call, rule, &request);
    request.extensions_mut().insert(Arc::clone(&call));
    let request = request.map(|body| note_backlog(body, Arc::clone(&call)));
    let is_session = request.uri().path().ends_with("/Session");
    let (budget, mut buffer, mut share) = (node.bodies.clone(), Buffer::default(), None);
    // Its list of ids takes eight times as much once it is decoded.
    let must_be_small = request.uri().path().ends_with("/ChangeMembers");
    let received = move |part: Bytes| {
        if buffer.follow(&part) > 0 && is_session {
            call.waits_for_the_client();
        }
        call.has_body(buffer.largest);
        drop(share.take());
        share = budget.take(buffer.largest)?;
        match must_be_small && buffer.largest > SMALL_BYTES {
            true => Err(Failure::Invalid(format!("a change may have {SMALL_BYTES} bytes"))),
            false => Ok(part),
        }
    };
    let turns = if is_session { &node.large_batches } else { &node.large_messages };
    let request = request.map(|body| in_turns(each_part(body, received), turns.clone()));
    let mut response = match access {
        Ok(()) => next.run(request).await,
        Err(denied) => Status::from(denied).into_http(),
    };
    // A part outlives its stream while the client does not read it.
    let room = Arc::new(room);
    tie_header(Arc::clone(&room), response.headers_mut().get_mut(Status::GRPC_MESSAGE));
    let sent = move |part| Ok(tie(Some(Arc::clone(&room)), node.bodies.keep(part)?));
    // An error has its status in the headers, which must end the stream.
    match response.headers().contains_key(Status::GRPC_STATUS) {
        true => response,
        false => response.map(|body| each_part(body, sent)),
    }
}

/// Lets a call say since when frames may have waited for it.
fn note_backlog(body: Body, call: Arc<Call>) -> Body {
    // What it has read since it said so. None: it has read all.
    let (mut frames, mut read) = (BodyStream::new(body), Some(0));
    call.set_behind(true);
    Body::new(StreamBody::new(futures_util::stream::poll_fn(move |context| {
        let polled = Pin::new(&mut frames).poll_next(context);
        let part = if let Poll::Ready(Some(Ok(frame))) = &polled { frame.data_ref() } else { None };
        // No more than a window can have waited.
        read = read.zip(part).map(|(read, part)| read + part.len());
        if read.is_none_or(|read| read >= HTTP2_STREAM_BYTES as usize) {
            read = part.map(|_| 0);
            call.set_behind(read.is_some());
        }
        polled
    })))
}

/// A message is decoded as soon as its last part is read. So that part waits for its turn, and
/// all other work of the node passes between two turns.
fn in_turns(body: Body, turns: Arc<Mutex<()>>) -> Body {
    let (mut buffer, mut bytes) = (Buffer::default(), 0);
    Body::new(StreamBody::new(BodyStream::new(body).then(move |frame| {
        let part = frame.as_ref().ok().and_then(|it| it.data_ref());
        bytes += part.map_or(0, |it| buffer.follow(it));
        let turns = (bytes >= TURN_BYTES).then(|| turns.clone());
        bytes %= TURN_BYTES;
        async move {
            if let Some(turns) = turns {
                let _turn = turns.lock().await;
                tokio::task::yield_now().await;
            }
            frame
        }
    })))
}

fn each_part(
    body: Body,
    mut count: impl FnMut(Bytes) -> Result<Bytes, Failure> + Send + 'static,
) -> Body {
    Body::new(StreamBody::new(BodyStream::new(body).map(move |frame| {
        let mut frame = frame.map_err(|error| Status::from_error(error.into()))?;
        if let Some(part) = frame.data_mut() {
            *part = count(std::mem::take(part)).map_err(exhausted)?;
        }
        Ok::<_, Status>(frame)
    })))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(length: u32) -> Vec<u8> {
        [&[0][..], &length.to_be_bytes(), &vec![9; length as usize]].concat()
    }

    #[test]
    fn the_largest_message_counts_wherever_the_stream_is_cut() {
        let stream = [0, 300, 0, 7].map(message).concat();
        for size in 1..stream.len() {
            let mut buffer = Buffer::default();
            assert_eq!(stream.chunks(size).map(|it| buffer.follow(it)).sum::<usize>(), 327);
            assert_eq!((buffer.largest, buffer.received), (305, 0), "{size}");
        }
    }

    #[tokio::test]
    async fn small_messages_pass_between_large_ones_that_end_together() {
        let (turns, (ended, mut order)) = (Arc::default(), tokio::sync::mpsc::unbounded_channel());
        for length in [1_000, 1_000, 1_000, 9] {
            let (body, ended) =
                (in_turns(message(length).into(), Arc::clone(&turns)), ended.clone());
            tokio::spawn(async move {
                // As if it came by the socket a moment later.
                if length == 9 {
                    tokio::task::yield_now().await;
                }
                axum::body::to_bytes(body, usize::MAX).await.map(|_| ended.send(length))
            });
        }
        assert!([order.recv().await, order.recv().await].contains(&Some(9)));
    }
}
