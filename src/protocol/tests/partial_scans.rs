//! Scans of replicas that are down or damaged.

use super::scans::{fill, page, start};
use super::*;
use quorate_api::scan::{Detail, GapKind, Page, Scan};
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// All pages as one.
fn scan(cluster: &mut Cluster, limit: u32, partial: bool) -> Result<Page, Failure> {
    let (mut scan, mut all) = (Scan::new("", limit, Detail::Records), Page::default());
    scan.partial = partial;
    loop {
        let page = page(cluster, &scan)?;
        all.entries.extend(page.entries);
        all.gaps.extend(page.gaps);
        let Some(cursor) = page.cursor else { return Ok(all) };
        scan.cursor = cursor;
    }
}

#[test]
fn a_scan_returns_every_key_with_an_intact_copy_and_reports_those_without_a_quorum() {
    let (mut whole, mut kinds) = (0, Vec::new());
    for seed in 0..60 {
        let draw = |what: &str, below: u64| xxh3_64_with_seed(what.as_bytes(), seed) % below;
        let (members, n) = [(2, 2), (3, 1), (3, 2), (3, 3), (3, 3), (5, 3)][seed as usize % 6];
        let mut cluster = start(settings(members, n));
        let keys = fill(&mut cluster, 30, "v");
        cluster.settle();
        let down = 2..2 + draw("down", members.min(4));
        down.clone().for_each(|id| cluster.crash(NodeId(id)));
        cluster.run(2_000 * MS);
        let places = Vec::from_iter(keys.iter().map(|it| cluster.node(1).routing.storage_key(it)));
        for (id, disk) in &mut cluster.disks {
            if let Some(record) = disk.get_mut(&places[draw(&id.to_string(), 30) as usize]) {
                *record = UNREADABLE;
            }
        }
        let copies = |place: &Bytes| {
            let live = cluster.disks.iter().filter(|(id, _)| !down.contains(&id.0));
            live.filter(|(_, disk)| disk.get(place).is_some_and(|it| *it != UNREADABLE)).count()
        };
        let copies = Vec::from_iter(places.iter().map(copies));
        let limit = [1, 7, 100][draw("limit", 3) as usize];
        let (strict, found) = (scan(&mut cluster, limit, false), scan(&mut cluster, limit, true));
        let found = found.unwrap();
        let readable = keys.iter().zip(&copies).filter(|it| *it.1 > 0).map(|it| it.0);
        assert!(found.entries.iter().map(|it| &it.key).eq(readable), "{seed}: {found:?}");
        for (place, copies) in places.iter().zip(&copies) {
            let token = storage::token(place).0;
            let gaps = found.gaps.iter().filter(|it| it.first_token <= token);
            let kinds = Vec::from_iter(gaps.filter(|it| token <= it.last_token).map(|it| it.kind));
            let due = if *copies == 0 { GapKind::Missing } else { GapKind::Unconfirmed };
            assert!(*copies > n / 2 || kinds.contains(&due), "{seed}: {found:?}");
        }
        if members == n as u64 && copies.iter().all(|it| *it > n / 2) {
            assert_eq!(strict.as_ref(), Ok(&found), "{seed}");
            whole += 1;
        }
        assert_eq!(strict.is_ok(), found.gaps.is_empty(), "{seed}");
        kinds.extend(found.gaps.iter().map(|it| it.kind));
    }
    assert!(
        whole > 2 && kinds.contains(&GapKind::Missing) && kinds.contains(&GapKind::Unconfirmed)
    );
}

#[test]
fn a_partial_scan_passes_owners_that_are_up_but_never_answer() {
    let mut cluster = start(settings(3, 3));
    fill(&mut cluster, 10, "v");
    cluster.settle();
    cluster.lose(|_, _, it| matches!(it, Message::Listed { .. }));
    assert!(matches!(scan(&mut cluster, 100, false), Err(Failure::TimedOut { .. })));
    let found = scan(&mut cluster, 100, true).unwrap();
    let gaps = Vec::from_iter(found.gaps.iter().map(|it| (it.kind, it.first_token, it.last_token)));
    assert_eq!((found.entries.len(), gaps[0]), (10, (GapKind::Unconfirmed, 0, u64::MAX)));
}
