//! What clients saw of each fault, for the summary and the page: one row for each fault of a cell.

use crate::collect::distinct;
use crate::number::{self, NONE};
use crate::record::{FaultWindow, Impact, Stage, Trial, Value};
use crate::text::{Align, Column, TextTable};
use crate::tidy::cells::{Group, Names};

pub(crate) const HOW: &str = "counts are from the median trial, and latencies (reads/writes) \
    from the median occurrence. Lost writes are totals, attributed to the time of the write. \
    `during` covers every operation in flight during the fault, including the warm-up. The \
    outage is the longest time that any key range went without an acknowledgement; it depends \
    on how often the range is requested, so it cannot rank partitioning strategies";

/// Of the summary, two lines each.
const HEADINGS: [(&str, &str); 14] = [
    ("", "choice"),
    ("", "load"),
    ("", "fault"),
    ("p99, ms", "before"),
    ("p99, ms", "during"),
    ("p99, ms", "after"),
    ("errors", "during"),
    ("errors", "after"),
    ("stale reads", "during"),
    ("stale reads", "after"),
    ("lost writes", "in all"),
    ("longest", "outage, s"),
    ("noticed", "after, s"),
    ("fast again", "after, s"),
];

/// One fault of one cell.
struct Row {
    cells: Vec<String>,
    /// The columns that count errors or stale reads, and do not say that there were none.
    harms: Vec<usize>,
}

/// For the page, where what belongs together shares a cell.
pub(crate) fn sheet(groups: &[Group<'_>], names: &Names) -> (Vec<String>, Vec<Vec<String>>) {
    let headings = [
        "choice",
        "load",
        "fault",
        "p99 before → during → after, ms",
        "errors during → after",
        "stale reads during → after",
        "lost writes in all trials",
        "longest outage of any range, s",
        "noticed after, s",
        "fast again after, s",
    ];
    let row = |Row { cells, .. }| {
        let ends = [1, 2, 3, 6, 8, 10, 11, 12, 13, 14];
        let mut cells = cells.into_iter();
        let mut from = 0;
        let together = ends.map(|end| {
            let its = cells.by_ref().take(end - from).filter(|cell| !cell.is_empty());
            from = end;
            its.collect::<Vec<String>>().join(" → ")
        });
        together.into()
    };
    let rows: Vec<Vec<String>> =
        groups.iter().flat_map(|group| rows(group, names)).map(row).collect();
    let is_shown = |column: &usize| rows.iter().any(|row| !row[*column].is_empty());
    let shown: Vec<usize> = (0..headings.len()).filter(is_shown).collect();
    let of = |row: &Vec<String>| shown.iter().map(|column| row[*column].clone()).collect();
    (
        shown.iter().map(|column| headings[*column].to_string()).collect(),
        rows.iter().map(of).collect(),
    )
}

/// The table of the summary. None: nothing was seen of any fault.
pub(crate) fn table(groups: &[Group<'_>], names: &Names) -> Option<TextTable> {
    let mut rows: Vec<_> = groups.iter().flat_map(|group| rows(group, names)).collect();
    // What is left out first says least. A count of harm stays.
    let dispensable = [0, 0, 0, 1, 0, 6, 0, 1, 1, 1, 0, 0, 2, 0];
    let column = |(index, (upper, lower)): (usize, &(&str, &str))| {
        let align = if index < 3 { Align::Left } else { Align::Right };
        let is_harm = rows.iter().any(|row| row.harms.contains(&index));
        Column::new(upper, lower, align, if is_harm { 0 } else { dispensable[index] })
    };
    let mut table = TextTable::new(HEADINGS.iter().enumerate().map(column).collect());
    // The load stands there only if there are several.
    if groups.iter().all(|group| names.load(group.cell) == names.load(groups[0].cell)) {
        rows.iter_mut().for_each(|row| row.cells[1].clear());
    }
    if rows.is_empty() {
        return None;
    }
    rows.into_iter().for_each(|row| table.row(row.cells));
    Some(table)
}

/// Those around some faults of a trial. The time after one may be the time before the next.
fn lost_writes(trial: &Trial, is_meant: impl Fn(&FaultWindow) -> bool) -> Option<u64> {
    let around = |fault: &FaultWindow| {
        let Impact { before, during, after, .. } = fault.impact.as_ref()?;
        let edges = trial.faults.iter().flat_map(|it| [it.from_s, it.to_s]);
        let next_s = edges.filter(|edge| *edge > fault.to_s).fold(f64::INFINITY, f64::min);
        let comes_again = trial.faults.iter().any(|it| is_meant(it) && it.from_s == next_s);
        let after = if comes_again { 0 } else { after.lost_writes? };
        Some(before.lost_writes? + during.lost_writes? + after)
    };
    trial.faults.iter().filter(|it| is_meant(it)).filter_map(around).reduce(|a, b| a + b)
}

/// Medians over the repeats of a fault, in one trial and in all trials of the cell. But counts are
/// summed in each trial, every lost write counts, and so does the longest outage.
fn rows(group: &Group<'_>, names: &Names) -> Vec<Row> {
    let faults = || group.trials.iter().flat_map(|trial| &trial.faults);
    let row = |label: String| {
        let seen = faults().filter(|fault| fault.name() == label);
        let seen: Vec<&Impact> = seen.filter_map(|fault| fault.impact.as_ref()).collect();
        let middle = |of: &dyn Fn(&Impact) -> Option<f64>, show: fn(f64) -> String| {
            typical(&seen, of).map_or(NONE.to_string(), show)
        };
        let stages = [|it: &Impact| it.before, |it: &Impact| it.during, |it: &Impact| it.after];
        let of_trial = |trial: &&Trial| lost_writes(trial, |fault| fault.name() == label);
        let lost_writes = group.all.iter().filter_map(of_trial).reduce(|a, b| a + b);
        let count = |of: &dyn Fn(&Impact) -> Option<u64>| {
            let sum = |trial: &&Trial| {
                let own = trial.faults.iter().filter(|fault| fault.name() == label);
                own.filter_map(|it| Some(of(it.impact.as_ref()?)? as f64)).reduce(|a, b| a + b)
            };
            number::median(&Vec::from_iter(group.trials.iter().filter_map(sum)))
        };
        let mut cells = vec![names.line(group.cell), names.load(group.cell), label.clone()];
        // The last answers before an outage say nothing of it.
        let served = |it: Stage| {
            Some(it).filter(|it| it.acknowledged >= it.lost.clamp(1, 10).max(it.lost / 10))
        };
        cells.extend(stages.iter().zip([false, true, false]).map(|(at, is_during)| {
            let of_kind = |it: &Impact, kind: usize| {
                let us = served(at(it))?.p99_by_kind_us[kind];
                (us > 0 && !(is_during && it.failed_shares[kind] > 0.9)).then_some(us as f64)
            };
            match typical(&seen, &|it| Some(served(at(it))?.response_p99_us as f64)) {
                None => NONE.to_string(),
                Some(all) if !has_both_kinds(&seen) => number::ms(all),
                _ => [0, 1].map(|kind| middle(&|it| of_kind(it, kind), number::ms)).join("/"),
            }
        }));
        let lost = [stages[1], stages[2]];
        // Nothing is known of the time after a fault that lasts to the end.
        let known = |it: Stage| Some(it).filter(|it| it.acknowledged + it.lost > 0);
        let errors = lost.map(|at| (count(&|it| Some(known(at(it))?.lost)), Some(NONE)));
        // Empty where nothing was judged.
        let stale = lost.map(|at| (count(&|it| known(at(it))?.stale_reads), None));
        let mut harms = Vec::new();
        for (count, unknown) in errors.into_iter().chain(stale) {
            harms.extend(count.map_or(unknown.is_some(), |it| it > 0.5).then_some(cells.len()));
            cells.push(count.map_or(unknown.unwrap_or_default().into(), number::grouped));
        }
        let shown = |all| group.lost_at_least().to_string() + &number::grouped(all as f64);
        cells.push(lost_writes.map_or(String::new(), shown));
        let longest = seen.iter().max_by(|a, b| a.longest_outage_s.total_cmp(&b.longest_outage_s));
        let least = if longest.is_some_and(|it| it.outage_goes_on) { "≥ " } else { "" };
        cells.push(format!("{least}{}", seconds(longest.map_or(0.0, |it| it.longest_outage_s))));
        let is_unclear = 2 * seen.iter().filter(|it| it.noticed_with_others).count() >= seen.len();
        let time = |of| time(group, &label, of);
        cells.push(if is_unclear { "unclear".into() } else { time(Trial::notice_s) });
        cells.push(time(Trial::recovery_s));
        Row { cells, harms }
    };
    let seen = faults().filter(|fault| fault.impact.is_some());
    distinct(seen.map(FaultWindow::name)).into_iter().map(row).collect()
}

/// The median time after the occurrences of a fault, with those in which it never ended.
fn time(group: &Group<'_>, label: &str, of: fn(&Trial, &FaultWindow) -> Value) -> String {
    let all = group.trials.iter().flat_map(|trial| {
        trial.faults.iter().filter(|it| it.name() == label).map(move |it| of(trial, it))
    });
    let all = Vec::from_iter(all.filter(|it| *it != Value::NotMeasured));
    let times = Vec::from_iter(all.iter().map(|it| it.number().unwrap_or(f64::MAX)));
    let median = number::median(&times).map_or(NONE.into(), seconds);
    match (all.iter().filter(|it| it.is_censored()).count(), all.len()) {
        (0, _) => median,
        (never, all) if never == all => "never".into(),
        (never, all) if 2 * never >= all => format!("never in {never} of {all}"),
        (never, all) => format!("{median} (never in {never} of {all})"),
    }
}

/// The median, if most occurrences of a fault have the value.
fn typical(seen: &[&Impact], of: &dyn Fn(&Impact) -> Option<f64>) -> Option<f64> {
    let all: Vec<f64> = seen.iter().filter_map(|impact| of(impact)).collect();
    number::median(&all).filter(|_| 2 * all.len() > seen.len())
}

fn has_both_kinds(seen: &[&Impact]) -> bool {
    let stages = || seen.iter().flat_map(|it| [it.before, it.during, it.after]);
    (0..2).all(|kind| stages().any(|it| it.p99_by_kind_us[kind] > 0))
}

fn seconds(s: f64) -> String {
    format!("{s:.2}")
}
