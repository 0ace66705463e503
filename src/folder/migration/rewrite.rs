//! Builds the new engine beside the old one, and verifies it.

use super::install::{NEW, remove_all};
use super::plan::{Plan, Survey};
use super::{Migration, folder, legacy};
use crate::clock::wall_us;
use crate::error::FolderError;
use crate::log;
use bytes::Bytes;
use quorate_config::EngineConfig;
use quorate_engine::EngineError;
use quorate_engine::bulk::{self, Loader, Sorter};
use quorate_protocol::storage::{BOOTSTRAPPED, CHECKPOINT};
use quorate_strategies::conflict::{Record, Resolver};
use std::ops::ControlFlow::Continue;
use std::path::Path;
use std::time::{Duration, Instant};
use xxhash_rust::xxh3::{xxh3_64, xxh3_128_with_seed};

/// Allows for the prefix of a key, the engine's own fields and the note of a tombstone.
const RECORD_OVERHEAD: u64 = 64;
/// Allows for the write-ahead log and a compaction.
const ENGINE_OVERHEAD: u64 = 64 << 20;
const LOG_EVERY: Duration = Duration::from_secs(5);

impl Migration<'_> {
    pub(super) fn rewrite(
        &self,
        plan: &Plan,
        source: &Path,
        survey: &Survey,
    ) -> Result<(), FolderError> {
        let work = self.work();
        remove_all(&work)?;
        self.check(source, survey)?;
        let (Survey { records, bytes, .. }, data) = (survey, self.config.data.display());
        log::info!(%data, records, bytes, "migrating from data format 1");
        let built = self.build(plan, source, survey);
        if built.is_err() {
            // The disk may be full. The next attempt removes what remains.
            let _ = remove_all(&work);
        }
        built
    }

    fn check(&self, source: &Path, survey: &Survey) -> Result<(), FolderError> {
        if !self.config.join.is_empty() {
            let what = "found `join`; allowed: the node file that the data was written with";
            return Err(self.refusal(what.to_string()));
        }
        if let Some(first) = &survey.first_misfit {
            let Survey { misfits, records, .. } = survey;
            let found =
                format!("{misfits} of {records} records do not fit the node file: key {first}");
            if !self.force {
                return Err(self.refusal(format!(
                    "{found}. Use the node file that the data was written with, or see `--force` \
                     in `quorate engine migrate --help`"
                )));
            }
            log::warn!("{found}");
        }
        // One copy is for sorting. The pages of a B-tree are half full, and its file doubles.
        let is_tree = matches!(self.config.cluster.engine, EngineConfig::Btree(_));
        let copies = if is_tree { 5 } else { 2 };
        let needed = copies * (survey.bytes + survey.records * RECORD_OVERHEAD) + ENGINE_OVERHEAD;
        match (self.free_bytes)(source) {
            Some(free) if free < needed => {
                let (needed, free) = (needed.div_ceil(1 << 20), free >> 20);
                Err(self.refusal(format!("it needs {needed} MiB of free space; found {free} MiB")))
            }
            _ => Ok(()),
        }
    }

    fn build(&self, plan: &Plan, source: &Path, survey: &Survey) -> Result<(), FolderError> {
        let work = self.work();
        folder(&work).create()?;
        (self.after_step)();
        let (mut sorter, mut expected) = (Sorter::new(&work), Digest::default());
        let mut add = |key: &[u8], value: &[u8]| {
            expected.add(key, value);
            sorter.push(key, value)
        };
        add(&CHECKPOINT, &0_u64.to_be_bytes())?;
        if plan.is_complete() {
            add(&BOOTSTRAPPED, b"1")?;
        }
        let mut progress = Progress::start("sorting", Some(survey.records));
        legacy::read(source, &mut |key, value| {
            progress.advance();
            let value = match value.map(|value| plan.convert(key, value, self.force)) {
                Some(Ok(record)) => record.bytes().clone(),
                Some(Err(_)) if survey.misfits == 0 => {
                    return Err(EngineError::refused(source, "it changed during its migration"));
                }
                // No record is empty, so this stands for a removal.
                Some(Err(_)) | None => Bytes::new(),
            };
            add(&plan.routing.storage_key(key), &value).map(Continue)
        })?;
        self.load(sorter, survey, &mut expected)?;
        (self.after_step)();

        let mut progress = Progress::start("verifying", Some(expected.entries));
        let mut found = Digest::default();
        bulk::read(&work.join(NEW), &mut |key, value| {
            progress.advance();
            found.add(key, value.unwrap_or_default());
            Ok(Continue(()))
        })?;
        if found != expected {
            let what = "the new files do not match the old ones; check the disk and start again";
            return Err(self.refusal(what.to_string()));
        }
        Ok(())
    }

    /// Writes the last value of each key, and updates `expected` with what it drops and adds.
    fn load(
        &self,
        sorted: Sorter,
        survey: &Survey,
        expected: &mut Digest,
    ) -> Result<(), EngineError> {
        let (work, cluster) = (self.work(), &self.config.cluster);
        let (picker, resolver) =
            (cluster.strategies.compaction.build(), cluster.strategies.conflict.build());
        let mut loader = Loader::create(&cluster.engine, &work.join(NEW), picker, survey.bytes)?;
        let mut progress = Progress::start("writing", Some(expected.entries));
        let (mut sorted, mut notes) = (sorted.finish().peekable(), Sorter::new(&work));
        while let Some((key, value)) = sorted.next().transpose()? {
            progress.advance();
            if value.is_empty() || matches!(sorted.peek(), Some(Ok((next, _))) if *next == key) {
                expected.remove(&key, &value);
                continue;
            }
            loader.put(&key, &value)?;
            let record = Record::decode(value.into()).ok();
            if let Some((key, note)) = record.and_then(|it| self.note(&*resolver, &key, &it)) {
                expected.add(&key, &note);
                notes.push(&key, &note)?;
            }
        }
        for note in notes.finish() {
            let (key, note) = note?;
            loader.put(&key, &note)?;
        }
        loader.finish()
    }

    /// The entry by which format 3 finds a record to collect or prune. Format 1 did neither.
    pub(super) fn note(
        &self,
        resolver: &dyn Resolver,
        key: &[u8],
        record: &Record,
    ) -> Option<(Bytes, Bytes)> {
        let ends_ms = if resolver.wants_pruning(record) { 0 } else { record.ends_at_ms()? };
        let grace_ms = self.config.cluster.timing.grace_ms().into();
        let due_ms = ends_ms.max(wall_us() / 1_000).saturating_add(grace_ms);
        let fields = [due_ms, due_ms / 1_000, record.bytes().len() as u64].map(u64::to_be_bytes);
        Some(([b"t", key].concat().into(), fields.concat().into()))
    }
}

/// A checksum of a set of entries that does not depend on their order.
#[derive(Default, PartialEq)]
struct Digest {
    entries: u64,
    sum: u128,
}

impl Digest {
    fn add(&mut self, key: &[u8], value: &[u8]) {
        self.entries = self.entries.wrapping_add(1);
        self.sum = self.sum.wrapping_add(xxh3_128_with_seed(value, xxh3_64(key)));
    }

    fn remove(&mut self, key: &[u8], value: &[u8]) {
        self.entries = self.entries.wrapping_sub(1);
        self.sum = self.sum.wrapping_sub(xxh3_128_with_seed(value, xxh3_64(key)));
    }
}

/// Logs a phase when it starts, and every few seconds.
pub struct Progress {
    phase: &'static str,
    total: Option<u64>,
    done: u64,
    logged: Instant,
}

impl Progress {
    pub fn start(phase: &'static str, total: Option<u64>) -> Progress {
        log::info!(total, "migration: {phase}");
        Progress { phase, total, done: 0, logged: Instant::now() }
    }

    pub fn advance(&mut self) {
        self.done += 1;
        if self.done.is_multiple_of(64) && self.logged.elapsed() >= LOG_EVERY {
            self.logged = Instant::now();
            log::info!(done = self.done, total = self.total, "migration: {}", self.phase);
        }
    }
}
