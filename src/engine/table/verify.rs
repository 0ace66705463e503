//! Verifying a whole table.

use super::block::{Block, BlockCursor};
use super::hash;
use super::index::BlockHandle;
use super::properties::Tally;
use super::readahead::{Access, BlockReader};
use super::reader::Table;
use crate::entry::Item;
use crate::keys::common_prefix;
use quorate_storage::EngineError;

/// What was read from an SSTable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Verified {
    /// The number of entries, including tombstones.
    pub entries: u64,
    pub tombstones: u64,
    /// The number of data blocks.
    pub blocks: u64,
    /// The number of index partitions.
    pub partitions: u64,
    /// Size of the file.
    pub bytes: u64,
}

/// Reads a whole SSTable without the cache, and passes every entry to `entry`. Checks that
///
/// * all checksums are right, and the keys are in order;
/// * the index has every block, and its separators are right;
/// * a point read finds every key, and the Bloom filter allows it;
/// * the properties are right.
///
/// # Errors
/// Stops at the first damage, and returns it with the file and the offset. Also stops at the first
/// error of `entry`.
pub fn verify(
    table: &Table,
    entry: impl FnMut(&[u8], Item<'_>) -> Result<(), EngineError>,
) -> Result<Verified, EngineError> {
    verify_with(table, entry, Err)
}

/// Like `verify`, but passes each error to `on_error`. If that returns Ok, continues with the next
/// block or the next index partition. After an error, the properties and the positions of the last
/// sections are not checked.
///
/// # Errors
/// Stops at the first error of `on_error`, and returns it.
pub(crate) fn verify_with(
    table: &Table,
    mut entry: impl FnMut(&[u8], Item<'_>) -> Result<(), EngineError>,
    mut on_error: impl FnMut(EngineError) -> Result<(), EngineError>,
) -> Result<Verified, EngineError> {
    let mut walk = Walk {
        table,
        reader: BlockReader::new(Access::Bulk),
        last_key: None,
        separator: None,
        tally: Tally::default(),
        end: Some(0),
        damaged: false,
        found: Verified { bytes: table.bytes(), ..Verified::default() },
    };
    for position in 0..table.top().entries() {
        let partition = walk.top_entry(position).and_then(|found| match found {
            Some((separator, handle)) => {
                walk.partition(&separator, handle, position, &mut entry, &mut on_error)
            }
            None => Ok(()),
        });
        walk.report(partition, &mut on_error)?;
    }
    if !walk.damaged {
        let whole = walk.sections().and_then(|()| walk.check_properties());
        walk.report(whole, &mut on_error)?;
    }
    Ok(Verified { entries: walk.tally.entries, tombstones: walk.tally.tombstones, ..walk.found })
}

struct Walk<'a> {
    table: &'a Table,
    reader: BlockReader,
    /// The last key that was read. None before the first entry.
    last_key: Option<Vec<u8>>,
    /// The separator of the last block. All following keys must be above it.
    separator: Option<Vec<u8>>,
    tally: Tally,
    /// The offset at which the next section must begin. None after damage.
    end: Option<u64>,
    damaged: bool,
    found: Verified,
}

fn shown(key: &[u8]) -> String {
    format!("the key \"{}\"", key.escape_ascii())
}

fn separator_text(separator: &[u8]) -> String {
    format!("the separator \"{}\"", separator.escape_ascii())
}

impl Walk<'_> {
    fn wrong(&self, offset: u64, expected: &str, found: impl Into<String>) -> EngineError {
        self.table.file().corrupt(offset, expected, found)
    }

    /// Checks that there is no gap before a section.
    fn check_offset(&mut self, handle: BlockHandle) -> Result<(), EngineError> {
        let end = self.end.replace(handle.end());
        match end.filter(|end| *end != handle.offset) {
            Some(end) => {
                let expected = format!("the next section at {end}");
                Err(self.wrong(handle.offset, &expected, format!("it at {}", handle.offset)))
            }
            None => Ok(()),
        }
    }

    /// Passes an error to `on_error`. The next section may then begin at any offset.
    fn report(
        &mut self,
        result: Result<(), EngineError>,
        on_error: &mut impl FnMut(EngineError) -> Result<(), EngineError>,
    ) -> Result<(), EngineError> {
        let Err(error) = result else { return Ok(()) };
        (self.damaged, self.end) = (true, None);
        on_error(error)
    }

    fn top_entry(&self, position: usize) -> Result<Option<(Vec<u8>, BlockHandle)>, EngineError> {
        let table = self.table;
        let separator = table.top().separator(position);
        let separator = separator.map_err(table.file().corruption_at(table.footer().top))?;
        Ok(separator.zip(table.partition_handle(position)?))
    }

    fn partition(
        &mut self,
        separator: &[u8],
        handle: BlockHandle,
        position: usize,
        entry: &mut impl FnMut(&[u8], Item<'_>) -> Result<(), EngineError>,
        on_error: &mut impl FnMut(EngineError) -> Result<(), EngineError>,
    ) -> Result<(), EngineError> {
        let partition = self.table.file().index(handle)?;
        self.found.partitions += 1;
        let mut last_separator = Vec::new();
        for at in 0..partition.entries() {
            let corruption = || self.table.file().corruption_at(handle);
            let block_handle = partition.handle(at).map_err(corruption())?;
            let separator = partition.separator(at).map_err(corruption())?;
            let (Some(block_handle), Some(separator)) = (block_handle, separator) else { break };
            let read = self.data_block(&separator, block_handle, entry);
            self.report(read, on_error)?;
            last_separator = separator;
        }
        self.check_offset(handle)?;
        if last_separator != separator {
            let expected = format!("{} in the top index", separator_text(&last_separator));
            let found = separator_text(separator);
            return Err(self.wrong(self.table.footer().top.offset, &expected, found));
        }
        let pinned = self.table.pinned(position);
        match pinned.map(|pinned| pinned.entries()).filter(|it| *it != partition.entries()) {
            None => Ok(()),
            Some(pinned) => {
                let expected = format!("{pinned} entries, as in the pinned index partition");
                Err(self.wrong(handle.offset, &expected, partition.entries().to_string()))
            }
        }
    }

    /// Checks a data block and its separator.
    fn data_block(
        &mut self,
        separator: &[u8],
        handle: BlockHandle,
        entry: &mut impl FnMut(&[u8], Item<'_>) -> Result<(), EngineError>,
    ) -> Result<(), EngineError> {
        self.check_offset(handle)?;
        let block = self.reader.data(self.table, handle)?;
        self.block(block, handle, entry)?;
        self.separates(separator, handle)
    }

    fn block(
        &mut self,
        block: Block,
        handle: BlockHandle,
        entry: &mut impl FnMut(&[u8], Item<'_>) -> Result<(), EngineError>,
    ) -> Result<(), EngineError> {
        let table = self.table;
        self.found.blocks += 1;
        let mut cursor = BlockCursor::default();
        cursor.open(block.clone()).map_err(table.file().corruption_at(handle))?;
        while cursor.is_valid() {
            let (key, item) = (cursor.key(), cursor.item());
            self.key(key, handle)?;
            let read = block.get(key, hash(key)).map_err(table.file().corruption_at(handle))?;
            if read.is_none_or(|read| read.value != item.value || read.kind != item.kind) {
                let expected = format!("a point read to return {}", shown(key));
                return Err(self.wrong(handle.offset, &expected, "another result"));
            }
            self.tally.count(key, item);
            entry(key, item)?;
            cursor.next().map_err(table.file().corruption_at(handle))?;
        }
        Ok(())
    }

    fn key(&mut self, key: &[u8], handle: BlockHandle) -> Result<(), EngineError> {
        let before = [&self.last_key, &self.separator];
        if let Some(before) = before.into_iter().flatten().find(|before| &before[..] >= key) {
            let expected = format!("a key above {}", shown(before));
            return Err(self.wrong(handle.offset, &expected, shown(key)));
        }
        if self.last_key.is_none() && !self.damaged && key != self.table.first_key() {
            let expected =
                format!("the first key in the properties, {}", shown(self.table.first_key()));
            return Err(self.wrong(handle.offset, &expected, shown(key)));
        }
        if !self.table.may_contain(hash(key)) {
            let filter = self.table.footer().filter.offset;
            let found = format!("one without {}", shown(key));
            return Err(self.wrong(filter, "a Bloom filter with every key", found));
        }
        let last = self.last_key.get_or_insert_default();
        last.truncate(common_prefix(last, key));
        last.extend_from_slice(&key[last.len()..]);
        Ok(())
    }

    /// Checks that a separator is not below the keys of its block.
    fn separates(&mut self, separator: &[u8], handle: BlockHandle) -> Result<(), EngineError> {
        let last = self.last_key.as_deref().unwrap_or_default();
        if separator < last {
            let expected = format!("a separator not below {}", shown(last));
            return Err(self.wrong(handle.offset, &expected, separator_text(separator)));
        }
        self.separator = Some(separator.to_vec());
        Ok(())
    }

    /// Checks that the sections after the last block have no gaps.
    fn sections(&mut self) -> Result<(), EngineError> {
        let footer = *self.table.footer();
        for handle in [footer.top, footer.filter, footer.properties] {
            self.check_offset(handle)?;
        }
        let end = self.table.bytes() - super::footer::FOOTER_BYTES as u64;
        match self.end.filter(|found| *found != end) {
            None => Ok(()),
            Some(found) => {
                let expected = format!("a footer at {found}");
                Err(self.wrong(found, &expected, format!("it at {end}")))
            }
        }
    }

    fn check_properties(&mut self) -> Result<(), EngineError> {
        let stored = self.table.properties();
        self.tally.expiry.shrink();
        let read = &self.tally;
        let same = stored.entries == read.entries
            && stored.tombstones == read.tombstones
            && stored.raw_key_bytes == read.raw_key_bytes
            && stored.raw_value_bytes == read.raw_value_bytes
            && stored.expiry == read.expiry
            && stored.blob_references == read.blob_references()
            && self.last_key.as_deref() == Some(&stored.last_key[..]);
        if same {
            return Ok(());
        }
        let expected = format!(
            "{} entries, {} tombstones, and more: {stored:?}",
            stored.entries, stored.tombstones
        );
        let found = format!("{} entries, {} tombstones: {read:?}", read.entries, read.tombstones);
        Err(self.wrong(self.table.footer().properties.offset, &expected, found))
    }
}
