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
    /// When an acknowledged write is on disk. A crash of the process alone loses nothing.
    pub sync: SyncPolicy,
    /// Between two synchronisations where `sync` is `interval`: what a power failure may take.
    #[schemars(range(min = 1, max = 60_000))]
    pub sync_interval_ms: u64,
    /// A file takes no more writes at this size.
    #[schemars(range(min = 1, max = 1_024))]
    pub file_mib: u64,
    /// A file is merged when this share of it is dead. A lower one takes less disk and copies more.
    /// On a nearly full disk, 10 applies.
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
