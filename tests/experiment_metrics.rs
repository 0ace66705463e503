//! The metrics and matrix features behind the five headline experiments.

use crate::common::experiment::{experiment, stderr};
use crate::experiment_simulation::{measure, planned, trials};
use quorate_laboratory::{Backend, Source, plan_experiment, read_experiment};
use quorate_report::record::Trial;

const HEAD: &str = "name: x\nquestion: Why?\nretry_disturbed: 0\n";

fn simulated(yaml: &str) -> Vec<Trial> {
    trials(&format!("{HEAD}backend: simulation\n{yaml}"))
}

fn on_processes(yaml: &str) -> Vec<Trial> {
    let folder = tempfile::tempdir().unwrap();
    let output =
        experiment(folder.path(), &format!("{HEAD}{yaml}")).arg("--json").output().unwrap();
    let printed: serde_json::Value =
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", stderr(&output)));
    quorate_report::read(printed["dir"].as_str().unwrap().as_ref()).unwrap().trials
}

fn acknowledged(trial: &Trial) -> u64 {
    trial.operations.iter().map(|it| it.outcomes.acknowledged).sum()
}

#[test]
fn a_shared_count_loses_updates_only_under_lww_with_concurrent_clients() {
    let all = simulated(
        "
workload: shared_count
records: 1
network: {delay: exponential(1ms)}
load: {mode: closed}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.3}
measure: [promises]
matrix:
  outstanding: [1, 4]
  strategies.conflict: [lww, vector_clock, crdt: {type: g_counter}]",
    );
    let of = |name| Vec::from_iter(all.iter().map(|trial| measure(trial, name)));
    let (mut lost, mut siblings) = (of("lost_updates_share"), of("siblings_per_read"));
    // Each strategy in turn, with one client and with four.
    assert!((0.3..0.85).contains(&lost.remove(1)));
    assert!((1.5..=4.0).contains(&siblings.remove(3)));
    assert_eq!((lost, siblings), (vec![0.0; 5], vec![1.0; 5]));
    let metadata = of("metadata_bytes");
    assert!(metadata[0] == 16.0 && metadata[2] < metadata[3], "{metadata:?}");
    assert_eq!(of("value_bytes")[0], 16.0, "the name of a write, and one tally");
}

#[test]
fn a_trial_ends_at_its_operation_count_or_says_how_many_were_left() {
    let all = simulated(
        "
records: 20
network: {delay: constant(3ms)}
load: {mode: closed, outstanding: 4}
phases: {settle_s: 0, warm_up_s: 0.1, measure_s: 1}
matrix: {operations: [101, 5000]}",
    );
    assert_eq!((acknowledged(&all[0]), measure(&all[0], "operations_left")), (101, 0.0));
    assert!(all[0].measured_s < 0.5 && all[1].measured_s == 1.0);
    assert_eq!(acknowledged(&all[1]) as f64 + measure(&all[1], "operations_left"), 5_000.0);
}

#[test]
fn read_amplification_counts_the_tables_probed() {
    let all = on_processes(
        "
cluster:
  nodes: 1
  replication: {n: 1}
  engine: {lsm: {sync: never, memtable_mib: 1}}
  strategies: {compaction: {size_tiered: {min_threshold: 16}}}
workload: {base: c, request_distribution: uniform}
load: {mode: closed, outstanding: 4}
phases: {settle_s: 0.2, warm_up_s: 0, measure_s: 600}
measure: [storage]
matrix: {operations: [500], records: [10, 5000]}",
    );
    assert_eq!((acknowledged(&all[0]), acknowledged(&all[1])), (500, 500));
    assert_eq!(measure(&all[0], "read_amplification"), 1.0);
    assert!((1.2..6.0).contains(&measure(&all[1], "read_amplification")));
}

#[test]
fn a_join_reports_balance_data_moved_and_latency() {
    let all = on_processes(
        "
cluster: {engine: memory, strategies: {partitioning: {hash_slots: {slots: 64, balance: all}}}}
records: 100
load: {rate: 100}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 3}
faults: [join: {at_s: 0}]",
    );
    let of = |name| measure(&all[0], name);
    assert_eq!((of("balance"), of("moved_share")), (1.0, 0.25));
    assert!(0.0 < of("moving_p99_ms") && of("moving_p99_ms") <= of("moving_max_ms"));
}

#[test]
fn processes_count_false_positives_without_any_crash() {
    let all = on_processes(
        "
cluster:
  engine: memory
  timing: {heartbeat_interval_ms: 200}
  strategies:
    detection: {heartbeat: {interval_ms: 200, suspect_after_ms: 400, down_after_ms: 600}}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 4}
measure: [detection]
answer: {lowest: mistakes_per_peer_hour}
faults: [pause: {node: 1, at_s: 0, for_s: 3}]",
    );
    let rate = all[0].measures.iter().find(|it| it.name == "mistakes_per_peer_hour").unwrap();
    assert!(rate.samples >= 2, "both peers mark the paused node as down: {rate:?}");
    // Six pairs of nodes were watched for the whole phase.
    assert!(rate.samples as f64 / rate.value * 3_600.0 >= 6.0 * 3.99, "{rate:?}");
}

#[test]
fn a_backend_has_its_own_length_repeats_and_cells() {
    let yaml = "
records: 10
load: {rate: 10}
repeats: 3
matrix:
  quorum: [[1, 1], [2, 2]]
  backend: [processes, simulation: {measure_s: 2, repeats: 1, only: [r=2]}]
";
    let plan = planned(&format!("{HEAD}{yaml}"));
    assert_eq!(plan.trials.iter().filter(|it| it.backend == Backend::Processes).count(), 6);
    let all = trials(&format!("{HEAD}{yaml}only: [backend=simulation]"));
    assert_eq!(Vec::from_iter(all.iter().map(|it| (it.cell.r, it.measured_s))), [(2, 2.0)]);
}

#[test]
fn what_cannot_be_measured_is_refused() {
    let (open, closed) = ("load: {rate: 100}", "load: {mode: closed, outstanding: 4}");
    for (load, yaml, message) in [
        (open, "matrix: {operations: [100]}", "with `load.mode: closed`"),
        (closed, "matrix: {operations: [many]}", "found many; allowed: a whole number"),
        (closed, "matrix: {operations: [0]}", "found 0; allowed: a whole number"),
        (closed, "matrix: {operations: [9]}\nfaults: [join: {at_s: 1}]", "without `faults`"),
        (closed, "operations: 100", "allowed: `matrix.operations`"),
        (open, "workload: shared_count", "a shared count in an open loop"),
        (closed, "workload: {base: shared_count, proportions: {update: 1}}", "other writes"),
        (open, "matrix: {backend: [processes: {repeat: 1}]}", "allowed: `measure_s`"),
        (open, "matrix: {backend: [processes: {measure_s: -1}]}", "measure_s"),
        (open, "matrix: {backend: [processes: {only: [r=7]}]}", "no trial has it"),
        (open, "answer: {highest: balance}", "an axis `strategies.partitioning`"),
        (open, "answer: {lowest: moved_share}", "with `join` or `leave`"),
    ] {
        let source = Source { file: "x.yaml".into(), text: format!("{HEAD}{load}\n{yaml}") };
        let error = read_experiment(&source, &[])
            .and_then(|spec| plan_experiment(&source, spec, &[]))
            .unwrap_err();
        assert!(error.to_string().contains(message), "{yaml}: {error}");
    }
}

/// Over a WAN, a read right after a write is fresh only if it has the write's coordinator.
#[test]
fn one_read_in_three_is_fresh_at_once_in_the_wan_model_of_pbs() {
    let all = simulated(
        "
cluster: {engine: memory, replication: {r: 1, w: 1, read_fanout: all}, timing: {hedge_ms: 1000}}
network: {delay: wan, ordered: false}
workload: {base: a, proportions: {read: 0.45, update: 0.55}, request_distribution: uniform}
records: 3000
load: {rate: 1500, arrival: poisson, read_back: 30}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 6}
measure: [prediction]",
    );
    let fresh = measure(&all[0], "fresh_at_once_share");
    assert!((0.26..0.41).contains(&fresh), "{fresh}");
}

const THREE_SITES: &str = "
cluster:
  nodes: 6
  locations: [a, b, c]
  links: {a-b: 150ms, a-c: 150ms, b-c: 150ms}
  engine: memory
  replication: {r: 1, w: 1, read_fanout: all}
  timing: {hedge_ms: 1000}
network: {delay: lnkd_disk, ordered: false}
workload: {base: a, field_count: 1, request_distribution: uniform}
records: 1000
load: {rate: 1000, arrival: poisson, route: non_replica, read_back: 30}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 3}
measure: [prediction]";

/// Bailis et al. published 33 % for this case.
#[test]
fn the_prediction_for_three_sites_uses_the_delay_of_each_link() {
    let trial = &simulated(THREE_SITES)[0];
    let expected = |name: &str| {
        trial.measures.iter().find(|it| it.name == name).unwrap().expected.as_ref().unwrap().value
    };
    assert!((expected("fresh_at_once_share") - 0.333).abs() < 0.01, "{:?}", trial.measures);
    let ratio = expected("read_p99_ms") / measure(trial, "read_p99_ms");
    assert!((0.7..1.4).contains(&ratio), "{ratio}");
}

#[test]
fn a_run_that_the_model_does_not_describe_has_a_reason_and_no_prediction() {
    let folder = tempfile::tempdir().unwrap();
    let fault = "faults: [link: {node: 1, delay: 20ms, at_s: 0}]";
    let yaml = format!("{HEAD}backend: simulation\n{fault}{THREE_SITES}");
    let output = experiment(folder.path(), &yaml).output().unwrap();
    assert!(
        String::from_utf8_lossy(&output.stdout).contains("no PBS prediction, because"),
        "{output:?}"
    );
    let run = quorate_report::listing::list(&folder.path().join("results")).unwrap().remove(0);
    let trial = quorate_report::read(&run.dir).unwrap().trials.remove(0);
    assert!(trial.visibility[0].fresh > 0.0 && trial.visibility[0].expected.is_nan());
    assert!(trial.measures.iter().all(|it| it.expected.is_none()));
}

/// A replica acknowledges a write at once, and the others get it 20 ms later. The client's two
/// ways of 0.05 ms lie within that time.
#[test]
fn a_write_is_visible_when_it_has_reached_the_replicas_that_a_read_may_ask() {
    let all = simulated(
        "
cluster: {engine: memory, replication: {read_fanout: all}}
network: {delay: constant(20ms)}
workload:
  {proportions: {read: 0.45, update: 0.55}, request_distribution: uniform, field_count: 1}
records: 3000
load: {rate: 1000, arrival: poisson, read_back: 1000}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 6}
measure: [prediction]
matrix: {quorum: [[1, 1], [3, 1]]}",
    );
    let visible_ms = |trial| measure(trial, "visibility_p99_ms");
    // Reads are under 0.1 ms apart at that age, and a third of the earlier ones is fresh.
    assert!((visible_ms(&all[0]) - 19.9).abs() < 0.5, "{}", visible_ms(&all[0]));
    assert_eq!(visible_ms(&all[1]), 0.0);
}
