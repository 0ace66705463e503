#![allow(clippy::unwrap_used)]

mod crash;

use super::*;
use crate::disk::Simulated;
use crate::disk::simulated::{Fault, Operation};
use std::io::ErrorKind;
use std::path::Path;

fn open(disk: &Simulated, sync: SyncPolicy) -> Result<BTree, EngineError> {
    let config = BtreeConfig { sync, cache_mib: 1, ..BtreeConfig::default() };
    BTree::open_on(&config, Folder::new(Arc::new(disk.clone()), Path::new("/db")))
}

fn put(key: &'static str, value: &'static str) -> Write {
    Write::Put { key: key.into(), value: value.into() }
}

#[test]
fn without_a_synchronisation_the_death_of_the_process_takes_what_was_committed() {
    let disk = Simulated::new(1);
    let engine = open(&disk, SyncPolicy::Never).unwrap();
    engine.commit(vec![put("a", "1")]).unwrap();
    engine.commit_with(vec![put("b", "2")], Some(SyncPolicy::Always)).unwrap();
    engine.commit(vec![put("c", "3")]).unwrap();
    assert_eq!(engine.get(b"c").unwrap().unwrap(), "3", "read at once");
    let disk = disk.kill();
    drop(engine);
    let engine = open(&disk, SyncPolicy::Never).unwrap();
    let found = engine.multi_get(&[b"a", b"b", b"c"]).unwrap();
    assert_eq!(found, [Some("1".into()), Some("2".into()), None], "durable ones, and before them");
    engine.commit(vec![put("c", "4")]).unwrap();
    engine.close().unwrap();
    let disk = disk.kill();
    assert_eq!(open(&disk, SyncPolicy::Never).unwrap().get(b"c").unwrap().unwrap(), "4");
}

#[test]
fn after_an_error_of_the_disk_nothing_more_is_written() {
    let disk = Simulated::new(1);
    let engine = open(&disk, SyncPolicy::Always).unwrap();
    engine.commit(vec![put("a", "1")]).unwrap();
    let error = ErrorKind::StorageFull;
    let (on, path_part) = (Operation::Sync, FILE.to_string());
    disk.plan(Fault { on, path_part, skip: 0, error, lasting: false });
    let error = engine.commit(vec![put("a", "2")]).unwrap_err().to_string();
    assert!(error.contains("/db/btree.redb: "), "{error}");
    let error = engine.commit(vec![put("a", "3")]).unwrap_err().to_string();
    assert!(error.contains("read-only since an earlier error: /db/btree.redb: "), "{error}");
    assert!(engine.stats().is_read_only && engine.close().is_err());
    let engine = open(&disk.kill(), SyncPolicy::Always).unwrap();
    let found = engine.get(b"a").unwrap().unwrap();
    assert!(found == "1" || found == "2", "{found:?}");
}

#[test]
fn a_file_of_another_format_is_refused() {
    let disk = Simulated::new(1);
    crate::disk::Disk::create_dir(&disk, Path::new("/db")).unwrap();
    disk.write_raw(Path::new("/db/btree.redb"), &[7; 10_000]);
    let error = open(&disk, SyncPolicy::Always).map(|_| ()).unwrap_err().to_string();
    assert!(error.contains("/db/btree.redb: "), "{error}");
}

/// A power cut while the file grows may leave it with any length.
#[test]
fn a_part_of_a_page_at_the_end_does_not_count() {
    let disk = Simulated::new(1);
    let engine = open(&disk, SyncPolicy::Always).unwrap();
    engine.commit(vec![put("a", "1")]).unwrap();
    let disk = disk.kill();
    drop(engine);
    let path = Path::new("/db/btree.redb");
    let mut bytes = disk.read_raw(path).unwrap();
    bytes.resize(bytes.len() + 100, 0);
    disk.write_raw(path, &bytes);
    let engine = open(&disk, SyncPolicy::Always).unwrap();
    assert_eq!(engine.get(b"a").unwrap().unwrap(), "1");
    engine.commit(vec![put("a", "2")]).unwrap();
    let disk = disk.kill();
    drop(engine);
    assert_eq!(open(&disk, SyncPolicy::Always).unwrap().get(b"a").unwrap().unwrap(), "2");
}

#[test]
fn a_damaged_page_is_an_error_of_reads_and_commits() {
    let disk = Simulated::new(1);
    let engine = open(&disk, SyncPolicy::Always).unwrap();
    let record = |it: u8| Write::Put { key: vec![it].into(), value: vec![it; 1_000].into() };
    engine.commit((1..100).map(record).collect()).unwrap();
    engine.close().unwrap();
    let engine = open(&disk, SyncPolicy::Always).unwrap();
    // Builds with debug assertions read all pages when they open the file. So empty the cache.
    let filler = |it: u8| Write::Put { key: vec![200, it].into(), value: vec![0; 60_000].into() };
    engine.commit((0..200).map(filler).collect()).unwrap();
    engine.scan(Bound::Included(&[200]), Bound::Unbounded, 200).unwrap();
    let path = Path::new("/db/btree.redb");
    for (page, number) in disk.read_raw(path).unwrap().chunks(4_096).zip(0..) {
        // The first byte says which kind of page it is.
        if page.windows(900).any(|it| it == [50; 900]) {
            disk.flip(path, number * 4_096, 2);
        }
    }
    let error = engine.get(&[50]).unwrap_err().to_string();
    assert!(error.contains("/db/btree.redb: corrupt"), "{error}");
    assert!(engine.scan(Bound::Unbounded, Bound::Unbounded, 100).is_err());
    assert!(engine.get(&[1]).unwrap().is_some());
    assert!(engine.commit(vec![record(50)]).is_err() && engine.stats().is_read_only);
}
