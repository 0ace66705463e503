//! Bounds the connections of HTTP. A new one takes the place of the one that has been idle longest,
//! so that a pool that leaks does not lock out health checks and other clients.

use crate::connection::{Activity, Connection};
use crate::handle::NodeHandle;
use crate::listener::{FOR_CLIENTS, FOR_PEERS, Listener, check_room, move_down, note_refusal};
use axum::extract::connect_info::Connected;
use axum::serve::IncomingStream;
use std::io;
use std::sync::{Arc, Weak};
use tokio::net::TcpStream;

/// Each can hold half a MiB of headers.
const MOST: usize = 2_048;

/// So many are taken even if gRPC has used up the open files of clients.
const LEAST: usize = 4;

/// The connection that a request came by.
#[derive(Clone)]
pub struct Origin(pub Arc<Activity>);

pub struct Connections {
    listener: Listener,
    node: Arc<NodeHandle>,
    open: Vec<Weak<Activity>>,
}

impl Connections {
    pub fn new(listener: Listener, node: Arc<NodeHandle>) -> Connections {
        Connections { listener, node, open: Vec::new() }
    }

    /// Without room for `new`, evicts the connection that has been idle longest.
    async fn make_room(&mut self, mut new: TcpStream) -> io::Result<TcpStream> {
        self.open.retain(|activity| activity.strong_count() > 0);
        let full = match self.open.len() {
            MOST.. => io::Error::other(format!("{MOST} are open over HTTP")),
            _ => match check_room(&new, FOR_CLIENTS) {
                Ok(()) => return Ok(new),
                Err(error) => error,
            },
        };
        if self.open.len() >= LEAST {
            let open = self.open.iter().zip(0..).filter_map(|(it, at)| Some((it.upgrade()?, at)));
            let idlest = open.max_by_key(|(it, _)| it.idle_us());
            let patience_us = self.node.open.patience_us;
            let (idle, at) = idlest.filter(|(it, _)| it.idle_us() > patience_us).ok_or(full)?;
            self.open.swap_remove(at);
            idle.evict();
            // Its task closes it.
            tokio::task::yield_now().await;
            new = move_down(new)?;
        }
        check_room(&new, FOR_PEERS + 5).map(|()| new)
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
            if let Ok(stream) = self.make_room(new).await.inspect_err(note_refusal) {
                let connection = Connection::new(stream, &self.node);
                self.open.push(Arc::downgrade(&connection.activity));
                return (connection, ());
            }
        }
    }

    fn local_addr(&self) -> io::Result<()> {
        Ok(())
    }
}
