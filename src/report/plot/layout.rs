//! Arranges a chart as panels with axes and a legend.
//!
//! The *key* axis has x, and the *value* axis has y. They swap places in a CDF, and where
//! categories are rows.

use super::axis::{self, Axis, TICK_LINE, TICK_SIZE};
use super::chart::{Chart, Mark, Reading, Spacing};
use super::figure::Figure;
use super::panel::{Limit, Panel};
use super::series::Painter;
use super::{Description, Kind, PlotError, Scale};
use crate::collect::{distinct, grouped};
use crate::metric::Unit;
use crate::number;
use crate::words::sentence_case;
use quorate_formats::PIXELS_PER_CM;

const COLUMN_CM: f64 = 8.5;
const MOST_PANELS: usize = 24;
const MOST_ROWS: usize = 120;
/// On a linear axis, a target below this share of the highest value would lie on the other axis.
const NEAR_AXIS: f64 = 0.03;
/// On a linear axis, a marker below this share of the highest value would touch those at 0.
const NEAR_ZERO: f64 = 0.08;

struct Layout<'a> {
    chart: &'a Chart,
    description: &'a Description,
    painter: Painter<'a>,
    /// The pixels across that a panel has, with its labels.
    room: f64,
}

pub(super) fn figure(chart: &Chart, description: &Description) -> Result<Figure, PlotError> {
    let width = description.width_cm.unwrap_or(COLUMN_CM) * PIXELS_PER_CM;
    let facets = grouped(&chart.marks, |it| it.panel.clone());
    let metrics = grouped(0..chart.y.len(), |it| {
        (chart.y[*it].header.unit.clone(), (!chart.overlays_metrics).then_some(*it))
    });
    let count = facets.len() * metrics.len();
    let columns = description.columns.unwrap_or_else(|| columns(chart, width, facets.len(), count));
    let columns = columns.min(count).max(1);
    let room = width / columns as f64;
    let mut painter = Painter::new(chart, room);
    painter.has_rows = has_rows(chart, &painter.categories, room);
    let rows = if painter.has_rows { painter.categories.len() * painter.slots() } else { 0 };
    for (field, what, found, most) in
        [("panels", "panels", count, MOST_PANELS), ("x", "rows", rows, MOST_ROWS)]
    {
        if found > most {
            let message = format!("found {found} {what}; allowed: up to {most}, so add a filter");
            return Err(PlotError::unsuited(field, message));
        }
    }
    let (layout, mut panels) = (Layout { chart, description, painter, room }, Vec::new());
    let key = layout.key_axis()?;
    for metrics in &metrics {
        let value = layout.value_axis(metrics)?;
        panels.extend(facets.iter().map(|marks| layout.panel(marks, metrics, &key, &value)));
    }
    // Panels of one metric keep one width, so that they can be compared.
    let fills_last_row = facets.len() == 1 && count % columns != 0;
    share_labels(&mut panels, columns, layout.painter.has_rows || fills_last_row);
    let panel_height = match count.div_ceil(columns) {
        _ if layout.painter.has_rows => key.height().max((TICK_LINE + 3.0) * rows as f64).max(32.0),
        1 => (room * 0.6).clamp(130.0, 200.0),
        _ if chart.kind == Kind::Tradeoff => 160.0,
        2 if chart.kind == Kind::Line && columns == 1 => 160.0,
        _ => 115.0,
    };
    let mut notes = chart.notes.clone();
    let is_log = |it: &Axis| matches!(it.scale, axis::Scale::Log | axis::Scale::LogWithZero(_));
    if panels.iter().any(|it| is_log(&it.x) || is_log(&it.y)) {
        notes.push("Axes with minor ticks are logarithmic.".into());
    }
    let title = chart.titled(description.title.as_ref().unwrap_or(&chart.title));
    let legend = layout.painter.legend();
    let figure =
        Figure { title, width, panels, columns, fills_last_row, panel_height, legend, notes };
    figure.fitted(description.height_cm, if rows > 0 { panel_height * 0.85 } else { 30.0 })
}

fn columns(chart: &Chart, width: f64, facets: usize, panels: usize) -> usize {
    let is_wide =
        matches!(chart.kind, Kind::Timeline | Kind::Tradeoff | Kind::Ledger) && facets <= 3;
    let most = ((width / if is_wide { 400.0 } else { 205.0 }) as usize).max(1);
    match facets {
        1 if chart.kind == Kind::Timeline => 1,
        // A row for each metric.
        2.. if facets < panels && facets as f64 * 140.0 <= width => facets,
        _ => panels.div_ceil(panels.div_ceil(most).max(1)),
    }
}

/// Categories stand side by side if their names fit there.
fn has_rows(chart: &Chart, categories: &[&str], room: f64) -> bool {
    let each = (room - 75.0) / categories.len() as f64 - 6.0;
    let are_long =
        categories.iter().any(|it| quorate_formats::text_width(it, TICK_SIZE, false) > each);
    chart.spacing == Spacing::Categories
        && (are_long || matches!(chart.kind, Kind::Points | Kind::Ledger))
}

/// Leaves out the labels that the panel to the left, below or above has.
fn share_labels(panels: &mut [Panel], columns: usize, keeps_x: bool) {
    for index in (0..panels.len()).rev() {
        let own = &panels[index];
        let show_y = index % columns == 0 || panels[index - 1].y != own.y;
        let show_x = keeps_x || panels.get(index + columns).is_none_or(|it| it.x != own.x);
        let repeats = index >= columns && panels[index - columns].heading == own.heading;
        let own = &mut panels[index];
        (own.show_x, own.show_y) = (show_x, show_y);
        if repeats {
            own.heading.clear();
            own.names_events = false;
        }
    }
}

/// What a description says of one axis.
struct Wishes<'a> {
    field: &'static str,
    scale: Option<Scale>,
    label: Option<&'a str>,
}

impl Wishes<'_> {
    fn axis(&self, values: &[f64], usual: impl FnOnce() -> Axis) -> Result<Axis, PlotError> {
        match self.scale {
            None => Ok(usual()),
            Some(Scale::Linear) => Ok(Axis::from_zero("", values)),
            Some(Scale::Log) if values.iter().any(|it| *it < 0.0) => {
                Err(PlotError::unsuited(self.field, "some values are negative; allowed: `linear`"))
            }
            Some(Scale::Log) => Ok(Axis::log_with_zero("", values)),
        }
    }
}

impl Layout<'_> {
    /// For the key axis or the value axis. The x of a CDF is its latency.
    fn wishes(&self, is_key: bool) -> Wishes<'_> {
        let it = self.description;
        match is_key == (self.chart.kind == Kind::Cdf) {
            false => Wishes { field: "x_scale", scale: it.x_scale, label: it.x_label.as_deref() },
            true => Wishes { field: "y_scale", scale: it.y_scale, label: it.y_label.as_deref() },
        }
    }

    fn key_axis(&self) -> Result<Axis, PlotError> {
        let (chart, wishes) = (self.chart, self.wishes(true));
        let name = wishes.label.unwrap_or(&chart.x.header.heading).to_string();
        let labels = Vec::from_iter(self.painter.categories.iter().map(|it| it.to_string()));
        if !labels.is_empty() && wishes.scale == Some(Scale::Log) {
            let message = "x has categories; allowed: `log` for a line or points over numbers";
            return Err(PlotError::unsuited(wishes.field, message));
        } else if self.painter.has_rows {
            let name = wishes.label.map(String::from).or(chart.marks[0].x.map(|_| name));
            return Ok(Axis {
                name: name.unwrap_or_default(),
                ..Axis::rows(labels, self.room * 0.6)
            });
        } else if !labels.is_empty() {
            return Ok(Axis { name, ..Axis::categories(labels) });
        }
        let values = chart.marks.iter().filter_map(|it| it.x).flat_map(Reading::extent);
        let values = Vec::from_iter(values.chain(chart.x.targets.iter().map(|it| it.0)));
        let usual = || match chart.kind {
            Kind::Cdf => Axis::linear("", 1.0, 5),
            Kind::Tail => Axis::percentiles(""),
            Kind::Timeline => {
                let (first, last) = number::spread(&values).unwrap_or_default();
                let half = (f64::from(self.description.bin_s.unwrap_or(1)) / 2.0).min(first);
                Axis::between(first - half, last + half)
            }
            Kind::Tradeoff => Axis::around("", &values),
            _ if chart.spacing == Spacing::Settings => Axis::of_settings(&values),
            _ => Axis::with_zero("", &values),
        };
        Ok(Axis { name, ..wishes.axis(&values, usual)? })
    }

    /// All that the axis of these metrics must hold. Metrics with the same target share it.
    fn values(&self, metrics: &[usize]) -> Vec<f64> {
        let y = &self.chart.y;
        let is_alike = |a: usize, b: usize| {
            let has_same_target = !y[a].targets.is_empty() && y[a].targets == y[b].targets;
            a == b || has_same_target && y[a].header.unit == y[b].header.unit
        };
        let marks = self.chart.marks.iter();
        let marks = marks.filter(|it| metrics.iter().any(|own| is_alike(*own, it.metric)));
        let mut values =
            Vec::from_iter(marks.clone().filter_map(|it| it.y).flat_map(Reading::extent));
        values.extend(marks.filter_map(|it| it.predicted));
        values.extend(metrics.iter().flat_map(|it| &y[*it].targets).map(|it| it.0));
        values
    }

    /// On a linear axis, one slow trial would squeeze all the others. If that holds for one
    /// latency, all are logarithmic, because a reader compares them.
    fn has_wide_latencies(&self, metrics: &[usize]) -> bool {
        let is_wide = |metrics: &[usize]| {
            number::spread(&self.values(metrics)).is_some_and(|it| it.0 > 0.0 && it.1 > 10.0 * it.0)
        };
        let mut all = self.chart.y.iter().enumerate();
        is_wide(metrics) || all.any(|it| it.1.header.unit == Unit::Milliseconds && is_wide(&[it.0]))
    }

    /// The values of the axis. Logarithmic latencies all have one range.
    fn shared_values(&self, metrics: &[usize]) -> Vec<f64> {
        let (y, mut values) = (&self.chart.y, self.values(metrics));
        let is_latency = |it: &usize| y[*it].header.unit == Unit::Milliseconds;
        let is_log = match self.wishes(false).scale {
            Some(scale) => scale == Scale::Log,
            None => self.chart.kind != Kind::Bars && self.has_wide_latencies(metrics),
        };
        if is_log && is_latency(&metrics[0]) && values.iter().all(|it| *it > 0.0) {
            let all = self.values(&Vec::from_iter((0..y.len()).filter(is_latency)));
            values.extend(all.into_iter().filter(|it| *it > 0.0));
        }
        values
    }

    /// Whether a small share would pass for one of the zeros. Rows have their numbers instead.
    fn hides_share(&self, metrics: &[usize], high: f64) -> bool {
        let own = self.chart.marks.iter().filter(|it| metrics.contains(&it.metric));
        let shares = Vec::from_iter(own.filter_map(|it| Some(it.y?.value)));
        self.chart.kind == Kind::Line
            && shares.contains(&0.0)
            && shares.iter().all(|it| *it >= 0.0)
            && shares.iter().any(|it| 0.0 < *it && *it < NEAR_ZERO * high)
    }

    fn value_axis(&self, metrics: &[usize]) -> Result<Axis, PlotError> {
        let (chart, wishes, values) = (self.chart, self.wishes(false), self.shared_values(metrics));
        let header = &chart.y[metrics[0]].header;
        let (low, high) = number::spread(&values).unwrap_or_default();
        let mut targets = metrics.iter().flat_map(|it| &chart.y[*it].targets);
        let hides_target = low >= 0.0 && targets.any(|it| it.0 < NEAR_AXIS * high);
        let usual = || match (chart.kind, &header.unit) {
            (Kind::Ledger, _) => Axis::linear("", 100.0, 5),
            (Kind::Tradeoff, _) => Axis::around("", &values),
            (Kind::Bars, _) => Axis::from_zero("", &values),
            _ if hides_target => Axis::log_with_zero("", &values),
            (_, Unit::Share)
                if chart.spacing == Spacing::Settings && self.hides_share(metrics, high) =>
            {
                Axis::log_with_zero("", &values)
            }
            (_, Unit::OperationsPerSecond | Unit::Share) => Axis::from_zero("", &values),
            (_, Unit::Milliseconds) if low > 0.0 && self.has_wide_latencies(metrics) => {
                Axis::log("", &values)
            }
            (_, Unit::Count(_)) => Axis::with_zero("", &values).whole_for(&values),
            _ => Axis::with_zero("", &values),
        };
        let name = match (metrics.len(), &header.unit) {
            (1, _) => header.heading.as_str(),
            (_, Unit::Milliseconds) => "latency (ms)",
            (_, Unit::OperationsPerSecond) => "operations/s",
            (_, unit) => &unit.shown(),
        };
        let axis =
            Axis { name: wishes.label.unwrap_or(name).into(), ..wishes.axis(&values, usual)? };
        let has_bars = matches!(chart.kind, Kind::Bars | Kind::Ledger);
        Ok(if has_bars { axis } else { axis.clear_of_zero(&values) })
    }

    fn panel(&self, marks: &[&Mark], metrics: &[usize], key: &Axis, value: &Axis) -> Panel {
        let (chart, name) = (self.chart, &marks[0].panel);
        let mut panel = Panel::new(name.clone(), key.clone(), value.clone());
        let targets = distinct(metrics.iter().flat_map(|it| &chart.y[*it].targets));
        panel.limits = targets.into_iter().map(|&(y, x)| Limit { y, x }).collect();
        panel.x_limits = chart.x.targets.iter().map(|it| it.0).collect();
        (panel.spans, panel.moments) = chart.events.get(name).cloned().unwrap_or_default();
        panel.spans.retain(|it| it.to >= key.from && it.from <= key.to);
        panel.moments.retain(|it| (key.from..=key.to).contains(&it.x));
        let own = marks.iter().copied().filter(|it| metrics.contains(&it.metric));
        self.painter.paint(&mut panel, own.collect(), metrics);
        if self.painter.has_rows || chart.kind == Kind::Cdf {
            panel.transpose();
        }
        if self.painter.has_rows && name.is_empty() && chart.y.len() > metrics.len() {
            panel.heading = sentence_case(&std::mem::take(&mut panel.x.name));
        }
        panel
    }
}
