//! Settings of `btree`: a B-tree on disk whose pages are copied when they are written.

use super::{EngineConfig, SyncPolicy};
use quorate_schema::of;
use quorate_strategies::{Entry, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<EngineConfig> = Entry {
    name: "btree",
    about: "a copy-on-write B-tree: fast reads, expensive small writes",
    paper: "LMDB: Chu, LDAPCon 2011; the crate redb",
    schema: of::<BtreeConfig>,
    build: |settings| Ok(Box::new(EngineConfig::Btree(read(settings)?))),
};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct BtreeConfig {
    /// When to fsync. Unlike the other engines, `btree` also loses unsynced writes when only the
    /// process crashes.
    pub sync: SyncPolicy,
    /// Time between fsyncs with `sync: interval`.
    #[schemars(range(min = 1, max = 60_000))]
    pub sync_interval_ms: u64,
    /// Size of the page cache for reads and writes.
    #[schemars(range(min = 1, max = 1_048_576))]
    pub cache_mib: u64,
}

impl Default for BtreeConfig {
    fn default() -> Self {
        BtreeConfig { sync: SyncPolicy::Always, sync_interval_ms: 100, cache_mib: 64 }
    }
}
