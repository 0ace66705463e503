//! Key ranges, and what scans read.

use super::scans::{page, start};
use super::*;
use quorate_api::scan::{Detail, Scan};
use rand::{RngExt, SeedableRng};
use serde_json::json;
use std::collections::BTreeSet;

fn with(partitioning: serde_json::Value) -> Settings {
    Settings { partitioning: serde_json::from_value(partitioning).unwrap(), ..settings(5, 3) }
}

fn write(cluster: &mut Cluster, key: impl Into<Bytes>) {
    token(cluster.call(2, Request { key: key.into(), ..put("", "v") }));
}

fn keys(cluster: &mut Cluster, scan: Scan) -> Vec<Bytes> {
    let (mut next, mut keys) = (Some(scan), Vec::new());
    while let Some(scan) = next {
        let page = page(cluster, &scan).unwrap();
        keys.extend(page.entries.into_iter().map(|it| it.key));
        next = page.cursor.map(|cursor| scan.at(cursor));
    }
    keys
}

#[test]
fn random_scans_equal_those_of_a_sorted_set() {
    let ranges = json!({"ranges": {"splits": ["\\x00\\x00", "a", "aa", "ab\\xff", "b", "\\xff"]}});
    for partitioning in [ranges, json!("ranges"), json!({"hash_slots": {"slots": 16}})] {
        let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(1);
        let mut draw = |lengths: std::ops::Range<usize>| -> Bytes {
            let length = random.random_range(lengths);
            (0..length).map(|_| b"\0ab{}\xff"[random.random_range(0..6)]).collect()
        };
        let mut cluster = start(with(partitioning));
        let is_ordered = cluster.settings.partitioning.build().is_ordered();
        let written = BTreeSet::from_iter((0..400).map(|_| draw(1..6)));
        written.iter().for_each(|key| write(&mut cluster, key.clone()));
        for round in 0..300 {
            let (prefix, start, end) = (draw(0..4), draw(0..4), draw(0..4));
            let scan = Scan::new(prefix.clone(), [1, 7, 1_000][round % 3], Detail::Keys);
            let scan = scan.between(start.clone(), end.clone());
            if !end.is_empty() && start > end {
                assert!(matches!(page(&mut cluster, &scan), Err(Failure::Invalid(_))));
                continue;
            }
            let mut found = keys(&mut cluster, scan);
            if !is_ordered {
                found.sort();
            }
            let expected = written.range(start..).take_while(|key| end.is_empty() || **key < end);
            assert_eq!(
                found,
                Vec::from_iter(expected.filter(|it| it.starts_with(&prefix)).cloned())
            );
        }
    }
}

#[test]
fn a_scan_reads_little_more_than_it_returns() {
    let splits = Vec::from_iter((1..20).map(|it| format!("{{{:03}", it * 10)));
    for partitioning in [json!({"ranges": {"splits": splits}}), json!("hash_slots")] {
        let mut cluster = start(with(partitioning));
        (0..2_000).for_each(|it| write(&mut cluster, format!("{{{:03}}}{}", it / 10, it % 10)));
        cluster.run(10 * MS);
        let mut scans = vec![Scan::new("{077}", 100, Detail::Keys)];
        if cluster.settings.partitioning.build().is_ordered() {
            scans.push(Scan::new("", 100, Detail::Keys).between("{079}5", "{080}5"));
            scans.push(Scan::new("", 10, Detail::Keys).between("{079}5", ""));
        }
        for scan in scans {
            cluster.scanned = 0;
            assert_eq!(page(&mut cluster, &scan).unwrap().entries.len(), 10);
            assert!((20..=28).contains(&cluster.scanned), "{scan:?}: {}", cluster.scanned);
        }
    }
}

#[test]
fn a_node_that_gets_its_agreement_after_its_start_places_by_the_state_in_that() {
    let settings = with(json!("copysets"));
    let mut agreement =
        quorate_api::cluster::Agreement::new(1, 1, Default::default(), settings.shared());
    // One copyset, of the last three members.
    agreement.placement = serde_json::from_value(json!({"": "AwACAAMABAA="})).unwrap();
    let (boot, now) = (Boot { incarnation: 1, actor: 1 }, Now { mono_us: 0, wall_us: 0 });
    let mut node = node(settings, boot, now);
    assert_eq!(node.placement().ownership().len(), 5);
    node.negotiate(quorate_api::cluster::supported_features(), 1, Some(agreement));
    assert_eq!(Vec::from_iter(node.placement().ownership().into_keys()), [3, 4, 5].map(NodeId));
}

#[test]
fn one_comparison_finds_all_differences_among_keys_with_a_long_prefix() {
    let (handoff, repair) = (Choice::named("none").unwrap(), Choice::named("merkle").unwrap());
    let partitioning = Choice::named("ranges").unwrap();
    let mut cluster = start(Settings { handoff, repair, partitioning, ..settings(3, 3) });
    let key = |it: u32| format!("tenant/0042/orders/2027/{it:06}");
    let routing = Arc::clone(&cluster.node(1).routing);
    let place = |number| routing.storage_key(key(number).as_bytes());
    assert_eq!(storage::token(&place(0)), storage::token(&place(99_999)));
    let missed = |it: &u32| it % 1_000 == 7 || (20_000..29_000).contains(it);
    (0..40_000).filter(|it| !missed(it)).for_each(|it| write(&mut cluster, key(it)));
    cluster.run(100 * MS);
    cluster.lose(|_, to, message| to == NodeId(3) && matches!(message, Message::Merge { .. }));
    (0..40_000).filter(missed).for_each(|it| write(&mut cluster, key(it)));
    cluster.run(5_000 * MS);
    cluster.heal();
    assert!(!cluster.disks[&NodeId(3)].contains_key(&place(39_007)));
    cluster.step(NodeId(3), Input::CompareRecords);
    cluster.run(10_000 * MS);
    assert!((0..40_000).all(|it| cluster.disks[&NodeId(3)].contains_key(&place(it))));
}
