//! Divides `limits.memory_mib` among the parts of a node, and chooses its default.

use crate::{BtreeConfig, ClusterConfig, EngineConfig, LsmConfig};
use quorate_schema::OutOfRange;
use serde_json::Value;

pub(crate) const LEAST_MIB: u64 = 128;
pub(crate) const MOST_MIB: u64 = 1_048_576;

/// The program, the protocol's tables and the buffers of compactions.
const BASE_MIB: u64 = 48;

/// A file with one of these engine settings divides its memory itself.
const SIZES: [&str; 3] = ["cache_mib", "memtable_mib", "memtables"];

/// A quarter of the machine, which leaves most of it to the page cache.
pub(crate) fn default_mib(file: &Value, machine_bytes: Option<u64>) -> Option<u64> {
    let mut engines = file["cluster"]["engine"].as_object().into_iter().flatten();
    let has_sizes = engines.any(|(_, engine)| SIZES.iter().any(|it| engine.get(it).is_some()));
    machine_bytes.filter(|_| !has_sizes).map(|it| ((it >> 20) / 4).clamp(LEAST_MIB, MOST_MIB))
}

fn cache_mib(engine: &EngineConfig) -> Option<u64> {
    match engine {
        EngineConfig::Lsm(lsm) => Some(lsm.cache_mib),
        EngineConfig::Btree(btree) => Some(btree.cache_mib),
        EngineConfig::Hash(_) | EngineConfig::Memory => None,
    }
}

impl ClusterConfig {
    /// The engine settings that a node runs with: `engine`, fitted to `limits.memory_mib`.
    pub fn sized_engine(&self) -> EngineConfig {
        let Some(total) = self.limits.memory_mib else { return self.engine.clone() };
        // The allocator returns freed memory to the system with a delay.
        let usable = (total - total / 8).saturating_sub(BASE_MIB);
        match self.engine.clone() {
            EngineConfig::Lsm(lsm) => {
                let memtable_mib = lsm.memtable_mib.min(usable / 2 / lsm.memtables.max(1)).max(1);
                let cache_mib = usable.saturating_sub(memtable_mib * lsm.memtables);
                EngineConfig::Lsm(LsmConfig { memtable_mib, cache_mib, ..lsm })
            }
            EngineConfig::Btree(it) => EngineConfig::Btree(BtreeConfig { cache_mib: usable, ..it }),
            other => other,
        }
    }

    pub(crate) fn replaced_cache_size(&self) -> Option<OutOfRange> {
        let (name, found) = (self.engine.name(), cache_mib(&self.engine)?);
        let is_set = cache_mib(&EngineConfig::named(name)?) != Some(found);
        let allowed = "no such setting, because `limits.memory_mib` replaces it";
        (is_set && self.limits.memory_mib.is_some())
            .then(|| OutOfRange::new(format!("cluster.engine.{name}.cache_mib"), found, allowed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_default_follows_the_machine_unless_the_file_has_sizes() {
        let of = |engine, mib: u64| {
            default_mib(&json!({"cluster": {"engine": engine}}), Some(mib << 20))
        };
        assert_eq!(of(json!("lsm"), 8_192), Some(2_048));
        assert_eq!(of(json!({"lsm": {"sync": "never"}}), 256), Some(LEAST_MIB));
        assert_eq!(of(json!({"lsm": {"cache_mib": 64}}), 8_192), None);
        assert_eq!(of(json!({"lsm": {"memtable_mib": 512}}), 8_192), None);
    }

    #[test]
    fn memtables_and_cache_fit_the_setting() {
        let mut cluster = ClusterConfig::default();
        assert_eq!(cluster.sized_engine(), cluster.engine);
        for (total, memtable_mib, cache_mib) in [(128, 10, 34), (512, 64, 208), (4_096, 64, 3_344)]
        {
            cluster.limits.memory_mib = Some(total);
            let expected = LsmConfig { memtable_mib, cache_mib, ..LsmConfig::default() };
            assert_eq!(cluster.sized_engine(), EngineConfig::Lsm(expected));
        }
        assert!(cluster.warnings(3).is_empty());
        cluster.engine = EngineConfig::Lsm(LsmConfig { cache_mib: 8, ..LsmConfig::default() });
        assert_eq!(cluster.warnings(3)[0].field, "cluster.engine.lsm.cache_mib");
    }
}
