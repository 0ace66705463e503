//! Clients as applications are: timeouts, retries, think time, several keys, and groups.

use crate::common::experiment::{experiment, stderr};
use quorate_report::metric::Metric;
use quorate_report::read;
use quorate_report::record::Trial;

const SIMULATED: &str = "\
name: x
question: What do the clients see?
backend: simulation
cluster: {nodes: 3}
network: {delay: constant(1ms)}
workload: {base: a, field_count: 1, field_length: 100, request_distribution: uniform}
records: 200
load: {rate: 500}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 4}
retry_disturbed: 0
";

/// The trials of an experiment with these values of `--set`, and what it has printed.
pub fn run(yaml: &str, settings: &[&str]) -> (Vec<Trial>, String) {
    let folder = tempfile::tempdir().unwrap();
    let settings = settings.iter().flat_map(|it| ["--set", it]);
    let output = experiment(folder.path(), yaml).args(settings).output().unwrap();
    let printed = format!("{}{}", String::from_utf8_lossy(&output.stdout), stderr(&output));
    assert!(matches!(output.status.code(), Some(0 | 3)), "{printed}");
    let first = |path: std::path::PathBuf| {
        let mut all = std::fs::read_dir(path).unwrap().map(Result::unwrap);
        all.find(|it| it.file_type().unwrap().is_dir()).unwrap().path()
    };
    (read(&first(first(folder.path().join("results")))).unwrap().trials, printed)
}

pub fn value(trial: &Trial, name: &str) -> f64 {
    Metric::parse(name).unwrap().read(trial).number().unwrap_or_else(|| panic!("no {name}"))
}

#[track_caller]
pub fn assert_near(found: f64, expected: f64, within: f64) {
    assert!((found - expected).abs() <= within, "{found}, not {expected} ± {within}");
}

#[test]
fn retries_hide_lost_messages_at_the_price_of_attempts_and_keep_every_promise() {
    let (trials, _) = run(
        SIMULATED,
        &[
            "load={rate: 500, timeout_ms: 20}",
            "network.loss=0.15",
            "measure=[promises]",
            "matrix={load.retry: [none, fixed: {attempts: 10}]}",
        ],
    );
    let [once, patient] = [&trials[0], &trials[1]];
    assert!(value(once, "failed") > 0.05 && value(once, "attempts_per_operation") == 1.0);
    assert_near(value(once, "timed_out_share"), value(once, "failed"), 0.01);
    assert!(value(once, "all.max") <= 20.1 && value(patient, "all.p99") > 30.0);
    assert!(value(patient, "failed") < 0.001 && value(patient, "attempts_per_s") > 525.0);
    assert_near(value(patient, "goodput"), 500.0, 5.0);
    assert_eq!([value(patient, "lost_writes"), value(patient, "stale_reads")], [0.0, 0.0]);
}

/// Little's law: a read takes 2.1 ms.
#[test]
fn think_time_sets_the_rate_of_a_closed_loop() {
    let load = "load={mode: closed, outstanding: 20, think: exponential(17.9ms)}";
    let (trials, _) = run(SIMULATED, &[load, "workload=c"]);
    assert_near(value(&trials[0], "rate"), 1_000.0, 40.0);
    assert_near(value(&trials[0], "thinking_share"), 0.895, 0.01);
    assert_near(value(&trials[0], "read.p99"), 2.1, 0.01);
}

#[test]
fn missing_keys_are_not_found_and_break_no_promise() {
    let (trials, _) = run(SIMULATED, &["load.missing_share=0.3", "measure=[promises]"]);
    assert_near(value(&trials[0], "not_found"), 0.3, 0.04);
    assert_eq!([value(&trials[0], "lost_writes"), value(&trials[0], "stale_reads")], [0.0, 0.0]);
}

#[test]
fn the_tail_of_a_fan_out_follows_the_formula() {
    let (trials, _) = run(
        SIMULATED,
        &["workload=c", "disk={read: exponential(2ms)}", "matrix={load.keys_per_read: [1, 5, 20]}"],
    );
    for (trial, keys) in trials.iter().zip([1, 5, 20]) {
        let found = trial.measures.iter().find(|it| it.name == "tail_reads_share").unwrap();
        let expected = 1.0 - 0.99_f64.powi(keys);
        let deviation = (expected * (1.0 - expected) / found.samples as f64).sqrt();
        assert_near(found.value, expected, 1.96 * deviation);
        assert_near(found.expected.as_ref().unwrap().value, expected, 0.05 * expected);
    }
}

const GROUPS: &str = "load={groups: {\
    web: {workload: c, rate: 150, data_center: east, keys_per_read: 3}, \
    batch: {workload: {proportions: {update: 0.5, insert: 0.5}}, rate: 50, data_center: west, \
            timeout_ms: 5000, retry: budget}}}";
const SITES: &str = "cluster={nodes: 3, locations: [east, west], links: {east-west: 40ms}}";

/// Two of the three nodes are in the east, so only the west must cross for a quorum.
#[test]
fn each_group_has_its_workload_its_site_and_its_results() {
    let settings = [SITES, GROUPS, "measure=[promises]", "expect=[group_web_read_p99_ms < 3]"];
    let (trials, printed) = run(SIMULATED, &settings);
    let of = |name| value(&trials[0], name);
    assert_near(of("group_web_rate"), 150.0, 1.0);
    assert_near(of("group_batch_rate"), 50.0, 1.0);
    assert_near(of("rate"), 200.0, 2.0);
    assert!(of("group_web_read_p99_ms") < 3.0 && of("group_batch_write_p50_ms") > 40.0);
    assert!(!trials[0].values.contains_key("group_web_write_p50_ms"));
    assert_eq!([of("lost_writes"), of("stale_reads"), of("failed")], [0.0; 3]);
    assert!(printed.contains("web read p99"), "{printed}");
    let (doubled, _) = run(SIMULATED, &[SITES, GROUPS, "load.rate=400"]);
    assert_near(value(&doubled[0], "group_batch_rate"), 100.0, 2.0);
}

#[test]
fn groups_run_on_processes_and_ask_only_their_own_site() {
    let real = SIMULATED.replace("backend: simulation\n", "").replace("network:", "# network:");
    let settings = [SITES, GROUPS, "phases.measure_s=1", "measure=[staleness]"];
    let (trials, _) = run(&real, &settings);
    let count = |kind: &str| {
        let own = trials[0].operations.iter().filter(|it| (it.kind == "read") == (kind == "read"));
        own.map(|it| it.outcomes.acknowledged).sum::<u64>()
    };
    assert!(count("read") > 0 && count("write") > 0);
    assert_eq!(trials[0].by_node["n3"].len(), count("write"));
    assert_eq!(value(&trials[0], "stale_reads"), 0.0);
}

/// For a second no write finds a quorum.
#[test]
fn timeouts_and_retries_work_for_other_targets() {
    let yaml = "{name: x, question: y, records: 10, retry_disturbed: 0, \
        cluster: {engine: memory}, workload: {proportions: {update: 1}}, \
        phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 1.5}, \
        faults: [pause: {node: 1, at_s: 0.1, for_s: 1}, pause: {node: 2, at_s: 0.1, for_s: 1}], \
        load: {mode: closed, outstanding: 4, think: 20ms, timeout_ms: 50, \
               retry: {fixed: {attempts: 1000}}}, \
        matrix: {target: [quorate, http, resp]}}";
    for trial in run(yaml, &[]).0 {
        assert!(value(&trial, "attempts_per_operation") > 1.0, "{}", trial.id);
        assert!(value(&trial, "timed_out_share") > 0.0, "{}", trial.id);
    }
}

#[test]
fn settings_that_do_not_fit_are_refused_with_what_is_allowed() {
    let said = |settings: &[&str]| {
        let folder = tempfile::tempdir().unwrap();
        let mut command = experiment(folder.path(), SIMULATED);
        command.arg("--dry-run").args(settings.iter().flat_map(|it| ["--set", it]));
        let output = command.output().unwrap();
        (output.status.code(), stderr(&output))
    };
    let counters = "cluster.strategies.conflict={crdt: {type: g_counter}}";
    let shared = "load={mode: closed, outstanding: 2, retry: budget}";
    for (settings, expected) in [
        (&[counters, "load.retry=fixed"][..], "could repeat an increment"),
        (&["workload=shared_count", shared], "could repeat an increment"),
        (&[counters, "load.groups={a: {rate: 1, retry: fixed}}"], "load.groups.a.retry"),
        (&["load.retry=exponentail"], "did you mean `exponential`?"),
        (&["load.think=5ms"], "with `mode: closed`"),
        (&["load.keys_per_read=201"], "up to the records, 200"),
        (&["load.missing_share=2"], "0 to 1"),
        (&["load.missing_share=0.5", "workload=e"], "no reads"),
        (&["load.groups={Web: {rate: 1}}"], "lower-case letters"),
        (&["load.groups={a: {}}"], "needs a `rate`"),
        (&["load.groups={a: {rate: -1}}"], "load.groups.a.rate"),
        (&["load.groups={a: {rate: 1, workload: c}, b: {rate: 1}}"], "all, or none"),
        (&["load.groups={a: {rate: 1, workload: {field_count: 2}}}"], "`field_count`"),
        (&["load.groups={a: {rate: 1, data_center: mars}}"], "load.groups.a.data_center"),
    ] {
        let (code, said) = said(settings);
        assert!(code == Some(2) && said.contains(expected), "{settings:?}: {said}");
    }
    for asked in ["load.retry_unknown=true", "load.retry_unknown=false", "workload=c"] {
        assert_eq!(said(&[counters, "load.retry=fixed", asked]).0, Some(0), "{asked}");
    }
}
