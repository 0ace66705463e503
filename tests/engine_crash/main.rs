//! `kill -9` at any moment: every acknowledged write is found again.
//!
//! ```text
//!   cycle:  victim writes ── kill ──► log's tail damaged? ──► victim opens ── kill? ──► check
//!                                                                                        │
//!   check:  verify and read the files ─► open ─► scan, get, multi_get, peek ─────────────┤
//!           all against the model ◄── verify ◄── close ◄─────────────────────────────────┘
//! ```
//!
//! The test runs its own binary a second time as the victim. What a killed process has written is
//! kept by the operating system. So every acknowledged write must be there, whatever `sync` says.
//! (Power failures are tested on the simulated disk, in the engine.) Folder and model are used for
//! several cycles, sometimes under other settings. RocksDB's `db_crashtest.py` works like this.
//!
//! `QUORATE_CRASH_CYCLES` and `QUORATE_CRASH_SEED` run more cycles and others. The seed decides
//! settings, batches and when to kill, but not how far the threads are by then: a failure may not
//! repeat. So the folder of a failure is kept, with a copy from before it was opened for the check.
#![allow(clippy::unwrap_used)]

mod injected;
mod model;
mod settings;
mod victim;

use model::{Entries, Model, WRITERS, Workload};
use quorate_engine::inspect::{Content, Inspection, Survey};
use quorate_engine::{Engine, Peek};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use settings::Settings;
use std::fs::{self, OpenOptions};
use std::ops::Bound::Unbounded;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};
use victim::{KillAt, Paths, Plan, Stage};

pub const TEST: &str = "acknowledged_writes_survive_kill_9";
/// Of a plain `cargo test`: every strategy and every durability.
const CYCLES: u64 = 10;
/// Cycles of one folder: few for the first ones, so that a plain run has every strategy.
const FIRST_FOLDER_CYCLES: u64 = 2;
const FOLDER_CYCLES: u64 = 10;

/// The engine's folder as the last kill left it, to look into a failure.
const BEFORE_CHECK: &str = "as_it_was";

/// What a run has done. Printed at its end.
#[derive(Default, Debug)]
struct Totals {
    cycles: u64,
    acknowledged_batches: u64,
    entries_compared: u64,
    /// At the end of each cycle: tables, those of them that a compaction wrote or moved, and files
    /// of large values.
    tables: u64,
    tables_below_level0: u64,
    blob_files: u64,
    kills_while_writing: u64,
    kills_while_opening: u64,
    kills_before_opening: u64,
    damaged_tails: u64,
    other_settings: u64,
}

/// One folder, and the model of what must be in it.
struct Case {
    folder: tempfile::TempDir,
    settings: Settings,
    /// The settings of the last victim.
    written_under: Settings,
    model: Model,
}

impl Case {
    fn new(turn: u64, random: &mut Xoshiro256PlusPlus) -> Self {
        let created_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
        let slots = [100, 500, 1_500][random.random_range(0..3)];
        let workload = Workload { seed: random.random(), slots, created_s };
        let settings = Settings::draw(turn, random);
        Case {
            folder: tempfile::tempdir().unwrap(),
            written_under: settings.clone(),
            settings,
            model: Model::new(workload),
        }
    }

    fn paths(&self) -> Paths {
        Paths(self.folder.path().to_path_buf())
    }

    /// Otherwise the victim may have been killed before there was anything to look at.
    fn has_batches(&self) -> bool {
        self.model.batches() != [0; WRITERS]
    }

    fn run_victim(&mut self, kill_at: KillAt) -> Result<Stage, String> {
        self.written_under = self.settings.clone();
        let plan = Plan { settings: self.settings.clone(), workload: self.model.workload, kill_at };
        let killed = victim::run(&self.paths(), &plan, self.model.batches())?;
        self.model.acknowledge(killed.acknowledged);
        Ok(killed.stage)
    }

    /// When the victim that writes is killed.
    fn kill_at(&self, random: &mut Xoshiro256PlusPlus) -> KillAt {
        let writer = random.random_range(0..WRITERS);
        let done = self.model.batches()[writer];
        let large = || {
            let skipped = (done + 1..).filter(|n| self.model.workload.is_large(writer, *n));
            skipped.take(3).last().unwrap_or(done + 1)
        };
        match random.random_range(0..10) {
            0..4 => KillAt::Acks(random.random_range(1..4_000)),
            4..7 => KillAt::Opens { us: random.random_range(0..500_000) },
            7 => KillAt::After { writer, n: large() },
            _ => KillAt::During { writer, n: large(), us: random.random_range(0..3_000) },
        }
    }

    fn cycle(
        &mut self,
        random: &mut Xoshiro256PlusPlus,
        totals: &mut Totals,
    ) -> Result<(), String> {
        let kill_at = self.kill_at(random);
        self.kill(kill_at, totals)?;
        let damaged = random.random_bool(0.3) && self.has_batches();
        // Of its own: what it draws depends on the log that it finds.
        let mut garbage = Xoshiro256PlusPlus::seed_from_u64(random.random());
        if damaged && damage_tail(&self.paths().engine(), &mut garbage)? {
            totals.damaged_tails += 1;
        }
        if random.random_bool(0.4) {
            for _ in 0..random.random_range(1..4) {
                let us = random.random_range(0..30_000);
                let at_once = random.random_bool(0.3);
                self.kill(
                    if at_once { KillAt::Started { us } } else { KillAt::Opens { us } },
                    totals,
                )?;
            }
        }
        if random.random_bool(0.25) {
            self.settings = Settings::redraw(random);
            totals.other_settings += 1;
        }
        copy(&self.paths().engine(), &self.folder.path().join(BEFORE_CHECK));
        self.check(totals)?;
        totals.cycles += 1;
        Ok(())
    }

    fn kill(&mut self, kill_at: KillAt, totals: &mut Totals) -> Result<(), String> {
        let before = self.model.batches().iter().sum::<u64>();
        match self.run_victim(kill_at)? {
            Stage::Started => totals.kills_before_opening += 1,
            Stage::Opens => totals.kills_while_opening += 1,
            Stage::Writes => totals.kills_while_writing += 1,
        }
        totals.acknowledged_batches += self.model.batches().iter().sum::<u64>() - before;
        Ok(())
    }

    /// Reads the files, opens the engine, compares everything, closes it and verifies the files.
    fn check(&mut self, totals: &mut Totals) -> Result<(), String> {
        let dir = self.paths().engine();
        if self.has_batches() {
            totals.entries_compared += self.check_files(&dir)?;
        }
        let engine = self.settings.open(&dir).map_err(text)?;
        let opened = self.check_engine(engine.as_ref());
        engine.close().map_err(text)?;
        totals.entries_compared += opened?;
        let survey = Inspection::open(&dir).map_err(text)?.verify();
        check_undamaged("as it was closed", &survey)?;
        let below = survey.tables.iter().filter(|table| table.place.is_some_and(|at| at.0 > 0));
        totals.tables_below_level0 += below.count() as u64;
        totals.tables += survey.tables.len() as u64;
        totals.blob_files += survey.blobs.len() as u64;
        Ok(())
    }

    fn check_files(&mut self, dir: &Path) -> Result<u64, String> {
        let folder = Inspection::open(dir).map_err(text)?;
        check_undamaged("as it was left", &folder.verify())?;
        let mut found = Entries::new();
        for entry in folder.entries(Unbounded, Unbounded).map_err(text)? {
            let entry = entry.map_err(text)?;
            let Content::Value(value) = entry.content else {
                return Err(format!("as it was left: {entry:?} is not a value"));
            };
            found.insert(entry.key, value);
        }
        self.model.check(&found).map_err(|what| format!("as it was left: {what}"))?;
        Ok(found.len() as u64)
    }

    fn check_engine(&mut self, engine: &dyn Engine) -> Result<u64, String> {
        let found = engine.scan(Unbounded, Unbounded, usize::MAX).map_err(text)?;
        let found: Entries = found.into_iter().collect();
        self.model.check(&found).map_err(|what| format!("scan: {what}"))?;
        let slots = self.model.workload.slots;
        let keys = (0..slots).flat_map(|slot| (0..WRITERS).map(move |w| model::key(w, slot)));
        let keys: Vec<_> = keys.collect();
        let (mut gets, mut peeks) = (Entries::new(), Entries::new());
        for key in &keys {
            let got = engine.get(key).map_err(text)?;
            let peeked = match engine.peek(key).map_err(text)? {
                Peek::Found(value) => Some(value),
                Peek::Absent => None,
                Peek::OnDisk => got.clone(),
            };
            gets.extend(got.map(|value| (key.clone(), value)));
            peeks.extend(peeked.map(|value| (key.clone(), value)));
        }
        self.model.check(&gets).map_err(|what| format!("get: {what}"))?;
        self.model.check(&peeks).map_err(|what| format!("peek: {what}"))?;
        let mut many = Entries::new();
        for keys in keys.chunks(100) {
            let asked: Vec<_> = keys.iter().map(|key| &key[..]).collect();
            let values = engine.multi_get(&asked).map_err(text)?;
            let pairs = keys.iter().zip(values);
            many.extend(pairs.filter_map(|(key, value)| Some((key.clone(), value?))));
        }
        self.model.check(&many).map_err(|what| format!("multi_get: {what}"))?;
        Ok((found.len() + gets.len() + peeks.len() + many.len()) as u64)
    }

    /// The failure of a cycle, with all that is needed to look into it.
    fn failed(self, seed: u64, cycle: u64, what: &str) -> ! {
        let settings = [&self.written_under, &self.settings]
            .map(|settings| serde_json::to_string(settings).unwrap());
        let [written, opened] = settings;
        let (workload, batches) = (self.model.workload, self.model.batches());
        let kept = self.folder.keep();
        panic!(
            "seed {seed}, cycle {cycle}: {what}\nwritten under: {written}\n\
             opened under: {opened}\nbatches: {batches:?} of \
             {workload:?}\nthe folder: {}\nplay: QUORATE_CRASH_SEED={seed} QUORATE_CRASH_CYCLES={} \
             cargo test --test engine_crash",
            kept.display(),
            cycle + 1
        )
    }
}

/// Copies the files of a folder, if there is one, into another that is new afterwards.
fn copy(from: &Path, to: &Path) {
    let _ = fs::remove_dir_all(to);
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).into_iter().flatten() {
        let entry = entry.unwrap();
        fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
    }
}

fn text(error: impl std::fmt::Display) -> String {
    error.to_string()
}

/// An error if a file is damaged.
fn check_undamaged(when: &str, survey: &Survey) -> Result<(), String> {
    let damage: Vec<_> = survey.damage.iter().map(text).chain(survey.unchecked.clone()).collect();
    if damage.is_empty() { Ok(()) } else { Err(format!("{when}: {}", damage.join("; "))) }
}

/// The newest segment of the log with records, and where they end.
fn log_end(dir: &Path) -> Result<Option<(PathBuf, u64)>, String> {
    let survey = Inspection::open(dir).map_err(text)?.stats();
    let last = survey.log.and_then(|log| log.segments.last().cloned());
    Ok(last.map(|segment| (dir.join(segment.name), segment.bytes)))
}

/// Half a record behind the log's end, as a write that was cut short leaves it: garbage, a piece of
/// the log's own, or zeros. Whether there was a log.
fn damage_tail(dir: &Path, random: &mut Xoshiro256PlusPlus) -> Result<bool, String> {
    let Some((path, end)) = log_end(dir)? else { return Ok(false) };
    let bytes = random.random_range(1..2_000);
    let mut garbage = vec![0; bytes];
    let file = OpenOptions::new().read(true).write(true).open(&path).unwrap();
    match random.random_range(0..3) {
        0 => random.fill(&mut garbage[..]),
        1 => {
            let from = random.random_range(0..end);
            garbage.truncate((end - from) as usize);
            file.read_exact_at(&mut garbage, from).unwrap();
        }
        _ => {}
    }
    file.write_all_at(&garbage, end).unwrap();
    Ok(true)
}

fn from_environment(name: &str) -> Option<u64> {
    let value = std::env::var(name).ok()?;
    Some(value.parse().unwrap_or_else(|_| panic!("{name} is `{value}`; allowed: a number")))
}

#[test]
fn acknowledged_writes_survive_kill_9() {
    if let Some(folder) = std::env::var_os(victim::VICTIM) {
        return victim::write_until_killed(Path::new(&folder));
    }
    let seed = from_environment("QUORATE_CRASH_SEED").unwrap_or(2026);
    let cycles = from_environment("QUORATE_CRASH_CYCLES");
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut totals = Totals::default();
    let (mut case, mut turn) = (Case::new(0, &mut random), 0);
    for cycle in 0..cycles.unwrap_or(CYCLES) {
        if cycle > 0
            && cycle.is_multiple_of(if cycle < CYCLES {
                FIRST_FOLDER_CYCLES
            } else {
                FOLDER_CYCLES
            })
        {
            turn += 1;
            case = Case::new(turn, &mut random);
        }
        if let Err(what) = case.cycle(&mut random, &mut totals) {
            case.failed(seed, cycle, &what);
        }
    }
    // Kills before the first write, or of an engine that compacts nothing, would prove little.
    assert!(totals.kills_while_writing > 0 && totals.acknowledged_batches > 0, "{totals:?}");
    assert!(totals.tables_below_level0 > 0, "{totals:?}");
    if cycles.is_some() {
        use std::io::Write;
        writeln!(std::io::stderr(), "{totals:#?}").unwrap();
    }
}
