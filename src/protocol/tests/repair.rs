//! Handoff and anti-entropy beside nodes that cannot take part.

use super::protection::{huge, large};
use super::*;

#[test]
fn a_silent_owner_delays_a_handoff_once() {
    for w in [Level::One, Level::Quorum] {
        let mut settings = settings(6, 3);
        settings.replication.w = w;
        let mut cluster = Cluster { logs: false, ..Cluster::start(settings) };
        cluster.crash(NodeId(3));
        cluster.run(1_000 * MS);
        let writes: Vec<_> = (0..2_000).map(|number| large(number, 0)).collect();
        writes.iter().for_each(|write| drop(token(cluster.call(1, write.clone()))));
        cluster.lose(|_, to, message| to == NodeId(5) && matches!(message, Message::Read { .. }));
        cluster.boot(NodeId(3), 101);
        cluster.run(6_000 * MS);
        let routing = Arc::clone(&cluster.node(1).routing);
        let lacking = |cluster: &Cluster| {
            let lacks = |key: &[u8]| {
                let owners = routing.owners(key);
                let has_it = cluster.disks[&NodeId(3)].contains_key(&routing.storage_key(key));
                owners.contains(&NodeId(3)) && !has_it
            };
            writes.iter().filter(|write| lacks(&write.key)).count()
        };
        assert_eq!(lacking(&cluster), 0, "{w}");
        assert_eq!(cluster.node(1).status().behind.len(), 1, "n5 alone may have a write");
        cluster.heal();
        cluster.run(30_000 * MS);
        assert_eq!(lacking(&cluster), 0, "{w}");
        assert_eq!(cluster.node(1).status().behind, []);
    }
}

#[test]
fn a_node_that_restarts_knows_for_whom_it_has_hints() {
    let mut cluster = Cluster::start(settings(5, 5));
    [3, 5].into_iter().for_each(|id| cluster.crash(NodeId(id)));
    token(cluster.call(1, put("apple", "red")));
    cluster.run(5_000 * MS);
    let behind = |node: &Node| node.status().behind.iter().map(|it| it.0.0).collect::<Vec<_>>();
    let (boot, now) = (Boot { incarnation: 101, actor: 1 }, cluster.now(NodeId(1)));
    let unread = node(cluster.settings.clone(), boot, now);
    assert_eq!(behind(&unread), [1, 2, 3, 4, 5], "it has not looked yet");
    cluster.boot(NodeId(1), 101);
    assert_eq!(behind(cluster.node(1)), [3, 5]);
    cluster.boot(NodeId(3), 101);
    cluster.run(5_000 * MS);
    assert!(cluster.stored(3, "apple").is_some());
    assert_eq!(behind(cluster.node(1)), [5]);
    cluster.boot(NodeId(2), 101);
    assert_eq!(cluster.node(2).status().behind, []);
}

#[test]
fn a_comparison_that_was_asked_for_lasts_until_the_peer_has_taken_part() {
    let (handoff, repair) = (Choice::named("none").unwrap(), Choice::named("merkle").unwrap());
    let settings = Settings { handoff, repair, ..settings(3, 3) };
    let mut cluster = Cluster { logs: false, ..Cluster::start(settings) };
    (0..40).for_each(|key| drop(token(cluster.call(1, huge(key.to_string(), None)))));
    cluster.crash(NodeId(3));
    token(cluster.call(1, put("apple", "red")));
    cluster.run(3_000 * MS);
    cluster.boot(NodeId(3), 101);
    cluster.run(250 * MS);
    cluster.step(NodeId(1), Input::CompareRecords);
    cluster.run(500 * MS);
    assert!(cluster.node(1).status().is_comparing, "n3 has not read its records");
    cluster.run(5_000 * MS);
    assert!(!cluster.node(1).status().is_comparing && cluster.stored(3, "apple").is_some());
}

#[test]
fn the_hints_of_a_slow_node_do_not_hold_up_those_of_a_healthy_one() {
    let mut settings = settings(5, 5);
    settings.limits.in_flight = 256;
    let mut cluster = Cluster { logs: false, ..Cluster::start(settings) };
    cluster.crash(NodeId(5));
    (0..2_000).for_each(|number| drop(token(cluster.call(1, large(number, 0)))));
    cluster.run(5_000 * MS);
    cluster.boot(NodeId(5), 101);
    cluster.process(5).save_us = 500 * MS;
    cluster.crash(NodeId(3));
    token(cluster.call(1, put("apple", "red")));
    cluster.run(3_000 * MS);
    cluster.boot(NodeId(3), 101);
    cluster.run(4_000 * MS);
    assert!(cluster.stored(3, "apple").is_some());
    assert!((1..1_500).contains(&cluster.counters(1).hints_done), "n5 is being repaired");
    cluster.run(30_000 * MS);
    assert_eq!(cluster.node(1).status().behind, []);
}

/// Writes keys to all owners, and damages the copies of n3.
fn damaged(count: usize) -> Cluster {
    let settings = Settings { repair: Choice::named("merkle").unwrap(), ..settings(3, 3) };
    let mut cluster = Cluster { logs: false, ..Cluster::start(settings) };
    cluster.run(500 * MS);
    for key in (0..count).map(|number| Bytes::from(number.to_string())) {
        let place = cluster.node(3).routing.storage_key(&key);
        token(cluster.call(1, at(Level::All, Request { key, ..put("", "red") })));
        cluster.disks.get_mut(&NodeId(3)).unwrap().insert(place, Bytes::from_static(b"\xff"));
    }
    cluster
}

#[test]
fn a_rebuilt_record_leaves_the_summary_right() {
    let mut cluster = damaged(1);
    assert_eq!(values(cluster.call(1, at(Level::All, get("0")))), ["red"]);
    cluster.settle();
    let (node, record) = (cluster.node(3), cluster.stored(3, "0").unwrap().bytes().clone());
    assert!(node.summary.has_read_all());
    assert!(!node.has_wrong_summary(&[(node.routing.storage_key(b"0"), record)]));
}

/// `cluster repair` calls the owners equal when this count stands still.
#[test]
fn a_comparison_that_is_cut_short_counts_as_a_difference() {
    let mut cluster = damaged(0);
    // The summary of n3 has records that no disk has. The leaves are lost, so none is looked for.
    for number in 0..3_000 {
        let place = cluster.node(3).routing.storage_key(number.to_string().as_bytes());
        cluster.process(3).node.summary.change(&place, 0, 1);
    }
    cluster.lose(
        |_, _, it| matches!(it, Message::Compare { summary, .. } if summary.starts_with(&[0])),
    );
    cluster.step(NodeId(1), Input::CompareRecords);
    cluster.run(500 * MS);
    assert_eq!((1..=3).map(|id| cluster.counters(id).differing_keys).sum::<u64>(), 1);
}

#[test]
fn damaged_copies_are_rebuilt_side_by_side_up_to_a_limit() {
    let mut cluster = damaged(20);
    let read =
        |number: usize| Request { key: number.to_string().into(), ..at(Level::All, get("")) };
    let tags: Vec<_> = (0..20).map(|number| cluster.send(1, read(number))).collect();
    cluster.run(500 * MS);
    assert_eq!(cluster.node(1).in_flight().reads, 20 + 16, "a quarter of `in_flight`");
    for tag in &tags[..16] {
        assert_eq!(values(cluster.wait(*tag)), ["red"]);
    }
}

#[test]
fn keys_of_one_token_are_compared_however_large_or_many() {
    for (count, bytes) in [(7, 1 << 20), (17_000, 1)] {
        let (handoff, repair) = (Choice::named("none").unwrap(), Choice::named("merkle").unwrap());
        let settings = Settings { handoff, repair, ..settings(3, 3) };
        let mut cluster = Cluster { logs: false, ..Cluster::start(settings) };
        // These first bytes cancel the secret of xxh3, so the next eight do not count.
        let key = |it: u64| {
            [&0xb8fe_6c39_23a4_4bbe_u64.to_be_bytes()[..], &it.to_be_bytes(), &[7; 16]].concat()
        };
        let write = |number, bytes| {
            let (value, content_type) = (vec![7; bytes].into(), Bytes::new());
            let operation = Operation::Put { value, content_type, flags: 0, ttl_ms: None };
            Request { key: key(number).into(), ..request("", operation) }
        };
        let routing = Arc::clone(&cluster.node(1).routing);
        let place = |number| routing.storage_key(&key(number));
        assert_eq!(storage::token(&place(0)), storage::token(&place(count)));
        (0..count).for_each(|it| drop(token(cluster.call(1, at(Level::All, write(it, bytes))))));
        cluster.crash(NodeId(3));
        (count - 1..=count).for_each(|it| drop(token(cluster.call(1, write(it, 2)))));
        cluster.run(5_000 * MS);
        cluster.boot(NodeId(3), 101);
        cluster.run(5_000 * MS);
        (1..=3).for_each(|id| cluster.step(NodeId(id), Input::CompareRecords));
        cluster.run(5_000 * MS);
        for place in (count - 1..=count).map(place) {
            assert!(cluster.disks[&NodeId(3)][&place] == cluster.disks[&NodeId(1)][&place]);
        }
    }
}
