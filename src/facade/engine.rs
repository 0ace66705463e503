//! The storage engines `lsm`, `btree`, `hash` and `memory`, and their settings.

pub use quorate_config::{
    BtreeConfig, Compression, CompressionByLevel, EngineConfig, HashConfig, LsmConfig, SyncPolicy,
};
pub use quorate_engine::{
    BTree, Background, Engine, EngineError, HashLog, Lsm, Memory, Peek, Show, Stats, Write, bulk,
    disk, entry, inspect, lock, memtable, open, open_on, read_manifest,
};
pub use quorate_storage::bounds::is_empty;

#[deprecated(note = "use `EngineConfig`")]
pub type Config = EngineConfig;
#[deprecated(note = "use `EngineConfig::names`")]
pub const KINDS: [&str; 4] = ["memory", "lsm", "btree", "hash"];

/// SSTables.
pub mod table {
    pub use quorate_engine::table::{
        Access, Block, BlockBuilder, BlockCache, BlockCursor, Expiry, FORMAT_VERSION, Filter,
        Format, Index, MergeCursor, Origin, Properties, RunCursor, Spares, Table, TableBuilder,
        TableCursor, Verified, hash, is_spare, verify, verify_with,
    };

    use quorate_engine::EngineError;
    use quorate_engine::entry::Item;

    #[deprecated(note = "use `verify_with`")]
    pub fn verify_on(
        table: &Table,
        entry: impl FnMut(&[u8], Item<'_>) -> Result<(), EngineError>,
        on_error: impl FnMut(EngineError) -> Result<(), EngineError>,
    ) -> Result<Verified, EngineError> {
        verify_with(table, entry, on_error)
    }
}

/// The write-ahead log.
pub mod wal {
    #[doc(hidden)]
    pub use quorate_engine::wal::maintain as tend;
    pub use quorate_engine::wal::{
        Appended, Change, Changes, ChecksumSeed, FORMAT_VERSION, FillSpeed, Group, Log,
        MAX_BATCH_BYTES, MAX_KEY_BYTES, RECORD_HEADER_BYTES, RecordHeader, Replayed,
        SEGMENT_HEADER_BYTES, Salvage, Salvaged, Segment, SegmentHeader, Settings, Torn,
        check_batch, find_headers, maintain, read_segment, replay, retire, segment_name, sync,
    };

    #[deprecated(note = "use `ChecksumSeed`")]
    pub type Seal = ChecksumSeed;
    #[deprecated(note = "use `FillSpeed`")]
    pub type Pace = FillSpeed;
}
