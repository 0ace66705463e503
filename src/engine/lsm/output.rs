//! Writes a sorted run: SSTables, and separate files for large values.

use super::blob::{BlobFile, BlobWriter, Pointer};
use super::files;
use super::monkey;
use super::options::FLUSH_TABLE_BYTES;
use super::shared::SharedState;
use super::version::{Blobs, LevelTable};
use crate::entry::{Item, Kind};
use crate::table::{Format, Origin, Table, TableBuilder};
use bytes::Bytes;
use quorate_config::SyncPolicy;
use quorate_storage::EngineError;
use std::collections::BTreeSet;
use std::sync::Arc;

/// With `sync: always`, the files are synchronised after this many bytes. This is little, so that
/// commits never wait long for the disk.
const ALWAYS_SYNC_BYTES: u64 = 1 << 20;
/// The same for an ingestion. A stream may go on for hours, and other nodes may share the disk.
const STREAMED_SYNC_BYTES: u64 = 512 << 10;
/// With other `sync` settings, the files are synchronised after this many bytes.
const OTHER_SYNC_BYTES: u64 = 8 << 20;

/// The files of a flush or of a compaction.
#[derive(Default)]
pub struct OutputFiles {
    pub tables: Vec<Arc<Table>>,
    pub blobs: Vec<Arc<BlobFile>>,
}

impl OutputFiles {
    /// Adds the files of `other`. Their keys must be higher.
    pub fn and(mut self, other: OutputFiles) -> OutputFiles {
        self.tables.extend(other.tables);
        self.blobs.extend(other.blobs);
        self
    }

    /// Deletes the files. They must not be part of any version.
    pub fn delete(&self, shared: &SharedState) {
        self.tables.iter().for_each(|table| table.retire(&shared.versions.spares));
        self.blobs.iter().for_each(|blob| blob.retire());
    }

    pub fn table_bytes(&self) -> u64 {
        self.tables.iter().map(|table| table.bytes()).sum()
    }

    pub fn bytes(&self) -> u64 {
        self.table_bytes() + self.blobs.iter().map(|blob| blob.bytes()).sum::<u64>()
    }

    /// The SSTables at a level, in the sorted run `run`. If `run` is None, they form a new run.
    pub fn at_level(&self, level: u32, run: Option<u64>) -> Vec<LevelTable> {
        at_level(&self.tables, level, run)
    }
}

pub(crate) fn at_level(tables: &[Arc<Table>], level: u32, run: Option<u64>) -> Vec<LevelTable> {
    let Some(first) = tables.first() else { return Vec::new() };
    let run = run.unwrap_or(first.id());
    tables.iter().map(|table| LevelTable { level, run, table: Arc::clone(table) }).collect()
}

/// The files of large values that are mostly garbage, and their numbers. A compaction copies the
/// values that are still used from them into new files.
#[derive(Default)]
pub struct LargeValues {
    pub files: Blobs,
    pub victims: BTreeSet<u64>,
}

/// Writes a sorted run, and starts a new SSTable whenever one is large enough. If it is dropped
/// before `finish`, it deletes its files.
pub struct RunWriter<'a> {
    shared: &'a SharedState,
    level: u32,
    table_bytes: u64,
    /// The approximate size of each SSTable.
    expected_bytes: u64,
    /// How many bytes of obsolete files this must leave for flushes.
    spares_left: u64,
    /// Of the tables that are finished from now on.
    pub origin: Origin,
    /// The file is synchronised after each so many bytes.
    sync_bytes: u64,
    values: &'a LargeValues,
    open: Option<TableBuilder>,
    open_blob: Option<BlobWriter>,
    files: OutputFiles,
}

impl<'a> RunWriter<'a> {
    pub fn new(
        shared: &'a SharedState,
        level: u32,
        table_bytes: u64,
        origin: Origin,
        values: &'a LargeValues,
    ) -> Self {
        RunWriter {
            shared,
            level,
            table_bytes,
            expected_bytes: table_bytes,
            spares_left: shared.options.spares_for_flushes,
            origin,
            sync_bytes: match shared.options.sync {
                SyncPolicy::Always => ALWAYS_SYNC_BYTES,
                SyncPolicy::Interval | SyncPolicy::Never => OTHER_SYNC_BYTES,
            },
            values,
            open: None,
            open_blob: None,
            files: OutputFiles::default(),
        }
    }

    /// Creates a writer for the flush of a memtable with `bytes` bytes.
    pub(crate) fn for_flush(
        shared: &'a SharedState,
        bytes: u64,
        origin: Origin,
        values: &'a LargeValues,
    ) -> Self {
        let mut output = RunWriter::new(shared, 0, FLUSH_TABLE_BYTES, origin, values);
        output.expected_bytes = bytes.min(FLUSH_TABLE_BYTES);
        output.spares_left = 0;
        output
    }

    /// Creates a writer for one table of about `bytes` bytes. It has the format of the deepest
    /// level, to which it will probably move as it is.
    pub(crate) fn for_ingestion(
        shared: &'a SharedState,
        bytes: u64,
        values: &'a LargeValues,
    ) -> Self {
        let deepest = shared.versions.current().version.runs().map(|it| it.0).fold(1, u32::max);
        let mut output = RunWriter::new(shared, deepest, u64::MAX, Origin::default(), values);
        if shared.options.sync == SyncPolicy::Always {
            output.sync_bytes = STREAMED_SYNC_BYTES;
        }
        output.expected_bytes = bytes;
        output
    }

    /// Adds an entry. Keys must be in ascending order.
    pub fn add(&mut self, key: &[u8], item: Item<'_>) -> Result<(), EngineError> {
        let threshold = self.shared.options.separate_bytes;
        match item.kind {
            Kind::Value if item.value.len() as u64 >= threshold => self.separate(key, item),
            Kind::Pointer => match self.value_in_victim(item.value)? {
                Some(value) => self.separate(key, Item { value: &value, ..item }),
                None => self.write(key, item),
            },
            Kind::Value | Kind::Tombstone => self.write(key, item),
        }
    }

    /// Reads the value at a pointer if it is in a victim. Otherwise returns None.
    fn value_in_victim(&self, pointer: &[u8]) -> Result<Option<Bytes>, EngineError> {
        let found = Pointer::decode(pointer).filter(|p| self.values.victims.contains(&p.file));
        let Some(pointer) = found else { return Ok(None) };
        self.values.files.read(&self.shared.folder, &pointer).map(Some)
    }

    fn separate(&mut self, key: &[u8], item: Item<'_>) -> Result<(), EngineError> {
        if self.open_blob.is_none() {
            let number = self.shared.versions.new_file_number();
            self.open_blob = Some(BlobWriter::create(&self.shared.folder, number)?);
        }
        let blob = self.open_blob.as_mut().expect("opened above");
        let pointer = blob.add(item.value)?.encode();
        self.write(key, Item { kind: Kind::Pointer, value: &pointer, ..item })
    }

    fn write(&mut self, key: &[u8], item: Item<'_>) -> Result<(), EngineError> {
        if self.open.as_ref().is_some_and(|open| open.bytes() >= self.table_bytes) {
            self.close()?;
        }
        if self.open.is_none() {
            let format = Format { sync_bytes: self.sync_bytes, ..format(self.shared, self.level) };
            let id = self.shared.versions.new_file_number();
            let (folder, name) = (&self.shared.folder, files::table(id));
            let file =
                self.shared.versions.spares.create(&name, self.expected_bytes, self.spares_left)?;
            self.open = Some(TableBuilder::reuse(file, folder, &name, id, format)?);
        }
        self.open.as_mut().expect("opened above").add(key, item)
    }

    /// How much it has written so far.
    pub fn bytes(&self) -> u64 {
        self.files.bytes() + self.open.as_ref().map_or(0, |open| open.bytes())
    }

    /// Finishes the current SSTable and the current file of large values.
    fn close(&mut self) -> Result<(), EngineError> {
        if let Some(blob) = self.open_blob.take() {
            self.files.blobs.push(blob.finish()?);
        }
        if let Some(builder) = self.open.take() {
            let id = builder.id();
            builder.finish(&self.origin)?;
            let (folder, pin_index) = (&self.shared.folder, self.shared.options.pin_index);
            let table = Table::open(folder, &files::table(id), id, pin_index)?;
            self.files.tables.push(Arc::new(table));
        }
        Ok(())
    }

    /// Finishes the last SSTable. The caller must then synchronise the folder, so that the names of
    /// the files are durable.
    pub fn finish(mut self) -> Result<OutputFiles, EngineError> {
        self.close()?;
        Ok(std::mem::take(&mut self.files))
    }
}

impl Drop for RunWriter<'_> {
    fn drop(&mut self) {
        // After `finish` there are no files left here.
        self.files.delete(self.shared);
    }
}

/// The format of the SSTables on a level.
fn format(shared: &SharedState, level: u32) -> Format {
    let options = &shared.options;
    let bloom_bits = if options.monkey {
        let entries = shared.versions.current().version.entries_per_level();
        monkey::bits(options.bloom_bits, level as usize, &entries)
    } else {
        options.bloom_bits
    };
    Format {
        block_bytes: options.block_bytes,
        hash_index: options.block_hash_index,
        bloom_bits: f64::from(bloom_bits),
        compression: options.compression.of(level),
        ..Format::default()
    }
}
