//! Loading once and running many times, on a cluster that the experiment does not start.

use crate::common::experiment::{experiment, stderr};
use crate::common::{Cluster, output};
use std::fs;
use std::path::Path;
use std::process::Command;

/// All output of a command in the cluster's folder.
#[track_caller]
fn run(cluster: &Cluster, line: &str, code: i32) -> String {
    let line = line.replace("SEED", &cluster.grpc(1).to_string());
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.current_dir(cluster.config_path(1).with_file_name("")).args(line.split_whitespace());
    let output = output(&mut command);
    let said = String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output);
    assert_eq!(output.status.code(), Some(code), "{said}");
    said
}

#[track_caller]
fn says(said: &str, parts: &[&str]) {
    parts.iter().for_each(|part| assert!(said.contains(part), "no `{part}` in\n{said}"));
}

fn all_text(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(entries) => entries.map(|it| all_text(&it.unwrap().path())).collect(),
        Err(_) => fs::read_to_string(path).unwrap_or_default(),
    }
}

#[test]
fn ycsb_loads_once_and_runs_only_on_its_records() {
    let mut cluster =
        Cluster::start(2, "replication: {n: 2}\n  strategies: {conflict: vector_clock}");
    let ycsb = |rest: &str, code| {
        run(&cluster, &format!("ycsb --servers SEED -p recordcount=60 -threads 4 {rest}"), code)
    };
    let export = || run(&cluster, "export --cluster SEED", 0);
    let records =
        || Vec::from_iter(export().lines().filter(|it| it.starts_with('{')).map(String::from));
    says(&ycsb("run", 2), &["60 of 60 sampled records are missing"]);
    says(&ycsb("load -p insertcount=40", 0), &["[INSERT], Return=OK, 40\n"]);
    says(&ycsb("run", 2), &["20 of 60 sampled records are missing"]);
    says(&ycsb("load -p insertstart=40 -target 200", 0), &["[INSERT], Return=OK, 20\n"]);
    let loaded = records();
    assert_eq!(loaded.len(), 60);
    says(&ycsb("run -p fieldcount=1", 2), &["have another size"]);
    let reads = "-p updateproportion=0 -p operationcount=100 -target 50 --set prime_s=0.2";
    let said = ycsb(&format!("run {reads} -s -p status.interval=0.2"), 0);
    says(&said, &["[READ], Return=OK, 100\n", "0 failed, 0 unknown\n", "priming for"]);
    assert_eq!(records(), loaded);
    run(&cluster, &format!("put --cluster SEED user:ada {}", "v".repeat(99)), 0);
    let scans = "-p readproportion=0 -p updateproportion=0 -p scanproportion=1";
    says(&ycsb(&format!("run {scans} -p operationcount=50"), 0), &["[SCAN], Return=OK, 50\n"]);
    let results = all_text(&cluster.config_path(1).with_file_name("results"));
    says(&results, &["conflict vector_clock", "\"name\": \"n2\""]);
    cluster.kill(2);
    let alone = "-p recordcount=60 --set cluster.replication.r=1";
    let said = run(&cluster, &format!("ycsb run --servers SEED {alone} {reads}"), 0);
    says(&said, &["warning: n2 does not answer"]);
    says(&all_text(&cluster.config_path(1).with_file_name("results")), &["n2 was down"]);
}

#[test]
fn one_file_loads_and_runs_as_a_user_of_one_prefix() {
    let tls = "{ca: certs/ca.crt, certificate: certs/n1.crt, key: certs/n1.key}";
    let settings = format!("{{replication: {{n: 1}}, users: certs/users.yaml, tls: {tls}}}");
    let mut cluster = Cluster::prepare(1, &settings);
    let folder = cluster.config_path(1).with_file_name("");
    run(&cluster, "certs certs --nodes 1", 0);
    let said = run(&cluster, "users add certs/users.yaml bench --write user", 0);
    let token = said.lines().next().unwrap();
    fs::write(folder.join("token"), token).unwrap();
    cluster.restart(1);
    let target =
        format!("{{servers: ['{}'], tls_ca: certs/ca.crt, token_file: token}}", cluster.grpc(1));
    let text = format!(
        "name: x\nquestion: y\ntarget: {{quorate: {target}}}\nstage: run\nrecords: 30
retry_disturbed: 0\nphases: {{settle_s: 0, warm_up_s: 0, measure_s: 1}}\nexpect: failed < 50%
matrix: {{workload: [a, e], rate: [40]}}"
    );
    fs::write(folder.join("x.yaml"), text).unwrap();
    says(&run(&cluster, "experiment x.yaml --set stage=load", 0), &["1 trial,"]);
    says(&run(&cluster, "experiment x.yaml", 0), &["Passed"]);
    for (setting, why) in [
        ("measure=[staleness]", "known initial values"),
        ("target=quorate", "a `target` with `servers`"),
        ("target.quorate.token_file=''", "not authenticated"),
        ("matrix.workload=[a,{'base':'b','field_length':9}]", "a `key_prefix` for each size"),
        ("backend=simulation", "cannot be simulated"),
    ] {
        says(&run(&cluster, &format!("experiment x.yaml --set {setting}"), 2), &[why]);
    }
    let login = "--tls-ca certs/ca.crt --token-file token";
    let properties = format!("-p recordcount=30 -p operationcount=5 -p db.URL=db://u:{token}@h");
    run(&cluster, &format!("ycsb run --servers SEED {login} {properties}"), 0);
    let results = all_text(&folder.join("results"));
    assert!(results.contains("db.URL=REDACTED") && !results.contains(token));
}

#[test]
fn a_load_that_gives_up_leaves_no_trial_for_a_resumed_run_to_skip() {
    let cluster = Cluster::start(1, "replication: {n: 1}\n  limits: {value_bytes: 1024}");
    let said = run(&cluster, "ycsb load --servers SEED -p recordcount=3 -p fieldlength=200", 2);
    says(&said, &["repeating 3 failed inserts"]);
    assert!(!said.contains("--resume"), "{said}");
}

#[test]
fn servers_under_set_act_like_the_flag_and_their_settings_are_noted() {
    let cluster = Cluster::start(1, "replication: {n: 1}");
    let common = "--set target.quorate.servers=['SEED'] -p recordcount=20 -p operationcount=5";
    let ycsb = |rest: &str, code| run(&cluster, &format!("ycsb {rest} {common}"), code);
    says(&ycsb("run", 2), &["20 of 20 sampled records are missing"]);
    says(&ycsb("load", 0), &["[INSERT], Return=OK, 20\n"]);
    for mode in ["", "--dry-run"] {
        let said = ycsb(&format!("run {mode} --set cluster.engine=memory"), 0);
        says(&said, &["cluster.replication.n is 1 (not 3)", "cluster.engine is lsm (not memory)"]);
        assert!(!said.contains("loading"), "{said}");
    }
    let said = ycsb("run --dry-run --set cluster.replication.n=1", 0);
    assert!(!said.contains("replication.n is"), "{said}");
}

#[test]
fn a_load_that_its_time_limit_cuts_short_fails() {
    let cluster = Cluster::start(1, "replication: {n: 1}");
    let load = "ycsb load --servers SEED -target 20 -p maxexecutiontime=1";
    let said = run(&cluster, &format!("{load} -p recordcount=1000"), 2);
    says(&said, &["of 1000 records written", "`maxexecutiontime`"]);
    assert!(!said.contains("--resume"), "{said}");
}

#[test]
fn priming_is_bounded_reported_and_invisible_to_the_history() {
    let folder = tempfile::tempdir().unwrap();
    // Too short for the rounds that a comparison needs.
    let yaml = "{name: x, question: y, records: 50, retry_disturbed: 0, prime_s: 0.000001,
        cluster: {nodes: 1, replication: {n: 1}, fresh: when_needed}, load: {rate: 100},
        phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.3}, measure: [promises],
        expect: [durability, fresh], matrix: {workload: [a, c]}}";
    let both = |settings: &[&str]| {
        let output = output(experiment(folder.path(), yaml).args(settings));
        let said = String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output);
        assert_eq!(output.status.code(), Some(0), "{said}");
        assert_eq!(said.matches("priming for up to").count(), 1, "{said}");
        said
    };
    says(&both(&[]), &["is not steady after", "unsteady 1", "2 of 2 trials ran on servers that"]);
    says(&both(&["--set", "prime_s=1", "--set", "status_s=0.01"]), &["with 1 in flight"]);
}
