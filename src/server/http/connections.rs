//! Bounds the connections of HTTP. A new one takes the place of the one that has been idle longest,
//! so that a pool that leaks does not lock out health checks and other clients.

use crate::connection::{Activity, Connection};
use crate::handle::NodeHandle;
use crate::listener::{Listener, Permit, Quota, note_refusal};
use axum::extract::connect_info::Connected;
use axum::serve::IncomingStream;
use std::io;
use std::sync::{Arc, Weak};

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

    /// Without room, evicts the connection that has been idle longest.
    async fn make_room(&mut self) -> io::Result<Permit> {
        loop {
            self.open.retain(|activity| activity.strong_count() > 0);
            let full = match self.node.quotas.take(Quota::Http) {
                Err(full) => full,
                permit => return permit,
            };
            let open = self.open.iter().zip(0..).filter_map(|(it, at)| Some((it.upgrade()?, at)));
            let idlest = open.max_by_key(|(it, _)| it.idle_us());
            let patience_us = self.node.open.patience_us;
            let (idle, at) = idlest.filter(|(it, _)| it.idle_us() > patience_us).ok_or(full)?;
            self.open.swap_remove(at);
            idle.evict();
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
                self.open.push(Arc::downgrade(&connection.activity));
                return (connection, ());
            }
        }
    }

    fn local_addr(&self) -> io::Result<()> {
        Ok(())
    }
}
