//! The driver's inbox, for everything that does not come through its sockets. What the readers
//! have found waits apart: a backlog of reads would otherwise leave no place for calls.

mod report;

pub use report::{DriverStats, Kind, Report};

use crate::access::Caller;
use crate::budget::Permit;
use crate::net::socket::Stream;
use bytes::Bytes;
use mio::{Poll, Token, Waker};
use quorate_api::keyspace::Keyspace;
use quorate_api::order::Order;
use quorate_api::trace::{Trace, Tracing};
use quorate_api::{Reply, Request};
use quorate_protocol::founding::{Answer, Wait};
use quorate_protocol::topology::TopologyChange;
use quorate_protocol::{Input, Ticket};
use quorate_strategies::NodeId;
use quorate_wire::TracedReply;
use quorate_wire::frame::{Frame, Frames};
use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::{Relaxed, SeqCst};
use std::sync::atomic::{AtomicBool, fence};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};

/// Items that may wait for the driver.
const CAPACITY: usize = 1024;
const READS: usize = 256;

/// How long a stopping node waits for the requests that it has taken.
pub const DRAIN: Duration = Duration::from_secs(5);

pub enum Inbound {
    /// A client has connected. `frames`: what has been received already.
    Client {
        permit: Permit,
        caller: Arc<Caller>,
        stream: Stream,
        frames: Frames,
        tracing: Tracing,
    },
    /// A Redis client has connected.
    Redis {
        stream: Stream,
        session: Box<quorate_redis::Session>,
    },
    /// The Redis connection with this serial number has lost its slot.
    RedisEvicted(u64),
    /// A worker has ended the program of a Redis command that needs no round.
    RedisWorked(quorate_redis::Ticket),
    /// A worker has ended the programs for which a round is held.
    Prepared(quorate_api::RequestId),
    /// So many sessions must end: the engine needs their file descriptors.
    Shed(usize),
    /// A peer has connected, to send messages.
    Peer {
        /// The node that its certificate names.
        certified: Option<NodeId>,
        stream: Stream,
        frames: Frames,
        /// The first frame, which says that it is a peer.
        first: Frame,
    },
    /// This node has connected to a peer.
    Connected(Connected),
    /// A single request, from HTTP or a unary gRPC call.
    Call {
        request: Request,
        /// When its head was read, on the monotonic clock.
        begun_us: u64,
        reply: oneshot::Sender<TracedReply>,
    },
    Loaded {
        ticket: Ticket,
        result: Result<Option<Bytes>, String>,
        /// Without its wait for a reader.
        took_us: u64,
    },
    Scanned {
        ticket: Ticket,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    },
    /// The engine has committed these saves, all at once.
    Saved {
        tickets: Vec<Ticket>,
        result: Result<(), String>,
    },
    /// Members join or leave.
    Change {
        change: TopologyChange,
        /// The replication factor changes with them.
        factor: Option<quorate_api::factor::Factor>,
        reply: oneshot::Sender<Reply>,
    },
    CreateKeyspace {
        keyspace: Box<Keyspace>,
        reply: oneshot::Sender<Reply>,
    },
    Order {
        order: Box<Order>,
        reply: oneshot::Sender<Reply>,
    },
    Placed(Box<quorate_protocol::Placed>),
    Block(quorate_protocol::BlockResult),
    LoaderFree,
    Search(Sighting),
    /// Goes to the node as it is.
    Input(Input),
    Status(oneshot::Sender<Box<Report>>),
    SlowLog(oneshot::Sender<Vec<Trace>>),
    /// Tell clients to go to other nodes.
    Stopping,
    /// Take no more requests of clients, and answer when every one has its reply.
    Drain(oneshot::Sender<()>),
    /// Close all connections.
    End,
}

/// A connection to a peer, on its way to the driver.
pub struct Connected {
    pub to: NodeId,
    pub stream: Stream,
    /// Told why the connection was lost.
    pub lost: oneshot::Sender<String>,
}

/// What the driver is told while it looks for its cluster.
pub enum Sighting {
    /// Time has passed. The reply has the addresses to ask, and is dropped after the search.
    Poll(oneshot::Sender<BTreeSet<String>>),
    Answer(String, Answer),
    /// The reply says whether this order has founded the cluster.
    Order(oneshot::Sender<Result<bool, Wait>>),
}

/// Wakes the driver while it sleeps.
struct Bell {
    sleeps: AtomicBool,
    /// The I/O threads have notices.
    is_nudged: AtomicBool,
    waker: Waker,
}

/// The driver is gone.
#[derive(Debug)]
pub struct Gone;

#[derive(Clone)]
pub struct Sender {
    queue: mpsc::Sender<Inbound>,
    reads: mpsc::Sender<Inbound>,
    bell: Arc<Bell>,
}

impl Sender {
    pub fn for_readers(&self) -> Sender {
        Sender { queue: self.reads.clone(), ..self.clone() }
    }

    pub async fn send(&self, inbound: Inbound) -> Result<(), Gone> {
        self.queue.send(inbound).await.map(|()| self.bell.ring()).map_err(|_| Gone)
    }

    /// False if too much waits already.
    pub fn try_send(&self, inbound: Inbound) -> Result<bool, Gone> {
        match self.queue.try_send(inbound) {
            Ok(()) => self.bell.ring(),
            Err(mpsc::error::TrySendError::Full(_)) => return Ok(false),
            Err(mpsc::error::TrySendError::Closed(_)) => return Err(Gone),
        }
        Ok(true)
    }

    /// A function that wakes the driver without an item, so it never waits for room.
    pub fn nudge(&self) -> impl Fn() + Clone + Send + use<> {
        let bell = Arc::clone(&self.bell);
        move || {
            bell.is_nudged.store(true, SeqCst);
            bell.ring();
        }
    }

    /// For threads without a runtime.
    pub fn blocking_send(&self, inbound: Inbound) -> Result<(), Gone> {
        self.queue.blocking_send(inbound).map(|()| self.bell.ring()).map_err(|_| Gone)
    }
}

impl Bell {
    /// The fences order this with [`Receiver::sleep`]: either the driver sees the new item, or this
    /// sees that it sleeps.
    fn ring(&self) {
        fence(SeqCst);
        if self.sleeps.load(Relaxed)
            && self.sleeps.swap(false, Relaxed)
            && let Err(error) = self.waker.wake()
        {
            tracing::error!("cannot wake the driver: {error}");
        }
    }
}

pub struct Receiver {
    /// They take turns.
    queues: [mpsc::Receiver<Inbound>; 2],
    bell: Arc<Bell>,
}

impl Receiver {
    pub fn try_recv(&mut self) -> Result<Inbound, mpsc::error::TryRecvError> {
        self.queues.reverse();
        self.queues[0].try_recv().or_else(|_| self.queues[1].try_recv())
    }

    /// From now on the driver is woken for each item. False: there is one already.
    pub fn sleep(&self) -> bool {
        self.bell.sleeps.store(true, Relaxed);
        fence(SeqCst);
        self.queues.iter().all(mpsc::Receiver::is_empty) && !self.bell.is_nudged.load(Relaxed)
    }

    /// The driver looks by itself again. Returns whether it was nudged.
    pub fn wake(&self) -> bool {
        self.bell.sleeps.store(false, Relaxed);
        self.bell.is_nudged.load(Relaxed) && self.bell.is_nudged.swap(false, SeqCst)
    }
}

/// The inbox of a driver, and what the driver waits for.
pub fn channel() -> io::Result<(Poll, Sender, Receiver)> {
    let (poll, (sender, receiver)) = (Poll::new()?, mpsc::channel(CAPACITY));
    let (sleeps, waker) = (AtomicBool::new(false), Waker::new(poll.registry(), Token(0))?);
    let bell = Arc::new(Bell { sleeps, is_nudged: AtomicBool::new(false), waker });
    let (reads, read) = mpsc::channel(READS);
    let sender = Sender { queue: sender, reads, bell: Arc::clone(&bell) };
    Ok((poll, sender, Receiver { queues: [receiver, read], bell }))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_backlog_of_reads_neither_refuses_a_call_nor_delays_it() {
        let (_poll, sender, mut inbox) = channel().unwrap();
        let readers = sender.for_readers();
        let loaded = || Inbound::Loaded { ticket: 1, result: Ok(None), took_us: 0 };
        while readers.try_send(loaded()).unwrap() {}
        assert!(!inbox.sleep() && sender.try_send(Inbound::End).unwrap());
        assert!((0..2).any(|_| matches!(inbox.try_recv(), Ok(Inbound::End))));
    }
}
