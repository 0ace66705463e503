//! Size-tiered compaction: sorted runs of similar size are merged into one of the next size.
//!
//! ```text
//!   older ◄────────────────────────────────────────────────── newer
//!   [ r1: a──f g──m n──z ] [ r5: a──z ] [r9][r10][r11][r12]
//!                                        └─ four similar ones: one job ─┘
//! ```
//!
//! An entry is rewritten once per size, so writes are cheap (Dostoevsky, SIGMOD 2018, section 3).
//! The price is reads and space: every run may hold a version of a key, and the largest merge needs
//! its own size again while it runs (RocksDB, FAST 2021).
//!
//! * Runs are similar while each is between `bucket_low` and `bucket_high` of the group's mean, or
//!   no larger than `min_run_mib`.
//! * `min_threshold` similar neighbours start a merge. The group with the smallest runs goes first.
//! * Neighbours need not be similar. So more than `max_threshold` idle neighbours start a merge,
//!   too: of those `min_threshold` that are the fewest bytes.
//!
//! # Why no newer table is skipped
//!
//! A lookup searches the runs from the newest to the oldest. So only consecutive runs can be
//! merged. If a run in between were left out, some entries of the merged run would be newer and
//! some older than those of that run. Cassandra can merge any runs, because it compares the
//! timestamps of all entries when it reads.
//!
//! # Caveats
//!
//! * Tombstones and expiry start no job.
//! * Runs that do not overlap are kept in order of age all the same. Where keys come in order, this
//!   misses chances.
//! * Levels below 1, left by another strategy, stay as they are.

use super::runs::{Run, are_neighbours, by_age, bytes, merge_neighbours};
use super::table_size::sized;
use super::{Job, Picker, View};
use crate::registry::within;
use crate::{Entry, Invalid, Settings, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Picker> = Entry {
    name: "size_tiered",
    about: "merges runs of similar size: less rewriting, higher read and space amplification",
    paper: "the buckets of Cassandra's SizeTieredCompactionStrategy, but only of runs that are \
            neighbours in age; Bigtable, OSDI 2006, section 5.4",
    schema: of::<SizeTiered>,
    build,
};

fn build(settings: &Settings) -> Result<Box<dyn Picker>, Invalid> {
    let tiered = read::<SizeTiered>(settings)?;
    within("min_threshold", tiered.min_threshold, 2, tiered.max_threshold)?;
    let table_mib = tiered.table_mib;
    Ok(sized(tiered, table_mib, SizeTiered::default().table_mib))
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct SizeTiered {
    /// Number of similarly sized runs that triggers a merge; at most `max_threshold`.
    #[schemars(range(min = 2, max = 1_000))]
    pub min_threshold: usize,
    /// Maximum runs per merge.
    #[schemars(range(min = 2, max = 1_000))]
    pub max_threshold: usize,
    /// Minimum size of a run relative to its bucket's mean.
    #[schemars(range(min = 0, max = 1))]
    pub bucket_low: f64,
    /// Maximum size of a run relative to its bucket's mean.
    #[schemars(range(min = 1, max = 100))]
    pub bucket_high: f64,
    /// Runs up to this size share one bucket.
    #[schemars(range(min = 0, max = 1_048_576))]
    pub min_run_mib: u64,
    /// Target size of output tables. At the default, they grow to a 4,096th of a large store.
    #[schemars(range(min = 1, max = 65_536))]
    pub table_mib: u64,
}

impl Default for SizeTiered {
    /// Cassandra's figures.
    fn default() -> Self {
        SizeTiered {
            min_threshold: 4,
            max_threshold: 32,
            bucket_low: 0.5,
            bucket_high: 1.5,
            min_run_mib: 50,
            table_mib: 64,
        }
    }
}

impl Picker for SizeTiered {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        self.among(&by_age(view.tables))
    }
}

impl SizeTiered {
    /// The next job among runs that follow one another in age, the newest first.
    pub(super) fn among(&self, newest_first: &[Run<'_>]) -> Option<Job> {
        let idle = newest_first.chunk_by(are_neighbours);
        let similar = idle.clone().filter_map(|neighbours| self.similar(neighbours));
        if let Some(group) = similar.min_by_key(|group| mean_bytes(group)) {
            return Some(merge_neighbours(group, self.table_mib, "neighbours of similar size"));
        }
        let crowded = idle.filter(|neighbours| neighbours.len() > self.max_threshold);
        let lightest = crowded.flat_map(|neighbours| neighbours.windows(self.min_threshold));
        let group = lightest.min_by_key(|group| bytes(group))?;
        Some(merge_neighbours(group, self.table_mib, "too many neighbours"))
    }

    /// Of the groups of similar runs that are large enough, the one with the smallest runs.
    fn similar<'r, 'a>(&self, neighbours: &'r [Run<'a>]) -> Option<&'r [Run<'a>]> {
        let (mut best, mut start) = (None::<&[Run<'_>]>, 0);
        while start < neighbours.len() {
            let group = self.group(&neighbours[start..]);
            if group.len() < self.min_threshold {
                start += 1;
                continue;
            }
            start += group.len();
            if best.is_none_or(|best| mean_bytes(group) < mean_bytes(best)) {
                best = Some(group);
            }
        }
        best
    }

    /// The largest group of similar runs from the first of `neighbours` on.
    fn group<'r, 'a>(&self, neighbours: &'r [Run<'a>]) -> &'r [Run<'a>] {
        let mut sum = 0.0;
        let similar =
            neighbours.iter().enumerate().take(self.max_threshold).take_while(|(at, run)| {
                let bytes = run.bytes as f64;
                let mean = if *at == 0 { bytes } else { sum / *at as f64 };
                sum += bytes;
                let small = (self.min_run_mib << 20) as f64;
                (bytes <= small && mean <= small)
                    || (self.bucket_low * mean..=self.bucket_high * mean).contains(&bytes)
            });
        let length = similar.count();
        &neighbours[..length]
    }
}

fn mean_bytes(group: &[Run<'_>]) -> u64 {
    bytes(group) / group.len().max(1) as u64
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::compaction::TableMeta;

    /// Runs of one table from the newest to the oldest, by size in MiB; a negative size is a busy
    /// table.
    fn tables(newest_first: &[i64]) -> Vec<TableMeta> {
        let count = newest_first.len() as u64;
        let table = |(at, mib): (usize, &i64)| TableMeta {
            id: count - at as u64,
            level: 0,
            bytes: mib.unsigned_abs() << 20,
            entries: 1,
            first_key: "a".into(),
            last_key: "z".into(),
            min_sequence: (count - at as u64) * 10,
            max_sequence: (count - at as u64) * 10 + 9,
            busy: *mib < 0,
            run: count - at as u64,
            ..TableMeta::default()
        };
        newest_first.iter().enumerate().map(table).collect()
    }

    fn picked(newest_first: &[i64]) -> Option<Vec<u64>> {
        SizeTiered::default()
            .pick(&View { tables: &tables(newest_first), now_s: 0, quiet: false })
            .map(|job| job.inputs)
    }

    #[test]
    fn four_similar_runs_are_merged_and_the_smallest_first() {
        assert_eq!(picked(&[100, 100, 100]), None);
        assert_eq!(picked(&[100, 120, 90, 100]).unwrap(), [4, 3, 2, 1]);
        assert_eq!(picked(&[1, 40, 2, 9, 400, 400, 400, 400]).unwrap(), [8, 7, 6, 5]);
    }

    #[test]
    fn what_lies_between_is_never_left_out() {
        assert_eq!(picked(&[100, 100, 900, 100, 100]), None);
        assert_eq!(picked(&[100, 100, -100, 100, 100]), None);
        assert_eq!(picked(&[-100, 100, 100, 100, 100]).unwrap(), [4, 3, 2, 1]);
    }

    #[test]
    fn runs_of_different_sizes_do_not_pile_up_for_ever() {
        let saw = (0..40).map(|at| if at % 2 == 0 { 100 } else { 400 }).collect::<Vec<_>>();
        assert_eq!(picked(&saw[..32]), None);
        assert_eq!(picked(&saw).unwrap().len(), 4);
    }

    #[test]
    fn thresholds_stand_in_order() {
        let mut settings = ENTRY.defaults();
        settings["max_threshold"] = 3.into();
        let error = build(&settings).err().unwrap().to_string();
        assert_eq!(error, "setting `min_threshold` is 4; allowed: 2 to 3");
    }
}
