//! Opens the folder of an engine. Reads the manifest, opens the SSTables, and replays the log. Then
//! deletes the files that are not needed.

use super::blob::BlobFile;
use super::files::{self, Kind};
use super::manifest::{self, Contents, Manifest};
use super::options::Options;
use super::tree::Tree;
use super::version::{Blobs, LevelTable, Version};
use super::version_set::{SuperVersion, VersionSet};
use crate::disk::Folder;
use crate::memtable::Memtable;
use crate::table::Table;
use crate::wal::{self, Log, Replayed, Salvage};
use quorate_config::SyncPolicy;
use quorate_storage::EngineError;
use quorate_strategies::compaction::Picker;
use std::path::Path;
use std::sync::Arc;

/// Restores all durable data. Files are deleted only after everything was checked.
pub fn recover(
    folder: Folder,
    options: Options,
    picker: Box<dyn Picker>,
    salvage: Salvage,
) -> Result<(Tree, Replayed), EngineError> {
    let files = files::list(&folder)?;
    if salvage == Salvage::No {
        files::check_salvage(&folder, &files)?;
    }
    let (old_number, contents) = match manifest::load(&folder)? {
        Some((number, contents)) => (number, contents),
        None => (0, fresh(&folder, &files)?),
    };
    let version = open_tables(&folder, &contents, options.pin_index)?;
    let mut memtables = Memtables::new(&options);
    let flushed_sequence = contents.flushed_sequence;
    let replayed = wal::replay(&folder, flushed_sequence, salvage, |sequence, key, item| {
        memtables.put(sequence, key, item);
        Ok(())
    })?;
    report(folder.path(), &contents, &replayed);
    let highest = |number: fn(Kind) -> Option<u64>| {
        files.iter().filter_map(|(_, kind)| number(*kind)).max().unwrap_or_default()
    };
    let next_file = 1 + highest(|kind| match kind {
        Kind::Table(number) | Kind::Spare(number) | Kind::Blob(number) => Some(number),
        _ => None,
    });
    let next_manifest =
        1 + highest(|kind| if let Kind::Manifest(n) = kind { Some(n) } else { None });
    let manifest = Manifest::create(&folder, next_manifest.max(old_number + 1), contents)?;
    remove_orphans(&folder, &files, &manifest, &version, salvage)?;
    let current = memtables.into_super_version(replayed.last_sequence, version);
    let table_bytes = current.version.table_bytes();
    let log = Log::start(&folder, log_settings(&options), &replayed)?;
    let versions = VersionSet::new(&folder, current, manifest, next_file, options.spare_bytes);
    versions.spares.set_table_bytes(table_bytes);
    versions.spares.adopt()?;
    Ok((Tree::new(folder, options, picker, versions, log), replayed))
}

pub(crate) fn log_settings(options: &Options) -> wal::Settings {
    wal::Settings {
        segment_bytes: options.segment_bytes,
        spares: options.wal_spares,
        log_id: options.log_id,
        zeros: options.sync == SyncPolicy::Always,
    }
}

/// The contents of a new engine. Fails if the folder has data, because then its file CURRENT was
/// lost.
pub fn fresh(folder: &Folder, files: &[(String, Kind)]) -> Result<Contents, EngineError> {
    let is_data = |kind: &Kind| matches!(kind, Kind::Table(_) | Kind::Log | Kind::Blob(_));
    match files.iter().find(|(_, kind)| is_data(kind)) {
        Some((name, _)) => {
            let what = format!("CURRENT is missing, but there is data: {name}");
            Err(files::missing(folder.path(), &what))
        }
        None => Ok(Contents::default()),
    }
}

/// Opens all SSTables that the manifest names, and the files of large values that they use.
pub(crate) fn open_tables(
    folder: &Folder,
    contents: &Contents,
    pin_index: bool,
) -> Result<Version, EngineError> {
    let mut tables = Vec::with_capacity(contents.tables.len());
    let mut blobs = Blobs::default();
    for (id, place) in &contents.tables {
        let table = open_table(folder, *id, pin_index)?;
        for (number, _) in table.blob_references() {
            if !blobs.contains(*number) {
                blobs.insert(Arc::new(BlobFile::open(folder, *number)?));
            }
        }
        tables.push(LevelTable { level: place.level, run: place.run, table: Arc::new(table) });
    }
    Version::new(tables, blobs).map_err(|id| overlapping(folder, id))
}

/// Opens an SSTable that the manifest names.
pub(crate) fn open_table(folder: &Folder, id: u64, pin_index: bool) -> Result<Table, EngineError> {
    Table::open(folder, &files::table(id), id, pin_index).map_err(|error| match error {
        EngineError::Io { path, source } if source.kind() == std::io::ErrorKind::NotFound => {
            files::missing(Path::new(&path), "missing, but the manifest names it")
        }
        error => error,
    })
}

/// The error for two overlapping SSTables in one sorted run.
pub fn overlapping(folder: &Folder, id: u64) -> EngineError {
    let what = "overlaps another table of its run";
    EngineError::refused(&folder.path_of(&files::table(id)), what)
}

/// The memtables that are filled from the log.
struct Memtables {
    limit_bytes: u64,
    filled: Vec<(Arc<Memtable>, u64)>,
    open: Arc<Memtable>,
    last_sequence: u64,
}

impl Memtables {
    fn new(options: &Options) -> Self {
        let open = Arc::default();
        Memtables {
            limit_bytes: options.memtable_bytes,
            filled: Vec::new(),
            open,
            last_sequence: 0,
        }
    }

    fn put(&mut self, sequence: u64, key: &[u8], item: crate::entry::Item<'_>) {
        if self.open.bytes() >= self.limit_bytes {
            let full = std::mem::take(&mut self.open);
            full.mark_immutable(self.last_sequence);
            self.filled.push((full, self.last_sequence));
        }
        self.open.pin().apply(std::iter::once((sequence, key, item)));
        self.last_sequence = sequence;
    }

    fn into_super_version(self, last_sequence: u64, version: Version) -> SuperVersion {
        self.open.mark_immutable(last_sequence);
        let immutable = self.filled.into_iter().rev().map(|(memtable, _)| memtable).collect();
        SuperVersion { active: self.open, immutable, version: Arc::new(version) }
    }
}

fn report(dir: &Path, contents: &Contents, replayed: &Replayed) {
    tracing::info!(
        dir = %dir.display(),
        tables = contents.tables.len(),
        flushed_sequence = contents.flushed_sequence,
        replayed_records = replayed.records,
        replayed_bytes = replayed.bytes,
        dropped_bytes = replayed.dropped_bytes,
        last_sequence = replayed.last_sequence,
        "opened the engine"
    );
}

/// Deletes the files that a crash has left: SSTables that the manifest does not name, old manifests
/// and temporary files. A salvage sets such data aside, since the manifest may have lost an edit.
fn remove_orphans(
    folder: &Folder,
    files: &[(String, Kind)],
    manifest: &Manifest,
    version: &Version,
    salvage: Salvage,
) -> Result<(), EngineError> {
    for (name, kind) in files {
        let orphan = match kind {
            Kind::Table(id) => !manifest.contents().tables.contains_key(id),
            Kind::Blob(number) => !version.blobs.contains(*number),
            Kind::Manifest(_) | Kind::Temporary => true,
            Kind::Spare(_) | Kind::Log | Kind::Current | Kind::Lock | Kind::Foreign => false,
        };
        match kind {
            _ if !orphan => {}
            Kind::Table(number) | Kind::Blob(number) if salvage == Salvage::Yes => {
                folder.rename(name, &files::damaged(*number))?;
            }
            _ => {
                tracing::debug!(name, "deleting an orphan");
                folder.remove(name);
            }
        }
    }
    Ok(())
}
