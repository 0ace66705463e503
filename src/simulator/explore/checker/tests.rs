//! Each invariant can be violated: an idle cluster, and invented replies.
#![allow(clippy::unwrap_used)]

use super::*;
use crate::log::Log;
use crate::scenario::{ClientRequest, Observer, Setup, put};
use crate::world::{Crash, SimOutput, StartOptions};
use quorate_api::{Failure, Level};
use quorate_strategies::conflict::{Payload, Record, Shown, Sibling, Version};

/// An idle cluster with invented replies.
struct Fake {
    world: World,
    observer: Checker,
    tags: ClientTag,
}

impl Fake {
    fn new(pairs: &[(&str, &str)]) -> Self {
        let pair = |(name, value): &(&str, &str)| (name.to_string(), value.to_string());
        let config = Setup(pairs.iter().map(pair).collect()).config().unwrap();
        let observer = Checker::new(&config);
        Fake { world: World::new(config, Log::Off).unwrap(), observer, tags: 0 }
    }

    fn siblings() -> Self {
        Fake::new(&[("conflict", "vector_clock")])
    }

    fn counter() -> Self {
        Fake::new(&[("conflict", "crdt"), ("conflict.type", "pn_counter")])
    }

    fn tick(&mut self, us: u64) {
        let until_us = self.world.now_us() + us;
        while self.world.advance(until_us) {}
    }

    fn send(&mut self, operation: Operation, context: Option<Bytes>) -> SentRequest {
        self.tags += 1;
        let reads = operation == Operation::Get;
        let mut request = ClientRequest::new(NodeId(1), "k", operation);
        request.level = reads.then_some(Level::All);
        let sent = SentRequest { tag: self.tags, request, context, at_us: self.world.now_us() };
        self.observer.on_request(&self.world, &sent).unwrap();
        sent
    }

    fn put(&mut self, value: &'static str, context: Option<Bytes>) -> SentRequest {
        self.send(put(value), context)
    }

    fn reply(&mut self, sent: &SentRequest, reply: Reply) -> Option<Invariant> {
        let (tag, node) = (sent.tag, NodeId(1));
        let output = SimOutput::Reply { tag, node, reply };
        let seen = self.observer.on_output(&self.world, &output, Some(sent));
        assert_eq!(seen.is_err(), self.observer.violation().is_some());
        self.observer.violation().map(|violation| violation.invariant)
    }

    /// Acknowledges a write that is on no disk: every disk is taken to have lost it meanwhile.
    fn acknowledge(&mut self, sent: &SentRequest, token: Bytes) {
        let forgetful = DataLoss::new(Durability::Memory);
        let honest = std::mem::replace(&mut self.observer.data_loss, forgetful);
        for node in self.world.ids() {
            let options = StartOptions { empty: true, ..StartOptions::default() };
            self.observer.data_loss.apply(self.world.now_us(), &Statement::Start { node, options });
        }
        assert_eq!(self.reply(sent, Reply::Written { context: token, stand_ins: 0 }), None);
        self.observer.data_loss = honest;
    }

    fn read(&mut self, shown: &[(&'static str, &Bytes)], context: &Bytes) -> Option<Invariant> {
        let sent = self.send(Operation::Get, None);
        let shown = shown.iter().map(|(value, version)| Shown {
            payload: Payload { value: (*value).into(), ..Payload::default() },
            version: Version((*version).clone()),
        });
        let answer = Answer { values: shown.collect(), context: context.clone() };
        self.reply(&sent, Reply::Read(answer))
    }
}

/// Big-endian numbers: a register's version, a vector, or a counter's rows.
fn numbers(numbers: &[u64]) -> Bytes {
    numbers.iter().flat_map(|number| number.to_be_bytes()).collect()
}

/// A time of the world, `us` after its beginning, as versions have it.
fn hybrid_time(us: u64) -> u64 {
    (crate::WALL_START_US + us) << quorate_strategies::conflict::LOGICAL_BITS
}

const NONE: Bytes = Bytes::new();

#[test]
fn a_read_behind_an_acknowledged_write_is_found() {
    for (seen_us, broken) in [(10, None), (20, None), (9, Some(Invariant::Durability))] {
        let mut fake = Fake::new(&[]);
        let older = numbers(&[hybrid_time(seen_us), 1]);
        let first = fake.put("other", None);
        fake.acknowledge(&first, NONE);
        fake.tick(5);
        let write = fake.put("value", None);
        fake.acknowledge(&write, numbers(&[hybrid_time(10), 1]));
        let value = if seen_us < 10 { "other" } else { "value" };
        assert_eq!(fake.read(&[(value, &older)], &older), broken, "{seen_us}");
    }
}

#[test]
fn what_a_read_has_shown_is_shown_by_the_next_one() {
    let mut fake = Fake::new(&[]);
    fake.put("value", None);
    let version = numbers(&[hybrid_time(10), 1]);
    assert_eq!(fake.read(&[("value", &version)], &version), None);
    assert_eq!(fake.read(&[], &NONE), Some(Invariant::Durability));
}

#[test]
fn a_copy_on_a_disk_that_was_lost_proves_nothing_once_that_is_reported() {
    for (is_reported, expected) in [(false, Some(Invariant::Durability)), (true, None)] {
        let mut fake = Fake::new(&[]);
        let write = fake.put("value", None);
        fake.acknowledge(&write, numbers(&[hybrid_time(10), 1]));
        for node in [1, 2].map(NodeId) {
            let options = StartOptions { empty: true, ..StartOptions::default() };
            fake.observer.apply(&fake.world, &Statement::Start { node, options });
        }
        if is_reported {
            fake.observer.data_loss.report(fake.world.now_us());
        }
        assert_eq!(fake.read(&[], &NONE), expected);
    }
}

#[test]
fn an_acknowledgement_needs_its_copies() {
    let mut fake = Fake::new(&[]);
    let write = fake.put("value", None);
    let reply = Reply::Written { context: numbers(&[hybrid_time(10), 1]), stand_ins: 0 };
    assert_eq!(fake.reply(&write, reply), Some(Invariant::AckedCopies));
}

#[test]
fn a_value_that_nobody_wrote_is_found() {
    let mut fake = Fake::new(&[]);
    let version = numbers(&[hybrid_time(10), 1]);
    assert_eq!(fake.read(&[("strange", &version)], &version), Some(Invariant::NoPhantoms));
}

#[test]
fn one_version_of_two_writes_is_found() {
    let mut fake = Fake::new(&[]);
    fake.put("one", None);
    fake.put("two", None);
    let version = numbers(&[hybrid_time(10), 1]);
    assert_eq!(fake.read(&[("one", &version)], &version), None);
    assert_eq!(fake.read(&[("two", &version)], &version), Some(Invariant::UniqueVersions));
}

#[test]
fn a_write_may_be_issued_by_a_second_owner() {
    let mut fake = Fake::siblings();
    fake.put("value", None);
    let (first, second) = (numbers(&[1, hybrid_time(10)]), numbers(&[2, hybrid_time(11)]));
    let (one, both) = (seen(&[(1, 10)]), seen(&[(1, 10), (2, 11)]));
    assert_eq!(fake.read(&[("value", &first)], &one), None);
    assert_eq!(fake.read(&[("value", &second)], &both), None);
}

#[test]
fn what_was_not_done_must_not_be_seen_before_or_after() {
    let refused = || Reply::Failed(Failure::TooFewReplicas { needed: 2, alive: 1 });
    let unknown = || Reply::Failed(Failure::TimedOut { acks: 1, needed: 2, maybe_done: true });
    let version = numbers(&[hybrid_time(10), 1]);
    for (reply, broken) in [(refused(), Some(Invariant::NoAbortedReads)), (unknown(), None)] {
        // With so short a timeout, a request may fail in a healthy cluster.
        let mut after = Fake::new(&[("write_timeout", "300ms")]);
        let write = after.put("value", None);
        assert_eq!(after.reply(&write, reply.clone()), None);
        assert_eq!(after.read(&[("value", &version)], &version), broken);
        let mut before = Fake::new(&[("write_timeout", "300ms")]);
        let write = before.put("value", None);
        assert_eq!(before.read(&[("value", &version)], &version), None);
        assert_eq!(before.reply(&write, reply), broken);
    }
}

#[test]
fn a_change_after_its_deadline_is_found_unless_a_clock_explains_it() {
    let late = Some(Invariant::Deadlines);
    for (us, broken) in [(0, late), (5, late), (-200_000, late), (600_000, None), (-600_000, None)]
    {
        let mut fake = Fake::new(&[("write_timeout", "300ms")]);
        fake.observer
            .on_statement(&fake.world, &Statement::ClockOffset { node: NodeId(1), us })
            .unwrap();
        fake.world.set_clock_offset(NodeId(1), us).unwrap();
        fake.put("value", None);
        let version = numbers(&[hybrid_time(900_000), 1]);
        assert_eq!(fake.read(&[("value", &version)], &version), broken, "{us}");
    }
}

#[test]
fn a_write_whose_coordinator_is_paused_ends_after_it_is_resumed() {
    for (resumed, broken) in [(2, None), (1, Some(Invariant::Deadlines))] {
        let mut fake = Fake::new(&[("write_timeout", "300ms"), ("read_timeout", "300ms")]);
        fake.observer.on_statement(&fake.world, &Statement::Pause { node: NodeId(1) }).unwrap();
        fake.put("value", None);
        let resume = Statement::Resume { node: NodeId(resumed) };
        fake.observer.on_statement(&fake.world, &resume).unwrap();
        let version = numbers(&[hybrid_time(900_000), 1]);
        assert_eq!(fake.read(&[("value", &version)], &version), broken);
    }
}

#[test]
fn a_node_that_is_resumed_for_no_time_has_handled_nothing() {
    let mut fake = Fake::new(&[("write_timeout", "300ms"), ("read_timeout", "300ms")]);
    let node = NodeId(1);
    fake.observer.on_statement(&fake.world, &Statement::Pause { node }).unwrap();
    fake.put("value", None);
    for statement in [Statement::Resume { node }, Statement::Pause { node }] {
        fake.observer.on_statement(&fake.world, &statement).unwrap();
    }
    let version = numbers(&[hybrid_time(900_000), 1]);
    assert_eq!(fake.read(&[("value", &version)], &version), None);
}

#[test]
fn what_ended_before_a_write_began_does_not_hide_it() {
    let mut fake = Fake::new(&[]);
    let old = fake.put("old", None);
    fake.acknowledge(&old, numbers(&[hybrid_time(5), 1]));
    fake.tick(1_000);
    let new = fake.put("new", None);
    fake.acknowledge(&new, numbers(&[hybrid_time(1_100), 1]));
    let version = numbers(&[hybrid_time(1_200), 2]);
    assert_eq!(fake.read(&[("old", &version)], &version), Some(Invariant::Deadlines));
}

/// The context of somebody who has seen all up to these dots: actor, and when its write was issued.
fn seen(dots: &[(u64, u64)]) -> Bytes {
    let ranges = dots.iter().flat_map(|(actor, at_us)| [*actor, 0, hybrid_time(*at_us)]);
    numbers(&ranges.collect::<Vec<_>>())
}

#[test]
fn a_sibling_stays_until_a_writer_that_saw_it_replaces_it() {
    let (dot, other) = (numbers(&[1, hybrid_time(10)]), numbers(&[2, hybrid_time(20)]));
    let (one, both) = (seen(&[(1, 10)]), seen(&[(1, 10), (2, 20)]));
    for (context, broken) in [(None, Some(Invariant::Durability)), (Some(one.clone()), None)] {
        let mut fake = Fake::siblings();
        let lost = fake.put("lost", None);
        assert_eq!(fake.read(&[("lost", &dot)], &one), None);
        fake.acknowledge(&lost, one.clone());
        fake.put("other", context);
        assert_eq!(fake.read(&[("other", &other)], &both), broken);
    }
}

#[test]
fn what_was_replaced_does_not_return() {
    let dot = numbers(&[1, hybrid_time(10)]);
    let (one, both) = (seen(&[(1, 10)]), seen(&[(1, 10), (2, 20)]));
    let mut fake = Fake::siblings();
    fake.put("gone", None);
    assert_eq!(fake.read(&[("gone", &dot)], &one), None);
    let write = fake.put("new", Some(one));
    fake.acknowledge(&write, both.clone());
    assert_eq!(fake.read(&[("gone", &dot)], &both), Some(Invariant::NoResurrection));
}

#[test]
fn a_counter_is_between_what_is_certain_and_what_is_possible() {
    for (value, broken) in [
        ("4", Some(Invariant::Durability)),
        ("5", None),
        ("7", None),
        ("10", None),
        ("11", Some(Invariant::Durability)),
    ] {
        let mut fake = Fake::counter();
        let done = fake.send(Operation::Increment(8), None);
        fake.acknowledge(&done, NONE);
        fake.send(Operation::Increment(2), None);
        fake.send(Operation::Increment(-3), None);
        assert_eq!(fake.read(&[(value, &NONE)], &NONE), broken, "{value}");
    }
}

#[test]
fn a_reply_comes_once_and_in_time() {
    let mut fake = Fake::new(&[("write_timeout", "300ms")]);
    let write = fake.put("value", None);
    let failed = Reply::Failed(Failure::Disconnected { maybe_done: true });
    assert_eq!(fake.reply(&write, failed.clone()), None);
    assert_eq!(fake.reply(&write, failed), Some(Invariant::OneReply));

    let mut fake = Fake::new(&[("write_timeout", "300ms")]);
    fake.put("value", None);
    fake.tick(310_000);
    assert_eq!(fake.observer.on_event(&fake.world), Ok(()));
    fake.tick(10_000);
    assert!(fake.observer.on_event(&fake.world).unwrap_err().contains("no reply"));
}

#[test]
fn a_read_at_all_must_succeed_when_the_cluster_is_healed() {
    let failed = || Reply::Failed(Failure::TooFewReplicas { needed: 3, alive: 2 });
    for (healed, broken) in [(false, None), (true, Some(Invariant::Availability))] {
        let mut fake = Fake::new(&[]);
        let cut = Statement::Cut { from: NodeId(1), to: NodeId(2) };
        fake.observer.on_statement(&fake.world, &cut).unwrap();
        if healed {
            fake.observer.on_statement(&fake.world, &Statement::Heal).unwrap();
        }
        fake.tick(RECOVERY_US);
        let sent = fake.send(Operation::Get, None);
        assert_eq!(fake.reply(&sent, failed()), broken);
    }
}

#[test]
fn a_write_must_succeed_while_enough_owners_are_healthy() {
    for (paused, broken) in [(2..=2, Some(Invariant::Availability)), (2..=3, None), (1..=1, None)] {
        let mut fake = Fake::new(&[("nodes", "3")]);
        let sent = fake.put("value", None);
        for node in paused.map(NodeId) {
            fake.observer.on_statement(&fake.world, &Statement::Pause { node }).unwrap();
        }
        let failure = Failure::TimedOut { acks: 1, needed: 2, maybe_done: true };
        assert_eq!(fake.reply(&sent, Reply::Failed(failure)), broken);
    }
}

#[test]
fn replicas_that_differ_are_found_beside_an_expiry_and_a_counter() {
    let (value, content_type) = (Bytes::new(), Bytes::new());
    let brief = Operation::Put { value, content_type, flags: 0, ttl_ms: Some(50) };
    for (mut fake, first, second) in [
        (Fake::new(&[]), brief.clone(), brief.clone()),
        (Fake::siblings(), brief, put("value")),
        (Fake::counter(), Operation::Increment(1), Operation::Increment(1)),
    ] {
        fake.tick(RECOVERY_US);
        let key = Bytes::from("k");
        assert_eq!(fake.read(&[], &NONE), None);
        // Only the first owner has seen the second write yet.
        for (tag, operation, us) in [(98, first, 60_000), (99, second, 200)] {
            let (level, context, timeout_ms, sloppy) = Default::default();
            let key = key.clone();
            let owner = fake.world.owners(&key)[0];
            let request =
                quorate_api::Request { key, operation, level, context, timeout_ms, sloppy };
            fake.world.submit(owner, tag, request).unwrap();
            fake.tick(us);
        }
        let differs = fake.observer.check_agreement(&fake.world, &key).unwrap_err();
        assert_eq!(differs.invariant, Invariant::Convergence);
    }
}

#[test]
fn pruning_excuses_no_other_version_and_no_other_value() {
    let pruning = [("conflict", "vector_clock"), ("conflict.prune_above", "2")];
    let mut fake =
        Fake::new(&[&pruning[..], &[("grace", "1s"), ("max_clock_drift", "100ms")]].concat());
    let record = |actors: u64, counter: u64, value: &'static [u8]| {
        let context = Vec::from_iter(
            (1..=actors).flat_map(|actor| [actor, 1, if actor == 1 { 9 } else { 2 }]),
        );
        let payload = Some(Payload { value, ..Payload::default() });
        Record::new(&numbers(&context), &[Sibling { version: &numbers(&[1, counter]), payload }])
    };
    let is_excused =
        |fake: &Fake, all: [Record; 2]| fake.observer.is_half_pruned(&fake.world, b"k", &all);
    let long = record(5, 9, b"a");
    assert!(!is_excused(&fake, [long.clone(), record(1, 9, b"a")]), "within the grace");
    fake.tick(u64::from(fake.observer.config.cluster.timing.grace_ms()) * 2_001);
    assert!(is_excused(&fake, [long.clone(), record(1, 9, b"a")]));
    assert!(!is_excused(&fake, [long.clone(), record(1, 8, b"a")]), "another version");
    assert!(!is_excused(&fake, [long, record(1, 9, b"b")]), "another value");
    assert!(!is_excused(&fake, [record(2, 9, b"a"), record(1, 9, b"a")]), "nothing to prune");
}

#[test]
fn replicas_that_differ_after_a_read_at_all_are_found() {
    let mut fake = Fake::new(&[]);
    fake.tick(RECOVERY_US);
    let key = Bytes::from("k");
    assert_eq!(fake.read(&[], &NONE), None);
    assert_eq!(fake.observer.check_agreement(&fake.world, &key), Ok(()));
    // A write that only its first owner has seen yet.
    let request = quorate_api::Request {
        key: key.clone(),
        operation: put("value"),
        level: Some(Level::One),
        context: None,
        timeout_ms: None,
        sloppy: None,
    };
    let owner = fake.world.owners(&key)[0];
    fake.world.submit(owner, 99, request).unwrap();
    fake.tick(200);
    let differs = fake.observer.check_agreement(&fake.world, &key).unwrap_err();
    assert_eq!(differs.invariant, Invariant::Convergence);
}

#[test]
fn a_queue_beyond_its_limit_is_found() {
    let mut fake = Fake::new(&[]);
    fake.tick(50_000);
    let request = || quorate_api::Request {
        key: "k".into(),
        operation: Operation::Get,
        level: None,
        context: None,
        timeout_ms: None,
        sloppy: None,
    };
    for tag in 1..=3 {
        fake.world.submit(NodeId(1), tag, request()).unwrap();
    }
    assert_eq!(fake.observer.check_queues(&fake.world), Ok(()));
    fake.observer.config.cluster.limits.in_flight = 2;
    assert_eq!(
        fake.observer.check_queues(&fake.world).unwrap_err().invariant,
        Invariant::QueueLimits
    );
}

#[test]
fn an_incarnation_that_is_repeated_is_found() {
    let mut fake = Fake::new(&[]);
    let crash = Statement::Crash { node: NodeId(1), how: Crash::Process };
    fake.observer.on_statement(&fake.world, &crash).unwrap();
    let start = Statement::Start { node: NodeId(1), options: StartOptions::default() };
    fake.observer.on_statement(&fake.world, &start).unwrap();
    // The world did not restart the node, so its incarnation is the same.
    let again = fake.observer.on_statement(&fake.world, &Statement::Tick(1)).unwrap_err();
    assert!(again.starts_with("Incarnations: n1"), "{again}");
}

#[test]
fn a_linearizable_key_that_goes_back_is_found() {
    for (returned, broken) in [("new", None), ("old", Some(Invariant::Linearizability))] {
        let mut fake = Fake::new(&[("sync", "always"), ("linearizable", "k")]);
        for (value, number) in [("old", 1), ("new", 2)] {
            let write = fake.put(value, None);
            fake.tick(5);
            fake.reply(&write, Reply::Written { context: numbers(&[number, 1]), stand_ins: 0 });
            fake.tick(5);
        }
        let version = numbers(&[3, 1]);
        assert_eq!(fake.read(&[(returned, &version)], &version), None);
        assert_eq!(fake.observer.on_end(&fake.world).is_err(), broken.is_some());
        assert_eq!(fake.observer.violation().map(|it| it.invariant), broken);
    }
}

#[test]
fn a_sloppy_write_that_has_lost_its_copies_is_found() {
    let mut fake = Fake::new(&[("sloppy", "on")]);
    let write = fake.put("value", None);
    assert_eq!(fake.observer.check_copies(&fake.world), Ok(()));
    fake.acknowledge(&write, numbers(&[hybrid_time(10), 1]));
    let found = fake.observer.on_end(&fake.world).unwrap_err();
    assert!(found.contains("had 2 copies, and has 0"), "{found}");
}

#[test]
fn a_scan_that_omits_or_repeats_a_key_is_found() {
    use quorate_api::scan::{Entry, Page};
    let cases = [Some(Invariant::Durability), None, Some(Invariant::NoPhantoms)];
    for (times, broken) in cases.into_iter().enumerate() {
        let (mut fake, context) = (Fake::new(&[]), numbers(&[hybrid_time(10), 1]));
        let write = fake.put("value", None);
        fake.acknowledge(&write, context.clone());
        let payload = Payload { value: "value".into(), ..Payload::default() };
        let values = vec![Shown { payload, version: Version(context.clone()) }];
        let page = Page::new(vec![Entry::new("k".into(), Answer { values, context }); times], None);
        let scan = fake.send(Operation::scan(10), None);
        assert_eq!(fake.reply(&scan, Reply::Read(page.pack())), broken, "{times}");
    }
}
