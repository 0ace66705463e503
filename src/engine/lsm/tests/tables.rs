//! The number of tables, and what an edit costs, do not follow the size of the store.

use super::*;
use serde_json::{Value, json};

/// The tables of a `leveled` store with these keys, in which they may grow to a 16th of it.
fn tables(keys: impl Iterator<Item = u32>, many_tables: u64, mut settings: Value) -> u64 {
    let (dir, down) = (folder(), 8_192);
    let up = down * 4_096 / 16;
    settings["base_mib"] = (64_000 * up / (1 << 20)).into();
    let compression = CompressionByLevel::Every(Compression::None);
    let options =
        Options { inline: true, compression, many_tables, slice_bytes: u64::MAX, ..options() };
    let lsm = open_with(options, dir.path(), Scaled::new("leveled", settings, up, down)).unwrap();
    keys.for_each(|key| lsm.commit(vec![put(key.to_be_bytes(), [7; 250])]).unwrap());
    lsm.flush().and_then(|()| lsm.settle()).unwrap();
    lsm.stats().tables
}

#[test]
fn ten_times_the_data_has_at_most_twice_the_tables() {
    let scattered = |keys: u32| (0..keys).map(|n| n.wrapping_mul(0x9e37_79b9));
    let [few, more] = [1_000, 10_000].map(|keys| tables(scattered(keys), 16, json!({})));
    assert!(few >= 16 && more <= 2 * few, "{few} and {more}");
    let set = || json!({"table_mib": 32});
    let [few, more] = [300, 3_000].map(|keys| tables(scattered(keys), 16, set()));
    assert!(more > 5 * few, "the size is set: {few} and {more}");
}

#[test]
fn keys_in_order_do_not_stay_in_the_tables_of_their_flush() {
    let [merged, moved] = [16, u64::MAX].map(|many| tables(0..10_000, many, json!({})));
    assert!(2 * merged < moved, "{merged} and {moved}");
}

#[test]
fn a_flush_shares_all_other_runs_with_the_version_before() {
    let dir = folder();
    let lsm = open_with(options(), dir.path(), Box::new(Eager { at: 2 })).unwrap();
    let bottom_after_a_flush = || {
        lsm.commit((0..20_u8).map(|key| put([key], [key; 200])).collect()).unwrap();
        lsm.flush().and_then(|()| lsm.settle()).unwrap();
        let current = lsm.tree.shared.versions.current();
        current.version.runs().last().map(|(level, run)| (level, Arc::clone(&run.tables))).unwrap()
    };
    let [_, (level, merged), (_, kept)] = [(); 3].map(|()| bottom_after_a_flush());
    assert!(level == 1 && Arc::ptr_eq(&merged, &kept));
}
