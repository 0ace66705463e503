//! The settings of the LSM engine, converted to bytes and durations.

use crate::disk::FreeSpace;
use quorate_config::{CompressionByLevel, LsmConfig, SyncPolicy};
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Commits are delayed if level 0 has this many sorted runs.
const LEVEL0_SLOWDOWN: usize = 12;
/// Commits stop if level 0 has this many sorted runs.
const LEVEL0_STOP: usize = 36;
/// The size of the SSTables that a flush writes. Most compactions write SSTables of the same size,
/// so flushes and compactions can reuse each other's obsolete files.
pub(crate) const FLUSH_TABLE_BYTES: u64 = 16 << 20;
/// A large compaction is divided into slices of this size. After each slice, its old files can be
/// deleted. So it needs little additional space. Larger SSTables get larger slices.
const SLICE_BYTES: u64 = 128 << 20;
/// In a store with more SSTables than this, compactions merge small ones instead of moving them.
const MANY_TABLES: u64 = 4_096;

#[derive(Clone)]
pub struct Options {
    pub sync: SyncPolicy,
    pub sync_interval: Duration,
    pub memtable_bytes: u64,
    /// If this many immutable memtables wait for their flush, commits have to wait.
    pub max_immutable: usize,
    pub segment_bytes: u64,
    pub wal_spares: usize,
    /// The id of the log in a new folder. An existing log keeps its id.
    pub log_id: u64,
    pub block_bytes: usize,
    pub block_hash_index: bool,
    pub bloom_bits: u32,
    pub monkey: bool,
    pub cache_bytes: u64,
    pub pin_index: bool,
    pub compression: CompressionByLevel,
    /// Values of at least this size are written to separate files.
    pub separate_bytes: u64,
    pub compaction_threads: usize,
    pub background_nice: i32,
    pub compaction_bytes_per_s: u64,
    pub slice_bytes: u64,
    pub many_tables: u64,
    /// Between two estimates of the garbage.
    pub reclaim_interval: Duration,
    /// The most bytes of obsolete files that are kept for reuse.
    pub spare_bytes: u64,
    /// Compactions leave this many bytes of them for flushes.
    pub spares_for_flushes: u64,
    pub level0_slowdown: usize,
    pub level0_stop: usize,
    /// If set, there are no background threads. Commits then flush and compact themselves, so that
    /// tests are repeatable.
    pub inline: bool,
    /// Values that expire up to this time may be dropped, in seconds since 1970.
    pub expired_s: Arc<AtomicU64>,
    /// The time in seconds since 1970. 0 if there is no clock.
    pub now_s: Arc<dyn Fn() -> u64 + Send + Sync>,
    pub space: FreeSpace,
}

impl Options {
    pub fn new(config: &LsmConfig) -> Self {
        Options {
            sync: config.sync,
            sync_interval: Duration::from_millis(config.sync_interval_ms),
            memtable_bytes: config.memtable_mib << 20,
            max_immutable: config.memtables as usize - 1,
            segment_bytes: config.wal_segment_mib << 20,
            wal_spares: config.wal_spares as usize,
            log_id: RandomState::new().hash_one("a new log"),
            block_bytes: (config.block_kib << 10) as usize,
            block_hash_index: config.block_hash_index,
            bloom_bits: config.bloom_bits,
            monkey: config.monkey,
            cache_bytes: config.cache_mib << 20,
            pin_index: config.pin_index,
            compression: config.compression.clone(),
            separate_bytes: match config.separate_values_kib {
                0 => u64::MAX,
                kib => kib << 10,
            },
            compaction_threads: config.compaction_threads as usize,
            background_nice: config.background_nice as i32,
            compaction_bytes_per_s: config.compaction_mib_per_s << 20,
            slice_bytes: SLICE_BYTES,
            many_tables: MANY_TABLES,
            reclaim_interval: Duration::from_secs(10),
            spare_bytes: config.spare_tables_mib << 20,
            spares_for_flushes: (config.memtable_mib << 20) * (config.memtables - 1),
            level0_slowdown: LEVEL0_SLOWDOWN,
            level0_stop: LEVEL0_STOP,
            inline: false,
            expired_s: Arc::default(),
            now_s: Arc::new(seconds_since_1970),
            space: FreeSpace::real(),
        }
    }

    /// Less garbage is not worth the flush with which its removal begins.
    pub(crate) fn least_garbage_bytes(&self) -> u64 {
        self.memtable_bytes / 4
    }
}

fn seconds_since_1970() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs())
}
