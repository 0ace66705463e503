//! A measure against the parameter that the experiment varies, beside what a formula predicts.

use super::axis::Axis;
use super::figure::{Figure, Sample, lines_legend};
use super::ledger::THICKNESS;
use super::palette::Palette;
use super::panel::{Bar, DataPoint, Panel, Series, share_y};
use super::percentiles::capital;
use super::style::LineStyle;
use super::sweep::{Sweep, line_cells, line_names};
use crate::files::file_name;
use crate::group::{self, Group, Names, distinct};
use crate::measure::Measure;
use crate::measured;
use crate::number::significant;
use crate::reader::Run;

/// One figure per measure that is not always 0: a panel for each sweep, a line for each combination
/// of what else varies.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let mut figures = Vec::new();
    for kind in measured::kinds(&run.trials) {
        let mut all = run.trials.iter().flat_map(|it| &it.measures);
        if !all.any(|it| it.name == kind.name && (it.value != 0.0 || it.expected.is_some())) {
            continue;
        }
        let (mut groups, drawn) = (group::groups(&run.trials), figures.len());
        let note = measured::drop_cut_off(&mut groups, &kind.name);
        let with = groups.iter().filter(|group| measured::of(group, &kind.name).is_some());
        let sweeps = Sweep::all(with.clone());
        let is_apart = |group| !sweeps.is_empty() && !sweeps.iter().any(|it| it.has(group));
        let is_the_rest = note.is_some() && sweeps.is_empty() && with.clone().count() > 0;
        if is_the_rest
            || with.clone().any(is_apart)
            || sweeps.iter().any(|sweep| ["R", "W"].contains(&sweep.x.as_str()))
        {
            figures.push(bars(run, kind, &with.collect::<Vec<_>>()));
        } else if !sweeps.is_empty() {
            figures.push(figure(run, kind, &sweeps));
        }
        if let Some(figure) = figures.get_mut(drawn) {
            figure.notes.extend(note);
        }
    }
    figures
}

fn figure(run: &Run, kind: &Measure, sweeps: &[Sweep<'_, '_>]) -> Figure {
    let names = line_names(sweeps);
    let styles = Palette::of(&run.trials).lines(line_cells(sweeps).into_iter());
    let mut panels: Vec<Panel> =
        sweeps.iter().map(|sweep| panel(kind, sweep, &names, &styles)).collect();
    share_y(&mut panels, |values| Axis::with_zero(&axis_name(kind), values));
    let columns = panels.len().min(2);
    for (index, panel) in panels.iter_mut().enumerate() {
        panel.show_y = index % columns == 0;
    }
    let sources = sources(kind, sweeps);
    let mut legend = lines_legend(&names, &styles);
    if !sources.is_empty() {
        legend.push(("predicted".into(), Sample::Expected));
    }
    let by = distinct(sweeps.iter().map(|sweep| sweep.x.as_str())).join(" and ");
    let title = format!("{} by {by}", capital(&words(kind)));
    let name = format!("measure-{}", file_name(&kind.name));
    let mut notes = vec![format!(
        "Markers are {} of the trials; whiskers span the lowest and the highest trial, or the \
         quartiles of a single trial.",
        if kind.is_averaged() { "means" } else { "medians" }
    )];
    notes.extend(sources.iter().map(|source| format!("Prediction: {source}.")));
    let figure = Figure::new(&run.info, name, &title, panels);
    Figure { columns, legend, notes, ..figure }
}

/// Quorums are choices, not points on an axis: a bar for each cell.
fn bars(run: &Run, kind: &Measure, groups: &[&Group<'_>]) -> Figure {
    let (names, mut labels, mut values) = (Names::of(&run.trials), Vec::new(), Vec::new());
    for group in groups {
        let Some(found) = measured::of(group, &kind.name) else { continue };
        let expected = found.expected.map(|it| format!(", predicted {}", significant(it.value)));
        let (choice, load) = (names.line(group.cell), names.load(group.cell));
        labels.push(format!("{choice}, {load}: {}{}", found.text(), expected.unwrap_or_default()));
        values.push(found.value);
    }
    let half = THICKNESS / 2.0;
    let styles = Palette::of(&run.trials).lines(groups.iter().map(|group| group.cell));
    let bar = |(row, value): (f64, &f64)| Bar {
        x: (0.0, *value),
        y: (row - half, row + half),
        colour: styles[row as usize].colour,
    };
    let x = Axis::linear(&axis_name(kind), values.iter().copied().fold(0.0, f64::max), 5);
    let (y, bars) =
        (Axis::rows(labels, 250.0), (0..).map(f64::from).zip(&values).map(bar).collect());
    let panel = Panel { y, bars, ..Panel::new(String::new(), x, Vec::new()) };
    let name = format!("measure-{}", file_name(&kind.name));
    let figure = Figure::new(&run.info, name, &capital(&words(kind)), vec![panel]);
    let is_mean = kind.is_averaged();
    let middle = if is_mean { "mean of the trials" } else { "median of the trials" };
    let notes = vec![format!("Bars show the {middle}, with the range in parentheses.")];
    Figure { panel_height: figure.panels[0].y.height(), notes, ..figure }
}

/// `lost_writes` without its unit would be `lost`.
fn words(kind: &Measure) -> String {
    let is_counted = kind.name.ends_with(&format!("_{}", kind.unit)) && kind.unit.len() > 2;
    if is_counted { kind.name.replace('_', " ") } else { kind.words() }
}

/// `detection time (s)`.
fn axis_name(kind: &Measure) -> String {
    match words(kind) {
        words if kind.unit.is_empty() || words.ends_with(&format!(" {}", kind.unit)) => words,
        words => format!("{words} ({})", kind.unit),
    }
}

fn panel(kind: &Measure, sweep: &Sweep<'_, '_>, names: &[String], styles: &[LineStyle]) -> Panel {
    let xs: Vec<f64> = sweep.cells.iter().filter_map(|(_, at)| sweep.x_of(at)).collect();
    let mut series = Vec::new();
    for line in sweep.lines() {
        let found = sweep.points(&line, |x, group| {
            Some((x, measured::of(group, &kind.name)?, group.has_too_few_calm()))
        });
        let style = styles[sweep.number(&line, names)];
        let expected = |(x, it, _): &(f64, measured::Measured<'_>, bool)| {
            Some(DataPoint { marker: true, hollow: true, ..DataPoint::at(*x, it.expected?.value) })
        };
        let expected: Vec<DataPoint> = found.iter().filter_map(expected).collect();
        if !expected.is_empty() {
            series.push(Series { expected: true, ..Series::new(style, expected, 1.4) });
        }
        let points = found.iter().map(|(x, it, disturbed)| DataPoint {
            disturbed: *disturbed,
            spread: it.spread,
            marker: true,
            ..DataPoint::at(*x, it.value)
        });
        series.push(Series::new(style, points.collect(), 1.8));
    }
    Panel::new(String::new(), Axis::fitting(&sweep.x, &xs), series)
}

/// Where expected values come from, each source once.
fn sources(kind: &Measure, sweeps: &[Sweep<'_, '_>]) -> Vec<String> {
    let groups = sweeps.iter().flat_map(|sweep| &sweep.cells).map(|(group, _)| *group);
    let expected = groups.filter_map(|group| measured::of(group, &kind.name)?.expected);
    distinct(expected.map(|expected| expected.source.clone()))
}
