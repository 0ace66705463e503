//! The crash test. It runs random steps on a simulated disk until a crash, opens the store again,
//! and compares it with a model. It does this thousands of times, with different seeds.
//!
//! ```text
//!   seed ─► Scenario: runs of steps ─► drive ─► Subject, Store (an engine) ─► Simulated disk
//!              ▲                        │                                           │
//!              │ fewer steps            ├─► Model: what may be found ◄─ what is ◄───┘ crash, kill
//!              └──── shrink ◄─ Failure ─┘
//! ```
//!
//! A run opens the store, makes some steps, and ends with a power failure or a crash of the
//! process. This may happen at any time, also while the store is being opened.
//!
//! The next run must find all durable commits. It may also find some later commits, but without
//! gaps, and never a part of a batch. If only the process has crashed, it must find all
//! acknowledged commits. During a run, a read must return exactly what was acknowledged.
//!
//! # Invariants
//!
//! * A scenario depends only on its seed. If it fails, the test prints the seed and the shortest
//!   scenario that still fails.
//! * `toy.rs` has stores with known bugs. The crash test must find all of them.
//!
//! # Caveats
//!
//! Only one thread commits. `tests/engine_crash/` tests several threads on a real disk.

#![allow(clippy::unwrap_used)]

mod damage;
mod drive;
mod logged;
mod model;
mod scenario;
mod shrink;
mod toy;

pub use damage::{LogKind, damage};
pub(crate) use drive::run_scenario;
pub use drive::{Failure, Store, Subject};
pub use scenario::Scenario;

use super::Write;
use super::disk::Simulated;
use quorate_config::SyncPolicy;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// How much to try: `QUORATE_CRASH_SCENARIOS` scenarios of up to eight crashes, from the seed
/// `QUORATE_CRASH_SEED` on, or else what the test itself finds enough.
pub fn seeds(otherwise: u64) -> std::ops::Range<u64> {
    let number = |name: &str| std::env::var(name).ok().map(|text| text.parse::<u64>().unwrap());
    let first = number("QUORATE_CRASH_SEED").unwrap_or(1);
    first..first + number("QUORATE_CRASH_SCENARIOS").unwrap_or(otherwise)
}

/// The summary of several scenarios.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Totals {
    pub scenarios: u64,
    pub crashes: u64,
    pub commits: u64,
    /// The number of runs that have ended because of a disk error.
    pub failures: u64,
}

/// Runs the scenario of a seed; panics count as failures.
pub fn attempt(subject: &dyn Subject, scenario: &Scenario) -> Result<Totals, Failure> {
    catch_unwind(AssertUnwindSafe(|| run_scenario(subject, scenario))).unwrap_or_else(|panic| {
        let text = panic.downcast_ref::<String>().cloned();
        let text = text.or_else(|| panic.downcast_ref::<&str>().map(|text| text.to_string()));
        Err(Failure { run: 0, step: 0, what: format!("panic: {}", text.unwrap_or_default()) })
    })
}

/// Runs the scenarios of many seeds; `subject` may choose by seed. Panics at the first failure with
/// all that is needed to see it again.
pub(crate) fn run_seeds(
    test: &str,
    seeds: std::ops::Range<u64>,
    scenario: impl Fn(u64) -> Scenario,
    subject: impl Fn(u64) -> Box<dyn Subject>,
) -> Totals {
    let mut sum = Totals::default();
    for seed in seeds {
        let (scenario, subject) = (scenario(seed), subject(seed));
        match attempt(subject.as_ref(), &scenario) {
            Ok(totals) => {
                sum.scenarios += totals.scenarios;
                sum.crashes += totals.crashes;
                sum.commits += totals.commits;
                sum.failures += totals.failures;
            }
            Err(failure) => {
                let (small, again) = shrink::shrink(subject.as_ref(), &scenario, &failure);
                panic!(
                    "{}: {failure}\n\nagain: QUORATE_CRASH_SEED={seed} QUORATE_CRASH_SCENARIOS=1 \
                     cargo test --lib {test}\n\nsmallest scenario that fails: {again}\n{small}",
                    subject.name()
                );
            }
        }
    }
    sum
}

/// Kills a process at each change of the disk while it opens a new store. The next process opens
/// the store, commits, and then the power fails. This finds stores that rely on data in the page
/// cache. Returns the number of changes.
pub(crate) fn kill_while_opening(subject: &dyn Subject) -> u64 {
    let is_done = |changes: &u64| {
        let disk = Simulated::new(*changes);
        disk.crash_after(*changes);
        let opened = subject.open(&disk);
        let is_done = opened.is_ok() && disk.has_power();
        let disk = disk.kill();
        drop(opened);
        (0..8).for_each(|cut| commit_and_cut(subject, &disk.clone_state(), (*changes, cut)));
        is_done
    };
    (1..).find(is_done).unwrap()
}

fn commit_and_cut(subject: &dyn Subject, disk: &Simulated, (changes, cut): (u64, u64)) {
    let store = subject.open(disk).unwrap();
    let write = Write::Put { key: "key".into(), value: "value".into() };
    store.commit(vec![write], Some(SyncPolicy::Always)).unwrap();
    let disk = disk.crash(cut);
    drop(store);
    let found = subject.open(&disk).unwrap().get(b"key").unwrap();
    let name = subject.name();
    assert_eq!(found, Some("value".into()), "{name}: change {changes}, power cut {cut}");
}
