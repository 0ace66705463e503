//! Writes the tidy table of a run as CSV files, with one that gives the unit of each column.

pub(crate) use quorate_formats::digits;

use super::{Column, Grain, Header, Record, Role, Row, Setting, Table};
use crate::collect::grouped;
use crate::error::ReportError;
use crate::metric::{Metric, Unit};
use crate::record::Value;
use crate::store::files;
use rayon::prelude::*;
use std::collections::BTreeSet;
use std::path::Path;

const FILES: [(&str, Grain); 3] = [
    ("trials.csv", Grain::Trial),
    ("nodes.csv", Grain::Node),
    ("intervals.csv", Grain::Seconds(1)),
];

type Flag = (&'static str, &'static str, fn(&Record<'_>) -> bool);

const FLAGS: [Flag; 5] = [
    ("disturbed", "other processes or the hypervisor affected the trial", |it| it.was_disturbed),
    ("saturated", "the offered rate was not sustained", |it| it.trial.saturated),
    ("failing", "many operations were not acknowledged", |it| it.trial.is_failing()),
    ("cut", "the trial was interrupted", |it| it.was_cut),
    ("probe", "a rate search tried this rate, and found another", |it| it.is_probe),
];

struct CsvColumn<'a> {
    role: &'static str,
    header: Header,
    field: Box<Field<'a>>,
}

/// The text of a column, given a trial of the table and one of its rows.
type Field<'a> = dyn Fn(usize, &Row) -> Option<String> + Sync + 'a;

/// Writes `tidy/` in the folder of the table's only run.
pub(crate) fn write(dir: &Path, table: &Table<'_>) -> Result<(), ReportError> {
    let folder = dir.join(files::TIDY);
    std::fs::create_dir_all(&folder).map_err(ReportError::io("create", &folder))?;
    let cells = grouped(0..table.records.len(), |row| table.records[*row].cell);
    let counted = BTreeSet::from_iter(cells.iter().flat_map(|rows| table.counted(rows)));
    let mut index = vec![["file", "column", "role", "unit", "description"].map(String::from)];
    for (file, grain) in FILES {
        let metrics = grain.metrics(&table.sources[0].run.trials);
        let columns = columns(table, grain, &metrics, &counted);
        let lines = |trial: usize| {
            let fields = |row: &Row| {
                Vec::from_iter(columns.iter().map(|it| (it.field)(trial, row).unwrap_or_default()))
            };
            Ok(encode(grain.rows(table, trial, &metrics)?.iter().map(fields)))
        };
        let lines: Result<Vec<_>, ReportError> =
            (0..table.records.len()).into_par_iter().map(lines).collect();
        let header = encode([columns.iter().map(|it| it.header.name.clone())]);
        files::write_whole(&folder.join(file), &[header, lines?.concat()].concat())?;
        index.extend(columns.iter().map(|CsvColumn { role, header: it, .. }| {
            [file, &it.name, role, &it.unit.symbol(), &it.title].map(String::from)
        }));
    }
    files::write_whole(&folder.join("columns.csv"), &encode(index))
}

fn columns<'a>(
    table: &'a Table<'_>,
    grain: Grain,
    metrics: &'a [Column],
    counted: &'a BTreeSet<usize>,
) -> Vec<CsvColumn<'a>> {
    let mut all = Vec::<CsvColumn<'a>>::new();
    let mut add = |role, header: Header, field: Box<Field<'a>>| {
        match all.iter().position(|it| it.header.name == header.name) {
            None => all.push(CsvColumn { role, header, field }),
            // The setting is only the mean of what each interval has.
            Some(at) if header.name == super::seconds::OFFERED => all[at].field = field,
            Some(_) => {}
        }
    };
    let trial = move |row: usize| table.records[row].trial;
    for setting in &table.settings.0 {
        add("setting", setting.header(), Box::new(move |row, _| level(setting, row)));
    }
    let counts = Header::new("counted", "the trial counts in tables and figures", Unit::None);
    add("flag", counts, Box::new(move |row, _| Some(counted.contains(&row).to_string())));
    if grain == Grain::Trial {
        for (name, about, of) in FLAGS {
            let field = move |row, _: &Row| Some(of(&table.records[row]).to_string());
            add("flag", Header::new(name, about, Unit::None), Box::new(field));
        }
    } else {
        add("key", grain.key(), Box::new(|_, row| Some(row.key.clone())));
    }
    if matches!(grain, Grain::Seconds(_)) {
        let partial = Header::new("partial", "the trial ended within the interval", Unit::None);
        add("flag", partial, Box::new(|_, row| Some(row.is_partial.to_string())));
    }
    for (place, metric) in metrics.iter().enumerate() {
        let is_of_violations = metric.metric.as_ref().is_some_and(Metric::counts_violations);
        let exact = move |_, row: &Row| match row.values[place] {
            Value::Number(value) => Some(digits(value)),
            // Whoever reads only this column must not miss a violation.
            Value::Censored { at_least } if is_of_violations && at_least > 0.0 => {
                Some(digits(at_least))
            }
            _ => None,
        };
        add("metric", metric.header.clone(), Box::new(exact));
        let Header { name, title, unit, .. } = &metric.header;
        let beside = |suffix: &str| Header::new(&format!("{name}.{suffix}"), title, unit.clone());
        if metric.metric.as_ref().is_some_and(|it| has_bounds(table, it)) {
            let low = move |_, row: &Row| row.values[place].low().map(digits);
            let high = move |_, row: &Row| Some(digits(row.values[place].ends()?.1));
            add("lower bound", beside("low"), Box::new(low));
            add("upper bound", beside("high"), Box::new(high));
        }
        if table.records.iter().any(|it| metric.predicted(it.trial).is_some()) {
            let field = move |row, _: &Row| Some(digits(metric.predicted(trial(row))?.value));
            add("prediction", beside("predicted"), Box::new(field));
        }
    }
    all
}

/// Whether a metric needs columns for its bounds. A built-in one that is censored has a column
/// that counts what had not ended.
fn has_bounds(table: &Table<'_>, metric: &Metric) -> bool {
    let is_inexact = |it: &Record<'_>| match metric.read(it.trial) {
        Value::Bounds { .. } => true,
        value => value.is_censored() && metric.unfinished(it.trial).is_none(),
    };
    metric.timing().is_none() && table.records.iter().any(is_inexact)
}

fn level(setting: &Setting, row: usize) -> Option<String> {
    let level = setting.at(row)?;
    let number = level.number.filter(|_| setting.is_numeric && setting.role != Role::Repeat);
    Some(number.map_or_else(|| level.text.clone(), |it| it.to_string()))
}

/// Rows of equal length as CSV, in which no text is a formula.
pub(crate) fn encode(rows: impl IntoIterator<Item = impl IntoIterator<Item = String>>) -> Vec<u8> {
    quorate_formats::csv(&mut rows.into_iter().map(Vec::from_iter))
}
