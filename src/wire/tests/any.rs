//! Generators of everything that travels.

use bytes::Bytes;
use proptest::collection::{btree_set, vec};
use proptest::prelude::*;
use quorate_api::{Header, LastHeard, Level, Message, Operation};
use quorate_strategies::conflict::{self, Attempt, Change, Payload, Record, Sibling, Version};
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::{NodeId, Token};

fn bytes() -> impl Strategy<Value = Bytes> {
    vec(any::<u8>(), 0..40).prop_map(Bytes::from)
}

fn level() -> impl Strategy<Value = Level> {
    prop_oneof![
        Just(Level::One),
        Just(Level::Two),
        Just(Level::Quorum),
        Just(Level::All),
        Just(Level::LocalOne),
        Just(Level::LocalQuorum),
        Just(Level::EachQuorum),
        (1..=255u8).prop_map(Level::Exactly)
    ]
}

fn listing() -> impl Strategy<Value = Message> {
    let list = (any::<(u64, u64, u32, u32)>(), bytes(), bytes(), bytes()).prop_map(
        |((id, epoch, limit, bytes), after, until, prefix)| {
            let request =
                quorate_api::scan::ListRequest { id, epoch, after, until, prefix, limit, bytes };
            Message::List(Box::new(request))
        },
    );
    let records = proptest::collection::vec((bytes(), bytes()), 0..3);
    let listed = (any::<u64>(), records, proptest::option::of(bytes()))
        .prop_map(|(id, records, next)| Message::Listed { id, records, next });
    prop_oneof![list, listed]
}

fn operation() -> impl Strategy<Value = Operation> {
    prop_oneof![
        Just(Operation::Get),
        Just(Operation::GetNewest),
        any::<([String; 2], [String; 1])>().prop_map(|(add, remove)| {
            let (add, remove) = (add.into(), remove.into());
            Operation::Set(quorate_strategies::conflict::SetChange { add, remove })
        }),
        Just(Operation::Delete),
        any::<i64>().prop_map(Operation::Increment),
        (bytes(), bytes(), any::<u32>(), any::<Option<u64>>()).prop_map(
            |(value, content_type, flags, ttl_ms)| Operation::Put {
                value,
                content_type,
                flags,
                ttl_ms
            }
        )
    ]
}

pub(crate) fn some_request() -> impl Strategy<Value = quorate_api::Request> {
    let timeout = proptest::option::of(1..u32::MAX);
    let context = proptest::option::of(bytes());
    let options = (timeout, any::<Option<bool>>());
    (bytes(), operation(), proptest::option::of(level()), context, options).prop_map(
        |(key, operation, level, context, (timeout_ms, sloppy))| quorate_api::Request {
            key,
            operation,
            level,
            context,
            timeout_ms,
            sloppy,
        },
    )
}

fn shown() -> impl Strategy<Value = conflict::Shown> {
    (bytes(), bytes(), any::<u32>(), any::<Option<u64>>(), bytes()).prop_map(
        |(value, content_type, flags, expires_at_ms, version)| conflict::Shown {
            payload: Payload { value, content_type, flags, expires_at_ms },
            version: Version(version),
        },
    )
}

fn some_failure() -> impl Strategy<Value = quorate_api::Failure> {
    use quorate_api::Failure as F;
    let counts = || (any::<u32>(), any::<u32>(), any::<bool>());
    prop_oneof![
        (any::<u32>(), any::<u32>())
            .prop_map(|(needed, alive)| F::TooFewReplicas { needed, alive }),
        counts().prop_map(|(acks, needed, maybe_done)| F::TimedOut { acks, needed, maybe_done }),
        (counts(), ".{0,9}").prop_map(|((acks, needed, maybe_done), reason)| F::Refused {
            acks,
            needed,
            reason,
            maybe_done
        }),
        any::<bool>().prop_map(|maybe_done| F::Disconnected { maybe_done }),
        ".{0,9}".prop_map(|what| F::Overloaded { what }),
        any::<u32>().prop_map(|per_s| F::RateLimited { per_s }),
        ".{0,9}".prop_map(F::Invalid),
        ".{0,9}".prop_map(F::RejectedByResolver),
        bytes().prop_map(|context| F::OtherVersion { context }),
    ]
}

pub(crate) fn some_reply() -> impl Strategy<Value = quorate_api::Reply> {
    prop_oneof![
        (vec(shown(), 0..3), bytes()).prop_map(|(values, context)| quorate_api::Reply::Read(
            conflict::Answer { values, context }
        )),
        (bytes(), any::<u32>())
            .prop_map(|(context, stand_ins)| quorate_api::Reply::Written { context, stand_ins }),
        some_failure().prop_map(quorate_api::Reply::Failed),
    ]
}

fn payload() -> impl Strategy<Value = Payload> {
    (bytes(), bytes(), any::<u32>(), any::<Option<u64>>()).prop_map(
        |(value, content_type, flags, expires_at_ms)| Payload {
            value,
            content_type,
            flags,
            expires_at_ms,
        },
    )
}

fn record() -> impl Strategy<Value = Record> {
    let versions = btree_set(vec(any::<u8>(), 1..9), 0..4);
    (bytes(), versions, payload(), any::<bool>()).prop_map(|(context, versions, payload, live)| {
        let payload = live.then_some(payload.borrowed());
        let siblings = versions.iter().map(|version| Sibling { version, payload });
        Record::new(&context, &siblings.collect::<Vec<_>>())
    })
}

fn change() -> impl Strategy<Value = Change> {
    prop_oneof![
        payload().prop_map(Change::Put),
        Just(Change::Delete),
        any::<i64>().prop_map(Change::Increment)
    ]
}

fn ballot() -> impl Strategy<Value = quorate_api::Ballot> {
    any::<(u64, u64)>().prop_map(|(number, actor)| quorate_api::Ballot { number, actor })
}

fn reason() -> impl Strategy<Value = quorate_api::Refused> {
    use quorate_api::Refused as R;
    prop_oneof![
        any::<u64>().prop_map(|epoch| R::OtherEpoch { epoch }),
        Just(R::NotOwner),
        Just(R::Overloaded),
        Just(R::DiskFull),
        Just(R::Expired),
        Just(R::ReadOnly),
        ballot().prop_map(|promised| R::OtherBallot { promised }),
        Just(R::Bootstrapping),
        Just(R::EarlierIncarnation),
        ".{0,9}".prop_map(R::Resolver),
        (".{0,9}", any::<u64>()).prop_map(|(error, token)| R::Unreadable { error, token }),
        ".{0,9}".prop_map(R::Storage),
    ]
}

fn request() -> impl Strategy<Value = quorate_api::KeyRequest> {
    (any::<(u64, u64, u64, bool, bool, bool)>(), bytes()).prop_map(
        |((id, epoch, deadline_us, stand_in, for_read, syncs), key)| quorate_api::KeyRequest {
            id,
            key,
            epoch,
            deadline_us,
            stand_in,
            for_read,
            syncs,
        },
    )
}

fn about_keys() -> impl Strategy<Value = Message> {
    let context = || proptest::option::of(bytes());
    let attempt = any::<(u64, u64)>().prop_map(|(actor, time)| Attempt { actor, time });
    prop_oneof![
        (request(), change(), context(), attempt).prop_map(
            |(request, change, context, attempt)| Message::Apply {
                request,
                change: change.into(),
                context,
                attempt
            }
        ),
        (any::<u64>(), record(), bytes()).prop_map(|(id, record, token)| Message::Applied {
            id,
            record,
            token
        }),
        (request(), record(), any::<Option<u64>>()).prop_map(|(request, record, replaces)| {
            Message::Merge { request, record, replaces }
        }),
        (any::<u64>(), context())
            .prop_map(|(id, newer_version)| Message::Stored { id, newer_version }),
        request().prop_map(|request| Message::Read { request }),
        request().prop_map(|request| Message::ReadSynced { request }),
        listing(),
        (request(), any::<u64>()).prop_map(|(request, hash)| Message::Collect { request, hash }),
        (request(), ballot()).prop_map(|(request, ballot)| Message::Prepare { request, ballot }),
        (request(), ballot(), record())
            .prop_map(|(request, ballot, record)| { Message::Accept { request, ballot, record } }),
        (any::<u64>(), proptest::option::of(record()))
            .prop_map(|(id, record)| Message::Found { id, record }),
        (any::<u64>(), reason()).prop_map(|(id, reason)| Message::Refused { id, reason }),
        (any::<(u64, u64, bool)>(), bytes()).prop_map(|((id, epoch, only_gained), after)| {
            Message::Fetch { id, epoch, after, only_gained }
        }),
        any::<(u64, u64)>().prop_map(|(id, epoch)| Message::AskEpoch { id, epoch }),
        any::<(u64, bool, bool)>().prop_map(|(id, is_new, is_undecided)| Message::InEpoch {
            id,
            is_new,
            is_undecided
        }),
        (any::<(u64, bool)>(), vec((bytes(), record()), 0..3), context()).prop_map(
            |((id, is_new), records, next)| Message::Fetched { id, records, next, is_new }
        ),
    ]
}

fn about_members() -> impl Strategy<Value = Message> {
    let digest = any::<(u64, u64, u64)>().prop_map(|(id, incarnation, version)| {
        quorate_api::Digest { id: NodeId(id), incarnation, version }
    });
    let down = vec((any::<u64>().prop_map(NodeId), any::<u64>()), 0..3);
    let member = (any::<[u64; 5]>(), ".{0,9}", ".{0,9}", down).prop_map(
        |([id, incarnation, version, epoch, clean_epoch], grpc, http, down)| {
            quorate_api::MemberState {
                id: NodeId(id),
                incarnation,
                version,
                grpc,
                http,
                epoch,
                clean_epoch,
                down,
            }
        },
    );
    prop_oneof![
        any::<(u64, u64, bool)>().prop_map(|(incarnation, hears, unscheduled)| {
            Message::Heartbeat { incarnation, hears, unscheduled }
        }),
        vec(digest, 0..4).prop_map(|digests| Message::Gossip { digests }),
        bytes().prop_map(|rest| Message::Epoch([&b"{"[..], &rest].concat().into())),
        (any::<u64>(), bytes()).prop_map(|(epoch, summary)| Message::Compare { epoch, summary }),
        (any::<(u64, u64, u64, bool)>(), bytes()).prop_map(
            |((epoch, start, end, lacks), hashes)| {
                let range = TokenRange { start: Token(start), end: Token(end) };
                Message::Records { epoch, range, hashes, lacks }
            }
        ),
        (vec(member, 0..3), vec(any::<u64>().prop_map(NodeId), 0..3))
            .prop_map(|(members, wanted)| Message::GossipReply { members, wanted }),
    ]
}

pub fn message() -> impl Strategy<Value = Message> {
    prop_oneof![about_keys(), about_members()]
}

pub fn header() -> impl Strategy<Value = Header> {
    any::<([u64; 5], [u64; 5])>().prop_map(
        |([from, to, epoch, clock, incarnation], [sent_us, wall_us, sequence, heard, heard_us])| {
            let heard = LastHeard {
                incarnation: heard,
                sent_us: heard_us,
                held_us: heard_us / 2,
                mark: heard / 3,
            };
            let (from, to) = (NodeId(from), NodeId(to));
            Header {
                from,
                to,
                epoch,
                clock,
                incarnation,
                sent_us,
                wall_us,
                sequence,
                heard,
                votes: clock % 2 == 0,
            }
        },
    )
}
