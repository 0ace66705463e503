//! Reads what is left of a damaged table.
//!
//! Only a damaged data block loses entries. Sections follow each other without gaps, and each ends
//! with its checksum. So the blocks can also be found without the index or the footer.

use super::block::BlockCursor;
use super::filter::Filter;
use super::footer::{FOOTER_BYTES, Footer};
use super::hash;
use super::index::BlockHandle;
use super::properties::Properties;
use super::reader::File;
use super::section::{decode_section, first_section_bytes};
use crate::disk::Folder;
use crate::entry::Item;
use quorate_storage::EngineError;

/// How much is read to find the end of a section: at first, and if that is not enough.
const WINDOWS: [u64; 3] = [16 << 10, 1 << 20, 128 << 20];
/// How far before a damaged footer the properties may begin.
const PROPERTIES_BYTES: u64 = 32 << 10;

/// A table of which any part may be unreadable.
pub(crate) struct Wreck {
    file: File,
    id: u64,
    footer: Option<Footer>,
    filter: Option<Filter>,
    pub properties: Option<Properties>,
}

/// What a [`Wreck`] holds, in the order of the keys.
pub(crate) enum Remnant<'a> {
    Entry(&'a [u8], Item<'a>),
    /// Any number of entries are lost here.
    Hole,
}

impl Wreck {
    /// # Errors
    /// If the file cannot be opened, or is of another format.
    pub fn open(folder: &Folder, name: &str, id: u64) -> Result<Wreck, EngineError> {
        let file = File::open(folder, name, id)?;
        let footer = match file.footer() {
            Ok(footer) => Some(footer),
            Err(other @ EngineError::Refused { .. }) if !file.has_a_damaged_version() => {
                return Err(other);
            }
            Err(_) => None,
        };
        let filter = footer.and_then(|it| Filter::decode(&file.section(it.filter).ok()?));
        let mut wreck = Wreck { file, id, footer, filter, properties: None };
        let handle = footer.map(|it| it.properties).or_else(|| wreck.last_section());
        let properties = handle.and_then(|it| Properties::decode(&wreck.file.section(it).ok()?));
        wreck.properties = properties.filter(|it| it.id == id);
        Ok(wreck)
    }

    /// False: the table certainly had no entry of this key.
    pub fn may_have_had(&self, key: &[u8]) -> bool {
        self.filter.as_ref().is_none_or(|filter| filter.may_contain(hash(key)))
    }

    /// # Errors
    /// Only those of `each`.
    pub fn read(
        &self,
        mut each: impl FnMut(Remnant<'_>) -> Result<(), EngineError>,
    ) -> Result<(), EngineError> {
        for handle in self.blocks() {
            let mut cursor = BlockCursor::default();
            let block = handle.and_then(|it| self.file.block(it).ok());
            let mut is_sound = block.is_some_and(|it| cursor.open(it).is_ok());
            while is_sound && cursor.is_valid() {
                each(Remnant::Entry(cursor.key(), cursor.item()))?;
                is_sound = cursor.next().is_ok();
            }
            if !is_sound {
                each(Remnant::Hole)?;
            }
        }
        Ok(())
    }

    /// The data blocks. None stands for those that cannot be found.
    fn blocks(&self) -> Vec<Option<BlockHandle>> {
        let Some(footer) = self.footer else { return self.search(0, self.file.bytes()) };
        let Some(partitions) = self.handles_in(footer.top) else {
            return self.search(0, footer.top.offset);
        };
        let (mut blocks, mut start) = (Vec::new(), 0);
        for partition in partitions {
            match self.handles_in(partition) {
                Some(handles) => blocks.extend(handles.into_iter().map(Some)),
                None => blocks.extend(self.search(start, partition.offset)),
            }
            start = partition.end();
        }
        blocks
    }

    fn handles_in(&self, index: BlockHandle) -> Option<Vec<BlockHandle>> {
        let index = self.file.index(index).ok()?;
        (0..index.entries()).map(|at| index.handle(at).ok().flatten()).collect()
    }

    /// Finds the data blocks between two offsets by their checksums, up to the first damage.
    fn search(&self, mut start: u64, end: u64) -> Vec<Option<BlockHandle>> {
        // An index is known by its first entry: the first block or partition that it lists.
        let (mut blocks, mut first_block, mut first_partition) = (Vec::new(), None, None);
        while start < end {
            let Some(section) = self.section_at(start, end) else { break };
            let index = self.file.index(section).ok();
            match index.and_then(|it| it.handle(0).ok().flatten()) {
                target @ Some(_) if target == first_partition => return blocks,
                target @ Some(_) if target == first_block => {
                    (first_block, first_partition) = (None, first_partition.or(Some(section)));
                }
                _ => {
                    first_block.get_or_insert(section);
                    blocks.push(Some(section));
                }
            }
            start = section.end();
        }
        // A file that was cut may end with a whole section.
        blocks.extend((start < end || self.footer.is_none()).then_some(None));
        blocks
    }

    fn section_at(&self, offset: u64, end: u64) -> Option<BlockHandle> {
        WINDOWS.into_iter().find_map(|window| {
            let read = self.file.disk_file().read_new(window.min(end - offset) as usize, offset);
            let bytes = first_section_bytes(self.id, offset, &read.ok()?)?;
            Some(BlockHandle { offset, bytes: bytes as u32 })
        })
    }

    /// The section that ends where the footer begins.
    fn last_section(&self) -> Option<BlockHandle> {
        let end = self.file.bytes().checked_sub(FOOTER_BYTES as u64)?;
        let start = end.saturating_sub(PROPERTIES_BYTES);
        let tail = self.file.disk_file().read_new((end - start) as usize, start).ok()?;
        let is_section = |at: &u64| decode_section(self.id, *at, &tail[(at - start) as usize..]);
        let offset = (start..end).rev().find(|at| is_section(at).is_ok())?;
        Some(BlockHandle { offset, bytes: (end - offset) as u32 })
    }
}
