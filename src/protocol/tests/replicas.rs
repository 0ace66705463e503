//! One node alone, message by message: latches, durability, refusals.

use super::*;
use quorate_api::{KeyRequest, Refused, RequestId};
use quorate_strategies::conflict::{Attempt, Change, Payload, Stamp};

/// Node 1 of three, and a peer that sends it what it likes.
struct Solo {
    node: Node,
    now: Now,
    /// Batches that the peer has sent.
    sent: u64,
}

const PEER: NodeId = NodeId(2);
/// A second after the start.
const LATER_US: u64 = 2_000_000;
const KEY: Bytes = Bytes::from_static(b"apple");

impl Solo {
    fn new() -> Solo {
        let now = Now { mono_us: 1_000_000, wall_us: WALL_US };
        let boot = Boot { incarnation: 1, actor: 77 };
        let node = node(settings(3, 3), boot, now);
        Solo { node, now, sent: 0 }
    }

    /// What the node does, timers aside.
    fn step(&mut self, input: Input) -> Vec<Effect> {
        let mut out = effects(&mut self.node, self.now, input);
        out.retain(|effect| !matches!(effect, Effect::Timer { .. }));
        out
    }

    fn tell(&mut self, message: Message) -> Vec<Effect> {
        self.tell_at_epoch(1, message)
    }

    fn tell_at_epoch(&mut self, epoch: u64, mut message: Message) -> Vec<Effect> {
        if let Message::Read { request } = &mut message {
            request.epoch = epoch;
        }
        let clock = WALL_US << 12;
        let (to, incarnation, sent_us) = (NodeId(1), 1, self.now.mono_us);
        self.sent += 1;
        let (from, wall_us, sequence) = (PEER, WALL_US, self.sent);
        let heard = LastHeard { incarnation: 1, sent_us, held_us: 0, mark: 0 };
        let header = Header {
            from,
            to,
            epoch,
            clock,
            incarnation,
            sent_us,
            wall_us,
            sequence,
            heard,
            votes: true,
        };
        self.step(Input::Peer { header, messages: vec![message] })
    }

    /// Sends a message that must lead to a load, and gives its ticket.
    fn tell_and_load(&mut self, message: Message) -> Ticket {
        match self.tell(message).as_slice() {
            [Effect::Load { ticket, .. }] => *ticket,
            other => panic!("expected one load, found {other:?}"),
        }
    }
}

fn record(time: u64, value: &'static str) -> Record {
    let payload = Payload { value: Bytes::from_static(value.as_bytes()), ..Payload::default() };
    let stamp = Stamp::new(5, time);
    let resolver = settings(3, 3).conflict.build();
    resolver.apply(None, &Change::Put(payload), None, stamp).unwrap().record
}

fn of_key(id: RequestId) -> KeyRequest {
    KeyRequest {
        id,
        key: KEY,
        epoch: 1,
        deadline_us: LATER_US,
        stand_in: false,
        for_read: false,
        syncs: false,
    }
}

fn merge(id: RequestId, record: Record) -> Message {
    Message::Merge { request: of_key(id), record, replaces: None }
}

fn read(id: RequestId) -> Message {
    Message::Read { request: of_key(id) }
}

fn stored(id: RequestId, newer_version: Option<Bytes>) -> Message {
    Message::Stored { id, newer_version }
}

fn apply(id: RequestId, value: &'static str) -> Message {
    let payload = Payload { value: Bytes::from_static(value.as_bytes()), ..Payload::default() };
    apply_to(of_key(id), Change::Put(payload))
}

fn apply_to(request: KeyRequest, change: Change) -> Message {
    Message::Apply { request, change: change.into(), context: None, attempt: Attempt::default() }
}

/// The save among some effects: ticket and bytes.
fn save(effects: &[Effect]) -> (Ticket, Record) {
    let saves = effects.iter().filter_map(|effect| match effect {
        Effect::Save { ticket, record, .. } => Some((*ticket, record.clone())),
        _ => None,
    });
    let saves = saves.collect::<Vec<_>>();
    assert_eq!(saves.len(), 1, "{effects:?}");
    (saves[0].0, Record::decode(saves[0].1.clone()).unwrap())
}

/// What is sent to the peer, as text.
fn sent(effects: &[Effect]) -> Vec<Message> {
    let messages = effects.iter().filter_map(|effect| match effect {
        Effect::Send { to: PEER, message } => Some(message.clone()),
        _ => None,
    });
    messages.collect()
}

#[test]
fn changes_of_one_key_queue_behind_its_load_and_are_made_in_order() {
    let mut solo = Solo::new();
    let ticket = solo.tell_and_load(apply(1, "red"));
    assert!(solo.tell(apply(2, "green")).is_empty(), "waits in the latch");
    assert_eq!(solo.node.status().in_flight.queued, 2);
    let effects = solo.step(Input::Loaded { ticket, result: Ok(None) });
    let saves = effects.iter().filter_map(|effect| match effect {
        Effect::Save { record, .. } => Some(Record::decode(record.clone()).unwrap()),
        _ => None,
    });
    let saves = saves.collect::<Vec<_>>();
    let resolver = settings(3, 3).conflict.build();
    let shown = |record| resolver.answer(record, 0).values[0].payload.value.clone();
    assert_eq!(saves.iter().map(shown).collect::<Vec<_>>(), ["red", "green"]);
    assert_eq!(resolver.merge(&saves[0], &saves[1]), saves[1], "the second builds on the first");
    let ids = sent(&effects).into_iter().map(|message| match message {
        Message::Applied { id, .. } => id,
        other => panic!("expected an Applied, found {other:?}"),
    });
    assert_eq!(ids.collect::<Vec<_>>(), [1, 2]);
}

#[test]
fn a_hot_key_does_not_wait_for_the_disk() {
    let mut solo = Solo::new();
    let ticket = solo.tell_and_load(merge(1, record(10, "red")));
    let (first, _) = save(&solo.step(Input::Loaded { ticket, result: Ok(None) }));
    let (second, record) = save(&solo.tell(merge(2, record(20, "green"))));
    let resolver = settings(3, 3).conflict.build();
    assert_eq!(resolver.answer(&record, 0).values[0].payload.value, "green");
    let answer = sent(&solo.step(Input::Saved { ticket: first, result: Ok(()) }));
    assert_eq!(answer, [stored(1, None)]);
    let answer = sent(&solo.step(Input::Saved { ticket: second, result: Ok(()) }));
    assert_eq!(answer, [stored(2, None)]);
    solo.tell_and_load(merge(3, record));
}

#[test]
fn a_merge_that_changes_nothing_is_confirmed_only_when_what_it_equals_is_durable() {
    let mut solo = Solo::new();
    let ticket = solo.tell_and_load(merge(1, record(10, "red")));
    let (ticket, _) = save(&solo.step(Input::Loaded { ticket, result: Ok(None) }));
    assert!(solo.tell(merge(2, record(10, "red"))).is_empty());
    assert!(solo.tell(merge(3, record(5, "older"))).is_empty());
    let answer = sent(&solo.step(Input::Saved { ticket, result: Ok(()) }));
    let latest = || Some(record(10, "red").first().unwrap().version.to_vec().into());
    assert_eq!(answer, [stored(1, None), stored(2, None), stored(3, latest())]);
    let ticket = solo.tell_and_load(merge(4, record(5, "older")));
    let held = Ok(Some(record(10, "red").bytes().clone()));
    let effects = solo.step(Input::Loaded { ticket, result: held });
    assert_eq!(sent(&effects), [stored(4, latest())]);
    assert_eq!(effects.len(), 1, "nothing is saved: {effects:?}");
    assert_eq!(solo.node.status().in_flight, InFlight::default());
}

#[test]
fn after_a_failed_save_nothing_builds_on_what_may_not_be_durable() {
    let mut solo = Solo::new();
    let ticket = solo.tell_and_load(merge(1, record(10, "red")));
    let (first, _) = save(&solo.step(Input::Loaded { ticket, result: Ok(None) }));
    let (second, _) = save(&solo.tell(merge(2, record(20, "green"))));
    let error = || Err("disk full".to_string());
    let refused = |id, error: &str| Message::Refused { id, reason: Refused::Storage(error.into()) };
    let answer = sent(&solo.step(Input::Saved { ticket: first, result: error() }));
    assert_eq!(answer, [refused(1, "disk full")]);
    let answer = sent(&solo.tell(merge(3, record(20, "green"))));
    assert_eq!(answer, [Message::Refused { id: 3, reason: Refused::ReadOnly }]);
    solo.step(Input::Saved { ticket: second, result: error() });
    let answer = sent(&solo.tell(apply(4, "blue")));
    assert_eq!(answer, [Message::Refused { id: 4, reason: Refused::ReadOnly }]);
    solo.tell_and_load(read(5));
    assert!(solo.node.why_not_ready().is_some_and(|why| why.contains("its disk")));
}

#[test]
fn a_change_that_waited_for_its_record_is_refused_when_a_save_failed_meanwhile() {
    let mut solo = Solo::new();
    let ticket = solo.tell_and_load(merge(1, record(10, "red")));
    let (save, _) = save(&solo.step(Input::Loaded { ticket, result: Ok(None) }));
    let other = Bytes::from_static(b"plum");
    let payload = Payload { value: Bytes::from_static(b"blue"), ..Payload::default() };
    let change = Change::Put(payload);
    let ticket = solo.tell_and_load(apply_to(KeyRequest { key: other, ..of_key(2) }, change));
    solo.step(Input::Saved { ticket: save, result: Err("disk full".to_string()) });
    let answer = sent(&solo.step(Input::Loaded { ticket, result: Ok(None) }));
    assert_eq!(answer, [Message::Refused { id: 2, reason: Refused::ReadOnly }]);
}

#[test]
fn a_record_that_could_not_travel_is_not_made() {
    let mut solo = Solo::new();
    let value = Bytes::from(vec![7; 33 << 20]);
    let change = Change::Put(Payload { value, ..Payload::default() });
    let ticket = solo.tell_and_load(apply_to(of_key(1), change));
    let answer = sent(&solo.step(Input::Loaded { ticket, result: Ok(None) }));
    match answer.as_slice() {
        [Message::Refused { id: 1, reason: Refused::Resolver(why) }] => {
            assert!(why.contains("allowed: 33423360"), "{why}");
        }
        other => panic!("expected one refusal, found {other:?}"),
    }
}

#[test]
fn bytes_that_are_no_record_are_an_error_and_not_a_panic() {
    let mut solo = Solo::new();
    for (id, message) in [(1, read(1)), (2, apply(2, "red"))] {
        let ticket = solo.tell_and_load(message);
        let junk = Ok(Some(Bytes::from_static(b"junk")));
        let answer = sent(&solo.step(Input::Loaded { ticket, result: junk }));
        match answer.as_slice() {
            [Message::Refused { id: refused, reason: Refused::Unreadable { .. } }] => {
                assert_eq!(*refused, id);
            }
            other => panic!("expected one refusal, found {other:?}"),
        }
    }
    assert_eq!(solo.node.status().in_flight, InFlight::default());
}

#[test]
fn work_whose_client_no_longer_waits_is_dropped() {
    let mut solo = Solo::new();
    for (id, message) in [(1, read(1)), (2, apply(2, "red"))] {
        let ticket = solo.tell_and_load(message);
        solo.now.mono_us += 1_000_000;
        let effects = solo.step(Input::Loaded { ticket, result: Ok(None) });
        assert_eq!(sent(&effects), [Message::Refused { id, reason: Refused::Expired }]);
        assert_eq!(effects.len(), 1, "nothing was saved");
    }
    let ticket = solo.tell_and_load(read(3));
    let answer = sent(&solo.step(Input::Skipped { ticket }));
    assert_eq!(answer, [Message::Refused { id: 3, reason: Refused::Expired }]);
    assert_eq!((solo.node.counters().refused_expired, solo.node.in_flight().loads), (3, 0));
}

#[test]
fn writes_that_a_large_record_refuses_are_shed_when_they_come_in_a_flood() {
    let (mut solo, value) = (Solo::new(), Bytes::from(vec![7; 30 << 20]));
    let change = Change::Put(Payload { value, ..Payload::default() });
    let held = settings(3, 3).conflict.build().apply(None, &change, None, Stamp::new(5, 1));
    let held = held.unwrap().record.bytes().clone();
    let mut is_shed = |after_us: u64| {
        solo.now.mono_us += after_us;
        let request = KeyRequest { deadline_us: 9_000_000, ..of_key(2) };
        let ticket = solo.tell_and_load(apply_to(request, Change::Increment(1)));
        let answer = sent(&solo.step(Input::Loaded { ticket, result: Ok(Some(held.clone())) }));
        answer == [Message::Refused { id: 2, reason: Refused::Overloaded }]
    };
    assert_eq!((0..12).position(|_| is_shed(0)), Some(9), "256 MB at once");
    assert!(!is_shed(200_000));
}

#[test]
fn requests_of_another_epoch_are_refused_and_a_newer_one_is_noted() {
    let mut solo = Solo::new();
    for epoch in [0, 9] {
        let answer = sent(&solo.tell_at_epoch(epoch, read(1)));
        assert_eq!(answer, [Message::Refused { id: 1, reason: Refused::OtherEpoch { epoch: 1 } }]);
    }
    assert_eq!(solo.node.status().newest_epoch, 9);
}

#[test]
fn a_key_of_others_is_refused() {
    let settings = settings(5, 3);
    let now = Now { mono_us: 1_000_000, wall_us: WALL_US };
    let boot = Boot { incarnation: 1, actor: 77 };
    let node = node(settings, boot, now);
    let mut solo = Solo { node, now, sent: 0 };
    let foreign = (0..100)
        .map(|index| Bytes::from(format!("key{index}")))
        .find(|key| !solo.node.routing.owners(key).contains(&NodeId(1)))
        .unwrap();
    let request = KeyRequest { key: foreign, ..of_key(1) };
    let answer = sent(&solo.tell(Message::Read { request }));
    assert_eq!(answer, [Message::Refused { id: 1, reason: Refused::NotOwner }]);
}

#[test]
fn changes_that_wait_for_a_read_of_the_disk_are_bounded_in_bytes() {
    let (mut solo, value) = (Solo::new(), Bytes::from(vec![7; 8 << 20]));
    let change = Change::Put(Payload { value, ..Payload::default() });
    let large = || apply_to(of_key(2), change.clone());
    let ticket = solo.tell_and_load(large());
    let refused = [Message::Refused { id: 2, reason: Refused::Overloaded }];
    assert_eq!((1..30).find(|_| sent(&solo.tell(large())) == refused), Some(17));
    let frame = Bytes::from(vec![7; 1 << 20]);
    let small = Change::Put(Payload { value: frame.slice(..9), ..Payload::default() });
    assert_eq!(sent(&solo.tell(apply_to(of_key(3), small))), []);
    assert!(frame.is_unique(), "a small change waits without its frame");
    solo.step(Input::Loaded { ticket, result: Err("no answer".into()) });
    solo.tell_and_load(large());
}

#[test]
fn a_full_replica_answers_overloaded() {
    let mut solo = Solo::new();
    let limit = 64 * 3;
    for id in 1..=limit {
        solo.tell(merge(id, record(10 + id, "red")));
    }
    let answer = sent(&solo.tell(read(999)));
    assert_eq!(answer, [Message::Refused { id: 999, reason: Refused::Overloaded }]);
}

#[test]
fn an_answer_to_a_request_of_an_earlier_incarnation_names_nothing() {
    let first_id = |incarnation| {
        let now = Now { mono_us: 1_000_000, wall_us: WALL_US };
        let boot = Boot { incarnation, actor: 77 };
        let mut node = node(settings(1, 1), boot, now);
        let out = effects(&mut node, now, Input::Client { tag: 1, request: get("apple") });
        let load = out.iter().find_map(|effect| match effect {
            Effect::Load { ticket, .. } => Some(*ticket),
            _ => None,
        });
        load.unwrap()
    };
    assert_ne!(first_id(1), first_id(2));
    assert_eq!(first_id(1), first_id(1));
}

#[test]
fn hints_whose_other_owners_are_down_do_not_hold_up_the_rest() {
    let mut cluster = Cluster::start(settings(7, 3));
    cluster.run(500 * MS);
    cluster.crash(NodeId(4));
    cluster.run(1_000 * MS);
    let keys: Vec<Bytes> = (0..2_500).map(|key| format!("key{key}").into()).collect();
    for key in &keys {
        token(cluster.call(2, Request { key: key.clone(), ..put("", "v") }));
    }
    let dead = [NodeId(7), NodeId(1)];
    dead.iter().for_each(|id| cluster.crash(*id));
    cluster.run(1_000 * MS);
    cluster.boot(NodeId(4), 101);
    cluster.run(60_000 * MS);
    let routing = &cluster.node(2).routing;
    let (mut repaired, mut waiting) = (0, 0);
    for key in &keys {
        let owners = routing.owners(key);
        if !owners.contains(&NodeId(4)) {
            continue;
        }
        match owners.iter().all(|id| *id == NodeId(4) || dead.contains(id)) {
            true => waiting += 1,
            false => {
                let place = routing.storage_key(key);
                assert!(cluster.disks[&NodeId(4)].contains_key(&place), "{key:?}: {owners:?}");
                repaired += 1;
            }
        }
    }
    assert!(waiting > 64 && repaired > 64, "{waiting} and {repaired}");
}

#[test]
fn changes_that_a_new_epoch_refuses_give_their_room_back() {
    let mut solo = Solo::new();
    // A node follows no peer before it knows what it has voted for.
    solo.step(Input::Loaded { ticket: crate::io::tickets::NEXT_EPOCH, result: Ok(None) });
    let ticket = solo.tell_and_load(merge(1, record(10, "red")));
    solo.tell(merge(2, record(20, "green")));
    let mut state = solo.node.cluster_state();
    state.members.retain(|it| it.id != solo.node.settings.id);
    state.epoch += 2;
    solo.tell(Message::Epoch(state.encode()));
    assert_eq!(solo.node.in_flight().queued, 1);
    solo.step(Input::Loaded { ticket, result: Ok(None) });
    assert_eq!(solo.node.in_flight().queued_bytes, 0);
}
