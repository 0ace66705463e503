//! Other nodes keep writes for owners that are down, and count for them in a sloppy quorum.

use super::*;
use quorate_strategies::Conflict;

/// Three copies on six nodes, and the owners of `apple`.
fn sloppy(conflict: &str) -> (Cluster, Vec<u64>) {
    let mut settings = settings(6, 3);
    settings.replication.sloppy = true;
    settings.conflict = Choice::<Conflict>::named(conflict).unwrap();
    let cluster = Cluster::start(settings);
    let owners = cluster.node(1).routing.owners(b"apple").iter().map(|id| id.0).collect();
    (cluster, owners)
}

/// The same, but requests count only owners where they do not say.
fn strict(conflict: &str) -> (Cluster, Vec<u64>) {
    let mut settings = settings(6, 3);
    settings.handoff = Choice::named("neighbour").unwrap();
    settings.conflict = Choice::<Conflict>::named(conflict).unwrap();
    let cluster = Cluster::start(settings);
    let owners = cluster.node(1).routing.owners(b"apple").iter().map(|id| id.0).collect();
    (cluster, owners)
}

/// Crashes nodes, and lets the others notice. Returns one that is left.
fn lose(cluster: &mut Cluster, down: &[u64]) -> u64 {
    down.iter().for_each(|id| cluster.crash(NodeId(*id)));
    cluster.run(1_000 * MS);
    (1..=6).rfind(|id| !down.contains(id)).unwrap()
}

fn bring_back(cluster: &mut Cluster, down: &[u64]) {
    down.iter().for_each(|id| cluster.boot(NodeId(*id), 200));
    // A stand-in that has just started may ask an owner that is down.
    cluster.run(10_000 * MS);
}

fn copies(cluster: &Cluster) -> usize {
    let keys = cluster.disks.values().flat_map(|disk| disk.keys());
    keys.filter(|key| storage::is_copy(key)).count()
}

#[test]
fn writes_go_on_without_any_owner_and_come_back_to_them() {
    for (conflict, down) in [("lww", 3), ("vector_clock", 2)] {
        let (mut cluster, owners) = sloppy(conflict);
        let other = lose(&mut cluster, &owners[..down]);
        let written = cluster.call(other, put("apple", "red"));
        assert!(matches!(written, Reply::Written { stand_ins: 1.., .. }), "{written:?}");
        assert_eq!(values(cluster.call(other, get("apple"))), ["red"]);
        cluster.run(10 * MS);
        assert_eq!(copies(&cluster), down, "{conflict}");

        bring_back(&mut cluster, &owners[..down]);
        assert_eq!(copies(&cluster), 0, "{conflict}: they were handed back");
        for owner in owners {
            assert!(cluster.stored(owner, "apple").is_some(), "{conflict}: n{owner} lacks it");
        }
    }
}

#[test]
fn owners_are_behind_until_the_stand_ins_have_handed_back() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners);
    token(cluster.call(other, put("apple", "red")));
    cluster.run(18_000 * MS);
    owners[1..].iter().for_each(|id| cluster.boot(NodeId(*id), 200));
    let is_behind = |cluster: &Cluster, owner: u64| {
        let others = (1..=6).filter(|id| *id != owners[0]);
        others.flat_map(|id| cluster.node(id).status().behind).any(|(id, _)| id.0 == owner)
    };
    for _ in 0..400 {
        cluster.run(10 * MS);
        assert!(
            owners
                .iter()
                .all(|id| is_behind(&cluster, *id) || cluster.stored(*id, "apple").is_some())
        );
    }
    assert!(owners[1..].iter().all(|id| !is_behind(&cluster, *id)));
}

#[test]
fn owners_are_behind_also_after_the_stand_ins_have_restarted() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners);
    token(cluster.call(other, put("apple", "red")));
    cluster.run(10 * MS);
    // The copies alone must tell.
    let (first, last) = storage::all_hints();
    cluster.disks.values_mut().for_each(|disk| disk.retain(|key, _| *key < first || *key > last));
    (1..=6).for_each(|id| cluster.crash(NodeId(id)));
    (1..=6).for_each(|id| cluster.boot(NodeId(id), 200));
    let behind = |cluster: &Cluster| -> Vec<u64> {
        (1..=6).flat_map(|id| cluster.node(id).status().behind).map(|(id, _)| id.0).collect()
    };
    for _ in 0..400 {
        let behind = behind(&cluster);
        assert!(
            owners.iter().all(|id| behind.contains(id) || cluster.stored(*id, "apple").is_some())
        );
        cluster.run(10 * MS);
    }
    assert!(behind(&cluster).is_empty() && copies(&cluster) == 0);
}

#[test]
fn a_copy_that_comes_in_a_pause_is_told_until_a_pass_has_seen_it() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners);
    token(cluster.call(other, put("apple", "red")));
    cluster.run(20_000 * MS);
    let unseen = |cluster: &Cluster| cluster.node(other).status().unseen_copies_us;
    assert_eq!(unseen(&cluster), None);
    token(cluster.call(other, put("apple", "green")));
    cluster.run(1_000 * MS);
    assert!(unseen(&cluster) >= Some(1_000 * MS));
    cluster.step(NodeId(other), Input::CompareRecords);
    cluster.run(500 * MS);
    assert_eq!(unseen(&cluster), None, "`cluster repair` ends the pause");
}

#[test]
fn an_owner_that_is_down_for_longer_gets_the_write_too() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners);
    token(cluster.call(other, put("apple", "red")));
    bring_back(&mut cluster, &owners[1..]);
    assert!(owners[1..].iter().all(|id| cluster.stored(*id, "apple").is_some()));
    assert_eq!(copies(&cluster), 3, "they stay while an owner is down");
    bring_back(&mut cluster, &owners[..1]);
    assert!(cluster.stored(owners[0], "apple").is_some());
}

#[test]
fn owners_that_are_up_take_part() {
    let (mut cluster, owners) = sloppy("lww");
    token(cluster.call(1, at(Level::All, put("apple", "green"))));
    let other = lose(&mut cluster, &owners[1..]);
    assert_eq!(values(cluster.call(other, get("apple"))), ["green"]);
    assert_eq!(copies(&cluster), 0, "reads leave no copies");
    token(cluster.call(other, put("apple", "red")));
    assert!(cluster.stored(owners[0], "apple").is_some());
    bring_back(&mut cluster, &owners[1..]);
    for owner in owners {
        let held = cluster.stored(owner, "apple").unwrap();
        assert_eq!(held, cluster.stored(1, "apple").unwrap_or(held.clone()));
        assert_eq!(values(cluster.call(owner, at(Level::One, get("apple")))), ["red"]);
    }
}

#[test]
fn stand_ins_alone_do_not_say_that_there_is_no_record() {
    let (mut cluster, owners) = sloppy("lww");
    token(cluster.call(1, put("apple", "red")));
    let other = lose(&mut cluster, &owners);
    let refused = failure(cluster.call(other, get("apple")));
    assert_eq!(refused, Failure::TooFewReplicas { needed: 2, alive: 0 });
}

#[test]
fn stand_ins_create_no_version() {
    let (mut cluster, owners) = sloppy("vector_clock");
    let other = lose(&mut cluster, &owners);
    let refused = failure(cluster.call(other, put("apple", "red")));
    assert_eq!(refused, Failure::TooFewReplicas { needed: 1, alive: 0 });
}

#[test]
fn a_copy_survives_a_restart_of_its_node_and_a_newer_write() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners);
    token(cluster.call(other, put("apple", "red")));
    for id in (1..=6).filter(|id| !owners.contains(id)) {
        cluster.crash(NodeId(id));
        cluster.boot(NodeId(id), 150);
    }
    cluster.run(1_000 * MS);
    token(cluster.call(other, put("apple", "blue")));
    bring_back(&mut cluster, &owners);
    assert_eq!(copies(&cluster), 0);
    assert_eq!(values(cluster.call(1, get("apple"))), ["blue"]);
}

#[test]
fn a_strict_quorum_keeps_copies_and_counts_only_owners() {
    for conflict in ["lww", "vector_clock"] {
        let (mut cluster, owners) = strict(conflict);
        lose(&mut cluster, &owners[..1]);
        let other = (1..=6).find(|id| !owners.contains(id)).unwrap();
        let written = cluster.call(other, put("apple", "red"));
        assert!(matches!(written, Reply::Written { .. }), "{written:?}");
        cluster.run(10 * MS);
        assert_eq!(copies(&cluster), 1, "{conflict}");
        lose(&mut cluster, &owners[1..2]);
        let refused = failure(cluster.call(other, put("apple", "blue")));
        assert_eq!(refused, Failure::TooFewReplicas { needed: 2, alive: 1 });
        let refused = failure(cluster.call(other, get("apple")));
        assert_eq!(refused, Failure::TooFewReplicas { needed: 2, alive: 1 });
        // Unless the client allows that others count.
        let sloppy = |request| Request { sloppy: Some(true), ..request };
        let written = cluster.call(other, sloppy(put("apple", "green")));
        assert!(matches!(written, Reply::Written { stand_ins: 1.., .. }), "{written:?}");
        let shown = values(cluster.call(other, sloppy(get("apple"))));
        assert!(shown.contains(&"green".into()), "{shown:?}");

        bring_back(&mut cluster, &owners[..2]);
        assert_eq!(copies(&cluster), 0, "{conflict}: they were handed back");
        assert_eq!(values(cluster.call(other, at(Level::All, get("apple")))), shown);
    }
}

#[test]
fn a_request_may_ask_for_owners_alone_and_needs_copies_to_ask_for_others() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners[..2]);
    let strict = Request { sloppy: Some(false), ..put("apple", "red") };
    let refused = failure(cluster.call(other, strict));
    assert_eq!(refused, Failure::TooFewReplicas { needed: 2, alive: 1 });
    let mut cluster = Cluster::three();
    let refused = failure(cluster.call(1, Request { sloppy: Some(true), ..get("apple") }));
    assert!(refused.to_string().contains("`handoff: neighbour`"), "{refused}");
}

#[test]
fn a_tombstone_stays_while_an_owner_has_an_old_copy() {
    let mut settings = settings(3, 3);
    settings.replication.sloppy = true;
    settings.timing.tombstone_grace_ms = 5_000;
    let mut cluster = Cluster::start(settings);
    token(cluster.call(1, put("apple", "red")));
    cluster.run(3_000 * MS);
    let place = cluster.node(2).routing.storage_key(b"apple");
    let disk = cluster.disks.get_mut(&NodeId(2)).unwrap();
    disk.insert(storage::copy_key(&place), disk[&place].clone());
    token(cluster.call(1, request("apple", Operation::Delete)));
    cluster.run(60_000 * MS);
    assert!(cluster.stored(1, "apple").is_some());

    cluster.crash(NodeId(2));
    bring_back(&mut cluster, &[2]);
    cluster.run(50_000 * MS);
    assert_eq!(copies(&cluster), 0);
    assert!((1..=3).all(|id| cluster.stored(id, "apple").is_none()));
}

#[test]
fn a_starting_node_does_not_know_its_peers_by_one_stand_in() {
    let (mut cluster, _) = sloppy("lww");
    lose(&mut cluster, &[1, 3, 4, 5, 6]);
    cluster.boot(NodeId(1), 200);
    cluster.run(250 * MS);
    assert!(cluster.node(1).is_ready() && !cluster.node(1).knows_its_peers());
    cluster.run(5_000 * MS);
    assert!(cluster.node(1).knows_its_peers(), "it has given up on them");
}

#[test]
fn a_copy_that_has_missed_a_delete_answers_no_read_beside_owners() {
    let (mut cluster, owners) = sloppy("lww");
    lose(&mut cluster, &owners[..1]);
    token(cluster.call(owners[1], put("apple", "red")));
    cluster.run(10 * MS);
    let has_copy = |id: &u64| cluster.disks[&NodeId(*id)].keys().any(|it| storage::is_copy(it));
    let stand_in = (1..=6).find(has_copy).unwrap();
    lose(&mut cluster, &[stand_in]);
    token(cluster.call(owners[1], delete("apple")));
    bring_back(&mut cluster, &[stand_in]);
    let read = |cluster: &mut Cluster| values(cluster.call(stand_in, at(Level::One, get("apple"))));
    assert!(read(&mut cluster).is_empty());

    // Owners that are silent leave only the copy. That they were slow does not count afterwards.
    cluster.lose(|from, to, message| from != to && matches!(message, Message::Read { .. }));
    assert_eq!(read(&mut cluster), ["red"]);
    cluster.heal();
    assert!(read(&mut cluster).is_empty());
}

#[test]
fn a_copy_that_waits_for_one_owner_is_not_sent_to_the_others_again_and_again() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners[..1]);
    token(cluster.call(other, put("apple", "red")));
    cluster.run(20_000 * MS);
    let reads = std::rc::Rc::new(std::cell::Cell::new(0));
    let counted = reads.clone();
    cluster.lose(move |_, _, message| {
        let is_of_it = matches!(message, Message::Read { request } if request.key == "apple");
        counted.set(counted.get() + u32::from(is_of_it));
        false
    });
    cluster.run(40_000 * MS);
    assert_eq!((reads.get(), copies(&cluster)), (0, 1));
    bring_back(&mut cluster, &owners[..1]);
    assert!(cluster.stored(owners[0], "apple").is_some() && copies(&cluster) == 0);
}

#[test]
fn an_owner_with_a_full_disk_is_not_sent_all_copies_again_and_again() {
    let (mut cluster, _) = sloppy("lww");
    lose(&mut cluster, &[1]);
    for key in 0..4_000 {
        token(cluster.call(2, Request { key: format!("k{key}").into(), ..put("", "red") }));
    }
    cluster.boot(NodeId(1), 200);
    cluster.step(NodeId(1), Input::Space(crate::Space::Low));
    cluster.run(40_000 * MS);
    let (held, merges) = (copies(&cluster), std::rc::Rc::new(std::cell::Cell::new(0)));
    let counted = merges.clone();
    cluster.lose(move |_, _, message| {
        counted.set(counted.get() + usize::from(matches!(message, Message::Merge { .. })));
        false
    });
    cluster.run(17_000 * MS);
    assert!(held > 1_000 && merges.get() < held / 2, "{merges:?} for {held} copies");
    assert!((2..=6).any(|id| cluster.node(id).status().behind.iter().any(|it| it.0.0 == 1)));
    cluster.step(NodeId(1), Input::Space(crate::Space::Enough));
    cluster.run(40_000 * MS);
    assert_eq!(copies(&cluster), 0);
}

#[test]
fn an_owner_with_a_full_disk_keeps_no_copy_from_the_others() {
    let (mut cluster, owners) = sloppy("lww");
    let other = lose(&mut cluster, &owners);
    let routing = cluster.node(other).routing.clone();
    let is_theirs = |key: &Bytes| routing.owners(key).iter().all(|it| owners.contains(&it.0));
    let keys = (0..).map(|it| Bytes::from(format!("k{it}"))).filter(is_theirs).take(200);
    for key in keys.clone() {
        token(cluster.call(other, Request { key, ..put("", "red") }));
    }
    owners.iter().for_each(|id| cluster.boot(NodeId(*id), 200));
    for (some, space) in [(&owners[..], crate::Space::Low), (&owners[1..], crate::Space::Enough)] {
        some.iter().for_each(|id| cluster.step(NodeId(*id), Input::Space(space)));
        cluster.run(40_000 * MS);
    }
    for place in keys.map(|it| routing.storage_key(&it)) {
        assert!(owners[1..].iter().all(|id| cluster.disks[&NodeId(*id)].contains_key(&place)));
    }
}

#[test]
fn a_stand_in_leaves_although_no_pass_hands_all_copies_back() {
    let (mut cluster, _) = strict("lww");
    lose(&mut cluster, &[1]);
    for key in 0..500 {
        token(cluster.call(2, Request { key: format!("k{key}").into(), ..put("", "red") }));
    }
    let reads = std::cell::Cell::new(0);
    cluster.lose(move |from, _, message| {
        let hands_back = from == NodeId(6) && matches!(message, Message::Read { .. });
        hands_back && reads.replace(reads.get() + 1) % 20 == 0
    });
    let leave = vec![NodeId(1), NodeId(6)];
    let change = crate::cluster::topology::TopologyChange { leave, ..Default::default() };
    cluster.step(NodeId(2), Input::Change { tag: u64::MAX - 1, change });
    cluster.run(120_000 * MS);
    assert_eq!(cluster.node(2).epoch(), 3);
}

#[test]
fn a_stand_in_is_not_in_the_rack_of_another_replica() {
    let mut settings = settings(6, 3);
    settings.replication.sloppy = true;
    let rack = |id: u64| id % 3;
    settings.topology.members.iter_mut().for_each(|it| it.rack = rack(it.id.0).to_string());
    let mut cluster = Cluster::start(settings);
    let other = lose(&mut cluster, &[1]);
    for key in ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"] {
        token(cluster.call(other, put(key, "red")));
    }
    cluster.run(10 * MS);
    let keepers = cluster.disks.iter().filter(|it| it.1.keys().any(|key| storage::is_copy(key)));
    assert_eq!(Vec::from_iter(keepers.map(|it| it.0.0)), [4]);
}
