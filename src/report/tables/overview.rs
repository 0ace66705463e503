//! The main table of a run: a row for each choice and load, a column for each metric it is about.

use crate::collect::distinct;
use crate::metric::recorded::{SPACE_AMPLIFICATION, STALE_READS_SHARE, WRITE_AMPLIFICATION};
use crate::metric::{self, Estimate, Metric};
use crate::number;
use crate::record::{Run, RunInfo, Selection, Trial, deciding};
use crate::text::{Align, Column, TextTable, wrap};
use crate::tidy::cells::{is_disturbed, troubles};
use crate::tidy::choices::{Grid, same_choice, same_load};
use crate::verdict::capacity::{offered, search_merit};
use crate::verdict::{Question, Standings, check};

/// More rows do not fit on one screen.
const MOST_ROWS: usize = 24;
/// Metrics that the experiment does not name fill the table up to this many.
const USUAL_METRICS: usize = 6;
/// Metrics that are read together. A metric belongs to the first topic that lists it.
const TOPICS: [&[&str]; 5] = [
    &["read.p50", "read.p99", "write.p50", "write.p99"],
    &["stale_reads", "lost_writes"],
    &["balance", "moved_share", "streamed_mib", "moving_p99_ms"],
    &["lost_updates_share", "siblings_per_read", "metadata_bytes", "write.p99"],
    &["write_amplification", "read_amplification", "space_amplification", "read.p99", "write.p99"],
];

/// How a report shows a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Presentation {
    pub selection: Selection,
    /// Show 95 % confidence intervals.
    pub intervals: bool,
}

pub(crate) struct Overview<'a> {
    info: &'a RunInfo,
    presentation: Presentation,
    pub metrics: Vec<Metric>,
    pub rows: Vec<Row<'a>>,
}

pub(crate) struct Row<'a> {
    pub choice: String,
    /// Empty if the run has one load.
    pub load: String,
    pub trials: Vec<&'a Trial>,
    note: String,
}

/// The topic of the first metric that the experiment names, its other metrics, and the usual ones.
fn metrics_of(Run { info, trials, .. }: &Run) -> Vec<Metric> {
    let is_measured = |of: &Metric| trials.iter().any(|it| of.of(it).is_some());
    let stale = Metric::from(STALE_READS_SHARE);
    let ranked = info.goal().into_iter();
    let ranked = ranked.flat_map(|it| it.tradeoff().map_or(vec![it.metric], Vec::from));
    // The throughput at the rate that a search found would only repeat its lower bound.
    let capacity = Some(Metric::capacity()).filter(|of| trials.iter().any(|it| of.is_recorded(it)));
    let is_repeated = info.searched && capacity.is_some();
    let ranked = capacity.into_iter().chain(ranked.filter(|_| !is_repeated));
    let limits = [info.target_limits(), info.stated_limits(), info.expected_limits()];
    let named = ranked.chain(limits.into_iter().flatten().map(|it| it.metric));
    let named =
        distinct(named.map(|it| {
            if it == Metric::overlap() && is_measured(&stale) { stale.clone() } else { it }
        }));
    let mut usual = Vec::new();
    usual.extend(trials.iter().any(|it| it.cell.mode.is_closed()).then_some(Metric::rate()));
    usual.extend(
        trials.iter().any(|it| Metric::failed().of(it) > Some(0.0)).then_some(Metric::failed()),
    );
    let shows_stale = |it: &Trial| {
        let has_level = it.cell.labels.contains_key(crate::record::LEVEL_LABEL);
        stale.of(it).is_some_and(|share| share > 0.0 || has_level)
    };
    usual.extend(trials.iter().any(shows_stale).then(|| stale.clone()));
    usual.extend(
        Some(Metric::from(crate::metric::recorded::CONVERGENCE_TIME_S)).filter(is_measured),
    );
    let topic = named.first().and_then(topic_of).unwrap_or_default();
    let topic = Vec::from_iter(topic.into_iter().filter(is_measured));
    if topic.len() > 1 && (info.answer.is_some() || info.expect.is_some()) {
        return distinct(topic.into_iter().chain(named).chain(usual));
    }
    usual.extend([WRITE_AMPLIFICATION, SPACE_AMPLIFICATION].map(Metric::from));
    for kind in ["read", "scan", "write"] {
        usual.extend([50.0, 99.0].map(|percentile| Metric::latency(kind, percentile)));
    }
    let mut asked = Vec::new();
    if info.answer.is_none() && info.expect.is_none() {
        asked = metric::headlines(trials);
        usual.push(Metric::cpu());
        usual.extend(asked.clone());
        usual.extend(metric::measured(&Vec::from_iter(trials)));
    }
    let count = named.len().max(USUAL_METRICS);
    let mut all = distinct(named.into_iter().chain(usual.into_iter().filter(is_measured)));
    all.truncate(count);
    distinct(all.into_iter().chain(asked))
}

fn topic_of(metric: &Metric) -> Option<Vec<Metric>> {
    let parse = |name: &&str| Metric::parse(name).expect("topics list known metrics");
    let mut topics = TOPICS.iter().map(|names| Vec::from_iter(names.iter().map(parse)));
    topics.find(|topic| topic.contains(metric))
}

impl<'a> Overview<'a> {
    pub fn new(run: &'a Run, standings: &Standings) -> Self {
        let metrics = metrics_of(run);
        let (info, table, mut rows) = (&run.info, Grid::whole(&run.trials), Vec::new());
        for (place, load) in table.loads.iter().enumerate() {
            for choice in table.choices.iter().filter(|it| !it.at[place].is_empty()) {
                let trials = choice.at[place].clone();
                let note = note(standings, &trials);
                rows.push(Row {
                    choice: choice.name.clone(),
                    load: table.load_name(load),
                    trials,
                    note,
                });
            }
        }
        if info.searched {
            let merit = |it: &Row<'_>| search_merit(info, &it.trials);
            let all =
                Vec::from_iter(rows.iter().map(|it| (it.trials[0].cell.at_any_rate(), merit(it))));
            rows.retain(|row| {
                let (search, own) = (row.trials[0].cell.at_any_rate(), merit(row));
                !all.iter().any(|it| it.0 == search && it.1 > own)
            });
            rows.sort_by_cached_key(|row| {
                let own = row.trials[0].cell.at_any_rate();
                [same_load, same_choice]
                    .map(|same| run.trials.iter().position(|it| same(&it.cell.at_any_rate(), &own)))
            });
            // The capacity tells the rate of a row, if that is its lower bound.
            let low = |row: &Row<'_>| Metric::capacity().read(row.trials[0]).low();
            if rows.iter().all(|row| low(row) == Some(offered(row.trials[0]))) {
                rows.iter_mut().for_each(|row| row.load = table.name_without_rate(row.trials[0]));
            }
        }
        Overview { info, presentation: Presentation::default(), metrics, rows }
    }

    pub fn with(self, presentation: Presentation) -> Self {
        Overview { presentation, ..self }
    }

    /// What the values are, and from how many trials.
    pub fn caption(&self) -> String {
        let counts = Vec::from_iter(self.rows.iter().map(|it| deciding(&it.trials).len() as f64));
        let (least, most) = number::spread(&counts).unwrap_or_default();
        let mut text = match most {
            ..=1.0 => "One trial per row".to_string(),
            _ if least == most => format!("Medians of {most} trials"),
            _ => format!("Medians of {least} to {most} trials"),
        };
        if most > 1.0 {
            let means = self.metrics.iter().filter(|it| it.is_averaged());
            text.extend(means.map(|it| format!("; {} is a mean", it.title())));
            text.extend(
                self.presentation.intervals.then_some("; 95 % confidence intervals in brackets"),
            );
        }
        let found = "; other metrics are those at the lower bound of the capacity";
        text.extend(
            (self.info.searched && self.metrics.contains(&Metric::capacity())).then_some(found),
        );
        let all: usize = self.rows.iter().map(|it| it.trials.len()).sum();
        match all - counts.iter().sum::<f64>() as usize {
            _ if self.presentation.selection == Selection::All => text + ". All trials count.",
            0 => text + ".",
            aside => format!("{text}. Set aside as disturbed or cut short: {aside} of {all}."),
        }
    }

    /// For the columns of [`Overview::cells`], such as `read p99 (ms)`.
    pub fn headings(&self) -> Vec<String> {
        let metrics = self.metrics.iter().map(Metric::heading);
        ["load".into(), "choice".into()]
            .into_iter()
            .chain(metrics)
            .chain(["trials".into(), "note".into()])
            .collect()
    }

    pub fn is_numeric(&self, column: usize) -> bool {
        (2..=2 + self.metrics.len()).contains(&column)
    }

    /// Load, choice, the metrics, the trials and a note; the first and the last may be empty in
    /// every row. With targets, a last row gives them.
    pub fn cells(&self) -> Vec<Vec<String>> {
        let line = |load: &str, choice: &str, values: Vec<String>, trials: String, note: &str| {
            [vec![load.to_string(), choice.to_string()], values, vec![trials, note.to_string()]]
                .concat()
        };
        let limits = self.info.target_limits();
        let mut lines = Vec::from_iter(self.rows.iter().map(|row| {
            let values = self.metrics.iter().map(|metric| {
                let misses = limits
                    .iter()
                    .any(|it| it.metric == *metric && check(it, &row.trials).is_missed());
                let text = cell(metric, &row.trials, self.presentation.intervals);
                format!("{}{text}", if misses { "*" } else { "" })
            });
            let (used, all) = (deciding(&row.trials).len(), row.trials.len());
            let trials = if used < all { format!("{used} of {all}") } else { all.to_string() };
            line(&row.load, &row.choice, values.collect(), trials, &row.note)
        }));
        let target = |of: &Metric| {
            limits.iter().find(|it| it.metric == *of).map(|it| format!("< {}", it.value))
        };
        if self.metrics.iter().any(|it| target(it).is_some()) {
            lines.push(line(
                "",
                "target",
                self.metrics.iter().map(|it| target(it).unwrap_or_default()).collect(),
                String::new(),
                "",
            ));
        }
        lines
    }

    pub fn missed_rows(&self) -> usize {
        let limits = self.info.target_limits();
        let misses = |row: &&Row<'_>| limits.iter().any(|it| check(it, &row.trials).is_missed());
        self.rows.iter().filter(misses).count()
    }

    /// How the rows fare against the targets. None without targets.
    pub fn legend(&self) -> Option<String> {
        (!self.info.targets.is_empty()).then(|| match self.missed_rows() {
            0 => "No row missed a target.".to_string(),
            count => format!("{count} of {} rows missed a target (*).", self.rows.len()),
        })
    }

    /// For a terminal. Unless `is_whole`, rows beyond one screen are left out.
    pub fn text(&self, width: usize, is_whole: bool) -> String {
        let column = |(place, heading): (usize, String)| {
            let align = if self.is_numeric(place) { Align::Right } else { Align::Left };
            Column::headed(wrap(&heading, 0, 0, (heading.len() * 2 / 3).max(9)).trim_end(), align)
        };
        let mut table =
            TextTable::new(self.headings().into_iter().enumerate().map(column).collect());
        let (mut cells, all) = (self.cells(), self.rows.len());
        for place in (1..all).filter(|it| self.rows[*it].load == self.rows[it - 1].load) {
            cells[place][0].clear();
        }
        // An interval stands beneath its value.
        for value in cells.iter_mut().flat_map(|row| &mut row[2..]) {
            *value = value.replace(" [", "\n[");
        }
        let omitted = cells.drain(if is_whole { all } else { all.min(MOST_ROWS) }..all).count();
        cells.into_iter().for_each(|it| table.row(it));
        let more = (omitted > 0).then(|| format!("({omitted} more rows with --verbose)\n"));
        let caption = self.presentation.intervals.then(|| wrap(&self.caption(), 0, 0, width));
        table.render(width) + &more.unwrap_or_default() + &caption.unwrap_or_default()
    }
}

fn cell(metric: &Metric, trials: &[&Trial], has_interval: bool) -> String {
    let most = trials.iter().filter_map(|it| metric.of(it)).fold(0.0, f64::max);
    let estimate = metric.estimate(trials);
    let basis = estimate.map_or(String::new(), |it| {
        let ends = it.interval.filter(|_| has_interval);
        let ends =
            ends.map(|(low, high)| format!(" [{}, {}]", metric.number(low), metric.number(high)));
        ends.unwrap_or_default() + &number::own_count(it.trials, deciding(trials).len())
    });
    match estimate {
        None => number::NONE.into(),
        Some(_) if *metric == Metric::overlap() => {
            if metric.is_clean(trials) { "no" } else { "possible" }.into()
        }
        Some(Estimate { value: 0.0, bounds: None, censored: 0, .. }) if most > 0.0 => {
            format!("0 (max {}){basis}", metric.number(most))
        }
        Some(it @ Estimate { value: 0.0, .. }) if most > 0.0 && metric.counts_violations() => {
            format!("{} (max {}){basis}", metric.in_table(&it), metric.number(most))
        }
        Some(it) => metric.in_table(&it) + &basis,
    }
}

fn note(standings: &Standings, trials: &[&Trial]) -> String {
    let standing = standings.get(&trials[0].id).copied();
    let (troubles, disturbed) = (troubles(trials), is_disturbed(trials).then_some("disturbed"));
    let notes = standing.into_iter().chain(troubles.iter().map(String::as_str)).chain(disturbed);
    Vec::from_iter(notes).join(", ").to_lowercase()
}
