//! Contended counters and leases, and expiry during upgrades and restores.

use super::*;
use quorate_api::atomic::{ATOMICS, Atomic, Condition, Expiry, Report, Status, Update};
use quorate_api::cluster::FEATURES;
use quorate_api::scan::{Detail, Page, Scan};

fn world(delay: &str) -> World {
    let mut config = Config::of(3, 1);
    config.cluster.replication.linearizable = vec!["k".to_string()];
    config.network.delay = delay.parse().unwrap();
    let mut world = World::new(config, Log::Off).unwrap();
    run(&mut world, 2_000 * MS);
    world
}

fn acquire(ms: u64) -> Request {
    let put = Update::Put { value: "held".into(), expiry: Expiry::AfterMs(ms) };
    request("k", Atomic::new(put).only_if(Condition::Absent).into())
}

fn add() -> Request {
    request("k", Atomic::new(Update::Add(1)).into())
}

fn report(reply: &Reply) -> Report {
    let Reply::Read(answer) = reply else { panic!("expected a report, found {reply:?}") };
    Report::unpack(answer).unwrap()
}

/// 64 clients repeat a request through three nodes, and none may fail. Returns the applied ones.
fn contend(world: &mut World, request: &Request, count: u64) -> Vec<(NodeId, Report)> {
    (1..=64).for_each(|tag| world.submit(NodeId(tag % 3 + 1), tag, request.clone()).unwrap());
    let (mut tags, mut reports) = (65..=count, Vec::new());
    while (reports.len() as u64) < count {
        match world.next_output() {
            Some(SimOutput::Reply { node, reply, .. }) => {
                reports.push((node, report(&reply)));
                if let Some(tag) = tags.next() {
                    world.submit(node, tag, request.clone()).unwrap();
                }
            }
            Some(_) => {}
            None => assert!(world.advance(600_000 * MS)),
        }
    }
    reports.retain(|it| it.1.status == Status::Applied);
    reports
}

#[test]
fn slow_programs_count_once_beside_quick_increments_and_none_starves() {
    for preparation in ["constant(100us)", "exponential(3ms)"] {
        let mut world = world("exponential(1ms)");
        world.files.programs = Some(preparation.parse().unwrap());
        let applied = contend(&mut world, &add(), 4_000);
        let sum = |it: &Report| String::from_utf8_lossy(it.value.as_ref().unwrap()).parse::<u64>();
        let mut sums = Vec::from_iter(applied.iter().map(|it| sum(&it.1).unwrap()));
        sums.sort_unstable();
        assert!(sums.into_iter().eq(1..=4_000) && world.preparations > 100, "{preparation}");
    }
}

#[test]
fn contended_increments_count_once_and_every_node_gets_its_share() {
    for delay in ["constant(200us)", "exponential(1ms)", "uniform(2ms, 8ms)"] {
        let applied = contend(&mut world(delay), &add(), 10_000);
        let sum = |it: &Report| String::from_utf8_lossy(it.value.as_ref().unwrap()).parse::<u64>();
        let mut sums = Vec::from_iter(applied.iter().map(|it| sum(&it.1).unwrap()));
        sums.sort_unstable();
        assert!(sums.into_iter().eq(1..=10_000), "{delay}");
        let shares = [1, 2, 3].map(|id| applied.iter().filter(|it| it.0 == NodeId(id)).count());
        assert!(shares.iter().all(|it| *it > 1_500), "{delay}: {shares:?}");
    }
}

#[test]
fn a_distant_coordinator_is_not_starved() {
    let mut world = world("exponential(2ms)");
    let far = Link { delay: "constant(25ms)".parse().unwrap(), ..world.config().network };
    for (from, to) in [(1, 3), (2, 3), (3, 1), (3, 2)] {
        world.set_link(NodeId(from), NodeId(to), far).unwrap();
    }
    let applied = contend(&mut world, &add(), 10_000);
    assert!(applied.iter().filter(|it| it.0 == NodeId(3)).count() > 100);
}

#[test]
fn a_contended_lease_is_granted_again_soon_after_each_expiry() {
    let mut world = world("exponential(1ms)");
    let began_us = world.now_us();
    let grants = contend(&mut world, &acquire(50), 15_000).len() as u64;
    let terms = (world.now_us() - began_us).div_ceil(50 * MS);
    assert!(terms > 5 && (terms / 2..=terms).contains(&grants), "{grants} of {terms}");
}

#[test]
fn expiry_waits_for_its_feature() {
    let mut world = world("constant(200us)");
    world.remove_features();
    for id in 1..=3 {
        let Reply::Failed(refusal) = call(&mut world, 1, acquire(50)) else { panic!("granted") };
        assert!(refusal.may_be_retried() && refusal.to_string().contains(ATOMICS), "{refusal}");
        assert_eq!(report(&call(&mut world, 1, add())).status, Status::Applied);
        world.install(NodeId(id), FEATURES).unwrap();
        run(&mut world, 3_000 * MS);
    }
    call(&mut world, 1, request("k", Operation::Delete));
    assert_eq!(report(&call(&mut world, 1, acquire(50))).status, Status::Applied);
}

#[test]
fn a_restored_lease_ends_at_its_original_time() {
    let [mut from, mut to] = ["constant(200us)"; 2].map(world);
    call(&mut from, 1, acquire(500));
    let scan = request("", Operation::Scan(Box::new(Scan::new("k", 1, Detail::Records))));
    let backup = |world: &mut World| {
        Page::of_reply(call(world, 2, scan.clone())).unwrap().entries[0].record.clone().unwrap()
    };
    run(&mut to, 300 * MS);
    call(&mut to, 3, request("k", Operation::Restore(backup(&mut from))));
    assert_eq!(call(&mut to, 1, get("k")), call(&mut from, 1, get("k")));
    assert!(!backup(&mut to).is_deleted());
    run(&mut to, 210 * MS);
    assert!(!backup(&mut to).is_deleted(), "a scan of records writes nothing");
    assert_eq!(call(&mut to, 1, get("k")), Reply::Read(Default::default()));
    assert!(backup(&mut to).is_deleted());
}

#[test]
fn an_append_stops_at_the_size_limit() {
    let mut world = world("constant(200us)");
    let most = world.config().cluster.limits.value_bytes;
    for (bytes, status) in [(most, Status::Applied), (1, Status::TooLarge)] {
        let append = request("k", Atomic::new(Update::Append(vec![0; bytes].into())).into());
        assert_eq!(report(&call(&mut world, 1, append)), Report::new(status, None, most as u64));
    }
}
