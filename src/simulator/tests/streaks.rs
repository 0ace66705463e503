//! A coordinator that has won the latest round of a linearizable key needs no Prepare.

use super::*;
use quorate_protocol::Space;

const DELAY_US: u64 = 2 * MS;

fn world() -> World {
    let mut config = Config::of(3, 1);
    config.cluster.replication.linearizable = vec!["k".to_string()];
    config.network.delay = "constant(2ms)".parse().unwrap();
    let mut world = World::new(config, Log::Off).unwrap();
    run(&mut world, 3_000 * MS);
    world
}

/// How many round trips of virtual time an increment takes.
fn rounds(world: &mut World, node: u64) -> u64 {
    let began_us = world.now_us();
    let reply = call(world, node, request("k", Operation::Increment(1)));
    assert!(matches!(reply, Reply::Written { .. }), "{reply:?}");
    let rounds = (world.now_us() - began_us) / (2 * DELAY_US);
    run(world, 100 * MS);
    rounds
}

#[test]
fn a_write_takes_one_round_until_a_rival_or_a_restart() {
    let mut world = world();
    assert_eq!([1, 1, 1, 2, 2, 1, 1].map(|node| rounds(&mut world, node)), [2, 1, 1, 2, 1, 2, 1]);
    assert_eq!(values(call(&mut world, 3, get("k"))), ["7"]);
    assert_eq!(rounds(&mut world, 1), 1);
    world.crash(NodeId(1), Crash::Process).unwrap();
    world.start(NodeId(1), StartOptions::default()).unwrap();
    run(&mut world, 5_000 * MS);
    assert_eq!([1, 1].map(|node| rounds(&mut world, node)), [2, 1]);
}

#[test]
fn a_rival_that_its_own_replica_has_missed_ends_a_streak() {
    let mut world = world();
    let first = Some(match call(&mut world, 1, put("k", "1")) {
        Reply::Written { context, .. } => context,
        other => panic!("{other:?}"),
    });
    for (request, count) in [
        (Request { context: first, ..put("k", "stale") }, "2"),
        (request("k", Operation::Increment(10)), "13"),
    ] {
        run(&mut world, 100 * MS);
        world.cut(NodeId(2), NodeId(1)).unwrap();
        rounds(&mut world, 2);
        world.heal();
        call(&mut world, 1, request);
        assert_eq!(values(call(&mut world, 3, get("k"))), [count]);
    }
}

#[test]
fn writes_that_all_owners_refuse_are_not_done() {
    let mut world = world();
    rounds(&mut world, 1);
    world.ids().for_each(|id| world.set_space(id, Space::Low).unwrap());
    (1..4).for_each(|tag| world.submit(NodeId(1), tag, put("k", "v")).unwrap());
    let outcomes = run(&mut world, 1_000 * MS).into_iter().filter_map(|it| match it {
        SimOutput::Reply { reply: Reply::Failed(failure), .. } => Some(failure.outcome()),
        _ => None,
    });
    assert_eq!(Vec::from_iter(outcomes), [quorate_api::Outcome::NotDone; 3]);
}
