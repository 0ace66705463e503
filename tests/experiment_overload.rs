//! Overload and changes of the members, in simulation and beside real processes.

use crate::common::experiment::{experiment, stderr};
use crate::experiment_clients::{assert_near, run, value};
use quorate_report::record::Trial;

/// Acknowledged operations per second in this part of the measured phase.
fn goodput(trial: &Trial, seconds: std::ops::Range<f64>) -> f64 {
    let rows = trial.series.iter().filter(|it| it.kind == "all" && seconds.contains(&it.second));
    rows.map(|it| it.acknowledged).sum::<u64>() as f64 / (seconds.end - seconds.start)
}

/// Three nodes handle 6,000 messages a second, and an operation takes a little over three.
const SPIKE: &str = "\
name: x
question: What is the goodput during and after six seconds of overload?
backend: simulation
cluster:
  nodes: 3
  cpu_us_per_message: 500
  timing: {read_timeout_ms: 500, write_timeout_ms: 500}
workload: {base: b, field_count: 1, field_length: 100, request_distribution: uniform}
records: 1000
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 14}
load:
  rate: 1200
  arrival: poisson
  shape: [line: [[0, 1], [3, 1], [3, 2.5], [9, 2.5], [9, 1]]]
";

#[test]
fn simulated_nodes_shed_a_spike_and_recover_from_it() {
    let (trials, printed) = run(SPIKE, &[]);
    assert!(goodput(&trials[0], 4.0..9.0) > 1_400.0, "{}", goodput(&trials[0], 4.0..9.0));
    assert_near(goodput(&trials[0], 12.0..14.0), 1_200.0, 100.0);
    let last = trials[0].series.iter().rfind(|it| it.kind == "all").unwrap();
    assert!(last.response_p99_us < 20_000 && last.failed == 0, "{last:?}");
    let errors = &trials[0].operations[0].errors;
    assert!(errors.keys().any(|it| it.contains("queued for too long")), "{errors:?}");
    assert!(printed.contains("to shed") && !printed.contains("unbounded"), "{printed}");
    let (_, printed) = run(SPIKE, &["load.shape=[]", "phases.measure_s=2"]);
    assert!(!printed.contains("to shed"), "{printed}");
}

/// The third node coordinates nothing that it could refuse, and no write waits for it.
#[test]
fn a_report_says_when_the_queues_between_simulated_nodes_have_grown_without_bound() {
    let settings = [
        "cluster.locations=[home, far]",
        "cluster.cpu_us_per_message=200",
        "load={rate: 1000, data_center: home}",
        "workload.proportions={update: 1}",
        "phases.measure_s=5",
        "faults=[cpu: {node: 3, share: 0.05, at_s: 0}]",
    ];
    let (_, printed) = run(SPIKE, &settings);
    assert!(printed.contains("unbounded"), "{printed}");
}

#[test]
fn a_simulated_node_refuses_what_has_waited_through_a_long_pause() {
    let settings =
        ["load={rate: 100, route: any}", "faults=[pause: {node: 1, at_s: 1, for_s: 0.45}]"];
    let (trials, printed) = run(&SPIKE.replace("  cpu_us_per_message: 500\n", ""), &settings);
    // A third of the 20 requests that came in its first 0.2 s.
    assert_near(value(&trials[0], "counter.simulated_shed_requests_total"), 6.7, 1.0);
    assert!(!printed.contains("unbounded"), "{printed}");
}

#[test]
fn a_retry_storm_outlasts_its_trigger_unless_retries_have_a_budget() {
    let storm = include_str!("../experiments/retry_storm.yaml");
    let (trials, printed) = run(storm, &["matrix.backend=[simulation]"]);
    let said = Vec::from_iter(printed.split_whitespace()).join(" ");
    assert!(said.contains("ties for the highest throughput from 16 to 20 s"), "{said}");
    assert!(said.contains("Fixed pause: failed operations 99 % from 16 to 20 s"), "{said}");
    for trial in &trials {
        let recovers = ["none", "budget"].contains(&trial.cell.labels["load.retry"].as_str());
        assert_near(goodput(trial, 1.0..4.0), 250.0, 30.0);
        assert_near(goodput(trial, 12.0..16.0), if recovers { 250.0 } else { 0.0 }, 30.0);
    }
    assert_eq!(trials.len(), 4 * 3);
}

#[test]
fn the_calibration_has_an_overload_for_each_retry_strategy_and_crashes_for_each_quorum() {
    let calibration = include_str!("../experiments/calibration.yaml");
    let folder = tempfile::tempdir().unwrap();
    let listed = |settings: &[&str]| {
        let mut command = experiment(folder.path(), calibration);
        let output = command.arg("--dry-run").args(settings).output().unwrap();
        format!("{}{}", String::from_utf8_lossy(&output.stdout), stderr(&output))
    };
    let all = listed(&[]);
    assert!(all.contains("trial 14/14"), "{all}");
    assert!(listed(&["--only", "faults=overload", "--set", "measure=[]"]).contains("trial 8/8"));
    assert!(listed(&["--set", "exclude=[[]]"]).contains("no trial is left"));
    assert!(listed(&["--set", "exclude=[[faults=fire]]"]).contains("there are: crashes, overload"));
}

const MEMBERS: &str = "\
name: x
question: What does it take to move data?
backend: simulation
cluster: {nodes: 4}
network: {delay: constant(1ms)}
workload: {base: a, field_count: 1, field_length: 1000}
records: 2000
load: {rate: 200}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 30}
measure: [promises]
";

#[test]
fn simulated_nodes_join_leave_and_lose_their_disks() {
    let faults = "faults=[join: {at_s: 1}, leave: {node: 2, at_s: 1.01}, \
                  kill: {node: 3, at_s: 20, restart_after_s: 1, loses_disk: true}]";
    let (trials, printed) = run(MEMBERS, &[faults]);
    let trial = &trials[0];
    for metric in ["unended_moves", "lost_writes", "stale_reads", "diverged_keys"] {
        assert_eq!(value(trial, metric), 0.0, "{metric}: {printed}");
    }
    assert!(value(trial, "failed") < 0.005 && trial.by_node["n5"].len() > 500, "{printed}");
    let [join, leave, kill] = [0, 1, 2].map(|at| trial.faults[at].to_s);
    assert!(1.0 < join && join < leave && leave < 20.0 && 21.0 < kill && kill < 30.0, "{printed}");
    // The replicas that move, and those of the lost disk, take at least their own size.
    let least_mib = (value(trial, "moved_share") + 0.2) * 3.0 * 2_000.0 * 1_000.0 / 1_048_576.0;
    assert!(value(trial, "streamed_mib") > 0.5 * least_mib, "{printed}");
    assert!(value(trial, "moving_time_s") > 0.0 && value(trial, "moving_p99_ms") > 2.0);
}

#[test]
fn a_simulated_join_that_outlasts_its_trial_has_no_moving_time() {
    let (trials, _) = run(MEMBERS, &["faults=[join: {at_s: 0.99}]", "phases.measure_s=1"]);
    assert_eq!([value(&trials[0], "unended_moves"), value(&trials[0], "lost_writes")], [1.0, 0.0]);
    assert!(trials[0].measures.iter().all(|it| it.name != "moving_time_s"));
}

#[test]
fn a_trial_goes_on_after_most_disks_are_lost() {
    const TEXT: &str = "\
name: x
question: What is left after two of three disks?
cluster:
  replication: {linearizable: [user]}
  timing: {heartbeat_interval_ms: 100, gossip_interval_ms: 100, write_timeout_ms: 500}
workload: {base: a, field_count: 1, field_length: 100}
records: 50
retry_disturbed: 0
load: {rate: 50}
phases: {settle_s: 2, warm_up_s: 0.5, measure_s: 20}
faults:
  - kill: {node: 2, at_s: 1, restart_after_s: 0.5, loses_disk: true}
  - kill: {node: 3, at_s: 1, restart_after_s: 0.5, loses_disk: true}
";
    for backend in ["backend=simulation", "backend=processes"] {
        let (trials, printed) = run(TEXT, &[backend]);
        assert_eq!(value(&trials[0], "unended_moves"), 0.0, "{backend}: {printed}");
        assert!(goodput(&trials[0], 17.0..20.0) > 0.0, "{backend}: {printed}");
    }
}
