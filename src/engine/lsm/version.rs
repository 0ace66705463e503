//! The SSTables of all levels. A [`Version`] never changes: each flush or compaction creates a new
//! one, which shares the unchanged runs with the one before.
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
use crate::entry::Found;
use crate::keys::head;
use crate::table::{self, BlockCache, Table};
use bytes::Bytes;
use quorate_storage::EngineError;
use quorate_strategies::compaction::TableMeta;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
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
    /// The memory of the filters and pinned indexes.
    pub memory_bytes: u64,
    pub id: u64,
    pub min_sequence: u64,
    pub max_sequence: u64,
    /// The first bytes of the last key of each SSTable. Most searches need nothing else.
    last_heads: Vec<u64>,
}

impl Run {
    /// If two of the SSTables overlap, returns the id of one of them as the error.
    fn new(id: u64, mut tables: Vec<Arc<Table>>) -> Result<Self, u64> {
        tables.sort_by(|a, b| a.first_key().cmp(b.first_key()));
        if let Some(pair) = tables.windows(2).find(|it| it[0].last_key() >= it[1].first_key()) {
            return Err(pair[1].id());
        }
        Ok(Run {
            id,
            bytes: tables.iter().map(|table| table.bytes()).sum(),
            entries: tables.iter().map(|table| table.entries()).sum(),
            memory_bytes: tables.iter().map(|table| table.memory_bytes() as u64).sum(),
            min_sequence: tables.iter().map(|it| it.min_sequence()).min().unwrap_or_default(),
            max_sequence: tables.iter().map(|it| it.max_sequence()).max().unwrap_or_default(),
            last_heads: tables.iter().map(|table| head(table.last_key())).collect(),
            tables: tables.into(),
        })
    }

    /// The SSTables that overlap the keys from `first` to `last`.
    pub fn within(&self, first: &[u8], last: &[u8]) -> &[Arc<Table>] {
        let rest = &self.tables[self.tables.partition_point(|it| it.last_key() < first)..];
        &rest[..rest.partition_point(|it| it.first_key() <= last)]
    }

    /// Some of its SSTables, with their place.
    pub(crate) fn at_level(
        &self,
        level: u32,
        tables: &[Arc<Table>],
    ) -> impl Iterator<Item = LevelTable> {
        tables.iter().map(move |table| LevelTable { level, run: self.id, table: Arc::clone(table) })
    }

    /// The only SSTable of the run that may have the key.
    fn candidate(&self, key: &[u8]) -> Option<&Arc<Table>> {
        let wanted = head(key);
        let low = self.last_heads.partition_point(|last| *last < wanted);
        let equal = self.last_heads[low..].partition_point(|last| *last == wanted);
        let at = low + self.tables[low..low + equal].partition_point(|it| it.last_key() < key);
        self.tables.get(at).filter(|table| table.first_key() <= key)
    }
}

#[derive(Clone, Default)]
struct Level {
    /// The sorted runs, newest first.
    runs: Vec<Arc<Run>>,
    /// Whether all entries of a run are newer than those of the next run. Then a lookup can search
    /// the runs in their order.
    ordered: bool,
}

impl Level {
    /// Removes and adds SSTables of the run `id`.
    fn edit(
        &mut self,
        id: u64,
        removed: &BTreeSet<u64>,
        added: Vec<Arc<Table>>,
    ) -> Result<(), u64> {
        let old = self.runs.iter().position(|run| run.id == id).map(|at| self.runs.remove(at));
        let old_tables = old.iter().flat_map(|run| run.tables.iter());
        let remaining = old_tables.filter(|table| !removed.contains(&table.id())).cloned();
        let tables: Vec<_> = remaining.chain(added).collect();
        if !tables.is_empty() {
            self.runs.push(Arc::new(Run::new(id, tables)?));
        }
        self.runs.sort_by_key(|run| Reverse((run.max_sequence, run.id)));
        self.ordered = self.runs.windows(2).all(|it| it[0].min_sequence > it[1].max_sequence);
        Ok(())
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

#[derive(Clone, Default)]
pub struct Version {
    levels: Vec<Level>,
    pub blobs: Blobs,
    /// How many bytes of each file of large values are still used.
    live_blob_bytes: BTreeMap<u64, u64>,
}

impl Version {
    /// Creates a version. If two SSTables of a run overlap, returns the id of one of them as the
    /// error.
    pub fn new(tables: impl IntoIterator<Item = LevelTable>, blobs: Blobs) -> Result<Self, u64> {
        let mut version = Version { blobs, ..Version::default() };
        version.edit(&[], &Vec::from_iter(tables))?;
        Ok(version)
    }

    /// Some SSTables of one version, to search only them. Each may be given several times.
    pub fn part(tables: impl IntoIterator<Item = LevelTable>) -> Self {
        let by_id: BTreeMap<_, _> = tables.into_iter().map(|it| (it.table.id(), it)).collect();
        Version::new(by_id.into_values(), Blobs::default()).expect("they were one version")
    }

    /// Returns a new version without the SSTables `removed`, and with those in `added`. Files of
    /// large values are dropped if no SSTable uses them any more.
    pub fn with(
        &self,
        removed: &[LevelTable],
        added: &[LevelTable],
        blobs: &[Arc<BlobFile>],
    ) -> Result<Self, u64> {
        let mut version = self.clone();
        blobs.iter().for_each(|blob| version.blobs.insert(Arc::clone(blob)));
        version.edit(removed, added)?;
        version.blobs.0.retain(|number, _| version.live_blob_bytes.contains_key(number));
        Ok(version)
    }

    /// Builds only those runs again that lose or gain an SSTable.
    fn edit(&mut self, removed: &[LevelTable], added: &[LevelTable]) -> Result<(), u64> {
        let mut changed: BTreeMap<(u32, u64), Vec<Arc<Table>>> = BTreeMap::new();
        for LevelTable { level, run, table } in added {
            changed.entry((*level, *run)).or_default().push(Arc::clone(table));
            for (number, bytes) in table.blob_references() {
                *self.live_blob_bytes.entry(*number).or_default() += bytes;
            }
        }
        for LevelTable { level, run, table } in removed {
            changed.entry((*level, *run)).or_default();
            for (number, bytes) in table.blob_references() {
                self.live_blob_bytes.entry(*number).and_modify(|live| *live -= bytes);
            }
        }
        self.live_blob_bytes.retain(|_, live| *live > 0);
        let removed = removed.iter().map(|old| old.table.id()).collect();
        for ((level, run), added) in changed {
            let level = level as usize;
            if self.levels.len() <= level {
                self.levels.resize_with(level + 1, Level::default);
            }
            self.levels[level].edit(run, &removed, added)?;
        }
        while self.levels.pop_if(|level| level.runs.is_empty()).is_some() {}
        Ok(())
    }

    /// How many bytes of the files of large values are still used.
    pub(crate) fn live_blob_bytes(&self) -> u64 {
        self.live_blob_bytes.values().sum()
    }

    /// The files of large values that are victims.
    pub(crate) fn large_values(&self) -> LargeValues {
        let is_victim = |blob: &&Arc<BlobFile>| {
            let live = self.live_blob_bytes.get(&blob.number()).copied().unwrap_or_default();
            live as f64 <= blob.bytes() as f64 * VICTIM_LIVE_SHARE
        };
        let victims = self.blobs.files().filter(is_victim).map(|it| (it.number(), Arc::clone(it)));
        let files = Blobs(victims.collect());
        LargeValues { victims: files.0.keys().copied().collect(), files }
    }

    /// The SSTable that uses the most bytes in victims.
    pub(crate) fn most_garbage_references(
        &self,
        is_idle: impl Fn(u64) -> bool,
    ) -> Option<LevelTable> {
        let LargeValues { victims, .. } = self.large_values();
        if victims.is_empty() {
            return None;
        }
        let garbage = |table: &LevelTable| -> u64 {
            let references = table.table.blob_references().iter();
            references.filter(|(file, _)| victims.contains(file)).map(|(_, bytes)| bytes).sum()
        };
        let idle = self.tables().filter(|table| is_idle(table.table.id()));
        let tables = idle.map(|table| (garbage(&table), table));
        tables.filter(|(bytes, _)| *bytes > 0).max_by_key(|(bytes, _)| *bytes).map(|(_, t)| t)
    }

    pub fn tables(&self) -> impl Iterator<Item = LevelTable> + '_ {
        self.runs().flat_map(|(level, run)| run.at_level(level, &run.tables))
    }

    /// The SSTables that overlap the keys from `first` to `last`.
    pub fn within(&self, first: &[u8], last: &[u8]) -> impl Iterator<Item = LevelTable> {
        self.runs().flat_map(move |(level, run)| run.at_level(level, run.within(first, last)))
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

    /// The newest entry of a key. `asks` is called for each SSTable that covers the key, newest
    /// first, and may leave it out.
    pub fn find(
        &self,
        key: &[u8],
        cache: &BlockCache,
        mut asks: impl FnMut(&Table) -> bool,
    ) -> Result<Option<Found>, EngineError> {
        let hash = table::hash(key);
        let look = |table: &Arc<Table>| {
            let may_have = asks(table) && table.may_contain(hash);
            may_have.then(|| table.get(key, hash, cache).transpose())?
        };
        self.search(key, look).transpose()
    }

    /// All sorted runs with their levels, newest first.
    pub fn runs(&self) -> impl Iterator<Item = (u32, &Run)> {
        (0..)
            .zip(&self.levels)
            .flat_map(|(level, tables)| tables.runs.iter().map(move |run| (level, &**run)))
    }

    pub fn run(&self, level: u32, id: u64) -> Option<&Run> {
        self.runs().find(|(at, run)| (*at, run.id) == (level, id)).map(|(_, run)| run)
    }

    /// The total size of the SSTables.
    pub fn table_bytes(&self) -> u64 {
        self.runs().map(|(_, run)| run.bytes).sum()
    }

    pub fn level0_runs(&self) -> usize {
        self.levels.first().map_or(0, |level| level.runs.len())
    }

    pub fn tables_per_level(&self) -> Vec<u64> {
        let count = |level: &Level| level.runs.iter().map(|run| run.tables.len() as u64).sum();
        self.levels.iter().map(count).collect()
    }

    pub(crate) fn entries_per_level(&self) -> Vec<u64> {
        self.levels.iter().map(|level| level.runs.iter().map(|run| run.entries).sum()).collect()
    }

    pub fn bytes_per_level(&self) -> Vec<u64> {
        self.levels.iter().map(|level| level.runs.iter().map(|run| run.bytes).sum()).collect()
    }
}

/// The size of an SSTable with its large values.
pub fn stored_bytes(table: &Table) -> u64 {
    table.bytes() + table.blob_references().iter().map(|(_, bytes)| bytes).sum::<u64>()
}
