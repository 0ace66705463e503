//! Point reads through the record cache, with or without waiting for the disk.

use super::{File, Table};
use crate::entry::Found;
use crate::table::block::Block;
use crate::table::cache::{BlockCache, Cached};
use crate::table::index::{BlockHandle, Index};
use crate::table::records::RecordCache;
use crate::table::section::decode_section;
use bytes::Bytes;
use quorate_storage::EngineError;

/// A larger block takes too long to read for a thread that must not wait. It is cached whole, so
/// that its values are not copied.
const SMALL_BYTES: u32 = 64 << 10;

/// Whether a read may wait for the disk.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wait {
    Yes,
    No,
}

impl File {
    /// None: the read would have to wait.
    fn try_section(&self, handle: BlockHandle, wait: Wait) -> Result<Option<Bytes>, EngineError> {
        if wait == Wait::Yes {
            return self.section(handle).map(Some);
        } else if handle.bytes > SMALL_BYTES {
            return Ok(None);
        }
        self.check(handle)?;
        let mut encoded = vec![0; handle.bytes as usize];
        if !self.disk_file.read_cached(&mut encoded, handle.offset) {
            return Ok(None);
        }
        let plain = decode_section(self.table, handle.offset, &encoded);
        Ok(Some(plain.map_err(self.damaged(handle))?.of_own(encoded)))
    }
}

impl Table {
    /// Like [`Table::get`], but caches the entry instead of its block. The outer None: the read
    /// would have to wait.
    pub(crate) fn find(
        &self,
        key: &[u8],
        hash: u64,
        (records, blocks): (&RecordCache, &BlockCache),
        wait: Wait,
    ) -> Result<Option<Option<Found>>, EngineError> {
        if let Some(found) = records.get(self.id, key) {
            return Ok(Some(Some(found)));
        }
        let mut is_small = false;
        let block = |handle: BlockHandle| {
            is_small = handle.bytes <= SMALL_BYTES;
            match (is_small, wait) {
                (false, Wait::Yes) => self.block(handle, blocks).map(Some),
                (false, Wait::No) => Ok(blocks.block(self.id, handle.offset)),
                (true, _) => {
                    let read = self.file.try_section(handle, wait)?;
                    records.misses.add(u64::from(read.is_some()));
                    read.map(Block::open).transpose().map_err(self.corruption_at(handle))
                }
            }
        };
        let mut found =
            self.look_up(key, hash, |it| self.try_partition(it, blocks, wait), block)?;
        if let (true, Some(Some(found))) = (is_small, &mut found) {
            records.insert(self.id, key, found);
            // This frees the block, whose memory the next read then finds in the processor's cache.
            found.value = Bytes::copy_from_slice(&found.value);
        }
        Ok(found)
    }

    fn try_partition(
        &self,
        handle: BlockHandle,
        cache: &BlockCache,
        wait: Wait,
    ) -> Result<Option<Index>, EngineError> {
        if let Some(partition) = cache.partition(self.id, handle.offset) {
            return Ok(Some(partition));
        }
        let Some(bytes) = self.file.try_section(handle, wait)? else { return Ok(None) };
        let partition = Index::open(bytes).map_err(self.corruption_at(handle))?;
        cache.insert(self.id, handle.offset, Cached::Partition(partition.clone()));
        Ok(Some(partition))
    }
}
