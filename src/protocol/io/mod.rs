//! The time of a step, its effects, and what a node reports of itself.

pub(crate) mod branch;
pub(crate) mod delays;
pub(crate) mod status;
pub(crate) mod tickets;

use crate::Branch;
use crate::cluster::topology::ClusterState;
use bytes::Bytes;
use quorate_api::{Message, Reply};
use quorate_strategies::NodeId;

/// The current time. The shell passes it with every input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Now {
    /// The monotonic clock, in microseconds. It is used for deadlines and failure detectors.
    pub mono_us: u64,
    /// The wall clock, in microseconds since 1970. It is used for versions and expiry.
    pub wall_us: u64,
}

/// Identifies a client's request. The shell chooses the number, and gets it back with the reply.
pub type ClientTag = u64;

/// Identifies a read or a write of the storage. The shell returns the ticket with the result.
pub type Ticket = u64;

/// An action that the shell must carry out for the node.
#[derive(Clone, Debug)]
pub enum Effect {
    /// Send a message to a peer. It may be lost.
    Send {
        to: NodeId,
        message: Message,
    },
    /// Read the record of a key.
    Load {
        ticket: Ticket,
        key: Bytes,
        /// Nobody waits for it after this time of the monotonic clock.
        expires_us: u64,
    },
    /// Read the first entries between two keys, without the entries of these keys. Stop after
    /// `limit` entries, or when they have `bytes` bytes.
    Scan {
        ticket: Ticket,
        after: Bytes,
        until: Bytes,
        limit: usize,
        bytes: usize,
    },
    /// Write the record of a key, and return the result when it is durable. Saves must be applied
    /// in their order.
    Save {
        ticket: Ticket,
        key: Bytes,
        record: Bytes,
        /// For [`Effect::Expire`], in seconds since 1970. 0: never.
        expires_s: u64,
    },
    /// All that was saved with an expiry up to this time is replaced or removed, so the engine may
    /// drop it.
    Expire {
        up_to_s: u64,
    },
    /// Remove a key. It is ordered and answered like a save.
    Remove {
        ticket: Ticket,
        key: Bytes,
    },
    Reply {
        tag: ClientTag,
        reply: Reply,
    },
    /// Call `step` with this timer at this time of the monotonic clock. It replaces an earlier
    /// timer of the same kind.
    Timer {
        at_us: u64,
        timer: Timer,
    },
    /// This node has switched to another epoch, or learnt an agreement. Save this state and
    /// [`crate::Node::agreement`] for its next start, and connect to these members.
    Topology(ClusterState),
    /// Report an event, for logs and metrics.
    Event(Event),
}

impl Effect {
    /// Whether it hands on what was read. That may be done before earlier effects.
    pub fn answers_read(&self) -> bool {
        matches!(
            self,
            Effect::Send { message: Message::Found { .. }, .. }
                | Effect::Reply { reply: Reply::Read(_) | Reply::Sum(_), .. }
        )
    }

    /// Saves something of the node's own state. Nobody waits for it.
    pub(crate) fn note(key: Bytes, record: Bytes) -> Effect {
        Effect::Save { ticket: 0, key, record, expires_s: 0 }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Check which requests have reached their deadline, or need further replicas.
    Sweep,
    /// Send heartbeats.
    Heartbeat,
    /// Exchange the states of members with one peer, or wake the failure detector.
    Gossip,
    /// Ask the failure detectors which peers are up.
    Judge,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    PeerUp {
        peer: NodeId,
    },
    /// A peer that was down is heard again, but has not said yet whether it hears this node.
    PeerHeard {
        peer: NodeId,
    },
    PeerSuspect {
        peer: NodeId,
        score: f64,
    },
    PeerDown {
        peer: NodeId,
    },
    /// The peer has been down for `failed_after_ms`, and the other members agree.
    PeerFailed {
        peer: NodeId,
    },
    /// Heartbeats of the peer arrive, but the peer says that it receives none from this node.
    PeerDeaf {
        peer: NodeId,
    },
    /// The peer's clock is more than `max_clock_drift_ms` ahead of this node's clock. Its batches
    /// are dropped until the clocks agree again.
    ClockDrift {
        peer: NodeId,
        ahead_ms: u64,
    },
    /// The process of this node was paused. It waits for new heartbeats before it decides which
    /// peers are down.
    Paused {
        late_ms: u64,
    },
    /// The nodes have agreed on another topology.
    TopologyChanged {
        epoch: u64,
    },
    /// A rare branch of the code was taken. This needs no reaction.
    Reached(Branch),
    /// This node has received all data that it owns from the other owners: its disk was empty, or
    /// it has gained ranges.
    Bootstrapped,
    /// A peer knows of a commit that its disk lacks, so it reads its data again.
    OutdatedDisk,
    /// It cannot finish that, because the copies of a key are together too large for one record.
    TooLarge {
        key: Bytes,
    },
    /// A peer knows a later incarnation of this node. Either the disk was restored from a backup,
    /// or two nodes have the same id.
    NewerSelfSeen {
        incarnation: u64,
    },
}

/// The free space of a disk, against `limits.disk_reserve_mib`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Space {
    #[default]
    Enough,
    /// Less than the reserve. The node stores only removals, hints, and repairs for reads.
    Low,
    /// Less than half of it. The node stores only what frees space: the rest is for its engine.
    Critical,
    /// Even a removal could make the engine read-only.
    Exhausted,
}
