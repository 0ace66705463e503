//! Reports the findings on sets under the guarantees that `quorate check` lists.

use quorate_checks::Finding;
use quorate_checks::sets::{SetOperation, check};
use std::collections::BTreeMap;

/// The findings by the name of their guarantee.
pub fn findings(operations: &[SetOperation]) -> BTreeMap<&'static str, Finding> {
    let mut keys: BTreeMap<u32, Vec<SetOperation>> = BTreeMap::new();
    operations.iter().for_each(|it| keys.entry(it.key).or_default().push(it.clone()));
    let mut all: BTreeMap<&'static str, Finding> = BTreeMap::new();
    for found in keys.into_values().map(check) {
        // Both count the same reads, so the larger count is a lower bound.
        let reads = std::cmp::max_by_key(found.no_phantoms, found.fresh_reads, |it| it.broken);
        // A wrong read disproves linearizability, but right ones do not prove it.
        let linearizable = Finding { kept: 0, broken: reads.broken.min(1), ..reads.clone() };
        for (name, finding) in [
            ("linearizable", linearizable),
            ("fresh_reads", reads),
            ("durability", found.no_lost_adds.and(found.no_resurrection)),
        ] {
            let earlier = all.remove(name).unwrap_or_default();
            all.insert(name, earlier.and(finding));
        }
    }
    all
}
