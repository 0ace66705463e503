//! Keyspaces are created only over unused prefixes, whatever happens meanwhile.

use super::*;
use quorate_api::keyspace::Keyspace;
use std::collections::BTreeSet;

fn carts() -> Keyspace {
    let json = r#"{"name": "carts", "prefix": "cart:", "conflict": {"crdt": {"type": "or_set"}}}"#;
    serde_json::from_str(json).unwrap()
}

fn is_fenced(world: &World) -> bool {
    world.ids().filter_map(|id| world.node(id)).any(|it| it.is_creating_keyspace())
}

#[test]
fn a_racing_write_prevents_the_keyspace_or_leaves_no_record() {
    let mut outcomes = BTreeSet::new();
    for seed in 0..30 {
        let mut world = world(4, seed);
        world.create_keyspace(NodeId(1), &carts()).unwrap();
        run(&mut world, seed * 400);
        let is_written = matches!(call(&mut world, 4, put("cart:1", "x")), Reply::Written { .. });
        run(&mut world, 600 * MS);
        let place = world.storage_key(b"cart:1");
        let is_stored =
            world.ids().any(|id| world.disk(id).unwrap().get(&place).unwrap().is_some());
        assert!(!is_fenced(&world) && (is_stored || !is_written), "seed {seed}");
        assert_eq!(world.keyspaces().is_empty(), is_stored, "seed {seed}");
        outcomes.insert(is_stored);
    }
    assert_eq!(outcomes.len(), 2);
}

#[test]
fn the_fence_is_lifted_if_its_proposer_dies() {
    let mut world = world(3, 1);
    world.create_keyspace(NodeId(1), &carts()).unwrap();
    while !is_fenced(&world) {
        assert!(world.advance(1_000 * MS));
    }
    world.crash(NodeId(1), Crash::PowerCut).unwrap();
    run(&mut world, 100 * MS);
    assert!(matches!(
        call(&mut world, 2, put("cart:1", "x")),
        Reply::Failed(Failure::Overloaded { .. })
    ));
    assert!(matches!(call(&mut world, 2, put("other", "x")), Reply::Written { .. }));
    run(&mut world, 6_000 * MS);
    assert!(!is_fenced(&world) && world.keyspaces().is_empty());

    world.start(NodeId(1), StartOptions::default()).unwrap();
    world.create_keyspace(NodeId(2), &carts()).unwrap();
    world.create_keyspace(NodeId(3), &Keyspace::locks("lock:")).unwrap();
    run(&mut world, 3_000 * MS);
    assert_eq!(world.keyspaces(), [carts(), Keyspace::locks("lock:")]);
}

/// Three nodes whose searches take a minute. `key` comes last on their disks.
fn with_slow_searches(key: &'static str) -> World {
    let mut config = Config::of(3, 1);
    config.cluster.strategies.partitioning = serde_json::from_str(r#""ranges""#).unwrap();
    let mut world = World::new(config, Log::Off).unwrap();
    run(&mut world, 3_000 * MS);
    maintenance::write(&mut world, 0..1_000, None);
    call(&mut world, 1, put(key, "live"));
    world.edit_settings(|it| it.limits.background_kib_per_s = Some(8));
    (1..=3).for_each(|id| maintenance::restart(&mut world, id, Crash::Process, false));
    run(&mut world, 3_000 * MS);
    world
}

#[test]
fn a_creation_keeps_reads_working_and_can_be_cancelled() {
    let mut world = with_slow_searches("cart:1");
    world.create_keyspace(NodeId(1), &carts()).unwrap();
    run(&mut world, 5_000 * MS);
    assert!(is_fenced(&world));
    assert_eq!(values(call(&mut world, 2, get("cart:1"))), ["live"]);
    assert!(matches!(call(&mut world, 2, put("cart:1", "x")), Reply::Failed(_)));
    world.change(&Change { via: Some(NodeId(3)), ..Change::default() }).unwrap();
    run(&mut world, 10_000 * MS);
    assert!(!is_fenced(&world) && world.keyspaces().is_empty());
    assert!(matches!(call(&mut world, 2, put("cart:1", "x")), Reply::Written { .. }));
}

#[test]
fn a_read_behind_a_fence_asks_enough_owners_for_the_next_keyspace() {
    let mut wide = Keyspace::new("k", "k");
    (wide.r, wide.w) = (Some(Level::All), Some(Level::One));
    for next in [Keyspace::locks("k"), wide] {
        let worlds = (0..20).filter_map(|step| left_behind_a_fence(&next, step * 100));
        let replies = worlds.map(|mut world| {
            assert!(matches!(call(&mut world, 1, put("k1", "new")), Reply::Written { .. }));
            call(&mut world, 3, get("k1"))
        });
        let replies = Vec::from_iter(replies);
        let have_failed = replies.iter().all(|it| matches!(it, Reply::Failed(_)));
        assert!(!replies.is_empty() && have_failed, "{replies:?}");
    }
}

/// A cluster that reads at level one. None: n3, which hears nothing from so long after the fence,
/// has prevented the keyspace, or has learnt of it.
fn left_behind_a_fence(next: &Keyspace, after_us: u64) -> Option<World> {
    let mut config = Config::of(3, 1);
    (config.cluster.replication.r, config.cluster.replication.w) = (Level::One, Level::All);
    let mut world = World::new(config, Log::Off).unwrap();
    run(&mut world, 50 * MS);
    world.create_keyspace(NodeId(1), next).unwrap();
    let is_behind = |world: &World| world.node(NodeId(3)).unwrap().is_creating_keyspace();
    while !is_behind(&world) {
        assert!(world.advance(1_000 * MS));
    }
    run(&mut world, after_us);
    (1..=2).for_each(|id| world.cut(NodeId(id), NodeId(3)).unwrap());
    run(&mut world, 500 * MS);
    (is_behind(&world) && !world.keyspaces().is_empty()).then_some(world)
}
