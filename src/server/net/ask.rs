//! Questions and answers outside the driver's loop: a gRPC call to another node, or a single frame.

use crate::budget::Budget;
use hyper_util::rt::TokioIo;
use quorate_security::Connector;
use quorate_wire::frame::{Frame, Frames};
use quorate_wire::store_client::StoreClient;
use quorate_wire::{MembersChange, MembersReply};
use std::io;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt};
use tonic::Status;
use tonic::transport::{Channel, Endpoint};

pub const CONNECT_LIMIT: Duration = Duration::from_secs(1);

pub const QUESTION_LIMIT: Duration = Duration::from_secs(3);

pub async fn ask(
    connector: &Connector,
    address: &str,
    change: MembersChange,
    limit: Duration,
) -> Result<MembersReply, Status> {
    let unreachable = |error| Status::unavailable(chain(&error));
    let channel = channel(connector, address, CONNECT_LIMIT).await.map_err(unreachable)?;
    let mut request = tonic::Request::new(change);
    request.set_timeout(limit);
    Ok(StoreClient::new(channel).change_members(request).await?.into_inner())
}

pub async fn channel(
    connector: &Connector,
    address: &str,
    limit: Duration,
) -> Result<Channel, tonic::transport::Error> {
    let endpoint = Endpoint::from_shared(format!("http://{address}"))?;
    let target = (connector.clone(), address.to_string());
    let dial = tower::service_fn(move |_| {
        let (connector, address) = target.clone();
        async move { connector.connect(address, None, limit).await.map(TokioIo::new) }
    });
    endpoint.connect_with_connector(dial).await
}

/// An error with its causes, in one line.
pub fn chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        let cause_text = cause.to_string();
        if !text.ends_with(&cause_text) {
            text = format!("{text}: {cause_text}");
        }
        source = cause.source();
    }
    text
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
