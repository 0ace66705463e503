//! What YAML says of the engine: `engine: memory` or `engine: {lsm: {sync: always, …}}`.
//!
//! The engines are a family like those of the strategies: one file and one row each.

mod btree;
mod hash;
mod lsm;

pub use btree::BtreeConfig;
pub use hash::HashConfig;
pub use lsm::LsmConfig;

use quorate_schema::of;
use quorate_strategies::{Choice, Entry, Family};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize};
use std::borrow::Cow;

/// Which engine a node stores its records in.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EngineConfig {
    Memory,
    Lsm(LsmConfig),
    Btree(BtreeConfig),
    Hash(HashConfig),
}

/// The family's marker: what YAML says under `engine`.
pub enum Engines {}

impl Family for Engines {
    type Strategy = EngineConfig;
    const NAME: &'static str = "engine";
    const KIND: &'static str = "engine";
    const ABOUT: &'static str = "How does a node store its records?";
    const DEFAULT: &'static str = "lsm";

    fn entries() -> &'static [Entry<EngineConfig>] {
        ENTRIES
    }
}

/// One row for each engine.
const ENTRIES: &[Entry<EngineConfig>] = &[lsm::ENTRY, btree::ENTRY, hash::ENTRY, MEMORY];

const MEMORY: Entry<EngineConfig> = Entry {
    name: "memory",
    about: "an ordered map in memory, lost with the process: for tests and protocol experiments",
    paper: "the standard library's BTreeMap",
    schema: of::<()>,
    build: |_| Ok(Box::new(EngineConfig::Memory)),
};

impl EngineConfig {
    /// Every engine, as YAML names it.
    pub fn names() -> impl Iterator<Item = &'static str> {
        ENTRIES.iter().map(|entry| entry.name)
    }

    /// An engine by its name, with its default settings.
    pub fn named(name: &str) -> Option<Self> {
        Choice::<Engines>::named(name).ok().map(|choice| *choice.build())
    }

    pub fn name(&self) -> &'static str {
        match self {
            EngineConfig::Memory => "memory",
            EngineConfig::Lsm(_) => "lsm",
            EngineConfig::Btree(_) => "btree",
            EngineConfig::Hash(_) => "hash",
        }
    }

    /// The `sync` setting and, in milliseconds, `sync_interval_ms`; None where nothing is kept.
    pub fn sync(&self) -> Option<(SyncPolicy, u64)> {
        match self {
            EngineConfig::Memory => None,
            EngineConfig::Lsm(lsm) => Some((lsm.sync, lsm.sync_interval_ms)),
            EngineConfig::Btree(btree) => Some((btree.sync, btree.sync_interval_ms)),
            EngineConfig::Hash(hash) => Some((hash.sync, hash.sync_interval_ms)),
        }
    }
}

impl Default for EngineConfig {
    fn default() -> Self {
        EngineConfig::Lsm(LsmConfig::default())
    }
}

impl<'de> Deserialize<'de> for EngineConfig {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Choice::<Engines>::deserialize(deserializer).map(|choice| *choice.build())
    }
}

impl JsonSchema for EngineConfig {
    fn schema_name() -> Cow<'static, str> {
        Choice::<Engines>::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        Choice::<Engines>::json_schema(generator)
    }
}

/// Compression of the data blocks of each level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged)]
pub enum CompressionByLevel {
    Every(Compression),
    /// From level 0 on; the last entry holds for all that are deeper.
    Each(#[schemars(length(min = 1))] Vec<Compression>),
}

impl Default for CompressionByLevel {
    fn default() -> Self {
        CompressionByLevel::Every(Compression::None)
    }
}

impl CompressionByLevel {
    pub fn of(&self, level: u32) -> Compression {
        match self {
            CompressionByLevel::Every(compression) => *compression,
            CompressionByLevel::Each(each) => {
                let found = each.get(level as usize).or(each.last());
                found.copied().unwrap_or(Compression::None)
            }
        }
    }
}

/// When an acknowledged write is on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum SyncPolicy {
    /// Fsync before acknowledging. Concurrent writes share one fsync.
    Always,
    /// Fsync periodically. A power failure loses one interval, or up to 2 s more on a slow disk.
    Interval,
    /// Writes are acknowledged without fsync.
    Never,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Compression {
    None,
    Lz4,
    Zstd,
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[derive(Debug, Deserialize)]
    struct Node {
        engine: EngineConfig,
    }

    fn read(yaml: &str) -> Result<EngineConfig, String> {
        let node: Result<Node, _> = serde_yaml::from_str(yaml);
        node.map(|node| node.engine).map_err(|error| error.to_string())
    }

    #[test]
    fn names_and_settings_are_read() {
        assert_eq!(read("engine: memory"), Ok(EngineConfig::Memory));
        assert_eq!(read("engine: {memory: {}}"), Ok(EngineConfig::Memory));
        assert_eq!(read("engine: lsm"), Ok(EngineConfig::default()));
        assert_eq!(read("engine:\n  lsm:\n"), Ok(EngineConfig::default()));
        let expected = LsmConfig { sync: SyncPolicy::Never, cache_mib: 0, ..LsmConfig::default() };
        let found = read("engine: {hash: {sync: interval, file_mib: 8}}");
        let sync = SyncPolicy::Interval;
        let hash = HashConfig { sync, file_mib: 8, ..HashConfig::default() };
        assert_eq!(found, Ok(EngineConfig::Hash(hash)));
        let found = read("engine: {lsm: {sync: never, cache_mib: 0}}");
        assert_eq!(found, Ok(EngineConfig::Lsm(expected)));
    }

    #[test]
    fn a_wrong_compression_is_told_with_those_that_exist() {
        for yaml in ["gzip", "[none, gzip]", "7", "{lz4: 1}"] {
            let error = read(&format!("engine: {{lsm: {{compression: {yaml}}}}}")).unwrap_err();
            let named = ["none", "lz4", "zstd"].iter().all(|name| error.contains(name));
            assert!(named, "{yaml}: {error}");
        }
    }

    #[test]
    fn compression_is_one_or_by_level() {
        let compression = |yaml: &str| match read(yaml) {
            Ok(EngineConfig::Lsm(lsm)) => [0, 1, 2, 9].map(|level| lsm.compression.of(level)),
            other => panic!("{other:?}"),
        };
        let found = compression("engine: {lsm: {compression: lz4}}");
        assert_eq!(found, [Compression::Lz4; 4]);
        let found = compression("engine: {lsm: {compression: [none, lz4, zstd]}}");
        use Compression::{Lz4, None, Zstd};
        assert_eq!(found, [None, Lz4, Zstd, Zstd]);
    }

    #[test]
    fn what_is_written_is_read_again() {
        for config in EngineConfig::names().map(|name| EngineConfig::named(name).unwrap()) {
            assert_eq!(read(&format!("engine: {}", config.name())), Ok(config.clone()));
            let text = serde_json::to_string(&config).unwrap();
            assert_eq!(serde_json::from_str::<EngineConfig>(&text).unwrap(), config);
        }
    }

    #[test]
    fn bad_input_is_named() {
        for (yaml, message) in [
            ("engine: lms", "did you mean `lsm`"),
            ("engine: rocks", "allowed: lsm, btree, hash, memory"),
            ("engine: b-tree", "did you mean `btree`"),
            ("engine: {hsah: {}}", "did you mean `hash`"),
            ("engine: {btree: {cache_mib: 0}}", "`cache_mib` is 0; allowed: 1 to"),
            ("engine: {btree: {file_mib: 1}}", "file_mib"),
            (
                "engine: {hash: {merge_dead_percent: 95}}",
                "`merge_dead_percent` is 95; allowed: 10 to 90",
            ),
            ("engine: {hash: {file_mib: 2000}}", "`file_mib` is 2000; allowed: 1 to"),
            ("engine: {lsm: {synk: never}}", "synk"),
            ("engine: {lsm: {sync: often}}", "often"),
            (
                "engine: {lsm: {sync: alwys}}",
                "`sync` is \"alwys\" (did you mean `always`?); allowed:",
            ),
            ("engine: {lsm: {memtables: 1}}", "`memtables` is 1; allowed: 2 to 64"),
            (
                "engine: {lsm: {compression: []}}",
                "`compression` is []; allowed: none, lz4, zstd or a list of",
            ),
            ("engine: {lsm: {block_kib: 0}}", "`block_kib` is 0; allowed: 1 to 1024"),
            ("engine: {lsm: {bloom_bits: 99}}", "`bloom_bits` is 99; allowed: 0 to 32"),
            ("engine: {memory: {cache_mib: 1}}", "cache_mib"),
            ("engine: {lsm: {}, memory: {}}", "one engine at a time"),
        ] {
            let error = read(yaml).unwrap_err();
            assert!(error.contains(message), "{yaml}: {error}");
        }
    }
}
