//! The contents of the larger messages between nodes, and the class of each message.

use crate::cluster::Features;
use crate::factor::Factor;
use crate::placement::PlacementState;
use crate::{Ballot, Message};
use bytes::Bytes;
use quorate_strategies::Member;
use serde::{Deserialize, Serialize};

/// The features that a node supports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    pub incarnation: u64,
    pub epoch: u64,
    /// Of the sender's agreement. 0: it has none.
    pub revision: u64,
    pub features: Features,
    /// It has its data and can store an agreement.
    pub is_ready: bool,
}

/// The sender is in a fenced epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FenceProgress {
    pub epoch: u64,
    /// It has searched its disk, and nothing under the prefix is an obstacle.
    pub is_clear: bool,
    /// It has records there that show no value.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_remnants: bool,
}

impl FenceProgress {
    pub fn new(epoch: u64, is_clear: bool) -> Self {
        FenceProgress { epoch, is_clear, has_remnants: false }
    }
}

/// A Prepare or an Accept for the epoch after `epoch`, with the usual answers. Any member takes it,
/// also one outside the committee or with an empty disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vote {
    pub id: u64,
    pub epoch: u64,
    /// Its number and its actor.
    pub ballot: (u64, u64),
    /// The encoded record to accept. None: promise the ballot.
    pub record: Option<Vec<u8>>,
}

impl Vote {
    pub fn new(id: u64, epoch: u64, ballot: Ballot, record: Option<Vec<u8>>) -> Self {
        Vote { id, epoch, ballot: (ballot.number, ballot.actor), record }
    }
}

/// The members and the replication factor of a coming epoch. The receiver may compute their
/// placement ahead.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Intent {
    pub members: Vec<Member>,
    pub factor: Factor,
    #[serde(default, skip_serializing_if = "PlacementState::is_empty")]
    pub placement: PlacementState,
}

impl Intent {
    pub fn new(members: Vec<Member>, factor: Factor) -> Self {
        Intent { members, factor, placement: PlacementState::default() }
    }
}

/// The hashes of the sender's records between two storage keys, both excluded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hashes {
    pub epoch: u64,
    pub after: Bytes,
    pub until: Bytes,
    /// As in [`Message::Records`].
    pub hashes: Bytes,
    pub lacks: bool,
}

impl Hashes {
    pub fn new(epoch: u64, (after, until): (Bytes, Bytes), hashes: Bytes, lacks: bool) -> Self {
        Hashes { epoch, after, until, hashes, lacks }
    }
}

/// How busy the sender is with reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Load {
    /// The reads that wait for its disk, and all that waits for its CPU.
    pub queue: u32,
    /// How long the latest read took. Up to 0.4.0, that includes its wait for the disk.
    pub service_us: u64,
}

impl Load {
    pub fn new(queue: u32, service_us: u64) -> Self {
        Load { queue, service_us }
    }
}

/// The question of a selection strategy to a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Probe {}

/// Names the sender's detection strategy, and may carry a message of its monitor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Detector {
    pub incarnation: u64,
    /// A hash of the strategy's name. 0: it has no monitor.
    pub protocol: u64,
    pub content: Content,
}

/// What a [`Detector`] message is for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// Asks the receiver for its strategy.
    Question,
    Answer,
    /// Only the monitor can read it. It has at most
    /// [`MESSAGE_BYTES`](quorate_strategies::detection::MESSAGE_BYTES).
    Opaque(Bytes),
}

impl Detector {
    pub fn new(incarnation: u64, protocol: u64, content: Content) -> Self {
        Detector { incarnation, protocol, content }
    }
}

/// Names the [`Message::AskEpoch`] that it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Witness {
    pub id: u64,
}

impl Witness {
    pub fn new(id: u64) -> Self {
        Witness { id }
    }
}

/// That of the sender's latest durable commit. The receiver echoes the highest one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub mark: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AskTime {
    /// On the sender's monotonic clock.
    pub asked_us: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Time {
    /// That of the question.
    pub asked_us: u64,
    pub wall_us: u64,
    /// How much of that is from steps that may be wrong.
    pub steps_us: u64,
}

/// Stands for [`Message::FetchMissing`], and has its fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AskBlock {
    pub id: u64,
    pub epoch: u64,
    /// The block takes no further record once it has this size.
    pub bytes: u32,
    pub only_gained: bool,
    pub after: Bytes,
    pub through: Option<Bytes>,
    pub known: Bytes,
}

/// Its answer. It stands for [`Message::Fetched`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    pub id: u64,
    /// The source's ballot floor, after it had read the block.
    pub floor: Ballot,
    pub is_new: bool,
    pub next: Option<Bytes>,
    /// Only the protocol can read them.
    pub records: Bytes,
}

/// Selects the queue of a message, and the injected delays and faults that apply to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// Small, and needed under overload: it overtakes other messages and their size limit.
    Control,
    /// The replica saves before it answers, as in both phases of Paxos.
    Write,
    /// The answer to a write.
    Ack,
    Read,
    /// The answer to a read.
    Answer,
    /// Streaming, anti-entropy, collection and refusals.
    Other,
}

impl Message {
    #[inline]
    pub fn class(&self) -> Class {
        use Message as M;
        match self {
            M::Heartbeat { .. } | M::Gossip { .. } | M::GossipReply { .. } => Class::Control,
            M::Epoch(_) | M::Hello(_) | M::Offer(_) | M::Fenced(_) => Class::Control,
            M::Measure(_) | M::Detector(_) | M::Witness(_) => Class::Control,
            M::Mark(_) | M::AskTime(_) | M::Time(_) => Class::Control,
            M::Apply { .. } | M::Merge { .. } | M::Relay { .. } => Class::Write,
            M::Prepare { .. } | M::Accept { .. } | M::Vote(_) => Class::Write,
            M::Applied { .. } | M::Stored { .. } | M::Relayed { .. } => Class::Ack,
            M::Read { .. } | M::ReadSynced { .. } | M::List(_) | M::Probe(_) => Class::Read,
            M::Found { .. } | M::Listed { .. } | M::Load(_) => Class::Answer,
            M::Fetch { .. } | M::FetchMissing { .. } | M::Fetched { .. } => Class::Other,
            M::AskBlock(_) | M::Block(_) | M::AskEpoch { .. } | M::InEpoch { .. } => Class::Other,
            M::Compare { .. } | M::Records { .. } | M::Hashes(_) => Class::Other,
            M::Collect { .. } | M::Refused { .. } | M::Intent(_) | M::Measured(_) => Class::Other,
        }
    }
}
