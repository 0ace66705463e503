//! The entries of memtables and SSTables, and cursors over them.

use bytes::Bytes;
use quorate_storage::EngineError;

/// The kind of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The key was removed. Older entries of the key no longer count.
    Tombstone,
    /// The entry contains its value.
    Value,
    /// The value is large and was written to a separate file. The entry has its position there.
    Pointer,
}

impl Kind {
    /// The number of the kind in files. It must fit in two bits.
    pub fn code(self) -> u8 {
        match self {
            Kind::Tombstone => 0,
            Kind::Value => 1,
            Kind::Pointer => 2,
        }
    }

    pub(crate) fn from_code(code: u8) -> Option<Kind> {
        [Kind::Tombstone, Kind::Value, Kind::Pointer].into_iter().find(|kind| kind.code() == code)
    }
}

/// An entry without its key. The value is borrowed from the memtable or block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item<'a> {
    pub kind: Kind,
    /// When the entry expires, in seconds since 1970. After that a compaction may drop it. 0:
    /// never.
    pub expires_s: u64,
    pub value: &'a [u8],
}

/// An entry without its key, with its own reference to the value. Point reads return this.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    pub kind: Kind,
    pub expires_s: u64,
    pub value: Bytes,
}

/// Tells which of two entries of the same key is newer: the one with the lower rank.
///
/// The first number is the level in the LSM tree, where memtables come before level 0. The second
/// number is `u64::MAX` minus the highest sequence number of the SSTable. So it is lower for newer
/// SSTables.
pub type Rank = (u32, u64);

/// Reads entries in the order of their keys. Each key comes once.
///
/// Call `seek` first. `key`, `item` and `value` may be called only if `is_valid` returns true.
pub trait Cursor {
    /// Moves to the first entry whose key is not below `key`.
    fn seek(&mut self, key: &[u8]) -> Result<(), EngineError>;

    /// Moves to the next entry.
    fn next(&mut self) -> Result<(), EngineError>;

    /// Whether the cursor is at an entry. Returns false after the last entry, and after an error.
    fn is_valid(&self) -> bool;

    fn key(&self) -> &[u8];

    fn item(&self) -> Item<'_>;

    /// The value, with its own reference to the bytes.
    fn value(&self) -> Bytes;

    fn rank(&self) -> Rank;
}

impl<C: Cursor + ?Sized> Cursor for Box<C> {
    fn seek(&mut self, key: &[u8]) -> Result<(), EngineError> {
        (**self).seek(key)
    }

    fn next(&mut self) -> Result<(), EngineError> {
        (**self).next()
    }

    fn is_valid(&self) -> bool {
        (**self).is_valid()
    }

    fn key(&self) -> &[u8] {
        (**self).key()
    }

    fn item(&self) -> Item<'_> {
        (**self).item()
    }

    fn value(&self) -> Bytes {
        (**self).value()
    }

    fn rank(&self) -> Rank {
        (**self).rank()
    }
}
