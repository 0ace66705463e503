//! One pair of axes with lines in it.

use super::axis::{Axis, TICK_LINE, TICK_SIZE};
use super::drawing::{Anchor, Colour, Drawing, Point, Text};
use super::style::{self, LineStyle};
use super::wrap;

/// A point of a line, in the units of the axes.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct DataPoint {
    pub x: f64,
    pub y: f64,
    /// Smallest and largest over the repeats.
    pub spread: Option<(f64, f64)>,
    pub marker: bool,
    pub hollow: bool,
    /// Too few of its trials were calm.
    pub disturbed: bool,
    /// Written beside it, where no axis shows what tells the points of a line apart.
    pub setting: Option<f64>,
}

impl DataPoint {
    /// Without a marker and a spread.
    pub fn at(x: f64, y: f64) -> Self {
        Self { x, y, ..Self::default() }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Series {
    pub style: LineStyle,
    pub points: Vec<DataPoint>,
    pub width: f64,
    /// What a formula predicts: drawn as a fine dotted line with rings instead of markers.
    pub expected: bool,
}

impl Series {
    pub fn new(style: LineStyle, points: Vec<DataPoint>, width: f64) -> Self {
        Self { style, points, width, expected: false }
    }
}

/// A limit that should not be crossed: across the panel, or only near one place on the x axis.
#[derive(Clone, Debug)]
pub(super) struct Limit {
    pub y: f64,
    pub x: Option<f64>,
    pub label: String,
}

/// A span of the x axis in which something was broken.
#[derive(Clone, Debug)]
pub(super) struct Span {
    pub from: f64,
    pub to: f64,
    pub label: String,
}

/// Something that happened at one place of the x axis.
#[derive(Clone, Debug)]
pub(super) struct Moment {
    pub x: f64,
    pub label: &'static str,
}

/// A filled part of the panel, in the units of the axes.
#[derive(Clone, Debug)]
pub(super) struct Bar {
    pub x: (f64, f64),
    pub y: (f64, f64),
    pub colour: Colour,
}

#[derive(Clone, Debug)]
pub(super) struct Panel {
    pub heading: String,
    pub x: Axis,
    pub y: Axis,
    pub series: Vec<Series>,
    pub bars: Vec<Bar>,
    pub limits: Vec<Limit>,
    pub spans: Vec<Span>,
    pub moments: Vec<Moment>,
    /// Stands in the middle when there is no line to draw.
    pub empty: String,
    /// Axis names and labels are left out where the neighbour's serve.
    pub show_x: bool,
    pub show_y: bool,
}

/// Where a panel's axes are on the page.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
}

const NAME_SIZE: f64 = 13.0;
const HEADING_LINE: f64 = 17.0;
/// What a label at the end of an axis keeps from the page's edge.
const EDGE: f64 = 4.0;

impl Panel {
    /// With both axes labelled; the y axis is still to be fitted, see [`share_y`].
    pub fn new(heading: String, x: Axis, series: Vec<Series>) -> Self {
        let (bars, limits, spans, empty) = (Vec::new(), Vec::new(), Vec::new(), String::new());
        let y = Axis::log("", &[]);
        let (moments, show_x, show_y) = (Vec::new(), true, true);
        Self { heading, x, y, series, bars, limits, spans, moments, empty, show_x, show_y }
    }

    /// Everything that the y axis has to hold.
    fn y_values(&self) -> impl Iterator<Item = f64> {
        let points = self.series.iter().flat_map(|series| &series.points);
        let values = points.flat_map(|point| {
            let (low, high) = point.spread.unwrap_or((point.y, point.y));
            [point.y, low, high]
        });
        values.chain(self.limits.iter().map(|limit| limit.y))
    }

    /// Pixels left of the frame that labels and name of the y axis take.
    pub fn left_margin(&self) -> f64 {
        let width = |line: &str| Text::new(line, (0.0, 0.0), TICK_SIZE, style::INK).width();
        let widest = self.y.ticks.iter().flat_map(|it| it.1.lines()).map(width).fold(0.0, f64::max);
        if self.show_y { widest + 34.0 } else { 10.0 }
    }

    /// Pixels above a frame of this width that the heading takes.
    pub fn above(&self, width: f64) -> f64 {
        let lines = self.heading_lines(width).len().max(1);
        24.0 + HEADING_LINE * (lines - 1) as f64
    }

    fn heading_lines(&self, width: f64) -> Vec<String> {
        wrap::lines(&self.heading, width, NAME_SIZE, true)
    }

    pub fn draw(&self, page: &mut Drawing, frame: Frame) {
        let at = |x: f64, y: f64| self.place(frame, x, y);
        for span in &self.spans {
            self.draw_span(page, frame, span);
        }
        self.draw_grid(page, frame);
        self.draw_labels(page, frame);
        for Bar { x, y, colour } in &self.bars {
            page.rectangle(at(x.0, y.0), at(x.1, y.1), *colour, 1.0);
        }
        for series in &self.series {
            draw_line(page, series, &at);
        }
        // Markers come last: a label may be hidden by data, but not data by a label.
        self.label_spans(page, frame);
        self.draw_moments(page, frame);
        self.label_points(page, frame);
        self.limits.iter().for_each(|limit| self.draw_limit(page, frame, limit));
        for series in &self.series {
            let points = series.points.iter().filter(|point| point.marker);
            for point in points {
                let at = at(point.x, point.y);
                if point.disturbed {
                    style::cross(page, series.style.colour, at);
                }
                match series.expected {
                    true => style::ring(page, series.style, at),
                    false => style::marker(page, series.style, at, point.hollow),
                }
            }
        }
        if self.bars.is_empty() && self.series.iter().all(|series| series.points.is_empty()) {
            let middle = ((frame.left + frame.right) / 2.0, (frame.top + frame.bottom) / 2.0);
            let text = Text::new(self.empty.clone(), middle, 13.0, style::QUIET);
            labelled(page, text.anchored(Anchor::Middle));
        }
    }

    /// A label that would meet another one, or a marker, is left out.
    fn label_points(&self, page: &mut Drawing, frame: Frame) {
        let mut taken: Vec<(Point, f64)> = Vec::new();
        let all =
            self.series.iter().flat_map(|of| of.points.iter().map(|it| (it, of.style.colour)));
        for (point, colour) in all.clone() {
            let Some(setting) = point.setting else { continue };
            let (x, y) = self.place(frame, point.x, point.y);
            let text = Text::new(setting.to_string(), (x, y), 11.0, colour);
            let width = text.width();
            let at = ((x + 6.0).min(frame.right - width), (y - 11.0).max(frame.top + 7.0));
            let is_clear = |((x, y), wide): &(Point, f64)| {
                (at.1 - y).abs() > 13.0 || at.0 > x + wide + 4.0 || *x > at.0 + width + 4.0
            };
            let mut markers = all.clone().map(|(it, _)| self.place(frame, it.x, it.y));
            let covers =
                |(x, y): Point| (at.1 - y).abs() < 9.0 && x > at.0 - 4.0 && x < at.0 + width + 4.0;
            if taken.iter().all(is_clear) && !markers.any(covers) {
                taken.push((at, width));
                labelled(page, Text { at, ..text });
            }
        }
    }

    fn place(&self, frame: Frame, x: f64, y: f64) -> Point {
        let across = self.x.position(x).clamp(0.0, 1.0);
        let up = self.y.position(y).clamp(0.0, 1.0);
        (
            frame.left + across * (frame.right - frame.left),
            frame.bottom - up * (frame.bottom - frame.top),
        )
    }

    fn draw_grid(&self, page: &mut Drawing, frame: Frame) {
        let level = |y: f64| self.place(frame, self.x.from, y).1;
        let across = |y: f64| vec![(frame.left, level(y)), (frame.right, level(y))];
        for value in &self.y.fine {
            page.line(across(*value), style::FINE_GRID, 1.0);
        }
        for (value, _) in &self.y.ticks {
            page.line(across(*value), style::GRID, 1.0);
        }
        for (value, _) in &self.x.ticks {
            let x = self.place(frame, *value, self.y.from).0;
            page.line(vec![(x, frame.top), (x, frame.bottom)], style::GRID, 1.0);
        }
        let corner = (frame.left, frame.bottom);
        let axes = vec![(frame.left, frame.top), corner, (frame.right, frame.bottom)];
        page.line(axes, style::INK, 1.2);
    }

    fn draw_labels(&self, page: &mut Drawing, frame: Frame) {
        let lines = self.heading_lines(frame.right - frame.left);
        for (above, line) in lines.into_iter().rev().enumerate() {
            let y = frame.top - 12.0 - HEADING_LINE * above as f64;
            page.text(Text::new(line, (frame.left, y), NAME_SIZE, style::INK).bold());
        }
        if self.show_y {
            self.label_y(page, frame);
        }
        if self.show_x {
            self.label_x(page, frame);
        }
    }

    fn label_y(&self, page: &mut Drawing, frame: Frame) {
        for (value, label) in &self.y.ticks {
            let y = self.place(frame, self.x.from, *value).1;
            let first = y - TICK_LINE * (label.lines().count() as f64 - 1.0) / 2.0;
            for (number, line) in label.lines().enumerate() {
                let at = (frame.left - 7.0, first + TICK_LINE * number as f64);
                page.text(Text::new(line, at, TICK_SIZE, style::INK).anchored(Anchor::End));
            }
        }
        let at = (frame.left - self.left_margin() + 10.0, (frame.top + frame.bottom) / 2.0);
        let name = Text::new(self.y.name.clone(), at, NAME_SIZE, style::INK);
        page.text(name.within(frame.bottom - frame.top + 34.0).upward());
    }

    fn label_x(&self, page: &mut Drawing, frame: Frame) {
        for (value, label) in &self.x.ticks {
            let x = self.place(frame, *value, self.y.from).0;
            let text = Text::new(label.clone(), (x, frame.bottom + 13.0), TICK_SIZE, style::INK);
            let half = text.width() / 2.0;
            let x = x.min(page.width - EDGE - half);
            page.text(Text { at: (x, text.at.1), ..text }.anchored(Anchor::Middle));
        }
        let at = ((frame.left + frame.right) / 2.0, frame.bottom + 33.0);
        let name = Text::new(self.x.name.clone(), at, NAME_SIZE, style::INK);
        page.text(name.within(frame.right - frame.left).anchored(Anchor::Middle));
    }

    fn draw_limit(&self, page: &mut Drawing, frame: Frame, limit: &Limit) {
        let (middle, y) = self.place(frame, limit.x.unwrap_or(self.x.from), limit.y);
        let (from, to) = match limit.x {
            Some(_) => (frame.left.max(middle - 24.0), frame.right.min(middle + 24.0)),
            None => (frame.left, frame.right),
        };
        page.dashed(vec![(from, y), (to, y)], style::INK, 1.6, style::LIMIT);
        let text = Text::new(limit.label.clone(), (0.0, y - 9.0), 11.0, style::INK);
        let width = text.width();
        let left = if limit.x.is_some() { middle - width / 2.0 } else { from };
        let left = left.min(page.width - EDGE - width).max(frame.left + 4.0);
        labelled(page, Text { at: (left, text.at.1), ..text });
    }

    fn draw_span(&self, page: &mut Drawing, frame: Frame, span: &Span) {
        let from = self.place(frame, span.from, self.y.from).0;
        let to = self.place(frame, span.to, self.y.from).0.max(from + 1.0);
        page.rectangle((from, frame.top), (to, frame.bottom), style::FAULT, 0.22);
    }

    /// Fine lines, with names beside their lower ends, as far as these do not run into each other.
    fn draw_moments(&self, page: &mut Drawing, frame: Frame) {
        let mut moments: Vec<&Moment> = self.moments.iter().collect();
        moments.sort_by(|a, b| a.x.total_cmp(&b.x));
        let (mut free_from, mut names) = ([frame.left; 2], Vec::new());
        for moment in moments {
            let x = self.place(frame, moment.x, self.y.from).0;
            page.rectangle((x, frame.top), (x + 1.0, frame.bottom), style::INK, 0.5);
            // Different names get different rows.
            let row = usize::from(moment.label != self.moments[0].label);
            let y = frame.bottom - [8.0, 22.0][row];
            let text = Text::new(moment.label.to_string(), (0.0, y), 11.0, style::INK);
            let left = (x + 4.0).min(frame.right - text.width() - 2.0);
            if left >= free_from[row] {
                free_from[row] = left + text.width() + 6.0;
                names.push(Text { at: (left, y), ..text });
            }
        }
        names.into_iter().for_each(|name| labelled(page, name));
    }

    /// Names the spans above their beginning, as far as the names do not run into each other.
    fn label_spans(&self, page: &mut Drawing, frame: Frame) {
        let mut free_from = frame.left;
        for span in self.spans.iter().filter(|span| !span.label.is_empty()) {
            let from = self.place(frame, span.from, self.y.from).0;
            let to = self.place(frame, span.to, self.y.from).0;
            let text = Text::new(span.label.clone(), (0.0, frame.top + 9.0), 11.0, style::INK);
            let width = text.width();
            let left = ((from + to - width) / 2.0).min(from + 3.0).max(frame.left + 3.0);
            let left = left.min(frame.right - width - 2.0);
            if left >= free_from {
                free_from = left + width + 6.0;
                labelled(page, Text { at: (left, text.at.1), ..text });
            }
        }
    }
}

/// A text on a patch of paper, so that lines behind it do not strike it out.
fn labelled(page: &mut Drawing, text: Text) {
    let width = text.width();
    let (x, y) = text.at;
    let left = match text.anchor {
        Anchor::Start => x,
        Anchor::Middle => x - width / 2.0,
        Anchor::End => x - width,
    };
    let half = text.size * 0.6;
    page.rectangle((left - 2.0, y - half), (left + width + 2.0, y + half), style::PAPER, 0.7);
    page.text(text);
}

fn draw_line(page: &mut Drawing, series: &Series, at: &impl Fn(f64, f64) -> Point) {
    let colour = series.style.colour;
    for point in &series.points {
        let Some((low, high)) = point.spread else { continue };
        if point.marker {
            page.line(vec![at(point.x, low), at(point.x, high)], colour, 1.2);
            for end in [low, high] {
                let (x, y) = at(point.x, end);
                page.line(vec![(x - 3.0, y), (x + 3.0, y)], colour, 1.2);
            }
        }
    }
    let points: Vec<Point> = series.points.iter().map(|point| at(point.x, point.y)).collect();
    if points.len() > 1 {
        let dash = if series.expected { style::DOTS } else { series.style.dash };
        page.dashed(points, colour, series.width, dash);
    }
}

/// Gives all panels the same y axis, one that holds the values of all of them.
pub(super) fn share_y(panels: &mut [Panel], fit: impl Fn(&[f64]) -> Axis) {
    let values: Vec<f64> = panels.iter().flat_map(Panel::y_values).collect();
    let axis = fit(&values);
    panels.iter_mut().for_each(|panel| panel.y = axis.clone());
}

/// The same for response times in milliseconds.
pub(super) fn share_latency_axis(panels: &mut [Panel]) {
    share_y(panels, |values| Axis::log("response time (ms, log scale)", values));
}
