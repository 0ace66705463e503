//! The memory of one shard: allocated front to back, and freed all at once.
//!
//! It comes from the operating system, and goes back there. An allocator would keep the pages of a
//! flushed memtable for seconds, beside all that a flush and a compaction need.

use memmap2::{MmapMut, MmapOptions};
use std::alloc::{Layout, handle_alloc_error};

/// The largest chunk. It is longer than any entry.
pub const CHUNK_BYTES: usize = 1 << 20;
const PAGE_BYTES: usize = 4 << 10;
/// A new chunk is one such part of the arena, so little of the memory is unused.
const CHUNK_PART: usize = 16;
/// It has room for so many entries like its first, since its end is left unused.
const ENTRIES: usize = 8;

/// Zeros. All pages are taken at once, which costs less than a fault for each. Like any other
/// allocation, it ends the process if there is no memory.
pub fn map(bytes: usize) -> MmapMut {
    let layout = || Layout::array::<u8>(bytes).unwrap_or(Layout::new::<u8>());
    MmapOptions::new()
        .len(bytes)
        .populate()
        .map_anon()
        .unwrap_or_else(|_| handle_alloc_error(layout()))
}

/// An address in an arena.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct At {
    pub chunk: u32,
    pub offset: u32,
}

impl At {
    pub(crate) fn to_u64(self) -> u64 {
        u64::from(self.chunk) << 32 | u64::from(self.offset)
    }

    pub(crate) fn from_u64(number: u64) -> At {
        At { chunk: (number >> 32) as u32, offset: number as u32 }
    }
}

#[derive(Default)]
pub struct Arena {
    chunks: Vec<MmapMut>,
    /// Of the last chunk.
    used_bytes: usize,
    mapped_bytes: usize,
}

impl Arena {
    /// Allocates `bytes` bytes, filled with zeros.
    pub fn reserve(&mut self, bytes: usize) -> At {
        if self.chunks.last().is_none_or(|chunk| chunk.len() - self.used_bytes < bytes) {
            let wanted = (self.mapped_bytes / CHUNK_PART).max(ENTRIES * bytes);
            let length = wanted.next_multiple_of(PAGE_BYTES).min(CHUNK_BYTES);
            self.chunks.push(map(length));
            (self.used_bytes, self.mapped_bytes) = (0, self.mapped_bytes + length);
        }
        let at = At { chunk: self.chunks.len() as u32 - 1, offset: self.used_bytes as u32 };
        self.used_bytes += bytes;
        at
    }

    pub fn bytes(&self, at: At) -> &[u8] {
        &self.chunks[at.chunk as usize][at.offset as usize..]
    }

    pub fn bytes_mut(&mut self, at: At) -> &mut [u8] {
        &mut self.chunks[at.chunk as usize][at.offset as usize..]
    }
}
