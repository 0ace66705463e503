//! Scans, and restored records.

use super::*;
use quorate_api::cluster::{Agreement, supported_features};
use quorate_api::scan::{Detail, Entry, PAGE_BYTES, Page, Scan};

pub fn start(settings: Settings) -> Cluster {
    let agreement = Agreement::new(1, 0, supported_features(), settings.shared());
    let mut cluster = Cluster::start(settings);
    cluster.logs = false;
    for process in cluster.processes.values_mut() {
        process.node.negotiate(supported_features(), 0, Some(agreement.clone()));
    }
    cluster
}

pub fn page(cluster: &mut Cluster, scan: &Scan) -> Result<Page, Failure> {
    Page::of_reply(cluster.call(1, request("", Operation::Scan(Box::new(scan.clone())))))
}

fn all(cluster: &mut Cluster, scan: Scan) -> Vec<Entry> {
    let (mut next, mut entries) = (Some(scan), Vec::new());
    while let Some(scan) = next {
        let page = page(cluster, &scan).unwrap();
        assert!(page.entries.len() <= scan.limit as usize);
        entries.extend(page.entries);
        next = page.cursor.map(|cursor| scan.at(cursor));
    }
    entries
}

fn keys(cluster: &mut Cluster, prefix: &'static str, limit: u32) -> Vec<Bytes> {
    all(cluster, Scan::new(prefix, limit, Detail::Keys)).into_iter().map(|it| it.key).collect()
}

/// Writes keys, and returns them in token order.
pub fn fill(cluster: &mut Cluster, count: usize, value: &'static str) -> Vec<Bytes> {
    let mut keys = Vec::from_iter((0..count).map(|it| Bytes::from(format!("k{it}"))));
    for key in keys.clone() {
        token(cluster.call(2, Request { key, ..put("", value) }));
    }
    keys.sort_by_key(|key| cluster.node(1).routing.storage_key(key));
    keys
}

#[test]
fn every_partitioner_and_page_size_yields_each_key_once_in_token_order() {
    use quorate_strategies::{Family, Partitioning};
    for entry in Partitioning::entries() {
        let partitioning = Choice::named(entry.name).unwrap();
        let mut cluster = start(Settings { partitioning, ..settings(5, 3) });
        let mut written = fill(&mut cluster, 120, "v");
        cluster.crash(NodeId(5));
        for limit in [1, 7, 1_000] {
            assert_eq!(keys(&mut cluster, "", limit), written, "{} {limit}", entry.name);
        }
        let from = Request { key: written[50].clone(), ..request("", Operation::scan(30)) };
        let found = Page::of_reply(cluster.call(3, from)).unwrap().entries;
        assert_eq!(Vec::from_iter(found.into_iter().map(|it| it.key)), written[50..80]);
        written.retain(|key| key.starts_with(b"k7"));
        assert_eq!(keys(&mut cluster, "k7", 2), written, "{}", entry.name);
    }
}

#[test]
fn a_scan_repairs_missed_writes_and_deletes_before_it_replies() {
    let handoff = Choice::named("none").unwrap();
    let mut cluster = start(Settings { handoff, ..settings(3, 3) });
    token(cluster.call(2, at(Level::All, put("gone", "v"))));
    cluster.lose(|_, to, it| to == NodeId(1) && matches!(it, Message::Merge { .. }));
    token(cluster.call(2, delete("gone")));
    let written = fill(&mut cluster, 50, "v");
    cluster.heal();
    assert_eq!(keys(&mut cluster, "", 100), written);
    assert!(cluster.stored(1, "gone").unwrap().is_deleted() && cluster.stored(1, "k9").is_some());
    assert_eq!(all(&mut cluster, Scan::new("", 100, Detail::Records)).len(), 51);
    cluster.settle();
}

#[test]
fn a_page_is_bounded_in_bytes_and_in_work() {
    let mut cluster = start(settings(2, 2));
    token(cluster.call(1, put("small", "v")));
    fill(&mut cluster, 10, "v".repeat(PAGE_BYTES / 4).leak());
    let first = page(&mut cluster, &Scan::new("k", 100, Detail::Values)).unwrap();
    assert_eq!((first.entries.len(), first.cursor.is_some()), (4, true));
    let record = cluster.stored(1, "small").unwrap();
    for number in 0..50_000 {
        let place = cluster.node(1).routing.storage_key(format!("other{number}").as_bytes());
        cluster.disks.get_mut(&NodeId(1)).unwrap().insert(place, record.bytes().clone());
    }
    let first = page(&mut cluster, &Scan::new("none", 100, Detail::Values)).unwrap();
    assert_eq!((first.entries.len(), first.cursor.is_some()), (0, true));
    assert_eq!(keys(&mut cluster, "k", 100).len(), 10);
}

#[test]
fn a_scan_fails_without_a_quorum_and_beside_an_older_release() {
    let mut cluster = start(settings(3, 3));
    cluster.isolate(1);
    let timed_out = Failure::TimedOut { acks: 1, needed: 2, maybe_done: false };
    assert_eq!(page(&mut cluster, &Scan::default()), Err(timed_out));
    let mut old = Cluster::three();
    assert!(matches!(page(&mut old, &Scan::default()), Err(Failure::Refused { .. })));
    assert!(!old.log.iter().any(|line| line.contains("List")));
}

#[test]
fn restored_keys_accept_old_contexts_and_a_second_restore_undoes_nothing() {
    for (conflict, key) in [("lww", "k"), ("vector_clock", "k"), ("lww", "lock")] {
        let cluster = |members| {
            let mut settings = settings(members, 3);
            settings.conflict = Choice::named(conflict).unwrap();
            settings.replication.linearizable = vec!["lock".to_string()];
            start(settings)
        };
        let (mut source, mut target) = (cluster(3), cluster(5));
        token(source.call(1, put(key, "a")));
        token(source.call(2, put(key, "b")));
        let before = answer(source.call(3, get(key)));
        let backup = all(&mut source, Scan::new("", 10, Detail::Records));
        let restore = request(key, Operation::Restore(backup[0].record.clone().unwrap()));
        token(target.call(4, restore.clone()));
        assert_eq!(answer(target.call(5, get(key))), before);
        token(target.call(4, Request { context: Some(before.context), ..put(key, "c") }));
        token(target.call(5, restore.clone()));
        assert_eq!(values(target.call(1, get(key))), ["c"]);
        token(target.call(4, delete(key)));
        token(target.call(5, restore));
        assert!(values(target.call(1, get(key))).is_empty());
    }
}
