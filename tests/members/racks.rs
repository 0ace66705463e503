//! A cluster of processes that began without racks gets them.

use super::*;

fn must(cluster: &Cluster, command: &str) -> String {
    let said = cluster.cli(&format!("{command} --timeout-ms 240000"));
    assert_eq!(said.code, 0, "{command}: {said:?}");
    said.out + &said.error
}

fn share_without(cluster: &Cluster, nodes: &str) -> f64 {
    let said = cluster.cli(&format!("cluster can-stop {nodes} --json"));
    let verdict: serde_json::Value = serde_json::from_str(&said.out).unwrap();
    verdict["share_without_quorum"].as_f64().unwrap()
}

#[test]
fn members_get_racks_and_all_keys_then_outlive_one() {
    let mut cluster = three_and_one();
    change_file(&cluster, 4, |file| file.replace(", grpc", ", rack: a, grpc"));
    (1..=3).for_each(|node| cluster.spawn(node));
    must(&cluster, "cluster wait");
    write_all(&cluster, 1, "before");
    let warning = "n4 has a rack, unlike n1, n2, n3.";
    assert!(must(&cluster, "cluster plan --join n4 --rack a").contains(warning));
    cluster.spawn(4);
    must(&cluster, "cluster wait n4");
    assert!(must(&cluster, "status").contains(warning));
    assert!(cluster.log(4).contains("`quorate cluster set rack=n1:RACK,n2:RACK,n3:RACK`"));
    assert!(share_without(&cluster, "n1 n4") > 0.5);

    let refused = cluster.cli("cluster set rack=n1:a,n9:b");
    assert!(refused.code == 1 && refused.error.contains("n9 is not a member"), "{refused:?}");
    assert!(!must(&cluster, "cluster plan --set-rack n1:a,n2:b,n3:c").contains(" 0.0 % of the"));
    assert!(must(&cluster, "cluster set rack=n1:a,n2:b").contains("unlike n3."));
    for _ in 0..2 {
        assert_eq!(must(&cluster, "cluster set rack=n3:c"), "rack=n3:c: in effect\n");
    }
    assert!(!must(&cluster, "status").contains("has a rack"));
    assert_eq!(share_without(&cluster, "n1 n4"), 0.0);
    [1, 4].into_iter().for_each(|node| cluster.kill(node));
    assert_all(&cluster, 2, "before");
}

#[test]
fn a_file_may_keep_the_old_rack_or_name_the_new_one_even_after_a_disk_loss() {
    let mut cluster = Cluster::start(3, QUICK);
    write_all(&cluster, 1, "before");
    kill_with_id(&mut cluster, 3);
    change_file(&cluster, 2, |file| file.replace("{id: 2,", "{id: 2, rack: b,"));
    let refused = cluster.cli("serve --config n2.yaml");
    assert!(refused.error.contains("`quorate cluster set rack=ID:RACK,…`"), "{refused:?}");
    change_file(&cluster, 2, |file| file.replace(" rack: b,", ""));
    cluster.start_all();
    must(&cluster, "cluster set rack=n1:a,n2:b,n3:c");
    change_file(&cluster, 2, |file| file.replace("{id: 2,", "{id: 2, rack: b,"));
    for (node, loses_disk) in [(2, false), (3, false), (2, true), (3, true), (3, false)] {
        cluster.kill(node);
        if loses_disk {
            fs::remove_dir_all(cluster.data_path(node)).unwrap();
        }
        cluster.spawn(node);
        must(&cluster, "cluster wait");
        cluster.wait_complete(node);
    }
    must(&cluster, "cluster set rack=n2:d");
    change_file(&cluster, 2, |file| file.replace("{id: 1,", "{id: 1, rack: a,"));
    cluster.restart(2);
    let status = cluster.request(2, "GET", "/v1/status", &[], b"").json();
    assert_eq!([0, 1, 2].map(|it| &status["members"][it]["rack"]), ["a", "d", "c"]);
    cluster.kill(1);
    assert_all(&cluster, 2, "before");
}

#[test]
fn a_change_of_racks_is_waited_for_counts_both_placements_and_can_be_cancelled() {
    let cluster = Cluster::start(4, &format!("{QUICK}\n  limits: {{stream_kib_per_s: 1}}"));
    must(&cluster, "cluster wait");
    write_all(&cluster, 1, &"v".repeat(8_000));
    let before = share_without(&cluster, "n2 n3");
    must(&cluster, "cluster set rack=n1:a,n2:b,n3:c,n4:a --no-wait");
    let waited = cluster.cli("cluster wait --timeout-ms 500");
    assert!(waited.code == 1 && waited.error.contains("is resizing"), "{waited:?}");
    assert!(before < 0.9 && share_without(&cluster, "n2 n3") > 0.99, "{before}");
    must(&cluster, "cluster cancel");
    wait_for_members(&cluster, 1, &[1, 2, 3, 4]);
    let status = cluster.request(1, "GET", "/v1/status", &[], b"").json();
    assert_eq!(status["members"][1]["rack"], "");
    assert_all(&cluster, 2, &"v".repeat(8_000));
}
