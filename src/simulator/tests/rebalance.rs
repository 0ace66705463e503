//! A rebalance under a load with a hot range, with and without kills.

use super::maintenance::restart;
use super::*;
use crate::rebalance;
use quorate_api::cluster::FEATURES;
use quorate_api::order::Order;
use quorate_api::placement::REBALANCING;
use quorate_api::rebalance::Stage;
use quorate_api::scan::{Detail, Page, Scan};
use std::collections::BTreeMap;

const NODES: u64 = 6;
const KEYS: u64 = 600;

fn key(number: u64) -> Bytes {
    format!("k{number:03}").into()
}

/// Six nodes with twelve ranges, and all that they have acknowledged.
struct Store {
    world: World,
    model: BTreeMap<Bytes, Bytes>,
    turn: u64,
}

impl Store {
    fn new(partitioning: serde_json::Value, seed: u64) -> Store {
        let mut config = Config { members: NODES as u16, ..Config::of(NODES as u16 + 1, seed) };
        config.cluster.strategies.partitioning = serde_json::from_value(partitioning).unwrap();
        let timing = &mut config.cluster.timing;
        (timing.heartbeat_interval_ms, timing.gossip_interval_ms) = (100, 100);
        (timing.write_timeout_ms, timing.read_timeout_ms) = (300, 300);
        config.cluster.limits.stream_kib_per_s = 16;
        let mut world = World::new(config, Log::Off).unwrap();
        run(&mut world, 3_000 * MS);
        let mut store = Store { world, model: BTreeMap::new(), turn: 0 };
        (0..KEYS).for_each(|number| store.write(number));
        store
    }

    fn of_ranges(seed: u64) -> Store {
        let splits = Vec::from_iter((1..12).map(|it| format!("k{:03}", it * 50)));
        Store::new(serde_json::json!({"ranges": {"splits": splits}}), seed)
    }

    /// Repeats a request through the running nodes in turn, until it succeeds.
    fn ask(&mut self, request: Request) -> Reply {
        for _ in 0..100 {
            self.turn += 1;
            let node = self.turn % NODES + 1;
            match self
                .world
                .node(NodeId(node))
                .is_some()
                .then(|| call(&mut self.world, node, request.clone()))
            {
                Some(Reply::Failed(_)) => drop(run(&mut self.world, 20 * MS)),
                Some(reply) => return reply,
                None => {}
            }
        }
        panic!("{request:?} never succeeds");
    }

    fn write(&mut self, number: u64) {
        let (value, content_type) = (Bytes::from(self.turn.to_string()), Bytes::new());
        let put = Operation::Put { value: value.clone(), content_type, flags: 0, ttl_ms: None };
        self.ask(Request { key: key(number), ..request("", put) });
        self.model.insert(key(number), value);
    }

    /// Nine in ten go to the keys of the third range.
    fn hot_key(step: u64) -> u64 {
        if step.is_multiple_of(10) {
            step * 7 % KEYS + step / 10 % 10
        } else {
            100 + step / 10 * 7 % 50
        }
    }

    /// Some writes, a delete, and a scan around the hot range.
    fn work(&mut self) {
        for _ in 0..20 {
            self.write(Store::hot_key(self.turn));
        }
        let deleted = key(Store::hot_key(self.turn * 3));
        self.ask(Request { key: deleted.clone(), ..request("", Operation::Delete) });
        self.model.remove(&deleted);
        self.assert_scan(90, 160);
        run(&mut self.world, 20 * MS);
    }

    fn assert_scan(&mut self, start: u64, end: u64) {
        let mut scan = Scan::new("", 1_000, Detail::Values);
        (scan.start, scan.end) = (key(start), key(end));
        let mut found = Vec::new();
        loop {
            let asked = request("", Operation::Scan(scan.clone().into()));
            let Reply::Read(answer) = self.ask(asked) else { panic!("no page") };
            let page = Page::unpack(&answer).unwrap();
            let pair = |it: &quorate_api::scan::Entry| {
                (it.key.clone(), it.answer.values[0].payload.value.clone())
            };
            found.extend(page.entries.iter().map(pair));
            match page.cursor {
                Some(cursor) => scan.cursor = cursor,
                None => break,
            }
        }
        if !self.world.config().cluster.strategies.partitioning.build().is_ordered() {
            found.sort();
        }
        let expected = self.model.range(key(start)..key(end));
        assert_eq!(found, Vec::from_iter(expected.map(|(key, it)| (key.clone(), it.clone()))));
    }

    fn work_until(&mut self, holds: impl Fn(&World) -> bool) {
        let until_us = self.world.now_us() + 60_000 * MS;
        while !holds(&self.world) {
            assert!(self.world.now_us() < until_us, "it never holds");
            self.work();
        }
    }

    /// Of the records that the disks save for 500 writes, the share of the busiest one.
    fn busiest_share(&mut self) -> f64 {
        let mut saved = BTreeMap::<NodeId, u32>::new();
        for step in 0..500 {
            let number = Store::hot_key(step);
            let place = self.world.storage_key(&key(number));
            let copies = |world: &World| {
                let of = |id| world.disk(NodeId(id)).unwrap().get(&place).unwrap();
                Vec::from_iter((1..=NODES).map(of))
            };
            let before = copies(&self.world);
            self.write(number);
            run(&mut self.world, 3 * MS);
            for ((was, is), id) in before.iter().zip(copies(&self.world)).zip(1..) {
                *saved.entry(NodeId(id)).or_default() += u32::from(*was != is);
            }
        }
        f64::from(*saved.values().max().unwrap()) / f64::from(saved.values().sum::<u32>())
    }

    /// Returns when ranges have begun to move.
    fn begin_rebalance(&mut self) {
        rebalance(&mut self.world, NodeId(2), 1_000);
        self.work_until(World::is_moving);
    }

    fn end_move(&mut self) {
        self.work_until(|world| !world.is_moving());
        run(&mut self.world, 2_000 * MS);
        self.assert_scan(0, 999);
    }
}

#[test]
fn a_rebalance_under_load_spreads_a_hot_range_whichever_node_is_killed() {
    for killed in 0..=NODES {
        let mut store = Store::of_ranges(killed);
        let before = store.busiest_share();
        store.begin_rebalance();
        if killed > 0 {
            let until_us = store.world.now_us() + killed * 60 * MS;
            store.work_until(|world| world.now_us() >= until_us);
            assert!(store.world.is_moving(), "the kill of n{killed} comes too late");
            store.world.crash(NodeId(killed), Crash::Kill).unwrap();
            (0..10).for_each(|_| store.work());
            store.world.start(NodeId(killed), StartOptions::default()).unwrap();
        }
        store.end_move();
        let after = store.busiest_share();
        assert!(before > 0.3 && after < 0.22, "n{killed}: from {before} to {after}");
    }
}

#[test]
fn the_placement_outlasts_restarts_a_lost_disk_and_a_join() {
    let mut store = Store::of_ranges(1);
    store.begin_rebalance();
    store.end_move();
    (1..=NODES).for_each(|id| restart(&mut store.world, id, Crash::Kill, id == 3));
    run(&mut store.world, 10_000 * MS);
    assert!(store.busiest_share() < 0.22);
    store.world.change(&Change { join: Some(NodeId(7)), ..Change::default() }).unwrap();
    store.work_until(World::is_moving);
    store.end_move();
    let owned = (100..150).filter(|it| store.world.owners(&key(*it)).contains(&NodeId(7))).count();
    assert!((10..35).contains(&owned), "the new node has {owned} of the 50 hot keys");
}

#[test]
fn nothing_moves_by_a_plan_alone_or_after_a_cancellation() {
    let mut store = Store::of_ranges(1);
    let owners =
        |it: &Store| Vec::from_iter((0..KEYS).map(|at| it.world.owners(&key(at)).to_vec()));
    let (before, epoch) = (owners(&store), store.world.epoch());
    let intent = crate::world::Intent::Once(Order::PlanRebalance { id: 7, window_ms: 500 });
    store.world.give_order(crate::world::Planned { node: NodeId(1), at_us: 0, intent });
    (0..60).for_each(|_| store.work());
    let plan = store.world.node(NodeId(1)).unwrap().rebalance_plan().unwrap();
    assert!(matches!(plan.stage, Stage::Ready(it) if it.has_changes));
    assert_eq!(store.world.epoch(), epoch);

    store.begin_rebalance();
    store.world.change(&Change::default()).unwrap();
    store.end_move();
    assert_eq!(owners(&store), before);
}

#[test]
fn a_cluster_with_an_older_member_neither_plans_nor_remembers() {
    let mut config = Config { members: 4, ..Config::of(5, 1) };
    config.cluster.strategies.partitioning = serde_json::from_str(r#""ranges""#).unwrap();
    let older = Vec::from_iter(FEATURES.iter().copied().filter(|it| *it != REBALANCING));
    let start = |config: &Config| {
        let mut world = World::new(config.clone(), Log::Off).unwrap();
        world.remove_features();
        for id in 1..=5 {
            world.install(NodeId(id), if id == 3 { &older } else { FEATURES }).unwrap();
        }
        (1..=4).for_each(|id| restart(&mut world, id, Crash::Process, false));
        run(&mut world, 10_000 * MS);
        world
    };
    let mut world = start(&config);
    rebalance(&mut world, NodeId(1), 0);
    run(&mut world, 2_000 * MS);
    assert_eq!(world.node(NodeId(1)).unwrap().rebalance_plan(), None);

    config.cluster.strategies.partitioning =
        serde_json::from_str(r#"{"copysets": {"slots": 64}}"#).unwrap();
    let mut world = start(&config);
    world.change(&Change { join: Some(NodeId(5)), ..Change::default() }).unwrap();
    run(&mut world, 15_000 * MS);
    let node = world.node(NodeId(3)).unwrap();
    assert_eq!(node.cluster_state().members.len(), 5);
    assert!(node.agreement().unwrap().placement.is_empty());
}

#[test]
fn a_plan_fails_if_a_member_dies_and_a_later_one_succeeds() {
    let slots = serde_json::json!({"bounded_load": {"slots": 256, "epsilon_percent": 2}});
    let mut store = Store::new(slots, 1);
    rebalance(&mut store.world, NodeId(2), 1_000);
    run(&mut store.world, 500 * MS);
    store.world.crash(NodeId(5), Crash::Kill).unwrap();
    run(&mut store.world, 5_000 * MS);
    let plan = store.world.node(NodeId(2)).unwrap().rebalance_plan().unwrap();
    assert_eq!(plan.stage, Stage::Failed("n5 does not answer; all members must be up".into()));
    store.world.start(NodeId(5), StartOptions::default()).unwrap();
    run(&mut store.world, 3_000 * MS);
    let before = store.busiest_share();
    store.begin_rebalance();
    store.end_move();
    assert!(store.busiest_share() < before, "{before}");
}
