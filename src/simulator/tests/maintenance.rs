//! Background jobs cost what has changed, not what is stored.

use super::*;
use quorate_api::jobs::{Cost, Job};
use quorate_strategies::Choice;

const KEYS: u64 = 6_000;
const SECOND: u64 = 1_000 * MS;
const FIRST_BLOCK_RECORDS: u64 = (64 << 10) / 200;

fn cluster(nodes: u16, members: u16, change: impl FnOnce(&mut Config)) -> World {
    let mut config = Config { members, ..Config::of(nodes, 1) };
    config.cluster.strategies.partitioning = choice(r#"{"vnodes": {"per_node": 8}}"#);
    change(&mut config);
    let mut world = World::new(config, Log::Off).unwrap();
    run(&mut world, 3 * SECOND);
    world
}

fn choice<T: serde::de::DeserializeOwned>(json: &str) -> T {
    serde_json::from_str(json).unwrap()
}

pub(super) fn write(world: &mut World, numbers: std::ops::Range<u64>, ttl_ms: Option<u64>) {
    for batch in Vec::from_iter(numbers).chunks(200) {
        for number in batch {
            let (value, content_type) = (Bytes::from_static(&[7; 200]), Bytes::new());
            let put = request("", Operation::Put { value, content_type, flags: 0, ttl_ms });
            let put = Request { key: number.to_string().into(), ..put };
            world.submit(NodeId(1), *number, put).unwrap();
        }
        let mut open = batch.len();
        while open > 0 {
            match world.next_output() {
                Some(SimOutput::Reply { reply: Reply::Written { .. }, .. }) => open -= 1,
                Some(SimOutput::Reply { reply, .. }) => panic!("{reply:?}"),
                Some(_) => {}
                None => assert!(world.advance(u64::MAX)),
            }
        }
    }
    run(world, SECOND);
}

pub(super) fn cost(world: &World, id: u64, job: Job) -> Cost {
    let all = world.node(NodeId(id)).unwrap().job_costs();
    all.into_iter().find(|it| it.0 == job).unwrap().1
}

fn total(world: &World, job: Job, part: fn(Cost) -> u64) -> u64 {
    world.ids().filter(|id| world.node(*id).is_some()).map(|id| part(cost(world, id.0, job))).sum()
}

/// Returns the time that it took.
fn until(world: &mut World, holds: impl Fn(&World) -> bool) -> u64 {
    let start_us = world.now_us();
    while !holds(world) {
        assert!(world.advance(start_us + 300 * SECOND), "it never holds");
        while world.next_output().is_some() {}
    }
    world.now_us() - start_us
}

pub(super) fn records(world: &World, id: u64) -> Vec<(Bytes, Bytes)> {
    use std::ops::Bound::Excluded;
    let (after, until) = quorate_protocol::storage::all_records();
    world.disk(NodeId(id)).unwrap().scan(Excluded(&after), Excluded(&until), usize::MAX).unwrap()
}

fn assert_right_summaries(world: &World) {
    for id in world.ids() {
        assert!(!world.node(id).unwrap().has_wrong_summary(&records(world, id.0)), "{id}");
    }
}

pub(super) fn restart(world: &mut World, id: u64, how: Crash, empty: bool) {
    world.crash(NodeId(id), how).unwrap();
    world.start(NodeId(id), StartOptions { empty, ..StartOptions::default() }).unwrap();
}

fn separate(world: &mut World, id: u64) {
    let far = Link { delay: "constant(30ms)".parse().unwrap(), ..world.config().network };
    for other in world.ids().filter(|it| it.0 != id) {
        world.set_link(NodeId(id), other, far).unwrap();
        world.set_link(other, NodeId(id), far).unwrap();
    }
}

#[test]
fn neither_an_epoch_nor_a_crash_makes_a_node_read_its_records_again() {
    let mut world = cluster(3, 3, |_| {});
    write(&mut world, 0..KEYS, None);
    let before = total(&world, Job::Summary, |it| it.read.records);
    world.create_keyspace(NodeId(1), &quorate_api::keyspace::Keyspace::locks("l")).unwrap();
    run(&mut world, 10 * SECOND);
    assert_eq!(world.keyspaces().len(), 1);
    assert_eq!(total(&world, Job::Summary, |it| it.read.records), before, "after an epoch");
    assert!(cost(&world, 2, Job::Search).read.records <= KEYS + 10);
    for how in [Crash::Process, Crash::Kill, Crash::PowerCut] {
        write(&mut world, 0..KEYS / 10, None);
        restart(&mut world, 3, how, false);
        run(&mut world, 5 * SECOND);
        assert_eq!(cost(&world, 3, Job::Summary).read.records, 0, "{how:?}");
        assert_right_summaries(&world);
    }
}

#[test]
fn a_join_reads_sends_and_removes_little_more_than_it_moves() {
    let mut world = cluster(9, 8, |_| {});
    write(&mut world, 0..3 * KEYS, None);
    world.change(&Change { join: Some(NodeId(9)), ..Change::default() }).unwrap();
    run(&mut world, 30 * SECOND);
    let gained = records(&world, 9).len() as f64;
    let per_gained = |job, part| total(&world, job, part) as f64 / gained;
    assert!(gained > KEYS as f64 / 2.0, "{gained}");
    assert!(per_gained(Job::StreamOut, |it| it.read.records) <= 3.3);
    // The sources answer only once the epoch has settled, and then all send their first page.
    let repeated = total(&world, Job::StreamOut, |it| it.sent.records) - gained as u64;
    assert!(repeated <= 8 * FIRST_BLOCK_RECORDS, "{repeated}");
    assert!((0.99..1.01).contains(&per_gained(Job::Cleanup, |it| it.written.records)));
    assert!(per_gained(Job::Cleanup, |it| it.read.records) <= 1.1);
    assert_right_summaries(&world);
}

#[test]
fn a_distant_empty_node_has_several_pages_in_flight_and_resumes() {
    // A kill loses a window of pages. Of blocks, it also loses the nine that wait for their load.
    distant_rebuild(0, 64 * 64);
    distant_rebuild(64 * 240, (64 + 9) * 68);
}

fn distant_rebuild(block_bytes: usize, most_repeated: u64) {
    let mut world = cluster(3, 3, |_| {});
    world.files.blocks.bytes = Some(block_bytes);
    write(&mut world, 0..4 * KEYS, None);
    separate(&mut world, 3);
    restart(&mut world, 3, Crash::Kill, true);
    let has = |keys| move |it: &World| cost(it, 3, Job::StreamIn).written.records >= keys;
    until(&mut world, has(KEYS));
    let round_trips = until(&mut world, has(3 * KEYS)) / (60 * MS);
    assert!(2 * KEYS / round_trips > 1_024, "{round_trips} round trips");
    restart(&mut world, 3, Crash::Kill, false);
    until(&mut world, |it| !it.node(NodeId(3)).unwrap().is_bootstrapping());
    assert!(records(&world, 3).len() as u64 >= 4 * KEYS);
    let repeated = total(&world, Job::StreamOut, |it| it.sent.records) - 4 * KEYS;
    assert!(repeated <= most_repeated, "{repeated}");
}

#[test]
fn a_distant_empty_node_crosses_the_tokens_between_ordered_keys_at_once() {
    let mut world = cluster(3, 3, |it| {
        it.cluster.strategies.partitioning = Choice::named("ranges").unwrap();
    });
    world.files.blocks.bytes = Some(64 * 240);
    write(&mut world, 1_000_000_000..1_000_000_100, None);
    separate(&mut world, 3);
    restart(&mut world, 3, Crash::Kill, true);
    until(&mut world, |it| cost(it, 3, Job::StreamIn).written.records >= 100);
    let took_us = until(&mut world, |it| !it.node(NodeId(3)).unwrap().is_bootstrapping());
    assert!(took_us / (60 * MS) < 30, "{took_us} µs");
}

#[test]
fn hints_cross_a_slow_link_by_the_hundreds() {
    let mut world = cluster(3, 3, |_| {});
    separate(&mut world, 3);
    world.crash(NodeId(3), Crash::Kill).unwrap();
    run(&mut world, 10 * SECOND);
    write(&mut world, 0..KEYS, None);
    world.start(NodeId(3), StartOptions::default()).unwrap();
    let has = |keys| move |it: &World| it.node(NodeId(1)).unwrap().counters().hints_done >= keys;
    until(&mut world, has(1));
    let round_trips = until(&mut world, has(KEYS)) / (60 * MS);
    assert!(KEYS / round_trips >= 256, "{round_trips} round trips");
}

#[test]
fn the_tree_grows_until_one_missing_key_costs_few_reads() {
    let mut world = cluster(3, 3, |it| {
        let strategies = &mut it.cluster.strategies;
        strategies.partitioning = choice(r#"{"vnodes": {"per_node": 1}}"#);
        strategies.repair = choice(r#"{"merkle": {"depth": 1, "interval_ms": 1000}}"#);
        strategies.handoff = Choice::named("none").unwrap();
    });
    write(&mut world, 0..2 * KEYS, None);
    run(&mut world, 20 * SECOND);
    assert!(world.ids().all(|id| world.node(id).unwrap().agreement().unwrap().refinement == 1));
    let (before, had) =
        (total(&world, Job::Repair, |it| it.read.records), records(&world, 3).len());
    (1..=2).for_each(|id| world.cut(NodeId(id), NodeId(3)).unwrap());
    write(&mut world, 2 * KEYS..2 * KEYS + 1, None);
    run(&mut world, 5 * SECOND);
    world.heal();
    run(&mut world, 10 * SECOND);
    let read = total(&world, Job::Repair, |it| it.read.records) - before;
    assert!(records(&world, 3).len() == had + 1 && (1..=4_096).contains(&read), "{read}");
    assert_right_summaries(&world);
}

#[test]
fn a_note_is_read_few_times_however_long_its_key_lives() {
    let mut world = cluster(3, 3, |it| it.cluster.timing.tombstone_grace_ms = 5_000);
    let ttl_ms = 100 * u64::from(world.config().cluster.timing.grace_ms());
    // With this budget, a pass is as dear as one through half a million notes with the default.
    world.edit_settings(|it| it.limits.background_kib_per_s = Some(4_096));
    (1..=3).for_each(|id| restart(&mut world, id, Crash::Process, false));
    run(&mut world, 3 * SECOND);
    for round in 0..10 {
        write(&mut world, round * KEYS / 2..(round + 1) * KEYS / 2, Some(ttl_ms));
        run(&mut world, ttl_ms * 100 - SECOND);
    }
    run(&mut world, ttl_ms * 1_200);
    for id in 1..=3 {
        assert_eq!(world.node(NodeId(id)).unwrap().counters().collected, 5 * KEYS);
        let read = cost(&world, id, Job::Tombstones).read.records;
        assert!(read <= 15 * 5 * KEYS, "n{id} has read each {} times", read / (5 * KEYS));
    }
}

#[test]
fn the_budget_paces_a_rebuild_whose_progress_is_reported() {
    let mut world = cluster(3, 3, |_| {});
    write(&mut world, 0..KEYS, None);
    world.edit_settings(|it| it.limits.background_kib_per_s = Some(256));
    // The first of these starts writes nothing, so the second one cannot trust the journal.
    (0..2).for_each(|_| restart(&mut world, 3, Crash::Kill, false));
    run(&mut world, 5 * SECOND);
    let read = cost(&world, 3, Job::Summary).read;
    let kib_per_s = (read.bytes + 256 * read.records) / 5 / 1_024;
    assert!((200..300).contains(&kib_per_s), "{kib_per_s}");
    let jobs = world.node(NodeId(3)).unwrap().running_jobs();
    let left_s = jobs.iter().find(|it| it.job == "summary").unwrap().left_s.unwrap();
    let took_us = until(&mut world, |it| it.node(NodeId(3)).unwrap().running_jobs().is_empty());
    assert!(left_s.abs_diff(took_us / SECOND) <= 2, "{left_s} s left, but it took {took_us} µs");
}

#[test]
fn the_periodic_scrub_reads_each_record_once_in_its_interval() {
    let mut world = cluster(3, 3, |_| {});
    write(&mut world, 0..KEYS, None);
    world.edit_settings(|it| it.timing.scrub_interval_s = 60);
    restart(&mut world, 3, Crash::Process, false);
    run(&mut world, 120 * SECOND);
    let rounds = cost(&world, 3, Job::Scrub).read.records as f64 / KEYS as f64;
    assert!((1.8..2.2).contains(&rounds), "{rounds}");
    assert_right_summaries(&world);
}
