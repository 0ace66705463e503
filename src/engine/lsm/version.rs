//! The SSTables of all levels. A [`Version`] never changes: each flush or compaction creates a new
//! one.
//!
//! ```text
//!   level 0   [c────m] [a──────z] [b──d]        each flush creates a sorted run
//!   level 1   [a──f][g──p][q──z]                one sorted run: its SSTables do not overlap
//!             [b──k][l──y]                      an older run; only some strategies have several
//! ```
//!
//! # Invariants
//!
//! * An entry is newer than all entries of the same key on deeper levels.
//! * If two SSTables of a level overlap, all sequence numbers of one are higher than those of the
//!   other. The one with the higher numbers is searched first.
//!
//! So the first SSTable that has a key has its newest entry. A compaction that would break this is
//! refused before it starts (`compaction::check`).
//!
//! Sequence numbers count the commits of this engine. They have nothing to do with the versions of
//! the protocol.

use super::blob::{BlobFile, Pointer};
use super::files;
use super::output::LargeValues;
use crate::disk::Folder;
use crate::keys::head;
use crate::table::Table;
use bytes::Bytes;
use quorate_storage::EngineError;
use quorate_strategies::compaction::TableMeta;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A file of large values is a victim if SSTables use at most this share of it. A compaction then
/// rewrites the values that are still used.
const VICTIM_LIVE_SHARE: f64 = 0.5;

/// An SSTable with its level and its sorted run.
#[derive(Clone)]
pub struct LevelTable {
    pub level: u32,
    pub run: u64,
    pub table: Arc<Table>,
}

impl LevelTable {
    pub fn meta(&self) -> TableMeta {
        self.table.meta(self.level, self.run)
    }
}

/// A sorted run: SSTables that do not overlap, in the order of their keys.
pub struct Run {
    pub tables: Arc<[Arc<Table>]>,
    /// The total size of the files.
    pub bytes: u64,
    pub entries: u64,
    /// The first bytes of the last key of each SSTable. Most searches need nothing else.
    last_heads: Vec<u64>,
    id: u64,
    max_sequence: u64,
}

impl Run {
    /// The only SSTable of the run that may have the key.
    fn candidate(&self, key: &[u8]) -> Option<&Arc<Table>> {
        let wanted = head(key);
        let low = self.last_heads.partition_point(|last| *last < wanted);
        let equal = self.last_heads[low..].partition_point(|last| *last == wanted);
        let at = low + self.tables[low..low + equal].partition_point(|it| it.last_key() < key);
        self.tables.get(at).filter(|table| table.first_key() <= key)
    }
}

#[derive(Default)]
struct Level {
    /// The sorted runs, newest first.
    runs: Vec<Run>,
    /// Whether all entries of a run are newer than those of the next run. Then a lookup can search
    /// the runs in their order.
    ordered: bool,
}

impl Level {
    fn new(mut tables: Vec<(u64, Arc<Table>)>) -> Self {
        tables.sort_by(|(a, left), (b, right)| {
            a.cmp(b).then_with(|| left.first_key().cmp(right.first_key()))
        });
        let run = |tables: &[(u64, Arc<Table>)]| Run {
            id: tables[0].0,
            last_heads: tables.iter().map(|(_, table)| head(table.last_key())).collect(),
            bytes: tables.iter().map(|(_, table)| table.bytes()).sum(),
            entries: tables.iter().map(|(_, table)| table.entries()).sum(),
            max_sequence: tables.iter().map(|(_, t)| t.max_sequence()).max().unwrap_or_default(),
            tables: tables.iter().map(|(_, table)| Arc::clone(table)).collect(),
        };
        let mut runs: Vec<Run> = tables.chunk_by(|(a, _), (b, _)| a == b).map(run).collect();
        runs.sort_by_key(|run| Reverse((run.max_sequence, run.id)));
        let oldest = |run: &Run| run.tables.iter().map(|table| table.min_sequence()).min();
        let ordered = runs.windows(2).all(|pair| oldest(&pair[0]) > Some(pair[1].max_sequence));
        Level { runs, ordered }
    }

    /// Adds the SSTables that may have the key to `found`, newest first.
    fn candidates<'a>(&'a self, key: &'a [u8], found: &mut Vec<&'a Arc<Table>>) {
        let start = found.len();
        found.extend(self.runs.iter().filter_map(|run| run.candidate(key)));
        if !self.ordered {
            found[start..].sort_by_key(|table| Reverse((table.max_sequence(), table.id())));
        }
    }
}

/// The files of large values that the SSTables use.
#[derive(Clone, Default)]
pub struct Blobs(BTreeMap<u64, Arc<BlobFile>>);

impl Blobs {
    /// Reads the value at a pointer. The folder is used only in error messages.
    pub fn read(&self, folder: &Folder, pointer: &Pointer) -> Result<Bytes, EngineError> {
        match self.0.get(&pointer.file) {
            Some(file) => file.read(pointer),
            None => {
                let path = folder.path_of(&files::blob(pointer.file));
                Err(EngineError::refused(&path, "a table points into it, but it is not known"))
            }
        }
    }

    pub fn files(&self) -> impl Iterator<Item = &Arc<BlobFile>> {
        self.0.values()
    }

    pub fn insert(&mut self, file: Arc<BlobFile>) {
        self.0.insert(file.number(), file);
    }

    pub fn contains(&self, number: u64) -> bool {
        self.0.contains_key(&number)
    }
}

#[derive(Default)]
pub struct Version {
    levels: Vec<Level>,
    pub blobs: Blobs,
}

impl Version {
    /// Creates a version. If two SSTables of a run overlap, returns the id of one of them as the
    /// error.
    pub fn new(tables: impl IntoIterator<Item = LevelTable>, blobs: Blobs) -> Result<Self, u64> {
        let mut levels: Vec<Vec<(u64, Arc<Table>)>> = Vec::new();
        for LevelTable { level, run, table } in tables {
            let level = level as usize;
            if levels.len() <= level {
                levels.resize_with(level + 1, Vec::new);
            }
            levels[level].push((run, table));
        }
        let levels: Vec<Level> = levels.into_iter().map(Level::new).collect();
        for run in levels.iter().flat_map(|level| &level.runs) {
            let crossed =
                run.tables.windows(2).find(|pair| pair[0].last_key() >= pair[1].first_key());
            if let Some(pair) = crossed {
                return Err(pair[1].id());
            }
        }
        Ok(Version { levels, blobs })
    }

    /// Returns a new version without the SSTables `removed`, and with those in `added`. Files of
    /// large values are dropped if no SSTable uses them any more.
    pub fn with(
        &self,
        removed: &[u64],
        added: &[LevelTable],
        blobs: &[Arc<BlobFile>],
    ) -> Result<Self, u64> {
        let remaining = self.tables().filter(|table| !removed.contains(&table.table.id()));
        let mut all = self.blobs.clone();
        blobs.iter().for_each(|blob| all.insert(Arc::clone(blob)));
        let mut version = Version::new(remaining.chain(added.iter().cloned()), all)?;
        let live = version.live_blob_bytes();
        version.blobs.0.retain(|number, _| live.contains_key(number));
        Ok(version)
    }

    /// How many bytes of each file of large values are still used.
    pub fn live_blob_bytes(&self) -> BTreeMap<u64, u64> {
        let mut live = BTreeMap::new();
        for table in self.tables() {
            for (number, bytes) in table.table.blob_references() {
                *live.entry(*number).or_default() += bytes;
            }
        }
        live
    }

    /// The files of large values, and which of them are victims.
    pub fn large_values(&self) -> LargeValues {
        let live = self.live_blob_bytes();
        let is_victim = |blob: &&Arc<BlobFile>| {
            let live = live.get(&blob.number()).copied().unwrap_or_default();
            live as f64 <= blob.bytes() as f64 * VICTIM_LIVE_SHARE
        };
        let victims = self.blobs.files().filter(is_victim).map(|blob| blob.number()).collect();
        LargeValues { files: self.blobs.clone(), victims }
    }

    /// The SSTable that uses the most bytes in victims.
    pub fn most_garbage_references(&self, is_idle: impl Fn(u64) -> bool) -> Option<LevelTable> {
        let LargeValues { victims, .. } = self.large_values();
        let garbage = |table: &LevelTable| -> u64 {
            let references = table.table.blob_references().iter();
            references.filter(|(file, _)| victims.contains(file)).map(|(_, bytes)| bytes).sum()
        };
        let idle = self.tables().filter(|table| is_idle(table.table.id()));
        let tables = idle.map(|table| (garbage(&table), table));
        tables.filter(|(bytes, _)| *bytes > 0).max_by_key(|(bytes, _)| *bytes).map(|(_, t)| t)
    }

    pub fn tables(&self) -> impl Iterator<Item = LevelTable> + '_ {
        (0..).zip(&self.levels).flat_map(|(level, tables)| {
            tables.runs.iter().flat_map(move |run| {
                let table = move |table: &Arc<Table>| LevelTable {
                    level,
                    run: run.id,
                    table: Arc::clone(table),
                };
                run.tables.iter().map(table)
            })
        })
    }

    /// Calls `look` for each SSTable that may have `key`, newest first, until it returns something.
    pub fn search<'a, T>(
        &'a self,
        key: &'a [u8],
        mut look: impl FnMut(&'a Arc<Table>) -> Option<T>,
    ) -> Option<T> {
        let mut unordered = Vec::new();
        for level in &self.levels {
            if level.ordered {
                let candidates = level.runs.iter().filter_map(|run| run.candidate(key));
                if let Some(answer) = candidates.into_iter().find_map(&mut look) {
                    return Some(answer);
                }
                continue;
            }
            unordered.clear();
            level.candidates(key, &mut unordered);
            if let Some(answer) = unordered.drain(..).find_map(&mut look) {
                return Some(answer);
            }
        }
        None
    }

    /// All sorted runs with their levels, newest first.
    pub fn runs(&self) -> impl Iterator<Item = (u32, &Run)> {
        (0..)
            .zip(&self.levels)
            .flat_map(|(level, tables)| tables.runs.iter().map(move |run| (level, run)))
    }

    pub fn level0_runs(&self) -> usize {
        self.levels.first().map_or(0, |level| level.runs.len())
    }

    pub fn tables_per_level(&self) -> Vec<u64> {
        let count = |level: &Level| level.runs.iter().map(|run| run.tables.len() as u64).sum();
        self.levels.iter().map(count).collect()
    }

    pub fn entries_per_level(&self) -> Vec<u64> {
        let entries = |run: &Run| run.tables.iter().map(|table| table.entries()).sum::<u64>();
        self.levels.iter().map(|level| level.runs.iter().map(entries).sum()).collect()
    }

    pub fn bytes_per_level(&self) -> Vec<u64> {
        let bytes = |run: &Run| run.tables.iter().map(|table| table.bytes()).sum::<u64>();
        self.levels.iter().map(|level| level.runs.iter().map(bytes).sum()).collect()
    }
}
