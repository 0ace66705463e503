//! Lazy leveling: every level may hold several sorted runs, except the last, which is one run.
//!
//! ```text
//!   level 0   [t9] [t8] [t7]                      as flushed
//!   level 1   [a────z] [a────z] [a────z]          up to size_ratio runs
//!   level 2   [a──f][g──k][l──p][q──u][v──z]      the last: one run, most of the data
//! ```
//!
//! Most entries are on the last level. A second run there would cost much space, and most point
//! reads end there. The levels above are small: to merge them often would cost writes and save
//! little (Dostoevsky, SIGMOD 2018, section 4.1). So writes are cheaper than with `leveled`, and
//! point reads and long scans cost nearly the same. Short scans look into every run.
//!
//! * `size_ratio` runs of a level become one run of the next level.
//! * Runs are merged into the last one when they hold a `size_ratio`th of it, or when there are
//!   `size_ratio` of them.
//! * If `size_ratio` runs are still less than a `size_ratio`th of the last run, there is room for a
//!   level in between. Then the last run moves one level down, which rewrites nothing.
//!
//! Sizes are measured against the last run, so none has to be configured.
//!
//! # Why no newer table is skipped
//!
//! All runs of a level leave together, and no second job starts while one of its tables is busy. So
//! runs arrive on the next level in their order of age, and are newer than all that is there. The
//! last run moves only while it is idle, to an empty level.
//!
//! # Caveats
//!
//! * A merge into the last run rewrites all of it. The old run stays on disk until the end.
//! * Tombstones and expiry start no job.

use super::runs::{Run, bytes, merge, runs_of};
use super::table_size::sized;
use super::{Job, Picker, View};
use crate::{Entry, Invalid, Settings, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Picker> = Entry {
    name: "lazy_leveled",
    about: "tiered on all levels but the last: fewer rewrites than leveled at a similar read cost",
    paper: "Dayan and Idreos, SIGMOD 2018, section 4.1: lazy leveling, without Dostoevsky's tuning",
    schema: of::<LazyLeveled>,
    build,
};

fn build(settings: &Settings) -> Result<Box<dyn Picker>, Invalid> {
    let lazy = read::<LazyLeveled>(settings)?;
    let table_mib = lazy.table_mib;
    Ok(sized(lazy, table_mib, LazyLeveled::default().table_mib))
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct LazyLeveled {
    /// Number of runs merged into one run of the next level. Also the size ratio of the last level
    /// to all others together.
    #[schemars(range(min = 2, max = 100))]
    size_ratio: u64,
    /// Target size of output tables. At the default, they grow to a 4,096th of a large store.
    #[schemars(range(min = 1, max = 65_536))]
    table_mib: u64,
}

impl Default for LazyLeveled {
    /// Half of leveling's usual ratio: the last level is rewritten as a whole, table by table it
    /// would cost about half as much.
    fn default() -> Self {
        LazyLeveled { size_ratio: 5, table_mib: 64 }
    }
}

impl Picker for LazyLeveled {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        let last = view.tables.iter().map(|table| table.level).max()?;
        let levels = (0..=last).map(|level| runs_of(level, view.tables)).collect::<Vec<_>>();
        (0..=last).find_map(|level| self.job(&levels, level))
    }
}

impl LazyLeveled {
    /// What `level` has to give, if anything. The runs of a level come newest first.
    fn job(&self, levels: &[Vec<Run<'_>>], level: u32) -> Option<Job> {
        let at = level as usize;
        let (runs, last) = (&levels[at], levels.len() - 1);
        if runs.is_empty() || runs.iter().any(|run| run.busy) {
            return None;
        }
        let many = runs.len() as u64 >= self.size_ratio;
        if at == last && level > 0 {
            let reason = "the last level is one run";
            return (runs.len() > 1).then(|| merge(runs, level, None, self.table_mib, reason));
        }
        if at + 1 < last || at == last {
            let next = levels.get(at + 1).map_or(&[][..], Vec::as_slice);
            return if many { self.pass_on(runs, next, level + 1) } else { None };
        }
        self.fill_last(runs, &levels[last], level + 1, many)
    }

    /// Several runs become one of the next level. If what lies there is not older throughout, as
    /// another picker may have left it, it goes into the same run.
    fn pass_on(&self, runs: &[Run<'_>], next: &[Run<'_>], level: u32) -> Option<Job> {
        let job = merge(runs, level, None, self.table_mib, "a level holds too many runs");
        let oldest = runs.iter().map(|run| run.min_sequence).min()?;
        if next.iter().all(|run| run.max_sequence < oldest) {
            return Some(job);
        }
        take_along(job, next)
    }

    /// From the level above the last one into the last one, or a new level between the two.
    fn fill_last(&self, runs: &[Run<'_>], last: &[Run<'_>], level: u32, many: bool) -> Option<Job> {
        let large = bytes(runs) * self.size_ratio >= bytes(last);
        if !(many || large) {
            return None;
        }
        if !large {
            let idle = last.iter().all(|run| !run.busy);
            return idle
                .then(|| merge(last, level + 1, None, self.table_mib, "room for one more level"));
        }
        let reason = "the last level takes what is due";
        take_along(merge(runs, level, None, self.table_mib, reason), last)
    }
}

/// The job with the runs of its output level as further inputs, unless one is busy.
fn take_along(mut job: Job, runs: &[Run<'_>]) -> Option<Job> {
    if runs.iter().any(|run| run.busy) {
        return None;
    }
    job.inputs.extend(runs.iter().flat_map(|run| &run.tables).map(|table| table.id));
    Some(job)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::compaction::TableMeta;

    /// Runs of one table, the newest first, by level and size in MiB; a negative size is busy.
    fn picked(newest_first: &[(u32, i64)]) -> Option<(Vec<u64>, u32)> {
        let count = newest_first.len() as u64;
        let table = |(at, (level, mib)): (usize, &(u32, i64))| {
            let id = count - at as u64;
            TableMeta {
                id,
                level: *level,
                run: id,
                bytes: mib.unsigned_abs() << 20,
                entries: 1,
                min_sequence: id,
                max_sequence: id,
                first_key: "a".into(),
                last_key: "z".into(),
                busy: *mib < 0,
                ..TableMeta::default()
            }
        };
        let tables = newest_first.iter().enumerate().map(table).collect::<Vec<_>>();
        let lazy = LazyLeveled { size_ratio: 3, ..LazyLeveled::default() };
        let job = lazy.pick(&View { tables: &tables, now_s: 0, quiet: false })?;
        Some((job.inputs, job.output_level))
    }

    #[test]
    fn runs_pile_up_above_the_last_level() {
        assert_eq!(picked(&[(0, 10), (0, 10)]), None);
        assert_eq!(picked(&[(0, 10), (0, 10), (0, 10)]), Some((vec![3, 2, 1], 1)));
        assert_eq!(picked(&[(0, 9), (0, 9), (1, 30), (2, 999)]), None);
        let due = [(0, 9), (0, 9), (0, 9), (1, 30), (2, 999)];
        assert_eq!(picked(&due), Some((vec![5, 4, 3], 1)));
    }

    #[test]
    fn the_last_level_takes_what_weighs_a_share_of_it() {
        assert_eq!(picked(&[(1, 30), (1, 30), (2, 181)]), None);
        assert_eq!(picked(&[(1, 30), (1, 30), (2, 180)]), Some((vec![3, 2, 1], 2)));
        assert_eq!(picked(&[(1, 30), (1, 30), (2, -180)]), None, "it is busy");
        assert_eq!(picked(&[(1, 30), (1, -30), (2, 180)]), None, "in order of age or not at all");
    }

    #[test]
    fn a_large_last_run_makes_room_for_a_level() {
        let runs = [(1, 30), (1, 30), (1, 30), (2, 300)];
        assert_eq!(picked(&runs), Some((vec![1], 3)));
        let moved = [(1, 30), (1, 30), (1, 30), (3, 300)];
        assert_eq!(picked(&moved), Some((vec![4, 3, 2], 2)));
    }

    #[test]
    fn what_interleaves_on_the_next_level_is_taken_along() {
        let table = |id, level, min_sequence, max_sequence| TableMeta {
            id,
            level,
            run: id,
            bytes: 10 << 20,
            min_sequence,
            max_sequence,
            ..TableMeta::default()
        };
        let mut tables = vec![table(1, 0, 70, 79), table(2, 0, 80, 89), table(3, 0, 90, 99)];
        tables.extend([table(4, 1, 1, 69), table(5, 2, 1, 60)]);
        let lazy = LazyLeveled { size_ratio: 3, ..LazyLeveled::default() };
        let inputs = |tables: &[TableMeta]| {
            lazy.pick(&View { tables, now_s: 0, quiet: false })
                .map(|job| (job.inputs, job.output_level))
        };
        assert_eq!(inputs(&tables), Some((vec![3, 2, 1], 1)));
        tables[3].max_sequence = 70;
        assert_eq!(inputs(&tables), Some((vec![3, 2, 1, 4], 1)));
        tables[3].busy = true;
        assert_eq!(inputs(&tables), None);
    }

    #[test]
    fn several_runs_on_the_last_level_become_one() {
        assert_eq!(picked(&[(0, 10), (3, 10), (3, 99)]), Some((vec![2, 1], 3)));
    }
}
