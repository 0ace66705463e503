//! After a salvage of damaged tables, each key has its newest value or none.

use super::*;
use crate::disk::Simulated;
use crate::inspect::{Inspection, SalvagedTable};
use crate::table::Table;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::BTreeMap;
use std::ops::RangeBounds;
use std::path::PathBuf;

type Content = BTreeMap<Bytes, Bytes>;

const DIR: &str = "/engine";

fn open(disk: &Simulated, picker: Box<dyn Picker>) -> Result<Lsm, EngineError> {
    let space = FreeSpace::new(|_| u64::MAX);
    let options =
        Options { inline: true, separate_bytes: 300, memtable_bytes: 1 << 30, space, ..options() };
    let folder = Folder::new(Arc::new(disk.clone()), Path::new(DIR));
    Lsm::open_with(folder, options, picker, Salvage::No)
}

/// Each round overwrites or removes so many random keys, and all but the last one are flushed.
fn history(rounds: &[u32], keys: u32, picker: Box<dyn Picker>) -> (Simulated, Content) {
    let (disk, mut random) = (Simulated::new(1), Xoshiro256PlusPlus::seed_from_u64(1));
    let lsm = open(&disk, picker).unwrap();
    for (round, writes) in rounds.iter().enumerate() {
        lsm.flush().and_then(|()| lsm.settle()).unwrap();
        let write = |number| {
            let key = format!("key {:05}", random.random_range(0..keys));
            let padding = if number % 40 == 0 { 300 } else { 20 };
            let value = format!("{round} {number:0padding$}");
            if number % 5 == 4 { remove(key) } else { put(key, value) }
        };
        lsm.commit((0..*writes).map(write).collect()).unwrap();
    }
    let content = everything(&lsm).into_iter().collect();
    lsm.close().unwrap();
    (disk, content)
}

fn files(disk: &Simulated, extension: &str) -> Vec<(PathBuf, u64)> {
    let mut all = disk.files();
    all.retain(|(path, _)| path.extension().is_some_and(|it| it == extension));
    all
}

fn salvage(disk: &Simulated) -> Result<Vec<SalvagedTable>, EngineError> {
    Inspection::open_on(Arc::new(disk.clone()), Path::new(DIR))?.salvage_tables()?.commit()
}

/// Returns the keys that are gone. Each must lie in a reported range, and stay gone.
fn check(disk: &Simulated, before: &Content, reports: &[SalvagedTable]) -> Vec<Bytes> {
    let survey = Inspection::open_on(Arc::new(disk.clone()), Path::new(DIR)).unwrap().verify();
    assert!(survey.damage.is_empty(), "{:?}", survey.damage);
    let lsm = open(disk, Box::new(Idle)).unwrap();
    let after = Content::from_iter(everything(&lsm));
    assert!(after.iter().all(|(key, it)| before.get(key) == Some(it)), "an old value: {reports:?}");
    lsm.compact().unwrap();
    assert_eq!(Content::from_iter(everything(&lsm)), after);
    let gone = Vec::from_iter(before.keys().filter(|key| !after.contains_key(*key)).cloned());
    let ranges = || reports.iter().flat_map(|it| &it.lost_keys);
    assert!(gone.iter().all(|key| ranges().any(|it| it.contains(key))), "{reports:?}");
    gone
}

#[test]
fn flipped_bits_cost_only_unreadable_keys_and_bring_no_old_value_back() {
    let pickers: [Box<dyn Picker>; 2] = [Box::new(Idle), Box::new(Cascade)];
    let (mut random, mut hidden, mut lossless) = (Xoshiro256PlusPlus::seed_from_u64(2), 0, 0);
    for picker in pickers {
        let (sound, before) = history(&[300, 200, 100, 100, 50, 10], 250, picker);
        let victims = [files(&sound, "table"), files(&sound, "blob")].concat();
        for round in 0..100 {
            let (disk, flips) = (sound.clone_state(), 1 + round % 2 * 3);
            for _ in 0..flips {
                let (path, bytes) = &victims[random.random_range(0..victims.len())];
                assert!(disk.flip(path, random.random_range(0..*bytes), round % 8));
            }
            let readable = open(&disk.clone_state(), Box::new(Idle)).map(|lsm| {
                Vec::from_iter(before.keys().filter(|key| lsm.get(key).is_ok()).cloned())
            });
            let reports = match salvage(&disk) {
                Err(EngineError::Refused { .. }) if readable.is_err() => continue,
                reports => reports.unwrap(),
            };
            let gone = check(&disk, &before, &reports);
            // The filter may allow a key next to the damaged block.
            let readable = readable.unwrap_or_default();
            assert!(gone.iter().filter(|key| readable.contains(key)).count() <= flips as usize);
            hidden += reports.iter().map(|it| it.hidden_entries).sum::<u64>();
            lossless += reports.iter().filter(|it| it.lost_entries == Some(0)).count();
        }
    }
    assert!(hidden > 100 && lossless > 10, "{hidden} {lossless}");
}

#[test]
fn only_a_damaged_data_block_loses_entries() {
    let (sound, before) = history(&[6_000, 1], 99_999, Box::new(Idle));
    let (path, bytes) = files(&sound, "table").remove(0);
    let folder = Folder::new(Arc::new(sound.clone()), Path::new(DIR));
    let name = path.file_name().unwrap().to_str().unwrap();
    let table = Table::open(&folder, name, name[..12].parse().unwrap(), false).unwrap();
    let (mut offsets, footer) = (table.offsets_of_metadata(), bytes - 52);
    assert!(offsets.len() > 4, "it has several partitions");
    offsets.extend([footer, footer + 36, footer + 40, bytes - 1]);
    let places = offsets.into_iter().map(|offset| (path.clone(), offset));
    for (path, offset) in places.chain([(files(&sound, "blob").remove(0).0, 2)]) {
        let disk = sound.clone_state();
        assert!(disk.flip(&path, offset, 0));
        let reports = salvage(&disk).unwrap();
        assert_eq!((reports[0].lost_entries, reports[0].lost_keys.len()), (Some(0), 0), "{offset}");
        assert_eq!(check(&disk, &before, &reports).len(), 0);
    }
}

#[test]
fn a_cut_or_missing_table_is_salvaged_only_if_no_other_can_be_older() {
    let (sound, before) = history(&[300, 100, 1], 250, Box::new(Eager { at: 2 }));
    let (path, bytes) = files(&sound, "table").remove(0);
    for kept in [None, Some(0), Some(bytes as usize / 2)] {
        let disk = sound.clone_state();
        match kept {
            Some(kept) => disk.write_raw(&path, &disk.read_raw(&path).unwrap()[..kept]),
            None => disk.remove(&path).unwrap(),
        }
        let reports = salvage(&disk).unwrap();
        assert_eq!((reports[0].lost_entries, reports[0].kept_entries > 0), (None, kept > Some(0)));
        assert!(!check(&disk, &before, &reports).is_empty());
    }
    let (disk, _) = history(&[300, 100, 1], 250, Box::new(Idle));
    disk.remove(&files(&disk, "table")[1].0).unwrap();
    let unchanged = disk.files();
    assert!(matches!(salvage(&disk), Err(EngineError::Refused { .. })));
    assert_eq!(disk.files(), unchanged);
}

#[test]
fn a_salvage_can_be_interrupted_at_any_moment() {
    let (damaged, before) = history(&[300, 200, 100, 1], 250, Box::new(Idle));
    files(&damaged, "table").iter().for_each(|(path, _)| assert!(damaged.flip(path, 500, 0)));
    let whole = damaged.clone_state();
    let reports = salvage(&whole).unwrap();
    assert_eq!(files(&whole, "damaged").len(), 3);
    let gone = check(&whole, &before, &reports);
    for moment in 1.. {
        let disk = damaged.clone_state();
        disk.crash_after(moment);
        let is_done = salvage(&disk).is_ok();
        let disk = disk.crash(moment);
        let again = salvage(&disk).unwrap();
        assert!(again.is_empty() || again == reports && !is_done, "{moment}");
        assert_eq!(check(&disk, &before, &reports), gone, "{moment}");
        if is_done {
            break;
        }
    }
}
