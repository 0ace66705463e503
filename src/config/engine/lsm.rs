//! Settings of `lsm`: a log-structured merge tree on disk.

use super::{CompressionByLevel, EngineConfig, SyncPolicy};
use quorate_schema::of;
use quorate_strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<EngineConfig> = Entry {
    name: "lsm",
    about: "a log-structured merge tree: writes are appended, tables are sorted and compacted",
    paper: "O'Neil et al., Acta Informatica 33, 1996; LevelDB; RocksDB",
    schema: of::<LsmConfig>,
    build: |settings| Ok(Box::new(EngineConfig::Lsm(read(settings)?))),
};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct LsmConfig {
    /// When to fsync. A process crash without a power failure loses nothing in any mode.
    pub sync: SyncPolicy,
    /// Time between fsyncs with `sync: interval`.
    #[schemars(range(min = 1, max = 60_000))]
    pub sync_interval_ms: u64,
    /// A memtable is flushed at this size.
    #[schemars(range(min = 1, max = 4_096))]
    pub memtable_mib: u64,
    /// Maximum number of memtables, including those waiting to be flushed.
    #[schemars(range(min = 2, max = 64))]
    pub memtables: u64,
    /// Segments of the write-ahead log are preallocated at this size.
    #[schemars(range(min = 1, max = 1_024))]
    pub wal_segment_mib: u64,
    /// Number of log segments kept for reuse.
    #[schemars(range(min = 0, max = 64))]
    pub wal_spares: u64,
    /// Uncompressed size of a data block, the unit of reading and of checksums.
    #[schemars(range(min = 1, max = 1_024))]
    pub block_kib: u64,
    /// Whether each block has a hash index for point reads, beside its restart points.
    pub block_hash_index: bool,
    /// Bits per key of each table's Bloom filter; 0: no filter.
    #[schemars(range(min = 0, max = 32))]
    pub bloom_bits: u32,
    /// Give small levels more Bloom filter bits and the largest level fewer, at equal total memory
    /// (Monkey, SIGMOD 2017).
    pub monkey: bool,
    /// Memory for cached records and blocks, and for Bloom filters; 0 disables caching.
    /// `limits.memory_mib` replaces it.
    #[schemars(range(min = 0, max = 1_048_576))]
    pub cache_mib: u64,
    /// Keep all table indexes in memory, outside the block cache.
    pub pin_index: bool,
    /// Block compression: one algorithm, or a list starting at level 0. The last entry applies to
    /// all deeper levels.
    pub compression: CompressionByLevel,
    /// Nice value of the flush and compaction threads.
    #[schemars(range(min = 0, max = 19))]
    pub background_nice: u64,
    /// Number of compaction threads. Large jobs are split among idle threads.
    #[schemars(range(min = 1, max = 64))]
    pub compaction_threads: u64,
    /// Total compaction write rate limit; 0 means unlimited.
    #[schemars(range(min = 0, max = 1_048_576))]
    pub compaction_mib_per_s: u64,
    /// Space for obsolete table files kept for reuse, which is cheaper than creating files; 0
    /// disables reuse.
    #[schemars(range(min = 0, max = 1_048_576))]
    pub spare_tables_mib: u64,
    /// Store values of at least this size in separate files that compaction does not rewrite
    /// (WiscKey, FAST 2016); 0 disables this.
    #[schemars(range(min = 0, max = 1_048_576))]
    pub separate_values_kib: u64,
}

impl Default for LsmConfig {
    fn default() -> Self {
        LsmConfig {
            sync: SyncPolicy::Always,
            sync_interval_ms: 100,
            memtable_mib: 64,
            memtables: 3,
            wal_segment_mib: 16,
            wal_spares: 6,
            block_kib: 4,
            block_hash_index: true,
            bloom_bits: 10,
            monkey: false,
            cache_mib: 64,
            pin_index: false,
            compression: CompressionByLevel::default(),
            background_nice: 10,
            compaction_threads: 2,
            compaction_mib_per_s: 0,
            spare_tables_mib: 1_024,
            separate_values_kib: 0,
        }
    }
}
