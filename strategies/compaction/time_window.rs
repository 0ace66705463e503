//! Time windows: runs are merged within their own window of time, and old windows are dropped
//! whole.
//!
//! ```text
//!   older ◄──────────────────────────────────────────────────── newer
//!   │ 10:00          │ 11:00          │ 12:00                  now │
//!   │ [    r1      ] │ [     r7     ] │ [  r12  ] [r14][r15][r16]  │
//!     expired: dropped one run          size-tiered
//! ```
//!
//! For data that comes in order of time, expires, and is hardly overwritten: measurements, logs,
//! sessions (Cassandra, TimeWindowCompactionStrategy). What was written in one window expires at
//! about one time. Then its tables are deleted without being rewritten.
//!
//! * The window of a run is `max_written_s / window_s`: that of its newest entry.
//! * Within the present window, neighbours of similar size are merged as `size_tiered` does.
//! * Once a window is over, its runs become one, which is not rewritten again.
//! * A lookup may have to ask the filters of every window.
//!
//! # Expired tables
//!
//! An expired entry still hides older ones of its key. So a table can be dropped only if nothing
//! older is beneath it: first the oldest runs, as long as all their tables have expired, then
//! single tables that overlap no older table. Without a clock (`now_s` is 0) nothing expires, and
//! every window is the present.
//!
//! # Why no newer table is skipped
//!
//! A job takes neighbours in the order of age. If a clock went back, a run still counts as at least
//! as young as all older ones. A table that is dropped leaves the order unchanged.
//!
//! # Caveats
//!
//! * A table is dropped only when all of its entries have expired. If the entries of a window
//!   expire at very different times, the early ones keep their space.
//! * Entries without expiry hold up the tables above them, unless they are fewer than a tenth.
//! * An overwritten value in an older window keeps its space until it expires.
//! * Levels below 1, left by another strategy, stay as they are. Tables that overlap them are not
//!   dropped.

use super::runs::{Run, are_neighbours, by_age, merge_neighbours};
use super::size_tiered::SizeTiered;
use super::table_size::sized;
use super::{Job, Picker, TableMeta, View};
use crate::registry::within;
use crate::{Entry, Invalid, Settings, read};
use bytes::Bytes;
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Picker> = Entry {
    name: "time_window",
    about: "one run per time window, dropped whole when it expires: for data with a TTL",
    paper: "Cassandra, TimeWindowCompactionStrategy (CASSANDRA-9666)",
    schema: of::<TimeWindow>,
    build,
};

fn build(settings: &Settings) -> Result<Box<dyn Picker>, Invalid> {
    let window = read::<TimeWindow>(settings)?;
    within("min_threshold", window.min_threshold, 2, window.max_threshold)?;
    let table_mib = window.table_mib;
    Ok(sized(window, table_mib, TimeWindow::default().table_mib))
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct TimeWindow {
    /// Length of a window.
    #[schemars(range(min = 1, max = 315_360_000))]
    window_s: u64,
    /// Runs of similar size in the current window that start a merge; at most `max_threshold`.
    #[schemars(range(min = 2, max = 1_000))]
    min_threshold: usize,
    /// Maximum runs per merge in the current window.
    #[schemars(range(min = 2, max = 1_000))]
    max_threshold: usize,
    /// Target size of output tables. At the default, they grow to a 4,096th of a large store.
    #[schemars(range(min = 1, max = 65_536))]
    table_mib: u64,
}

impl Default for TimeWindow {
    /// A day and Cassandra's thresholds.
    fn default() -> Self {
        TimeWindow { window_s: 86_400, min_threshold: 4, max_threshold: 32, table_mib: 64 }
    }
}

impl Picker for TimeWindow {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        let mut newest_first = by_age(view.tables);
        if let Some(job) =
            self.expired(&newest_first, view).or_else(|| self.nearly_expired(&newest_first, view))
        {
            return Some(job);
        }
        let mut windows = self.windows(&newest_first);
        let present = match view.now_s {
            0 => 0,
            now_s => now_s / self.window_s,
        };
        let past = windows.partition_point(|window| *window >= present);
        let tiered = SizeTiered {
            min_threshold: self.min_threshold,
            max_threshold: self.max_threshold,
            table_mib: self.table_mib,
            ..SizeTiered::default()
        };
        if let Some(job) = tiered.among(&newest_first[..past]) {
            return Some(job);
        }
        let (mut windows, mut runs) = (windows.split_off(past), newest_first.split_off(past));
        while let Some(window) = windows.last() {
            let start = windows.partition_point(|other| other > window);
            let of_one = &runs[start..];
            let whole = of_one.windows(2).all(|pair| are_neighbours(&pair[0], &pair[1]));
            if of_one.len() > 1 && whole {
                return Some(merge_neighbours(of_one, self.table_mib, "a window is over"));
            }
            windows.truncate(start);
            runs.truncate(start);
        }
        None
    }
}

impl TimeWindow {
    /// The window of each run, descending: none is younger than one that is newer.
    fn windows(&self, newest_first: &[Run<'_>]) -> Vec<u64> {
        let mut youngest = 0;
        let mut windows = Vec::with_capacity(newest_first.len());
        for run in newest_first.iter().rev() {
            youngest = youngest.max(run.max_written_s / self.window_s);
            windows.push(youngest);
        }
        windows.reverse();
        windows
    }

    /// The oldest runs, if nine tenths of their entries are dead. The few others, such as the state
    /// of the node itself, must not hold up all that is newer.
    fn nearly_expired(&self, newest_first: &[Run<'_>], view: &View<'_>) -> Option<Job> {
        let (mut entries, mut dead) = (0, 0);
        for (at, run) in newest_first.iter().enumerate().rev() {
            if run.busy || newest_first.get(at + 1).is_some_and(|it| !are_neighbours(run, it)) {
                return None;
            }
            let expired: u64 = run.tables.iter().map(|it| it.expired_entries(view.now_s)).sum();
            dead += expired + run.tables.iter().map(|it| it.tombstones).sum::<u64>();
            entries += run.tables.iter().map(|it| it.entries).sum::<u64>();
            // A run in which all expires is dropped a little later, without being read.
            let expiring = newest_first[at..].iter().flat_map(|it| &it.tables);
            let some_stay =
                || expiring.map(|it| it.expired_entries(u64::MAX)).sum::<u64>() < entries;
            if expired > 0
                && 10 * dead >= 9 * entries
                && some_stay()
                && view.tables.iter().all(|it| it.level <= 1)
            {
                let reason = "nearly all entries have expired";
                return Some(merge_neighbours(&newest_first[at..], self.table_mib, reason));
            }
        }
        None
    }

    /// Tables that are no more than their expired entries and hide nothing that stays.
    fn expired(&self, newest_first: &[Run<'_>], view: &View<'_>) -> Option<Job> {
        let gone = |table: &TableMeta| {
            !table.busy && table.entries > 0 && table.expired_entries(view.now_s) >= table.entries
        };
        if !view.tables.iter().any(|table| table.level <= 1 && gone(table)) {
            return None;
        }
        let mut stays = KeyRange::default();
        view.tables.iter().filter(|table| table.level > 1).for_each(|table| stays.extend(table));
        let clear = |run: &&Run<'_>, stays: &KeyRange| {
            run.tables.iter().all(|table| gone(table) && !stays.overlaps(table))
        };
        let oldest_first = newest_first.iter().rev();
        let whole = oldest_first
            .clone()
            .zip(std::iter::once(None).chain(oldest_first.clone().map(Some)))
            .take_while(|(run, older)| {
                clear(run, &stays) && older.is_none_or(|older| are_neighbours(run, older))
            })
            .count();
        if whole > 0 {
            let oldest = &newest_first[newest_first.len() - whole..];
            return Some(merge_neighbours(oldest, self.table_mib, "all entries have expired"));
        }
        for run in oldest_first {
            let mut tables = run.tables.iter();
            if let Some(table) = tables.find(|table| gone(table) && !stays.overlaps(table)) {
                return Some(Job {
                    inputs: vec![table.id],
                    output_level: table.level,
                    output_run: None,
                    table_bytes: self.table_mib << 20,
                    reason: "all entries have expired",
                });
            }
            run.tables.iter().for_each(|table| stays.extend(table));
        }
        None
    }
}

/// The keys from the first to the last of some tables.
#[derive(Default)]
struct KeyRange(Option<(Bytes, Bytes)>);

impl KeyRange {
    fn extend(&mut self, table: &TableMeta) {
        let (first, last) = match self.0.take() {
            None => (table.first_key.clone(), table.last_key.clone()),
            Some((first, last)) => {
                (first.min(table.first_key.clone()), last.max(table.last_key.clone()))
            }
        };
        self.0 = Some((first, last));
    }

    fn overlaps(&self, table: &TableMeta) -> bool {
        let overlaps =
            |(first, last): &(Bytes, Bytes)| *first <= table.last_key && table.first_key <= *last;
        self.0.as_ref().is_some_and(overlaps)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    /// A run of one table of 100 MiB: flushed at this second, expiring by that (0: never).
    fn table(id: u64, written_s: u64, expires_s: u64, keys: &'static str) -> TableMeta {
        let (first, last) = keys.split_once('-').unwrap();
        TableMeta {
            id,
            run: id,
            bytes: 100 << 20,
            entries: 5,
            first_key: first.into(),
            last_key: last.into(),
            min_sequence: id,
            max_sequence: id,
            min_written_s: written_s,
            max_written_s: written_s,
            expiry: if expires_s == 0 { vec![] } else { vec![(expires_s, 5)] },
            ..TableMeta::default()
        }
    }

    fn picked(tables: &[TableMeta], now_s: u64) -> Option<Vec<u64>> {
        let window = TimeWindow { window_s: 60, ..TimeWindow::default() };
        window.pick(&View { tables, now_s, quiet: false }).map(|job| job.inputs)
    }

    #[test]
    fn a_window_that_is_over_becomes_one_run() {
        let mut tables = [610, 620, 659, 661].map(|at| table(at, at, 0, "a-z")).to_vec();
        assert_eq!(picked(&tables[..3], 659), None);
        assert_eq!(picked(&tables, 661), Some(vec![659, 620, 610]));
        assert_eq!(picked(&tables, 0), Some(vec![661, 659, 620, 610]), "no clock: one window");
        tables[1].busy = true;
        assert_eq!(picked(&tables, 661), None);
    }

    #[test]
    fn the_present_window_is_size_tiered() {
        let tables = [590, 601, 602, 603].map(|at| table(at, at, 0, "a-z")).to_vec();
        assert_eq!(picked(&tables, 604), None);
        let tables = [590, 601, 602, 603, 604].map(|at| table(at, at, 0, "a-z")).to_vec();
        assert_eq!(picked(&tables, 604), Some(vec![604, 603, 602, 601]));
    }

    #[test]
    fn a_clock_that_went_back_tears_nothing_apart() {
        let tables = [(1, 70), (2, 10), (3, 80), (4, 20)];
        let tables = tables.map(|(id, written_s)| table(id, written_s, 0, "a-z"));
        assert_eq!(picked(&tables, 500), Some(vec![4, 3, 2, 1]));
    }

    #[test]
    fn what_expired_goes_first_and_hides_nothing() {
        let expiring = [(1, 100), (2, 100), (3, 900)];
        let mut tables = expiring.map(|(id, by_s)| table(id, id * 60, by_s, "a-m")).to_vec();
        assert_eq!(picked(&tables, 99), None);
        assert_eq!(picked(&tables, 100), Some(vec![2, 1]), "the oldest together");
        tables[0].expiry.clear();
        assert_eq!(picked(&tables, 100), None, "2 hides entries of 1");
        tables[1].first_key = "n".into();
        tables[1].last_key = "z".into();
        assert_eq!(picked(&tables, 100), Some(vec![2]));
        tables[1].expiry[0].1 = 4;
        assert_eq!(picked(&tables, 100), None, "one entry lives");
    }
}
