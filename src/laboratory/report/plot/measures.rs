//! A measure against the parameter that the experiment varies, beside what a formula predicts.

use super::axis::Axis;
use super::figure::{Figure, Sample, lines_legend};
use super::panel::{DataPoint, Panel, Series, share_y};
use super::percentiles::capital;
use super::style;
use super::sweep::{Sweep, line_names};
use crate::report::files::file_name;
use crate::report::group::{self, distinct};
use crate::report::measure::Measure;
use crate::report::measured;
use crate::report::reader::Run;

/// One figure per measure: a panel for each sweep, a line for each combination of what else varies.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let groups = group::groups(&run.trials);
    let mut figures = Vec::new();
    for kind in measured::kinds(&run.trials) {
        let with = groups.iter().filter(|group| measured::of(group, &kind.name).is_some());
        let sweeps = Sweep::all(with);
        if !sweeps.is_empty() {
            figures.push(figure(run, kind, &sweeps));
        }
    }
    figures
}

fn figure(run: &Run, kind: &Measure, sweeps: &[Sweep<'_, '_>]) -> Figure {
    let names = line_names(sweeps);
    let mut panels: Vec<Panel> = sweeps.iter().map(|sweep| panel(kind, sweep, &names)).collect();
    share_y(&mut panels, |values| Axis::fitting(&axis_name(kind), values));
    let columns = panels.len().min(2);
    for (index, panel) in panels.iter_mut().enumerate() {
        panel.show_y = index % columns == 0;
    }
    let sources = sources(kind, sweeps);
    let mut legend = lines_legend(&names);
    if !sources.is_empty() {
        legend.push(("expected, see below".into(), Sample::Expected));
    }
    let by = distinct(sweeps.iter().map(|sweep| sweep.x.as_str())).join(" and by ");
    // `lost_writes` without its unit would be `lost`.
    let is_counted = kind.name.ends_with(&format!("_{}", kind.unit)) && kind.unit.len() > 2;
    let words = if is_counted { kind.name.replace('_', " ") } else { kind.words() };
    let title = format!("{} · by {by}", capital(&words));
    let name = format!("measure-{}", file_name(&kind.name));
    let notes = sources.iter().map(|source| format!("expected: {source}")).collect();
    let figure = Figure::new(&run.info, name, &title, panels);
    Figure { columns, panel_height: 340.0, legend, notes, ..figure }
}

/// `detection time (s)`.
pub(super) fn axis_name(kind: &Measure) -> String {
    if kind.unit.is_empty() { kind.words() } else { format!("{} ({})", kind.words(), kind.unit) }
}

fn panel(kind: &Measure, sweep: &Sweep<'_, '_>, names: &[String]) -> Panel {
    let xs: Vec<f64> = sweep.cells.iter().filter_map(|(_, at)| sweep.x_of(at)).collect();
    let mut series = Vec::new();
    for line in sweep.lines() {
        let found = sweep.points(&line, |x, group| {
            Some((x, measured::of(group, &kind.name)?, group.is_disturbed()))
        });
        let style = style::line(sweep.number(&line, names));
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
