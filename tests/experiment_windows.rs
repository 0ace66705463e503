//! Time as an axis: the offered load and the nodes by second, and windows of a trial.

use crate::experiment_answers::Folder;
use hdrhistogram::serialization::interval_log::{IntervalLogIterator, LogEntry};
use std::fs;
use std::time::{SystemTime, UNIX_EPOCH};

/// The load triples in the third second.
const BURST: &str = "
cluster: {nodes: 3}
workload: {base: a, field_count: 1, field_length: 100}
load: {rate: 200, shape: [burst: {every_s: 2, for_s: 1, factor: 3}]}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 4}
retry_disturbed: 0
";

/// And in that second, messages take 20 ms.
fn with_slow_second(more: &str) -> Folder {
    let slow = "faults: [link: {delay: constant(20ms), at_s: 2, for_s: 1}]";
    Folder::with(&format!("{BURST}network: {{delay: exponential(1ms)}}\n{slow}\n{more}"))
}

fn column(folder: &Folder, file: &str, name: &str) -> Vec<String> {
    folder.rows(file).iter().map(|it| it[name].clone()).collect()
}

/// A column of the CSV file of a figure.
fn drawn(folder: &Folder, options: &str, name: &str) -> Vec<f64> {
    folder.says(&format!("plot results/e {options} --out {:?}", folder.result().join("p.svg")), 0);
    column(folder, "p.csv", name).iter().map(|it| it.parse().unwrap()).collect()
}

/// In seconds since 1970.
fn start_time(folder: &Folder, log: &str) -> f64 {
    let text = fs::read(folder.result().join("trials/001").join(log)).unwrap();
    let start = |entry| match entry {
        Ok(LogEntry::StartTime(it)) => Some(it.as_secs_f64()),
        _ => None,
    };
    IntervalLogIterator::new(&text).find_map(start).unwrap()
}

#[test]
fn both_backends_record_the_offered_load_the_nodes_and_the_start_time() {
    let now = || SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs_f64();
    for backend in ["simulation", "processes"] {
        let (folder, before) = (Folder::with(BURST), now());
        let settings = format!("--set backend={backend} --set cluster.engine=memory");
        folder.says(&format!("experiment e.yaml {settings} --set 'expect=rate@0-4s > 0'"), 0);
        let offered = column(&folder, "tidy/intervals.csv", "offered_per_s");
        assert_eq!(offered, ["200", "200", "600", "200"]);
        let offered = drawn(&folder, "--kind timeline --y offered_per_s", "y");
        assert_eq!(offered, [200.0, 200.0, 600.0, 200.0]);

        let by_node = drawn(&folder, "--kind timeline --y rate --by node", "y");
        assert_eq!(by_node.len(), 3 * 4);
        let total = drawn(&folder, "--kind timeline --y rate", "y");
        assert_eq!(by_node.iter().skip(2).step_by(4).sum::<f64>(), total[2]);

        let allowed = if backend == "simulation" { 0.0..=0.0 } else { before..=now() };
        for log in ["response.hlog", "response_intervals.hlog", "by_node_intervals.hlog"] {
            assert!(allowed.contains(&start_time(&folder, log)), "{backend}, {log}");
        }
    }
}

#[test]
fn a_distribution_and_an_expectation_can_be_about_a_window() {
    let folder = with_slow_second("expect: [read.p99@0-2s < 20ms, rate@worst-1s > 150]");
    folder.says("experiment e.yaml", 0);
    let median = |it: &str| drawn(&folder, &format!("--kind cdf --y read --where '{it}'"), "x")[50];
    assert!(median("second<2") < 10.0 && median("second=2") > 40.0);
    let p99: f64 = column(&folder, "tidy/trials.csv", "read.p99@0-2s")[0].parse().unwrap();
    assert!((2.0..20.0).contains(&p99), "{p99}");

    let said = folder.says("experiment e.yaml --out 2 --set 'expect=write.p50@worst-1s < 20ms'", 1);
    assert!(said.contains("write p50 4") && said.contains(" ms in the worst 1 s"), "{said}");
    let said = folder.says("experiment e.yaml --out 2 --set 'expect=failed@0-1s < 0.1%'", 1);
    assert!(said.contains("too few operations"), "{said}");
}

#[test]
fn targets_can_hold_in_a_window_or_in_every_window() {
    let folder =
        with_slow_second("expect: targets\ntargets: [{kind: read, percentile: 40, below_ms: 20}]");
    let said = folder.says("experiment e.yaml --set targets_window=worst-1s", 1);
    assert!(said.contains("read p40 4") && said.contains(" ms in the worst 1 s"), "{said}");
    assert_eq!(column(&folder, "trials.csv", "targets"), ["missed", "none"]);
    assert!(folder.says("report results/e", 0).contains("1 of 1 rows missed a target"));
    folder.says("experiment e.yaml --out 2", 0);
    folder.says("experiment e.yaml --out 2 --set targets_window=0-2s", 0);
}

#[test]
fn a_search_holds_each_rate_against_the_window_of_its_targets() {
    let folder = with_slow_second(
        "answer: {highest: rate}\nsearch: {min_rate: 200, max_rate: 400}\nrepeats: 3\n\
         targets: [{kind: read, percentile: 40, below_ms: 20}]\ntargets_window: worst-1s",
    );
    folder.says("experiment e.yaml --set load={} --set cluster.cpu_us_per_message=10", 1);
    // Over whole trials, the first rate would have been sustained, and the search would have ended.
    assert!(column(&folder, "tidy/trials.csv", "offered_per_s").contains(&"200".into()));
}

#[test]
fn a_window_that_cannot_be_judged_is_refused() {
    let folder = with_slow_second("targets: [{kind: read, percentile: 50, below_ms: 20}]");
    for (settings, expected) in [
        ("'expect=failed@3-5s = 0'", "found `failed@3-5s`; allowed: within `phases.measure_s`, 4"),
        ("'expect=memory_mib@0-1s < 9'", "allowed: a response time, `rate` or `failed`"),
        ("'expect=read.p99.9@0-1s < 9ms'", "operations in a window"),
        ("targets_window=worst-5s", "found `worst-5s`; allowed: within `phases.measure_s`, 4"),
        ("targets_window=2-1s", "found `2-1s`; allowed: whole seconds such as `10-20s`"),
        ("targets_window=0-1s --set targets=[]", "there are no targets"),
    ] {
        let said = folder.says(&format!("experiment e.yaml --dry-run --set {settings}"), 2);
        assert!(said.contains(expected), "{settings}: {said}");
    }
}
