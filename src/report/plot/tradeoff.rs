//! A trade-off: a Pareto curve for each strategy, in a panel for each scenario.

use super::axis::Axis;
use super::figure::{Entry, Figure, Sample};
use super::metrics::{limits, middles};
use super::palette::Palette;
use super::panel::{DataPoint, Limit, Panel, Series};
use super::sentence_case;
use crate::answer;
use crate::group::distinct;
use crate::measure::{DETECTION_TIME_S, MISTAKES_PER_PEER_HOUR};
use crate::reader::Run;
use crate::tradeoff::{Point, Scenario, Tradeoff};

/// In a panel with more points, their labels would hide the curves.
const MOST_LABELS: usize = 12;

/// The trade-off between failure detectors, for a run that measures it but asks something else.
pub(super) fn of_detectors(run: &Run) -> Option<Figure> {
    let metrics = [MISTAKES_PER_PEER_HOUR, DETECTION_TIME_S].map(answer::Figure::Measure);
    let tradeoff = Tradeoff::of(&run.trials, metrics, |_| None);
    let errs = tradeoff.points().any(|point| point.at[0].value > 0.0);
    (errs && tradeoff.points().count() > 1)
        .then(|| figure(run, &tradeoff, "detection-time-by-mistakes"))
}

pub(super) fn figure(run: &Run, tradeoff: &Tradeoff, name: &str) -> Figure {
    let palette = Palette::of(&run.trials);
    let [x_limits, y_limits] = tradeoff.metrics.each_ref().map(|metric| limits(run, metric));
    let [x, y] = [(0, &x_limits), (1, &y_limits)].map(|(axis, limits)| {
        let metric = &tradeoff.metrics[axis];
        let ends = tradeoff.points().map(|point| &point.at[axis]).flat_map(|it| {
            let (low, high) = it.spread.unwrap_or((it.value, it.value));
            [low, it.value, high].map(|value| metric.in_unit(value))
        });
        Axis::around(&metric.heading(), &ends.chain(limits.clone()).collect::<Vec<_>>())
    });
    let count = tradeoff.scenarios.len();
    let columns = if count > 3 { 2 } else { 1 };
    let panel = |(index, scenario): (usize, &Scenario)| {
        let mut panel = Panel {
            y: y.clone(),
            x_limits: x_limits.clone(),
            limits: y_limits.iter().map(|&y| Limit { y, x: None, label: String::new() }).collect(),
            show_x: index + columns >= count,
            show_y: index % columns == 0,
            ..Panel::new(sentence_case(&scenario.name), x.clone(), Vec::new())
        };
        add_curves(&mut panel, tradeoff, scenario, &palette);
        panel
    };
    let panels: Vec<Panel> = tradeoff.scenarios.iter().enumerate().map(panel).collect();
    let strategies = tradeoff.strategies().into_iter().filter(|name| !name.is_empty());
    let mut legend: Vec<Entry> =
        strategies.map(|name| (name.into(), Sample::Line(palette.strategy(name)))).collect();
    let mut notes = caption(tradeoff, panels.iter().any(|panel| !panel.labels.is_empty()));
    if tradeoff.curves().any(|curve| !curve.real.is_empty()) {
        legend.push(("real processes (filled: simulated)".into(), Sample::Hollow));
        notes.push(
            "Curves and comparisons are simulated; hollow markers are real processes.".into(),
        );
    }
    if !x_limits.is_empty() || !y_limits.is_empty() {
        legend.push(("target".into(), Sample::Limit));
    }
    notes.extend(tradeoff.omitted.iter().map(|cell| format!("Not shown: {cell}.")));
    let [x, y] = tradeoff.metrics.each_ref().map(|metric| metric.title());
    let title = sentence_case(&format!("{y} against {x}"));
    let panel_height = if count > 1 { 160.0 } else { 230.0 };
    Figure {
        columns,
        panel_height,
        legend,
        notes,
        ..Figure::new(&run.info, name.into(), &title, panels)
    }
}

fn add_curves(panel: &mut Panel, tradeoff: &Tradeoff, scenario: &Scenario, palette: &Palette<'_>) {
    let mark = |point: &Point| {
        let [(x, x_spread), (y, spread)] = [0, 1].map(|axis| {
            let (at, scaled) = (&point.at[axis], |value| tradeoff.metrics[axis].in_unit(value));
            (scaled(at.value), at.spread.map(|(low, high)| (scaled(low), scaled(high))))
        });
        let disturbed = point.is_disturbed;
        DataPoint { x, y, spread, x_spread, marker: true, hollow: false, disturbed }
    };
    for curve in &scenario.curves {
        let style = palette.strategy(&curve.strategy);
        let line = curve.front().into_iter().map(|it| DataPoint { marker: false, ..mark(it) });
        panel.series.push(Series::new(style, line.collect(), 1.6));
        panel.series.push(Series::new(style, curve.points.iter().map(mark).collect(), 0.0));
        let label = |point: &Point| ((mark(point).x, mark(point).y), point.variant.values());
        panel.labels.extend(curve.points.iter().map(label).filter(|it| !it.1.is_empty()));
    }
    // Drawn last, so that no simulated marker hides them.
    for curve in &scenario.curves {
        let real = curve.real.iter().map(|point| DataPoint { hollow: true, ..mark(point) });
        panel.series.push(Series::new(palette.strategy(&curve.strategy), real.collect(), 0.0));
    }
    if panel.labels.len() > MOST_LABELS {
        panel.labels.clear();
    }
}

fn caption(tradeoff: &Tradeoff, has_labels: bool) -> Vec<String> {
    let [right, upper] = tradeoff.metrics.each_ref().map(answer::Figure::higher_is_better);
    let how = format!(
        "Each marker is one setting; the {} {} is better. A line joins a strategy's \
         Pareto-optimal settings.",
        if upper { "upper" } else { "lower" },
        if right { "right" } else { "left" },
    );
    let settings = tradeoff.points().flat_map(|point| &point.variant.settings);
    let settings = distinct(settings.map(|(name, _)| name.as_str())).join(" or ");
    let labels = has_labels.then(|| format!("Labels give {settings}."));
    [how, middles(&tradeoff.metrics)].into_iter().chain(labels).collect()
}
