//! Files that are removed under a running node.

use super::*;
use crate::common::until;

#[test]
fn a_node_whose_log_is_removed_acknowledges_nothing_more_and_keeps_what_it_had() {
    let mut cluster = Cluster::start(1, &settings(1));
    cluster.agreed_id(1);
    let keys = load(&cluster, "user:", 50, 10);
    files_with(&cluster, "wal").iter().for_each(|it| fs::remove_file(it).unwrap());
    assert_ne!(cluster.request(1, "PUT", "/v1/kv/later", &[], b"v").status, 200);
    cluster.wait_for(1, "/health/ready", 503);
    assert!(ok(&cluster, "status").contains(".wal: it was removed or replaced"));
    until("writes are said to fail", || {
        let said = "Writes at level `quorum` fail, but reads work: n1 cannot write";
        ok(&cluster, "status").starts_with(said)
    });
    ok(&cluster, "backup rescue");
    assert_eq!(parse(&ok(&cluster, "export --from rescue")), keys);
    stop(&mut cluster, 1);
    assert!(
        expect(&cluster, 2, "serve --config n1.yaml").contains("the write-ahead log is missing")
    );
    ok(&cluster, "engine salvage n1");
    cluster.start_all();
    assert_eq!(parse(&ok(&cluster, "export")), keys);
}

#[test]
fn an_identity_and_a_manifest_that_are_removed_are_written_again() {
    let (mut cluster, keys) = with_an_earlier_drop(1);
    let [first, second] = ["json", "backup"].map(|it| files_with(&cluster, it).remove(0));
    fs::remove_file(&second).and_then(|()| fs::remove_file(&first)).unwrap();
    until("the identity is back", || first.exists() && second.exists());
    fs::remove_file(&files_with(&cluster, "manifest")[0]).unwrap();
    cluster.wait_for(1, "/health/ready", 503);
    stop(&mut cluster, 1);
    cluster.start_all();
    assert!(parse(&ok(&cluster, "export")) == keys);
}

#[test]
fn status_advises_a_salvage_for_the_only_copy() {
    let (mut cluster, _) = with_an_earlier_drop(1);
    stop(&mut cluster, 1);
    let table = files_with(&cluster, "table").remove(0);
    flip(&table, table.metadata().unwrap().len() as usize / 2);
    cluster.start_all();
    expect(&cluster, 1, "export --retry-s 0");
    let status = ok(&cluster, "status");
    assert!(status.contains("keep the data folder, and run `quorate engine salvage`"), "{status}");
}
