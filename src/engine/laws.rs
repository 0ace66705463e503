//! What every engine promises, held against an ordered map in random histories.

#![allow(clippy::unwrap_used)]

use super::*;
use bytes::Bytes;
use proptest::collection::vec;
use proptest::prelude::*;
use quorate_config::{BtreeConfig, HashConfig, LsmConfig, SyncPolicy};
use quorate_storage::bounds::is_empty;
use std::collections::BTreeMap;
use std::ops::{Bound, ControlFlow, RangeBounds};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// An engine with what the tests need beside reads and writes.
pub trait Lawful: Engine {
    /// Makes everything durable.
    fn flush(&self) -> Result<(), EngineError>;

    /// Waits until there is nothing left to merge.
    fn settle(&self) -> Result<(), EngineError> {
        Ok(())
    }
}

impl Lawful for Memory {
    fn flush(&self) -> Result<(), EngineError> {
        Ok(())
    }
}

impl Lawful for Lsm {
    fn flush(&self) -> Result<(), EngineError> {
        Lsm::flush(self)
    }

    fn settle(&self) -> Result<(), EngineError> {
        Lsm::settle(self)
    }
}

impl Lawful for BTree {
    fn flush(&self) -> Result<(), EngineError> {
        BTree::flush(self)
    }
}

impl Lawful for HashLog {
    fn flush(&self) -> Result<(), EngineError> {
        HashLog::flush(self)
    }

    fn settle(&self) -> Result<(), EngineError> {
        HashLog::settle(self)
    }
}

fn rest(engine: &impl Lawful) {
    engine.flush().unwrap();
    engine.settle().unwrap();
}

#[derive(Clone, Copy, Debug)]
pub enum Content {
    Put(u16),
    /// Far in the future, or long ago: such a value may be there or not.
    PutUntil(u16, bool),
    Remove,
}

#[derive(Clone, Debug)]
pub enum Step {
    Commit(Vec<(u8, Content)>, Option<SyncPolicy>),
    Rest,
    Compact,
    Reopen,
    MultiGet(Vec<u8>),
    Scan(u8, u8, usize),
}

fn content() -> impl Strategy<Value = Content> {
    prop_oneof![
        4 => (0_u16..400).prop_map(Content::Put),
        1 => (0_u16..400, any::<bool>()).prop_map(|(value, past)| Content::PutUntil(value, past)),
        2 => Just(Content::Remove),
    ]
}

fn step() -> impl Strategy<Value = Step> {
    let sync = prop_oneof![
        5 => Just(None),
        1 => Just(Some(SyncPolicy::Always)),
        1 => Just(Some(SyncPolicy::Never)),
    ];
    let changes = vec((0_u8..60, content()), 1..20);
    prop_oneof![
        12 => (changes, sync).prop_map(|(changes, sync)| Step::Commit(changes, sync)),
        2 => Just(Step::Rest),
        1 => Just(Step::Compact),
        1 => Just(Step::Reopen),
        2 => vec(0_u8..64, 0..12).prop_map(Step::MultiGet),
        3 => (0_u8..70, 0_u8..70, 0_usize..30).prop_map(|(a, b, limit)| Step::Scan(a, b, limit)),
    ]
}

/// A history of at most so many steps.
pub fn history(steps: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(step(), 1..steps)
}

/// Keys of many lengths, the empty one among them, that begin alike.
fn key(number: u8) -> Bytes {
    if number == 0 {
        return Bytes::new();
    }
    Bytes::from(format!("key{number:03}{}", "~".repeat(usize::from(number % 4) * 9)))
}

/// Empty, or up to some hundred bytes long.
fn value(number: u16) -> Bytes {
    Bytes::from(format!("{number:05}").repeat(usize::from(number % 30)))
}

fn write((number, content): &(u8, Content)) -> Write {
    let key = key(*number);
    match content {
        Content::Put(number) => Write::Put { key, value: value(*number) },
        Content::PutUntil(number, past) => {
            let expires_s = if *past { 1 } else { u64::MAX / 2 };
            Write::PutUntil { key, value: value(*number), expires_s }
        }
        Content::Remove => Write::Remove { key },
    }
}

/// The newest value of each key, and whether it may be gone.
#[derive(Default)]
struct Model(BTreeMap<Bytes, (Bytes, bool)>);

impl Model {
    fn apply(&mut self, (number, content): &(u8, Content)) {
        match content {
            Content::Put(new) => self.0.insert(key(*number), (value(*new), false)),
            Content::PutUntil(new, past) => self.0.insert(key(*number), (value(*new), *past)),
            Content::Remove => self.0.remove(&key(*number)),
        };
    }

    fn check(&self, key: &Bytes, found: Option<&Bytes>) {
        match (self.0.get(key), found) {
            (Some((expected, _)), Some(found)) => assert_eq!(found, expected, "{key:?}"),
            (Some((_, may_be_gone)), None) => assert!(may_be_gone, "{key:?} is gone"),
            (None, found) => assert_eq!(found, None, "{key:?} was removed"),
        }
    }

    /// What was found is right and ascends; nothing that must be there was left out before its end.
    fn check_scan(
        &self,
        (from, to): (Bound<&[u8]>, Bound<&[u8]>),
        limit: usize,
        found: &[(Bytes, Bytes)],
    ) {
        assert!(found.len() <= limit);
        assert!(found.windows(2).all(|pair| pair[0].0 < pair[1].0), "{found:?}");
        for (key, value) in found {
            let within = RangeBounds::<[u8]>::contains(&(from, to), &key[..]);
            assert!(within, "{key:?} is not within {from:?} and {to:?}");
            self.check(key, Some(value));
        }
        let last = found.last().map(|(key, _)| key);
        let is_reached = |key: &Bytes| found.len() < limit || last.is_some_and(|last| key <= last);
        let expected = self.0.range::<[u8], _>((from, to)).filter(|(key, _)| is_reached(key));
        for (key, _) in expected.filter(|(_, (_, may_be_gone))| !may_be_gone) {
            assert!(found.iter().any(|(found, _)| found == key), "{key:?} was left out");
        }
    }
}

fn check_points(engine: &dyn Engine, model: &Model) {
    for key in (0..64).map(key) {
        match engine.peek(&key).unwrap() {
            Peek::Found(found) => model.check(&key, Some(&found)),
            Peek::Absent => model.check(&key, None),
            Peek::OnDisk => {}
        }
        model.check(&key, engine.get(&key).unwrap().as_ref());
    }
    let all = engine.scan(Bound::Unbounded, Bound::Unbounded, usize::MAX).unwrap();
    model.check_scan((Bound::Unbounded, Bound::Unbounded), usize::MAX, &all);
}

fn check_scans(engine: &dyn Engine, model: &Model, from: u8, to: u8, limit: usize) {
    let (from, to) = (key(from), key(to));
    for bounds in [
        (Bound::Included(&from[..]), Bound::Excluded(&to[..])),
        (Bound::Excluded(&from[..]), Bound::Included(&to[..])),
        (Bound::Unbounded, Bound::Included(&to[..])),
        (Bound::Included(&from[..]), Bound::Unbounded),
    ] {
        let found = engine.scan(bounds.0, bounds.1, limit);
        match is_empty(bounds.0, bounds.1) {
            Err(_) => assert!(matches!(found, Err(EngineError::Crossed { .. })), "{found:?}"),
            Ok(true) => assert_eq!(found.unwrap(), []),
            Ok(false) => {
                model.check_scan(bounds, limit, &found.unwrap());
                let pages = page_by_page(engine, bounds, limit.max(1));
                model.check_scan(bounds, usize::MAX, &pages);
            }
        }
        check_shown(engine, model, bounds, limit);
    }
}

/// A whole range in scans of `limit`, each of which goes on behind the last key of the one before.
fn page_by_page(
    engine: &dyn Engine,
    (from, to): (Bound<&[u8]>, Bound<&[u8]>),
    limit: usize,
) -> Vec<(Bytes, Bytes)> {
    let mut found = engine.scan(from, to, limit).unwrap();
    let mut last_page = found.len();
    while last_page == limit {
        let last = found[found.len() - 1].0.clone();
        let page = engine.scan(Bound::Excluded(&last), to, limit).unwrap();
        last_page = page.len();
        found.extend(page);
    }
    found
}

/// The same where entries are shown one by one.
fn check_shown(
    engine: &dyn Engine,
    model: &Model,
    (from, to): (Bound<&[u8]>, Bound<&[u8]>),
    limit: usize,
) {
    let mut shown = Vec::new();
    let count = engine.scan_with(from, to, limit, &mut |key, value| {
        shown.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
        ControlFlow::Continue(())
    });
    match is_empty(from, to) {
        Err(_) => return assert!(matches!(count, Err(EngineError::Crossed { .. })), "{count:?}"),
        Ok(true) => assert_eq!(shown, []),
        Ok(false) => model.check_scan((from, to), limit, &shown),
    }
    assert_eq!(count.unwrap(), shown.len());
    let first = engine.scan_with(from, to, limit, &mut |_, _| ControlFlow::Break(())).unwrap();
    assert!(first <= shown.len().min(1), "it ends where it is told to");
}

/// Takes the steps; `open` opens the same folder again. None: nothing outlives the engine. Returns
/// the engine, and the bytes of all keys and values that it may hold.
pub fn check<E: Lawful>(mut engine: E, open: Option<&dyn Fn() -> E>, steps: &[Step]) -> (E, usize) {
    let mut model = Model::default();
    let mut writes = 0;
    for step in steps {
        match step {
            Step::Commit(changes, sync) => {
                changes.iter().for_each(|change| model.apply(change));
                writes += changes.len() as u64;
                engine.commit_with(changes.iter().map(write).collect(), *sync).unwrap();
            }
            Step::Rest => rest(&engine),
            Step::Compact => engine.compact().unwrap(),
            Step::Reopen => {
                let Some(open) = open else { continue };
                assert_eq!(engine.stats().writes, std::mem::take(&mut writes));
                engine.close().unwrap();
                engine.close().unwrap();
                engine = open();
            }
            Step::MultiGet(numbers) => {
                let keys: Vec<Bytes> = numbers.iter().map(|number| key(*number)).collect();
                let asked: Vec<&[u8]> = keys.iter().map(|key| &key[..]).collect();
                let found = engine.multi_get(&asked).unwrap();
                assert_eq!(found.len(), keys.len());
                keys.iter().zip(&found).for_each(|(key, value)| model.check(key, value.as_ref()));
            }
            Step::Scan(from, to, limit) => check_scans(&engine, &model, *from, *to, *limit),
        }
    }
    check_points(&engine, &model);
    rest(&engine);
    check_points(&engine, &model);
    let bytes = model.0.iter().map(|(key, (value, _))| key.len() + value.len()).sum();
    (engine, bytes)
}

/// Commits batches of ten keys while others scan. A scan sees a batch whole, and none that is older
/// than what it saw before.
pub(crate) fn check_batches(engine: &dyn Engine, rounds: u32) {
    let batch = |round: u32| {
        let put = |key| Write::Put { key, value: Bytes::copy_from_slice(&round.to_le_bytes()) };
        (0..10).map(key).map(put).collect::<Vec<_>>()
    };
    engine.commit(batch(0)).unwrap();
    let is_done = AtomicBool::new(false);
    std::thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| {
                let mut newest = 0;
                while !is_done.load(Relaxed) {
                    let found = engine.scan(Bound::Unbounded, Bound::Unbounded, 11).unwrap();
                    assert_eq!(found.len(), 10);
                    assert!(found.iter().all(|(_, value)| *value == found[0].1), "{found:?}");
                    let round = u32::from_le_bytes(found[0].1[..].try_into().unwrap());
                    assert!(round >= newest, "time went backwards");
                    newest = round;
                }
            });
        }
        for round in 1..rounds {
            engine.commit(batch(round)).unwrap();
            let read = engine.get(&key(3)).unwrap().unwrap();
            assert_eq!(read, round.to_le_bytes().as_slice(), "a write is read at once");
        }
        is_done.store(true, Relaxed);
    });
}

/// An engine as it is configured by default, on this machine's disk.
fn configured<E: Lawful>(steps: &[Step], open: impl Fn(&Path) -> E) {
    let dir = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).unwrap();
    check(open(dir.path()), Some(&|| open(dir.path())), steps);
}

/// Never compacts.
struct Idle;

impl Picker for Idle {
    fn pick(
        &self,
        _: &quorate_strategies::compaction::View<'_>,
    ) -> Option<quorate_strategies::compaction::Job> {
        None
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn every_engine_is_an_ordered_map(steps in history(60)) {
        let sync = SyncPolicy::Never;
        let (memory, bytes) = check(Memory::default(), None, &steps);
        prop_assert_eq!(memory.stats().memtable_bytes, bytes as u64);
        let lsm = LsmConfig { sync, wal_segment_mib: 1, wal_spares: 0, ..LsmConfig::default() };
        configured(&steps, |dir| Lsm::open(&lsm, dir, Box::new(Idle)).unwrap());
        let folder = |dir: &Path| disk::Folder::new(Arc::new(disk::Real), dir);
        let btree = BtreeConfig { sync, ..BtreeConfig::default() };
        configured(&steps, |dir| BTree::open(&btree, folder(dir)).unwrap());
        let hash = HashConfig { sync, ..HashConfig::default() };
        configured(&steps, |dir| HashLog::open(&hash, folder(dir)).unwrap());
    }
}

#[test]
fn every_engine_shows_whole_batches() {
    let sync = SyncPolicy::Never;
    for config in [
        EngineConfig::Memory,
        EngineConfig::Lsm(LsmConfig { sync, ..LsmConfig::default() }),
        EngineConfig::Btree(BtreeConfig { sync, ..BtreeConfig::default() }),
        EngineConfig::Hash(HashConfig { sync, ..HashConfig::default() }),
    ] {
        let dir = tempfile::tempdir().unwrap();
        check_batches(&*super::open(&config, dir.path(), Box::new(Idle)).unwrap(), 500);
    }
}

#[test]
fn a_folder_of_one_engine_is_refused_by_all_others() {
    for own in EngineConfig::names().filter(|kind| *kind != "memory") {
        let dir = tempfile::tempdir().unwrap();
        let open = |kind: &str| {
            super::open(&EngineConfig::named(kind).unwrap(), dir.path(), Box::new(Idle))
        };
        let engine = open(own).unwrap();
        let write = Write::Put { key: "key".into(), value: "value".into() };
        engine.commit(vec![write]).unwrap();
        engine.close().unwrap();
        for other in EngineConfig::names().filter(|kind| !["memory", own].contains(kind)) {
            let error = open(other).map(|_| ()).unwrap_err().to_string();
            let expected = format!("of the engine `{own}`; the settings say `{other}`");
            assert!(error.contains(&expected), "{error}");
        }
        assert_eq!(
            open(own).unwrap().get(b"key").unwrap().unwrap(),
            "value",
            "nothing was changed"
        );
    }
}

#[test]
fn every_engine_that_keeps_anything_refuses_the_same() {
    for kind in EngineConfig::names().filter(|kind| *kind != "memory") {
        let dir = tempfile::tempdir().unwrap();
        let open = || super::open(&EngineConfig::named(kind).unwrap(), dir.path(), Box::new(Idle));
        let engine = open().unwrap();
        let error = open().map(|_| ()).unwrap_err().to_string();
        assert!(error.contains("in use by another process"), "{kind}: {error}");
        let put = |key: &'static str| Write::Put { key: key.into(), value: "1".into() };
        let long = Write::Remove { key: vec![7; wal::MAX_KEY_BYTES + 1].into() };
        let error = engine.commit(vec![put("b"), long]).unwrap_err().to_string();
        assert!(error.contains("a key of 65536 bytes; at most 65535"), "{kind}: {error}");
        engine.commit(Vec::new()).unwrap();
        engine.commit(vec![put("a")]).unwrap();
        assert_eq!(engine.get(b"a").unwrap().unwrap(), "1", "{kind}: a refusal is no failure");
        assert_eq!(engine.get(b"b").unwrap(), None, "{kind}: refused as a whole");
        engine.close().unwrap();
        engine.close().unwrap();
        let error = engine.commit(vec![put("a")]).unwrap_err().to_string();
        assert!(error.contains("the engine is closed"), "{kind}: {error}");
        if kind != "btree" {
            assert_eq!(engine.get(b"a").unwrap().unwrap(), "1", "{kind}: reads go on");
        }
        open().unwrap();
    }
}

#[test]
fn no_engine_acknowledges_a_commit_to_a_file_that_is_gone() {
    for (kind, extension) in [("lsm", "wal"), ("btree", "redb"), ("hash", "log")] {
        let dir = tempfile::tempdir().unwrap();
        let config = EngineConfig::named(kind).unwrap();
        let engine = super::open(&config, dir.path(), Box::new(Idle)).unwrap();
        let put = |key: &'static str| vec![Write::Put { key: key.into(), value: "1".into() }];
        engine.commit(put("a")).unwrap();
        let paths = dir.path().read_dir().unwrap().map(|it| it.unwrap().path());
        for path in paths.filter(|it| it.extension().is_some_and(|it| it == extension)) {
            std::fs::rename(&path, path.with_extension("away")).unwrap();
        }
        let error = engine.commit(put("b")).unwrap_err().to_string();
        assert!(error.contains("was removed or replaced"), "{kind}: {error}");
        assert!(engine.stats().is_read_only, "{kind}");
        assert_eq!(engine.get(b"a").unwrap().unwrap(), "1", "{kind}: reads go on");
    }
}

#[test]
fn a_folder_with_files_of_others_is_refused() {
    for kind in ["btree", "hash"] {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("letters.txt"), "dear").unwrap();
        let config = EngineConfig::named(kind).unwrap();
        let error = super::open(&config, dir.path(), Box::new(Idle)).map(|_| ()).unwrap_err();
        let error = error.to_string();
        assert!(error.contains("not a folder of this engine"), "{kind}: {error}");
        assert!(error.contains("letters.txt"), "{kind}: {error}");
    }
}

#[test]
fn with_interval_a_commit_is_synchronised_soon() {
    let sync = SyncPolicy::Interval;
    for config in [
        EngineConfig::Lsm(LsmConfig { sync, sync_interval_ms: 5, ..LsmConfig::default() }),
        EngineConfig::Btree(BtreeConfig { sync, sync_interval_ms: 5, ..BtreeConfig::default() }),
        EngineConfig::Hash(HashConfig { sync, sync_interval_ms: 5, ..HashConfig::default() }),
    ] {
        let dir = tempfile::tempdir().unwrap();
        let engine = super::open(&config, dir.path(), Box::new(Idle)).unwrap();
        let before = engine.stats().wal_syncs;
        engine.commit(vec![Write::Put { key: "a".into(), value: "1".into() }]).unwrap();
        while engine.stats().wal_syncs == before {
            std::thread::yield_now();
        }
    }
}

#[test]
fn every_engine_returns_space_when_compacted_beside_reads_and_writes() {
    for kind in EngineConfig::names().filter(|kind| *kind != "memory") {
        let dir = tempfile::tempdir().unwrap();
        let open = || super::open(&EngineConfig::named(kind).unwrap(), dir.path(), Box::new(Idle));
        let key = |number: u64| Bytes::from(number.to_string());
        let value = |number: u64| -> Bytes {
            let word = |at: u64| table::hash(&(number * 1_000 + at).to_le_bytes()).to_le_bytes();
            (0..1_000).flat_map(word).collect()
        };
        let put = |number| Write::Put { key: key(number), value: value(number) };
        let engine = open().unwrap();
        engine.commit((0..1_000).map(put).collect()).unwrap();
        engine.compact().unwrap();
        let full = engine.stats().table_bytes;
        engine.commit((0..990).map(|it| Write::Remove { key: key(it) }).collect()).unwrap();
        std::thread::scope(|scope| {
            scope.spawn(|| engine.compact().unwrap());
            for number in 1_000..1_010 {
                engine.commit(vec![put(number)]).unwrap();
                assert_eq!(engine.get(&key(number)).unwrap(), Some(value(number)), "{kind}");
            }
        });
        let Stats { table_bytes, spare_bytes, .. } = engine.stats();
        assert!(table_bytes + spare_bytes < full / 3, "{kind}: {table_bytes} of {full}");
        engine.close().unwrap();
        assert!(engine.compact().is_err(), "{kind}");
        let left = open().unwrap().scan(Bound::Unbounded, Bound::Unbounded, 99).unwrap();
        assert_eq!(left.len(), 20, "{kind}");
    }
}
