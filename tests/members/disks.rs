//! A cluster of processes loses disks, and neither hides that nor asks for an operator needlessly.

use super::recovery::{must, run};
use super::*;

const LOST: &str = "acknowledged writes may have been lost with the data of n1, n2";

fn start(nodes: usize, n: usize) -> Cluster {
    let settings = format!("replication: {{n: {n}, linearizable: ['lock:']}}\n  {QUICK}");
    let cluster = Cluster::start(nodes, &settings);
    (1..=nodes).for_each(|node| drop(cluster.agreed_id(node)));
    cluster
}

/// Starts stopped nodes on empty folders. They look for their cluster.
fn replace_disks(cluster: &mut Cluster, nodes: &[usize]) {
    for &node in nodes {
        fs::remove_dir_all(cluster.data_path(node)).unwrap();
    }
    nodes.iter().for_each(|node| cluster.spawn(*node));
}

fn status(cluster: &Cluster, node: usize, method: &str, key: &str, value: &str) -> u16 {
    cluster.request(node, method, &format!("/v1/kv/{key}"), &[], value.as_bytes()).status
}

fn await_metric(cluster: &Cluster, node: usize, line: &str) {
    let page = || common::http::try_request(cluster.http(node), "GET", "/metrics", &[], b"");
    let has_line = || page().is_ok_and(|it| it.text().contains(line));
    common::until(&format!("n{node} shows `{line}`"), has_line);
}

/// Gives the consent that these nodes wait for, and returns when they have their data.
pub(super) fn admit(cluster: &Cluster, nodes: &[usize]) {
    nodes.iter().for_each(|node| await_metric(cluster, *node, "quorate_awaits_admission 1"));
    must(cluster, "cluster recover --yes");
}

#[test]
fn two_empty_disks_of_three_wait_for_an_operator_and_one_does_not() {
    let mut cluster = start(3, 3);
    assert_eq!(status(&cluster, 1, "PUT", "lock:token", "1"), 200);
    cluster.kill(1);
    replace_disks(&mut cluster, &[1]);
    cluster.wait_ready(1);
    assert!(must(&cluster, "cluster recover").contains("nothing to recover: n1, n2, n3"));

    cluster.kill(3);
    let (code, said) = run(&cluster, "cluster recover --yes");
    assert!(code == 1 && said.contains("no answer comes from n3"), "{said}");
    common::until("n1 and n2 take a write", || {
        status(&cluster, 1, "PUT", "lock:token", "42") == 200
    });
    [1, 2].into_iter().for_each(|node| cluster.kill(node));
    cluster.spawn(3);
    replace_disks(&mut cluster, &[1, 2]);
    for node in [1, 2] {
        await_metric(&cluster, node, "quorate_awaits_admission 1");
    }
    // A restart must not turn an empty folder into a trusted one.
    cluster.kill(2);
    cluster.spawn(2);
    await_metric(&cluster, 2, "quorate_awaits_admission 1");
    assert!((1..=3).all(|node| status(&cluster, node, "GET", "lock:token", "") == 503));
    // Until n1 hears n2 again, it names that as its problem.
    common::until("the status names the recovery", || {
        let (_, said) = run(&cluster, "status");
        said.contains("n1 has an empty or restored disk") && said.contains("cluster recover")
    });

    let (code, said) = run(&cluster, "cluster recover");
    assert!(code == 1 && said.contains("lost disks: n1, n2") && said.contains("100 %"), "{said}");
    assert_eq!(status(&cluster, 3, "GET", "lock:token", ""), 503);
    let said = must(&cluster, "cluster recover --yes --bump lock:token=1000");
    assert!(said.contains("recovered: n1, n2, n3 with n=3"), "{said}");
    assert_eq!(cluster.request(1, "GET", "/v1/kv/lock:token", &[], b"").text(), "1001");
    assert!(!run(&cluster, "status").1.contains(LOST));
}

#[test]
fn a_loss_is_reported_until_it_is_acknowledged() {
    let mut cluster = start(5, 3);
    let keys = |kind: &'static str| (0..40).map(move |number| format!("{kind}:{number}"));
    for key in keys("lock").chain(keys("user")) {
        assert_eq!(status(&cluster, 3, "PUT", &key, "5"), 200);
    }
    [1, 2].into_iter().for_each(|node| cluster.kill(node));
    replace_disks(&mut cluster, &[1, 2]);
    must(&cluster, "cluster wait");
    cluster.restart(3);
    must(&cluster, "cluster wait");

    (1..=5).for_each(|node| await_metric(&cluster, node, "quorate_possible_loss 1"));
    assert!(run(&cluster, "status").1.contains(LOST) && cluster.log(4).contains(LOST));
    for path in ["/v1/status", "/v1/activity"] {
        assert!(cluster.request(5, "GET", path, &[], b"").text().contains(LOST), "{path}");
    }
    let locks = Vec::from_iter(keys("lock").map(|key| status(&cluster, 4, "GET", &key, "")));
    assert!(locks.contains(&503) && locks.contains(&200), "{locks:?}");
    common::until("the page and the command say that some linearizable keys fail", || {
        let activity = cluster.request(5, "GET", "/v1/activity", &[], b"").json();
        let summary = activity["availability"]["summary"].as_str().unwrap();
        summary.starts_with("Reads and writes at level `quorum` fail in keyspace")
            && summary.contains("% of the keys, but the others work")
            && run(&cluster, "status").1.starts_with(summary)
    });
    assert!(keys("user").all(|key| status(&cluster, 4, "GET", &key, "") == 200));
    let folder = cluster.data_path(1).with_file_name("backup");
    let said = must(&cluster, &format!("backup {}", folder.display()));
    assert!(said.contains(LOST) && said.contains("backed up 80 keys"), "{said}");
    let checked = quorate(&["restore", "--check", folder.to_str().unwrap()]);
    assert!(String::from_utf8_lossy(&checked.stderr).contains(LOST), "{checked:?}");

    let (_, said) = run(&cluster, "export --partial");
    assert!(said.contains("user:39") && said.contains("for linearizable keys"), "{said}");

    // An affected replica that is down may have the latest values.
    cluster.kill(5);
    (1..=4).for_each(|node| await_metric(&cluster, node, r#"quorate_peers{state="down"} 1"#));
    let (code, said) = run(&cluster, "cluster recover --yes");
    assert!(code == 1 && said.contains("n5 is down, and may have the latest"), "{said}");
    cluster.restart(5);
    must(&cluster, "cluster recover --yes");
    (1..=5).for_each(|node| await_metric(&cluster, node, "quorate_possible_loss 0"));
    assert!(keys("lock").all(|key| status(&cluster, 4, "GET", &key, "") == 200));
}

#[test]
fn a_loss_that_is_recorded_during_the_command_still_needs_consent() {
    let slow = QUICK.replace("write_timeout_ms: 500", "write_timeout_ms: 5000");
    let mut cluster = Cluster::start(5, &format!("replication: {{n: 3}}\n  {slow}"));
    (1..=5).for_each(|node| drop(cluster.agreed_id(node)));
    [1, 2].into_iter().for_each(|node| cluster.kill(node));
    replace_disks(&mut cluster, &[1, 2]);
    [1, 2].into_iter().for_each(|node| await_metric(&cluster, node, "quorate_possible_loss 0"));
    let (code, said) = run(&cluster, "cluster recover");
    assert!(code == 1 && said.contains("keys that may lose a `quorum` write: up to"), "{said}");
    await_metric(&cluster, 3, "quorate_possible_loss 1");
}

/// Starts a stopped cluster with n1 and n2 on empty folders, as after a failed mount. They then get
/// theirs back in turn, before the loss is acknowledged.
fn fail_two_mounts(cluster: &mut Cluster, nodes: usize, meanwhile: impl FnOnce(&Cluster)) {
    let aside = |it: &Cluster, node| it.data_path(node).with_extension("aside");
    for node in [1, 2] {
        fs::rename(cluster.data_path(node), aside(cluster, node)).unwrap();
    }
    (1..=nodes).rev().for_each(|node| cluster.spawn(node));
    await_metric(cluster, 3, "quorate_possible_loss 1");
    must(cluster, "cluster wait");
    meanwhile(cluster);
    for node in [1, 2] {
        cluster.kill(node);
        fs::remove_dir_all(cluster.data_path(node)).unwrap();
        fs::rename(aside(cluster, node), cluster.data_path(node)).unwrap();
        cluster.spawn(node);
        must(cluster, "cluster wait");
    }
    must(cluster, "cluster recover --yes");
}

fn put_locks(cluster: &Cluster, value: &str) {
    for key in (0..100).map(|it| format!("lock:{it}")) {
        common::until("a write succeeds", || status(cluster, 1, "PUT", &key, value) == 200);
    }
}

fn assert_locks(cluster: &Cluster, value: &str) {
    for path in (0..100).map(|it| format!("/v1/kv/lock:{it}")) {
        let get = || cluster.request(3, "GET", &path, &[], b"");
        common::until("a read succeeds", || get().status != 503);
        assert_eq!(get().text(), value, "{path}");
    }
}

#[test]
fn a_backup_during_a_loss_does_not_outvote_the_folders_that_return() {
    let mut cluster = start(5, 3);
    put_locks(&cluster, "1");
    cluster.kill(3);
    put_locks(&cluster, "42");
    [1, 2, 4, 5].into_iter().for_each(|node| cluster.kill(node));
    fail_two_mounts(&mut cluster, 5, |it| {
        must(it, &format!("backup {}", it.data_path(1).with_file_name("backup").display()));
    });
    assert_locks(&cluster, "42");
}

#[test]
fn folders_that_return_during_a_loss_keep_registers_below_the_floor() {
    let short = "timing: {tombstone_grace_ms: 2000, max_clock_drift_ms: 500, ";
    let settings = QUICK.replace("timing: {", short);
    let replication = "replication: {n: 2, linearizable: ['lock:']}";
    let mut cluster = Cluster::start(4, &format!("{replication}\n  {settings}"));
    (1..=4).for_each(|node| drop(cluster.agreed_id(node)));
    put_locks(&cluster, "42");
    for key in (0..30).map(|it| format!("lock:released{it}")) {
        status(&cluster, 1, "PUT", &key, "x");
        status(&cluster, 1, "DELETE", &key, "");
    }
    let has_floor = |node| metric(&cluster, node, "quorate_tombstones_collected_total") > 0;
    common::until("every node has removed a register", || (1..=4).all(has_floor));
    (1..=4).for_each(|node| cluster.kill(node));
    fail_two_mounts(&mut cluster, 4, |_| {});
    assert_locks(&cluster, "42");
}
