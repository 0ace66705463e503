//! Capacities, gates and added repeats, as a user asks for them.
#![allow(clippy::print_stdout)]

use crate::common::experiment::{PROGRAM, stderr};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output};

const SMALL: &str = "
cluster: {nodes: 3}
network: {delay: exponential(1ms)}
workload: {base: a, field_count: 1, field_length: 100}
load: {rate: 200}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 2}
";

/// A folder with a simulated experiment `e.yaml`.
pub struct Folder(tempfile::TempDir);

impl Folder {
    pub fn with(yaml: &str) -> Folder {
        let folder = tempfile::tempdir().unwrap();
        let head = "name: e\nquestion: Which?\nbackend: simulation\nrecords: 20";
        fs::write(folder.path().join("e.yaml"), format!("{head}\n{yaml}")).unwrap();
        Folder(folder)
    }

    fn run(&self, line: &str) -> Output {
        let mut command = Command::new(PROGRAM);
        command.args(shlex::split(line).unwrap()).current_dir(&self.0).output().unwrap()
    }

    /// Both outputs without their line breaks, of a command that must exit with this code.
    pub fn says(&self, line: &str, code: i32) -> String {
        let output = self.run(line);
        let text = String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output);
        assert_eq!(output.status.code(), Some(code), "{line}: {text}");
        Vec::from_iter(text.split_whitespace()).join(" ")
    }

    pub fn result(&self) -> PathBuf {
        fs::read_dir(self.0.path().join("results/e")).unwrap().next().unwrap().unwrap().path()
    }

    pub fn rows(&self, file: &str) -> Vec<BTreeMap<String, String>> {
        let mut reader = csv::Reader::from_path(self.result().join(file)).unwrap();
        reader.deserialize().map(Result::unwrap).collect()
    }

    fn capacity(&self) -> [f64; 2] {
        let found = self.rows("tidy/trials.csv").into_iter().find(|it| it["probe"] == "false");
        let found = found.unwrap();
        assert_eq!(found["offered_per_s"], found["capacity.low"]);
        ["capacity.low", "capacity.high"].map(|it| found[it].parse().unwrap_or(f64::INFINITY))
    }
}

/// One node that takes 10 ms for a read.
const NODE: &str = "
cluster: {nodes: 1, replication: {n: 1}, cpu_us_per_message: 10000}
workload: {base: c, field_count: 1, field_length: 100}
phases: {settle_s: 0, warm_up_s: 1, measure_s: 20}
";

#[test]
fn a_capacity_is_a_pair_of_bounds_everywhere() {
    let asked = "answer: {highest: rate, where: read.p99 < 50ms}\nrepeats: 3";
    let folder =
        Folder::with(&format!("{NODE}{asked}\nsearch: {{max_rate: 150, precision: 0.05}}"));
    let said = folder.says("experiment e.yaml", 0);
    let [low, high] = folder.capacity();
    assert!(low <= 100.0 && 100.0 <= high && high <= 1.05 * low, "{low} to {high}");
    let bounds = format!("{low} to {high}");
    assert!(said.contains(&format!("capacity {bounds} operations/s")), "{said}");
    assert!(fs::read_to_string(folder.result().join("table.md")).unwrap().contains(&bounds));
    let line =
        format!("plot results/e --y rate --whiskers ci --out {:?}", folder.result().join("p.svg"));
    folder.says(&line, 0);
    for file in ["p.csv", "plots/answer.csv"] {
        let ends = ["y_low", "y_high"].map(|it| folder.rows(file)[0][it].parse::<f64>().unwrap());
        assert_eq!(ends, [low, high], "{file}");
    }
    assert_eq!(folder.rows("plots/latency-curve.csv")[0]["x_column"], "offered_per_s");
    let said = folder.says("experiment e.yaml --out low --set search.max_rate=40", 0);
    assert!(said.contains("capacity at least 40 operations/s"), "{said}");
    let said = folder.says("compare low/e results/e --fail-if 'rate < 0.5x'", 2);
    assert!(said.contains(&format!("at least 40 operations/s {bounds} operations/s")), "{said}");
    let said = folder.says("experiment --resume results/e --add-repeats 2", 2);
    assert!(said.contains("searched for its rates"), "{said}");
}

/// With Poisson arrivals, the mean wait of this queue is 15 ms at 75 operations a second (the
/// Pollaczek–Khinchine formula). The clients are 0.1 ms away.
#[test]
fn the_bounds_contain_the_capacity_that_queueing_theory_gives() {
    let seeds = std::env::var("QUORATE_CAPACITY_SEEDS").map_or(2, |it| it.parse().unwrap());
    let asked = "answer: {highest: rate, where: read.mean < 25.1ms}\nload: {arrival: poisson}";
    let bounds = |seed: usize| {
        let rest = format!("search: {{max_rate: 120}}\nrepeats: 5\nseed: {seed}");
        let folder = Folder::with(&format!("{NODE}{asked}\n{rest}"));
        folder.says("experiment e.yaml", 0);
        folder.capacity()
    };
    let all: Vec<_> = (1..=seeds).into_par_iter().map(bounds).collect();
    let contained = all.iter().filter(|[low, high]| (*low..=*high).contains(&75.0)).count();
    println!("{contained} of {seeds}: {all:?}");
    assert!(100 * contained >= 95 * seeds, "{all:?}");
}

#[test]
fn one_interleaved_run_is_a_gate() {
    let axis = "cluster: [old: {}, slow: {replication: {r: 3}}, same: {timing: {slow_ms: 101}}]";
    let folder = Folder::with(&format!("{SMALL}repeats: 6\nmatrix: {{{axis}}}"));
    folder.says("experiment e.yaml", 0);
    let gate = |more: &str, code| folder.says(&format!("compare results/e {more}"), code);
    let said = gate("--after slow --fail-if 'read.p50 > 1.2x'", 1);
    assert!(said.contains("cluster: from old to slow"), "{said}");
    gate("--after same --fail-if 'read.p50 > 1.3x'", 0);
    gate("--before slow --after old --fail-if 'read.p50 > 1.2x'", 0);
    gate("--after same --fail-if 'read.p99 > 1.01x'", 0);
    // The quorum of writes is the same, but their delays are not.
    let said = gate("--after slow --fail-if 'update.p99 > 1.01x'", 3);
    assert!(said.contains("--add-repeats 6"), "{said}");
    for (wrong, told) in [
        ("", "name two values"),
        ("--after fast", "no trial has `fast`; `cluster` has: old; "),
        ("--axis clutser", "did you mean `cluster`"),
        ("--after same --fail-if 'scan.p50 > 2x'", "is not in both"),
    ] {
        let said = gate(wrong, 2);
        assert!(said.contains(told), "{said}");
    }
}

#[test]
fn repeats_can_be_added_and_the_run_still_replays() {
    let asked = "answer: {lowest: read.p50}\nmatrix: {quorum: [[1, 3], [3, 1]]}\nrepeats: 2";
    let folder = Folder::with(&format!("{SMALL}{asked}"));
    assert!(folder.says("experiment e.yaml", 3).contains("--add-repeats 3"));
    let before = folder.rows("tidy/trials.csv");
    let more = "experiment --resume results/e --add-repeats";
    assert!(folder.says(&format!("{more} 3 --dry-run"), 0).contains("trial 10/10"));
    assert!(folder.says(&format!("{more} 3"), 0).contains("level of 2.5 %"));
    assert!(folder.says(&format!("{more} 1"), 0).contains("level of 1.25 %"));
    let after = folder.rows("tidy/trials.csv");
    assert!(before.iter().all(|it| after.contains(it)));
    let repeats = String::from_iter(after.iter().map(|it| it["repeat"].as_str()));
    assert_eq!(repeats, "123456123456");
    assert!(folder.says("replay results/e --out again", 0).contains("each of 12 trials"));
}

#[test]
fn a_finished_run_can_be_answered_for_each_case() {
    let matrix = "matrix: {quorum: [[1, 3], [3, 1]], workload.proportions: \
                  [{read: 0.9, update: 0.1}, {read: 0.1, update: 0.9}]}";
    let folder = Folder::with(&format!("{SMALL}answer: {{lowest: all.p50}}\nrepeats: 3\n{matrix}"));
    assert!(folder.says("experiment e.yaml", 3).contains("depends on the load"));
    let said = folder.says("report results/e --for-each proportions", 0);
    assert!(said.contains("update 0.1 R=1 W=3 ") && said.contains("update 0.9 R=3 W=1 "), "{said}");
    assert!(folder.says("report results/e --for-each mix", 2).contains("--for-each"));
}

#[test]
fn settings_of_the_verdict_are_refused_where_they_would_do_nothing() {
    let folder = Folder::with(SMALL);
    for (settings, told) in [
        ("for_each=quorum", "nothing is ranked"),
        ("tolerance=0.1", "nothing is ranked"),
        ("answer={lowest:\\ read.p50} --set tolerance=5", "found 5"),
        ("answer={lowest:\\ read.p50} --set for_each=trial", "unknown axis"),
        ("search.precision=0.01", "no rate is searched for"),
    ] {
        let said = folder.says(&format!("experiment e.yaml --dry-run --set {settings}"), 2);
        assert!(said.contains(told), "{said}");
    }
}

#[test]
fn a_filter_takes_the_end_of_a_name() {
    let axes = "strategies.selection: [nearest, c3], timing.read_timeout_ms: [500, 900]";
    let folder =
        Folder::with(&format!("{SMALL}matrix: {{{axes}}}\nonly: [strategies.selection=c3]"));
    let said = folder
        .says("experiment e.yaml --dry-run --only selection=c3 --only read_timeout_ms=900", 0);
    assert!(said.contains("trial 1/1") && said.contains("=c3") && said.contains("=900"), "{said}");
}

#[test]
fn a_count_that_is_set_aside_leaves_no_trial_of_a_day() {
    let folder = Folder::with("");
    fs::write(folder.0.path().join("w"), "recordcount=200\noperationcount=30000\nfieldcount=1")
        .unwrap();
    for (more, length) in [
        ("-target 500 --set 'faults=[kill: {node: 1, at_s: 1}]'", "about 1 min"),
        ("-target 500 --set 'load.shape=[sine: {period_s: 2, depth: 0.5}]'", "about 1 min"),
        ("--set load.mode=open --set 'answer={highest: rate}'", "about 1 min"),
        // The count ends this one, however long that takes.
        ("-target 5", "mostly because of the count of operations"),
    ] {
        let said = folder.says(&format!("ycsb -P w --dry-run {more}"), 0);
        assert!(said.contains(length), "{said}");
    }
}
