//! Linearizable keys without a value are removed, and the ballot floor keeps their promises.

use super::*;
use quorate_storage::Write;

fn world() -> World {
    let mut config = Config::of(3, 1);
    config.cluster.replication.linearizable = vec!["k".to_string()];
    config.cluster.timing.tombstone_grace_ms = 5_000;
    config.cluster.limits.clock_check = false;
    let mut world = World::new(config, Log::Off).unwrap();
    run(&mut world, 3_000 * MS);
    world
}

fn holds(world: &World, id: NodeId) -> bool {
    world.disk(id).unwrap().get(&world.storage_key(b"k")).unwrap().is_some()
}

#[test]
fn deleted_keys_and_expired_leases_leave_nothing() {
    let (value, content_type) = (Bytes::from("held"), Bytes::new());
    let lease = request("k", Operation::Put { value, content_type, flags: 0, ttl_ms: Some(500) });
    for requests in [vec![lease], vec![put("k", "v"), request("k", Operation::Delete)]] {
        let mut world = world();
        requests.into_iter().for_each(|it| drop(call(&mut world, 2, it)));
        run(&mut world, 1_000 * MS);
        assert!(world.ids().all(|id| holds(&world, id)));
        run(&mut world, 60_000 * MS);
        assert!(!world.ids().any(|id| holds(&world, id)));
        call(&mut world, 3, put("k", "again"));
        assert_eq!(values(call(&mut world, 1, get("k"))), ["again"]);
    }
}

/// One owner misses the removal of a tombstone. All clocks go back, and the others restart and take
/// a write. Returns what a quorum with that owner then reads.
fn read_after_a_missed_removal(keeps_floor: bool) -> Vec<Bytes> {
    let mut world = world();
    let [first, second, third] = world.owners(b"k").try_into().unwrap();
    call(&mut world, first.0, put("k", "old"));
    call(&mut world, first.0, request("k", Operation::Delete));
    while world.node(first).unwrap().counters().collected == 0 {
        assert!(world.advance(100_000 * MS));
    }
    world.crash(third, Crash::Process).unwrap();
    run(&mut world, 100 * MS);
    assert_eq!([first, second, third].map(|id| holds(&world, id)), [false, false, true]);
    for id in [first, second] {
        if !keeps_floor {
            let key = Bytes::from_static(b"nfloor");
            world.disk(id).unwrap().commit(vec![Write::Remove { key }]).unwrap();
        }
        world.crash(id, Crash::Process).unwrap();
    }
    world.ids().for_each(|id| world.set_clock_offset(id, -3_600_000_000).unwrap());
    [first, second].into_iter().for_each(|id| world.start(id, StartOptions::default()).unwrap());
    run(&mut world, 3_000 * MS);
    let reply = call(&mut world, first.0, put("k", "new"));
    assert!(matches!(reply, Reply::Written { .. }), "{reply:?}");
    world.crash(first, Crash::Process).unwrap();
    world.start(third, StartOptions::default()).unwrap();
    run(&mut world, 3_000 * MS);
    values(call(&mut world, third.0, get("k")))
}

#[test]
fn without_the_floor_an_old_tombstone_erases_a_later_write() {
    assert_eq!(read_after_a_missed_removal(true), ["new"]);
    assert!(read_after_a_missed_removal(false).is_empty());
}

#[test]
fn the_promise_of_a_dead_proposer_is_removed_after_a_scrub() {
    let mut world = world();
    let [first, second, third] = world.owners(b"k").try_into().unwrap();
    world.cut(third, first).unwrap();
    world.submit(third, 1, put("k", "v")).unwrap();
    while !holds(&world, second) {
        assert!(world.advance(100_000 * MS));
    }
    world.crash(third, Crash::Kill).unwrap();
    world.heal();
    world.edit_settings(|it| it.timing.scrub_interval_s = 10);
    world.crash(second, Crash::Process).unwrap();
    [second, third].into_iter().for_each(|id| world.start(id, StartOptions::default()).unwrap());
    run(&mut world, 90_000 * MS);
    assert!(!world.ids().any(|id| holds(&world, id)));
}

/// `k` and `k2` are held, and each disk gets a snapshot. `k` is released, and its tombstone
/// removed.
fn with_snapshots() -> World {
    let mut world = world();
    ["k2", "k"].into_iter().for_each(|key| drop(call(&mut world, 1, put(key, "held"))));
    run(&mut world, 100 * MS);
    (1..=3).for_each(|id| world.take_snapshot(NodeId(id)).unwrap());
    call(&mut world, 1, request("k", Operation::Delete));
    run(&mut world, 60_000 * MS);
    assert!(!world.ids().any(|id| holds(&world, id)));
    world
}

fn restore(world: &mut World, id: u64) {
    world.crash(NodeId(id), Crash::Kill).unwrap();
    world
        .start(NodeId(id), StartOptions { empty: true, restored: true, image: false, epoch: None })
        .unwrap();
}

#[test]
fn a_restored_disk_brings_no_released_lock_back_even_if_the_owners_are_late() {
    let mut world = with_snapshots();
    (1..=2).for_each(|id| world.crash(NodeId(id), Crash::Process).unwrap());
    restore(&mut world, 3);
    run(&mut world, 10_000 * MS);
    assert!(holds(&world, NodeId(3)), "the others may have lost their disks, too");
    (1..=2).for_each(|id| world.start(NodeId(id), StartOptions::default()).unwrap());
    run(&mut world, 10_000 * MS);
    assert!(!world.ids().any(|id| holds(&world, id)));
    assert!(world.disk(NodeId(3)).unwrap().get(&world.storage_key(b"k2")).unwrap().is_some());
    assert!(values(call(&mut world, 3, get("k"))).is_empty());
    assert_eq!(values(call(&mut world, 3, get("k2"))), ["held"]);
}

#[test]
fn restored_disks_keep_a_released_lock_only_if_no_owner_is_intact() {
    for (first, expected) in [(2, &[][..]), (1, &["held"])] {
        let mut world = with_snapshots();
        (first..=3).for_each(|id| restore(&mut world, id));
        run(&mut world, 10_000 * MS);
        assert!(matches!(call(&mut world, 3, get("k")), quorate_api::Reply::Failed(_)));
        assert_eq!(world.loss().unwrap().nodes, (first..=3).map(NodeId).collect());
        world.files.consent_us = Some(100 * MS);
        world.plan_orders();
        // The owners read each other before the loss ends.
        run(&mut world, 5_000 * MS);
        assert_eq!(values(call(&mut world, 3, get("k"))), expected);
        assert_eq!(values(call(&mut world, 3, get("k2"))), ["held"]);
    }
}
