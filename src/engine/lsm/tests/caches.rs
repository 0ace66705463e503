//! Point reads from the record cache and the page cache.

use super::*;
use crate::disk::Faulty;
use quorate_faults::DiskFault;

#[test]
fn a_cached_record_is_not_read_again_and_never_hides_a_newer_one() {
    let dir = folder();
    let options = Options { cache_bytes: 1 << 20, ..options() };
    let lsm = open_with(options, dir.path(), Box::new(Eager { at: 2 })).unwrap();
    for value in [Some("1"), Some("2"), None, Some("3")] {
        let write = value.map_or(Write::Remove { key: "a".into() }, |value| put("a", value));
        lsm.commit(vec![write]).unwrap();
        lsm.flush().and_then(|()| lsm.settle()).unwrap();
        assert_eq!(lsm.get(b"a").unwrap(), value.map(Bytes::from));
        let misses = lsm.stats().cache_misses;
        assert_eq!(
            lsm.peek(b"a").unwrap(),
            value.map_or(Peek::Absent, |it| Peek::Found(it.into()))
        );
        assert_eq!(lsm.stats().cache_misses, misses);
    }
}

#[test]
fn a_peek_checks_cached_pages_and_leaves_a_faulty_disk_to_the_readers() {
    let (dir, disk) =
        (tempfile::tempdir().unwrap(), Arc::new(Faulty::new(Arc::new(Real), 1, false)));
    let options = Options { cache_bytes: 0, ..options() };
    let folder = Folder::new(disk.clone(), dir.path());
    let lsm = Lsm::open_with(folder, options, Box::new(Idle), Salvage::No).unwrap();
    lsm.commit(vec![put("a", "1")]).unwrap();
    lsm.flush().unwrap();
    disk.set(DiskFault { full: true, ..DiskFault::default() }).unwrap();
    assert_eq!(lsm.peek(b"a").unwrap(), Peek::OnDisk);
    disk.set(DiskFault::default()).unwrap();

    let id = lsm.tree.shared.versions.current().version.tables().next().unwrap().table.id();
    let file = Real.open(&dir.path().join(files::table(id)), crate::disk::Mode::Write).unwrap();
    let is_supported = file.read_cached(&mut [0], 0);
    let expected = if is_supported { Peek::Found("1".into()) } else { Peek::OnDisk };
    assert_eq!(lsm.peek(b"a").unwrap(), expected);
    file.write_at(b"?", 4).unwrap();
    assert_eq!(matches!(lsm.peek(b"a"), Err(EngineError::Corrupt { .. })), is_supported);
}

#[test]
fn filters_that_exceed_the_cache_are_warned_of_until_they_fit_again() {
    let dir = folder();
    let options =
        Options { inline: true, cache_bytes: 4_000, memtable_bytes: 1 << 30, ..options() };
    let lsm = open_with(options, dir.path(), Box::new(Idle)).unwrap();
    let warns_after = |batch: Vec<Write>| {
        lsm.commit(batch).and_then(|()| lsm.compact()).unwrap();
        lsm.tree.reader.has_warned.load(Relaxed)
    };
    let keys = |count: u32| (0..count).map(u32::to_be_bytes);
    assert!(!warns_after(keys(100).map(|key| put(key, "")).collect()));
    assert!(warns_after(keys(3_000).map(|key| put(key, "")).collect()));
    assert!(!warns_after(keys(2_900).map(remove).collect()));
}
