//! Forwards a client's question to a member that the client cannot reach.

use crate::net::ask::receive;
use crate::node::handle::{NodeHandle, STOPPING};
use quorate_api::cluster::Hello;
use quorate_strategies::NodeId;
use quorate_wire::frame::{Frames, Kind};
use quorate_wire::{Ask, Question, Told};
use std::io;
use std::time::Duration;

const CONNECT_LIMIT: Duration = Duration::from_secs(1);
const STATUS_LIMIT: Duration = Duration::from_secs(2);
const ORDER_LIMIT: Duration = Duration::from_secs(60);
/// Every member reads all its keys.
const CREATION_LIMIT: Duration = Duration::from_secs(3_600);

/// The answer of the member at `address`. None: the question is for this node.
///
/// It is sent with this node's credentials, so the caller's rights must have been checked.
pub async fn ask(node: &NodeHandle, question: Question) -> io::Result<Option<(Told, Hello)>> {
    let Hello { forward_to: address, tracing, .. } = question.hello;
    let Some(address) = address else { return Ok(None) };
    let members = node.report().await.ok_or_else(|| io::Error::other(STOPPING))?.node.members;
    let member = members.into_iter().find(|member| member.grpc == address);
    let id = member.ok_or_else(|| io::Error::other("no member has this address"))?.id;
    if id == node.shared.id() {
        return Ok(None);
    }
    let mut hello = Hello::new(None);
    hello.tracing = tracing;
    exchange(node, (id, &address), Question { hello, ..question }).await.map(Some)
}

/// Asks another member with this node's credentials.
pub async fn exchange(
    node: &NodeHandle,
    (id, address): (NodeId, &str),
    question: Question,
) -> io::Result<(Told, Hello)> {
    let limit = match question.ask {
        Ask::Status => STATUS_LIMIT,
        Ask::CreateKeyspace(_) | Ask::Order(_) => CREATION_LIMIT,
        _ => ORDER_LIMIT,
    };
    let exchange = async {
        let mut stream =
            node.security.connector().connect(address, Some(id), CONNECT_LIMIT).await?;
        stream.send(&question.encode()).await?;
        receive(&mut stream, &mut Frames::default(), None).await
    };
    let frame = tokio::time::timeout(limit, exchange).await??;
    match frame.kind {
        Kind::End => Err(io::Error::other(frame.open::<String>()?.0)),
        _ => Ok(frame.open::<(Told, Hello)>()?.0),
    }
}
