//! Metrics against answers that follow from the settings alone, and against each other.

use crate::experiment_answers::Folder;
use std::collections::BTreeMap;
use std::fs;
use std::ops::RangeInclusive;

type Row = BTreeMap<String, String>;

fn trials(yaml: &str, options: &str) -> Vec<Row> {
    let folder = Folder::with(yaml);
    folder.says(&format!("experiment e.yaml {options}"), 0);
    folder.rows("tidy/trials.csv")
}

/// None: not measured.
fn value(row: &Row, name: &str) -> Option<f64> {
    row.get(name)?.parse().ok()
}

#[track_caller]
fn assert_within(row: &Row, name: &str, range: RangeInclusive<f64>) {
    let found = value(row, name);
    assert!(found.is_some_and(|it| range.contains(&it)), "{name} is {found:?}, not in {range:?}");
}

#[test]
fn a_lost_update_is_neither_a_stale_read_nor_a_lost_write() {
    let all = trials(
        "network: {delay: exponential(1ms)}
load: {mode: closed, outstanding: 8}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.3}
measure: [promises]
matrix:
  workload: [f, shared_count, shopping_cart]
  strategies.conflict: [lww, vector_clock]
  quorum: [[1, 2], [2, 2]]",
        "--set records=3",
    );
    assert_eq!(all.len(), 12);
    for row in &all {
        let lost = value(row, "lost_updates").unwrap();
        assert_eq!(lost > 0.0, row["strategies.conflict"] == "lww", "{row:?}");
        let found = ["stale_reads_share", "lost_writes"].map(|it| value(row, it));
        match (&row["workload"][..], &row["r"][..]) {
            ("shopping_cart", _) => assert_eq!(found, [None; 2]),
            (_, "2") => assert_eq!(found, [Some(0.0); 2], "{row:?}"),
            _ => assert!(found[0] < Some(0.3) && found[1] == Some(0.0), "{row:?}"),
        }
    }
    let mut counts = all.iter().filter(|it| it["workload"] == "shared_count");
    assert!(counts.any(|it| value(it, "stale_reads_share") > Some(0.0)));
}

#[test]
fn a_run_that_contradicts_its_guarantees_fails_and_says_so() {
    let folder = Folder::with(
        "load: {rate: 100}\nphases: {warm_up_s: 0, measure_s: 1}\nmeasure: [staleness]
expect: failed < 50%",
    );
    assert!(!folder.says("experiment e.yaml", 0).contains("GUARANTEE"));
    let file = folder.result().join("trials/001/trial.json");
    let mut trial: serde_json::Value = serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
    trial["judged"]["contradicted"] = ["stale_reads_share"].into();
    fs::write(file, trial.to_string()).unwrap();
    fs::remove_file(folder.result().join("SHA256SUMS")).unwrap();
    let said = folder.says("report results/e --answer '{lowest: read.p50}'", 1);
    assert!(said.contains("GUARANTEE VIOLATED: the settings rule out stale reads"), "{said}");
    folder.says("experiment e.yaml --out sound", 0);
    let said = folder.says("compare sound/e results/e --fail-if 'read.p50 > 2x'", 2);
    assert!(said.contains("GUARANTEE VIOLATED: in the later run"), "{said}");
}

/// A write is acknowledged by its coordinator, and reaches the other two replicas 10 ms later.
#[test]
fn staleness_follows_from_a_constant_delay() {
    let yaml = "cluster: {engine: memory, replication: {r: 1, w: 1, read_fanout: all}}
network: {delay: constant(10ms)}
workload: {base: a, field_count: 1, field_length: 100, request_distribution: uniform}
load: {rate: 600, arrival: poisson, route: any}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 4}";
    // A thousand stale reads give their age to 0.2 ms.
    let row = &trials(yaml, "--set 'measure=[staleness]' --set phases.measure_s=16")[0];
    // Each key has 15 writes a second, so 1 − e^−0.15 of the reads follow one within 10 ms. Two
    // thirds of these ask another replica: 9.3 %.
    assert_within(row, "stale_reads_share", 0.07..=0.12);
    assert_within(row, "stale_read_age_ms", 4.2..=5.8);
    assert_within(row, "stale_read_versions", 1.0..=1.15);
    let predicted = "--set 'measure=[prediction]' --set load.read_back=20 --set records=500";
    let row = &trials(yaml, predicted)[0];
    assert_within(row, "write_p99_ms", 0.1..=0.101);
}

#[test]
fn skew_balance_and_the_tail_of_a_fault_follow_from_the_settings() {
    let row = &trials(
        "network: {delay: constant(1ms)}
workload: {base: c, field_count: 1, request_distribution: {zipfian: {theta: 0.99}}}
load: {rate: 300, route: any}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 4}
faults: [link: {delay: 5ms, at_s: 1, for_s: 1}]",
        "--set records=100",
    )[0];
    let zipf = |keys: u32| (1..=keys).map(|rank| f64::from(rank).powf(-0.99)).sum::<f64>();
    for (top, keys) in [("key", 1), ("1_percent", 1), ("10_percent", 10), ("20_percent", 20)] {
        let share = zipf(keys) / zipf(100);
        assert_within(row, &format!("share_top_{top}"), share - 0.02..=share + 0.02);
    }
    assert_within(row, "request_imbalance", 1.0..=1.01);
    // There and back over the slow link, and to and from the client.
    assert_within(row, "fault_p99_ms", 12.09..=12.12);
    assert_within(row, "recovered_s", 0.9..=1.2);
}

#[test]
fn the_first_and_the_last_observer_enclose_the_detection_time() {
    let all = trials(
        "cluster: {nodes: 6}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 5, measure_s: 40}
measure: [detection, gossip]
faults: [kill: {node: 1, at_s: 1, restart_after_s: 20}]
matrix: {strategies.detection: [heartbeat, swim]}",
        "",
    );
    for row in &all {
        let [first, last] = ["first", "all"].map(|it| value(row, &format!("detected_by_{it}_s")));
        assert_within(row, "detection_time_s", first.unwrap()..=last.unwrap());
        for name in ["mistaken_observers", "lasting_mistakes", "unheard_announcements"] {
            assert_within(row, name, 0.0..=0.0);
        }
    }
    assert_within(&all[0], "detector_messages_per_node_s", 0.0..=0.0);
    // A ping and an acknowledgement in each period, and some for the dead node.
    assert_within(&all[1], "detector_messages_per_node_s", 1.6..=3.0);
}

#[test]
fn data_that_was_streamed_counts_after_its_node_has_died() {
    let all = trials(
        "cluster: {nodes: 3, timing: {write_timeout_ms: 500}}
workload: {base: c, field_count: 1, field_length: 1000}
load: {rate: 10}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 9}
faults: [kill: {node: 3, at_s: 0.1, restart_after_s: 0.1, loses_disk: true}]
matrix: {faults: [stays: [], dies: [kill: {node: 3, at_s: 8}]]}",
        "--set records=500",
    );
    let stored_mib = 500.0 * 1_000.0 / 1_048_576.0;
    all.iter().for_each(|it| assert_within(it, "streamed_mib", stored_mib..=1.3 * stored_mib));
}

#[test]
fn what_never_happened_is_zero_and_what_could_not_happen_is_not_measured() {
    let folder = Folder::with(
        "workload: {base: a, proportions: {update: 1}}
load: {rate: 100}
phases: {warm_up_s: 0, measure_s: 1}
expect: counter.simulated_packets_lost_total < 1",
    );
    folder.says("experiment e.yaml", 0);
    assert_eq!(value(&folder.rows("tidy/trials.csv")[0], "not_found_share"), None);
    let said = folder.says("experiment e.yaml --set network.loss=0.2", 1);
    assert!(said.contains("wanted below 1"), "{said}");
}

#[test]
fn real_nodes_count_what_their_load_implies() {
    let row = &trials(
        "cluster:
  replication: {r: 2, w: 3}
  engine: {lsm: {sync: never}}
  strategies: {repair: {merkle: {interval_ms: 200}}}
workload: {base: c, field_count: 1, field_length: 1000}
load: {rate: 200}
phases: {settle_s: 1, warm_up_s: 0, measure_s: 2}
retry_disturbed: 0
measure: [repair, storage]
expect: counter.quorate_streamed_bytes_total = 0",
        "--set backend=processes --set records=1000",
    )[0];
    for name in ["differing_keys", "repaired_records", "write_stalls_ms"] {
        assert_within(row, name, 0.0..=0.0);
    }
    assert!(value(row, "comparison_bytes") > Some(0.0) && value(row, "disk_mib") > Some(0.95));
    // Nothing was flushed, and nothing probed in vain.
    let unknown = ["write_amplification", "space_amplification", "reads_in_vain_share"];
    assert_eq!(unknown.map(|it| value(row, it)), [None; 3]);
    let cores = value(row, "cpu_us_per_op").unwrap() * value(row, "rate").unwrap() / 1e6;
    assert_within(row, "cpu_cores", 0.99 * cores..=1.01 * cores);
}

#[test]
fn an_interval_from_too_few_events_says_so() {
    let folder = Folder::with(
        "load: {rate: 10}\nphases: {warm_up_s: 0, measure_s: 1}\nrepeats: 5
answer: {lowest: counter.simulated_packets_lost_total}
matrix: {timing.slow_ms: [100, 101]}
order: listed",
    );
    folder.says("experiment e.yaml", 3);
    fs::remove_file(folder.result().join("SHA256SUMS")).unwrap();
    for id in ["001", "004"] {
        let file = folder.result().join("trials").join(id).join("trial.json");
        let mut trial: serde_json::Value =
            serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
        trial["counters"]["simulated_packets_lost_total"] = 1.into();
        fs::write(file, trial.to_string()).unwrap();
    }
    let said = folder.says("report results/e", 0);
    assert!(said.contains("(too few events for a confidence interval)"), "{said}");
    let guard = "--fail-if 'counter.simulated_packets_lost_total > 2x'";
    let said = folder.says(&format!("compare results/e {guard}"), 3);
    assert!(said.contains("too few events"), "{said}");
}

/// The second and the third nearest of five sites are 70 and 72 ms away.
#[test]
fn a_quorum_takes_one_round_trip_at_any_distance() {
    let all = trials(
        "cluster:
  nodes: 5
  locations: [a, b, c, d, e]
  links: {a-b: 70ms, a-c: 72ms, a-d: 115ms, a-e: 235ms, b-c: 130ms, b-d: 180ms, b-e: 185ms,
    c-d: 180ms, c-e: 160ms, d-e: 340ms}
  replication: {n: 5}
workload: {base: a, request_distribution: uniform, field_count: 1, field_length: 10}
load: {rate: 20, data_center: a}
phases: {settle_s: 0, warm_up_s: 1, measure_s: 3}
matrix: {strategies.conflict: [lww, vector_clock], workload.base: [a, e]}",
        "--set records=300",
    );
    assert_eq!(all.len(), 4);
    for row in &all {
        let name = if row["workload.base"] == "a" { "read.p95" } else { "scan.p95" };
        assert_within(row, name, 72.0..=74.0);
    }
}

#[test]
fn selectors_learn_of_a_busy_cpu() {
    let yaml = "cluster: {nodes: 4, replication: {r: 1}, strategies: {selection: c3}}
workload: {base: c, request_distribution: uniform, field_count: 1, field_length: 10}
load: {rate: 1000, arrival: poisson, route: non_replica}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.5}";
    for (cpu_us, queue) in [(1, 0.0..=0.01), (500, 0.1..=10.0)] {
        let all =
            trials(yaml, &format!("--set records=50 --set cluster.cpu_us_per_message={cpu_us}"));
        assert_within(&all[0], "strategy_c3_queue", queue);
    }
}

/// Each disk is busy for two thirds of the time, so a read waits there for about 1 ms.
#[test]
fn the_service_time_leaves_out_the_queue() {
    let all = trials(
        "cluster: {replication: {r: all}, strategies: {selection: c3}}
disk: {read: constant(1ms)}
serial_reads: true
workload: {base: c, request_distribution: uniform, field_count: 1, field_length: 10}
load: {rate: 700, arrival: poisson}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.5}",
        "--set records=50",
    );
    assert_within(&all[0], "strategy_c3_queue", 0.3..=10.0);
    assert_within(&all[0], "strategy_c3_service_ms", 1.0..=1.0);
}

#[test]
fn a_move_streams_each_replica_once() {
    let all = trials(
        "cluster: {nodes: 6}
workload: {base: c, field_count: 1, field_length: 1000}
load: {rate: 10}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 6}
matrix:
  timing.write_timeout_ms: [500, 2000]
  faults: [joins: [join: {at_s: 0.2}], leaves: [leave: {node: 3, at_s: 0.2}]]",
        "--set records=300",
    );
    assert_eq!(all.len(), 4);
    for row in &all {
        let moved_mib = value(row, "moved_share").unwrap() * 900.0 * 1_000.0 / 1_048_576.0;
        assert_within(row, "streamed_mib", 0.8 * moved_mib..=1.3 * moved_mib);
    }
}
