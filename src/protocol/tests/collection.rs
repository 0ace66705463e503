//! What goes only after all owners have confirmed it: old actors, and expired values.

use super::*;

/// With a grace of one second.
fn cluster() -> Cluster {
    let mut settings =
        Settings { conflict: Choice::named("vector_clock").unwrap(), ..settings(3, 3) };
    settings.repair = Choice::default();
    let timing = &mut settings.timing;
    (timing.read_timeout_ms, timing.write_timeout_ms) = (500, 500);
    (timing.tombstone_grace_ms, timing.max_clock_drift_ms) = (1_000, 100);
    Cluster { logs: false, ..Cluster::start(settings) }
}

#[test]
fn tokens_stop_growing_with_restarts_but_not_while_an_owner_is_down() {
    let mut cluster = cluster();
    let mut seen = Bytes::new();
    let mut longest_token = |cluster: &mut Cluster, incarnations: std::ops::Range<u64>| {
        let lengths = incarnations.map(|incarnation| {
            cluster.boot(NodeId(1), incarnation);
            cluster.run(1_000 * MS);
            seen = token(cluster.call(1, Request { context: Some(seen.clone()), ..put("k", "v") }));
            seen.len() / 24
        });
        lengths.max().unwrap()
    };
    assert!(longest_token(&mut cluster, 101..141) < 16);
    cluster.crash(NodeId(3));
    assert!(longest_token(&mut cluster, 141..161) > 20);
    cluster.boot(NodeId(3), 101);
    cluster.settle();
    for node in 1..=3 {
        let record = cluster.stored(node, "k").unwrap();
        assert_eq!((record.context().len() / 24, record.siblings().count()), (2, 1));
    }
}

#[test]
fn the_engine_may_drop_an_expired_value_only_after_all_owners_have_confirmed_it() {
    let mut cluster = cluster();
    cluster.crash(NodeId(3));
    let (value, content_type) = (Bytes::new(), Bytes::new());
    let expiring = Operation::Put { value, content_type, flags: 0, ttl_ms: Some(1_000) };
    token(cluster.call(1, request("k", expiring)));
    let expires_s = cluster.now(NodeId(1)).wall_us / 1_000_000 + 2;
    cluster.run(20_000 * MS);
    assert!((1..=2).all(|node| cluster.process(node).expired_s == expires_s - 1));
    cluster.boot(NodeId(3), 101);
    cluster.settle();
    assert!((1..=3).all(|node| cluster.stored(node, "k").is_none()));
    assert!((1..=3).all(|node| cluster.process(node).expired_s > expires_s + 20));
}

#[test]
fn large_values_are_collected_a_few_at_a_time() {
    let mut cluster = cluster();
    let tags: Vec<_> = (0..30)
        .map(|key| cluster.send(1, protection::huge(key.to_string(), Some(1_000))))
        .collect();
    tags.into_iter().for_each(|tag| drop(token(cluster.wait(tag))));
    let (until_us, mut most) = (cluster.now_us + 8_000 * MS, 0);
    while cluster.advance(until_us) {
        most = (1..=3).map(|node| cluster.node(node).in_flight().reads).fold(most, usize::max);
    }
    assert_eq!((most, cluster.counters(1).collected), (4, 30));
}

#[test]
fn a_write_during_the_removal_of_its_tombstone_leaves_the_summary_right() {
    let mut cluster = cluster();
    token(cluster.call(1, put("k", "old")));
    token(cluster.call(1, request("k", Operation::Delete)));
    cluster.process(3).save_us = 100 * MS;
    let until_us = cluster.now_us + 10_000 * MS;
    while cluster.counters(3).collected == 0 {
        assert!(cluster.advance(until_us));
    }
    token(cluster.call(1, put("k", "new")));
    cluster.settle();
    let record = cluster.stored(3, "k").unwrap().bytes().clone();
    let node = cluster.node(3);
    assert!(!node.has_wrong_summary(&[(node.routing.storage_key(b"k"), record)]));
    assert!(node.has_wrong_summary(&[]));
}

#[test]
fn many_tombstones_are_removed_in_time_and_leave_room_for_clients() {
    let mut settings = cluster().node(1).settings.clone();
    settings.limits.in_flight = 16;
    let mut cluster = Cluster { logs: false, ..Cluster::start(settings) };
    for key in 0..1_500 {
        let delete = Request { operation: Operation::Delete, ..protection::large(key, 0) };
        let put = token(cluster.call(1, protection::large(key, 0)));
        token(cluster.call(1, Request { context: Some(put), ..delete }));
    }
    let (until_us, mut most) = (cluster.now_us + 5_000 * MS, 0);
    while cluster.advance(until_us) {
        most = cluster.node(1).in_flight().reads.max(most);
    }
    assert_eq!((most, cluster.counters(1).collected), (4, 1_500));
}

#[test]
fn a_cluster_of_many_nodes_with_stand_ins_removes_tombstones_once_each_has_answered() {
    let timing = cluster().node(1).settings.timing.clone();
    let mut settings = Settings { timing, ..settings(34, 3) };
    settings.replication.sloppy = true;
    let mut cluster = Cluster { logs: false, ..Cluster::start(settings) };
    let owners = cluster.node(1).routing.owners(b"k").to_vec();
    let last = (1..=34).map(NodeId).rfind(|id| !owners.contains(id)).unwrap();
    cluster.lose(move |_, to, it| to == last && matches!(it, Message::ReadSynced { .. }));
    token(cluster.call(1, put("k", "old")));
    token(cluster.call(1, request("k", Operation::Delete)));
    cluster.run(4_000 * MS);
    assert!(owners.iter().all(|id| cluster.stored(id.0, "k").is_some()));
    cluster.heal();
    cluster.run(4_000 * MS);
    assert!(owners.iter().all(|id| cluster.stored(id.0, "k").is_none()));
}

#[test]
fn a_tombstone_from_the_future_lets_other_keys_expire() {
    let mut cluster = cluster();
    let now_us = cluster.now(NodeId(1)).wall_us;
    let ahead = (now_us + 86_400_000 * MS) << quorate_strategies::conflict::LOGICAL_BITS;
    let forged = [7, ahead - 1, ahead].iter().flat_map(|it| it.to_be_bytes()).collect();
    token(cluster.call(1, Request { context: Some(forged), ..delete("k") }));
    cluster.run(20_000 * MS);
    assert!((1..=3).all(|node| cluster.stored(node, "k").is_some()));
    assert!((1..=3).all(|node| cluster.process(node).expired_s > now_us / 1_000_000 + 15));
}
