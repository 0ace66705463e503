//! A node reads its data from the others.

use super::protection::{large, limited};
use super::*;

#[test]
fn streaming_keeps_its_rate_and_resumes_after_a_crash() {
    let mut cluster =
        limited(settings(3, 3), Limits { stream_kib_per_s: 400, ..Limits::default() });
    (0..100).for_each(|number| drop(token(cluster.call(1, large(number, 8)))));
    cluster.settle();
    let id = NodeId(3);
    let mut all = cluster.disks.insert(id, BTreeMap::new()).unwrap();
    all.remove(&crate::cluster::storage::PASSED);
    // Two sources have 1 MB each. Each start waits for 2 s, and then has time for 1.2 MB.
    for (incarnation, bytes) in [(101, 1_200_000..1_350_000), (102, 650_000..850_000)] {
        cluster.boot_with(id, incarnation, Data::Partial);
        cluster.run(5_050 * MS);
        let streamed = cluster.counters(3).streamed_bytes;
        assert!(bytes.contains(&streamed), "{incarnation}: {streamed}");
        assert_eq!(cluster.node(3).is_bootstrapping(), incarnation == 101);
    }
    assert!(all.iter().all(|(key, record)| cluster.disks[&id].get(key) == Some(record)));
}

#[test]
fn members_stay_ready_while_a_node_leaves_and_read_only_what_they_gain() {
    let mut cluster =
        limited(settings(4, 3), Limits { stream_kib_per_s: 100, ..Limits::default() });
    (0..100).for_each(|number| drop(token(cluster.call(1, large(number, 8)))));
    cluster.settle();
    let moves: usize = cluster.disks[&NodeId(4)].values().map(Bytes::len).sum();
    let change =
        crate::cluster::topology::TopologyChange { leave: vec![NodeId(4)], ..Default::default() };
    cluster.step(NodeId(1), Input::Change { tag: u64::MAX, change });
    cluster.run(3_000 * MS);
    assert!((1..=3).all(|id| cluster.node(id).is_bootstrapping() && cluster.node(id).is_ready()));
    cluster.run(30_000 * MS);
    assert!((1..=3).all(|id| !cluster.node(id).is_bootstrapping()));
    assert_eq!(cluster.node(4).status().members.len(), 3, "it knows that it has left");
    // Each record comes from two or three of its old owners.
    let streamed: u64 = (1..=3).map(|id| cluster.counters(id).streamed_bytes).sum();
    assert!((1.9..3.1).contains(&(streamed as f64 / moves as f64)), "{streamed} for {moves}");
}

#[test]
fn a_quorum_of_owners_is_given_up_only_by_force() {
    use crate::cluster::topology::TopologyChange;
    for were_down in [true, false] {
        let mut cluster = limited(settings(5, 3), Limits::default());
        let mut tag = 1_000;
        let mut leave = |cluster: &mut Cluster, force| {
            let leave = vec![NodeId(4), NodeId(5)];
            let change = TopologyChange { leave, force, ..TopologyChange::default() };
            tag += 1;
            cluster.step(NodeId(1), Input::Change { tag, change });
            cluster.wait(tag)
        };
        (4..=5).for_each(|id| cluster.crash(NodeId(id)));
        cluster.run(if were_down { 10_000 * MS } else { 0 });
        let reply = format!("{:?}", leave(&mut cluster, false));
        assert_eq!(reply.contains("only on nodes that are down: n4, n5"), were_down, "{reply}");
        cluster.run(60_000 * MS);
        assert_eq!(cluster.node(1).cluster_state().members.len(), 5);
        token(leave(&mut cluster, true));
        cluster.run(40_000 * MS);
        assert_eq!(cluster.node(1).cluster_state().members.len(), 3);
    }
}

#[test]
fn with_sloppy_quorums_a_leave_waits_for_a_node_that_goes_down_before_it_was_read() {
    let mut settings = settings(5, 3);
    settings.replication.sloppy = true;
    let mut cluster = limited(settings, Limits::default());
    cluster.lose(|_, to, message| to == NodeId(5) && matches!(message, Message::Fetch { .. }));
    let change =
        crate::cluster::topology::TopologyChange { leave: vec![NodeId(5)], ..Default::default() };
    cluster.step(NodeId(1), Input::Change { tag: 1_000, change });
    cluster.run(5_000 * MS);
    cluster.crash(NodeId(5));
    cluster.run(45_000 * MS);
    assert_eq!(cluster.node(1).cluster_state().members.len(), 5);
    cluster.heal();
    cluster.boot(NodeId(5), 200);
    cluster.run(10_000 * MS);
    assert_eq!(cluster.node(1).cluster_state().members.len(), 4);
}

#[test]
fn with_sloppy_quorums_a_node_that_is_down_is_given_up_only_by_force() {
    use crate::cluster::topology::TopologyChange;
    // How many leave: the last one is down, and the other one is down or has lost its disk.
    let sloppy = [(true, false, 1), (false, false, 1), (true, true, 1), (true, true, 2)];
    let cases = sloppy.map(|it| (true, it)).into_iter().chain([(false, (true, false, 2))]);
    for (sloppy, (were_down, is_one_empty, count)) in cases {
        let mut settings = settings(9, 3);
        settings.replication.sloppy = sloppy;
        settings.partitioning = serde_json::from_str(r#"{"vnodes": {"per_node": 1}}"#).unwrap();
        let mut cluster = limited(settings, Limits::default());
        let routing = Arc::clone(&cluster.node(1).routing);
        let shares_nothing = |id: &NodeId| {
            !routing.owner_sets().any(|it| it.contains(id) && it.contains(&NodeId(9)))
        };
        let mut leave = vec![(2..9).map(NodeId).find(shares_nothing).unwrap(), NodeId(9)];
        let id = leave[0];
        leave.drain(..2 - count);
        leave.iter().for_each(|id| cluster.crash(*id));
        if is_one_empty {
            cluster.crash(id);
            cluster.disks.insert(id, BTreeMap::new());
            cluster.boot_with(id, 101, Data::Partial);
        }
        cluster.run(if were_down { 10_000 * MS } else { 0 });
        for (tag, force) in [(1_000, false), (1_001, true)] {
            let change = TopologyChange { leave: leave.clone(), force, ..Default::default() };
            cluster.step(NodeId(1), Input::Change { tag, change });
            cluster.run(45_000 * MS);
            let members = cluster.node(1).cluster_state().members.len();
            assert_eq!(members, if sloppy && !force { 9 } else { 9 - leave.len() }, "{leave:?}");
        }
    }
}

#[test]
fn a_slow_link_to_an_empty_node_carries_few_pages_twice_and_no_repairs() {
    let mut cluster = limited(settings(3, 3), Limits::default());
    let id = NodeId(3);
    cluster.crash(id);
    (0..4_000).for_each(|number| drop(token(cluster.call(1, large(number, 8)))));
    cluster.settle();
    let sent = std::rc::Rc::new(std::cell::Cell::new((0, 0)));
    let seen = sent.clone();
    cluster.lose(move |_, _, message| {
        let (streamed, reads) = seen.get();
        match message {
            Message::Fetched { .. } => seen.set((streamed + message.data_bytes(), reads)),
            Message::Read { .. } | Message::ReadSynced { .. } => seen.set((streamed, reads + 1)),
            _ => {}
        }
        false
    });
    cluster.byte_us = 1;
    cluster.disks.insert(id, BTreeMap::new());
    cluster.boot_with(id, 101, Data::Partial);
    let until_us = cluster.now_us + 60_000 * MS;
    while cluster.node(3).is_bootstrapping() && cluster.advance(until_us) {}
    let (streamed, reads) = sent.get();
    let times = streamed as f64 / cluster.counters(3).streamed_bytes as f64;
    assert!(times < 2.0 && reads == 0, "{times} {reads}");
    cluster.byte_us = 0;
    cluster.run(5_000 * MS);
    assert_eq!(cluster.counters(1).hints_done, 4_000);
}

#[test]
fn a_change_that_was_accepted_takes_place_although_its_proposer_has_died() {
    for all_restart in [false, true] {
        let mut cluster = limited(settings(5, 3), Limits::default());
        let has_proposed = std::cell::Cell::new(false);
        cluster.lose(move |_, to, message| {
            has_proposed.set(has_proposed.get() || matches!(message, Message::Accept { .. }));
            has_proposed.get() && to == NodeId(1)
        });
        let leave = vec![NodeId(5)];
        let change = crate::cluster::topology::TopologyChange { leave, ..Default::default() };
        cluster.step(NodeId(1), Input::Change { tag: 1_000, change });
        cluster.run(100 * MS);
        cluster.heal();
        (1..=if all_restart { 5 } else { 1 }).for_each(|id| cluster.boot(NodeId(id), 101));
        assert!((1..=5).all(|id| cluster.node(id).cluster_state().epoch == 1));
        cluster.run(30_000 * MS);
        assert_eq!(cluster.node(1).cluster_state().members.len(), 4, "{all_restart}");
    }
}

#[test]
fn a_change_that_only_its_dead_proposer_has_accepted_never_takes_place() {
    let mut cluster = limited(settings(5, 3), Limits::default());
    cluster.lose(|_, _, message| matches!(message, Message::Accept { .. }));
    let leave = vec![NodeId(5)];
    let change =
        crate::cluster::topology::TopologyChange { leave, force: true, ..Default::default() };
    cluster.step(NodeId(1), Input::Change { tag: 1_000, change });
    cluster.run(100 * MS);
    cluster.crash(NodeId(1));
    cluster.heal();
    cluster.run(10_000 * MS);
    cluster.boot(NodeId(1), 101);
    cluster.run(30_000 * MS);
    for state in (1..=5).map(|id| cluster.node(id).cluster_state()) {
        assert_eq!((state.epoch, state.members.len()), (2, 5));
    }
}

#[test]
fn a_node_that_cannot_read_its_own_copy_does_not_skip_the_key() {
    let mut cluster = Cluster::three();
    token(cluster.call(1, large(0, 1)));
    cluster.settle();
    let (id, place) = (NodeId(3), cluster.node(3).routing.storage_key(&large(0, 1).key));
    cluster.disks.insert(id, BTreeMap::from([(place.clone(), Bytes::from_static(b"\xff"))]));
    cluster.boot_with(id, 101, Data::Partial);
    cluster.run(4_000 * MS);
    assert!(cluster.node(3).is_bootstrapping());
    cluster.disks.get_mut(&id).unwrap().remove(&place);
    cluster.run(6_000 * MS);
    assert!(!cluster.node(3).is_bootstrapping());
    assert_eq!(cluster.disks[&id].get(&place), cluster.disks[&NodeId(1)].get(&place));
}
