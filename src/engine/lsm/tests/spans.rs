//! Disk space returns span by span, beside writes and the jobs of every strategy.
//!
//! A [`Store`] has no threads. A merge looks at the free space every few kilobytes, and the tests
//! use these moments to write and to run other jobs.

use super::*;
use crate::lsm::compaction::{Span, Wanted};
use quorate_strategies::Family;
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::{OnceLock, Weak};

/// All sizes are the defaults divided by this.
const SCALE: u64 = 2_048;
const KEYS: u32 = 6_000;

type Meanwhile = Box<dyn FnMut(&Lsm) + Send>;

struct Store {
    lsm: Arc<Lsm>,
    meanwhile: Arc<Mutex<Option<Meanwhile>>>,
    growth: Arc<Mutex<Growth>>,
    model: Arc<Mutex<BTreeMap<Bytes, Bytes>>>,
    dir: tempfile::TempDir,
}

/// How far the files have risen above their lowest size, without what was flushed.
#[derive(Default)]
struct Growth {
    lowest: Option<i64>,
    most: u64,
}

/// The size of the tables and large values, less all that flushes have added.
fn net_bytes(lsm: &Lsm) -> i64 {
    let files = std::fs::read_dir(lsm.tree.shared.folder.path()).unwrap().map(Result::unwrap);
    let data =
        files.filter(|it| it.path().extension().is_some_and(|it| it == "table" || it == "blob"));
    data.map(|it| it.metadata().unwrap().len() as i64).sum::<i64>()
        - lsm.stats().flushed_bytes as i64
}

impl Store {
    fn open(picker: Box<dyn Picker>, options: Options) -> Store {
        let (dir, opened) = (folder(), Arc::new(OnceLock::<Weak<Lsm>>::new()));
        let meanwhile: Arc<Mutex<Option<Meanwhile>>> = Arc::default();
        let growth: Arc<Mutex<Growth>> = Arc::default();
        let watched = (Arc::clone(&opened), Arc::clone(&meanwhile), Arc::clone(&growth));
        let space = FreeSpace::new(move |_| {
            let (opened, meanwhile, growth) = &watched;
            let Some(lsm) = opened.get().and_then(Weak::upgrade) else { return u64::MAX };
            if let Some(Growth { lowest: Some(lowest), most }) = Some(&mut *growth.lock()) {
                let now = net_bytes(&lsm);
                *lowest = now.min(*lowest);
                *most = now.abs_diff(*lowest).max(*most);
            }
            // It is locked during the jobs that it runs itself.
            if let Some(Some(act)) = meanwhile.try_lock().as_deref_mut() {
                act(&lsm);
            }
            u64::MAX
        });
        let compression = CompressionByLevel::Every(Compression::None);
        let options = Options { inline: true, space, compression, spare_bytes: 0, ..options };
        let lsm = Arc::new(open_with(options, dir.path(), picker).unwrap());
        opened.set(Arc::downgrade(&lsm)).unwrap();
        Store { lsm, meanwhile, growth, model: Arc::default(), dir }
    }

    /// With [`KEYS`] values of 250 bytes, which have arrived in no order.
    fn filled(strategy: &str, separate_bytes: u64) -> Store {
        let options = Options {
            memtable_bytes: (64 << 20) / SCALE,
            slice_bytes: (128 << 20) / SCALE,
            segment_bytes: 1 << 20,
            block_bytes: 1_024,
            separate_bytes,
            now_s: Arc::new(|| 0),
            ..options()
        };
        let store = Store::open(Scaled::new(strategy, json!({}), SCALE, SCALE), options);
        (0..KEYS).for_each(|n| store.commit(vec![put(key(n * 2_713 % KEYS), [1; 250])]));
        store.lsm.flush().and_then(|()| store.lsm.settle()).unwrap();
        store
    }

    fn commit(&self, batch: Vec<Write>) {
        commit(&self.lsm, &self.model, batch);
    }

    /// From now on, writes new keys beside those in `kept`, and runs a second job during each job.
    fn start_load(&self, kept: Vec<u32>) {
        let (model, mut n) = (Arc::clone(&self.model), 0);
        *self.meanwhile.lock() = Some(Box::new(move |lsm| {
            n += 1;
            let beside = key(kept[n * 2_713 % kept.len()]);
            commit(lsm, &model, vec![put(format!("{beside} {n}"), [2; 250])]);
            if n % 3 == 0 {
                lsm.flush().unwrap();
                lsm.tree.compact_once().unwrap();
            }
        }));
    }

    /// The temporary space that `work` needs. The load ends with it.
    fn temporary_bytes(&self, work: impl FnOnce(&Lsm)) -> u64 {
        *self.growth.lock() = Growth { lowest: Some(net_bytes(&self.lsm)), most: 0 };
        work(&self.lsm);
        *self.meanwhile.lock() = None;
        std::mem::take(&mut *self.growth.lock()).most
    }

    fn check(self) {
        let expected = Vec::from_iter(self.model.lock().clone());
        assert!(everything(&self.lsm) == expected);
        self.lsm.close().unwrap();
        assert!(everything(&open_idle(self.dir.path()).unwrap()) == expected);
    }
}

fn key(number: u32) -> String {
    format!("{number:05}")
}

fn commit(lsm: &Lsm, model: &Mutex<BTreeMap<Bytes, Bytes>>, batch: Vec<Write>) {
    for write in batch.clone() {
        match write {
            Write::Put { key, value } | Write::PutUntil { key, value, .. } => {
                model.lock().insert(key, value)
            }
            Write::Remove { key } => model.lock().remove(&key),
        };
    }
    lsm.commit(batch).unwrap();
}

/// Deletes keys and reclaims under load. Returns the temporary space, in tables of `leveled`.
fn reclaim_under_load(strategy: &str, separate_bytes: u64, is_deleted: fn(u32) -> bool) -> u64 {
    let store = Store::filled(strategy, separate_bytes);
    let (deleted, kept): (Vec<u32>, Vec<u32>) = (0..KEYS).partition(|n| is_deleted(*n));
    let used = |stats: &Stats| (stats.table_bytes + stats.value_bytes) as f64;
    let (before, kept_keys) = (store.lsm.stats(), kept.len());
    store.commit(deleted.iter().map(|n| remove(key(*n))).collect());
    store.start_load(kept);
    let temporary = store.temporary_bytes(|lsm| assert!(lsm.tree.reclaim().unwrap()));
    store.lsm.flush().unwrap();
    if separate_bytes < u64::MAX {
        // Files of large values are collected once the strategy has nothing to do.
        store.lsm.settle().unwrap();
    }
    let (after, added) = (store.lsm.stats(), store.model.lock().len() - kept_keys);
    let freed_keys = (1.0 - used(&after) / used(&before)) * f64::from(KEYS) + added as f64;
    let share = freed_keys / deleted.len() as f64;
    let tables = temporary.div_ceil((16 << 20) / SCALE);
    assert!(share >= 0.8 && added >= 6, "{strategy}: {share} beside {added} writes");
    store.check();
    tables
}

fn space_returns(is_deleted: fn(u32) -> bool) {
    for entry in Compaction::entries() {
        let temporary = reclaim_under_load(entry.name, u64::MAX, is_deleted);
        assert!(entry.name != "leveled" || temporary < 32, "{temporary} tables");
    }
}

#[test]
fn space_returns_under_load_after_most_keys_are_deleted() {
    let is_deleted = |n: u32| crate::table::hash(&n.to_be_bytes()) % 100 < 60;
    space_returns(is_deleted);
    reclaim_under_load("leveled", 200, is_deleted);
}

#[test]
fn space_returns_under_load_after_a_quarter_is_given_away() {
    space_returns(|n| (KEYS / 2..KEYS / 4 * 3).contains(&n));
}

/// Overwrites a fifth of the keys, and deletes another.
fn scatter_garbage(store: &Store) {
    for (first, change) in [(0, (|key| put(key, [3; 250])) as fn(String) -> Write), (1, remove)] {
        (first..KEYS).step_by(5).for_each(|n| store.commit(vec![change(key(n))]));
    }
}

#[test]
fn a_full_compaction_needs_room_for_a_few_tables_under_every_strategy() {
    for entry in Compaction::entries() {
        let store = Store::filled(entry.name, u64::MAX);
        scatter_garbage(&store);
        store.lsm.flush().and_then(|()| store.lsm.settle()).unwrap();
        let table_bytes = Scaled::new(entry.name, json!({}), SCALE, SCALE).table_bytes(0);
        let temporary = store.temporary_bytes(|lsm| lsm.compact().unwrap());
        assert_eq!(store.lsm.stats().table_entries, u64::from(KEYS / 5 * 4), "{}", entry.name);
        assert!(temporary <= 6 * table_bytes, "{}: {temporary}", entry.name);
        store.check();
    }
}

#[test]
fn a_full_compaction_ends_under_load_and_misses_nothing() {
    for entry in Compaction::entries() {
        let store = Store::filled(entry.name, u64::MAX);
        scatter_garbage(&store);
        store.start_load((0..KEYS).collect());
        store.temporary_bytes(|lsm| lsm.compact().and_then(|()| lsm.flush()).unwrap());
        let keys = store.model.lock().len() as u64;
        assert!(keys > u64::from(KEYS / 5 * 4) + 32, "{}: there was no load", entry.name);
        assert_eq!(store.lsm.stats().table_entries, keys, "{}", entry.name);
        store.check();
    }
}

#[test]
fn with_threads_full_compactions_end_beside_a_writer_and_no_key_comes_back() {
    for entry in Compaction::entries() {
        let (dir, model) = (folder(), Mutex::default());
        let options = Options { reclaim_interval: Duration::from_millis(1), ..options() };
        let picker = Scaled::new(entry.name, json!({}), 4 * SCALE, 4 * SCALE);
        let lsm = open_with(options, dir.path(), picker).unwrap();
        let write = |n: u32| {
            let (key, value) = (key(n % 1_000 * 713 % 1_000), n.to_le_bytes().repeat(50));
            let is_delete = (n / 1_000) % 2 == 1 && !n.is_multiple_of(7);
            commit(&lsm, &model, vec![if is_delete { remove(key) } else { put(key, value) }]);
        };
        (0..1_000).for_each(write);
        std::thread::scope(|scope| {
            let compacting = scope.spawn(|| (0..3).for_each(|_| lsm.compact().unwrap()));
            (1_000..).take_while(|n| *n < 4_000 || !compacting.is_finished()).for_each(write);
        });
        assert!(everything(&lsm) == Vec::from_iter(model.into_inner()), "{}", entry.name);
    }
}

/// Merges level 0 into level 1. Meanwhile, moves the finished slices of that job to level 2.
struct Hasty;

impl Picker for Hasty {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        let on = |level| view.tables.iter().filter(move |table| table.level == level);
        if !on(0).any(|table| table.busy) {
            return Eager { at: 1 }.pick(view);
        }
        Some(Job {
            inputs: vec![on(1).find(|table| !table.busy)?.id],
            output_level: 2,
            output_run: on(2).map(|table| table.run).next(),
            table_bytes: 2_000,
            reason: "it is finished",
        })
    }
}

#[test]
fn the_inputs_of_a_job_in_slices_do_not_hide_their_own_copies() {
    let store = Store::open(Box::new(Hasty), Options { memtable_bytes: 1 << 20, ..options() });
    let write_all = |value: u8| {
        store.commit((0..200).map(|n| put(key(n), [value; 200])).collect());
        store.lsm.flush().and_then(|()| store.lsm.settle()).unwrap();
    };
    write_all(1);
    *store.meanwhile.lock() = Some(Box::new(|lsm| {
        for level in [1, 2] {
            let version = Arc::clone(&lsm.tree.shared.versions.current().version);
            let Some((_, run)) = version.runs().find(|(at, _)| *at == level) else { continue };
            let span = Span::of(level, run, &run.tables, Wanted::All);
            lsm.tree.compactor.begin_span(span, &lsm.tree.shared.signals);
            while lsm.tree.compact_once().unwrap() {}
            lsm.tree.compactor.end_span();
        }
    }));
    write_all(2);
    let moved_bytes = store.lsm.stats().moved_bytes;
    store.check();
    assert!(moved_bytes > 20_000, "{moved_bytes}");
}

/// Moves a single table of level 0 to level 1.
struct Mover;

impl Picker for Mover {
    fn pick(&self, View { tables, .. }: &View<'_>) -> Option<Job> {
        Some(Job {
            inputs: vec![tables.iter().find(|table| table.level == 0 && !table.busy)?.id],
            output_level: 1,
            output_run: tables.iter().find(|table| table.level == 1).map(|table| table.run),
            table_bytes: 2_000,
            reason: "it overlaps nothing",
        })
    }
}

#[test]
fn no_table_enters_the_gap_between_two_that_are_being_joined() {
    let store = Store::open(Box::new(Mover), options());
    for key in ["a", "z"] {
        store.commit(vec![put(key, "1")]);
        store.lsm.flush().and_then(|()| store.lsm.settle()).unwrap();
    }
    let model = Arc::clone(&store.model);
    *store.meanwhile.lock() = Some(Box::new(move |lsm| {
        commit(lsm, &model, vec![put("m", "1")]);
        lsm.flush().unwrap();
        assert!(!lsm.tree.compact_once().unwrap());
    }));
    let version = Arc::clone(&store.lsm.tree.shared.versions.current().version);
    let (level, run) = version.runs().next().unwrap();
    let span = Span::of(level, run, &run.tables, Wanted::All);
    store.lsm.tree.compactor.begin_span(span, &store.lsm.tree.shared.signals);
    assert!(store.lsm.tree.compact_once().unwrap());
    assert_eq!(store.lsm.stats().tables_per_level, [1, 1]);
    store.check();
}

#[test]
fn a_full_compaction_without_any_room_is_refused_and_changes_nothing() {
    let dir = folder();
    let options = Options { space: FreeSpace::new(|_| 0), ..options() };
    let lsm = open_with(options, dir.path(), Box::new(Idle)).unwrap();
    lsm.commit(vec![put("a", "1")]).unwrap();
    assert!(matches!(lsm.compact(), Err(EngineError::Refused { .. })));
    lsm.commit(vec![put("b", "2")]).unwrap();
    assert_eq!(everything(&lsm).len(), 2);
}
