//! Settings of `hash`: log files of values, and an index of all keys in memory.

use super::{EngineConfig, SyncPolicy};
use quorate_schema::of;
use quorate_strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<EngineConfig> = Entry {
    name: "hash",
    about: "log files of values and a hash index of all keys in memory: one disk read per value",
    paper: "Bitcask: Sheehy and Smith, Basho, 2010",
    schema: of::<HashConfig>,
    build: |settings| Ok(Box::new(EngineConfig::Hash(read(settings)?))),
};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct HashConfig {
    /// When to fsync. A process crash without a power failure loses nothing in any mode.
    pub sync: SyncPolicy,
    /// Time between fsyncs with `sync: interval`.
    #[schemars(range(min = 1, max = 60_000))]
    pub sync_interval_ms: u64,
    /// Size at which a new data file is started.
    #[schemars(range(min = 1, max = 1_024))]
    pub file_mib: u64,
    /// Percentage of dead data at which a file is merged. Lower values use less space and write
    /// more. A nearly full disk uses 10.
    #[schemars(range(min = 10, max = 90))]
    pub merge_dead_percent: u64,
}

impl Default for HashConfig {
    fn default() -> Self {
        HashConfig {
            sync: SyncPolicy::Always,
            sync_interval_ms: 100,
            file_mib: 64,
            merge_dead_percent: 50,
        }
    }
}
