//! What survives: crashes, torn tails, holes and full disks.

use super::*;
use std::fs;

#[test]
fn a_crash_loses_nothing() {
    let dir = folder();
    let lsm = open_eager(dir.path());
    for round in 0..3_000_u32 {
        lsm.commit(vec![put(format!("{:04}", round % 100), format!("value {round}"))]).unwrap();
        if round % 97 == 0 {
            let crashed = crash(&lsm);
            assert_eq!(everything(&open_eager(crashed.path())), everything(&lsm), "{round}");
        }
    }
}

/// Every byte at which the last record can be torn, with zeros or with garbage behind it.
#[test]
fn a_torn_tail_is_cut() {
    let dir = folder();
    let lsm = open_idle(dir.path()).unwrap();
    lsm.commit(vec![put("a", "first")]).unwrap();
    let path = files_of(dir.path(), "wal").pop().unwrap();
    let written = |bytes: &[u8]| bytes.iter().rposition(|byte| *byte != 0).unwrap() + 1;
    let start = written(&fs::read(&path).unwrap());
    lsm.commit(vec![put("a", "second"), put("b", "of the same batch")]).unwrap();
    let bytes = fs::read(&path).unwrap();
    let end = written(&bytes);
    assert!(end > start + 60);
    for cut in start..end {
        for garbage in [0, 0xa5] {
            let crashed = copy(dir.path());
            let mut torn = bytes.clone();
            torn[cut..end].fill(garbage);
            fs::write(crashed.path().join(path.file_name().unwrap()), torn).unwrap();
            for _ in 0..2 {
                let found = open_idle(crashed.path()).unwrap();
                assert_eq!(everything(&found), [("a".into(), "first".into())], "cut at {cut}");
            }
        }
    }
}

fn open_synced(dir: &Path) -> Result<Lsm, EngineError> {
    let options = Options { sync: SyncPolicy::Always, segment_bytes: 1 << 20, ..options() };
    open_with(options, dir, Box::new(Idle))
}

/// Ten records, the fifth of which has a flipped bit.
fn hole(open: fn(&Path) -> Result<Lsm, EngineError>) -> tempfile::TempDir {
    let dir = folder();
    let lsm = open(dir.path()).unwrap();
    for number in 0..10 {
        lsm.commit(vec![put(format!("key {number}"), "value")]).unwrap();
    }
    drop(lsm);
    // Behind it lies the segment that comes next.
    let path = &files_of(dir.path(), "wal")[0];
    let mut bytes = fs::read(path).unwrap();
    let at = bytes.windows(5).position(|window| window == b"key 4").unwrap();
    bytes[at] ^= 1;
    fs::write(path, bytes).unwrap();
    dir
}

#[test]
fn a_hole_before_durable_records_is_refused() {
    let dir = hole(open_synced);
    for _ in 0..2 {
        let error = open_synced(dir.path()).err().unwrap().to_string();
        assert!(error.contains("000000000001.wal: corrupt at byte"), "{error}");
        assert!(error.contains("expected the record of sequence number 5"), "{error}");
    }
}

/// These records were not acknowledged as durable: a power failure may leave such a hole.
#[test]
fn a_hole_before_records_that_were_never_durable_is_cut() {
    let dir = hole(open_idle);
    for _ in 0..2 {
        assert_eq!(everything(&open_idle(dir.path()).unwrap()).len(), 4);
    }
}

#[test]
fn lost_files_are_named() {
    let dir = folder();
    let lsm = open_idle(dir.path()).unwrap();
    lsm.commit(vec![put("a", "1")]).unwrap();
    lsm.flush().unwrap();
    drop(lsm);
    let lost = copy(dir.path());
    fs::remove_file(lost.path().join(files::CURRENT)).unwrap();
    let error = open_idle(lost.path()).err().unwrap().to_string();
    assert!(error.contains("CURRENT is missing"), "{error}");
    let lost = copy(dir.path());
    for path in files_of(lost.path(), "wal") {
        fs::remove_file(path).unwrap();
    }
    let error = open_idle(lost.path()).err().unwrap().to_string();
    assert!(error.contains("the write-ahead log is missing"), "{error}");
    let lost = copy(dir.path());
    fs::remove_file(lost.path().join(files::table(1))).unwrap();
    let error = open_idle(lost.path()).err().unwrap().to_string();
    assert!(error.contains("000000000001.table: missing, but the manifest names it"), "{error}");
}

#[test]
fn what_a_crash_left_is_deleted_and_foreign_files_stay() {
    let dir = folder();
    open_idle(dir.path()).unwrap().commit(vec![put("a", "1")]).unwrap();
    for name in ["000000000077.table", "000000000001.manifest", "spare-3.tmp", "notes.txt"] {
        fs::write(dir.path().join(name), "left").unwrap();
    }
    // The stray manifest is older than the one that CURRENT names.
    let lsm = open_idle(dir.path());
    assert!(lsm.is_err(), "CURRENT names manifest 1, which was overwritten");
    let dir = folder();
    drop(open_idle(dir.path()).unwrap());
    for name in ["000000000077.table", "000000000009.manifest", "old.tmp", "notes.txt"] {
        fs::write(dir.path().join(name), "left").unwrap();
    }
    let lsm = open_idle(dir.path()).unwrap();
    assert!(!dir.path().join(files::table(77)).exists());
    assert!(!dir.path().join("old.tmp").exists());
    assert!(dir.path().join("notes.txt").exists());
    assert_eq!(files_of(dir.path(), "manifest").len(), 1);
    lsm.commit(vec![put("a", "2")]).unwrap();
    lsm.flush().unwrap();
    assert!(dir.path().join(files::table(78)).exists(), "numbers go on behind the orphan's");
}

/// Files of merged tables are reused, also after a restart, and do not change an earlier snapshot.
#[test]
fn files_of_merged_tables_are_reused_and_snapshots_stay() {
    let dir = folder();
    let copy = dir.path().join("copy");
    let open_eager = |dir: &Path| {
        // Values of equal bytes would leave next to nothing.
        let compression = CompressionByLevel::Every(Compression::None);
        open_with(Options { compression, ..options() }, dir, Box::new(Eager { at: 3 })).unwrap()
    };
    let lsm = open_eager(dir.path());
    let write_all = |lsm: &Lsm, round: u32| {
        for key in 0..200 {
            lsm.commit(vec![put(format!("{key:04}"), [round as u8; 300])]).unwrap();
        }
        lsm.flush().unwrap();
        lsm.settle().unwrap();
    };
    (0..4).for_each(|round| write_all(&lsm, round));
    assert!(lsm.stats().spare_bytes > 0);
    lsm.close().unwrap();
    crate::inspect::Inspection::open(dir.path()).unwrap().copy_to(&copy).unwrap();
    let lsm = open_eager(dir.path());
    (4..12).for_each(|round| write_all(&lsm, round));
    assert!(lsm.stats().spare_bytes > 0);
    let check = |lsm: &Lsm, round: u32| {
        let found = everything(lsm);
        assert_eq!(found.len(), 200);
        assert!(found.iter().all(|(_, value)| *value == vec![round as u8; 300]), "{round}");
    };
    check(&lsm, 11);
    check(&open_idle(&copy).unwrap(), 3);
    lsm.close().unwrap();
    let spares = files_of(dir.path(), "retired").len();
    let lsm = open_eager(dir.path());
    assert_eq!(files_of(dir.path(), "retired").len(), spares);
    (12..16).for_each(|round| write_all(&lsm, round));
    check(&lsm, 15);
}

#[test]
fn flushed_segments_are_removed() {
    let dir = folder();
    let lsm = open_eager(dir.path());
    for number in 0..2_000_u32 {
        lsm.commit(vec![put(number.to_le_bytes(), [1; 50])]).unwrap();
    }
    lsm.flush().unwrap();
    lsm.close().unwrap();
    // The active one and the one that comes next.
    assert!(files_of(dir.path(), "wal").len() <= 2);
    assert_eq!(everything(&open_eager(dir.path())).len(), 2_000);
}

#[test]
fn a_full_disk_makes_it_read_only() {
    let dir = folder();
    let lsm = open_idle(dir.path()).unwrap();
    std::os::unix::fs::symlink("/dev/full", dir.path().join(files::table(1))).unwrap();
    lsm.commit(vec![put("a", "1")]).unwrap();
    let error = lsm.flush().unwrap_err().to_string();
    assert!(error.contains("000000000001.table: No space left on device"), "{error}");
    let error = lsm.commit(vec![put("b", "2")]).unwrap_err().to_string();
    assert!(error.starts_with("read-only since an earlier error"), "{error}");
    assert_eq!(lsm.get(b"a").unwrap().as_deref(), Some(b"1".as_slice()));
    assert_eq!(lsm.get(b"b").unwrap(), None);
    assert!(lsm.close().is_err());
    assert_eq!(everything(&open_idle(dir.path()).unwrap()), [("a".into(), "1".into())]);
}

#[test]
fn a_lost_folder_makes_it_read_only() {
    let dir = folder();
    let lsm = open_idle(dir.path()).unwrap();
    lsm.commit(vec![put("a", "1")]).unwrap();
    fs::remove_dir_all(dir.path()).unwrap();
    assert!(lsm.flush().is_err());
    assert!(lsm.commit(vec![put("b", "2")]).is_err());
    assert_eq!(lsm.peek(b"a").unwrap(), Peek::Found("1".into()));
}

#[test]
fn a_folder_that_is_a_file_is_named() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let error = open_idle(file.path()).err().unwrap().to_string();
    assert!(error.contains(&file.path().display().to_string()), "{error}");
}

#[test]
fn a_batch_larger_than_a_segment_is_taken() {
    let dir = folder();
    let lsm = open_idle(dir.path()).unwrap();
    lsm.commit(vec![put("small", "1")]).unwrap();
    lsm.commit(vec![put("large", vec![5; 100_000])]).unwrap();
    lsm.commit(vec![put("after", "2")]).unwrap();
    let crashed = crash(&lsm);
    assert_eq!(everything(&open_idle(crashed.path()).unwrap()), everything(&lsm));
    assert_eq!(everything(&lsm).len(), 3);
}

#[test]
fn restarts_do_not_pile_up_segments_unless_a_flush_would_fill_the_disk() {
    assert!(segments_after_restarts(u64::MAX) <= 5);
    assert!(segments_after_restarts(10) >= 15);
}

fn segments_after_restarts(free_bytes: u64) -> usize {
    let dir = tempfile::tempdir().unwrap();
    for start in 0..15_u8 {
        let options = Options { space: FreeSpace::new(move |_| free_bytes), ..options() };
        let lsm = open_with(options, dir.path(), Box::new(Eager { at: 3 })).unwrap();
        assert!((0..start).all(|key| lsm.get(&[key]).unwrap().is_some()));
        lsm.commit(vec![put([start], "1")]).unwrap();
        lsm.settle().unwrap();
    }
    let names = folder_at(dir.path()).list().unwrap();
    names.iter().filter(|name| name.ends_with(".wal")).count()
}
