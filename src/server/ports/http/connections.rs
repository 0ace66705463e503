//! Accepts HTTP connections. Each handshake runs in its own task, so a slow one delays no other.

use crate::budget::Activity;
use crate::net::listener::{Listener, handshake};
use crate::node::handle::NodeHandle;
use crate::ports::connection::Connection;
use axum::extract::connect_info::Connected;
use axum::serve::IncomingStream;
use std::io;
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio::task::JoinSet;

/// The connection that a request came by.
#[derive(Clone)]
pub struct Origin(pub Arc<Activity>);

pub struct Connections {
    listener: Listener,
    node: Arc<NodeHandle>,
    handshakes: JoinSet<Option<Connection>>,
}

impl Connections {
    pub fn new(listener: Listener, node: Arc<NodeHandle>) -> Connections {
        Connections { listener, node, handshakes: JoinSet::new() }
    }

    fn begin(&mut self, tcp: TcpStream) {
        let (node, (permit, activity)) = (Arc::clone(&self.node), self.node.slots.admit());
        self.handshakes.spawn(async move {
            let acceptor = node.security.acceptor().preferring_http1();
            let stream = activity.unless_evicted(handshake(acceptor, tcp)).await?;
            Some(Connection::new(stream.ok()?, permit, activity, &node))
        });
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
            tokio::select! {
                biased;
                Some(ended) = self.handshakes.join_next() => {
                    if let Ok(Some(connection)) = ended {
                        return (connection, ());
                    }
                }
                tcp = self.listener.accept() => {
                    self.begin(tcp);
                    self.node.slots.pace().await;
                }
            }
        }
    }

    fn local_addr(&self) -> io::Result<()> {
        Ok(())
    }
}
