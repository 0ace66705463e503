//! Common random numbers: the choices of a repeat meet the same requests, rings and faults.

use crate::experiment_answers::Folder;
use crate::experiment_simulation::{planned, trials};
use quorate_laboratory::{Source, plan_experiment, read_experiment};
use quorate_report::read;
use quorate_report::record::Trial;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

const ALIKE: &str = "cluster: {nodes: 5}
network: {delay: exponential(2ms)}
workload: {base: a, field_count: 1, field_length: 100}
load: {rate: 200, arrival: poisson}
phases: {settle_s: 0, warm_up_s: 0.1, measure_s: 1}
faults: [pause: {node: owner, at_s: 0.3, for_s: 0.1}]
repeats: 3
matrix: {timing.slow_ms: [100, 101]}";

/// Some numbers of each trial with this value of `slow_ms` and R = 2, by repeat.
fn numbers(folder: &Folder, slow_ms: &str) -> BTreeMap<String, [String; 4]> {
    let rows = folder.rows("tidy/trials.csv").into_iter();
    let own = rows.filter(|it| it["timing.slow_ms"] == slow_ms && it["r"] == "2");
    let names = ["rate", "read.mean", "update.max", "counter.simulated_packets_total"];
    own.map(|row| (row["repeat"].clone(), names.map(|it| row[it].clone()))).collect()
}

#[test]
fn a_part_of_a_run_has_its_numbers_and_so_has_a_choice_that_behaves_alike() {
    let run = |options: &str| {
        let folder = Folder::with(ALIKE);
        folder.says(&format!("experiment e.yaml {options}"), 0);
        folder
    };
    let whole = run("");
    let expected = numbers(&whole, "101");
    assert!(expected.len() == 3 && expected["1"] != expected["2"], "{expected:?}");
    assert_eq!(numbers(&whole, "100"), expected);
    let part = run("--only slow_ms=101 --set repeats=2");
    part.says(&format!("experiment --resume {:?} --add-repeats 1", part.result()), 0);
    assert_eq!(numbers(&part, "101"), expected);
    // Not even the narrowest guard has a doubt.
    whole.says("compare results/e --fail-if 'read.mean > 1.0001x'", 0);
    let ranked = whole.says("experiment e.yaml --set 'answer={lowest: read.mean}'", 3);
    assert!(ranked.contains("The choice had no effect"), "{ranked}");
}

const CUT: &str = "name: x
question: y
backend: simulation
records: 20
network: {delay: exponential(2ms)}
workload: {base: a, field_count: 1, field_length: 100}
load: {rate: 100}
phases: {settle_s: 0, warm_up_s: 0.1, measure_s: 1}
faults: [kill: {node: 2, at_s: 0.3, jitter_s: 0.2, restart_after_s: 0.2, loses_power: true}]
order: listed
";

#[test]
fn a_cell_has_the_same_numbers_alone_and_in_any_matrix() {
    let cluster = "cluster: {nodes: 5, engine: {lsm: {sync: interval, sync_interval_ms: 200}}";
    let seeded = ", strategies: {partitioning: {vnodes: {seed: 2}}}";
    let last = |more: &str, matrix: &str| {
        let mut all = trials(&format!("{CUT}{cluster}{more}}}\nmatrix: {{{matrix}}}"));
        let Trial { seed, operations, faults, counters, .. } = all.pop().unwrap();
        (seed, operations, faults, counters)
    };
    let alone = last("", "");
    for matrix in [
        "quorum: [[1, 3], [2, 2]]",
        "rate: [50, 100], nodes: [3, 5]",
        "strategies.partitioning: [hash_slots, {vnodes: {seed: 9}}, vnodes]",
        "engine.lsm.sync_interval_ms: [900, 200]",
    ] {
        assert!(last("", matrix) == alone, "{matrix}");
    }
    let named = last(seeded, "");
    assert!(named != alone && named == last("", "strategies.partitioning.vnodes.seed: [1, 2]"));
}

#[test]
fn no_choice_moves_the_requests_or_the_faults() {
    let text = CUT.replace("rate: 100", "rate: 100, arrival: poisson") + "repeats: 2\n";
    let text = &text[text.find("network").unwrap()..];
    for axis in [
        "strategies.selection: [local_first, random, two_choices]",
        "load.retry: [none, exponential]",
        "replication.n: [2, 3]",
        "timing.gossip_interval_ms: [200, 700]",
        "engine.lsm: [{sync: never}, {sync: interval, sync_interval_ms: 30000}]",
    ] {
        let met = |trial: &Trial| {
            let sent = trial.operations.iter().map(|it| it.outcomes);
            let sent = sent.map(|it| it.acknowledged + it.failed + it.unknown);
            format!("{:?} {}", Vec::from_iter(sent), trial.faults[0].from_s)
        };
        let folder = Folder::with(&format!("{text}cluster: {{nodes: 4}}\nmatrix: {{{axis}}}"));
        folder.says("experiment e.yaml", 0);
        let all = quorate_report::read(&folder.result()).unwrap().trials;
        let found = BTreeSet::from_iter(all.iter().map(|it| (it.cell.repeat, met(it))));
        assert_eq!(found.len(), 2, "{axis}: {found:?}");
        assert_ne!(found.first().unwrap().1, found.last().unwrap().1);
    }
}

#[test]
fn a_seed_names_its_ring_and_the_default_one_is_drawn_unless_it_is_kept() {
    let seeds = |more: &str| {
        let matrix = "matrix: {strategies.partitioning.vnodes.seed: [0, 5]}";
        let plan = planned(&format!("{CUT}repeats: 2\n{matrix}\n{more}"));
        let rings = plan.trials.iter().map(|it| &it.cluster.strategies.partitioning);
        BTreeSet::from_iter(rings.map(|it| it.settings()["seed"].as_u64().unwrap()))
    };
    assert_eq!(seeds("draw_rings: false"), [0, 5].into());
    let drawn = seeds("");
    assert!(drawn.len() == 3 && drawn.first() == Some(&5), "{drawn:?}");
    let swept = ALIKE.replace("timing.slow_ms", "strategies.partitioning.vnodes.seed");
    let said = Folder::with(&swept).says("experiment e.yaml --dry-run", 0);
    assert!(said.contains("seeds this close give nearly the same tokens"), "{said}");
}

#[test]
fn a_replay_takes_the_seeds_that_a_release_has_recorded() {
    for release in ["bdc3949", "07a06158", "04b50656", "e529008b", "4d58bf61"] {
        let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(release);
        let run = read(&dir.join("results")).unwrap();
        let source = Source::read(&dir.join("results/spec.yaml")).unwrap();
        let experiment = read_experiment(&source, &[]).unwrap();
        let plan = plan_experiment(&source, experiment, &[]).unwrap().0;
        let recorded = Vec::from_iter(run.trials.iter().map(|it| it.seed));
        assert_ne!(plan.trials[0].seed, recorded[0]);
        let again = plan.with_seeds_of(&run).trials;
        // Retries may follow.
        assert_eq!(Vec::from_iter(again.iter().map(|it| it.seed)), recorded[..again.len()]);
    }
}
