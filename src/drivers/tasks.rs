//! Lets a client library that answers with a future serve as a [`Store`].

use super::health::{Health, Standing};
use crate::Store;
use bytes::Bytes;
use quorate_api::{Failure, Reply, Request};
use quorate_client::{Route, Sink};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Answer, Payload, Shown, Version};
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;
use tokio::time::{timeout, timeout_at};

/// From one question whether a server is back to the next.
const PROBE_PAUSE: Duration = Duration::from_millis(50);
const PROBE_LIMIT: Duration = Duration::from_secs(1);

/// A connection to a server. Clones share it.
pub trait Ask: Clone + Send + Sync + 'static {
    fn ask(&self, request: Request) -> impl Future<Output = Result<Reply, Lost>> + Send;

    /// A final read of one copy of a key, counted from 0.
    fn ask_copy(
        &self,
        request: Request,
        _copy: u8,
    ) -> impl Future<Output = Result<Reply, Lost>> + Send {
        self.ask(request)
    }

    /// Whether a server that was down or silent takes requests again.
    fn is_back(&self) -> impl Future<Output = bool> + Send;
}

/// How a connection has failed a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lost {
    /// It could not be made, so the server has seen nothing.
    Unsent,
    Broken,
}

/// Connections, each server's beside each other. A request is a task of the client's runtime.
pub struct Tasks<A> {
    connections: Vec<A>,
    for_each: usize,
    health: Health,
    /// Of reads, and of writes.
    limits_ms: [u32; 2],
    /// Requests that could choose their server.
    turn: AtomicUsize,
    runtime: Handle,
}

impl<A: Ask> Tasks<A> {
    /// Must be called inside the runtime that is to run the requests. There is one connection or
    /// more, `for_each` server.
    pub fn store(connections: Vec<A>, for_each: usize, limits_ms: [u32; 2]) -> Arc<dyn Store> {
        let (turn, runtime) = (AtomicUsize::new(0), Handle::current());
        let servers = connections.len() / for_each;
        let health = Health::new(servers);
        let tasks = Arc::new(Tasks { connections, for_each, health, limits_ms, turn, runtime });
        for server in (0..servers).filter(|_| servers > 1) {
            tokio::spawn(Arc::clone(&tasks).watch(server));
        }
        Arc::new(tasks)
    }

    /// Asks a server that is avoided whether it is back, so that the load need not try it. Ends
    /// with the runtime.
    async fn watch(self: Arc<Self>, server: usize) {
        loop {
            tokio::time::sleep(PROBE_PAUSE).await;
            if self.health.is_avoided(server, Instant::now())
                && timeout(PROBE_LIMIT, self.connection(server, 0).is_back()).await == Ok(true)
            {
                self.health.heard(server, Instant::now());
            }
        }
    }

    /// A connection to a server, counted from 0.
    fn connection(&self, server: usize, tag: u64) -> &A {
        &self.connections[server * self.for_each + tag as usize % self.for_each]
    }

    /// The reply, and whose it is. A request that could not be sent goes to another server, if its
    /// route allows that. Nothing is sent twice.
    async fn ask(&self, tag: u64, request: Request, route: Route) -> (usize, Reply) {
        let servers = self.connections.len() / self.for_each;
        let (usual, mut others) = match route {
            // Not by the tag: a closed loop would keep each client with one server.
            Route::Replica | Route::NonReplica => (self.turn.fetch_add(1, Relaxed), servers - 1),
            Route::Node(NodeId(node)) => ((node as usize).saturating_sub(1), 0),
            Route::Owner(place) => (place.into(), 0),
        };
        let writes = !request.operation.is_read();
        let limit_ms = request.timeout_ms.unwrap_or(self.limits_ms[usize::from(writes)]);
        let deadline = Instant::now() + Duration::from_millis(limit_ms.into());
        let (mut server, is_free) = (usual % servers, others > 0);
        loop {
            if is_free {
                server = self.health.choose(server, Instant::now());
            }
            self.health.asked(server, Instant::now());
            let connection = self.connection(server, tag);
            let asking = async {
                match route {
                    Route::Owner(copy) => connection.ask_copy(request.clone(), copy).await,
                    _ => connection.ask(request.clone()).await,
                }
            };
            let answer = timeout_at(deadline.into(), asking).await;
            let (standing, failure) = match answer {
                Ok(Ok(reply)) => {
                    self.health.ended(server, Standing::Well, Instant::now());
                    return (server, reply);
                }
                Ok(Err(lost)) => {
                    let maybe_done = writes && lost == Lost::Broken;
                    (Standing::Down, Failure::Disconnected { maybe_done })
                }
                Err(_) => {
                    (Standing::Silent, Failure::TimedOut { acks: 0, needed: 0, maybe_done: writes })
                }
            };
            self.health.ended(server, standing, Instant::now());
            if answer != Ok(Err(Lost::Unsent)) || others == 0 {
                return (server, Reply::Failed(failure));
            }
            others -= 1;
        }
    }
}

impl<A: Ask> Store for Arc<Tasks<A>> {
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        let (tasks, sink) = (Arc::clone(self), Arc::clone(sink));
        self.runtime.spawn(async move {
            let (server, reply) = tasks.ask(tag, request, route).await;
            sink.complete(tag, NodeId(server as u64 + 1), reply);
        });
    }
}

/// What a read found.
pub fn found(value: Option<Bytes>) -> Reply {
    Reply::Read(Answer { values: value.map(shown).into_iter().collect(), context: Bytes::new() })
}

pub fn shown(value: Bytes) -> Shown {
    Shown { payload: Payload { value, ..Payload::default() }, version: Version::default() }
}

pub fn written() -> Reply {
    Reply::Written { context: Bytes::new(), stand_ins: 0 }
}

/// An error of a server, or of the way there: then a write may have been done.
pub fn failed(reason: impl ToString, maybe_done: bool) -> Reply {
    let reason = reason.to_string();
    Reply::Failed(Failure::Refused { acks: 0, needed: 0, reason, maybe_done })
}

pub fn unsupported() -> Reply {
    Reply::Failed(Failure::Invalid("this target does not support the operation".to_string()))
}

#[cfg(test)]
pub(super) mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use parking_lot::Mutex;
    use quorate_api::Operation;
    use tokio::sync::mpsc;

    pub fn write() -> Request {
        let (key, operation) = (Bytes::from_static(b"k"), Operation::Delete);
        Request { key, operation, level: None, context: None, timeout_ms: None, sloppy: None }
    }

    /// None for a success.
    pub fn failure_of(reply: Reply) -> Option<quorate_api::Outcome> {
        match reply {
            Reply::Failed(failure) => Some(failure.outcome()),
            _ => None,
        }
    }

    /// A server, and what is wrong with the way there.
    #[derive(Clone, Default)]
    struct Server(Arc<Mutex<Option<Lost>>>);

    impl Ask for Server {
        async fn ask(&self, _: Request) -> Result<Reply, Lost> {
            self.0.lock().map_or(Ok(written()), Err)
        }

        async fn is_back(&self) -> bool {
            self.0.lock().is_none()
        }
    }

    struct Replies(mpsc::UnboundedSender<(u64, Reply)>);

    impl Sink for Replies {
        fn complete(&self, _: u64, node: NodeId, reply: Reply) {
            self.0.send((node.0, reply)).unwrap();
        }
    }

    #[derive(Clone)]
    struct Mute;

    impl Ask for Mute {
        async fn ask(&self, _: Request) -> Result<Reply, Lost> {
            std::future::pending().await
        }

        async fn is_back(&self) -> bool {
            false
        }
    }

    #[tokio::test]
    async fn a_write_has_the_timeout_of_writes() {
        let (sender, mut replies) = mpsc::unbounded_channel();
        let sink: Arc<dyn Sink> = Arc::new(Replies(sender));
        let store = Tasks::store(vec![Mute], 1, [10_000, 1]);
        store.submit(0, Request { operation: Operation::Get, ..write() }, Route::Replica, &sink);
        tokio::time::sleep(Duration::from_millis(5)).await;
        store.submit(1, write(), Route::Replica, &sink);
        let unknown = Failure::TimedOut { acks: 0, needed: 0, maybe_done: true };
        assert_eq!(replies.recv().await.unwrap().1, Reply::Failed(unknown));
    }

    #[tokio::test]
    async fn a_single_client_asks_all_servers_in_turn() {
        let (sender, mut replies) = mpsc::unbounded_channel();
        let sink: Arc<dyn Sink> = Arc::new(Replies(sender));
        let store = Tasks::store(vec![Server::default(); 3], 1, [60_000; 2]);
        for server in [1, 2, 3, 1] {
            store.submit(0, write(), Route::Replica, &sink);
            assert_eq!(replies.recv().await.unwrap().0, server);
        }
    }

    #[tokio::test]
    async fn a_dead_server_is_avoided_until_it_is_back() {
        let servers = [Server::default(), Server::default(), Server::default()];
        let store = Tasks::store(servers.to_vec(), 1, [60_000; 2]);
        let (sender, mut replies) = mpsc::unbounded_channel();
        let sink: Arc<dyn Sink> = Arc::new(Replies(sender));
        let mut ask = async |tag, route| {
            store.submit(tag, write(), route, &sink);
            replies.recv().await.unwrap()
        };
        let down = |maybe_done| Reply::Failed(Failure::Disconnected { maybe_done });
        *servers[0].0.lock() = Some(Lost::Unsent);
        *servers[1].0.lock() = Some(Lost::Broken);
        assert_eq!(ask(1, Route::Replica).await, (2, down(true)));
        for tag in 0..6 {
            assert_eq!(ask(tag, Route::Replica).await, (3, written()));
        }
        assert_eq!(ask(0, Route::Node(NodeId(1))).await, (1, down(false)));
        *servers[0].0.lock() = None;
        while ask(0, Route::Replica).await.0 != 1 {
            tokio::time::sleep(PROBE_PAUSE).await;
        }
    }
}
