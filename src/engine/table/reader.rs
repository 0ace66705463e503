//! Reads an SSTable. The top-level index and the filter are always in memory. All other blocks are
//! read through the block cache.

mod point;

pub(crate) use point::Wait;

use super::FORMAT_VERSION;
use super::block::{Block, Malformed};
use super::cache::{BlockCache, Cached};
use super::filter::Filter;
use super::footer::{FOOTER_BYTES, Footer, FooterError};
use super::index::{BlockHandle, Index};
use super::properties::{Origin, Properties};
use super::section::{TRAILER_BYTES, decode_section};
use super::spares::Spares;
use crate::disk::{Folder, Handle, Mode};
use crate::entry::Found;
use bytes::Bytes;
use quorate_storage::EngineError;
use quorate_strategies::compaction::TableMeta;
use std::sync::{Arc, OnceLock};

/// An open SSTable. After a compaction has made it obsolete, its file is deleted or reused when the
/// last reader has dropped it.
pub struct Table {
    name: String,
    id: u64,
    file: File,
    footer: Footer,
    top: Index,
    /// All index partitions, if the index is pinned in memory.
    pinned: Vec<Index>,
    filter: Filter,
    properties: Properties,
    /// Set when the SSTable becomes obsolete. Its file is then given to these spares.
    retired: OnceLock<Arc<Spares>>,
}

/// The file of an SSTable. Every section is checked when it is read.
pub(super) struct File {
    disk_file: Handle,
    bytes: u64,
    table: u64,
}

impl File {
    pub fn open(folder: &Folder, name: &str, table: u64) -> Result<File, EngineError> {
        let disk_file = folder.open(name, Mode::Read)?;
        Ok(File { bytes: disk_file.bytes()?, disk_file, table })
    }

    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Whether a footer of another format is only one of this format with a wrong number.
    pub fn has_a_damaged_version(&self) -> bool {
        let mut footer = [0; FOOTER_BYTES];
        let read = self.disk_file.read(&mut footer, self.bytes.saturating_sub(FOOTER_BYTES as u64));
        read.is_ok() && Footer::is_of_this_format(footer, self.table)
    }

    pub fn disk_file(&self) -> &Handle {
        &self.disk_file
    }

    pub fn corrupt(&self, offset: u64, expected: &str, found: impl Into<String>) -> EngineError {
        EngineError::corrupt(self.disk_file.path(), offset, expected, found)
    }

    pub fn footer(&self) -> Result<Footer, EngineError> {
        let Some(offset) = self.bytes.checked_sub(FOOTER_BYTES as u64) else {
            let found = format!("a file of {} bytes", self.bytes);
            return Err(self.corrupt(0, "a table", found));
        };
        let mut footer = [0; FOOTER_BYTES];
        self.disk_file.read(&mut footer, offset)?;
        Footer::decode(&footer, self.table).map_err(|error| match error {
            FooterError::Damaged { expected, found } => self.corrupt(offset, &expected, found),
            FooterError::Version(version) => {
                let age = if version < FORMAT_VERSION { "an older" } else { "a newer" };
                let what = format!(
                    "{age} format of tables, {version}; this build reads format {FORMAT_VERSION}"
                );
                EngineError::refused(self.disk_file.path(), what)
            }
        })
    }

    /// Fails if a section would end after the end of the file. This prevents a large allocation for
    /// a corrupt length.
    pub fn check(&self, handle: BlockHandle) -> Result<(), EngineError> {
        let end = self.bytes.saturating_sub(FOOTER_BYTES as u64);
        if handle.end() <= end && handle.bytes as usize >= TRAILER_BYTES {
            return Ok(());
        }
        let expected = format!("a section of {} bytes", handle.bytes);
        Err(self.corrupt(handle.offset, &expected, format!("an end of the sections at {end}")))
    }

    /// Returns a function that creates the error for a section that cannot be decoded.
    pub fn damaged(&self, handle: BlockHandle) -> impl FnOnce(String) -> EngineError + '_ {
        move |found| self.corrupt(handle.offset, "a sound section", found)
    }

    pub fn section(&self, handle: BlockHandle) -> Result<Bytes, EngineError> {
        self.check(handle)?;
        let encoded = self.disk_file.read_new(handle.bytes as usize, handle.offset)?;
        let plain =
            decode_section(self.table, handle.offset, &encoded).map_err(self.damaged(handle))?;
        Ok(plain.of_own(encoded))
    }

    /// Returns a function that creates the error for a malformed block.
    pub fn corruption_at(&self, handle: BlockHandle) -> impl FnOnce(Malformed) -> EngineError + '_ {
        move |Malformed| self.corrupt(handle.offset, "a sound block", "malformed entries")
    }

    pub fn block(&self, handle: BlockHandle) -> Result<Block, EngineError> {
        Block::open(self.section(handle)?).map_err(self.corruption_at(handle))
    }

    pub fn index(&self, handle: BlockHandle) -> Result<Index, EngineError> {
        Index::open(self.section(handle)?).map_err(self.corruption_at(handle))
    }
}

impl Table {
    /// Opens SSTable number `id`. With `pin_index` the whole index stays in memory. With blocks of
    /// 4 KiB this takes about one byte for each key.
    ///
    /// # Errors
    /// `Refused` if the file has another format. `Corrupt` if the file is damaged; the error has
    /// the offset.
    pub fn open(
        folder: &Folder,
        name: &str,
        id: u64,
        pin_index: bool,
    ) -> Result<Self, EngineError> {
        let file = File::open(folder, name, id)?;
        let footer = file.footer()?;
        let what = |handle: BlockHandle, expected: &str| {
            file.corrupt(handle.offset, expected, "malformed fields")
        };
        let properties = Properties::decode(&file.section(footer.properties)?)
            .filter(|properties| properties.id == id)
            .ok_or_else(|| what(footer.properties, "properties of this table"))?;
        let filter = Filter::decode(&file.section(footer.filter)?)
            .ok_or_else(|| what(footer.filter, "a filter"))?;
        let top = file.index(footer.top)?;
        let pinned = if pin_index { partitions(&file, footer.top, &top)? } else { Vec::new() };
        Ok(Table {
            name: name.to_string(),
            id,
            file,
            footer,
            top,
            pinned,
            filter,
            properties,
            retired: OnceLock::new(),
        })
    }

    pub fn id(&self) -> u64 {
        self.id
    }

    /// Size of the file.
    pub fn bytes(&self) -> u64 {
        self.file.bytes
    }

    pub fn entries(&self) -> u64 {
        self.properties.entries
    }

    pub fn tombstones(&self) -> u64 {
        self.properties.tombstones
    }

    pub fn first_key(&self) -> &[u8] {
        &self.properties.first_key
    }

    pub fn last_key(&self) -> &[u8] {
        &self.properties.last_key
    }

    pub fn min_sequence(&self) -> u64 {
        self.properties.origin.min_sequence
    }

    pub fn max_sequence(&self) -> u64 {
        self.properties.origin.max_sequence
    }

    pub fn origin(&self) -> Origin {
        self.properties.origin
    }

    pub fn properties(&self) -> &Properties {
        &self.properties
    }

    /// Files of large values by number, with the bytes that this table points to in each.
    pub fn blob_references(&self) -> &[(u64, u64)] {
        &self.properties.blob_references
    }

    pub fn covers(&self, key: &[u8]) -> bool {
        self.first_key() <= key && key <= self.last_key()
    }

    pub fn overlaps(&self, other: &Table) -> bool {
        self.first_key() <= other.last_key() && other.first_key() <= self.last_key()
    }

    /// Asks the Bloom filter. Returns false if the SSTable certainly has no key with this hash.
    #[inline]
    pub fn may_contain(&self, hash: u64) -> bool {
        self.filter.may_contain(hash)
    }

    /// The memory that the SSTable needs, without its blocks in the cache.
    pub fn memory_bytes(&self) -> usize {
        let pinned: usize = self.pinned.iter().map(Index::memory_bytes).sum();
        let fixed = size_of::<Table>() + self.properties.heap_bytes();
        fixed + self.filter.bytes() + self.top.memory_bytes() + pinned
    }

    /// Some keys that divide the SSTable into parts of about the same size. There is one for some
    /// hundred blocks.
    pub(crate) fn sample_keys(&self) -> impl Iterator<Item = Vec<u8>> + '_ {
        (0..self.top.entries()).map_while(|at| self.top.separator(at).ok().flatten())
    }

    /// The metadata that a compaction strategy needs.
    pub fn meta(&self, level: u32, run: u64) -> TableMeta {
        let Properties { id, entries, tombstones, origin, .. } = self.properties;
        TableMeta {
            id,
            level,
            run,
            bytes: self.bytes(),
            entries,
            tombstones,
            first_key: self.properties.first_key.clone(),
            last_key: self.properties.last_key.clone(),
            min_sequence: origin.min_sequence,
            max_sequence: origin.max_sequence,
            min_written_s: origin.min_written_s,
            max_written_s: origin.max_written_s,
            expiry: self.properties.expiry.upper_bounds(),
            busy: false,
        }
    }

    /// Marks the SSTable as obsolete. Its file is reused or deleted when no reader needs it any
    /// more.
    pub fn retire(&self, spares: &Arc<Spares>) {
        self.retired.get_or_init(|| Arc::clone(spares));
    }

    /// Reads the entry of a key. `hash` is the hash of the key. Call `may_contain` first, because
    /// this does not use the filter.
    ///
    /// The value is a slice of its block, so it keeps the whole block in memory. Copy it if you
    /// need it for long.
    ///
    /// # Errors
    /// `Io`, or `Corrupt` with the offset of the damaged section.
    pub fn get(
        &self,
        key: &[u8],
        hash: u64,
        cache: &BlockCache,
    ) -> Result<Option<Found>, EngineError> {
        let found = self.look_up(
            key,
            hash,
            |handle| self.partition(handle, cache).map(Some),
            |handle| self.block(handle, cache).map(Some),
        );
        Ok(found?.flatten())
    }

    /// Like `get`, but uses only blocks in the cache. Returns None if a block is missing there.
    ///
    /// # Errors
    /// `Corrupt`, where a block's entries are malformed although its checksum is right.
    #[cfg(test)]
    pub(crate) fn get_cached(
        &self,
        key: &[u8],
        hash: u64,
        cache: &BlockCache,
    ) -> Result<Option<Option<Found>>, EngineError> {
        self.look_up(
            key,
            hash,
            |handle| Ok(cache.partition(self.id, handle.offset)),
            |handle| Ok(cache.block(self.id, handle.offset)),
        )
    }

    /// Finds the entry of a key. `partition` and `block` read the blocks. If one of them returns
    /// None, so does this.
    #[inline]
    fn look_up(
        &self,
        key: &[u8],
        hash: u64,
        partition: impl FnOnce(BlockHandle) -> Result<Option<Index>, EngineError>,
        block: impl FnOnce(BlockHandle) -> Result<Option<Block>, EngineError>,
    ) -> Result<Option<Option<Found>>, EngineError> {
        let at = self.top.position(key).map_err(self.corruption_at(self.footer.top))?;
        let Some(handle) = self.partition_handle(at)? else { return Ok(Some(None)) };
        let below = |partition: &Index| {
            let position = partition.position(key)?;
            partition.handle(position)
        };
        let below = match self.pinned.get(at) {
            Some(pinned) => below(pinned),
            None => match partition(handle)? {
                Some(partition) => below(&partition),
                None => return Ok(None),
            },
        };
        let Some(handle) = below.map_err(self.corruption_at(handle))? else {
            return Ok(Some(None));
        };
        let Some(block) = block(handle)? else { return Ok(None) };
        block.into_found(key, hash).map(Some).map_err(self.corruption_at(handle))
    }

    fn corruption_at(&self, handle: BlockHandle) -> impl FnOnce(Malformed) -> EngineError + '_ {
        self.file.corruption_at(handle)
    }

    fn block(&self, handle: BlockHandle, cache: &BlockCache) -> Result<Block, EngineError> {
        if let Some(block) = cache.block(self.id, handle.offset) {
            return Ok(block);
        }
        let block = self.file.block(handle)?;
        cache.insert(self.id, handle.offset, Cached::Block(block.clone()));
        Ok(block)
    }

    /// Reads an index partition through the cache.
    pub(super) fn partition(
        &self,
        handle: BlockHandle,
        cache: &BlockCache,
    ) -> Result<Index, EngineError> {
        if let Some(partition) = cache.partition(self.id, handle.offset) {
            return Ok(partition);
        }
        let partition = self.file.index(handle)?;
        cache.insert(self.id, handle.offset, Cached::Partition(partition.clone()));
        Ok(partition)
    }

    /// The position of an index partition in the file. None if there is no partition with this
    /// number.
    pub(super) fn partition_handle(
        &self,
        position: usize,
    ) -> Result<Option<BlockHandle>, EngineError> {
        self.top.handle(position).map_err(self.corruption_at(self.footer.top))
    }

    /// Where each section but the data blocks begins.
    #[cfg(test)]
    pub(crate) fn offsets_of_metadata(&self) -> Vec<u64> {
        let partitions = (0..).map_while(|at| self.partition_handle(at).ok().flatten());
        let Footer { top, filter, properties } = self.footer;
        partitions.chain([top, filter, properties]).map(|it| it.offset).collect()
    }

    pub(super) fn pinned(&self, position: usize) -> Option<&Index> {
        self.pinned.get(position)
    }

    pub(super) fn top(&self) -> &Index {
        &self.top
    }

    pub(super) fn footer(&self) -> &Footer {
        &self.footer
    }

    pub(super) fn file(&self) -> &File {
        &self.file
    }
}

impl Drop for Table {
    fn drop(&mut self) {
        if let Some(spares) = self.retired.get() {
            spares.keep(&self.name, &self.file.disk_file, self.file.bytes);
        }
    }
}

fn partitions(
    file: &File,
    top_handle: BlockHandle,
    top: &Index,
) -> Result<Vec<Index>, EngineError> {
    let mut partitions = Vec::with_capacity(top.entries());
    while let Some(handle) = top.handle(partitions.len()).map_err(file.corruption_at(top_handle))? {
        partitions.push(file.index(handle)?);
    }
    Ok(partitions)
}
