//! Snapshots and backups that are older than what the cluster remembers, and wrong clocks.

use super::*;
use crate::common::until;

fn start(nodes: usize) -> Cluster {
    let short = "timing: {tombstone_grace_ms: 2000, max_clock_drift_ms: 500, ";
    let cluster = Cluster::start(nodes, &settings(nodes).replace("timing: {", short));
    (1..=nodes).for_each(|node| drop(cluster.agreed_id(node)));
    cluster
}

/// Deletes a key, and waits until these nodes have no trace of it.
fn forget(cluster: &Cluster, nodes: usize, key: &str) {
    ok(cluster, &format!("delete {key} --level all"));
    let has_collected = |node| {
        let page = cluster.request(node, "GET", "/metrics", &[], b"").text();
        page.lines().any(|it| it == "quorate_tombstones_collected_total 1")
    };
    until("the tombstone is removed", || (1..=nodes).all(has_collected));
}

#[test]
fn an_old_snapshot_or_copy_of_one_node_revives_no_key() {
    let mut cluster = start(3);
    let mut keys = load(&cluster, "user:", 5, 5);
    stop(&mut cluster, 2);
    ok(&cluster, "engine snapshot n2 snapshot");
    let (folder, copy) = (cluster.data_path(2), beside(&cluster, "copy"));
    let copied = std::process::Command::new("cp").arg("-a").args([&folder, &copy]).status();
    assert!(copied.unwrap().success());
    cluster.spawn(2);
    ok(&cluster, "cluster wait");
    forget(&cluster, 3, "user:1");
    keys.remove("user:1");
    for is_copy in [true, false] {
        cluster.kill(2);
        fs::remove_dir_all(&folder).unwrap();
        match is_copy {
            true => fs::rename(&copy, &folder).unwrap(),
            false => drop(ok(&cluster, "engine restore snapshot n2")),
        }
        cluster.spawn(2);
        ok(&cluster, "cluster wait");
        ok(&cluster, "cluster repair");
        assert_eq!(parse(&ok(&cluster, "export --level all")), keys, "copy: {is_copy}");
    }
}

#[test]
fn an_old_backup_undoes_a_forgotten_delete_only_on_request() {
    let cluster = start(1);
    let keys = load(&cluster, "user:", 2, 5);
    ok(&cluster, "backup monday");
    forget(&cluster, 1, "user:1");
    let said = expect(&cluster, 1, "restore monday");
    for part in ["undecided\tuser:1\n", "restored 0 keys; 1 unchanged, 1 undecided", "`--undelete`"]
    {
        assert!(said.contains(part), "{said}");
    }
    assert_eq!(Vec::from_iter(parse(&ok(&cluster, "export")).into_keys()), ["user:0"]);
    assert_eq!(ok(&cluster, "restore monday --undelete"), "restored 1 keys; 1 unchanged\n");
    assert_eq!(parse(&ok(&cluster, "export")), keys);
}

#[test]
fn a_fresh_backup_brings_a_dropped_keyspace_back_only_on_request() {
    let cluster = Cluster::start(1, &settings(1));
    cluster.agreed_id(1);
    ok(&cluster, "keyspace create order --conflict lww");
    let keys = load(&cluster, "order:", 2, 5);
    ok(&cluster, "backup monday");
    ok(&cluster, "keyspace drop order --delete-data");
    assert!(expect(&cluster, 1, "restore monday").contains("2 undecided"));
    assert_eq!(ok(&cluster, "export"), "");
    ok(&cluster, "restore monday --undelete");
    assert_eq!(parse(&ok(&cluster, "export")), keys);
}

#[test]
fn a_recent_copy_is_found_out_by_peers_that_have_restarted() {
    let mut cluster = Cluster::start(3, &settings(3));
    (1..=3).for_each(|node| drop(cluster.agreed_id(node)));
    stop(&mut cluster, 2);
    let (folder, copy) = (cluster.data_path(2), beside(&cluster, "copy"));
    let copied = std::process::Command::new("cp").arg("-a").args([&folder, &copy]).status();
    assert!(copied.unwrap().success());
    cluster.restart(2);
    ok(&cluster, "cluster wait");
    ok(&cluster, "put color red --level all");
    [2, 1, 3].into_iter().for_each(|node| stop(&mut cluster, node));
    fs::remove_dir_all(&folder).and_then(|()| fs::rename(&copy, &folder)).unwrap();
    cluster.start_all();
    until("n2 finds out", || cluster.log(2).contains("as an old copy does"));
    ok(&cluster, "cluster wait");
    assert!(ok(&cluster, "get color --node n2 --level own").starts_with("red"));
}

#[test]
fn damage_to_the_last_write_before_a_crash_is_found() {
    let mut cluster = start(1);
    ok(&cluster, "put last the-acknowledged-value");
    let find = |bytes: &[u8], part: &[u8]| bytes.windows(part.len()).rposition(|it| it == part);
    let marked = || {
        files_with(&cluster, "wal").into_iter().find_map(|path| {
            let bytes = fs::read(&path).ok()?;
            let place = find(&bytes, b"the-acknowledged-value")?;
            find(&bytes[place..], b"nidle").map(|_| (path, place))
        })
    };
    let (path, place) = crate::common::until_some("a mark follows the write", marked);
    cluster.kill(1);
    flip(&path, place);
    assert!(expect(&cluster, 1, "engine verify n1").contains("1 damage found"));
}
