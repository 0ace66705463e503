//! Detectors with messages of their own, also among others; and selectors that hedge and probe.

use super::*;
use quorate_api::cluster::{FEATURES, PROBES};
use quorate_protocol::Health;
use quorate_strategies::{Choice, Family};
use serde_json::{Value, json};

fn choice<F: Family>(value: Value) -> Choice<F> {
    serde_json::from_value(value).unwrap()
}

/// Each detects a crash within a second or two, long before missing heartbeats would count.
fn swim() -> Value {
    json!({"swim": {"period_ms": 100, "ping_timeout_ms": 30, "suspicion_periods": 4}})
}

fn nfd_e() -> Value {
    json!({"nfd_e": {"interval_ms": 100, "margin_ms": 300}})
}

fn stopped(nodes: u16, detection: Value) -> World {
    let mut config = Config::of(nodes, 1);
    config.cluster.timing = Timing { heartbeat_interval_ms: 100, ..Timing::default() };
    config.cluster.timing.heartbeat_peers = 4;
    config.cluster.strategies.detection = choice(detection);
    World::stopped(config, Log::Off).unwrap()
}

fn started(mut world: World) -> World {
    for id in Vec::from_iter(world.ids()) {
        world.start(id, StartOptions::default()).unwrap();
    }
    run(&mut world, 3_000 * MS);
    world
}

/// The running nodes for which this one has that health.
fn seen_as(world: &World, of: u64, health: Health) -> Vec<u64> {
    let sees = |id: &NodeId| world.node(*id).is_some_and(|it| it.health(NodeId(of)) == health);
    world.ids().filter(sees).map(|id| id.0).collect()
}

#[test]
fn all_learn_of_a_crash_and_a_restart_and_take_nobody_else_for_down() {
    for detection in [swim(), nfd_e()] {
        let mut world = started(stopped(12, detection));
        world.crash(NodeId(3), Crash::Process).unwrap();
        let mut outputs = run(&mut world, 2_000 * MS);
        assert_eq!(seen_as(&world, 3, Health::Down).len(), 11);
        world.start(NodeId(3), StartOptions::default()).unwrap();
        outputs.extend(run(&mut world, 2_000 * MS));
        assert!((1..=12).all(|of| seen_as(&world, of, Health::Up).len() == 12));
        let is_down =
            |it: &&_| matches!(it, SimOutput::Event { event: Event::PeerDown { .. }, .. });
        assert_eq!(outputs.iter().filter(is_down).count(), 11);
    }
}

#[test]
fn swim_bears_a_broken_link_until_the_heartbeats_have_been_missing_for_long() {
    let mut world = started(stopped(4, swim()));
    world.cut(NodeId(1), NodeId(2)).unwrap();
    world.cut(NodeId(2), NodeId(1)).unwrap();
    run(&mut world, 29_000 * MS);
    assert_eq!(seen_as(&world, 2, Health::Up), [1, 2, 3, 4]);
    run(&mut world, 2_000 * MS);
    assert_eq!(seen_as(&world, 2, Health::Down), [1]);
}

/// Without Lifeguard, that holds only once all have taken it for down. Until then they believe its
/// accusations, as in the paper.
#[test]
fn a_node_that_was_cut_off_does_not_make_the_others_take_each_other_for_down() {
    let cases = [3, 8].into_iter().flat_map(|it| (500..2_100).step_by(100).map(move |ms| (it, ms)));
    for (nodes, apart_ms) in cases {
        let mut detection = swim();
        detection["swim"]["lifeguard"] = (apart_ms < 1_500).into();
        let (mut world, apart) = (started(stopped(nodes, detection)), NodeId(3));
        for other in Vec::from_iter(world.ids().filter(|id| *id != apart)) {
            world.cut(apart, other).unwrap();
            world.cut(other, apart).unwrap();
        }
        let mut outputs = run(&mut world, apart_ms * MS);
        world.heal();
        outputs.extend(run(&mut world, 2_000 * MS));
        for output in outputs {
            if let SimOutput::Event { node, event: Event::PeerDown { peer }, .. } = output {
                assert!([node, peer].contains(&apart), "{nodes}, {apart_ms} ms: {node} on {peer}");
            }
        }
        assert!(
            world.ids().all(|of| seen_as(&world, of.0, Health::Up).len() == usize::from(nodes))
        );
    }
}

#[test]
fn a_monitor_judges_only_the_peers_with_its_strategy() {
    let mut world = stopped(5, swim());
    world.set_detection(NodeId(4), choice(nfd_e()));
    world.set_detection(NodeId(5), choice(json!("heartbeat")));
    let mut world = started(world);
    assert!((1..=5).all(|of| seen_as(&world, of, Health::Up).len() == 5));
    // Its next process no longer answers pings.
    world.crash(NodeId(3), Crash::Process).unwrap();
    world.set_detection(NodeId(3), choice(json!("heartbeat")));
    world.start(NodeId(3), StartOptions::default()).unwrap();
    run(&mut world, 1_000 * MS);
    world.crash(NodeId(1), Crash::Process).unwrap();
    for (wait_ms, observers) in [(2_000, &[2][..]), (2_000, &[2, 3, 5]), (7_000, &[2, 3, 4, 5])] {
        run(&mut world, wait_ms * MS);
        assert_eq!(seen_as(&world, 1, Health::Down), observers);
        assert!((2..=5).all(|of| seen_as(&world, of, Health::Up).len() == 4));
    }
}

#[test]
fn a_monitor_is_silent_until_the_last_node_is_upgraded() {
    let mut world = started({
        let mut world = stopped(3, swim());
        world.remove_features();
        world.install(NodeId(1), FEATURES).unwrap();
        world.install(NodeId(2), FEATURES).unwrap();
        let earlier = Vec::from_iter(FEATURES.iter().copied().filter(|it| *it != PROBES));
        world.install(NodeId(3), &earlier).unwrap();
        world
    });
    assert_eq!((world.stats().detector_messages, seen_as(&world, 3, Health::Up).len()), (0, 3));
    world.crash(NodeId(3), Crash::Process).unwrap();
    world.install(NodeId(3), FEATURES).unwrap();
    world.start(NodeId(3), StartOptions::default()).unwrap();
    run(&mut world, 3_000 * MS);
    let before = world.stats().clone();
    run(&mut world, 1_000 * MS);
    let after = world.stats();
    let pings_and_answers = after.detector_messages - before.detector_messages;
    assert_eq!((pings_and_answers, after.heartbeats - before.heartbeats), (60, 60));
}

#[test]
fn replaced_timers_do_not_pile_up() {
    let mut world = started(stopped(3, swim()));
    let [early, _, late] = [(); 3].map(|()| {
        let before = world.stats().events;
        run(&mut world, 5_000 * MS);
        world.stats().events - before
    });
    assert!(late < early + early / 10, "{early} events in 5 s, and later {late}");
}

fn selecting(selection: Value, linearizable: bool) -> World {
    let mut config = Config::of(3, 1);
    config.cluster.replication.linearizable = Vec::from_iter(linearizable.then(|| "k".into()));
    config.cluster.strategies.selection = choice(selection);
    started(World::stopped(config, Log::Off).unwrap())
}

#[test]
fn a_read_hedges_after_the_delay_of_its_selector() {
    for linearizable in [false, true] {
        let mut world = selecting(json!({"hedged": {"window": 100}}), linearizable);
        let hedges = |world: &World| world.node(NodeId(1)).unwrap().counters().hedges;
        (0..50).for_each(|_| drop(values(call(&mut world, 1, get("key")))));
        assert_eq!(hedges(&world), 0);
        // Reads ask one of the two first. A round trip takes 0.4 ms.
        let took_us = [2, 3].map(|paused| {
            world.pause(NodeId(paused)).unwrap();
            let began_us = world.now_us();
            values(call(&mut world, 1, get("key")));
            let took_us = world.now_us() - began_us;
            world.resume(NodeId(paused)).unwrap();
            run(&mut world, 10 * MS);
            took_us
        });
        assert!(took_us == [400, 801] || took_us == [801, 400], "{took_us:?}");
        assert_eq!(hedges(&world), 1);
    }
}

#[test]
fn serial_reads_queue_for_the_disk() {
    for (is_serial, replies) in [(false, 4), (true, 2)] {
        let mut config = Config::of(1, 1);
        (config.cluster.replication.n, config.disk.read) = (1, Delay::constant_us(10 * MS));
        let mut world = started(World::stopped(config, Log::Off).unwrap());
        set_serial_reads(&mut world, is_serial);
        (1..=4).for_each(|tag| world.submit(NodeId(1), tag, get("key")).unwrap());
        let is_reply = |it: &&_| matches!(it, SimOutput::Reply { .. });
        assert_eq!(run(&mut world, 25 * MS).iter().filter(is_reply).count(), replies);
    }
}

#[test]
fn probes_are_answered_and_keep_a_replica_fresh() {
    let mut world = selecting(json!({"two_choices": {"probes": 3}}), false);
    let mut messages = |level| {
        let before = world.stats().request_messages;
        call(&mut world, 1, Request { level: Some(level), ..get("key") });
        run(&mut world, 10 * MS);
        world.stats().request_messages - before
    };
    // Each of the two peers gets a read, and sends its load and its answer.
    assert_eq!([Level::All; 2].map(&mut messages), [6 + 4, 6]);
}

#[test]
fn swim_sends_about_two_messages_in_a_period_while_a_peer_is_down() {
    for is_killed in [true, false] {
        let mut world = started(stopped(16, swim()));
        if is_killed {
            world.crash(NodeId(1), Crash::Process).unwrap();
        }
        (2..=16).for_each(|id| world.cut(NodeId(id), NodeId(1)).unwrap());
        (2..=16).for_each(|id| world.cut(NodeId(1), NodeId(id)).unwrap());
        run(&mut world, 5_000 * MS);
        let before = world.stats().detector_messages;
        run(&mut world, 4_000 * MS);
        // In 40 periods, 15 nodes ping and answer. In each, about one more ping goes to n1.
        let further = world.stats().detector_messages - before - 40 * 15 * 2;
        assert!((20..60).contains(&(further - if is_killed { 0 } else { 40 })), "{further}");
    }
}
