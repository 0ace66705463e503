//! A range that was streamed in blocks is the same as one that came record by record.

use super::maintenance::{cost, records};
use super::*;
use crate::scenario::{NoObserver, Player, Script};
use quorate_api::jobs::Job;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::ops::Bound::Excluded;

const CLUSTER: &str = "cluster nodes=4 members=3 handoff=none read_repair=none repair=merkle \
    repair.interval_ms=86400000 partitioning=vnodes partitioning.per_node=4 read=\"constant(1ms)\" \
    keyspace.1=\"v/ conflict=vector_clock\" keyspace.2=\"c/ conflict=pn_counter\" \
    keyspace.3=\"s/ conflict=or_set\" keyspace.4=\"l/ linearizable\" keyspace.5=\"d/ ttl=60min\" \
    order.1=\"n1 20s drop d/ delete_data\"";

/// Writes of every type. Each source misses some of them.
fn writes(random: &mut Xoshiro256PlusPlus) -> String {
    let mut lines = vec!["tick 3s".to_string()];
    for absent in ["n1", "n2", ""] {
        lines.extend((!absent.is_empty()).then(|| format!("kill {absent}\ntick 1s")));
        for _ in 0..60 {
            let (key, bytes) = (random.random_range(0..12), random.random_range(1..200));
            let value = "x".repeat(bytes);
            lines.push(match random.random_range(0..13) {
                0 => format!("put n3 {key} {value}"),
                1 => format!("put n3 {key} {value} ttl=60min"),
                2 => format!("put n3 e{key} {value} ttl=1s"),
                3 => format!("delete n3 {key}"),
                4 => format!("put n3 v/{key} {value}"),
                5 => format!("put n3 v/{key} {value} ttl=30min"),
                6 => format!("add n3 c/{key} {bytes}"),
                7 => format!("set_add n3 s/{key} m{bytes} all"),
                8 => format!("set_remove n3 s/{key} all"),
                9 => format!("put n3 l/{key} {value}"),
                10 => format!("atomic n3 l/{key} put {value} ttl=45min"),
                11 => format!("delete n3 l/{key}"),
                _ => format!("put n3 d/{key} {value}"),
            });
        }
        lines.extend((!absent.is_empty()).then(|| format!("tick 2s\nrestart {absent}\ntick 1s")));
    }
    lines.join("\n") + "\ntick 30s\n"
}

/// The records of a node, their entries among the expiring values, and their notes without times.
fn contents(world: &World, id: u64) -> Vec<(Bytes, Bytes)> {
    let disk = world.disk(NodeId(id)).unwrap();
    let part =
        |first: u8| disk.scan(Excluded(&[first]), Excluded(&[first + 1]), usize::MAX).unwrap();
    let notes = part(b't').into_iter().map(|(key, note)| (key, note.slice(16..)));
    let all = part(b'r').into_iter().chain(part(b'e')).chain(notes);
    all.filter(|(key, _)| !key.windows(8).any(|it| it == b"quorate/")).collect()
}

/// Returns the contents of the receiver. With blocks, nodes are killed and disks fail meanwhile.
fn streamed(seed: u64, has_blocks: bool) -> (Vec<(Bytes, Bytes)>, World) {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let script = Script::parse(&format!("{CLUSTER} seed={seed}\n{}", writes(&mut random))).unwrap();
    let mut player = Player::new(&script.setup(), NoObserver, Log::Off).unwrap();
    script.statements().for_each(|it| player.play(it).unwrap());
    let empty = World::stopped(Config::of(3, 1), Log::Off).unwrap();
    let mut world = std::mem::replace(player.world_mut(), empty);
    world.files.blocks.bytes =
        Some(if has_blocks { [1, 400, 3_000][seed as usize % 3] } else { 0 });
    world.files.blocks.damaged_percent = 3;
    let receiver = 3 + seed % 2;
    match receiver {
        3 => super::maintenance::restart(&mut world, 3, Crash::Kill, true),
        _ => world.change(&Change { join: Some(NodeId(4)), ..Change::default() }).unwrap(),
    }
    for _ in 0..if has_blocks { 4 } else { 0 } {
        let has = |it: &World| it.node(NodeId(receiver)).map(|it| it.counters().streamed_bytes);
        let (before, until_us) = (has(&world).unwrap_or(0), world.now_us() + 8_000 * MS);
        while has(&world) < Some(before + 1_500) && world.advance(until_us) {}
        run(&mut world, random.random_range(0..6 * MS));
        let how = [Crash::Kill, Crash::PowerCut][random.random_range(0..2)];
        let victim = [1, 2, receiver, receiver][random.random_range(0..4)];
        super::maintenance::restart(&mut world, victim, how, false);
    }
    run(&mut world, 40_000 * MS);
    let node = world.node(NodeId(receiver)).unwrap();
    assert!(!node.is_bootstrapping(), "seed {seed}");
    assert!(!node.has_wrong_summary(&records(&world, receiver)), "seed {seed}");
    (contents(&world, receiver), world)
}

#[test]
fn both_paths_store_the_same_despite_kills_and_damaged_blocks() {
    let (mut damaged_blocks, mut kinds) = (0, std::collections::BTreeSet::new());
    for seed in 0..18 {
        let ((expected, plain), (found, world)) = (streamed(seed, false), streamed(seed, true));
        let differing = expected.iter().zip(&found).find(|(one, other)| one != other);
        assert_eq!((differing, found.len()), (None, expected.len()), "seed {seed}");
        assert!(plain.loads == 0 && world.loads > 0, "seed {seed}");
        assert!(found.iter().all(|(key, _)| !key.windows(2).any(|it| it == b"d/")), "seed {seed}");
        damaged_blocks += world.damaged_blocks;
        kinds.extend(found.iter().map(|(key, _)| key[0]));
    }
    assert!(damaged_blocks > 10, "{damaged_blocks}");
    assert_eq!(Vec::from_iter(kinds), b"ert");
}

#[test]
fn a_rebuilt_node_has_its_summary_without_reading_its_records() {
    let mut world = World::new(Config::of(3, 1), Log::Off).unwrap();
    run(&mut world, 3_000 * MS);
    super::maintenance::write(&mut world, 0..3_000, None);
    super::maintenance::restart(&mut world, 3, Crash::Kill, true);
    run(&mut world, 10_000 * MS);
    assert!(world.loads > 0 && records(&world, 3).len() >= 3_000);
    assert!(cost(&world, 3, Job::Summary).read.records < 10);
    assert!(cost(&world, 3, Job::StreamIn).read.records < 10, "to tell the second source of them");
    assert!(cost(&world, 3, Job::StreamIn).written.records < 3_010, "none has come twice");
    assert!(!world.node(NodeId(3)).unwrap().has_wrong_summary(&records(&world, 3)));
}
