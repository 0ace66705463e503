//! A summary is that of its disk, whatever happens while it is read or saved.
#![allow(clippy::unwrap_used)]

mod journal;

use super::*;
use crate::jobs::Jobs;
use crate::records::hash;
use crate::{Effect, Settings};
use quorate_strategies::Token;
use std::collections::BTreeMap;
use std::ops::Bound::Excluded;
use twox_hash::XxHash3_64;
use xxhash_rust::xxh3::xxh3_64;

type Disk = BTreeMap<Bytes, u64>;

/// One of two owners of everything, with pages of three records.
fn setup() -> Settings {
    let mut settings = crate::tests::settings(2, 2);
    settings.partitioning = serde_json::from_str(r#"{"vnodes": {"per_node": 1}}"#).unwrap();
    settings.repair = serde_json::from_str(r#"{"merkle": {"depth": 2}}"#).unwrap();
    settings.limits.background_kib_per_s = Some(37);
    settings
}

fn summary() -> RecordSummary {
    RecordSummary::new(&setup(), &Routing::new(&setup()))
}

fn key(number: u64) -> Bytes {
    storage::record_key(Token(number << 59), b"key")
}

fn disk() -> Disk {
    (1..=20).map(|it| (key(it), it)).collect()
}

/// Begins a scan, and returns what it finds.
fn scan(summary: &mut RecordSummary, disk: &Disk, unsaved: &Disk) -> Option<Vec<(Bytes, Bytes)>> {
    let effect = summary.read_next(0, &Jobs::new(&setup()), unsaved.clone().into_iter())?;
    let Effect::Scan { after, until, limit, .. } = effect else { panic!("{effect:?}") };
    let page = disk.range((Excluded(after), Excluded(until))).take(limit);
    Some(page.map(|(key, hash)| (key.clone(), hash.to_be_bytes().to_vec().into())).collect())
}

fn add(summary: &mut RecordSummary, page: Vec<(Bytes, Bytes)>) {
    summary.add(0, Some(page), |_, record| u64::from_be_bytes(record[..].try_into().unwrap()));
}

/// Returns the number of records that it has read.
fn read_all(summary: &mut RecordSummary, disk: &Disk) -> usize {
    let mut read = 0;
    while let Some(page) = scan(summary, disk, &Disk::new()) {
        read += page.len();
        add(summary, page);
    }
    assert!(summary.has_read_all() && summary.matches(disk.iter().map(|it| (it.0, *it.1))));
    read
}

#[test]
fn writes_while_the_records_are_read_count_once() {
    let (mut disk, mut summary, mut next) = (disk(), summary(), 1);
    let mut write = |summary: &mut RecordSummary, disk: &mut Disk| {
        next = next * 7 % 31;
        let before = disk.insert(key(next), 100 + next).unwrap_or(0);
        summary.change(&key(next), before, 100 + next);
    };
    write(&mut summary, &mut disk);
    // This one is being saved when reading begins, and the disk does not show it yet.
    let unsaved = Disk::from([(key(12), 77)]);
    while let Some(page) = scan(&mut summary, &disk, &unsaved) {
        write(&mut summary, &mut disk);
        add(&mut summary, page);
        write(&mut summary, &mut disk);
    }
    disk.extend(unsaved);
    assert_eq!(read_all(&mut summary, &disk), 0);
}

#[test]
fn only_the_range_of_a_damaged_record_is_read_again() {
    let (mut disk, mut summary) = (disk(), summary());
    assert_eq!(read_all(&mut summary, &disk), 20);
    summary.forget(&key(1));
    disk.insert(key(1), 99);
    summary.change(&key(1), 0, 99);
    assert!((1..20).contains(&read_all(&mut summary, &disk)));
}

#[test]
fn a_node_compares_only_when_it_has_read_everything_and_with_owners_of_its_ranges() {
    let (disk, mut summary) = (disk(), summary());
    assert_eq!(summary.compare(NodeId(2), None), None);
    assert!(scan(&mut summary, &disk, &Disk::new()).is_some());
    assert!(scan(&mut summary, &disk, &Disk::new()).is_none(), "one at a time");
    summary.add(0, None, |_, _| 0);
    assert!(scan(&mut summary, &disk, &Disk::new()).is_none(), "an error is followed by a pause");
    summary.order_scrub();
    read_all(&mut summary, &disk);
    assert!(summary.compare(NodeId(2), None).is_some());
    assert_eq!(summary.compare(NodeId(3), None), None);
}

#[test]
fn a_scrub_corrects_a_summary_that_has_drifted() {
    let (disk, mut summary) = (disk(), summary());
    read_all(&mut summary, &disk);
    summary.change(&key(5), 0, 1);
    summary.order_scrub();
    assert_eq!(read_all(&mut summary, &disk), 20);
}

/// Peers of other releases, and saved summaries, have the hashes of the other library.
#[test]
fn both_libraries_give_the_same_hashes_at_every_length() {
    let bytes = Vec::from_iter((0..5_000_u64).map(|it| xxh3_64(&it.to_le_bytes()) as u8));
    for record in (0..bytes.len()).map(|length| &bytes[..length]) {
        let seeded = xxhash_rust::xxh3::xxh3_64_with_seed(record, xxh3_64(b"key"));
        assert_eq!((hash(b"key", record), XxHash3_64::oneshot(record)), (seeded, xxh3_64(record)));
    }
}
