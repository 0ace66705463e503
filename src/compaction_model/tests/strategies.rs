//! What each strategy costs, against the literature and against the others.

use super::{MACHINE, choice, workload};
use crate::{Workload, run};
use serde_json::{Value, json};

#[derive(Clone, Copy, Debug)]
struct Cost {
    /// Bytes written by flushes and jobs over those flushed.
    writes: f64,
    /// Bytes of the tables over those that are live, less 1, in the mean over time.
    space: f64,
    /// The same at the worst moment, when a job's inputs and output are both there.
    worst_space: f64,
}

/// Measured from a part of the load on, from 0 to 1.
fn cost(load: &Workload, name: &str, settings: Value, from: f64) -> Cost {
    let outcome = run(load, MACHINE, &*choice(name, settings).build(), 60, 1).unwrap();
    let start = (outcome.samples.len() as f64 * from) as usize;
    let (before, measured) = outcome.samples.split_at(start);
    let (first, last) = (before[start - 1].counters, outcome.counters);
    let flushed = last.flushed_bytes - first.flushed_bytes;
    let compacted = last.compaction_written_bytes - first.compaction_written_bytes;
    let space: f64 = measured.iter().map(|sample| sample.space).sum();
    let worst_space = measured.iter().map(|sample| sample.worst_space).fold(0.0, f64::max);
    Cost {
        writes: 1.0 + compacted / flushed,
        space: space / measured.len() as f64 - 1.0,
        worst_space: worst_space - 1.0,
    }
}

/// Overwrites keys at random: twice to fill, then four times under measurement. The data is as
/// large as so many memtables.
fn cost_of(name: &str, settings: Value, memtables: u64) -> Cost {
    let records = memtables * workload().inserts_per_flush();
    let load = Workload { records, operations: 5 * records, ..workload() };
    cost(&load, name, settings, 1.0 / 3.0)
}

fn by_default(name: &str, memtables: u64) -> Cost {
    cost_of(name, json!({}), memtables)
}

/// The orders of the literature (Dostoevsky, SIGMOD 2018, Figure 5; RocksDB, FAST 2021, Table 3):
/// who rewrites more has fewer stale entries to keep and less to hold twice.
#[test]
fn what_saves_writes_costs_space() {
    let (leveled, lazy) = (by_default("leveled", 100), by_default("lazy_leveled", 100));
    let tiered = by_default("size_tiered", 100);
    assert!(leveled.writes > 1.2 * lazy.writes, "{leveled:?} {lazy:?}");
    assert!(lazy.writes > 1.2 * tiered.writes, "{lazy:?} {tiered:?}");
    assert!(leveled.worst_space < lazy.worst_space, "{leveled:?} {lazy:?}");
    assert!(lazy.worst_space < tiered.worst_space, "{lazy:?} {tiered:?}");
    // In the mean the two with one last run are alike: both keep 1/T above it.
    assert!(leveled.space < 0.13 && lazy.space < 0.2, "{leveled:?} {lazy:?}");
    assert!(tiered.space > 3.0 * lazy.space, "{lazy:?} {tiered:?}");
}

#[test]
fn unified_reaches_from_beyond_tiered_to_beyond_leveled() {
    let unified = |scaling: &str| cost_of("unified", json!({"scaling": scaling}), 50);
    let (tiered, leveled) = (unified("T10"), unified("L10"));
    let between = unified("N");
    assert!(tiered.writes < by_default("size_tiered", 50).writes, "{tiered:?}");
    assert!(leveled.writes > by_default("leveled", 50).writes, "{leveled:?}");
    assert!(tiered.writes < between.writes && between.writes < leveled.writes, "{between:?}");
    assert!(leveled.space < tiered.space, "{leveled:?} {tiered:?}");
}

/// RocksDB in production: 16.07 against 4.8 at 9.5 % of space (FAST 2021, Table 3).
#[test]
fn leveled_and_tiered_are_as_far_apart_as_in_the_literature() {
    let (leveled, tiered) = (by_default("leveled", 100), by_default("size_tiered", 100));
    let ratio = leveled.writes / tiered.writes;
    assert!((2.5..=4.5).contains(&ratio), "{ratio}: {leveled:?} {tiered:?}");
    assert!(leveled.space <= 0.13, "{leveled:?}");
}

/// The default base is no worse than RocksDB's 256 MiB.
#[test]
fn the_default_base_saves_writes() {
    let with_base = |mib| cost_of("leveled", json!({"base_mib": mib, "level0_wait": 1}), 50);
    let (ours, theirs) = (with_base(512), with_base(256));
    assert!(ours.writes <= theirs.writes && ours.space <= theirs.space, "{ours:?} {theirs:?}");
}

/// Level 0 waits where a merge does not pay: worth more than the room that it takes meanwhile.
#[test]
fn waiting_for_more_saves_writes() {
    let waits = |times| cost_of("leveled", json!({"level0_wait": times}), 50);
    let (never, twice) = (waits(1), waits(2));
    assert!(twice.writes < 0.95 * never.writes, "{twice:?} {never:?}");
    assert!(twice.space < never.space + 0.02, "{twice:?} {never:?}");
}

/// New keys that live for 64 s, about a memtable of them each second. Measured once the first have
/// expired.
fn cost_of_aging(name: &str, settings: Value) -> Cost {
    let records = 6 * 64 * workload().inserts_per_flush();
    let load = Workload { records, operations: 0, ttl_s: 64, ..workload() };
    cost(&load, name, settings, 1.0 / 6.0)
}

/// What time windows are for: data that ages is hardly rewritten, and gone soon after it expired.
#[test]
fn time_windows_drop_what_the_others_carry_along() {
    let windows = cost_of_aging("time_window", json!({"window_s": 8}));
    let tiered = cost_of_aging("size_tiered", json!({}));
    let leveled = cost_of_aging("leveled", json!({}));
    assert!(windows.writes < tiered.writes, "{windows:?} {tiered:?}");
    assert!(2.0 * windows.writes < leveled.writes, "{windows:?} {leveled:?}");
    assert!(2.0 * windows.space < tiered.space, "{windows:?} {tiered:?}");
}

#[test]
fn the_cost_of_reads_does_not_depend_on_when_samples_are_taken() {
    let (load, leveled) = (workload(), choice("leveled", json!({})).build());
    let [often, in_step] = [1, 4].map(|every| {
        let count = load.flushes().div_ceil(every) as usize;
        let samples = run(&load, MACHINE, &*leveled, count, 1).unwrap().samples;
        samples.iter().map(|it| it.reads.runs).sum::<f64>() / samples.len() as f64
    });
    assert!((in_step / often - 1.0).abs() < 0.05, "{in_step} against {often}");
}
