//! Ingested tables among commits, under every strategy.

use super::*;
use quorate_storage::Entry;
use quorate_strategies::Family;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::BTreeMap;

fn key(number: u32) -> Bytes {
    format!("{number:05}").into()
}

fn ingest(lsm: &Lsm, all: &[(Bytes, Bytes)]) {
    let entries = all.iter().map(|(key, value)| Entry { key, value, expires_s: 0 });
    lsm.ingest(&Vec::from_iter(entries)).unwrap();
}

/// The engine would only log that it has refused a job.
struct Obeyed(Box<dyn Picker>);

impl Picker for Obeyed {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        self.0.pick(view)
    }

    fn table_bytes(&self, stored_bytes: u64) -> u64 {
        self.0.table_bytes(stored_bytes)
    }

    fn refused(&self, job: &Job, why: &str) {
        panic!("{why}: {job:?}");
    }
}

#[test]
fn the_last_commit_or_ingestion_of_a_key_wins() {
    let names = Compaction::entries().iter().map(|it| it.name);
    for (seed, name) in (0..).zip(names.cycle().take(4 * Compaction::entries().len())) {
        let (dir, mut random) = (folder(), Xoshiro256PlusPlus::seed_from_u64(seed));
        let picker = || Box::new(Obeyed(Scaled::new(name, serde_json::json!({}), 2_000, 2_000)));
        let options = || Options { inline: seed % 3 > 0, separate_bytes: 90, ..options() };
        let (mut lsm, mut model) =
            (open_with(options(), dir.path(), picker()).unwrap(), BTreeMap::new());
        for step in 0..150 {
            let (first, count) = (random.random_range(0..2_000), random.random_range(1..60));
            let value = Bytes::from(format!("{step:.<width$}", width = random.random_range(0..99)));
            let keys = (first..).step_by(random.random_range(1..20)).take(count).map(key);
            let all = Vec::from_iter(keys.map(|key| (key, value.clone())));
            model.extend(all.clone());
            match random.random_range(0..20) {
                0..8 => ingest(&lsm, &all),
                8..13 => {
                    all.iter().for_each(|it| drop(model.remove(&it.0)));
                    lsm.commit(all.iter().map(|it| remove(&it.0)).collect()).unwrap();
                }
                _ => lsm.commit(all.iter().map(|it| put(&it.0, &it.1)).collect()).unwrap(),
            }
            if step % 10 == 9 {
                lsm.tree.join_fragments().unwrap();
            }
            if step % 40 == 39 {
                drop(lsm);
                lsm = open_with(options(), dir.path(), picker()).unwrap();
            }
            assert_eq!(lsm.get(&all[0].0).unwrap().as_ref(), model.get(&all[0].0), "seed {seed}");
        }
        lsm.settle().unwrap();
        assert!(everything(&lsm) == Vec::from_iter(model), "{name}, seed {seed}");
    }
}

#[test]
fn ascending_tables_are_written_once_and_not_logged() {
    let dir = folder();
    let picker = Scaled::new("leveled", serde_json::json!({}), 2_000, 2_000);
    let lsm = open_with(Options { inline: true, ..options() }, dir.path(), picker).unwrap();
    let all = Vec::from_iter((0..4_000).map(|it| (key(it), Bytes::from_static(&[7; 50]))));
    all.chunks(100).for_each(|it| ingest(&lsm, it));
    let stats = lsm.stats();
    assert_eq!((stats.wal_bytes, stats.compaction_written_bytes, stats.tables), (0, 0, 40));
    assert!(stats.tables_per_level[0] < 4 && lsm.is_ready_to_ingest());
    assert!(everything(&open_idle(crash(&lsm).path()).unwrap()) == all);
}

#[test]
fn the_small_tables_of_a_slow_stream_are_joined_once() {
    let dir = folder();
    let picker = Scaled::new("leveled", serde_json::json!({}), 2_000, 2_000);
    // As on a real node, a slice is larger than a table.
    let options = Options { inline: true, slice_bytes: 64_000, ..options() };
    let lsm = open_with(options, dir.path(), picker).unwrap();
    let all = Vec::from_iter((0..800).map(|it| (key(it), Bytes::from_static(&[7; 50]))));
    all.chunks(8).for_each(|it| ingest(&lsm, it));
    assert_eq!(lsm.stats().tables, 100);
    assert!(lsm.tree.join_fragments().unwrap());
    let joined = lsm.stats();
    assert!(joined.tables < 15, "{}", joined.tables);
    assert!(lsm.tree.join_fragments().unwrap());
    assert_eq!(lsm.stats().compaction_written_bytes, joined.compaction_written_bytes);
    assert!(everything(&open_idle(crash(&lsm).path()).unwrap()) == all);
}
