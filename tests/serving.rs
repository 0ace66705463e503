//! Which nodes a load balancer uses while others are down, and which ones may be stopped.

use crate::common::{Cluster, until};
use rustix::process::Signal;

fn stop(cluster: &mut Cluster, node: usize) {
    cluster.signal(node, Signal::TERM);
    cluster.wait_exit(node);
}

#[test]
fn survivors_serve_the_keys_that_keep_their_quorum() {
    let mut cluster = Cluster::start(5, "engine: memory");
    let can_stop = |cluster: &Cluster, nodes| cluster.cli(&format!("cluster can-stop {nodes}"));
    until("n5 may stop", || can_stop(&cluster, "n5").code == 0);
    let both = can_stop(&cluster, "n4 n5 --json");
    assert_eq!((both.code, can_stop(&cluster, "n9").code), (1, 2));
    let both: serde_json::Value = serde_json::from_str(&both.out).unwrap();

    stop(&mut cluster, 5);
    let second = can_stop(&cluster, "n4");
    assert!(second.code == 1 && second.out.contains("n5 does not answer"), "{second:?}");
    until("a node that is down may stop", || can_stop(&cluster, "n5").code == 0);
    stop(&mut cluster, 4);
    for node in 1..=3 {
        cluster.wait_for(node, "/health/ready", 503);
        cluster.wait_for(node, "/health/serving", 200);
    }
    let status = |key| cluster.request(1, "GET", &format!("/v1/kv/k{key}"), &[], b"").status;
    let failed = (0..400).filter(|key| status(*key) == 503).count() as f64 / 400.0;
    let foretold = both["share_without_quorum"].as_f64().unwrap();
    assert!((failed - foretold).abs() < 0.1, "{failed} failed, {foretold} foretold");

    (2..=3).for_each(|node| stop(&mut cluster, node));
    cluster.wait_for(1, "/health/serving", 503);
}

#[test]
fn a_lone_node_serves_if_its_default_levels_need_no_other() {
    let mut cluster = Cluster::start(2, "{engine: memory, replication: {n: 2, r: one, w: one}}");
    stop(&mut cluster, 2);
    cluster.wait_for(1, "/health/ready", 503);
    cluster.wait_for(1, "/health/serving", 200);
}

#[test]
fn two_nodes_on_each_of_three_hosts_serve_all_keys_without_one_host() {
    let mut cluster = Cluster::prepare(6, "{io_threads: 1, limits: {memory_mib: 128}}");
    for node in 1..=6 {
        let mut file = std::fs::read_to_string(cluster.config_path(node)).unwrap();
        for id in 1..=6 {
            file =
                file.replace(&format!("{{id: {id},"), &format!("{{id: {id}, rack: h{},", id % 3));
        }
        std::fs::write(cluster.config_path(node), file).unwrap();
    }
    cluster.start_all();
    let ask = |cluster: &Cluster, method, key: u32, body: &str| {
        cluster.request(2, method, &format!("/v1/kv/k{key}"), &[], body.as_bytes())
    };
    (0..100).for_each(|key| assert!(ask(&cluster, "PUT", key, "before").status < 300));
    until("a host may stop", || cluster.cli("cluster can-stop n1 n4").code == 0);
    assert_eq!(cluster.cli("cluster can-stop n1 n2").code, 1);
    [1, 4].into_iter().for_each(|node| cluster.kill(node));
    for key in 0..100 {
        assert_eq!(ask(&cluster, "GET", key, "").text(), "before");
        assert!(ask(&cluster, "PUT", key, "after").status < 300);
    }
}
