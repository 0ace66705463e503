//! Accepts Redis connections, and hands them to the driver after their TLS handshake.

use super::host::{Newcomer, session};
use crate::budget::{Activity, Permit};
use crate::inbox::Inbound;
use crate::net::listener::{Listener, handshake};
use crate::net::socket::Stream;
use crate::node::handle::NodeHandle;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

/// How long a client may accept no replies. Many read none until a long pipeline is sent.
const UNREAD: Duration = Duration::from_secs(300);

async fn listen(mut listener: Listener, node: Arc<NodeHandle>, closing: CancellationToken) {
    closing.run_until_cancelled(node.shared.admits()).await;
    while let Some(tcp) = closing.run_until_cancelled(listener.accept()).await {
        let (permit, activity) = node.slots.admit();
        let admitting = admit(Arc::clone(&node), tcp, permit, activity);
        tokio::spawn(closing.clone().run_until_cancelled_owned(admitting));
        node.slots.pace().await;
    }
}

async fn admit(
    node: Arc<NodeHandle>,
    tcp: TcpStream,
    permit: Permit,
    activity: Arc<Activity>,
) -> Option<()> {
    let set = quorate_platform::set_unacknowledged_timeout(&socket2::SockRef::from(&tcp), UNREAD);
    set.unwrap_or_else(|error| tracing::debug!("options of a socket: {error}"));
    let opening = handshake(node.security.acceptor(), tcp);
    let stream = activity.unless_evicted(opening).await?.ok()?;
    let (_watched, settled_or_closed) = oneshot::channel();
    let newcomer = Newcomer { permit, activity: Arc::clone(&activity), _watched };
    let session = session(Arc::clone(&node), &stream, newcomer);
    let stream = Stream::adopt(stream).ok()?;
    node.inbox.send(Inbound::Redis { stream, session: Box::new(session) }).await.ok()?;
    if activity.unless_evicted(settled_or_closed).await.is_none() {
        node.inbox.send(Inbound::RedisEvicted(activity.serial)).await.ok()?;
    }
    Some(())
}

pub fn serve(listener: Option<Listener>, node: &Arc<NodeHandle>, closing: &CancellationToken) {
    if let Some(listener) = listener {
        tokio::spawn(listen(listener, Arc::clone(node), closing.clone()));
    }
}
