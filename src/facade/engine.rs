//! The storage engines `lsm`, `btree`, `hash` and `memory`, and their settings.

pub use quorate_config::{
    BtreeConfig, Compression, CompressionByLevel, EngineConfig, HashConfig, LsmConfig, SyncPolicy,
};
pub use quorate_engine::*;
pub use quorate_storage::bounds::is_empty;

#[deprecated(note = "use `EngineConfig`")]
pub type Config = EngineConfig;
#[deprecated(note = "use `EngineConfig::names`")]
pub const KINDS: [&str; 4] = ["memory", "lsm", "btree", "hash"];

/// SSTables.
pub mod table {
    pub use quorate_engine::table::*;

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
    pub use quorate_engine::wal::*;

    #[deprecated(note = "use `ChecksumSeed`")]
    pub type Seal = ChecksumSeed;
    #[deprecated(note = "use `FillSpeed`")]
    pub type Pace = FillSpeed;
}
