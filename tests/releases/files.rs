//! Node files, experiment files and result folders of the releases.

use super::quorate;
use crate::common::Cluster;
use crate::common::experiment::{experiment, stderr};
use quorate::config::NodeConfig;
use quorate::experiment::{Source, plan_experiment, read_experiment};
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};

const RELEASES: [&str; 5] = ["bdc3949", "07a06158", "04b50656", "e529008b", "4d58bf61"];

fn fixture(release: &str, name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(release).join(name)
}

/// Copies a folder, and returns the paths of the new files.
fn copy(from: &Path, to: &Path) -> Vec<PathBuf> {
    if from.is_file() {
        fs::copy(from, to).unwrap();
        return vec![to.to_path_buf()];
    }
    fs::create_dir_all(to).unwrap();
    let entries = fs::read_dir(from).unwrap().map(Result::unwrap);
    entries.flat_map(|entry| copy(&entry.path(), &to.join(entry.file_name()))).collect()
}

/// Every setting of `old` has the same value in `new`.
fn assert_kept(old: &Value, new: &Value, path: &str) {
    match old.as_object() {
        Some(map) => {
            map.iter().for_each(|(k, it)| assert_kept(it, &new[k], &format!("{path}.{k}")))
        }
        None => assert_eq!(old, new, "{path}"),
    }
}

#[test]
fn node_files_keep_every_setting() {
    for release in RELEASES {
        let file = fixture(release, "node.yaml");
        let config = NodeConfig::load(&file).unwrap();
        assert_eq!((config.members.len(), config.warnings()), (3, vec![]), "{release}");
        let old: Value = serde_yaml::from_str(&fs::read_to_string(file).unwrap()).unwrap();
        assert_kept(&old["cluster"], &serde_json::to_value(config.cluster).unwrap(), release);
    }
}

#[test]
fn shipped_experiments_are_planned() {
    for (release, count) in RELEASES.into_iter().zip([9, 25, 32, 42, 45]) {
        let files = Vec::from_iter(fs::read_dir(fixture(release, "experiments")).unwrap());
        assert_eq!(files.len(), count);
        for file in files {
            let source = Source::read(&file.unwrap().path()).unwrap();
            let planned =
                read_experiment(&source, &[]).and_then(|it| plan_experiment(&source, it, &[]));
            assert!(!planned.unwrap_or_else(|error| panic!("{error}")).0.trials.is_empty());
        }
    }
}

#[test]
fn a_node_with_doubtful_settings_starts_and_warns() {
    let settings = "{replication: {n: 1}, timing: {heartbeat_interval_ms: 5000}}";
    let mut cluster = Cluster::prepare(3, settings);
    cluster.spawn(1);
    cluster.wait_for(1, "/health/live", 200);
    assert!(cluster.log(1).contains("`cluster.timing.heartbeat_interval_ms` is 5000"));

    let cluster = Cluster::start(1, "{replication: {n: 1}, limits: {key_bytes: 65535}}");
    assert!(cluster.log(1).contains("`cluster.limits.key_bytes` is 65535"));
    let put =
        |bytes| cluster.request(1, "PUT", &format!("/v1/kv/{}", "k".repeat(bytes)), &[], b"v");
    assert!(put(65_001).text().contains("allowed: 1 to 65000"));
    assert_eq!(put(65_000).status, 200);
}

#[test]
fn a_doubtful_experiment_runs_with_a_warning_unless_it_asks_for_a_verdict() {
    let head = "name: kept\nquestion: Is it still taken?\nbackend: simulation\nrecords: 10\n\
                phases: {measure_s: 22}\nload: {rate: 10}\n";
    for (lines, field) in [
        ("cluster: {nodes: 3, timing: {heartbeat_interval_ms: 5000}}", "heartbeat_interval_ms"),
        ("workload: c\ntargets: [{kind: write, percentile: 50, below_ms: 9}]", "targets[0].kind"),
        (
            "measure: [detection]\n\
             faults: [kill: {node: 1, at_s: 1, restart_after_s: 5, every_s: 10}]",
            "kill.every_s",
        ),
    ] {
        for (verdict, code) in [("", 0), ("expect: failed < 1%", 2)] {
            let folder = tempfile::tempdir().unwrap();
            let yaml = format!("{head}{lines}\n{verdict}\n");
            let output = experiment(folder.path(), &yaml).output().unwrap();
            let said = stderr(&output);
            assert_eq!(output.status.code(), Some(code), "{yaml}{said}");
            let line = said.lines().find(|line| line.contains(field)).expect(&said);
            assert_eq!(line.starts_with("quorate: warning: "), code == 0, "{said}");
        }
    }
}

#[test]
fn results_are_reported_and_compared() {
    let folder = tempfile::tempdir().unwrap();
    let dirs = RELEASES.map(|release| folder.path().join(release));
    for (release, dir) in RELEASES.iter().zip(&dirs) {
        let files = copy(&fixture(release, "results"), dir);
        let before = measurements(dir);
        assert!(before.len() >= 4, "two repeats with reads and updates");
        fs::remove_file(dir.join("trials.csv")).unwrap();
        quorate(&["report", dir.to_str().unwrap()]);
        assert_eq!(measurements(dir), before, "{release}");
        assert!(files.iter().all(|file| file.exists()), "{release}");
    }
    for pair in dirs.each_ref().map(|dir| dir.to_str().unwrap()).windows(2) {
        let (compared, _) = quorate(&["compare", pair[0], pair[1]]);
        assert!(compared.contains("p99"), "{compared}");
    }
}

const WALK: &str = r#"[{"name": "walk", "words": "walk", "title": "walk", "unit": "s",
    "direction": "lower", "scale": "additive", "least_sample": "nothing",
    "value": {"number": SECONDS}}]"#;

#[test]
fn a_guard_may_name_a_metric_that_only_the_runs_know() {
    let folder = tempfile::tempdir().unwrap();
    let runs = [("before", 10.0), ("after", 50.0)].map(|(name, seconds)| {
        let dir = folder.path().join(name);
        copy(&fixture("e529008b", "results"), &dir);
        fs::remove_file(dir.join("SHA256SUMS")).unwrap();
        for (trial, more) in fs::read_dir(dir.join("trials")).unwrap().zip([0.0, 0.1]) {
            let text = WALK.replace("SECONDS", &(seconds + more).to_string());
            fs::write(trial.unwrap().path().join("metrics.json"), text).unwrap();
        }
        dir
    });
    for (guard, code, part) in
        [("walk > 1.2x", 1, "walk was measured at more"), ("walk > 2", 2, "is no ratio")]
    {
        let mut compare = std::process::Command::new(env!("CARGO_BIN_EXE_quorate"));
        compare.arg("compare").args(&runs).args(["--all-trials", "--fail-if", guard]);
        let output = compare.output().unwrap();
        assert_eq!(output.status.code(), Some(code), "{output:?}");
        assert!(stderr(&output).contains(part), "{output:?}");
    }
}

/// The counts and percentiles in `trials.csv`.
fn measurements(dir: &Path) -> Vec<[String; 4]> {
    let mut table = csv::Reader::from_path(dir.join("trials.csv")).unwrap();
    let header = table.headers().unwrap().clone();
    let names = ["operation", "acknowledged", "response_p50_us", "response_p99_us"];
    let columns = names.map(|name| header.iter().position(|it| it == name).expect(name));
    table.records().map(Result::unwrap).map(|row| columns.map(|at| row[at].to_string())).collect()
}
