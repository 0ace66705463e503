//! What the status page says, against what requests get.

use super::{MS, get, put, run};
use crate::scenario::Script;
use crate::{Change, Crash, Log, SimOutput, StartOptions, World};
use quorate_api::condition::Condition;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Level, Reply, Request};
use quorate_protocol::availability::{Availability, State, Witness};
use quorate_protocol::{Node, Space};
use quorate_strategies::{Choice, NodeId};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus as Random;
use std::collections::{BTreeMap, BTreeSet};

const SEEDS: u64 = 200;
/// Each is also the prefix of its keys.
const KEYSPACES: [&str; 3] = ["default", "own", "lock"];
/// Shares are estimated from so many keys, which leaves an error of a few percent.
const SAMPLE: usize = 2_000;
const TOLERANCE: f64 = 0.05;

fn random_cluster(random: &mut Random, seed: u64) -> (World, String) {
    let members = random.random_range(2..=6);
    let mut levels = vec!["one", "quorum", "quorum", "all"];
    let placement = if members >= 4 && random.random_bool(0.5) {
        levels.extend(["local_one", "local_quorum", "local_quorum", "each_quorum"]);
        let n = ["3", "east:2,west:1", "east:2,west:2", "east:2"].choose(random).unwrap();
        format!("locations=east:{},west:{} n={n}", members / 2, members - members / 2 + 1)
    } else {
        format!("n={}", random.random_range(1..=members.min(4)))
    };
    let [r, w, own_r, own_w] = [(); 4].map(|()| *levels.choose(random).unwrap());
    let [conflict, own_conflict] =
        [(); 2].map(|()| *["lww", "vector_clock"].choose(random).unwrap());
    let setup = format!(
        "cluster nodes={} members={members} {placement} r={r} w={w} conflict={conflict} \
         sloppy={} seed={seed} linearizable=lock partitioning=vnodes partitioning.per_node=2 \
         stream_kib_per_s=1",
        members + 1,
        ["on", "off", "off"].choose(random).unwrap(),
    );
    let config = Script::parse(&setup).unwrap().setup().config().unwrap();
    let mut world = World::new(config, Log::Off).unwrap();
    run(&mut world, 1_000 * MS);
    let mut own = Keyspace::new("own", "own");
    (own.r, own.w) = (own_r.parse().ok(), own_w.parse().ok().filter(|_| random.random()));
    own.conflict = Choice::named(own_conflict).ok();
    world.create_keyspace(NodeId(1), &own).unwrap();
    run(&mut world, 3_000 * MS);
    assert!(world.keyspaces().contains(&own), "{setup}");
    (world, format!("{setup}; {own:?}"))
}

/// Stops some nodes, and impairs others. Returns what it has done.
fn random_faults(world: &mut World, random: &mut Random) -> Vec<String> {
    let mut ids = Vec::from_iter(world.ids());
    let (spare, mut done) = (ids.pop(), Vec::new());
    if random.random_bool(0.15) {
        world.change(&Change { join: spare, ..Change::default() }).unwrap();
        run(world, 500 * MS);
        done.push("join".to_string());
    }
    ids.shuffle(random);
    let count = random.random_range(0..ids.len()).max(random.random_range(0..3)).min(ids.len() - 1);
    let usual = *["stop", "stop", "empty"].choose(random).unwrap();
    for &id in &ids[..count] {
        let rare = *["full", "failed disk", "ahead", "cut off", "deaf"].choose(random).unwrap();
        let fault = if random.random_bool(0.5) { usual } else { rare };
        match fault {
            "full" => world.set_space(id, Space::Low).unwrap(),
            "ahead" => world.set_clock_offset(id, 3_600_000_000).unwrap(),
            "failed disk" => {
                world.set_disk_full(id, true).unwrap();
                // The node notices at its next write.
                let mut keys = (0..SAMPLE).map(|it| format!("other{it}"));
                if let Some(key) = keys.find(|it| world.owners(it.as_bytes()).contains(&id)) {
                    let request =
                        Request { key: key.into(), level: Some(Level::One), ..put("", "v") };
                    world.submit(id, id.0, request).unwrap();
                }
            }
            "deaf" => world.cut(ids[count], id).unwrap(),
            "cut off" => {
                for other in ids.iter().copied().chain(spare).filter(|it| *it != id) {
                    world.cut(id, other).and_then(|()| world.cut(other, id)).unwrap();
                }
            }
            _ => world.crash(id, Crash::Kill).unwrap(),
        }
        if fault == "empty" {
            world.start(id, StartOptions { empty: true, ..StartOptions::default() }).unwrap();
        }
        done.push(format!("{fault} {id}"));
    }
    run(world, 5_000 * MS);
    done
}

fn members(world: &World) -> Vec<(NodeId, &Node)> {
    let members = world.ids().filter(|id| world.has_member(*id));
    members.filter_map(|id| Some((id, world.node(id)?))).collect()
}

fn newest(world: &World) -> &Node {
    members(world).into_iter().max_by_key(|it| it.1.epoch()).unwrap().1
}

/// What `quorate status` would say.
fn assess(world: &World) -> Availability {
    let witnesses = members(world).into_iter().map(|(id, node)| Witness {
        id,
        alive: world.ids().filter(|it| node.health(*it).is_alive()).collect(),
        defaults: node.hello().node.unwrap().defaults,
        condition: node.condition(),
    });
    let silent = world.ids().filter(|id| world.node(*id).is_none());
    newest(world).layout().assess(&Vec::from_iter(witnesses), &silent.collect())
}

/// A key for each list of owners, with the share of the keys that it stands for.
fn sample(world: &World, prefix: &str) -> Vec<(String, f64)> {
    let (node, mut keys) = (newest(world), BTreeMap::new());
    let layout = node.layout();
    for key in (0..SAMPLE).map(|it| format!("{prefix}{it}")) {
        let sides = [&layout.before].into_iter().chain(&layout.after);
        let owners = sides.map(|it| it.placement.owners(node.token_of(key.as_bytes())));
        let owners = Vec::from_iter(owners);
        keys.entry(owners).or_insert((key, 0)).1 += 1;
    }
    keys.into_values().map(|(key, count)| (key, f64::from(count) / SAMPLE as f64)).collect()
}

#[derive(Clone, Copy, Debug)]
struct Asked {
    via: NodeId,
    keyspace: &'static str,
    is_write: bool,
    level: Option<Level>,
}

/// The share of the keys for which a request fails.
fn failing_share(world: &mut World, asked: Asked, keys: &[(String, f64)]) -> f64 {
    let first_tag = world.now_us() * 1_000;
    for (tag, (key, _)) in (first_tag..).zip(keys) {
        let request = if asked.is_write { put("", "value") } else { get("") };
        let request = Request { key: key.clone().into(), level: asked.level, ..request };
        world.submit(asked.via, tag, request).unwrap();
    }
    let (mut replies, mut failed) = (0, Vec::new());
    while replies < keys.len() {
        for output in run(world, 2 * MS) {
            let SimOutput::Reply { tag, reply, .. } = output else { continue };
            replies += 1;
            failed.extend(
                matches!(reply, Reply::Failed(_)).then(|| keys[(tag - first_tag) as usize].1),
            );
        }
    }
    if failed.len() == keys.len() { 1.0 } else { failed.iter().sum() }
}

/// Reads the text as an operator would. None: it says nothing about this request.
fn said_share(said: &Availability, asked: Asked) -> Option<f64> {
    let Asked { via, keyspace, is_write, level } = asked;
    let what = said.summary.split(": ").next().unwrap();
    let is_about_defaults = !what.starts_with("Reads and writes work") && !what.starts_with("All ");
    let texts = [what].into_iter().chain(said.details.iter().map(|it| it.trim_end_matches('.')));
    let clauses = texts.flat_map(|it| it.split("; ")).flat_map(|it| it.split(", but "));
    let mut clauses = clauses.map(|it| it.to_lowercase() + " ");
    let quoted = level.map(|it| format!("`{it}`"));
    match (&quoted, is_about_defaults) {
        (None, false) => return Some(0.0),
        (Some(level), true) => {
            let works = |it: String| it.starts_with("a request works") && it.contains(level);
            return clauses.any(works).then_some(0.0);
        }
        _ => {}
    }
    let kind = if is_write { "writes" } else { "reads" };
    let place = match keyspace {
        "default" => "the default keyspace",
        "own" => "`own`",
        _ => "`linearizable:lock`",
    };
    let applies = |it: &String| {
        it.contains("` fail")
            && (it.contains(kind) || it.starts_with("level"))
            && quoted.as_ref().is_none_or(|level| it.contains(level))
            && (!it.contains(" in ") || it.contains(place))
            && (!it.contains(" through ") || it.contains(&via.to_string()))
    };
    Some(clauses.find(applies).map_or(0.0, |it| match it.split_once(" for ") {
        Some((_, share)) => share.split(' ').next().unwrap().parse::<f64>().unwrap() / 100.0,
        None => 1.0,
    }))
}

/// Reads come first: one that must repair a failed write may fail too.
fn requests(world: &World, named: &[Level]) -> Vec<Asked> {
    let (mut all, mut coordinators) = (Vec::new(), members(world));
    coordinators.retain(|it| !it.1.condition().is_closed && it.1.epoch() == newest(world).epoch());
    for is_write in [false, true] {
        for (via, _) in coordinators.iter().copied() {
            let usual = KEYSPACES.map(|keyspace| (keyspace, None));
            let kinds = usual.into_iter().chain(named.iter().map(|it| ("default", Some(*it))));
            all.extend(kinds.map(|(keyspace, level)| Asked { via, keyspace, is_write, level }));
        }
    }
    all
}

/// None: the cluster has changed meanwhile, so no sentence holds for all requests.
fn compare(seed: u64) -> Option<Availability> {
    let mut random = Random::seed_from_u64(seed);
    let (mut world, setup) = random_cluster(&mut random, seed);
    for keyspace in KEYSPACES {
        let level = (keyspace != "lock").then_some(Level::All);
        let half = Vec::from_iter(sample(&world, keyspace).into_iter().step_by(2));
        let asked = Asked { via: NodeId(1), keyspace, is_write: true, level };
        assert_eq!(failing_share(&mut world, asked, &half), 0.0, "{setup}");
    }
    run(&mut world, 100 * MS);
    let faults = random_faults(&mut world, &mut random);
    let said = assess(&world);
    let keys = BTreeMap::from(KEYSPACES.map(|it| (it, sample(&world, it))));
    let mut named = vec![Level::One, Level::Quorum, Level::All];
    if setup.contains("n=east:2,") {
        named.extend([Level::LocalOne, Level::LocalQuorum, Level::EachQuorum]);
    }
    // One key then cannot stand for its range: its hash picks the stand-ins.
    let is_impaired = |it: &(NodeId, &Node)| it.1.condition() != Default::default();
    let is_rough = setup.contains("sloppy=on") && members(&world).iter().any(is_impaired);
    // A linearizable key that was streamed needs a repair at its first read.
    let may_need_repair = said.state == State::Failing
        && said.summary.contains("if it must repair")
        && faults.iter().any(|it| it == "join" || it.starts_with("empty"));
    for asked in requests(&world, &named) {
        let Some(expected) = said_share(&said, asked) else { continue };
        let found = failing_share(&mut world, asked, &keys[asked.keyspace]);
        let is_right = found == expected
            || may_need_repair && asked.keyspace == "lock" && !asked.is_write && found > expected
            || 0.0 < expected
                && expected < 1.0
                && (is_rough || (found - expected).abs() < TOLERANCE);
        if !is_right && assess(&world) != said {
            return None;
        }
        assert!(is_right, "{setup}\n{faults:?}\n{said:#?}\n{asked:?} fails for a share of {found}");
    }
    Some(said)
}

#[test]
fn the_status_says_what_requests_get() {
    let all = Vec::from_iter((0..SEEDS).filter_map(compare));
    assert!(all.len() as u64 > SEEDS * 9 / 10, "only {} clusters have stayed the same", all.len());
    for state in [State::Ok, State::Degraded, State::Failing] {
        assert!(all.iter().any(|it| it.state == state), "{state:?}");
    }
    let texts =
        BTreeSet::from_iter(all.iter().flat_map(|it| it.details.iter().chain([&it.summary])));
    let cases = [
        "% of the keys",
        "through",
        "in keyspace `own`",
        "`local_quorum`",
        "cut off",
        "nearly full",
        "cannot write",
        "clock",
        "refilling",
        "may have been lost",
        "although",
    ];
    for case in cases {
        assert!(texts.iter().any(|it| it.contains(case)), "no case with `{case}`: {texts:#?}");
    }
}

#[test]
fn a_node_that_is_starting_speaks_only_for_itself() {
    let config = Script::parse("cluster nodes=3").unwrap().setup().config().unwrap();
    let world = World::new(config, Log::Off).unwrap();
    let (id, node) = members(&world)[2];
    let condition = Condition { is_closed: true, ..node.condition() };
    let defaults = node.hello().node.unwrap().defaults;
    let alone = Witness { id, alive: [id].into(), defaults, condition };
    let said = node.layout().assess(&[alone], &BTreeSet::new()).summary;
    assert!(said.starts_with("No reads or writes work through n3: "), "{said}");
}
