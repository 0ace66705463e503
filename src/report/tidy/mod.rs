//! The tidy table: a row for each trial, a column for each setting and each metric.
//!
//! A row is a [`Trial`]. Settings are computed for all rows at once, and a metric on demand,
//! by its row in the registry. A trial has further rows for each of its nodes, seconds or
//! percentiles; `Grain` selects them.
//!
//! There are three views of the rows: `Table` for `tidy/*.csv` and figures, `cells` for the text
//! tables and comparisons, and `choices` for verdicts.

pub(crate) mod backends;
pub(crate) mod cases;
pub(crate) mod cells;
pub(crate) mod choices;
mod column;
mod export;
mod grain;
mod label;
mod nodes;
mod order;
pub(crate) mod seconds;
mod settings;
mod spec;
pub(crate) mod variant;

pub use cases::split_cases;
pub use choices::{is_world, same_choice, same_load, share_a_load};
pub(crate) use column::{Column, Header};
pub(crate) use export::{digits, encode, write};
pub(crate) use grain::{Grain, Row, TAIL_TICKS, last_percentile, operations};
pub(crate) use label::amount;
pub(crate) use order::sort;
pub(crate) use settings::{Level, Place, Role, Setting, Settings};

use crate::collect::grouped;
use crate::error::ReportError;
use crate::record::{Admitted, Run, RunInfo, SIMULATION, Trial, deciding};
use crate::store::reader::read_spec;
use cells::Group;
use serde_json::Value;
use std::cmp::Ordering;
use std::collections::HashMap;
use std::path::Path;

/// A run with its folder and its experiment file.
pub(crate) struct Source<'a> {
    pub dir: &'a Path,
    pub run: &'a Run,
    pub spec: Value,
    pub admitted: Admitted,
}

/// One trial.
pub(crate) struct Record<'a> {
    /// Its run, as an index into [`Table::sources`].
    pub source: usize,
    /// The same for all repeats of a cell in one run.
    pub cell: usize,
    pub trial: &'a Trial,
    /// Under any selection of trials.
    pub was_disturbed: bool,
    pub was_cut: bool,
    /// A rate search tried this rate, and its result is another one.
    pub is_probe: bool,
}

pub(crate) struct Table<'a> {
    pub sources: Vec<Source<'a>>,
    pub records: Vec<Record<'a>>,
    pub settings: Settings,
}

impl<'a> Source<'a> {
    pub fn new(dir: &'a Path, run: &'a Run, admitted: Admitted) -> Result<Self, ReportError> {
        Ok(Self { dir, run, spec: read_spec(dir)?, admitted })
    }

    pub fn is_simulated(&self) -> bool {
        self.run.info.backend == SIMULATION
    }

    /// Whether the two runs agree in what no column tells.
    pub fn is_like(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|Self { run: Run { info, .. }, spec, .. }| {
            let machine = (&info.provenance.cpu, info.provenance.cores, &spec["hosts"]);
            (&info.experiment, &info.provenance.commit, machine, &spec["faults"])
        });
        own == others
    }

    /// The first of its experiment, its folder and its path that no other run has.
    fn name(&self, all: &[Self]) -> String {
        let folder = self.dir.file_name();
        let experiment = &self.run.info.experiment;
        let name = if all.iter().filter(|it| it.run.info.experiment == *experiment).count() == 1 {
            experiment.clone()
        } else if all.iter().filter(|it| it.dir.file_name() == folder).count() == 1 {
            folder.unwrap_or(self.dir.as_os_str()).display().to_string()
        } else {
            self.dir.display().to_string()
        };
        let stands_out = self.is_simulated() && !all.iter().all(Self::is_simulated);
        if stands_out { format!("{name} (simulated)") } else { name }
    }
}

/// Ranks the rates of a search, given the trials at one of them. The highest is its result.
pub(crate) type Merit = fn(&RunInfo, &[&Trial]) -> (u8, f64);

impl<'a> Table<'a> {
    pub fn of(sources: Vec<Source<'a>>, merit: Merit) -> Self {
        let trials = sources.iter().enumerate();
        let trials = Vec::from_iter(
            trials.flat_map(|(source, it)| it.run.trials.iter().map(move |trial| (source, trial))),
        );
        let places = Vec::from_iter(trials.iter().map(|&(run, trial)| Place {
            run,
            id: &trial.id,
            cell: &trial.cell,
            records: trial.records,
        }));
        let runs = Vec::from_iter(sources.iter().map(|it| (it.name(&sources), &it.spec)));
        let settings = Settings::of(&runs, &places);
        let (axes, mut cells) = (Vec::from_iter(settings.axes()), HashMap::new());
        let records = Vec::from_iter(trials.iter().enumerate().map(|(row, &(source, trial))| {
            let next = cells.len();
            let cell = *cells.entry(Setting::key(&axes, row)).or_insert(next);
            let admitted = &sources[source].admitted;
            let (was_disturbed, was_cut) = (admitted.was_disturbed(trial), admitted.was_cut(trial));
            Record { source, cell, trial, was_disturbed, was_cut, is_probe: false }
        }));
        let mut table = Self { sources, records, settings };
        table.probes(merit).into_iter().for_each(|row| table.records[row].is_probe = true);
        table
    }

    fn probes(&self, merit: Merit) -> Vec<usize> {
        let axes = Vec::from_iter(self.settings.axes().filter(|it| it.name != "load"));
        let rows = (0..self.records.len()).filter(|row| self.info(*row).searched);
        let searches = grouped(rows, |row| Setting::key(&axes, *row)).into_iter();
        let probes = searches.flat_map(|rows| {
            let merit = |rows: &[usize]| merit(self.info(rows[0]), &self.trials(rows));
            let mut rates = grouped(rows, |row| self.records[*row].cell);
            rates.sort_by(|a, b| merit(b).partial_cmp(&merit(a)).unwrap_or(Ordering::Equal));
            rates[1..].concat()
        });
        probes.collect()
    }

    pub fn info(&self, row: usize) -> &'a RunInfo {
        &self.sources[self.records[row].source].run.info
    }

    pub fn trials(&self, rows: &[usize]) -> Vec<&'a Trial> {
        rows.iter().map(|row| self.records[*row].trial).collect()
    }

    /// The rows of one cell, as the text tables group them.
    pub fn group(&self, rows: &[usize]) -> Group<'a> {
        let all = self.trials(rows);
        let disturbed = all.iter().filter(|it| it.is_disturbed()).count();
        Group { cell: &all[0].cell, trials: deciding(&all), all, disturbed }
    }

    /// Of the rows of one cell, those that count.
    pub fn counted(&self, rows: &[usize]) -> Vec<usize> {
        let mut kept = deciding(&self.trials(rows)).into_iter().peekable();
        let is_kept = |row: &usize| {
            kept.next_if(|trial| std::ptr::eq(*trial, self.records[*row].trial)).is_some()
        };
        rows.iter().copied().filter(is_kept).collect()
    }
}
