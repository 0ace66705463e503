//! The cluster id, the shared settings and the active features.

use super::addresses::assert_refuses;
use super::*;
use serde_json::{Value, json};

fn ask(cluster: &Cluster, command: &str) -> Output {
    quorate(&["cluster", command, "--json", "--cluster", &cluster.grpc(1).to_string()])
}

fn json_of(cluster: &Cluster, command: &str) -> Value {
    serde_json::from_slice(&ask(cluster, command).stdout).unwrap()
}

#[test]
fn activation_waits_for_all_members_and_the_earlier_id_still_names_the_cluster() {
    let mut cluster = three_and_one();
    (1..=2).for_each(|node| cluster.spawn(node));
    (1..=2).for_each(|node| cluster.wait_for(node, "/health/live", 200));
    let refused = ask(&cluster, "settings");
    assert_eq!(refused.status.code(), Some(1));
    assert!(format!("{refused:?}").contains("start or remove n3"), "{refused:?}");
    let before = json_of(&cluster, "status");
    assert_eq!(before["inactive_features"]["cluster_state"], json!([3]));
    assert_eq!(before["members"][1]["version"], env!("CARGO_PKG_VERSION"));

    cluster.spawn(3);
    let (id, earlier) = (cluster.agreed_id(1), before["cluster_id"].as_str().unwrap());
    assert_ne!(id, earlier);
    let settings = json_of(&cluster, "settings");
    assert_eq!((&settings["cluster_id"], &settings["replicas"]), (&json!(id), &json!(3)));

    change_file(&cluster, 4, |file| format!("cluster_id: {earlier}\n{file}"));
    cluster.spawn(4);
    cluster.wait_ready(4);
    assert_eq!(cluster.agreed_id(4), id);
}

#[test]
fn a_cluster_refuses_the_data_of_its_predecessor_at_the_same_addresses() {
    let mut cluster = Cluster::start(3, QUICK);
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/foreign?w=all", &[], b"v").status, 200);
    let first = kill_with_id(&mut cluster, 3);
    let folders = [1, 2, 3].map(|node| cluster.data_path(node));
    folders.iter().for_each(|it| fs::rename(it, it.with_extension("old")).unwrap());
    cluster.start_all();
    let second = kill_with_id(&mut cluster, 3);
    assert_ne!(first, second);

    let (own, old) = (&folders[1], folders[1].with_extension("old"));
    fs::remove_dir_all(own.join("engine")).unwrap();
    fs::rename(old.join("engine"), own.join("engine")).unwrap();
    assert_refuses(&mut cluster, 2, &format!("data of cluster {first}, not of {second}"));

    fs::rename(own.join("engine"), old.join("engine")).unwrap();
    fs::remove_dir_all(own).and_then(|()| fs::rename(old, own)).unwrap();
    (1..=3).for_each(|node| cluster.spawn(node));
    cluster.wait_ready(1);
    common::until("status names the wrong cluster", || {
        json_of(&cluster, "status")["members"][1]["problem"].to_string().contains(&first)
    });
    assert_eq!(json_of(&cluster, "status")["cluster_id"], second);
    common::until("n2 serves nothing", || {
        let read = cluster.request(2, "GET", "/v1/kv/foreign?r=1", &[], b"");
        assert_eq!(read.status, 503);
        read.text().contains("cannot link to most members")
    });

    cluster.kill(2);
    fs::remove_dir_all(own).unwrap();
    cluster.restart(2);
    assert_eq!(cluster.agreed_id(2), second);
    cluster.wait_for(2, "/v1/kv/foreign?r=all", 404);
}

#[test]
fn data_without_an_id_needs_moved_from_at_other_addresses() {
    let (mut old, mut new) = (Cluster::prepare(3, QUICK), Cluster::prepare(3, QUICK));
    old.spawn(1);
    old.wait_for(1, "/health/live", 200);
    old.kill(1);
    fs::rename(old.data_path(1), new.data_path(1)).unwrap();
    assert_refuses(&mut new, 1, &format!("the data of a cluster at {}", old.grpc(1)));
    change_file(&new, 1, |file| format!("moved_from: \"{}\"\n{file}", old.grpc(3)));
    new.start_all();
    assert_eq!(new.agreed_id(1), new.agreed_id(3));
}

#[test]
fn refusal_reasons_are_exported_before_any_refusal() {
    let cluster = Cluster::start(1, "replication: {n: 1}");
    for reason in ["other_epoch", "clock_ahead"] {
        let name = format!("quorate_replica_refusals_total{{reason=\"{reason}\"}}");
        assert_eq!(metric(&cluster, 1, &name), 0);
    }
}
