//! Leveled compaction: every level below 0 is one sorted run, each larger than the one above it.
//!
//! ```text
//!   level 0   [t9] [t8] [t7] [t6]       as flushed; merged from level0_tables runs on
//!   level 1                             │ empty: the data does not need them yet
//!   …                                   │
//!   level 5   [a──f][g──p][q──z]        the base level
//!   level 6   [a─c][d─e] … … … [y─z]    the last level: about nine tenths of the data
//! ```
//!
//! A read looks into one table per level, and little space goes to old versions of a key. The price
//! is write amplification: an entry is rewritten up to `level_ratio` times on each level that it
//! passes (Dostoevsky, SIGMOD 2018, section 3; RocksDB, FAST 2021).
//!
//! # The sizes of the levels
//!
//! Targets follow from the last level, as with `level_compaction_dynamic_level_bytes` of RocksDB.
//! The level above the largest may hold a `level_ratio`th of it, and so on, up to a level that fits
//! into `base_mib`. That is the base level, into which level 0 is merged. So all levels above the
//! last one together hold a fixed share of the data: 11 % at a ratio of 10.
//!
//! When the data outgrows the target of the base level, a new base level opens above it. When the
//! data shrinks, the base level is merged into the next one.
//!
//! # Which level is compacted
//!
//! The level with the highest score, which is its size over its target. If a running job is in the
//! way, the next one.
//!
//! * From level 0 all idle tables are merged with what they overlap of the base level. If that is
//!   more than they are themselves, they wait for more runs, up to `level0_wait` times
//!   `level0_tables`. In a quiet store they do not wait.
//! * If the base level is busy while level 0 grows, the newest runs of level 0 are merged with each
//!   other (RocksDB: intra-L0 compaction).
//! * From a deeper level goes the table that overlaps the fewest bytes of the next level, for its
//!   size.
//! * If no level is over its target, a table goes one level down for its tombstones, if they are
//!   `tombstone_share` of it. At the bottom it is rewritten, also if `expired_share` has expired.
//!
//! # Why no newer table is skipped
//!
//! All idle tables of level 0 leave together, with everything in the base level between their first
//! and last key. They wait if a busy table of level 0 lies between those keys. A table of a deeper
//! level is older, key by key, than all above it, and takes every overlapping table of the next
//! level along. If another strategy left several runs on a level, they are merged into one first.
//!
//! # Caveats
//!
//! * Level 0 is not part of the targets. With less data than some hundred memtables, its old
//!   versions take a noticeable share of the space.
//! * The job that empties level 0 is large. An engine should divide it by keys.
//! * Tombstones on level 0 wait until level 0 is merged.

use super::runs::{Run, merge, runs_of};
use super::table_size::sized;
use super::{Job, Picker, TableMeta, View};
use crate::{Entry, Invalid, Settings, read};
use bytes::Bytes;
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::ops::Range;

pub(super) const ENTRY: Entry<dyn Picker> = Entry {
    name: "leveled",
    about: "sorted runs of growing size: low read and space amplification, more rewriting",
    paper: "O'Neil et al., Acta Informatica 33, 1996; LevelDB; RocksDB, FAST 2021, section 3",
    schema: of::<Leveled>,
    build,
};

fn build(settings: &Settings) -> Result<Box<dyn Picker>, Invalid> {
    let leveled = read::<Leveled>(settings)?;
    let table_mib = leveled.table_mib;
    Ok(sized(leveled, table_mib, Leveled::default().table_mib))
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Leveled {
    /// Number of level-0 runs that triggers a merge into the base level.
    #[schemars(range(min = 1, max = 1_000))]
    level0_tables: usize,
    /// Level 0 may grow to this many times `level0_tables` while a merge would rewrite too much; 1:
    /// it never waits.
    #[schemars(range(min = 1, max = 100))]
    level0_wait: usize,
    /// Target size of the base level.
    #[schemars(range(min = 1, max = 1_048_576))]
    base_mib: u64,
    /// Size ratio between adjacent levels.
    #[schemars(range(min = 2, max = 100))]
    level_ratio: u64,
    /// Target size of output tables. At the default, they grow to a 4,096th of a large store.
    #[schemars(range(min = 1, max = 65_536))]
    table_mib: u64,
    /// Number of levels, level 0 included. The last one has no target size.
    #[schemars(range(min = 2, max = 16))]
    levels: u32,
    /// Fraction of tombstones that triggers compaction of a table; 0 disables this.
    #[schemars(range(min = 0, max = 1))]
    tombstone_share: f64,
    /// Fraction of expired entries that triggers compaction of a last-level table; 0 disables this.
    #[schemars(range(min = 0, max = 1))]
    expired_share: f64,
}

impl Default for Leveled {
    /// RocksDB's ratio, levels and tables of level 0. The base level may hold twice what level 0
    /// does with memtables of 64 MiB: it is rewritten whenever level 0 is merged, so a much smaller
    /// one would only add a level. Tables are smaller than RocksDB's, so that one job delays the
    /// next for less time on few cores.
    fn default() -> Self {
        Leveled {
            level0_tables: 4,
            level0_wait: 2,
            base_mib: 512,
            level_ratio: 10,
            table_mib: 16,
            levels: 7,
            tombstone_share: 0.5,
            expired_share: 0.5,
        }
    }
}

const MIB: u64 = 1 << 20;

impl Picker for Leveled {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        let shape = self.shape(view.tables);
        if let Some(level) =
            (1..shape.levels.len()).find(|level| shape.levels[*level].has_many_runs)
        {
            return self.merge_runs(level as u32, view.tables);
        }
        let full = shape.by_score();
        let job = full.into_iter().find_map(|level| match level {
            0 => self.compact_level_0(&shape, view),
            _ => self.compact_level(level, view.tables, |_| true, "a level is over its target"),
        });
        job.or_else(|| self.drop_dead_entries(&shape, view))
    }
}

/// What one level holds.
#[derive(Clone, Default)]
struct Level {
    tables: usize,
    bytes: u64,
    /// Bytes of the tables that no job reads.
    idle_bytes: u64,
    run: u64,
    /// Below level 0: another strategy left more than one run.
    has_many_runs: bool,
    /// Size over target. From 1 on the level is compacted.
    score: f64,
}

struct Shape {
    levels: Vec<Level>,
    /// The level into which level 0 is merged.
    base: usize,
    /// The deepest level that is not empty.
    bottom: usize,
}

impl Shape {
    /// The levels that are over their target, the highest score first.
    fn by_score(&self) -> Vec<u32> {
        let score = |level: &u32| self.levels[*level as usize].score;
        let levels = 0..self.levels.len() as u32;
        let mut full = levels.filter(|level| score(level) >= 1.0).collect::<Vec<_>>();
        full.sort_by(|a, b| score(b).total_cmp(&score(a)));
        full
    }
}

impl Leveled {
    fn shape(&self, tables: &[TableMeta]) -> Shape {
        let deepest = tables.iter().map(|table| table.level).max().unwrap_or(0);
        let last = deepest.max(self.levels - 1) as usize;
        let mut levels = vec![Level::default(); last + 1];
        for table in tables {
            let level = &mut levels[table.level as usize];
            level.has_many_runs |= table.level > 0 && level.tables > 0 && table.run != level.run;
            level.run = table.run;
            level.tables += 1;
            level.bytes += table.bytes;
            level.idle_bytes += if table.busy { 0 } else { table.bytes };
        }
        let mut runs = on(0, tables).map(|table| table.run).collect::<Vec<_>>();
        runs.sort_unstable();
        runs.dedup();
        levels[0].score = runs.len() as f64 / self.level0_tables as f64;
        let base = self.set_targets(&mut levels);
        Shape { levels, base, bottom: deepest as usize }
    }

    /// Sets the scores of the levels below 0, by targets that follow from the largest level.
    /// Returns the base level.
    fn set_targets(&self, levels: &mut [Level]) -> usize {
        let (last, ratio) = (levels.len() - 1, self.level_ratio as f64);
        let first = (1..last).find(|level| levels[*level].tables > 0).unwrap_or(last);
        let largest = levels[1..].iter().map(|level| level.bytes).max().unwrap_or(0) as f64;
        let most = (self.base_mib * MIB) as f64;
        let target = |level: usize| largest / ratio.powi((last - level) as i32);
        let mut base = first;
        while base > 1 && target(base) > most {
            base -= 1;
        }
        for (level, contents) in levels.iter_mut().enumerate().take(last).skip(base) {
            // The data has shrunk: the base level is not needed any more.
            let closes = level == base && target(level) * ratio * 2.0 < most;
            // A level at its target is in order; one byte more is not.
            let over = contents.idle_bytes.saturating_sub(1) as f64;
            contents.score = match closes {
                true if contents.idle_bytes > 0 => f64::INFINITY,
                _ => over / target(level),
            };
        }
        base
    }

    /// Merges all runs of a level into one, once none of them is busy.
    fn merge_runs(&self, level: u32, tables: &[TableMeta]) -> Option<Job> {
        let runs = runs_of(level, tables);
        let idle = runs.iter().all(|run| !run.busy);
        idle.then(|| merge(&runs, level, None, self.table_mib, "a level is one run"))
    }

    fn compact_level_0(&self, shape: &Shape, view: &View<'_>) -> Option<Job> {
        let runs = runs_of(0, view.tables);
        self.merge_into_base(shape, &runs, view).or_else(|| self.merge_within_level_0(&runs))
    }

    fn merge_into_base(&self, shape: &Shape, runs: &[Run<'_>], view: &View<'_>) -> Option<Job> {
        let tables = view.tables;
        let (busy, idle) = split_level_0(runs);
        let span = span(&idle)?;
        let base = on(shape.base as u32, tables).collect::<Vec<_>>();
        let is_blocked = self::span(&busy).is_some_and(|busy| overlap(busy, span));
        if is_blocked || (base.is_empty() && !busy.is_empty()) {
            return None;
        }
        let overlapped = base.into_iter().filter(|table| overlap(keys(table), span));
        let overlapped = overlapped.collect::<Vec<_>>();
        let may_wait = !view.quiet && runs.len() < self.level0_wait * self.level0_tables;
        if may_wait && (shape.bottom == 0 || bytes(&overlapped) > bytes(&idle)) {
            return None;
        }
        let inputs = idle.into_iter().chain(overlapped).collect::<Vec<_>>();
        self.job(inputs, shape.base as u32, tables, "level 0 holds too many tables")
    }

    /// Merges the newest runs of level 0 with each other. Takes as many as lower the bytes to write
    /// for each run that disappears.
    fn merge_within_level_0(&self, runs: &[Run<'_>]) -> Option<Job> {
        let idle = runs.iter().take_while(|run| !run.busy).count();
        if idle < ((self.level0_wait + 1) * self.level0_tables).max(4) {
            return None;
        }
        let (mut bytes, mut count) = (runs[0].bytes + runs[1].bytes, 2);
        for run in &runs[2..idle] {
            if (bytes + run.bytes) / count as u64 > bytes / (count as u64 - 1) {
                break;
            }
            (bytes, count) = (bytes + run.bytes, count + 1);
        }
        let reason = "level 0 is crowded and its target busy";
        (count >= 4).then(|| merge(&runs[..count], 0, None, self.table_mib, reason))
    }

    /// Moves a `wanted` table one level down: the idle one that overlaps the fewest bytes there,
    /// for its size.
    fn compact_level(
        &self,
        level: u32,
        tables: &[TableMeta],
        wanted: impl Fn(&TableMeta) -> bool,
        reason: &'static str,
    ) -> Option<Job> {
        let (from, into) = (sorted(level, tables), sorted(level + 1, tables));
        if into.is_empty() && from.iter().any(|table| table.busy) {
            return None;
        }
        let mut best = None::<(f64, &TableMeta, Range<usize>)>;
        let (mut start, mut end) = (0, 0);
        for table in from {
            while into.get(start).is_some_and(|other| other.last_key < table.first_key) {
                start += 1;
            }
            end = end.max(start);
            while into.get(end).is_some_and(|other| other.first_key <= table.last_key) {
                end += 1;
            }
            let overlapped = &into[start..end];
            if table.busy || !wanted(table) || overlapped.iter().any(|other| other.busy) {
                continue;
            }
            let bytes = overlapped.iter().map(|other| other.bytes).sum::<u64>();
            let cost = bytes as f64 / table.bytes.max(1) as f64;
            if best.as_ref().is_none_or(|(least, ..)| cost < *least) {
                best = Some((cost, table, start..end));
            }
        }
        let (_, table, overlapped) = best?;
        let inputs = std::iter::once(table).chain(into[overlapped].iter().copied()).collect();
        self.job(inputs, level + 1, tables, reason)
    }

    /// Compacts a table for its tombstones or expired entries alone.
    fn drop_dead_entries(&self, shape: &Shape, view: &View<'_>) -> Option<Job> {
        let many = |part: u64, table: &TableMeta, share: f64| {
            part > 0 && share > 0.0 && part as f64 >= share * table.entries as f64
        };
        let dead = |table: &TableMeta| many(table.tombstones, table, self.tombstone_share);
        let bottom = shape.bottom as u32;
        let rewritten = on(bottom.max(1), view.tables).find(|table| {
            let expired = || many(table.expired_entries(view.now_s), table, self.expired_share);
            !table.busy && (dead(table) || expired())
        });
        if let Some(table) = rewritten {
            return self.job(vec![table], bottom, view.tables, "dead entries at the bottom");
        }
        let upper =
            view.tables.iter().filter(|table| (1..bottom).contains(&table.level) && dead(table));
        let mut levels = upper.map(|table| table.level).collect::<Vec<_>>();
        levels.sort_unstable();
        levels.dedup();
        let reason = "many tombstones have to sink";
        levels.into_iter().find_map(|level| self.compact_level(level, view.tables, dead, reason))
    }

    fn job(
        &self,
        inputs: Vec<&TableMeta>,
        output_level: u32,
        tables: &[TableMeta],
        reason: &'static str,
    ) -> Option<Job> {
        if inputs.iter().any(|table| table.busy) {
            return None;
        }
        let inputs = inputs.iter().map(|table| table.id).collect();
        let output_run = on(output_level, tables).map(|table| table.run).next();
        Some(Job { inputs, output_level, output_run, table_bytes: self.table_mib * MIB, reason })
    }
}

fn on(level: u32, tables: &[TableMeta]) -> impl Iterator<Item = &TableMeta> {
    tables.iter().filter(move |table| table.level == level)
}

/// The tables of a level that is one run, by key.
fn sorted(level: u32, tables: &[TableMeta]) -> Vec<&TableMeta> {
    let mut tables = on(level, tables).collect::<Vec<_>>();
    tables.sort_by(|a, b| a.first_key.cmp(&b.first_key));
    tables
}

/// The first key and the last.
type Keys<'a> = (&'a Bytes, &'a Bytes);

fn keys(table: &TableMeta) -> Keys<'_> {
    (&table.first_key, &table.last_key)
}

/// From the first key of all tables to the last.
fn span<'a>(tables: &[&'a TableMeta]) -> Option<Keys<'a>> {
    let both = |a: Keys<'a>, b: Keys<'a>| (a.0.min(b.0), a.1.max(b.1));
    tables.iter().map(|table| keys(table)).reduce(both)
}

fn overlap(a: Keys<'_>, b: Keys<'_>) -> bool {
    a.0 <= b.1 && b.0 <= a.1
}

fn bytes(tables: &[&TableMeta]) -> u64 {
    tables.iter().map(|table| table.bytes).sum()
}

/// The busy tables of level 0 and the idle ones, each from the newest run on.
fn split_level_0<'a>(runs: &[Run<'a>]) -> (Vec<&'a TableMeta>, Vec<&'a TableMeta>) {
    runs.iter().flat_map(|run| &run.tables).copied().partition(|table| table.busy)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    /// A table by id, level, size in MiB and key range; the higher the id, the newer.
    fn table(id: u64, level: u32, mib: u64, keys: &'static str) -> TableMeta {
        let (first, last) = keys.split_once('-').unwrap();
        TableMeta {
            id,
            level,
            bytes: mib * MIB,
            entries: 1,
            run: if level == 0 { id } else { 1_000 },
            first_key: first.into(),
            last_key: last.into(),
            min_sequence: id,
            max_sequence: id,
            ..TableMeta::default()
        }
    }

    fn leveled() -> Leveled {
        Leveled { level0_wait: 1, base_mib: 64, levels: 3, ..Leveled::default() }
    }

    fn picked(tables: &[TableMeta]) -> Option<(Vec<u64>, u32)> {
        let job = leveled().pick(&View { tables, now_s: 100, quiet: false })?;
        Some((job.inputs, job.output_level))
    }

    fn busy(mut tables: Vec<TableMeta>, id: u64) -> Vec<TableMeta> {
        tables.iter_mut().filter(|table| table.id == id).for_each(|table| table.busy = true);
        tables
    }

    #[test]
    fn level_0_goes_as_a_whole_with_all_between_its_ends() {
        let mut tables = vec![
            table(1, 2, 8, "a-c"),
            table(2, 2, 8, "h-k"),
            table(3, 2, 8, "x-z"),
            table(4, 0, 4, "b-d"),
            table(5, 0, 4, "m-n"),
            table(6, 0, 4, "b-c"),
        ];
        assert_eq!(picked(&tables), None);
        tables.push(table(7, 0, 4, "m-o"));
        let wanted = (vec![7, 6, 5, 4, 1, 2], 2);
        assert_eq!(picked(&tables), Some(wanted), "the newest first, and the table in the gap");
        for id in [2, 5] {
            assert_eq!(picked(&busy(tables.clone(), id)), None, "{id} is in the way");
        }
        assert!(picked(&busy(tables, 3)).is_some(), "3 is not in the way");
    }

    #[test]
    fn level_0_waits_until_a_merge_pays() {
        let wait = Leveled { level0_wait: 2, ..leveled() };
        let picked = |tables: &[TableMeta], quiet| {
            wait.pick(&View { tables, now_s: 0, quiet }).map(|job| job.inputs.len())
        };
        let mut tables = (1..5).map(|id| table(id, 0, 4, "b-d")).collect::<Vec<_>>();
        assert_eq!(picked(&tables, false), None, "nothing lies beneath");
        assert_eq!(picked(&tables, true), Some(4));
        tables.extend([table(100, 2, 16, "a-c"), table(101, 2, 20, "h-z")]);
        assert_eq!(picked(&tables, false), Some(5), "it drags as much along");
        tables[4].bytes += 1;
        assert_eq!(picked(&tables, false), None, "it drags more");
        assert_eq!(picked(&tables, true), Some(5), "nothing more will come");
        tables.extend((5..9).map(|id| table(id, 0, 1, "b-d")));
        assert_eq!(picked(&tables, false), Some(9), "there is more");
        tables[4].bytes = 30 * MIB;
        assert_eq!(picked(&tables, false), Some(9), "reads have to be cheap, too");
        tables.pop();
        assert_eq!(picked(&tables, false), None);
    }

    #[test]
    fn a_base_opens_when_the_last_level_outgrows_it() {
        let mut tables = (1..5).map(|id| table(id, 0, 4, "b-d")).collect::<Vec<_>>();
        tables.push(table(5, 2, 64, "a-z"));
        assert_eq!(picked(&tables), Some((vec![4, 3, 2, 1, 5], 2)));
        tables[4].bytes += 1;
        assert_eq!(picked(&tables), Some((vec![4, 3, 2, 1], 1)));
    }

    #[test]
    fn a_base_closes_when_the_last_level_has_shrunk() {
        let mut tables = vec![table(1, 1, 1, "a-f"), table(2, 2, 32, "a-z")];
        assert_eq!(picked(&tables), None);
        tables[1].bytes -= 1;
        assert_eq!(picked(&tables), Some((vec![1, 2], 2)));
    }

    #[test]
    fn a_full_level_gives_the_table_that_drags_least_along() {
        let tables = vec![
            table(1, 1, 32, "a-f"),
            table(2, 1, 32, "g-p"),
            table(3, 1, 32, "q-z"),
            table(4, 2, 160, "a-d"),
            table(5, 2, 160, "e-g"),
            table(6, 2, 160, "h-n"),
            table(7, 2, 160, "r-s"),
        ];
        assert_eq!(picked(&tables), Some((vec![3, 7], 2)));
        assert_eq!(picked(&busy(tables.clone(), 7)), Some((vec![1, 4, 5], 2)));
        assert_eq!(picked(&busy(busy(tables, 7), 5)), None);
    }

    #[test]
    fn a_level_at_its_target_rests() {
        let mut tables = vec![table(1, 1, 16, "a-f"), table(2, 1, 16, "g-p")];
        tables.push(table(3, 2, 320, "r-z"));
        assert_eq!(picked(&tables), None);
        tables[0].bytes += 1;
        assert_eq!(picked(&tables), Some((vec![1], 2)));
    }

    #[test]
    fn a_crowded_level_0_is_merged_while_its_target_is_busy() {
        let mut tables = (1..8).map(|id| table(id, 0, 4, "b-d")).collect::<Vec<_>>();
        tables.push(TableMeta { busy: true, ..table(100, 2, 40, "a-z") });
        assert_eq!(picked(&tables), None);
        tables.push(table(8, 0, 4, "b-d"));
        assert_eq!(picked(&tables), Some((vec![8, 7, 6, 5, 4, 3, 2, 1], 0)));
        tables[0].bytes = 100 * MIB;
        assert_eq!(picked(&tables), Some((vec![8, 7, 6, 5, 4, 3, 2], 0)), "1 would not pay");
    }

    #[test]
    fn several_runs_of_a_level_become_one_before_anything_else() {
        let mut tables = (1..5).map(|id| table(id, 0, 4, "b-d")).collect::<Vec<_>>();
        tables.extend([table(5, 2, 40, "a-z"), table(6, 2, 40, "b-c")]);
        tables[5].run = 7;
        assert_eq!(picked(&tables), Some((vec![6, 5], 2)));
        assert_eq!(picked(&busy(tables, 5)), None);
    }

    #[test]
    fn the_dead_are_carried_out() {
        let mut tables =
            vec![table(1, 1, 4, "a-c"), table(2, 2, 40, "b-z"), table(3, 2, 1, "zz-zzz")];
        tables.iter_mut().for_each(|table| table.entries = 10);
        assert_eq!(picked(&tables), None);
        tables[2].expiry = vec![(90, 4), (100, 1), (101, 5)];
        assert_eq!(picked(&tables), Some((vec![3], 2)), "half of it has expired");
        assert_eq!(picked(&busy(tables.clone(), 3)), None);
        tables[2].expiry = vec![(101, 10)];
        tables[0].tombstones = 5;
        assert_eq!(picked(&tables), Some((vec![1, 2], 2)), "tombstones sink");
        tables[1].tombstones = 5;
        assert_eq!(picked(&tables), Some((vec![2], 2)), "at the bottom they are dropped");
    }
}
