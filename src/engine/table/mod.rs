//! SSTables: files with sorted entries, which never change. In this code they are called tables.
//!
//! ```text
//!   000000000012.table
//!   [block] … [block] [partition] [block] … [partition] [top index] [filter] [properties] [footer]
//!
//!   get ─► filter ─► top index ─► partition ─► block ─► entry
//!          memory    memory       cache        cache
//! ```
//!
//! * A **block** has 4 KiB (`block_kib`) of entries, sorted by key. It may be compressed with LZ4
//!   or Zstandard.
//! * The index has two levels, as in RocksDB. An index **partition** has the positions of some
//!   hundred blocks. The **top index** has the positions of all partitions.
//! * The **filter** is a Bloom filter. A lookup needs one cache line of it.
//! * The **properties** are the metadata for compaction strategies and reports.
//! * The **footer** has the format version, and the positions of the top index, the filter and the
//!   properties.
//!
//! The filter and the top index are always in memory. The filter needs 10 bits for each key, and
//! the top index much less than one. Everything else is read through the block cache, unless the
//! index is pinned in memory.
//!
//! Entries have no sequence numbers, because an SSTable has only one entry for each key. If two
//! SSTables have the same key, their levels and sequence numbers tell which entry is newer
//! (`Rank`).
//!
//! There are cursors for one SSTable, for a sorted run of SSTables, and for merging several
//! cursors. All implement `engine::entry::Cursor`.
//!
//! # Invariants
//!
//! * Keys are in ascending order, and no key occurs twice.
//! * Every section has a checksum over its bytes, its offset and the number of the SSTable. It is
//!   checked whenever the section is read from the disk.
//! * If a file is damaged, a read returns an error with the offset, and never panics. It never
//!   allocates more than the size of the file, or 64 MiB to decompress a section.
//! * `TableBuilder::finish` returns after the file was synchronised. The caller must then
//!   synchronise the folder, so that the name of the file is durable, too.
//!
//! # Caveats
//!
//! * A returned value keeps its whole block in memory, 4 KiB or more. Values from a long scan keep
//!   up to 256 KiB. Copy values that you need for long.
//! * Long scans do not put their blocks into the cache. If there are only long scans, only the page
//!   cache of the operating system helps.
//! * If long keys differ only in their last bytes, the top index becomes large. A third level of
//!   the index would help.
//! * The whole filter is in memory. SSTables that are much larger than the memory would need a
//!   partitioned filter.
//! * The blocks of an obsolete SSTable stay in the cache until they are evicted.
//! * While an SSTable is written, its filter needs 8 bytes for each key.
//! * If two threads need the same block at the same time, both read it from the disk.
//! * The hash function of filters has no secret seed. A client can choose keys that cause many
//!   false positives. Each of them costs a read.

mod block;
mod builder;
mod cache;
mod cursor;
mod expiry;
mod filter;
mod footer;
mod index;
mod merge;
mod output;
mod properties;
mod readahead;
mod reader;
mod records;
mod run;
mod sample;
mod section;
mod spares;
#[cfg(test)]
mod tests;
mod verify;
mod wreck;

pub use block::{Block, BlockBuilder, BlockCursor};
pub use builder::{Format, TableBuilder};
pub use cache::BlockCache;
pub use cursor::TableCursor;
pub use expiry::Expiry;
pub use filter::Filter;
pub use index::Index;
pub use merge::MergeCursor;
pub use properties::{Origin, Properties};
pub use readahead::Access;
pub use reader::Table;
pub(crate) use reader::Wait;
pub(crate) use records::RecordCache;
pub use run::RunCursor;
pub use spares::{Spares, is_spare};
pub(crate) use verify::verify_with;
pub use verify::{Verified, verify};
pub(crate) use wreck::{Remnant, Wreck};

use xxhash_rust::xxh3::xxh3_64;

/// The format of the tables that this build writes, and the only one that it reads.
pub(crate) const FORMAT_VERSION: u32 = 2;

/// The hash of a key that memtables, filters and blocks share, so that a request hashes once. It is
/// part of the format.
#[inline]
pub fn hash(key: &[u8]) -> u64 {
    xxh3_64(key)
}
