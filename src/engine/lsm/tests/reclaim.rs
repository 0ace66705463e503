//! Disk space returns after deletes and expiry, although the strategy has no job.

use super::*;

fn open(dir: &Path, options: Options) -> Lsm {
    let compression = CompressionByLevel::Each(vec![Compression::None]);
    let options = Options { compression, level0_slowdown: 999, level0_stop: 1_000, ..options };
    open_with(options, dir, Box::new(Idle)).unwrap()
}

fn write(lsm: &Lsm, keys: impl Iterator<Item = u32>, change: impl Fn(Bytes) -> Write) {
    keys.for_each(|key| lsm.commit(vec![change(format!("key{key:04}").into())]).unwrap());
}

fn used_bytes(lsm: &Lsm) -> u64 {
    let stats = lsm.stats();
    stats.table_bytes + stats.value_bytes + stats.spare_bytes
}

#[test]
fn deleted_shrunken_and_expired_values_are_reclaimed() {
    let ways: [fn(&Lsm); 3] = [
        |lsm| write(lsm, 10..100, remove),
        |lsm| write(lsm, 10..100, |key| put(key, "deleted")),
        |lsm| lsm.expire(2_000),
    ];
    for (way, separate_bytes) in ways.into_iter().flat_map(|it| [(it, u64::MAX), (it, 500)]) {
        let dir = folder();
        let lsm = open(dir.path(), Options { inline: true, separate_bytes, ..options() });
        let value = Bytes::from(vec![7; 2_000]);
        write(&lsm, 0..10, |key| put(key, &value));
        write(&lsm, 10..100, |key| Write::PutUntil { key, value: value.clone(), expires_s: 2_000 });
        lsm.flush().unwrap();
        let full = used_bytes(&lsm);
        way(&lsm);
        assert!(lsm.tree.reclaim().unwrap());
        assert!(used_bytes(&lsm) < full / 4, "{} of {full}", used_bytes(&lsm));
        assert_eq!(everything(&lsm).iter().filter(|it| it.1 == value).count(), 10);
    }
}

#[test]
fn overwrites_and_scattered_deletes_are_left_to_the_strategy() {
    let dir = folder();
    let lsm = open(dir.path(), Options { inline: true, ..options() });
    write(&lsm, 100..1_000, |key| put(key, "small"));
    for round in 0..4 {
        write(&lsm, 0..50, |key| put(key, [round; 2_000]));
    }
    write(&lsm, (100..1_000).step_by(5), remove);
    assert!(lsm.tree.reclaim().unwrap());
    assert_eq!(lsm.stats().compactions, 0);
}

#[test]
fn a_little_expired_data_is_left_to_the_strategy() {
    let dir = folder();
    let lsm = open(dir.path(), Options { inline: true, ..options() });
    let expiring = |key: Bytes| {
        let expires_s = if key[..] < b"key0010"[..] { 2_000 } else { 3_000 };
        Write::PutUntil { key, value: vec![7; 2_000].into(), expires_s }
    };
    write(&lsm, 0..200, expiring);
    lsm.flush().unwrap();
    for (up_to_s, left) in [(2_000, 200), (3_000, 0)] {
        lsm.expire(up_to_s);
        assert!(lsm.tree.reclaim().unwrap());
        assert_eq!(everything(&lsm).len(), left);
    }
}

#[test]
fn a_range_between_the_samples_of_one_search_is_found_by_a_later_one() {
    let dir = folder();
    let lsm = open(dir.path(), Options { inline: true, memtable_bytes: 4_000, ..options() });
    write(&lsm, 0..400, |key| put(key, [7; 2_000]));
    lsm.flush().unwrap();
    let full = used_bytes(&lsm);
    write(&lsm, 106..108, remove);
    let is_found = |_| lsm.tree.reclaim().unwrap() && used_bytes(&lsm) < full - 3_000;
    assert!(matches!((0..20).position(is_found), Some(1..)));
}

#[test]
fn the_thread_reclaims_without_being_asked() {
    let dir = folder();
    let lsm = open(dir.path(), Options { reclaim_interval: Duration::from_millis(5), ..options() });
    write(&lsm, 0..100, |key| put(key, [7; 2_000]));
    lsm.flush().unwrap();
    lsm.commit((0..100).map(|key| remove(format!("key{key:04}"))).collect()).unwrap();
    let is_empty = |_| {
        std::thread::sleep(Duration::from_millis(10));
        used_bytes(&lsm) == 0
    };
    assert!((0..12_000).any(is_empty));
}

#[test]
fn an_idle_or_closed_engine_keeps_no_spare_tables() {
    for reclaim_interval in [Duration::from_secs(3_600), Duration::from_millis(200)] {
        let dir = folder();
        let options = Options { reclaim_interval, ..options() };
        let lsm = open_with(options, dir.path(), Box::new(Eager { at: 3 })).unwrap();
        let mut keys = (0..1_000_000).map(|it| it * 7 % 1_100);
        while lsm.stats().spare_bytes == 0 {
            write(&lsm, keys.by_ref().take(100), |key| put(key, [1; 240]));
        }
        if reclaim_interval.as_secs() > 0 {
            lsm.close().unwrap();
        }
        let has_none = |_| {
            std::thread::sleep(Duration::from_millis(10));
            lsm.stats().spare_bytes == 0
        };
        assert!((0..12_000).any(has_none));
    }
}
