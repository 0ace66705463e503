//! The world as its drivers use it.
#![allow(clippy::unwrap_used)]

mod aging;
mod atomics;
mod availability;
mod bad_days;
mod blocks;
mod centers;
mod expiry;
mod keyspaces;
mod maintenance;
mod probes;
mod rebalance;
mod registers;
mod streaks;
mod upgrades;

use super::*;
use bytes::Bytes;
use quorate_api::{Failure, Level, Operation, Reply, Request};
use quorate_config::Timing;
use quorate_protocol::Event;
use quorate_strategies::NodeId;

const MS: u64 = 1_000;

fn request(key: &'static str, operation: Operation) -> Request {
    let key = Bytes::from_static(key.as_bytes());
    Request { key, operation, level: None, context: None, timeout_ms: None, sloppy: None }
}

fn put(key: &'static str, value: &'static str) -> Request {
    let value = Bytes::from_static(value.as_bytes());
    request(key, Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None })
}

fn get(key: &'static str) -> Request {
    request(key, Operation::Get)
}

fn world(nodes: u16, seed: u64) -> World {
    let mut config = Config::of(nodes, seed);
    config.cluster.timing =
        Timing { heartbeat_interval_ms: 100, gossip_interval_ms: 100, ..Timing::default() };
    config.network.delay = "exponential(1ms)".parse().unwrap();
    let mut world = World::new(config, Log::text()).unwrap();
    run(&mut world, 50 * MS);
    world
}

/// Lets time pass and collects the outputs.
fn run(world: &mut World, for_us: u64) -> Vec<SimOutput> {
    let until_us = world.now_us() + for_us;
    while world.advance(until_us) {}
    std::iter::from_fn(|| world.next_output()).collect()
}

fn call(world: &mut World, node: u64, request: Request) -> Reply {
    let tag = world.now_us() + 1;
    world.submit(NodeId(node), tag, request).unwrap();
    let until_us = world.now_us() + 20_000 * MS;
    loop {
        while let Some(output) = world.next_output() {
            match output {
                SimOutput::Reply { tag: replied, reply, .. } if replied == tag => return reply,
                _ => {}
            }
        }
        assert!(world.advance(until_us), "no reply");
    }
}

fn values(reply: Reply) -> Vec<Bytes> {
    match reply {
        Reply::Read(answer) => answer.values.into_iter().map(|it| it.payload.value).collect(),
        other => panic!("expected values, found {other:?}"),
    }
}

/// A run with every kind of fault in it.
fn eventful(seed: u64) -> World {
    let mut world = world(5, seed);
    let lossy = Link { loss: 0.05, duplicate: 0.05, reorder: 0.1, ..world.config().network };
    world.set_network(lossy);
    world.set_clock_drift(NodeId(2), 900).unwrap();
    for round in 0..40 {
        world.submit(NodeId(round % 5 + 1), round, put("a", "1")).unwrap();
        world.submit(NodeId((round + 2) % 5 + 1), 100 + round, get("a")).unwrap();
        run(&mut world, 7 * MS);
        match round {
            5 => world.crash(NodeId(3), Crash::PowerCut).unwrap(),
            9 => world.pause(NodeId(1)).unwrap(),
            12 => world.resume(NodeId(1)).unwrap(),
            15 => world.start(NodeId(3), StartOptions::default()).unwrap(),
            20 => world.cut(NodeId(1), NodeId(2)).unwrap(),
            30 => world.heal(),
            _ => {}
        }
    }
    run(&mut world, 500 * MS);
    world
}

#[test]
fn requests_queue_for_the_cpu() {
    let mut config = Config::of(1, 1);
    config.cluster.replication.n = 1;
    let mut world = World::new(config, Log::text()).unwrap();
    run(&mut world, 50 * MS);
    world.set_cpu_us_per_message(10 * MS);
    (1..=8).for_each(|tag| world.submit(NodeId(1), tag, get("key")).unwrap());
    for expected in [3, 4, 1] {
        let outputs = run(&mut world, 36 * MS);
        let replies = outputs.iter().filter(|it| matches!(it, SimOutput::Reply { .. }));
        assert_eq!(replies.count(), expected);
    }
}

#[test]
fn a_quorum_write_is_read_anywhere() {
    let mut world = world(5, 1);
    assert!(matches!(call(&mut world, 4, put("color", "red")), Reply::Written { .. }));
    for node in 1..=5 {
        assert_eq!(values(call(&mut world, node, get("color"))), ["red"]);
    }
}

#[test]
fn equal_seeds_give_equal_logs_and_others_do_not() {
    let logs = [7, 7, 8].map(|seed| eventful(seed).log().lines().to_string());
    assert!(logs[0].lines().count() > 2_000);
    assert_eq!(logs[0], logs[1]);
    assert_ne!(logs[0], logs[2]);
}

#[test]
fn an_acknowledged_write_survives_the_death_of_all() {
    let mut world = world(3, 2);
    assert!(matches!(call(&mut world, 1, put("color", "red")), Reply::Written { .. }));
    for id in world.ids() {
        world.crash(id, Crash::PowerCut).unwrap();
    }
    for id in world.ids() {
        world.start(id, StartOptions::default()).unwrap();
    }
    run(&mut world, 300 * MS);
    assert_eq!(values(call(&mut world, 2, get("color"))), ["red"]);
}

#[test]
fn a_client_of_a_node_that_ends_is_told_and_a_dead_node_takes_no_request() {
    let mut world = world(3, 3);
    world.submit(NodeId(1), 77, put("color", "red")).unwrap();
    world.crash(NodeId(1), Crash::Process).unwrap();
    let lost = Reply::Failed(Failure::Disconnected { maybe_done: true });
    let told = run(&mut world, MS);
    assert!(told.contains(&SimOutput::Reply { tag: 77, node: NodeId(1), reply: lost }), "{told:?}");
    let refused = Reply::Failed(Failure::Disconnected { maybe_done: false });
    assert_eq!(call(&mut world, 1, get("color")), refused);
    assert_eq!(
        world.crash(NodeId(1), Crash::Process),
        Err(InvalidAction::NotRunning { node: NodeId(1) })
    );
    let nobody = InvalidAction::NoSuchNode { found: NodeId(9), nodes: 3 };
    assert_eq!(world.pause(NodeId(9)), Err(nobody));
}

#[test]
fn a_paused_node_answers_when_it_goes_on_and_judges_nobody_for_its_own_sleep() {
    let mut world = world(3, 4);
    world.pause(NodeId(1)).unwrap();
    let request = Request { level: Some(Level::One), ..get("color") };
    world.submit(NodeId(1), 5, request).unwrap();
    assert!(!run(&mut world, 3_000 * MS).iter().any(|it| matches!(it, SimOutput::Reply { .. })));
    world.resume(NodeId(1)).unwrap();
    let after = run(&mut world, 20 * MS);
    assert!(after.iter().any(|it| matches!(it, SimOutput::Reply { tag: 5, .. })), "{after:?}");
    let judged = |it: &SimOutput| {
        let event = Event::PeerDown { peer: NodeId(2) };
        *it == SimOutput::Event { node: NodeId(1), event }
    };
    assert!(!after.iter().any(judged), "{after:?}");
}

#[test]
fn what_is_held_arrives_when_it_is_released() {
    let mut world = world(3, 5);
    for to in [2, 3] {
        world.hold(NodeId(1), NodeId(to)).unwrap();
    }
    world.submit(NodeId(1), 5, put("color", "red")).unwrap();
    assert!(!run(&mut world, 100 * MS).iter().any(|it| matches!(it, SimOutput::Reply { .. })));
    for to in [2, 3] {
        world.release(NodeId(1), NodeId(to)).unwrap();
    }
    let after = run(&mut world, 50 * MS);
    assert!(after.iter().any(|it| matches!(it, SimOutput::Reply { tag: 5, .. })), "{after:?}");
}

#[test]
fn a_node_that_announces_its_stop_is_down_at_once_and_up_after_its_restart() {
    let peer = NodeId(3);
    let count = |outputs: &[SimOutput], wanted: Event| {
        let is_it =
            |it: &&SimOutput| matches!(it, SimOutput::Event { event, .. } if *event == wanted);
        outputs.iter().filter(is_it).count()
    };
    for seed in 0..50 {
        let mut world = world(3, seed);
        // Close to a regular heartbeat, which may arrive after the last one.
        run(&mut world, 50 * MS + seed * 10);
        world.announce_stop(peer);
        let outputs = run(&mut world, 150 * MS);
        assert_eq!(count(&outputs, Event::PeerDown { peer }), 2, "seed {seed}");
        assert_eq!(count(&outputs, Event::PeerUp { peer }), 0, "seed {seed}");
        world.crash(peer, Crash::Kill).unwrap();
        world.start(peer, StartOptions::default()).unwrap();
        assert!(count(&run(&mut world, 500 * MS), Event::PeerUp { peer }) >= 2, "seed {seed}");
    }
}

#[test]
fn a_request_waits_through_a_short_restart_of_a_replica() {
    for (down_ms, is_done) in [(300, true), (1_100, false)] {
        let mut world = world(3, 1);
        world.crash(NodeId(3), Crash::Kill).unwrap();
        world.submit(NodeId(1), 1, Request { level: Some(Level::All), ..get("k") }).unwrap();
        run(&mut world, down_ms * MS);
        world.start(NodeId(3), StartOptions::default()).unwrap();
        let is_read = |it: &SimOutput| matches!(it, SimOutput::Reply { reply: Reply::Read(_), .. });
        assert_eq!(run(&mut world, 50 * MS).iter().any(is_read), is_done, "{down_ms} ms");
    }
}
