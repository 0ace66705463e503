//! Combines the repeats of each cell into the marks of a chart.

use super::chart::{Chart, Dimension, Mark, Reading, Spacing};
use super::filter::Filter;
use super::names::Names;
use super::query::{Columns, Query, X};
use super::{Description, Kind, PlotError, Whiskers, annotations, caption, differences};
use crate::collect::{distinct, grouped};
use crate::error::ReportError;
use crate::metric::Estimate;
use crate::number;
use crate::record::{Aliases, Trial};
use crate::tidy::{
    Column, Grain, Header, Level, Row, Setting, Table, amount, last_percentile, operations,
};
use crate::verdict::Question;
use rayon::prelude::*;
use std::collections::BTreeMap;

const MOST_SERIES: usize = 60;

pub(super) struct Marker<'a> {
    pub table: &'a Table<'a>,
    pub query: Query<'a>,
    pub names: Names<'a>,
    pub whiskers: Whiskers,
    /// The trials of each cell that has a place on the x axis, in the order of drawing.
    pub cells: Vec<Vec<usize>>,
}

/// The numbers that a description asks of a table.
pub(super) fn chart(table: &Table<'_>, description: &Description) -> Result<Chart, PlotError> {
    let columns =
        Columns { settings: &table.settings, sources: &table.sources, records: &table.records };
    let query = columns.resolve(description)?;
    let nodes = query.rows.iter().map(|row| table.records[*row].trial.by_node.len());
    let nodes = nodes.max().filter(|_| query.by_node).unwrap_or(1);
    let series = Setting::count(&query.by, &query.rows) * nodes;
    if series > MOST_SERIES && query.kind != Kind::Tradeoff {
        let message =
            format!("found {series} series; allowed: up to {MOST_SERIES}, so add a filter");
        return Err(PlotError::unsuited("by", message));
    }
    let placed = query.placed();
    let mut cells = grouped(query.rows.iter().copied(), |row| Setting::key(&placed, *row));
    cells.sort_by_cached_key(|rows| Setting::key(&placed, rows[0]));
    let (all, mut notes) = (cells.len(), Vec::new());
    if let X::Setting(x) = query.x {
        check_scale(table, x, &query.rows)?;
        cells.retain(|rows| x.at(rows[0]).is_some());
        let lacking = all - cells.len();
        notes
            .extend((lacking > 0).then(|| format!("{lacking} of {all} cells have no {}.", x.name)));
    }
    // Several runs may give one name to different values.
    let trials = if let [only] = &table.sources[..] { &only.run.trials[..] } else { &[] };
    let names = Names::new(&description.rename).with(Aliases::of(trials));
    let whiskers = description.whiskers;
    let marker = Marker { table, query, names, whiskers: whiskers.unwrap_or_default(), cells };
    let mut chart = Chart { notes, ..marker.frame() };
    let marks: Result<Vec<_>, ReportError> =
        marker.cells.par_iter().map(|it| marker.marks(it)).collect();
    chart.marks = marks?.concat();
    match chart.kind {
        Kind::Timeline => annotations::faults(&marker, &mut chart),
        Kind::Tradeoff => annotations::fronts(&marker, description, &mut chart),
        Kind::Ledger => annotations::fates(&marker, &mut chart),
        _ => {}
    }
    marker.check_values(&chart)?;
    marker.check_names()?;
    differences::name(&marker, &mut chart);
    caption::write(&marker, &description.filters, &mut chart);
    chart.warnings.extend(marker.names.unused());
    Ok(chart)
}

/// Refuses runs that lack the setting on x, or whose numbers are on different scales.
fn check_scale(table: &Table<'_>, x: &Setting, rows: &[usize]) -> Result<(), PlotError> {
    let mut scales = Vec::new();
    for rows in grouped(rows.iter().copied(), |row| table.records[*row].source) {
        let dir = table.sources[table.records[rows[0]].source].dir.display();
        let levels = Vec::from_iter(rows.iter().filter_map(|row| x.at(*row)));
        let Some(first) = levels.first() else {
            let message = format!(
                "no selected trial of {dir} has `{}`; allowed: a column that all runs have",
                x.name
            );
            return Err(PlotError::unsuited("x", message));
        };
        let forms = levels.iter().map(|it| amount(&it.text).map(|it| (it.unit, it.distribution)));
        if let [Some(form)] = distinct(forms)[..]
            && Setting::count(&[x], &rows) > 1
        {
            scales.push((form, format!("`{}` in {dir}", first.text)));
        }
    }
    match scales.iter().find(|it| it.0 != scales[0].0) {
        None => Ok(()),
        Some((_, other)) => {
            let message = format!(
                "{} and {other} cannot share an axis; allowed: numbers of one kind",
                scales[0].1
            );
            Err(PlotError::unsuited("x", message))
        }
    }
}

impl Marker<'_> {
    /// The chart without its marks.
    fn frame(&self) -> Chart {
        let Query { kind, grain, overlays_metrics, .. } = self.query;
        let plain = |it: Header| Dimension { header: self.names.header(&it), targets: vec![] };
        let measured = |it: &Column| Dimension {
            targets: annotations::targets(self.table, grain, it),
            ..plain(it.header.clone())
        };
        let (x, spacing) = match &self.query.x {
            X::Cells => (Dimension::default(), Spacing::Categories),
            X::Setting(it) if it.is_numeric && kind != Kind::Bars => {
                (plain(it.header()), Spacing::Settings)
            }
            X::Setting(it) => (plain(it.header()), Spacing::Categories),
            X::Metric(it) => (measured(it), Spacing::Measured),
            X::Key if kind == Kind::Bars || matches!(grain, Grain::Node | Grain::NodeRank) => {
                (plain(grain.key()), Spacing::Sequence)
            }
            X::Key => (plain(grain.key()), Spacing::Measured),
        };
        let y = self.query.y.iter().map(measured).collect();
        let (series, families) = (self.styled(), self.families());
        let chart = Chart { kind, x, spacing, y, overlays_metrics, series, ..Chart::default() };
        Chart { families, labelled_by: self.labelled_by(), ..chart }
    }

    /// See [`Chart::families`]. A series that the description asks for keeps one colour, even if
    /// another setting or the overlaid metrics split it.
    fn families(&self) -> Vec<String> {
        let Query { by, asked_by, y, overlays_metrics, by_node, .. } = &self.query;
        let metrics = if *overlays_metrics { y.len() } else { 1 };
        if *asked_by == 0 || *asked_by == by.len() && metrics == 1 || *by_node {
            return Vec::new();
        }
        let rows = (0..self.table.records.len()).map(|row| (Setting::key(by, row), row));
        let none = BTreeMap::new();
        let family = |row| vec![Names::new(&none).of(&by[..*asked_by], row); metrics];
        BTreeMap::from_iter(rows).into_values().flat_map(family).collect()
    }

    /// The setting that grows along a line over a metric. No axis shows it, so its marks do.
    fn hidden(&self) -> Option<&Setting> {
        match (&self.query.x, self.query.kind, &self.query.along[..]) {
            (X::Metric(_), Kind::Line, [along]) => Some(along),
            _ => None,
        }
    }

    fn labelled_by(&self) -> Option<String> {
        let hidden = self.hidden().filter(|it| it.is_numeric || it.axis == "load")?;
        let modes = self.query.rows.iter().map(|row| self.table.records[*row].trial.cell.mode);
        let names = modes.map(|it| match (hidden.axis == "load", it.is_closed()) {
            (true, true) => "requests in flight".into(),
            (true, false) => "offered rate".into(),
            (false, _) => self.names.header(&hidden.header()).heading,
        });
        Some(distinct(names).join(", or "))
    }

    fn label(&self, row: usize) -> Option<String> {
        let hidden = self.hidden()?;
        let is_rate = hidden.axis == "load" && !self.table.records[row].trial.cell.mode.is_closed();
        Some(number::significant(hidden.at(row)?.number?) + if is_rate { "/s" } else { "" })
    }

    /// See [`Chart::series`]. Without series, the categories have the styles.
    fn styled(&self) -> Vec<(String, String)> {
        let Query { by, along, y, overlays_metrics, by_node, .. } = &self.query;
        let columns = if by.is_empty() && !overlays_metrics && !by_node { along } else { by };
        let rows = (0..self.table.records.len()).map(|row| (Setting::key(columns, row), row));
        let none = BTreeMap::new();
        let (plain, mut all) = (Names::new(&none), Vec::new());
        for row in BTreeMap::from_iter(rows).into_values() {
            for metric in y.iter().take(if *overlays_metrics { y.len() } else { 1 }) {
                let (name, series) = (plain.of(columns, row), self.series(columns, row, metric));
                let of_node =
                    |node| (with_node(&name, node), with_node(&series, &self.names.text(node)));
                all.extend(self.nodes().into_iter().map(of_node));
            }
        }
        all
    }

    fn series(&self, columns: &[&Setting], row: usize, metric: &Column) -> String {
        let (name, title) = (self.names.of(columns, row), self.names.header(&metric.header).title);
        match self.query.overlays_metrics {
            false => name,
            true if name.is_empty() => title,
            true => self.names.text(&format!("{name}, {title}")),
        }
    }

    /// What all marks of a cell have in common.
    pub fn blank(&self, rows: &[usize]) -> Mark {
        let (row, Query { x, along, panels, .. }) = (rows[0], &self.query);
        let group = self.table.group(rows);
        let troubled = group.trials.iter().filter(|it| it.trouble().is_some()).count();
        let info = self.table.info(row);
        let found_none = self.query.has_found_rates && info.searched && !info.sustains(&group.all);
        let has_disturbed =
            self.table.counted(rows).iter().any(|it| self.table.records[*it].was_disturbed);
        let number = match x {
            X::Setting(it) if it.is_numeric => it.at(row).and_then(|it| it.number),
            _ => None,
        };
        Mark {
            row,
            panel: self.names.of(panels, row),
            point: number
                .map_or_else(|| self.names.of(along, row), |it| self.names.text(&it.to_string())),
            label: self.label(row),
            rank: Setting::key(along, row),
            x: number.map(Reading::exact),
            hollow: (2 * troubled >= group.trials.len())
                .then_some("saturated or failing")
                .or(found_none.then_some("no rate sustained")),
            is_disturbed: has_disturbed || group.has_too_few_calm(),
            ..Mark::default()
        }
    }

    fn marks(&self, rows: &[usize]) -> Result<Vec<Mark>, ReportError> {
        let (Query { grain, y, by, .. }, blank) = (&self.query, self.blank(rows));
        let blanks = y.iter().enumerate().map(|(metric, it)| Mark {
            metric,
            series: self.series(by, rows[0], it),
            ..blank.clone()
        });
        if *grain == Grain::Trial {
            return Ok(blanks.map(|it| self.of_trials(it, &self.table.trials(rows))).collect());
        }
        let (counted, mut parts) = (self.table.counted(rows), Vec::new());
        for row in &counted {
            let own = self.rows_of(*row)?.into_iter();
            parts.extend(own.filter(|(_, it)| it.at == 0.0 || !it.is_partial));
        }
        let unit = grain.key().unit;
        parts.retain(|(_, it)| {
            let level =
                Level { text: it.key.clone(), label: String::new(), number: Some(it.at), rank: 0 };
            Filter::all_pass(&self.query.key_filters, Some(&level), &unit)
        });
        let of_node = |node: &str| {
            let own = parts.iter().filter(|it| it.0 == node).map(|it| it.1.clone());
            (self.names.text(node), grouped(own, |it| it.key.clone()))
        };
        let (nodes, mut marks) =
            (Vec::from_iter(self.nodes().into_iter().map(of_node)), Vec::new());
        for blank in blanks {
            // Beyond its last operation, a tail would only repeat the maximum.
            let kind = &y[blank.metric].header.name;
            let last = |it| match self.query.window.is_empty() {
                true => last_percentile(operations(it, kind)),
                false => last_percentile(self.latencies(it, kind).len()),
            };
            let last = self.table.trials(&counted).into_iter().map(last).fold(0.0, f64::max);
            for (node, parts) in &nodes {
                let blank = Mark { series: with_node(&blank.series, node), ..blank.clone() };
                let reached = parts.iter().filter(|it| *grain != Grain::Tail || it[0].at <= last);
                marks.extend(reached.map(|it| self.of_parts(blank.clone(), it)));
            }
        }
        Ok(marks)
    }

    fn of_trials(&self, mut mark: Mark, trials: &[&Trial]) -> Mark {
        let estimate = |it: &Column| {
            let estimate = it.metric.as_ref()?.estimate(trials)?;
            let reading = Reading::of(&estimate, self.whiskers, it.header.scale());
            is_drawn(&estimate).then_some((reading, estimate))
        };
        if let X::Metric(x) = &self.query.x {
            let Some((reading, estimate)) = estimate(x) else { return mark };
            mark.is_lower_bound = estimate.is_lower_bound;
            (mark.x, mark.exceeds_sample) = (Some(reading), exceeds_sample(x, trials));
        }
        let metric = &self.query.y[mark.metric];
        if let Some(((y, estimate), figure)) = estimate(metric).zip(metric.metric.as_ref()) {
            (mark.y, mark.trials, mark.shown) =
                (Some(y), estimate.trials, figure.in_table(&estimate));
            mark.is_lower_bound |= estimate.is_lower_bound;
            mark.exceeds_sample |= exceeds_sample(metric, trials);
            let counted = figure.counted(trials);
            let predicted = counted.iter().filter_map(|it| Some(metric.predicted(it)?.value));
            let predicted = number::median(&Vec::from_iter(predicted));
            mark.predicted = predicted.map(|it| it * metric.header.scale());
        }
        mark
    }

    /// `parts` are the same node, interval or percentile in each repeat.
    fn of_parts(&self, mark: Mark, parts: &[Row]) -> Mark {
        let scale = self.query.y[mark.metric].header.scale();
        let all = |of: &dyn Fn(&Row) -> Option<f64>| Vec::from_iter(parts.iter().filter_map(of));
        let estimate = Estimate::median(&all(&|it| it.values[mark.metric].number()));
        let middle = match self.query.grain {
            Grain::Seconds(width) => {
                f64::from(width).min(self.table.records[mark.row].trial.measured_s) / 2.0
            }
            _ => 0.0,
        };
        let samples = parts.iter().filter_map(|it| it.samples.get(mark.metric).copied());
        let key = &parts[0].key;
        Mark {
            exceeds_sample: mostly_exceeds(&self.query.y[mark.metric], samples),
            point: if self.query.grain == Grain::Node { self.names.text(key) } else { key.clone() },
            rank: vec![Some(parts[0].at as usize)],
            x: number::median(&all(&|it| Some(it.at + middle))).map(Reading::exact),
            y: estimate.as_ref().map(|it| Reading::of(it, self.whiskers, scale)),
            trials: estimate.map_or(0, |it| it.trials),
            predicted: number::median(&all(&|it| it.predicted)).map(|it| it * scale),
            ..mark
        }
    }

    /// Refuses a chart in which a metric or a run would be silently absent.
    fn check_values(&self, chart: &Chart) -> Result<(), PlotError> {
        let source = |row: usize| self.table.records[row].source;
        for run in distinct(self.query.rows.iter().map(|row| source(*row))) {
            let marks = || chart.marks.iter().filter(|it| source(it.row) == run);
            let is_absent =
                |metric: &usize| !marks().any(|it| it.metric == *metric && it.y.is_some());
            let Some(absent) = (0..chart.y.len()).find(is_absent) else { continue };
            if let Some(filter) = self.query.key_filters.last().filter(|_| marks().count() == 0) {
                let message = format!("`{}` leaves nothing to draw", filter.text);
                return Err(PlotError::unsuited("where", message));
            }
            if self.query.by_node && marks().count() == 0 {
                let message = "the run has no nodes by second, which quorate records since 0.4.0";
                return Err(PlotError::unsuited("by", message));
            }
            if let Some(filter) = self.query.window.last() {
                let message = format!("`{}` leaves no recorded latency", filter.text);
                return Err(PlotError::unsuited("where", message));
            }
            self.query.check_measured(&self.table.sources[run].spec)?;
            let lacks_x = matches!(self.query.x, X::Metric(_)) && marks().all(|it| it.x.is_none());
            let (field, of) = if lacks_x { ("x", &chart.x) } else { ("y", &chart.y[absent]) };
            let (name, sources) = (&of.header.name, &self.table.sources[run..=run]);
            let mut others = Columns { settings: &self.table.settings, sources, records: &[] }
                .metrics(self.query.grain);
            others.retain(|it| it != name && marks().count() > 0);
            let others = if others.is_empty() {
                String::new()
            } else {
                format!("; other columns: {}", others.join(", "))
            };
            let dir = sources[0].dir.display();
            let message = format!("no selected trial of {dir} has a value of `{name}`{others}");
            return Err(PlotError::unsuited(field, message));
        }
        Ok(())
    }

    /// Refuses names that would put two cells in one place.
    fn check_names(&self) -> Result<(), PlotError> {
        for columns in [&self.query.panels, &self.query.by, &self.query.along] {
            let rows = self.cells.iter().map(|rows| rows[0]);
            let alike = grouped(rows, |row| self.names.of(columns, *row));
            let names = alike.iter().filter(|rows| Setting::count(columns, rows) > 1);
            if let Some(name) = names.map(|rows| self.names.of(columns, rows[0])).next() {
                let message = format!("two values are called `{name}`; allowed: a name for each");
                return Err(PlotError::unsuited("rename", message));
            }
        }
        Ok(())
    }
}

fn with_node(series: &str, node: &str) -> String {
    Vec::from_iter([series, node].into_iter().filter(|it| !it.is_empty())).join(", ")
}

fn exceeds_sample(metric: &Column, trials: &[&Trial]) -> bool {
    let Some(figure) = &metric.metric else { return false };
    let counted = figure.counted(trials);
    mostly_exceeds(metric, counted.iter().filter_map(|it| Some(operations(it, figure.kind()?))))
}

/// `samples` has the number of operations in each repeat.
fn mostly_exceeds(metric: &Column, samples: impl Iterator<Item = u64>) -> bool {
    let samples = Vec::from_iter(samples.filter(|it| *it > 0).map(|it| it as f64));
    number::median(&samples).is_some_and(|it| metric.exceeds(it as u64))
}

/// A lower bound of 0 says nothing.
pub(super) fn is_drawn(estimate: &Estimate) -> bool {
    !estimate.is_lower_bound || estimate.value > 0.0
}

/// What had not ended in some trial, if that makes the metric too low.
pub(super) fn unfinished(metric: &Column, trials: &[&Trial]) -> Option<String> {
    let figure = metric.metric.as_ref()?;
    figure.counted(trials).iter().find_map(|it| figure.censoring(it))
}
