//! Bounds the memory of all gRPC calls together. HTTP/2 bounds only that of each connection.

use crate::HTTP2_STREAM_BYTES;
use crate::budget::{Budget, SMALL_BYTES, Share};
use crate::handle::NodeHandle;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use bytes::Bytes;
use http_body_util::{BodyStream, StreamBody};
use quorate_api::Failure;
use std::sync::Arc;
use tokio_stream::StreamExt;
use tonic::Status;

/// A flag and a length of four bytes stand before each message.
const PREFIX_BYTES: usize = 5;

/// Follows the messages of a stream. Its buffer grows to the largest one, and stays so.
#[derive(Default)]
struct Buffer {
    /// Of the present message, with its prefix.
    received: usize,
    length: u32,
    largest: usize,
    share: Option<Share>,
}

impl Buffer {
    fn count(&mut self, mut part: &[u8], budget: &Budget) -> Result<(), Failure> {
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
                self.received = 0;
            }
        }
        self.share = None;
        self.share = budget.take(self.largest)?;
        Ok(())
    }
}

pub fn exhausted(failure: Failure) -> Status {
    Status::resource_exhausted(failure.to_string())
}

/// Counts a call, its requests and its replies for as long as they are in memory.
pub async fn count(
    State(node): State<Arc<NodeHandle>>,
    mut request: Request,
    next: Next,
) -> Response {
    node.begin(&mut request);
    let Ok(call) = node.calls.take(HTTP2_STREAM_BYTES as usize) else {
        return Status::resource_exhausted("too many gRPC calls and sessions are open").into_http();
    };
    let (budget, mut buffer) = (node.bodies.clone(), Buffer::default());
    // Its list of ids takes eight times as much once it is decoded.
    let must_be_small = request.uri().path().ends_with("/ChangeMembers");
    let received = move |part: Bytes| {
        buffer.count(&part, &budget)?;
        match must_be_small && buffer.largest > SMALL_BYTES {
            true => Err(Failure::Invalid(format!("a change may have {SMALL_BYTES} bytes"))),
            false => Ok(part),
        }
    };
    let response = next.run(request.map(|body| each_part(body, received))).await;
    let sent = move |part| {
        let _until_the_end = &call;
        node.bodies.keep(part)
    };
    // An error has its status in the headers, which must end the stream.
    match response.headers().contains_key(Status::GRPC_STATUS) {
        true => response,
        false => response.map(|body| each_part(body, sent)),
    }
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

    #[test]
    fn the_largest_message_counts_wherever_the_stream_is_cut() {
        let message =
            |length: u32| [&[0][..], &length.to_be_bytes(), &vec![9; length as usize]].concat();
        let stream = [0, 300, 0, 7].map(message).concat();
        for size in 1..stream.len() {
            let mut buffer = Buffer::default();
            assert!(stream.chunks(size).all(|it| buffer.count(it, &Budget::default()).is_ok()));
            assert_eq!((buffer.largest, buffer.received), (305, 0), "{size}");
        }
    }
}
