//! Different stores in one table are only as comparable as their promises: what an answer of each
//! means, and what it was given.

use crate::collect::distinct;
use crate::metric::Metric;
use crate::number::{self, NONE};
use crate::record::{Cell, Promise, Run, TARGET_LABEL, Trial, deciding};
use crate::text::TextTable;

/// A row for each promise, a column for each store. Without rows where there is nothing to compare.
pub(crate) struct Promises {
    pub headings: Vec<String>,
    pub rows: Vec<Vec<String>>,
}

pub(crate) fn promises(run: &Run) -> Promises {
    let stores = &run.info.stores;
    let trials = |store: &Promise| -> Vec<&Trial> {
        let is_of = |trial: &&Trial| {
            trial.cell.labels.get(TARGET_LABEL).is_none_or(|label| *label == store.store)
        };
        run.trials.iter().filter(is_of).collect()
    };
    let measured: Vec<(&Promise, Vec<&Trial>)> =
        stores.iter().map(|store| (store, trials(store))).filter(|it| !it.1.is_empty()).collect();
    let all = |name: &str, show: &dyn Fn(&Promise, &[&Trial]) -> String| {
        let cells = measured.iter().map(|(store, trials)| show(store, trials));
        std::iter::once(name.to_string()).chain(cells).collect()
    };
    let headings = all("", &|store, _| store.store.clone());
    let mut rows: Vec<Vec<String>> = vec![
        all("version", &|store, _| store.version.clone()),
        all("copies written at the answer", &|store, trials| {
            if store.write == Promise::UNKNOWN {
                return Promise::UNKNOWN.to_string();
            }
            let copies = trials.iter().map(|it| format!("{} of {}", it.cell.w, it.cell.n));
            distinct(copies).join(", ")
        }),
        all("each of them is", &|store, _| store.write.clone()),
        all("a read returns", &|store, _| store.read.clone()),
        all("memory holds", &|store, _| store.memory.clone()),
        all("value written", &|store, _| store.payload.clone()),
        all("requests for the top 1 % of keys", &|_, trials| {
            span(
                trials,
                |trial| Some(Metric::find("share_top_1_percent")?.value(trial)? * 100.0),
                "%",
            )
        }),
        all("CPU per operation, all servers", &|store, trials| {
            let whose = if store.write == Promise::UNKNOWN { " (only `servers`)" } else { "" };
            span(trials, |it| Metric::cpu().value(it), &format!("µs{whose}"))
        }),
    ];
    // The clients differ, too. Older runs have not recorded how.
    if stores.iter().any(|store| !store.asks.is_empty()) {
        rows.push(all("the load asks", &|store, _| store.asks.clone()));
        let has_faults = run.trials.iter().any(|trial| !trial.faults.is_empty());
        let waits = || all("requests to a silent server", &|store, _| store.waits.clone());
        rows.extend(has_faults.then(waits));
    }
    let rows = if measured.is_empty() { Vec::new() } else { rows };
    Promises { headings, rows }
}

/// From the least median of a cell to the greatest. One median of all would jump between loads.
fn span(trials: &[&Trial], of: impl Fn(&Trial) -> Option<f64>, unit: &str) -> String {
    let cell = |trial: &Trial| Cell { repeat: 0, ..trial.cell.clone() };
    let median = |own: Cell| {
        let repeats: Vec<&Trial> = trials.iter().copied().filter(|it| cell(it) == own).collect();
        number::median(&deciding(&repeats).into_iter().filter_map(&of).collect::<Vec<_>>())
    };
    let mut medians: Vec<f64> =
        distinct(trials.iter().map(|it| cell(it))).into_iter().filter_map(median).collect();
    medians.sort_by(f64::total_cmp);
    let ends = [medians.first(), medians.last()].into_iter().flatten();
    match distinct(ends.map(|value| format!("{value:.1}"))).join(" to ") {
        ends if ends.is_empty() => NONE.into(),
        ends => format!("{ends} {unit}"),
    }
}

/// The same for a terminal; empty where there is nothing to compare.
pub(crate) fn text(run: &Run, width: usize) -> String {
    let Promises { headings, rows } = promises(run);
    let headings: Vec<&str> = headings.iter().map(String::as_str).collect();
    let mut table = TextTable::plain(&headings, &[]);
    rows.into_iter().for_each(|row| table.row(row));
    match table.render(width) {
        text if text.is_empty() => text,
        text => format!("\nWhat each store promises, and what it was given\n{text}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{self, Matrix};

    #[test]
    fn each_store_stands_beside_the_others_with_its_promises() {
        let levels = &[(1, 1), (2, 2)];
        let mut trials = sample::trials(&Matrix {
            levels,
            workloads: &["ycsb_a"],
            rates: &[500.0],
            repeats: 1,
            seconds: 1,
        });
        let mut info = sample::info();
        for (trial, name) in trials.iter_mut().zip(["redis", "etcd"]) {
            trial.cell.labels.insert(TARGET_LABEL.to_string(), name.to_string());
            info.stores.push(Promise {
                store: name.to_string(),
                write: format!("{name} writes"),
                asks: format!("some {name}"),
                ..Promise::default()
            });
        }
        trials[1].processes.clear();
        let text = text(&Run::new(info, trials), 120);
        let line = |start: &str| text.lines().find(|line| line.starts_with(start)).unwrap_or("");
        let words = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(words(line("copies")), "copies written at the answer 1 of 3 2 of 3", "{text}");
        assert!(line("each of them").contains("redis writes") && text.contains("etcd writes"));
        assert_eq!(words(line("the load")), "the load asks some redis some etcd");
        // Nobody knows what servers cost whose processes are not known.
        assert!(line("CPU").contains("µs") && line("CPU").ends_with(NONE), "{text}");
    }

    #[test]
    fn a_figure_is_told_from_the_easiest_load_to_the_hardest() {
        let (levels, workloads, rates) = (&[(1, 1)], &["ycsb_a"], &[500.0, 900.0]);
        let trials = sample::trials(&Matrix { levels, workloads, rates, repeats: 3, seconds: 1 });
        let is_low = |it: &Trial| it.cell.mode == trials[0].cell.mode;
        let of = |it: &Trial| Some(if is_low(it) { 40.0 } else { 15.0 });
        assert_eq!(span(&trials.iter().skip(1).collect::<Vec<_>>(), of, "µs"), "15.0 to 40.0 µs");
    }
}
