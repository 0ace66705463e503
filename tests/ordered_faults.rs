//! Faults that a node is ordered to have: each is seen to act, and to end by itself when its
//! orders are not renewed, as after `kill -9` of whoever gave them.

use crate::common::http::Response;
use crate::common::{Cluster, output, until};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// Longer than any test takes.
const FOR_GOOD_MS: u32 = 600_000;

fn start(nodes: usize, cluster: &str) -> Cluster {
    let mut started = Cluster::prepare(nodes, cluster);
    started.arguments.push("--allow-faults");
    started.start_all();
    started
}

fn order(cluster: &Cluster, node: usize, lease_ms: u32, conditions: Value) {
    let order = json!({"lease_ms": lease_ms, "conditions": conditions}).to_string();
    let answer = cluster.request(node, "PUT", "/v1/faults", &[], order.as_bytes());
    assert_eq!(answer.status, 204, "{}", answer.text());
}

fn link(to: u64, messages: Option<&str>, changed: Value) -> Value {
    let mut link = json!({"delay": "constant(0ms)"});
    link.as_object_mut().unwrap().extend(changed.as_object().unwrap().clone());
    json!({"to": to, "messages": messages, "link": link})
}

fn put(cluster: &Cluster, node: usize, key: &str) -> Response {
    cluster.request(node, "PUT", &format!("/v1/kv/{key}?w=all"), &[], b"value")
}

fn get(cluster: &Cluster, node: usize, key: &str) -> u16 {
    cluster.request(node, "GET", &format!("/v1/kv/{key}"), &[], b"").status
}

#[test]
fn a_node_takes_no_faults_unless_it_is_allowed() {
    let cluster = Cluster::start(1, "replication: {n: 1, r: 1, w: 1}\n  engine: memory");
    let body = json!({"lease_ms": 1, "conditions": {}}).to_string();
    let refused = cluster.request(1, "PUT", "/v1/faults", &[], body.as_bytes());
    assert_eq!(refused.status, 403);
    assert!(refused.text().contains("`--allow-faults`"), "{}", refused.text());
}

#[test]
fn a_slow_link_delays_the_messages_that_it_names() {
    let cluster = start(2, "replication: {n: 2}\n  engine: memory");
    let late = Duration::from_millis(300);
    let slow = |kind| link(2, Some(kind), json!({"delay": "constant(300ms)"}));
    order(&cluster, 1, FOR_GOOD_MS, json!({"links": [slow("write"), slow("read")]}));
    let begun = Instant::now();
    assert_eq!(put(&cluster, 1, "a").status, 200);
    assert!(begun.elapsed() >= late, "the write took {:?}", begun.elapsed());
    let begun = Instant::now();
    let read = cluster.request(1, "GET", "/v1/kv/a?r=2", &[], b"");
    assert!(read.status == 200 && begun.elapsed() >= late, "the read took {:?}", begun.elapsed());
}

#[test]
fn a_cut_link_is_whole_again_when_nobody_renews_the_order() {
    let cluster = start(3, "engine: memory");
    let cut = |to| link(to, None, json!({"loss": 1.0}));
    let conditions = json!({"links": [cut(2), cut(3)]});
    order(&cluster, 1, FOR_GOOD_MS, conditions.clone());
    let refused = put(&cluster, 1, "a");
    assert!(refused.status >= 500, "{}", refused.text());
    order(&cluster, 1, 1, conditions);
    until("the link is whole again", || put(&cluster, 1, "a").status == 200);
    (1..=3).for_each(|node| cluster.wait_complete(node));
}

#[test]
fn a_lying_disk_loses_what_it_acknowledged_and_an_honest_one_nothing() {
    let mut cluster = start(1, "replication: {n: 1, r: 1, w: 1}\n  engine: {lsm: {sync: always}}");
    assert_eq!(put(&cluster, 1, "before").status, 200);
    order(&cluster, 1, FOR_GOOD_MS, json!({"disk": {"ignores_syncs": true}}));
    assert_eq!(put(&cluster, 1, "meanwhile").status, 200);
    assert_eq!(get(&cluster, 1, "meanwhile"), 200);
    cluster.restart(1);
    assert_eq!((get(&cluster, 1, "before"), get(&cluster, 1, "meanwhile")), (200, 404));

    order(&cluster, 1, 1, json!({"disk": {"ignores_syncs": true}}));
    until("the disk is honest again", || cluster.log(1).contains("injected faults ended"));
    assert_eq!(put(&cluster, 1, "after").status, 200);
    cluster.restart(1);
    assert_eq!((get(&cluster, 1, "before"), get(&cluster, 1, "after")), (200, 200));
}

#[test]
fn a_volatile_disk_loses_only_what_was_not_synchronised() {
    for (sync, found) in [("always", 200), ("never", 404)] {
        let settings = format!("replication: {{n: 1}}\n  engine: {{lsm: {{sync: {sync}}}}}");
        let mut cluster = Cluster::prepare(1, &settings);
        cluster.arguments.push("--allow-faults-and-power-cuts");
        cluster.start_all();
        assert_eq!(put(&cluster, 1, "k").status, 200);
        // Another fault writes nothing out.
        order(&cluster, 1, FOR_GOOD_MS, json!({"disk": {"slow": "constant(1ms)"}}));
        cluster.restart(1);
        assert_eq!(get(&cluster, 1, "k"), found);
    }
}

#[test]
fn a_full_disk_refuses_writes_and_a_slow_one_delays_them() {
    let mut cluster = start(1, "replication: {n: 1, r: 1, w: 1}\n  engine: {lsm: {sync: always}}");
    order(&cluster, 1, FOR_GOOD_MS, json!({"disk": {"slow": "constant(200ms)"}}));
    let begun = Instant::now();
    assert_eq!(put(&cluster, 1, "a").status, 200);
    assert!(begun.elapsed() >= Duration::from_millis(200), "{:?}", begun.elapsed());
    order(&cluster, 1, FOR_GOOD_MS, json!({"disk": {"full": true}}));
    let refused = put(&cluster, 1, "b");
    assert!(refused.status >= 500, "{}", refused.text());
    cluster.restart(1);
    assert_eq!(put(&cluster, 1, "b").status, 200);
}

#[test]
fn peers_ignore_a_node_whose_clock_is_far_ahead_until_it_is_right_again() {
    let cluster = start(2, "replication: {n: 1, r: 1, w: 1}\n  engine: memory");
    let dropped = || {
        let page = cluster.request(2, "GET", "/metrics", &[], b"").text();
        let line = page.lines().find(|line| line.starts_with("quorate_clock_drift_dropped_total"));
        line.and_then(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).unwrap()
    };
    assert_eq!(dropped(), 0.0);
    let conditions = json!({"clock": {"ahead_ms": 3_600_000}});
    order(&cluster, 1, FOR_GOOD_MS, conditions.clone());
    until("batches of the fast clock are dropped", || dropped() > 0.0);
    order(&cluster, 1, 1, conditions);
    until("the clock is right again", || cluster.log(1).contains("injected faults ended"));
    cluster.wait_complete(2);
}

#[test]
fn a_node_whose_disk_hangs_is_not_ready_until_it_answers() {
    let cluster = start(1, "replication: {n: 1, r: 1, w: 1}");
    let says = |words| cluster.request(1, "GET", "/health/ready", &[], b"").text().contains(words);
    let conditions = json!({"disk": {"slow": "constant(8s)"}});
    order(&cluster, 1, FOR_GOOD_MS, conditions.clone());
    assert_eq!(put(&cluster, 1, "a").status, 504);
    until("the node names its disk", || says("for its disk"));
    order(&cluster, 1, 1, conditions);
    until("the node is ready again", || put(&cluster, 1, "b").status == 200 && says("ready"));
}

#[test]
fn a_disk_that_hangs_is_noticed_in_reads_and_in_the_background() {
    let engines = ["hash", "{lsm: {sync: interval}}", "{hash: {sync: interval}}"];
    let nodes = engines.map(|engine| {
        let cluster = start(1, &format!("replication: {{n: 1, r: 1, w: 1}}\n  engine: {engine}"));
        assert_eq!(put(&cluster, 1, "a").status, 200);
        order(&cluster, 1, FOR_GOOD_MS, json!({"disk": {"slow": "constant(60s)"}}));
        cluster
    });
    assert_ne!(get(&nodes[0], 1, "a"), 200);
    for cluster in &nodes[1..] {
        let mut keys = (0..).map(|number| format!("k{number}"));
        until("writes wait for the disk", || put(cluster, 1, &keys.next().unwrap()).status != 200);
    }
    for cluster in &nodes {
        let ready = || cluster.request(1, "GET", "/health/ready", &[], b"");
        until("the node names its disk", || ready().text().contains("for its disk"));
        for path in ["/metrics", "/v1/status", "/health/live"] {
            assert_eq!(cluster.request(1, "GET", path, &[], b"").status, 200, "{path}");
        }
    }
}

#[test]
fn hints_wait_sees_the_write_that_a_quiet_node_has_just_taken() {
    let cluster = start(3, "engine: memory");
    assert_eq!(put(&cluster, 1, "before").status, 200);
    order(&cluster, 1, 500, json!({"links": [link(3, Some("write"), json!({"loss": 1.0}))]}));
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/a", &[], b"value").status, 200);
    let mut wait = std::process::Command::new(env!("CARGO_BIN_EXE_quorate"));
    wait.args(["hints", "wait", "--cluster", &cluster.grpc(1).to_string()]);
    assert!(output(&mut wait).status.success());
    assert_eq!(cluster.request(3, "GET", "/v1/kv/a?r=one", &[], b"").status, 200);
}
