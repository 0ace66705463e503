//! The frames of every release keep their bytes and their meaning. A fixture has one frame per
//! line, and is never regenerated.

use crate::frame::{BadFrame, Batch, Frame, Frames, Kind, single};
use crate::{
    Ask, Codec, CompactionReport, FactorChange, HotKey, Keyspace, MemberStatus, MembersChange,
    MembersReply, Question, StatusReply, Told, Unreadable,
};
use bytes::Bytes;
use proptest::prelude::*;
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};
use quorate_api::cluster::Hello;
use quorate_api::order::Order;
use quorate_api::scan::{Detail, ListRequest, Scan};
use quorate_api::{
    Ballot, Digest, Failure, Header, KeyRequest, LastHeard, Level, MemberState, Message, Operation,
    Refused, Reply, Request,
};
use quorate_strategies::conflict::{
    Answer, Attempt, Change, Payload, Record, SetChange, Shown, Sibling, Version,
};
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::{NodeId, Token};
use std::fmt::Debug;

fn receive(bytes: &[u8]) -> Result<Frame, BadFrame> {
    let mut frames = Frames::default();
    frames.room().extend_from_slice(bytes);
    frames.next_frame().map(Option::unwrap)
}

/// The frame in hexadecimal. Checks that it decodes to the same values.
fn line<F: Codec + Debug + PartialEq, T: Codec + Debug + PartialEq>(
    kind: Kind,
    front: F,
    items: &[T],
) -> String {
    let mut batch = Batch::new(kind);
    items.iter().for_each(|item| batch.push(item));
    let bytes = if items.is_empty() { single(kind, &front) } else { batch.seal(&front).to_vec() };
    let (found, mut input) = receive(&bytes).unwrap().open::<F>().unwrap();
    assert_eq!(found, front);
    for item in items {
        assert!(input.next_item().unwrap());
        assert_eq!(input.rest::<T>().unwrap(), *item);
    }
    format!("{kind:?} {:x}\n", Bytes::from(bytes))
}

fn alone(kind: Kind, front: impl Codec + Debug + PartialEq) -> String {
    line::<_, ()>(kind, front, &[])
}

fn front() -> (Header, u64) {
    let heard = LastHeard { incarnation: 9, sent_us: 10, held_us: 11, mark: 12 };
    let (from, to, votes) = (NodeId(1), NodeId(2), true);
    let [epoch, clock, incarnation, sent_us, wall_us, sequence] = [3, 4, 5, 6, 7, 8];
    (Header { from, to, epoch, clock, incarnation, sent_us, wall_us, sequence, heard, votes }, 13)
}

fn payload() -> Payload {
    Payload { value: "value".into(), content_type: "type".into(), flags: 1, expires_at_ms: Some(2) }
}

fn messages() -> Vec<Message> {
    let (id, epoch, deadline_us, incarnation, version, clean_epoch) = (1, 2, 3, 4, 5, 6);
    let (stand_in, for_read, syncs) = (true, false, true);
    let request =
        || KeyRequest { id, key: "key".into(), epoch, deadline_us, stand_in, for_read, syncs };
    let value = payload();
    let record =
        || Record::new(b"context", &[Sibling { version: b"v", payload: Some(value.borrowed()) }]);
    let (ballot, attempt) = (Ballot { number: 7, actor: 8 }, Attempt { actor: 9, time: 10 });
    let apply = |it| Message::Apply {
        request: request(),
        change: Box::new(it),
        context: Some("c".into()),
        attempt,
    };
    let (grpc, http, down) = ("g:1".into(), "h:2".into(), vec![(NodeId(11), 12)]);
    let member =
        MemberState { id: NodeId(1), incarnation, version, grpc, http, epoch, clean_epoch, down };
    let range = TokenRange { start: Token(13), end: Token(14) };
    vec![
        apply(Change::Put(payload())),
        apply(Change::Delete),
        apply(Change::Increment(-1)),
        Message::Applied { id, record: record(), token: "t".into() },
        Message::Merge { request: request(), record: record(), replaces: Some(15) },
        Message::Stored { id, newer_version: Some("n".into()) },
        Message::Read { request: request() },
        Message::Found { id, record: Some(record()) },
        Message::Heartbeat { incarnation, hears: 16, unscheduled: true },
        Message::Gossip { digests: vec![Digest { id: NodeId(1), incarnation, version }] },
        Message::GossipReply { members: vec![member], wanted: vec![NodeId(17)] },
        Message::Fetch { id, epoch, after: "a".into(), only_gained: true },
        Message::Fetched { id, records: vec![("k".into(), record())], next: None, is_new: true },
        Message::Prepare { request: request(), ballot },
        Message::Accept { request: request(), ballot, record: record() },
        Message::Epoch("{}".into()),
        Message::Compare { epoch, summary: "s".into() },
        Message::Records { epoch, range, hashes: "hash".into(), lacks: true },
        Message::Collect { request: request(), hash: 18 },
        Message::ReadSynced { request: request() },
        Message::AskEpoch { id, epoch },
        Message::InEpoch { id, is_new: true, is_undecided: false },
    ]
}

fn refusals() -> [Message; 12] {
    let reasons = [
        Refused::OtherEpoch { epoch: 2 },
        Refused::NotOwner,
        Refused::Overloaded,
        Refused::Expired,
        Refused::Resolver("r".into()),
        Refused::Storage("s".into()),
        Refused::ReadOnly,
        Refused::EarlierIncarnation,
        Refused::Unreadable { error: "e".into(), token: 3 },
        Refused::Bootstrapping,
        Refused::OtherBallot { promised: Ballot { number: 4, actor: 5 } },
        Refused::DiskFull,
    ];
    reasons.map(|reason| Message::Refused { id: 1, reason })
}

fn requests() -> Vec<(u64, Request)> {
    let put =
        Operation::Put { value: "v".into(), content_type: "t".into(), flags: 1, ttl_ms: Some(2) };
    let operations = [Operation::Get, put, Operation::Delete, Operation::Increment(-3)];
    let levels = [Level::One, Level::Two, Level::Quorum, Level::All, Level::Exactly(4), Level::Own];
    let request = |(level, operation)| Request {
        key: "key".into(),
        operation,
        level: Some(level),
        context: Some("c".into()),
        timeout_ms: Some(5),
        sloppy: Some(false),
    };
    (1..).zip(levels.into_iter().zip(operations.into_iter().cycle()).map(request)).collect()
}

fn replies() -> Vec<(u64, Reply)> {
    let (acks, needed, maybe_done) = (1, 2, true);
    let failures = [
        Failure::TooFewReplicas { needed, alive: 1 },
        Failure::TimedOut { acks, needed, maybe_done },
        Failure::Disconnected { maybe_done },
        Failure::Refused { acks, needed, reason: "r".into(), maybe_done },
        Failure::Overloaded { what: "w".into() },
        Failure::Invalid("i".into()),
        Failure::OtherVersion { context: "c".into() },
        Failure::RejectedByResolver("r".into()),
        Failure::RateLimited { per_s: 3 },
    ];
    let values = vec![Shown { payload: payload(), version: Version("v".into()) }];
    let done = [
        Reply::Read(Answer { values, context: "c".into() }),
        Reply::Written { context: "c".into(), stand_ins: 4 },
    ];
    (1..).zip(done.into_iter().chain(failures.map(Reply::Failed))).collect()
}

fn member() -> MemberStatus {
    MemberStatus {
        id: 1,
        incarnation: 2,
        grpc: "g:1".into(),
        http: "h:2".into(),
        verdict: "up".into(),
        score: 0.5,
        weight: 3,
        rack: "r".into(),
        data_center: "d".into(),
        owns_first: 0.25,
        owns_any: 0.75,
        change: "joining".into(),
        epoch: 4,
    }
}

fn status() -> StatusReply {
    StatusReply {
        id: 1,
        incarnation: 2,
        epoch: 3,
        ready: true,
        members: vec![member()],
        partitioning: "p".into(),
        replicas: 4,
        conflict: "c".into(),
        compaction: "m".into(),
        detection: "d".into(),
        repair: "r".into(),
        engine: "e".into(),
        version: "0.1.0".into(),
        data_bytes: 5,
        behind: vec![6],
        comparing: false,
        differing_keys: 7,
        behind_for_ms: vec![8],
        hints_paused: true,
        problem: "o".into(),
        hot_keys: vec![HotKey { key: "k".into(), share: 0.5 }],
        handoff: "h".into(),
        oldest_write_ms: 9,
        hints_dropped: 10,
        fingerprint: 11,
    }
}

#[test]
fn format_9_is_unchanged() {
    let (join, settings) = (Some(member()), "{}".into());
    let change = MembersChange { join, settings, leave: vec![5], cancel: false, force: true };
    let asks =
        [Ask::Status, Ask::Members(change), Ask::Repair, Ask::Hints { pause: true }, Ask::Scrub];
    let lines = [
        line(Kind::Messages, front(), &messages()),
        line(Kind::Messages, front(), &refusals()),
        line(Kind::Requests, 1u64, &requests()),
        line(Kind::Replies, (), &replies()),
        alone(Kind::Ping, ()),
        alone(Kind::Pong, (NodeId(1), 2u64)),
        asks.map(|ask| alone(Kind::Ask, ask)).concat(),
        alone(Kind::Told, Told::Status(status())),
        alone(Kind::Told, Told::Members(MembersReply { state: "{}".into(), fingerprint: 1 })),
        alone(Kind::Told, Told::Refused("why".into())),
        alone(Kind::End, "why".to_string()),
    ];
    assert_eq!(lines.concat(), include_str!("fixtures/format-9.hex"));
}

fn later_messages() -> Vec<Message> {
    let (id, epoch, deadline_us, stand_in, for_read, syncs) = (1, 2, 3, false, true, false);
    let request =
        || KeyRequest { id, key: "key".into(), epoch, deadline_us, stand_in, for_read, syncs };
    let (after, until, prefix) = ("a".into(), "u".into(), "p".into());
    let (through, known) = (Some("t".into()), "k".into());
    let (newer_version, refused) = (Some("n".into()), Some(Refused::NotOwner));
    let (change, attempt) = (Box::new(Change::Set(set_change())), Attempt { actor: 4, time: 5 });
    vec![
        Message::Apply { request: request(), change, context: None, attempt },
        Message::Relay { request: request(), record: tombstone(), others: [NodeId(6)].into() },
        Message::Relayed { id, owner: NodeId(7), newer_version, refused },
        Message::FetchMissing { id, epoch, after: "a".into(), through, known, only_gained: true },
        Message::List(Box::new(ListRequest {
            id,
            epoch,
            after,
            until,
            prefix,
            limit: 8,
            bytes: 9,
        })),
        Message::Listed { id, records: vec![("k".into(), "r".into())], next: Some("n".into()) },
    ]
}

fn set_change() -> SetChange {
    SetChange { add: vec!["a".into()], remove: vec!["r".into()] }
}

fn tombstone() -> Record {
    Record::new(b"context", &[Sibling { version: b"v", payload: None }])
}

fn later_operations() -> Vec<Operation> {
    let scan = |detail| Scan::new("p", 1, detail).at("c".into());
    let mut partial = scan(Detail::Records).between("s", "e");
    partial.partial = true;
    let scans = [scan(Detail::Keys), scan(Detail::Values).between("s", ""), partial];
    let atomics = [
        (Update::Put { value: "v".into(), expiry: Expiry::Default }, Condition::Always),
        (Update::Delete, Condition::Absent),
        (Update::Append("a".into()), Condition::Present),
        (Update::Add(-2), Condition::Equals("e".into())),
        (Update::AddFloat("1.5".into()), Condition::Persistent),
        (Update::Expire(Expiry::Never), Condition::Expiring),
        (Update::Expire(Expiry::Keep), Condition::Extends),
        (Update::Expire(Expiry::AfterMs(3)), Condition::Shortens),
        (Update::Expire(Expiry::AtMs(4)), Condition::ShortensExpiring),
    ];
    let atomic = |(update, it)| Atomic::new(update).only_if(it).returning_previous(true).into();
    [Operation::Restore(tombstone()), Operation::Set(set_change()), Operation::GetNewest]
        .into_iter()
        .chain(scans.map(|it| Operation::Scan(Box::new(it))))
        .chain(atomics.map(atomic))
        .collect()
}

/// The fixture ends with a sum that asks for the previous value, which no node carries out. That
/// flag is its last byte.
fn later_operations_line() -> String {
    let mut operations = later_operations();
    operations.push(Operation::Sum(5));
    line(Kind::Requests, 1u64, &operations);
    let mut sum = Vec::new();
    operations.pop().unwrap().put(&mut sum);
    assert_eq!(sum.pop(), Some(0));
    sum.push(1);
    assert!(Operation::take(&mut crate::Input::new(sum.clone().into())).is_err());
    let mut batch = Batch::new(Kind::Requests);
    operations.iter().for_each(|it| batch.push(it));
    batch.push(&super::frames::Raw(sum));
    format!("Requests {:x}\n", Bytes::copy_from_slice(batch.seal(&1u64)))
}

#[test]
fn the_reply_to_a_sum_has_the_bytes_of_a_read() {
    let (_, Reply::Read(answer)) = replies().remove(0) else { panic!("the first is a read") };
    let [sum, read] = [Reply::Sum(answer.clone().into()), Reply::Read(answer)];
    assert_eq!(single(Kind::Replies, &sum), single(Kind::Replies, &read));
}

fn orders() -> [Order; 7] {
    [
        Order::DropKeyspace { name: "k".into(), deletes_data: true },
        Order::NameDataCenter { name: "d".into() },
        Order::SetRacks { racks: [(NodeId(1), "r".into())].into() },
        Order::AdmitDisks,
        Order::AcknowledgeLoss { epoch: 2 },
        Order::PlanRebalance { id: 3, window_ms: 4 },
        Order::Rebalance { id: 5 },
    ]
}

/// What format 9 has gained up to 0.4.0. `named.rs` pins the messages with a name.
#[test]
fn the_frames_of_4d58bf61_are_unchanged() {
    let (name, prefix, conflict) = ("n".into(), "p".into(), Some("c".into()));
    let keyspace =
        Keyspace { name, prefix, conflict, linearizable: true, r: 1, w: 2, ttl_ms: Some(3) };
    let asks = [
        Ask::SetFactor(FactorChange { n: "3".into(), leave: vec![4], force: true }),
        Ask::Compact { start: true },
        Ask::CreateKeyspace(keyspace),
    ];
    let error = "e".into();
    let report =
        CompactionReport { started: 1, finished: 2, bytes_before: 3, bytes_after: 4, error };
    let mut hello = serde_json::from_str::<Hello>(HELLO).unwrap();
    hello.agreement = None;
    let command = |order: Order| {
        let question = Question { ask: Ask::Order(order.into()), hello: hello.clone() };
        let bytes = question.clone().encode();
        assert_eq!(Question::decode(receive(&bytes).unwrap()).unwrap(), question);
        format!("Ask {:x}\n", Bytes::from(bytes))
    };
    let lines = [
        line(Kind::Messages, front(), &later_messages()),
        later_operations_line(),
        line(Kind::Requests, 1u64, &[Level::LocalOne, Level::LocalQuorum, Level::EachQuorum]),
        asks.map(|ask| alone(Kind::Ask, ask)).concat(),
        alone(Kind::Told, Told::Compaction(report)),
        orders().map(command).concat(),
    ];
    assert_eq!(lines.concat(), include_str!("fixtures/format-9-4d58bf61.hex"));
}

const HELLO: &str = r#"{
    "version": "0.2.0", "formats": [9], "features": ["cluster_state"], "of_a_later_release": 1,
    "agreement": {
        "id": 18446744073709551615, "revision": 1, "fingerprint": 2, "features": ["cluster_state"],
        "settings": {
            "replicas": 3, "partitioning": "hash_slots", "conflict": "lww", "linearizable": ["l"]
        }
    }
}"#;

#[test]
fn the_hello_is_unchanged() {
    let own = || serde_json::from_str::<Hello>(HELLO).unwrap();
    let batch = [Message::Hello(own().into())];
    let lines =
        [line(Kind::Messages, front(), &batch), alone(Kind::Pong, ((NodeId(1), 2u64), own()))];
    assert_eq!(lines.concat(), include_str!("fixtures/format-9-hello.hex"));
}

#[test]
fn a_missing_hello_is_that_of_too_old_a_release() {
    let error = Question::decode(receive(&single(Kind::Ask, &Ask::Scrub)).unwrap()).unwrap_err();
    assert!(error.to_string().contains("roll to 0.4.0 first"), "{error}");
    assert!(Hello::new(None).formats.contains(&crate::frame::FORMAT));
}

proptest! {
    #[test]
    fn a_truncated_hello_is_an_error(length in 0..HELLO.len()) {
        let found = super::named::read(format!("hello {}", &HELLO[..length]).as_bytes());
        prop_assert!(matches!(found, Err(Unreadable::Hello(_))));
    }
}
