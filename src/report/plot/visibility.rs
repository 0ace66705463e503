//! How soon after its acknowledgement a write is seen: measured, and as a model predicts it.

use super::axis::Axis;
use super::figure::{Figure, MEDIANS, Sample, lines_legend};
use super::palette::Palette;
use super::panel::{DataPoint, Panel, Series};
use super::style::LineStyle;
use crate::group::{self, Group, Names, distinct};
use crate::reader::Run;
use crate::trial::Visibility;
use crate::{measured, number};

/// A panel for each backend, where some trials measured it.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let mut groups = group::groups(&run.trials);
    groups.retain(|group| group.trials.iter().any(|trial| !trial.visibility.is_empty()));
    if groups.is_empty() {
        return Vec::new();
    }
    let names = Names::of(&run.trials);
    let name = |group: &Group<'_>| names.line_without_backend(group.cell);
    let lines = distinct(groups.iter().map(name));
    let firsts = lines.iter().filter_map(|line| groups.iter().find(|it| name(it) == *line));
    let styles = Palette::of(&run.trials).lines(firsts.map(|group| group.cell));
    let points = groups.iter().flat_map(|group| &group.trials).flat_map(|trial| &trial.visibility);
    let times: Vec<f64> = points.map(|point| point.after_ms).collect();
    let x = Axis::log("time since the write (ms)", &times);
    let y = Axis::linear("reads that see the write (%)", 100.0, 5);
    let backend = |group: &Group<'_>| measured::backend(group.cell).map(ToString::to_string);
    let backends = distinct(groups.iter().map(backend));
    let panel = |(index, wanted): (usize, &Option<String>)| {
        let shown = groups.iter().filter(|group| backend(group) == *wanted);
        let series = shown.flat_map(|group| {
            let line = lines.iter().position(|it| *it == name(group)).unwrap_or(0);
            both(group, styles[line])
        });
        let heading = wanted.clone().filter(|_| backends.len() > 1).unwrap_or_default();
        let panel = Panel::new(heading, x.clone(), series.collect());
        Panel { y: y.clone(), show_y: index == 0, ..panel }
    };
    let panels: Vec<Panel> = backends.iter().enumerate().map(panel).collect();
    let mut legend = lines_legend(&lines, &styles);
    legend.push(("PBS prediction".to_string(), Sample::Expected));
    let (columns, title) = (panels.len().min(2), "Write visibility");
    let figure = Figure::new(&run.info, "visibility".to_string(), title, panels);
    let model = "Time counts from the acknowledgement. The prediction applies the model of \
                 probabilistically bounded staleness (PBS) to the observed message delays.";
    vec![Figure { columns, legend, notes: vec![MEDIANS.into(), model.into()], ..figure }]
}

/// The curve that was measured, and the predicted one.
fn both(group: &Group<'_>, style: LineStyle) -> [Series; 2] {
    let curves = group.trials.iter().map(|trial| &trial.visibility[..]);
    let curves: Vec<&[Visibility]> = curves.filter(|curve| !curve.is_empty()).collect();
    // Each point stands for the same part of the reads in every repeat.
    let count = curves.iter().map(|curve| curve.len()).min().unwrap_or(0);
    let series = |share: fn(&Visibility) -> f64, expected: bool| {
        let point = |place: usize| {
            let of = |value: &dyn Fn(&Visibility) -> f64| -> Vec<f64> {
                curves.iter().map(|curve| value(&curve[place])).collect()
            };
            let shares = of(&|point| 100.0 * share(point));
            let spread = number::spread(&shares).filter(|_| shares.len() > 1 && !expected);
            let x = number::median(&of(&|point| point.after_ms))?;
            let y = number::median(&shares)?;
            let disturbed = group.has_too_few_calm() && !expected;
            Some(DataPoint { x_spread: None, x, y, spread, marker: true, hollow: false, disturbed })
        };
        let points = (0..count).filter_map(point).collect();
        let width = if expected { 1.4 } else { 1.8 };
        Series { expected, ..Series::new(style, points, width) }
    };
    [series(|point| point.fresh, false), series(|point| point.expected, true)]
}
