//! Conflict resolution: which versions of a key stay when clients write at the same time.
//!
//! ```text
//!   write    apply(old record, change, context, stamp) ─► new record, sent to the replicas
//!   merge    merge(record, other record) ───────────────► one record, at each replica
//!   read     answer(record, now) ───────────────────────► values and a context for the client
//! ```
//!
//! Each write gets a version. One node creates it: the coordinator under `lww`, otherwise a
//! replica. All other replicas merge the new record into theirs.
//!
//! A read returns a context token, which names all versions that the client has seen. We say that
//! the context covers them. If the client sends the context with its next write, the write replaces
//! these versions, and no others.
//!
//! # Invariants (tested for every strategy in `quorate-laws`)
//!
//! * `merge` is commutative, associative and idempotent. Equal results have equal bytes.
//! * A write replaces all versions that its context covers.
//! * A concurrent write is lost only if the strategy allows this ([`Resolver::keeps_concurrent`]).
//! * No decision depends on a clock. If timestamps are equal, other parts of the versions decide.
//!
//! # Caveats
//!
//! * A key has the conflict strategy of its keyspace, or else of the cluster. Records are never
//!   converted from one strategy to another.
//! * Context tokens are not signed. A client can forge one, and replace versions that it has not
//!   seen.

mod crdt;
mod dots;
mod folding;
mod lww;
mod merging;
mod record;
mod rollback;
mod vector_clock;

pub use crdt::set::{SET_CONTENT_TYPE, SetChange};
pub use folding::Folding;
pub use merging::Merging;
pub use record::{Malformed, Payload, Record, Sibling, Version};
pub use rollback::{Impossible, Rollback, roll_back, shows_the_same, supersede};
pub use vector_clock::TOKEN_BYTES;

use crate::{Entry, Family, Metric, Registry};
use bytes::Bytes;

/// A client's change to a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Replaces the versions that the context covers by a new value.
    Put(Payload),
    /// Replaces the versions that the context covers by a tombstone. Without a context, replaces
    /// all versions of the record.
    Delete,
    /// Adds to a counter. Other values refuse this.
    Increment(i64),
    /// Adds and removes elements of a set. Other values refuse this.
    Set(SetChange),
}

/// The lowest bits of a [`Stamp`]'s time are a counter for events in the same microsecond. The bits
/// above are microseconds since 1970.
pub const LOGICAL_BITS: u32 = 12;

/// A unique timestamp for a new version. The node takes it from its hybrid logical clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    /// The actor id of the node that creates the version. It is a random number, and changes with
    /// each start of the node.
    pub actor: u64,
    /// The time of the hybrid logical clock, see [`LOGICAL_BITS`]. Each stamp of an actor has a
    /// higher time than the one before.
    pub time: u64,
    /// The request for which the version is created.
    pub attempt: Attempt,
}

impl Stamp {
    /// A stamp for a write that has only one attempt.
    pub fn new(actor: u64, time: u64) -> Self {
        Stamp { actor, time, attempt: Attempt::default() }
    }
}

/// Identifies one attempt of a coordinator to write: its actor id, and a unique time of its clock.
/// Both are 0 if there can be no second attempt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Attempt {
    pub actor: u64,
    pub time: u64,
}

/// One value in the answer to a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shown {
    pub payload: Payload,
    pub version: Version,
}

/// The answer to a read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// Empty if the key was never written, is deleted or has expired. Several values are siblings:
    /// concurrent writes that the client must reconcile.
    pub values: Vec<Shown>,
    /// A token that covers all versions of the record, including tombstones. The client sends it
    /// with its next write.
    pub context: Bytes,
}

impl Answer {
    /// Keeps only the sibling with the latest timestamp. The context still covers all of them.
    pub fn keep_newest(&mut self, resolver: &dyn Resolver) {
        let time = |it: &Shown| resolver.origin(&it.version.0).map(|stamp| stamp.time);
        let newest = self.values.drain(..).max_by_key(time);
        self.values.extend(newest);
    }
}

/// Why a change was refused. Nothing was stored.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("the {strategy} resolver takes no {change}: {instead}")]
    WrongChange { strategy: &'static str, change: &'static str, instead: &'static str },
    #[error("the context is not a version token of the {strategy} resolver")]
    BadContext { strategy: &'static str },
    #[error(
        "{found} siblings of one key are at their limit of {limit}: read, reconcile and write back"
    )]
    TooManySiblings { found: usize, limit: usize },
    /// Another replica has already created a version for a later attempt of the same write.
    #[error("the write was attempted again elsewhere")]
    AttemptedAgain,
    #[error("the key's history is full, and this replica lacks a part of the token: read at `all`")]
    ContextFull,
    #[error("the counter would overflow")]
    Overflow,
}

impl Refusal {
    /// The digest in a token is not that of this replica's record.
    fn other_history(strategy: &'static str) -> Refusal {
        let change = "removal with this context, which is too old or names writes that the \
                      replica lacks";
        Refusal::WrongChange { strategy, change, instead: "read the key again, at level `all`" }
    }

    fn no_set(strategy: &'static str) -> Refusal {
        let instead = "choose crdt with the type g_set or or_set";
        Refusal::WrongChange { strategy, change: "set operation", instead }
    }
}

/// The result of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Issued {
    /// The whole record after the write.
    pub record: Record,
    /// A context that covers the new version and all versions that the client had seen.
    pub token: Bytes,
}

/// Creates versions, and decides which of them stay.
///
/// `apply` creates a version. Under `lww` the coordinator calls it, without the old record. Under
/// the others an owner of the key does. All replicas call `merge` for records that they receive.
/// Coordinators call `merge` and `answer` for reads.
pub trait Resolver: Send + Sync {
    /// Returns the record after `change`. `local` is the old record, and `context` covers the
    /// versions that the client had seen.
    fn apply(
        &self,
        local: Option<&Record>,
        change: &Change,
        context: Option<&[u8]>,
        stamp: Stamp,
    ) -> Result<Issued, Refusal>;

    /// Merges two records of one key.
    fn merge(&self, left: &Record, right: &Record) -> Record;

    /// The answer to a read. `now_ms` is the time in milliseconds since 1970. It only decides which
    /// values have expired.
    fn answer(&self, record: &Record, now_ms: u64) -> Answer;

    /// The latest timestamp in a token. Returns 0 if there is none.
    fn latest(&self, token: &[u8]) -> u64;

    /// Whether [`Self::apply`] needs the old record, so that only an owner of the key can call it.
    /// If not, any node can.
    fn needs_record(&self) -> bool {
        true
    }

    /// Compares a written record with the one that a replica has. If the replica's version is
    /// newer, returns its token. Used only if [`Self::needs_record`] is false.
    fn newer_version(&self, _written: &Record, _local: &Record) -> Option<Bytes> {
        None
    }

    /// A token that covers every version that any replica may have created for an attempt. The next
    /// attempt adds it to its context, and so replaces these versions. Returns None if the resolver
    /// does not support this. Then a write must not be attempted twice.
    fn attempted(&self, _attempt: Attempt) -> Option<Bytes> {
        None
    }

    /// A token that covers all versions that `left` or `right` covers.
    fn join(&self, left: &[u8], right: &[u8]) -> Bytes;

    /// The stamp with which a version was created, for tools that show records. Returns None if the
    /// version has no stamp, or belongs to another strategy.
    fn origin(&self, _version: &[u8]) -> Option<Stamp> {
        None
    }

    /// Whether [`Self::pruned`] would shorten the record enough to be worth it.
    fn wants_pruning(&self, _record: &Record) -> bool {
        false
    }

    /// The record with a shorter context, which wins in a merge with the longer one. The record
    /// must have seen every write that will ever have a timestamp of at most `up_to`.
    fn pruned(&self, record: &Record, _up_to: u64) -> Record {
        record.clone()
    }

    /// Takes the place of [`Self::pruned`].
    #[doc(hidden)]
    fn folding(&self) -> Option<&dyn Folding> {
        None
    }

    /// The token of [`Self::answer`] for a remove that the coordinator makes itself, and so
    /// without a limit on its length.
    #[doc(hidden)]
    fn whole_token(&self, record: &Record) -> Bytes {
        self.answer(record, 0).context
    }

    /// The record without the bytes of the values that have expired by `up_to_ms`. It shows the
    /// same from then on, shows none of them at any time, and wins in a merge with the whole
    /// record. None: nothing changes, and such values stay until their record is removed.
    fn stripped(&self, _record: &Record, _up_to_ms: u64) -> Option<Record> {
        None
    }

    /// Whether both of two concurrent writes stay, as siblings or merged into one value. `false`
    /// means that one of them is lost.
    fn keeps_concurrent(&self) -> bool;

    /// Whether values are counters, which take increments instead of puts.
    fn is_counter(&self) -> bool {
        false
    }

    /// Whether values are sets. Only then does [`Self::apply`] get a [`Change::Set`] from a node.
    fn is_set(&self) -> bool {
        false
    }

    /// What a read shows for two concurrent values, if this resolver merges them with a function as
    /// [`Merging`] does. Only the laws and the simulator's checker call it.
    fn merge_values(&self, _left: &[u8], _right: &[u8]) -> Option<Vec<u8>> {
        None
    }

    /// The metrics that this strategy records.
    fn metrics(&self) -> &'static [Metric] {
        &[]
    }
}

/// Stands for all conflict strategies: `Choice<Conflict>` is one of them, with its settings. YAML
/// names it under `conflict`.
pub enum Conflict {}

impl Family for Conflict {
    type Strategy = dyn Resolver;
    const NAME: &'static str = "conflict";
    const KIND: &'static str = "conflict strategy";
    const ABOUT: &'static str = "How are concurrent writes resolved?";
    const DEFAULT: &'static str = "lww";

    fn entries() -> &'static [Entry<dyn Resolver>] {
        &Registry::installed().conflict
    }
}

/// One row for each strategy.
#[rustfmt::skip]
pub(crate) const ENTRIES: &[Entry<dyn Resolver>] = &[
    lww::ENTRY,
    vector_clock::ENTRY,
    crdt::ENTRY,
];
