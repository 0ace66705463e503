//! Divides `limits.memory_mib` among the parts of a node, and chooses its default.

use super::limits::BUFFER_MIB;
use crate::{BtreeConfig, ClusterConfig, EngineConfig, Limits, LsmConfig};
use quorate_schema::OutOfRange;
use serde_json::{Value, json};

pub(crate) const LEAST_MIB: u64 = 128;
pub(crate) const MOST_MIB: u64 = 1_048_576;

/// The program, the protocol's tables and the buffers of compactions.
const BASE_MIB: u64 = 72;

/// A file with one of these engine settings divides its memory itself.
const SIZES: [&str; 3] = ["cache_mib", "memtable_mib", "memtables"];

/// A quarter of the machine, which leaves most of it to the page cache.
pub(crate) fn default_mib(file: &Value, machine_bytes: Option<u64>) -> Option<u64> {
    let mut engines = file["cluster"]["engine"].as_object().into_iter().flatten();
    let has_sizes = engines.any(|(_, engine)| SIZES.iter().any(|it| engine.get(it).is_some()));
    machine_bytes.filter(|_| !has_sizes).map(|it| ((it >> 20) / 4).clamp(LEAST_MIB, MOST_MIB))
}

/// The default of `limits.buffer_mib`. The largest values must fit, also as JSON.
pub(crate) fn default_buffer_mib(limits: &Limits) -> usize {
    let least = ((32 * limits.value_bytes) >> 20).max(64);
    limits.memory_mib.map_or(BUFFER_MIB, |mib| (mib as usize / 4).max(least).min(BUFFER_MIB))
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

    /// The sizes that the file has changed, and that `limits.memory_mib` overrides.
    pub(crate) fn overridden_sizes(&self) -> impl Iterator<Item = OutOfRange> {
        let name = self.engine.name();
        let all =
            [json!(self.engine), json!(EngineConfig::named(name)), json!(self.sized_engine())];
        SIZES.into_iter().filter_map(move |size| {
            let [found, default, used] = all.each_ref().map(|it| &it[name][size]);
            let allowed = format!("removing it, because `limits.memory_mib` changes it to {used}");
            (found != default && found != used)
                .then(|| OutOfRange::new(format!("cluster.engine.{name}.{size}"), found, allowed))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
    fn buffers_follow_the_memory_and_the_largest_value() {
        let of = |memory_mib, value_mib: usize| {
            let value_bytes = value_mib << 20;
            default_buffer_mib(&Limits { memory_mib, value_bytes, ..Limits::default() })
        };
        let sizes = [None, Some(128), Some(1_024), Some(8_192)].map(|mib| of(mib, 1));
        assert_eq!((sizes, of(Some(128), 16)), ([1_024, 64, 256, 1_024], 512));
    }

    #[test]
    fn memtables_and_cache_fit_the_setting() {
        let mut cluster = ClusterConfig::default();
        assert_eq!(cluster.sized_engine(), cluster.engine);
        for (total, memtable_mib, cache_mib) in [(128, 6, 22), (512, 62, 190), (4_096, 64, 3_320)] {
            cluster.limits.memory_mib = Some(total);
            let expected = LsmConfig { memtable_mib, cache_mib, ..LsmConfig::default() };
            assert_eq!(cluster.sized_engine(), EngineConfig::Lsm(expected));
        }
        assert!(cluster.warnings(3).is_empty());
        cluster.engine = EngineConfig::Lsm(LsmConfig {
            cache_mib: 8,
            memtable_mib: 4_096,
            ..LsmConfig::default()
        });
        let fields = Vec::from_iter(cluster.warnings(3).into_iter().map(|it| it.field));
        assert_eq!(fields, ["cluster.engine.lsm.cache_mib", "cluster.engine.lsm.memtable_mib"]);
    }
}
