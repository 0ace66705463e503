//! The LSM on a disk that loses power, fills up, fails and corrupts data, under every strategy and
//! every `sync` setting. `engine/crash/` explains the test.

use super::*;
use crate::crash::{
    LogKind, Scenario, Store, Subject, damage, kill_while_opening, run_seeds, seeds,
};
use crate::disk::Simulated;
use crate::disk::simulated::Operation;
use quorate_strategies::Family;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

const POLICIES: [SyncPolicy; 3] = [SyncPolicy::Always, SyncPolicy::Interval, SyncPolicy::Never];

/// An LSM as small as its settings allow, so that a hundred writes meet every path.
struct Tested {
    strategy: String,
    options: Options,
    /// Whether the steps that wait for compactions also return disk space.
    /// Then a commit of one value is ingested, too.
    reclaims: bool,
}

/// Strategies of this folder's tests, besides the registered ones: with so little data they reach
/// deeper levels.
const OWN: [&str; 2] = ["cascade", "eager"];

impl Tested {
    fn new(seed: u64) -> Self {
        let mut strategies: Vec<&str> = Compaction::entries().iter().map(|e| e.name).collect();
        strategies.extend(OWN);
        let strategy = strategies[seed as usize % strategies.len()].to_string();
        let sync = POLICIES[seed as usize / strategies.len() % POLICIES.len()];
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let mut one_of = |sizes: [u64; 3]| sizes[rng.random_range(0..3)];
        let options = Options {
            sync,
            log_id: seed,
            memtable_bytes: one_of([4_000, 10_000, 40_000]),
            segment_bytes: one_of([4_096, 8_192, 100_000]),
            wal_spares: one_of([0, 1, 4]) as usize,
            cache_bytes: one_of([0, 4_000, 100_000]),
            block_bytes: one_of([256, 1_024, 4_096]) as usize,
            block_hash_index: one_of([0, 1, 1]) == 1,
            bloom_bits: one_of([0, 10, 10]) as u32,
            monkey: one_of([0, 0, 1]) == 1,
            pin_index: one_of([0, 0, 1]) == 1,
            separate_bytes: one_of([u64::MAX, u64::MAX, 500]),
            spare_bytes: one_of([0, 5_000, u64::MAX]),
            slice_bytes: one_of([1_000, 5_000, u64::MAX]),
            spares_for_flushes: one_of([0, 0, 10_000]),
            compression: CompressionByLevel::Each(vec![Compression::Lz4, Compression::Zstd]),
            inline: true,
            now_s: Arc::new(|| 0),
            ..options()
        };
        Tested { strategy, options, reclaims: false }
    }

    fn picker(&self) -> Box<dyn Picker> {
        match self.strategy.as_str() {
            "cascade" => Box::new(Cascade),
            "eager" => Box::new(Eager { at: 3 }),
            name => Choice::<Compaction>::named(name).unwrap().build(),
        }
    }
}

impl Subject for Tested {
    fn name(&self) -> String {
        format!("lsm, {}, sync {:?}", self.strategy, self.options.sync)
    }

    fn sync(&self) -> SyncPolicy {
        self.options.sync
    }

    fn open(&self, disk: &Simulated) -> Result<Box<dyn Store>, EngineError> {
        let folder = Folder::new(Arc::new(disk.clone()), Path::new("/db"));
        let lsm = Lsm::open_with(folder, self.options.clone(), self.picker(), Salvage::No)?;
        Ok(if self.reclaims { Box::new(Reclaiming(lsm)) } else { Box::new(lsm) })
    }
}

struct Reclaiming(Lsm);

impl Store for Reclaiming {
    fn commit(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError> {
        match &batch[..] {
            [Write::Put { key, value }] if key.len() <= crate::wal::MAX_KEY_BYTES => {
                self.0.ingest(&[quorate_storage::Entry { key, value, expires_s: 0 }])
            }
            _ => self.0.commit_with(batch, sync),
        }
    }

    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        Engine::get(&self.0, key)
    }

    fn everything(&self) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        self.0.everything()
    }

    fn flush(&self) -> Result<(), EngineError> {
        self.0.flush().and_then(|()| self.0.compact())
    }

    fn settle(&self) -> Result<(), EngineError> {
        self.0.tree.join_fragments()?;
        self.0.tree.reclaim().and_then(|_| self.0.settle())
    }

    fn close(&self) -> Result<(), EngineError> {
        Engine::close(&self.0)
    }
}

fn tested(seed: u64) -> Box<dyn Subject> {
    Box::new(Tested::new(seed))
}

#[test]
fn a_crash_while_it_opens_loses_nothing() {
    assert!(kill_while_opening(tested(0).as_ref()) > 5);
}

#[test]
fn simulated_crashes_lose_nothing_that_was_durable() {
    let test = "engine::lsm::tests::crash::simulated_crashes";
    let totals = run_seeds(test, seeds(150), Scenario::new, tested);
    assert!(totals.crashes >= totals.scenarios, "{totals:?}");
    // An edit of the manifest that was torn at the border of two sectors.
    run_seeds(test, 3_318..3_319, Scenario::new, tested);
}

#[test]
fn crashes_while_spans_are_rewritten_lose_nothing_and_bring_nothing_back() {
    let test = "engine::lsm::tests::crash::crashes_while_spans";
    let reclaiming = |seed| Box::new(Tested { reclaims: true, ..Tested::new(seed) }) as _;
    let totals = run_seeds(test, seeds(70), Scenario::new, reclaiming);
    assert!(totals.crashes >= totals.scenarios, "{totals:?}");
}

/// Each operation at which a disk can fill up or fail.
const FAULTS: &[(Operation, &str)] = &[
    (Operation::Write, ".wal"),
    (Operation::Sync, ".wal"),
    (Operation::Create, "spare"),
    (Operation::Write, "spare"),
    (Operation::Sync, "spare"),
    (Operation::Rename, "spare"),
    (Operation::Create, ".table"),
    (Operation::Write, ".table"),
    (Operation::Sync, ".table"),
    (Operation::Read, ".table"),
    (Operation::Create, ".manifest"),
    (Operation::Write, ".manifest"),
    (Operation::Sync, ".manifest"),
    (Operation::Create, "replace.tmp"),
    (Operation::Write, "replace.tmp"),
    (Operation::Sync, "replace.tmp"),
    (Operation::Rename, "replace.tmp"),
    (Operation::SyncDir, "/db"),
];

#[test]
fn a_failing_disk_makes_it_read_only_and_loses_nothing() {
    let test = "engine::lsm::tests::crash::a_failing_disk";
    for fault in FAULTS {
        let with_fault = |seed| Scenario::with_faults(seed, std::slice::from_ref(fault));
        let totals = run_seeds(test, seeds(10), with_fault, tested);
        assert!(totals.failures > 0, "{fault:?} never struck");
    }
}

#[test]
fn flipped_bits_are_named_or_harmless() {
    let test = "engine::lsm::tests::crash::flipped_bits";
    let log = LogKind { kind: ".wal", proves: true };
    let seen = damage(test, seeds(30), tested, log);
    let noticed = |kind: &str| seen[kind].refused + seen[kind].detected;
    for kind in [".table", ".blob", ".manifest", ".wal", "CURRENT"] {
        assert!(noticed(kind) > 0, "{kind}: {seen:?}");
    }
    // Each byte of these counts, and none of them can be doubted away.
    assert_eq!(seen["CURRENT"].harmless + seen[".manifest"].harmless, 0, "{seen:?}");
    assert!(seen[".blob"].most_keys <= 1, "a damaged value takes no other: {seen:?}");
}
