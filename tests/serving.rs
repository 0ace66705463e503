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
