//! The same load on other stores. Each test needs the programs of those stores, and says so where
//! they are missing.
#![allow(clippy::print_stdout)]

use crate::common::experiment::{SHORT, experiment, stderr};
use crate::common::until;
use std::fs;
use std::path::Path;
use std::process::{Child, Stdio};

/// Whether a store can be tested here; says so if not.
fn is_here(program: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let found = std::env::split_paths(&path).any(|dir| dir.join(program).is_file());
    if !found {
        println!("skipped: {program} is not on the PATH");
    }
    found
}

/// Processes that work in this folder or have it in their arguments.
fn processes_of(folder: &Path) -> Vec<i32> {
    let ids = fs::read_dir("/proc").unwrap().flatten();
    let ids = ids.filter_map(|entry| entry.file_name().to_str()?.parse::<i32>().ok());
    let name = folder.display().to_string();
    let is_of = |pid: &i32| {
        let line = fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
        let works =
            fs::read_link(format!("/proc/{pid}/cwd")).is_ok_and(|it| it.starts_with(folder));
        works || String::from_utf8_lossy(&line).contains(&name)
    };
    ids.filter(is_of).collect()
}

/// Runs the short experiment on a store with so many servers.
fn drives(target: &str, servers: usize) {
    let folder = tempfile::tempdir().unwrap();
    let yaml = format!("{SHORT}target: {target}\n");
    let output = experiment(folder.path(), &yaml).output().unwrap();
    assert!(output.status.success(), "{}", stderr(&output));
    let run = fs::read_dir(folder.path().join("results/short")).unwrap().next().unwrap();
    let run = run.unwrap().path();
    let trial = fs::read_to_string(run.join("trials/001/trial.json")).unwrap();
    let trial: serde_json::Value = serde_json::from_str(&trial).unwrap();
    let sum = |field: &str| -> u64 {
        let kinds = trial["operations"].as_array().unwrap().iter();
        kinds.map(|kind| kind["outcomes"][field].as_u64().unwrap()).sum()
    };
    assert_eq!(sum("acknowledged"), 200, "{trial}");
    assert_eq!((sum("not_found"), sum("invalid")), (0, 0), "what was written is read");
    assert_eq!(trial["processes"].as_array().unwrap().len(), servers + 1);
    let said = fs::read_to_string(run.join("summary.txt")).unwrap();
    assert!(said.contains("What each store promises"), "{said}");
    assert!(processes_of(folder.path()).is_empty());
}

#[test]
fn our_own_nodes_answer_over_http() {
    drives("http", 3);
}

#[test]
fn resp_drives_our_own_nodes() {
    drives("resp", 3);
}

fn over_resp(lines: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    let text = format!(
        "name: x\nquestion: y\ntarget: {{resp: {{pipeline: false}}}}\nrecords: 20
retry_disturbed: 0\nphases: {{settle_s: 0, warm_up_s: 0, measure_s: 1}}\n{lines}"
    );
    let output = experiment(folder.path(), &text).output().unwrap();
    String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output)
}

#[test]
fn resp_carries_levels_over_tls() {
    // Without node 3, writes fail at the level `all`, but not at the default level.
    let said = over_resp(
        "cluster: {tls: true}\nload: {rate: 50, levels: {update: all}}\nmeasure: [promises]
workload: {proportions: {update: 1}}\nfaults: [kill: {node: 3, at_s: 0}]
expect: [durability, 'failed > 30%']",
    );
    assert!(said.contains("Passed"), "{said}");
}

#[test]
fn resp_keeps_the_redis_settings_of_its_experiment() {
    let deletes = "load: {rate: 50}\nworkload: {proportions: {read: 0.5, delete: 0.5}}";
    for (cluster, failed) in [("{}", "< 20%"), ("{redis_counts: refuse}", "> 20%")] {
        let said = over_resp(&format!("{deletes}\ncluster: {cluster}\nexpect: failed {failed}"));
        assert!(said.contains("Passed"), "{said}");
    }
}

#[test]
fn resp_refuses_what_needs_versions() {
    for lines in [
        "load: {rate: 9, context: last_seen}",
        "load: {rate: 9}\ncluster: {strategies: {conflict: vector_clock}}",
        "load: {rate: 9}\ncluster: {replication: {linearizable: [user]}}\nworkload: f",
    ] {
        let said = over_resp(lines);
        assert!(said.contains("`resp` carries no versions"), "{said}");
    }
}

#[test]
fn http_is_judged_like_our_own_client() {
    let said = |lines: &str| {
        let folder = tempfile::tempdir().unwrap();
        let text = format!(
            "name: x\nquestion: y\ntarget: http\nrecords: 20\nload: {{rate: 100}}
retry_disturbed: 0\nphases: {{settle_s: 0, warm_up_s: 0, measure_s: 1.5}}
measure: [promises]\n{lines}"
        );
        let output = experiment(folder.path(), &text).output().unwrap();
        String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output)
    };
    let diverged = said(
        "cluster: {nodes: 5, strategies: {handoff: none, repair: none}}\nexpect: convergence
workload: {proportions: {update: 1}}\nfaults: [link: {to: 5, messages: write, loss: 1, at_s: 0}]",
    );
    assert!(diverged.contains("Failed: ") && diverged.contains("diverged"), "{diverged}");
    let counters = "{crdt: {type: pn_counter}}";
    for (conflict, workload) in [("lww", "f"), ("vector_clock", "a"), (counters, "f")] {
        let cluster = format!("cluster: {{strategies: {{conflict: {conflict}}}}}");
        let said =
            said(&format!("{cluster}\nworkload: {workload}\nexpect: [durability, 'failed < 10%']"));
        assert!(said.contains("Passed"), "{said}");
    }
}

#[test]
fn redis_and_its_cluster_take_the_same_load() {
    if is_here("redis-server") {
        drives("redis", 1);
        drives("redis_cluster", 3);
    }
}

#[test]
fn etcd_takes_the_same_load() {
    if is_here("etcd") {
        drives("etcd", 3);
    }
}

#[test]
fn no_server_survives_the_kill_of_the_runner() {
    if !is_here("redis-server") {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let yaml = format!("{SHORT}target: redis\n").replace("measure_s: 1", "measure_s: 60");
    let mut runner: Child = experiment(folder.path(), &yaml).stderr(Stdio::null()).spawn().unwrap();
    until("the server starts", || processes_of(folder.path()).len() == 2);
    runner.kill().unwrap();
    runner.wait().unwrap();
    until("the server is gone", || processes_of(folder.path()).is_empty());
}

#[test]
fn a_store_that_does_not_answer_is_named() {
    let folder = tempfile::tempdir().unwrap();
    for target in ["redis", "redis_cluster", "etcd", "http"] {
        let yaml = format!("{SHORT}target: {{{target}: {{servers: [\"127.0.0.1:1\"]}}}}\n");
        let output = experiment(folder.path(), &yaml).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{}", stderr(&output));
        let wanted = format!("the load cannot use the store: {target}: ");
        assert!(stderr(&output).contains(&wanted), "{}", stderr(&output));
    }
}

#[test]
fn a_program_that_is_missing_is_named_and_the_others_are_measured() {
    let folder = tempfile::tempdir().unwrap();
    let output = experiment(folder.path(), &format!("{SHORT}target: etcd\n"))
        .env("PATH", folder.path())
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(
        stderr(&output).contains("`etcd` is not on the PATH: install it"),
        "{}",
        stderr(&output)
    );
    let output = experiment(folder.path(), &format!("{SHORT}matrix: {{target: [etcd, http]}}\n"))
        .env("PATH", folder.path())
        .output()
        .unwrap();
    assert!(stderr(&output).contains("skipped: `etcd` is not on the PATH"), "{}", stderr(&output));
    let wanted = "skipped    etcd: `etcd` is not on the PATH: install it";
    assert!(String::from_utf8_lossy(&output.stdout).contains("Skipped etcd: `etcd` is not on"));
    let run = fs::read_dir(folder.path().join("results/short")).unwrap().next().unwrap().unwrap();
    for (file, wanted) in [
        ("summary.txt", wanted),
        ("report.html", "<b>Not measured:</b> etcd."),
        ("run.json", "\"skipped\""),
    ] {
        let text = fs::read_to_string(run.path().join(file)).unwrap();
        assert!(text.contains(wanted), "{file}: {text}");
    }
}

#[test]
fn a_cluster_that_runs_must_be_as_the_file_says() {
    let cluster = crate::common::Cluster::start(1, "replication: {n: 1}\n  engine: memory");
    let said = |settings: &str| {
        let (folder, at) = (tempfile::tempdir().unwrap(), cluster.http(1));
        let text = format!(
            "name: x\nquestion: y\nrecords: 10\nload: {{rate: 50}}\nretry_disturbed: 0
phases: {{settle_s: 0, warm_up_s: 0, measure_s: 0.5}}
target: {{http: {{servers: ['{at}']}}}}\ncluster: {settings}"
        );
        let output = experiment(folder.path(), &text).output().unwrap();
        (output.status.code() == Some(2), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    let (is_refused, why) = said("{}");
    assert!(is_refused && why.contains("n` is 1 there, and 3 here; `cluster.engine`"), "{why}");
    let (is_refused, why) = said("{replication: {n: 1}, engine: memory}");
    assert!(!is_refused, "{why}");
}

#[test]
fn a_target_that_cannot_work_says_why() {
    let folder = tempfile::tempdir().unwrap();
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let dynamodb =
        format!("{{dynamodb: {{endpoint: 'http://{}'}}}}", listener.local_addr().unwrap());
    for (target, cause) in [
        ("dynamodb", "https://HOST"),
        (&dynamodb, "set AWS_SECRET_ACCESS_KEY"),
        ("exec", "a program and its arguments"),
        ("{exec: {command: ./missing}}", "cannot start ./missing"),
        ("{exec: {command: sh -c 'read x; echo ready'}}", "printed \"ready\""),
        ("{valkey_cluster: {wait_replicas: 1}}", "at most `replicas`, 0"),
        ("{redis_cluster: {wait_aof: true, sync: never}}", "always or interval"),
    ] {
        let output = experiment(folder.path(), &format!("{SHORT}target: {target}\n"))
            .envs([("AWS_ACCESS_KEY_ID", "dummy"), ("AWS_SECRET_ACCESS_KEY", "")])
            .env("AWS_EC2_METADATA_DISABLED", "true")
            .output()
            .unwrap();
        let said = stderr(&output);
        assert!(output.status.code() == Some(2) && said.contains(cause), "{target}: {said}");
    }
}

#[test]
fn cassandra_says_what_it_lacks() {
    let folder = tempfile::tempdir().unwrap();
    let said = |target: &str| {
        let mut command = experiment(folder.path(), &format!("{SHORT}target: {target}\n"));
        stderr(&command.args(["--set", "cluster.engine=lsm"]).env_clear().output().unwrap())
    };
    assert!(said("cassandra").contains("CASSANDRA_HOME is not set: install Java 17"));
    let at_home = format!("{{cassandra: {{home: '{}'}}}}", folder.path().display());
    for (jar, lack) in [
        ("other.jar", "found no jar of Cassandra"),
        ("apache-cassandra-4.1.9.jar", "found version 4.1.9"),
        ("cassandra-all-5.0.9.jar", "jamm"),
        ("jamm-0.4.0.jar", "needs Java 11 or 17"),
    ] {
        fs::write(folder.path().join(jar), "").unwrap();
        assert!(said(&at_home).contains(lack), "{}", said(&at_home));
    }
}
