//! Bounds the connections of HTTP. A new one takes the place of the one that has been idle longest,
//! so that a pool that leaks does not lock out health checks and other clients.

use crate::connection::{Activity, Connection};
use crate::handle::NodeHandle;
use crate::listener::{Listener, Permit, Quota, note_refusal};
use axum::extract::connect_info::Connected;
use axum::serve::IncomingStream;
use std::io;
use std::sync::Arc;

/// The connection that a request came by.
#[derive(Clone)]
pub struct Origin(pub Arc<Activity>);

pub struct Connections {
    listener: Listener,
    node: Arc<NodeHandle>,
}

impl Connections {
    pub fn new(listener: Listener, node: Arc<NodeHandle>) -> Connections {
        Connections { listener, node }
    }

    /// Without room, evicts the connection that has been idle longest.
    async fn make_room(&self) -> io::Result<Permit> {
        loop {
            let NodeHandle { quotas, open, .. } = &*self.node;
            let permit = quotas.take(Quota::Http);
            if permit.is_ok() || !quotas.evict(Quota::Http, open.patience_us) {
                return permit;
            }
            // Its task closes it.
            tokio::task::yield_now().await;
        }
    }
}

impl Connected<IncomingStream<'_, Connections>> for Origin {
    fn connect_info(stream: IncomingStream<'_, Connections>) -> Origin {
        Origin(Arc::clone(&stream.io().activity))
    }
}

impl axum::serve::Listener for Connections {
    type Io = Connection;
    type Addr = ();

    async fn accept(&mut self) -> (Connection, ()) {
        loop {
            let new = self.listener.accept().await;
            if let Ok(permit) = self.make_room().await.inspect_err(note_refusal) {
                let connection = Connection::new(new, permit, &self.node);
                self.node.quotas.may_evict(Quota::Http, &connection.activity);
                return (connection, ());
            }
        }
    }

    fn local_addr(&self) -> io::Result<()> {
        Ok(())
    }
}
