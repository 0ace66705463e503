//! The requests and replies of clients, and the messages between nodes.
//!
//! To learn the protocol, begin here. These are plain types; `wire/` makes bytes of them.
//! The node that a client has asked is the coordinator of the request:
//!
//! ```text
//!   write   coordinator ──Apply──► one replica: creates the version, answers Applied(record)
//!                       ──Merge──► the other replicas: merge the record into theirs
//!                       ◄─Stored── from each replica when the record is durable; W are needed
//!                       Under `lww` the coordinator creates the version, and all get a Merge.
//!   read    coordinator ──Read───► R replicas, which answer Found(record)
//!                       ──Merge──► the replicas that were stale: read repair
//!           coordinator ──Prepare, Accept──► a linearizable key: Paxos among its owners
//!   scan    coordinator ──List───► R replicas of each range, which answer Listed(records)
//!   always  Heartbeat to every peer; Gossip and GossipReply with one peer at a time
//!           Compare and Records with one owner at a time: anti-entropy
//!           Collect to all owners of a tombstone that each of them has
//!   rarely  AskBlock or FetchMissing to the other owners, from a node that lacks its data
//!           Epoch, Offer, Intent and Vote, when the members or their agreement change
//! ```
//!
//! A coordinator sends the same messages to its own replica as to a remote one. Messages travel in
//! batches, and each batch begins with a [`Header`].
//!
//! # Caveats
//!
//! A node drops the messages that it does not know. So one on which the sender depends also needs a
//! feature: see [`cluster`].

pub mod atomic;
pub mod cluster;
pub mod condition;
pub mod factor;
pub mod guarantees;
pub mod guard;
pub mod jobs;
pub mod keyspace;
mod level;
pub mod loss;
pub mod order;
pub mod overload;
pub mod peer;
pub mod placement;
pub mod rebalance;
pub mod recovery;
pub mod room;
pub mod scan;
pub mod spread;
mod text;
pub mod token;
pub mod trace;
pub mod ttl;

use bytes::Bytes;
pub use level::{Level, UnknownLevel};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Answer, Attempt, Change, Record, SetChange};
use quorate_strategies::partitioning::TokenRange;
pub use text::shortened;

/// Why a node is not ready after an error of its disk.
pub const READ_ONLY: &str = "this node takes no writes since an error of its disk; first follow \
    any advice in its log, then fix the cause, and restart it";

/// The stored content type of JSON other than a string that was written under `value`. It tells
/// the number 7 from the string "7", and both from a whole document of type `application/json`.
pub const EMBEDDED_JSON: &str = "application/vnd.quorate.value+json";

/// The header of a batch of messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Header {
    pub from: NodeId,
    pub to: NodeId,
    /// The epoch of the topology that the sender uses.
    pub epoch: u64,
    /// The hybrid logical clock of the sender. The receiver advances its own clock to this time.
    pub clock: u64,
    /// The incarnation of the sender. It grows with each start of a node.
    pub incarnation: u64,
    /// The monotonic clock of the sender when it sent the batch. Deadlines in the messages are
    /// times on this clock. With this field, the receiver can convert them to its own clock.
    pub sent_us: u64,
    /// The wall clock of the sender, in microseconds since 1970. If it is too far ahead, the
    /// receiver drops the batch.
    pub wall_us: u64,
    /// The number of this batch from this sender to this receiver, from 1. The receiver drops
    /// duplicates. If it handled an Apply twice, one write would get two versions.
    pub sequence: u64,
    /// The newest batch that the sender has received from the receiver.
    pub heard: LastHeard,
    /// Whether the sender answers for some range as a replica.
    pub votes: bool,
}

/// Identifies the newest batch that a node has received from a peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LastHeard {
    /// The incarnation of the peer. 0: no batch was received.
    pub incarnation: u64,
    /// The `sent_us` of the batch.
    pub sent_us: u64,
    /// For how long the sender had had it when it sent this one, in microseconds.
    pub held_us: u64,
    /// The highest [`peer::Mark`] that the peer has told. 0: none.
    pub mark: u64,
}

/// Identifies a request at its coordinator. Replicas return it with their answers. If the
/// coordinator does not know the id any more, it ignores the answer.
pub type RequestId = u64;

/// The fields that all requests to a replica have in common.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRequest {
    pub id: RequestId,
    pub key: Bytes,
    /// The epoch of the topology that the coordinator uses. A replica refuses requests of another
    /// epoch.
    pub epoch: u64,
    /// The deadline, on the monotonic clock of the coordinator. After it, replicas refuse the
    /// request.
    pub deadline_us: u64,
    /// The receiver does not own the key, and takes the request for an owner that is down.
    pub stand_in: bool,
    /// A client waits for a read. What that must repair is stored even on a nearly full disk, and
    /// so is the promise to a delete.
    pub for_read: bool,
    /// The sender will give up its own copy. So the answer waits for a synchronisation, whatever
    /// the engine's `sync` says.
    pub syncs: bool,
}

/// Orders the proposals for a linearizable key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ballot {
    pub number: u64,
    /// The actor id of the coordinator. So two coordinators never have the same ballot.
    pub actor: u64,
}

/// What a node sends to another one, or to itself. The rare large ones are boxed.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// Asks one replica of the key to create a version for this change, to store the record, and to
    /// send it back. If the replica does not answer, the coordinator may ask another one with
    /// another `attempt`.
    Apply { request: KeyRequest, change: Box<Change>, context: Option<Bytes>, attempt: Attempt },
    /// Answer to Apply: the new record, which is not durable yet. The coordinator sends it to the
    /// other replicas while this one still writes to its disk. `token` is the context token for the
    /// client.
    Applied { id: RequestId, record: Record, token: Bytes },
    /// Asks a replica to merge this record into its own, and to store the result. This is used for
    /// writes and for read repair. `replaces`: the token of a damaged copy. The record contains all
    /// that this copy has acknowledged.
    Merge { request: KeyRequest, record: Record, replaces: Option<u64> },
    /// Answer to Apply, Merge and Accept: the record is durable, as the engine's `sync` setting
    /// defines it. `newer_version`: if the replica had a newer version than the one in the request
    /// before it got that one, the token of the newer version.
    Stored { id: RequestId, newer_version: Option<Bytes> },
    /// A Merge that crosses to another data centre once. The receiver handles it as a Merge, and
    /// sends one of its own to each of the `others`.
    Relay { request: KeyRequest, record: Record, others: Box<[NodeId]> },
    /// What `owner` has answered to a relay: Refused, or else Stored.
    Relayed {
        id: RequestId,
        owner: NodeId,
        newer_version: Option<Bytes>,
        /// None: it has stored the record.
        refused: Option<Refused>,
    },
    /// A Fetch up to and including the storage key `through`, without the records that the sender
    /// has already. `known` holds their hashes, 8 bytes each.
    FetchMissing {
        id: RequestId,
        epoch: u64,
        after: Bytes,
        through: Option<Bytes>,
        known: Bytes,
        only_gained: bool,
    },
    /// Asks for the record of a key.
    Read { request: KeyRequest },
    /// The same before a tombstone is removed: the replica synchronises its disk before it answers,
    /// whatever the engine's `sync` says.
    ReadSynced { request: KeyRequest },
    /// Linearizable keys: asks an owner to promise that it accepts no lower ballot, and to send its
    /// record.
    Prepare { request: KeyRequest, ballot: Ballot },
    /// Linearizable keys: asks an owner to accept this value. The answer is Stored.
    Accept { request: KeyRequest, ballot: Ballot, record: Record },
    /// Answer to Read and Prepare. None: the replica has no record, not even a tombstone.
    Found { id: RequestId, record: Option<Record> },
    /// The replica has refused a request. [`Refused::may_have_issued`] says whether it may have
    /// created a version anyway.
    Refused { id: RequestId, reason: Refused },
    /// Asks an owner for records that the sender owns, too. A node sends this if its disk was
    /// empty, or if it gets new ranges. The answer begins after the storage key `after`.
    /// `only_gained`: without the ranges that the sender owned before the change.
    Fetch { id: RequestId, epoch: u64, after: Bytes, only_gained: bool },
    /// Answer to Fetch: some records with their keys. `next` is the storage key for the next Fetch,
    /// or None if there are no more records. `is_new`: this replica does not have all its data yet,
    /// because its own disk was empty.
    Fetched { id: RequestId, records: Vec<(Bytes, Record)>, next: Option<Bytes>, is_new: bool },
    /// Asks for a range of records, for a scan. Needs the feature [`cluster::SCANS`].
    List(Box<scan::ListRequest>),
    /// Answer to List: storage keys with their encoded records. `next`: the position at which the
    /// limits have cut it, if they have.
    Listed { id: RequestId, records: Vec<(Bytes, Bytes)>, next: Option<Bytes> },
    /// A node with an empty disk asks a member of the committee whether it is in this epoch, too.
    AskEpoch { id: RequestId, epoch: u64 },
    /// It is. `is_new`: as for Fetched. `is_undecided`: ranges move, and it may have voted on
    /// the end of that.
    InEpoch { id: RequestId, is_new: bool, is_undecided: bool },
    /// Anti-entropy: a summary of the records that both nodes own. Its format is that of the repair
    /// strategy.
    Compare { epoch: u64, summary: Bytes },
    /// Anti-entropy: a salt, and the hashes of all records in a range, 4 bytes each. Or, if
    /// the sender `lacks` some of the receiver's, the hashes of those.
    Records { epoch: u64, range: TokenRange, hashes: Bytes, lacks: bool },
    /// All owners have the record with this hash, and it shows no value any more: the replica
    /// removes it, unless it has another one by now. There is no answer.
    Collect { request: KeyRequest, hash: u64 },
    /// Stands for Records where a page begins or ends among the keys of one token.
    Hashes(Box<peer::Hashes>),
    /// Asks for the records of some ranges, like FetchMissing.
    AskBlock(Box<peer::AskBlock>),
    /// Its answer.
    Block(Box<peer::Block>),
    /// Begins a connection, in a batch of its own.
    Hello(Box<cluster::Hello>),
    /// The members and the agreement of the sender's epoch, as the protocol's `EpochState` encodes
    /// them. Sent to a peer with an older epoch or agreement.
    Epoch(Bytes),
    /// Sent to all members while the sender supports a feature that is not active.
    Offer(peer::Offer),
    /// Sent to all members while the prefix of a keyspace is fenced.
    Fenced(peer::FenceProgress),
    /// Sent to all survivors of a recovery.
    Vote(peer::Vote),
    /// Sent to all members before a change that moves ranges is proposed.
    Intent(Box<peer::Intent>),
    /// Sent to all members while a rebalance is being planned.
    Measure(rebalance::Measure),
    /// Its answer.
    Measured(rebalance::Measured),
    /// Precedes an answer to a read, if the selection strategy observes replicas.
    Load(peer::Load),
    /// Asks for a Load.
    Probe(peer::Probe),
    /// From the failure detector of one node to that of another.
    Detector(peer::Detector),
    /// Precedes InEpoch if the sender lacks data, but its folder knows the epoch.
    Witness(peer::Witness),
    /// Sent to the watchers of a node whose disk has come further.
    Mark(peer::Mark),
    /// Sent to the watchers of a node whose wall clock has stepped forward.
    AskTime(peer::AskTime),
    /// Its answer.
    Time(peer::Time),
    /// Sent at each heartbeat interval, for the failure detectors: in a small cluster to all peers,
    /// else to some. `hears` is the incarnation of the receiver whose heartbeats arrive at the
    /// sender, or 0 if none arrive. In that case requests would not arrive either, so the receiver
    /// sends none. An `unscheduled` heartbeat is sent between two intervals, only to report
    /// `hears`.
    Heartbeat { incarnation: u64, hears: u64, unscheduled: bool },
    /// Digests of some members that the sender knows. The receiver compares them with its own.
    Gossip { digests: Vec<Digest> },
    /// Answer to Gossip: the states for which this node has a newer version, and the ids of the
    /// members for which the receiver has one.
    GossipReply { members: Vec<MemberState>, wanted: Vec<NodeId> },
}

/// Why a replica has refused a request.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// The coordinator or this replica does not know the newest topology. `epoch` is that of the
    /// replica.
    #[error("the request is of another topology epoch than this replica's, {epoch}")]
    OtherEpoch { epoch: u64 },
    /// Another coordinator has a higher ballot for this linearizable key.
    #[error("a higher ballot was promised")]
    OtherBallot { promised: Ballot },
    #[error("this replica does not own the key")]
    NotOwner,
    #[error("the replica's queue is full")]
    Overloaded,
    #[error("the deadline had passed")]
    Expired,
    #[error("the resolver refused: {0}")]
    Resolver(String),
    /// The request was sent before this replica has restarted. This incarnation has not applied the
    /// write, but the earlier one may have.
    #[error("the request was meant for an earlier incarnation of this replica")]
    EarlierIncarnation,
    /// This replica cannot store anything any more. It has created no version.
    #[error("this replica takes no writes since an earlier error of its disk")]
    ReadOnly,
    #[error("its disk is nearly full (`limits.disk_reserve_mib`)")]
    DiskFull,
    /// This replica has started with an empty disk, and is still reading its data from the other
    /// owners.
    #[error("this replica has an empty disk and reads its data from the others, which must run")]
    Bootstrapping,
    /// The record of this replica is damaged. It has created no version. `token` holds until the
    /// copy is used again.
    #[error("this replica cannot read its copy: {error}")]
    Unreadable { error: String, token: u64 },
    #[error("storage: {0}")]
    Storage(String),
}

impl Refused {
    /// Whether the replica may have created a version, although it has refused the request.
    pub fn may_have_issued(&self) -> bool {
        matches!(self, Refused::Storage(_) | Refused::EarlierIncarnation)
    }

    /// Whether the reason is a problem of this replica, so that another owner may accept the
    /// request.
    pub fn is_of_the_owner(&self) -> bool {
        !matches!(self, Refused::Resolver(_) | Refused::Expired | Refused::OtherEpoch { .. })
    }
}

/// Identifies the state of a member that a node has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest {
    pub id: NodeId,
    pub incarnation: u64,
    pub version: u64,
}

/// The state of a member, which gossip spreads. Only the member itself changes it. The state with
/// the highest (incarnation, version) is the newest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberState {
    pub id: NodeId,
    /// Grows with every start of the member. It is the time in seconds since 1970, or the last
    /// incarnation plus 1 if that is higher.
    pub incarnation: u64,
    /// Grows with every change of the fields below. Begins again with each incarnation.
    pub version: u64,
    pub grpc: String,
    pub http: String,
    /// The latest epoch of the topology for which the member has all its data.
    pub epoch: u64,
    /// The latest epoch in which it lacked data, but had removed all that it does not own.
    pub clean_epoch: u64,
    /// The peers with which the member exchanges heartbeats and that it takes for down, with their
    /// incarnations.
    pub down: Vec<(NodeId, u64)>,
}

/// The operation of a client's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    Get,
    Put {
        value: Bytes,
        content_type: Bytes,
        flags: u32,
        /// Time to live. The coordinator converts it to the time of expiry.
        ttl_ms: Option<u64>,
    },
    Delete,
    /// Adds to a counter.
    Increment(i64),
    /// An increment that asks for the new number. A linearizable key answers with [`Reply::Sum`]. A
    /// counter has no number that belongs to one increment, and answers with [`Reply::Written`].
    Sum(i64),
    /// Changes a set. A remove affects the adds that the context covers, or without a context
    /// those that a read finds.
    Set(SetChange),
    /// A get that returns only the newest of several siblings. For a deleted linearizable key, its
    /// context is the version of the delete.
    GetNewest,
    /// Reads one page of keys; [`scan::Page::unpack`] finds it in the answer. Without a cursor it
    /// begins at the token of the request's key, or at the first token if that key is empty.
    Scan(Box<scan::Scan>),
    /// Merges a record from a scan with [`scan::Detail::Records`] into the key. A linearizable key
    /// takes it only if it was never written. Ignore the reply's context.
    Restore(Record),
    /// A read-modify-write of a linearizable key; [`atomic::Report::unpack`] finds its result in
    /// the answer.
    Atomic(Box<atomic::Atomic>),
    /// Another operation, which is refused where it could lose an update.
    Guarded(Box<guard::Guarded>),
}

impl Operation {
    /// A scan of at most `limit` keys with their values.
    pub fn scan(limit: u32) -> Operation {
        Operation::Scan(Box::new(scan::Scan { limit, ..Default::default() }))
    }

    /// What selects the keyspace of a request with this key: the key, or the prefix of a scan.
    #[inline]
    pub fn subject<'a>(&'a self, key: &'a [u8]) -> &'a [u8] {
        if let Operation::Scan(scan) = self.unguarded() { &scan.prefix } else { key }
    }

    /// Whether it changes nothing.
    #[inline]
    pub fn is_read(&self) -> bool {
        matches!(self.unguarded(), Operation::Get | Operation::GetNewest | Operation::Scan(_))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    pub key: Bytes,
    pub operation: Operation,
    /// The consistency level. None: the default of the node for reads or writes.
    pub level: Option<Level>,
    /// The context token of an earlier reply. It covers the versions that the client has seen. For
    /// a linearizable key it is a condition: the key must still have this version, or no value if
    /// the token is empty.
    pub context: Option<Bytes>,
    /// The timeout. None: the default of the node.
    pub timeout_ms: Option<u32>,
    /// Whether other nodes may count for owners that are down. None: the default of the node.
    pub sloppy: Option<bool>,
}

/// The answer to a client. A request has three outcomes: done, certainly not done, or unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// Answer to a Get. Without values, the key was not found.
    Read(Answer),
    /// A Put, Delete or Increment is durable on W replicas. `context` is a token that covers this
    /// write. `stand_ins` of them are no owners of the key, and have taken the place of some that
    /// are down. They count only in a sloppy quorum.
    Written {
        context: Bytes,
        stand_ins: u32,
    },
    /// A linearizable key, as an [`Operation::Sum`] has left it. Frames do not tell it from a read.
    Sum(Box<Answer>),
    Failed(Failure),
}

impl Reply {
    /// Splits the reply to an [`Operation::Sum`] into that of a plain increment and the new number.
    pub fn split_sum(self) -> (Reply, Option<i64>) {
        let Reply::Sum(stored) = self else { return (self, None) };
        let number = |text: &Bytes| str::from_utf8(text).ok()?.parse().ok();
        let sum = stored.values.first().and_then(|it| number(&it.payload.value));
        (Reply::Written { context: stored.context, stand_ins: 0 }, sum)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    #[error("too few live replicas: {needed} needed, {alive} alive")]
    TooFewReplicas { needed: u32, alive: u32 },
    /// `maybe_done`: a write that may have reached a replica and may become visible later. `needed`
    /// is 0 if the client got no reply, or if the request reached its coordinator too late.
    #[error("timed out: {}", answered(*acks, *needed))]
    TimedOut { acks: u32, needed: u32, maybe_done: bool },
    /// The client has no connection to a coordinator, or lost it before the reply came.
    /// `maybe_done`: a write that may already have been sent.
    #[error("the connection to the coordinator is down")]
    Disconnected { maybe_done: bool },
    /// `maybe_done` is false if no replica had issued a version for the write. `needed` is 0 if the
    /// client could not use the coordinator's reply; `reason` then says why.
    #[error("{}{reason}", refused(*acks, *needed))]
    Refused { acks: u32, needed: u32, reason: String, maybe_done: bool },
    #[error("overloaded: {what}; retry later")]
    Overloaded { what: String },
    /// Unlike an overload, this does not pass by itself: the client must ask less often.
    #[error("rate limited: more than {per_s} requests a second for this key; do not retry")]
    RateLimited { per_s: u32 },
    #[error("invalid request: {0}")]
    Invalid(String),
    /// A linearizable key has another version than the one that the client named. `context`: the
    /// present one; empty: there is no value.
    #[error("the key has another version than the one that was given")]
    OtherVersion { context: Bytes },
    #[error("not a valid change for this key: {0}")]
    RejectedByResolver(String),
}

fn answered(acks: u32, needed: u32) -> String {
    match needed {
        0 => "no reply in time".to_string(),
        _ if acks >= needed => "the replicas answered too late".to_string(),
        _ => format!("{acks} of {needed} replicas answered"),
    }
}

fn refused(acks: u32, needed: u32) -> String {
    match needed {
        0 => String::new(),
        _ => format!("too many replicas refused: {acks} of {needed} answered; "),
    }
}

/// Whether a failed request may have changed the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Certainly not done: a retry cannot apply it twice.
    NotDone,
    /// Perhaps done, perhaps later: a retry may apply it twice.
    Unknown,
}

impl Failure {
    /// Reads change nothing, so a failed read is certainly not done. A write that reached a replica
    /// may still become visible.
    pub fn outcome(&self) -> Outcome {
        match self {
            Failure::TimedOut { maybe_done: true, .. }
            | Failure::Disconnected { maybe_done: true }
            | Failure::Refused { maybe_done: true, .. } => Outcome::Unknown,
            _ => Outcome::NotDone,
        }
    }

    /// Whether the same request may succeed later, and cannot be applied twice.
    pub fn may_be_retried(&self) -> bool {
        let is_final = matches!(
            self,
            Failure::Invalid(_)
                | Failure::RejectedByResolver(_)
                | Failure::OtherVersion { .. }
                | Failure::RateLimited { .. }
        );
        self.outcome() == Outcome::NotDone && !is_final
    }
}
