//! What stands in frames: the fields of each struct, and the number of each variant.
//!
//! Existing lines never change, and numbers are never used again for something else. A new message
//! between nodes gets a name: see `named.rs`.

use crate::codec::{Codec, Input};
use crate::named::{self, Body};
use crate::{
    CompactionReport, FactorChange, HotKey, Keyspace, Malformed, MemberStatus, MembersChange,
    MembersReply, StatusReply,
};
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};
use quorate_api::guard::{Guarded, Writes};
use quorate_api::order::Order;
use quorate_api::scan::ListRequest;
use quorate_api::{
    Ballot, Digest, Failure, Header, KeyRequest, LastHeard, Level, MemberState, Message, Operation,
    Refused, Reply, Request,
};
use quorate_strategies::conflict::{Answer, Attempt, Change, Payload, SetChange, Shown};
use quorate_strategies::partitioning::TokenRange;

macro_rules! structs {
    ($($name:ident { $($field:ident),+ })+) => {$(
        impl Codec for $name {
            fn put(&self, out: &mut Vec<u8>) {
                let $name { $($field),+ } = self;
                $($field.put(out);)+
            }
            fn take(input: &mut Input) -> Result<Self, Malformed> {
                $(let $field = Codec::take(input)?;)+
                Ok($name { $($field),+ })
            }
        }
    )+};
}

/// The numbered variants of an enum may be followed by:
///
/// * `named`: the variants with a name, and the constant that lists the names.
/// * `written`: variants that are written as another value.
/// * `read`: the function that reads on if the first two bytes are these.
macro_rules! enums {
    ($(
        $name:ident {$(
            $number:literal $variant:ident $(($part:ident))? $({ $($field:ident),+ })?,
        )+}
        $([named $names:ident: $($word:literal $named:ident,)+])?
        $([written: $($other:pat => $value:expr,)+])?
        $([read: $first:literal, $second:literal => $read:ident])?
    )+) => {$(
        $(pub(crate) const $names: &[&[u8]] = &[$($word),+];)?

        impl Codec for $name {
            fn put(&self, out: &mut Vec<u8>) {
                match self {
                    $($name::$variant $(($part))? $({ $($field),+ })? => {
                        out.push($number);
                        $($part.put(out);)?
                        $($($field.put(out);)+)?
                    })+
                    $($($name::$named(body) => named::put($word, body, out),)+)?
                    $($($other => $value.put(out),)+)?
                }
            }
            fn take(input: &mut Input) -> Result<Self, Malformed> {
                match u8::take(input)? {
                    $($first if input.peek() == Some($second) => $read(input),)?
                    $($number => {
                        $(let $part = Codec::take(input)?;)?
                        $($(let $field = Codec::take(input)?;)+)?
                        Ok($name::$variant $(($part))? $({ $($field),+ })?)
                    })+
                    $(named::NUMBER => {
                        let (name, body) = named::open(input)?;
                        let message = match &name[..] {
                            $($word => Body::decode(body).map($name::$named),)+
                            _ => Err("it is unknown".to_string()),
                        };
                        message.map_err(|why| named::malformed(&name, why))
                    })?
                    unknown => Err(input.unknown(stringify!($name), unknown)),
                }
            }
        }
    )+};
}

/// What a client asks a node itself, beside the requests for keys.
#[derive(Clone, Debug, PartialEq)]
pub enum Ask {
    Status,
    Members(MembersChange),
    /// Change the replication factor. The answer is an empty `Members`.
    SetFactor(FactorChange),
    /// Compare the records with those of all other owners now. The answer is the status.
    Repair,
    /// Pause or resume hinted handoff. The answer is the status.
    Hints {
        pause: bool,
    },
    /// Read all records, so that damage is met. The answer is the status.
    Scrub,
    /// Report on full compactions, and first start one if asked.
    Compact {
        start: bool,
    },
    /// The answer is the status, once the keyspace is active.
    CreateKeyspace(Keyspace),
    /// The answer is the status, once the members have agreed on it.
    Order(Box<Order>),
}

/// The answer to an [`Ask`].
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "it is sent once")]
pub enum Told {
    Status(StatusReply),
    Members(MembersReply),
    /// Why the node does not do it.
    Refused(String),
    /// Only in answer to [`Ask::Compact`].
    Compaction(CompactionReport),
}

/// Two lists. Their lengths are checked first, since an empty string takes 24 bytes in memory.
impl Codec for SetChange {
    fn put(&self, out: &mut Vec<u8>) {
        self.add.put(out);
        self.remove.put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let mut list = || -> Result<Vec<String>, Malformed> {
            let (count, most) = (u32::take(input)? as usize, SetChange::MAX_ELEMENTS);
            if count > most {
                let what = format!("found {count} elements; allowed: 1 to {most}");
                return Err(Malformed::new("SetChange", what));
            }
            (0..count).map(|_| String::take(input)).collect()
        };
        Ok(SetChange { add: list()?, remove: list()? })
    }
}

impl Codec for Atomic {
    fn put(&self, out: &mut Vec<u8>) {
        self.update.put(out);
        self.condition.put(out);
        self.returns_previous.put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let atomic = Atomic::new(Codec::take(input)?).only_if(Codec::take(input)?);
        Ok(atomic.returning_previous(Codec::take(input)?))
    }
}

/// A sum has the form of an atomic operation with the update 7. Its reply has that of a read.
fn take_sum(input: &mut Input) -> Result<Operation, Malformed> {
    match <(u8, (i64, (Condition, bool)))>::take(input)? {
        (_, (by, (Condition::Always, false))) => Ok(Operation::Sum(by)),
        _ => Err(Malformed::new("Operation", "an increment with a condition, or a previous value")),
    }
}

/// Only the first four operations are read. Guards within guards could overflow the stack.
impl Codec for Guarded {
    fn put(&self, out: &mut Vec<u8>) {
        self.needs.put(out);
        self.kept_expiry.put(out);
        self.operation.put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let (needs, kept_expiry) = (Codec::take(input)?, Codec::take(input)?);
        match input.peek() {
            Some(other @ 5..) => Err(input.unknown("guarded Operation", other)),
            _ => Ok(Guarded { needs, kept_expiry, operation: Codec::take(input)? }),
        }
    }
}

structs! {
    Header { from, to, epoch, clock, incarnation, sent_us, wall_us, sequence, heard, votes }
    LastHeard { incarnation, sent_us, held_us, mark }
    KeyRequest { id, key, epoch, deadline_us, stand_in, for_read, syncs }
    ListRequest { id, epoch, after, until, prefix, limit, bytes }
    Ballot { number, actor }
    TokenRange { start, end }
    Attempt { actor, time }
    Payload { value, content_type, flags, expires_at_ms }
    Digest { id, incarnation, version }
    MemberState { id, incarnation, version, grpc, http, epoch, clean_epoch, down }
    Request { key, operation, level, context, timeout_ms, sloppy }
    Answer { values, context }
    Shown { payload, version }
    StatusReply {
        id, incarnation, epoch, ready, members, partitioning, replicas, conflict, compaction,
        detection, repair, engine, version, data_bytes, behind, comparing, differing_keys,
        behind_for_ms, hints_paused, problem, hot_keys, handoff, oldest_write_ms, hints_dropped,
        fingerprint
    }
    CompactionReport { started, finished, bytes_before, bytes_after, error }
    HotKey { key, share }
    Keyspace { name, prefix, conflict, linearizable, r, w, ttl_ms }
    FactorChange { n, leave, force }
    MemberStatus {
        id, incarnation, grpc, http, verdict, score, weight, rack, data_center, owns_first,
        owns_any, change, epoch
    }
    MembersChange { join, settings, leave, cancel, force }
    MembersReply { state, fingerprint }
}

enums! {
    Message {
        1 Apply { request, change, context, attempt },
        2 Applied { id, record, token },
        3 Merge { request, record, replaces },
        4 Stored { id, newer_version },
        60 Relay { request, record, others },
        61 Relayed { id, owner, newer_version, refused },
        62 FetchMissing { id, epoch, after, through, known, only_gained },
        5 Read { request },
        6 Found { id, record },
        7 Refused { id, reason },
        8 Heartbeat { incarnation, hears, unscheduled },
        9 Gossip { digests },
        10 GossipReply { members, wanted },
        11 Fetch { id, epoch, after, only_gained },
        12 Fetched { id, records, next, is_new },
        13 Prepare { request, ballot },
        14 Accept { request, ballot, record },
        16 Compare { epoch, summary },
        17 Records { epoch, range, hashes, lacks },
        18 Collect { request, hash },
        19 ReadSynced { request },
        20 AskEpoch { id, epoch },
        21 InEpoch { id, is_new, is_undecided },
        40 List(request),
        41 Listed { id, records, next },
    } [named NAMES:
        b"" Epoch,
        b"hello " Hello,
        b"offer " Offer,
        b"fenced " Fenced,
        b"vote " Vote,
        b"intent " Intent,
        b"measure " Measure,
        b"measured " Measured,
        b"hashes " Hashes,
        b"load " Load,
        b"probe " Probe,
        b"detector " Detector,
        b"witness " Witness,
        b"mark " Mark,
        b"ask_time " AskTime,
        b"time " Time,
        b"ask_block " AskBlock,
        b"block " Block,
    ]
    Change {
        1 Put(payload),
        2 Delete,
        3 Increment(by),
        50 Set(change),
    }
    Refused {
        1 OtherEpoch { epoch },
        2 NotOwner,
        3 Overloaded,
        4 Expired,
        5 Resolver(reason),
        6 Storage(reason),
        7 ReadOnly,
        8 EarlierIncarnation,
        9 Unreadable { error, token },
        10 Bootstrapping,
        11 OtherBallot { promised },
        12 DiskFull,
    }
    Operation {
        1 Get,
        2 Put { value, content_type, flags, ttl_ms },
        3 Delete,
        4 Increment(by),
        40 Scan(scan),
        41 Restore(record),
        50 Set(change),
        51 GetNewest,
        52 Guarded(guarded),
        100 Atomic(atomic),
    } [written:
        Operation::Sum(by) => (100_u8, (7_u8, (*by, (Condition::Always, false)))),
    ] [read: 100, 7 => take_sum]
    Writes {
        1 Ordered,
        2 Lossless,
        3 Conditional,
    }
    Update {
        1 Put { value, expiry },
        2 Delete,
        3 Append(value),
        4 Add(by),
        5 AddFloat(by),
        6 Expire(expiry),
    } [written:
        // A program. No reader accepts this number.
        _ => 0_u8,
    ]
    Expiry {
        1 Default,
        2 Never,
        3 Keep,
        4 AfterMs(ms),
        5 AtMs(ms),
    } [written: _ => 0_u8,]
    Condition {
        1 Always,
        2 Absent,
        3 Present,
        4 Equals(value),
        5 Persistent,
        6 Expiring,
        7 Extends,
        8 Shortens,
        9 ShortensExpiring,
    } [written: _ => 0_u8,]
    Level {
        1 One,
        2 Two,
        3 Quorum,
        4 All,
        5 Exactly(count),
        6 Own,
        60 LocalOne,
        61 LocalQuorum,
        62 EachQuorum,
    }
    Reply {
        1 Read(answer),
        2 Written { context, stand_ins },
        3 Failed(failure),
    } [written:
        Reply::Sum(stored) => (1_u8, stored.clone()),
    ]
    Failure {
        1 TooFewReplicas { needed, alive },
        2 TimedOut { acks, needed, maybe_done },
        3 Disconnected { maybe_done },
        4 Refused { acks, needed, reason, maybe_done },
        5 Overloaded { what },
        6 Invalid(reason),
        7 OtherVersion { context },
        8 RejectedByResolver(reason),
        9 RateLimited { per_s },
    }
    Ask {
        1 Status,
        2 Members(change),
        60 SetFactor(change),
        3 Repair,
        4 Hints { pause },
        5 Scrub,
        90 Compact { start },
        50 CreateKeyspace(keyspace),
        200 Order(order),
    }
    Told {
        1 Status(status),
        2 Members(members),
        3 Refused(why),
        90 Compaction(report),
    }
}
