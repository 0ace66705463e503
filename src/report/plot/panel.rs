//! One pair of axes with lines in it.

use super::axis::{Axis, TICK_LINE, TICK_SIZE};
use super::hatch::Fill;
use super::style::{self, LineStyle};
use super::{labels, values, wrap};
use quorate_formats::{Anchor, Drawing, Point, Text};

/// A point of a line, in the units of the axes.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct DataPoint {
    pub x: f64,
    pub y: f64,
    /// The ends of its whisker.
    pub spread: Option<(f64, f64)>,
    pub x_spread: Option<(f64, f64)>,
    pub marker: bool,
    pub hollow: bool,
    pub boxed: bool,
    /// Too few of its trials were calm.
    pub disturbed: bool,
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
    /// 0 draws the markers without a line.
    pub width: f64,
    /// What a formula predicts: drawn as a fine dotted line with pale discs as markers.
    pub expected: bool,
    /// The spreads are drawn as a band instead of whiskers.
    pub banded: bool,
}

impl Series {
    pub fn new(style: LineStyle, points: Vec<DataPoint>, width: f64) -> Self {
        Self { style, points, width, expected: false, banded: false }
    }
}

/// A limit that should not be crossed: across the panel, or only near one place on the x axis.
#[derive(Clone, Debug)]
pub(super) struct Limit {
    pub y: f64,
    pub x: Option<f64>,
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
    pub fill: Fill,
}

#[derive(Clone, Debug)]
pub(super) struct Panel {
    pub heading: String,
    pub x: Axis,
    pub y: Axis,
    pub series: Vec<Series>,
    pub bars: Vec<Bar>,
    /// What stands in the place of a bar without height, with that part of the x axis.
    pub stubs: Vec<((f64, f64), &'static str)>,
    pub limits: Vec<Limit>,
    /// Targets on the x axis, drawn as vertical lines.
    pub x_limits: Vec<f64>,
    pub labels: Vec<labels::Label>,
    /// Each row has several marks, so the grid runs between the rows and not through them.
    pub groups_rows: bool,
    /// A column of numbers to the right of the frame, each at its y.
    pub values: Vec<(f64, String)>,
    pub spans: Vec<Span>,
    pub moments: Vec<Moment>,
    /// Whether the names of spans and moments stand above the frame.
    pub names_events: bool,
    /// Axis names and labels are left out where the neighbour's serve.
    pub show_x: bool,
    pub show_y: bool,
}

/// Where a panel's axes are on the page.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    /// Where the margin with the labels of the y axis begins.
    pub outer: f64,
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
}

const NAME_SIZE: f64 = 12.0;
const HEADING_LINE: f64 = 14.0;
pub(super) const LABEL_SIZE: f64 = 11.0;
/// What a label at the end of an axis keeps from the page's edge.
const EDGE: f64 = 4.0;

impl Panel {
    pub fn new(heading: String, x: Axis, y: Axis) -> Self {
        Self {
            heading,
            x,
            y,
            series: Vec::new(),
            bars: Vec::new(),
            stubs: Vec::new(),
            limits: Vec::new(),
            x_limits: Vec::new(),
            labels: Vec::new(),
            groups_rows: false,
            values: Vec::new(),
            spans: Vec::new(),
            moments: Vec::new(),
            names_events: true,
            show_x: true,
            show_y: true,
        }
    }

    /// Swaps the axes.
    pub fn transpose(&mut self) {
        std::mem::swap(&mut self.x, &mut self.y);
        for it in self.series.iter_mut().flat_map(|series| &mut series.points) {
            *it = DataPoint { x: it.y, y: it.x, spread: it.x_spread, x_spread: it.spread, ..*it };
        }
        self.bars.iter_mut().for_each(|it| std::mem::swap(&mut it.x, &mut it.y));
        self.x_limits = self.limits.drain(..).map(|it| it.y).collect();
    }

    /// The lines of names above the frame, from the lowest: each name with its x.
    fn event_names(&self) -> Vec<Vec<(f64, &str)>> {
        let moments = self.moments.iter().map(|it| (it.x, it.label));
        let mut lines = crate::collect::grouped(moments, |it| it.1);
        lines.push(self.spans.iter().map(|it| (it.from, it.label.as_str())).collect());
        lines.retain(|it| self.names_events && !it.is_empty());
        lines
    }

    /// Pixels left of the frame that labels and name of the y axis take.
    pub fn left_margin(&self, height: f64) -> f64 {
        let labels = self.y.ticks.iter().flat_map(|it| it.1.lines());
        let name = name_lines(&self.y, height).len() as f64 * (HEADING_LINE + 3.0);
        if self.show_y {
            return labels.map(tick_width).fold(0.0, f64::max) + 7.0 + name;
        }
        // Half of the first label on x lies in this margin.
        let first = self.x.ticks.first().filter(|it| self.x.position(it.0) < 0.1);
        first.map_or(0.0, |it| tick_width(&it.1) / 2.0).max(8.0)
    }

    /// Pixels right of the frame, for the column of values or half of the last label.
    pub fn right_margin(&self) -> f64 {
        let last = self.x.ticks.last().filter(|it| self.x.position(it.0) > 0.9);
        let overhang = last.map_or(0.0, |it| tick_width(&it.1) / 2.0 - EDGE);
        values::width(&self.values).max(overhang)
    }

    /// Pixels above a frame of this width that the heading takes.
    pub fn above(&self, width: f64) -> f64 {
        10.0 + HEADING_LINE * (self.heading_lines(width).len() + self.event_names().len()) as f64
    }

    /// Pixels below a frame of this width that the labels and the name of the x axis take.
    pub fn below(&self, width: f64) -> f64 {
        let name = HEADING_LINE * name_lines(&self.x, width).len() as f64;
        if self.show_x { 21.0 + name } else { 6.0 }
    }

    fn heading_lines(&self, width: f64) -> Vec<String> {
        wrap::lines(&self.heading, width + self.right_margin(), NAME_SIZE, true)
    }

    pub fn draw(&self, page: &mut Drawing, frame: Frame) {
        let at = |x: f64, y: f64| self.place(frame, x, y);
        for span in &self.spans {
            self.draw_span(page, frame, span);
        }
        self.draw_grid(page, frame);
        self.draw_labels(page, frame);
        for Bar { x, y, fill } in &self.bars {
            fill.draw(page, at(x.0, y.0), at(x.1, y.1));
        }
        for &(x, words) in self.stubs.iter().filter(|_| !self.bars.is_empty()) {
            let [left, right] = [x.0, x.1].map(|x| at(x, self.y.from).0);
            let size = LABEL_SIZE.min(right - left);
            let text = Text::new(words, (0.0, 0.0), size, style::QUIET).anchored(Anchor::Middle);
            let fits = text.width() < right - left;
            let (height, text) = if fits { (size, text) } else { (text.width(), text.upward()) };
            page.text(Text {
                at: (left.midpoint(right), frame.bottom - 6.0 - height / 2.0),
                ..text
            });
        }
        for x in &self.x_limits {
            page.dashed(
                vec![at(*x, self.y.from), at(*x, self.y.to)],
                style::INK,
                1.3,
                style::LIMIT,
            );
        }
        self.series.iter().filter(|it| it.banded).for_each(|it| draw_band(page, it, &at));
        for series in &self.series {
            draw_line(page, series, &at);
        }
        self.draw_breaks(page, frame);
        // Markers come last: a label may be hidden by data, but not data by a label.
        self.draw_events(page, frame);
        labels::draw(self, page, frame);
        self.limits.iter().for_each(|limit| self.draw_limit(page, frame, limit));
        self.draw_markers(page, frame);
        if self.bars.is_empty() && self.series.iter().all(|series| series.points.is_empty()) {
            let middle = ((frame.left + frame.right) / 2.0, (frame.top + frame.bottom) / 2.0);
            let text = Text::new("no data", middle, NAME_SIZE, style::QUIET)
                .within(frame.right - frame.left);
            labelled(page, text.anchored(Anchor::Middle));
        }
    }

    /// Larger markers come first, so that none hides a smaller one.
    fn draw_markers(&self, page: &mut Drawing, frame: Frame) {
        let markers = self.series.iter().flat_map(|series| {
            let marked = series.points.iter().filter(|point| point.marker);
            marked.map(move |point| (series, point, self.place(frame, point.x, point.y)))
        });
        let (expected, found): (Vec<_>, Vec<_>) = markers.partition(|it| it.0.expected);
        expected.iter().for_each(|it| style::halo(page, it.0.style.colour, it.2));
        let mut sized = Vec::new();
        for pile in crate::collect::grouped(found, |(.., at)| (at.0 as i64, at.1 as i64)) {
            for (index, &(series, point, at)) in pile.iter().enumerate() {
                let above = pile[index..].iter().filter(|it| it.0.style != series.style);
                sized.push((above.count(), series.style, point, at));
            }
        }
        sized.sort_by_key(|it| std::cmp::Reverse(it.0));
        for (above, style, point, at) in sized {
            if point.disturbed {
                style::cross(page, style.colour, at);
            }
            if point.boxed {
                style::frame(page, at);
            }
            style::marker_behind(page, style, at, point.hollow, above);
        }
    }

    /// Cuts the axis, the grid and the lines where 0 is set apart from a logarithmic scale.
    fn draw_breaks(&self, page: &mut Drawing, frame: Frame) {
        let Frame { left, top, right, bottom, .. } = frame;
        let on_x = self.x.gap().map(|at| left + at * (right - left));
        let on_y = self.y.gap().map(|at| bottom - at * (bottom - top));
        let (on_x, on_y) =
            (on_x.map(|x| [(x, bottom), (x, top)]), on_y.map(|y| [(left, y), (right, y)]));
        for ends @ [(x, y), _] in on_x.into_iter().chain(on_y) {
            let slash = |by: f64| vec![(x + by - 3.0, y + by + 3.0), (x + by + 3.0, y + by - 3.0)];
            page.line(ends.to_vec(), style::PAPER, 4.0);
            page.line(slash(0.0), style::PAPER, 3.0);
            page.line(slash(-1.2), style::INK, 1.0);
            page.line(slash(1.2), style::INK, 1.0);
        }
    }

    fn x_labels(&self, frame: Frame) -> Vec<(f64, String)> {
        self.x.spaced(frame.right - frame.left, |label| tick_width(label) + 6.0)
    }

    fn y_labels(&self, frame: Frame) -> Vec<(f64, String)> {
        self.y.spaced(frame.bottom - frame.top, |_| TICK_LINE)
    }

    pub fn place(&self, frame: Frame, x: f64, y: f64) -> Point {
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
            page.line(
                vec![(frame.left, level(*value)), (frame.left + 3.0, level(*value))],
                style::INK,
                0.6,
            );
        }
        for value in &self.x.fine {
            let x = self.place(frame, *value, self.y.from).0;
            page.line(vec![(x, frame.bottom), (x, frame.bottom - 3.0)], style::INK, 0.6);
        }
        for value in self.y.grid(&self.y_labels(frame)) {
            page.line(across(value - if self.groups_rows { 0.5 } else { 0.0 }), style::GRID, 0.7);
        }
        for value in self.x.grid(&self.x_labels(frame)) {
            let x = self.place(frame, value, self.y.from).0;
            page.line(vec![(x, frame.top), (x, frame.bottom)], style::GRID, 0.7);
        }
        let corner = (frame.left, frame.bottom);
        let axes = vec![(frame.left, frame.top), corner, (frame.right, frame.bottom)];
        page.line(axes, style::INK, 1.0);
    }

    fn draw_labels(&self, page: &mut Drawing, frame: Frame) {
        let lines = self.heading_lines(frame.right - frame.left);
        for (above, line) in lines.into_iter().rev().enumerate() {
            let y = frame.top - 10.0 - HEADING_LINE * (above + self.event_names().len()) as f64;
            page.text(Text::new(line, (frame.left, y), NAME_SIZE, style::INK).bold());
        }
        let level = |it: &(f64, String)| (self.place(frame, self.x.from, it.0).1, it.1.clone());
        values::draw(page, frame, &Vec::from_iter(self.values.iter().map(level)));
        if self.show_y {
            self.label_y(page, frame);
        }
        if self.show_x {
            self.label_x(page, frame);
        }
    }

    fn label_y(&self, page: &mut Drawing, frame: Frame) {
        let height = frame.bottom - frame.top;
        for (value, label) in &self.y_labels(frame) {
            let y = self.place(frame, self.x.from, *value).1;
            let first = y - TICK_LINE * (label.lines().count() as f64 - 1.0) / 2.0;
            for (number, line) in label.lines().enumerate() {
                let at = (frame.left - 7.0, first + TICK_LINE * number as f64);
                let text = Text::new(line, at, TICK_SIZE, style::INK).anchored(Anchor::End);
                page.text(text.within(at.0 - frame.outer));
            }
        }
        for (index, line) in name_lines(&self.y, height).into_iter().enumerate() {
            let at = (frame.outer + 5.0 + HEADING_LINE * index as f64, frame.top + height / 2.0);
            page.text(Text::new(line, at, NAME_SIZE, style::INK).upward());
        }
    }

    fn label_x(&self, page: &mut Drawing, frame: Frame) {
        let width = frame.right - frame.left;
        for (value, label) in &self.x_labels(frame) {
            let x = self.place(frame, *value, self.y.from).0;
            let text = Text::new(label.clone(), (x, frame.bottom + 12.0), TICK_SIZE, style::INK);
            let half = text.width() / 2.0;
            let x = x.min(page.width - EDGE - half);
            page.text(Text { at: (x, text.at.1), ..text }.anchored(Anchor::Middle));
        }
        for (index, line) in name_lines(&self.x, width).into_iter().enumerate() {
            let at = (frame.left + width / 2.0, frame.bottom + 27.0 + HEADING_LINE * index as f64);
            page.text(Text::new(line, at, NAME_SIZE, style::INK).anchored(Anchor::Middle));
        }
    }

    fn draw_limit(&self, page: &mut Drawing, frame: Frame, limit: &Limit) {
        let (middle, y) = self.place(frame, limit.x.unwrap_or(self.x.from), limit.y);
        let (from, to) = match limit.x {
            Some(_) => (frame.left.max(middle - 14.0), frame.right.min(middle + 14.0)),
            None => (frame.left, frame.right),
        };
        page.dashed(vec![(from, y), (to, y)], style::INK, 1.3, style::LIMIT);
    }

    fn draw_span(&self, page: &mut Drawing, frame: Frame, span: &Span) {
        let from = self.place(frame, span.from, self.y.from).0;
        let to = self.place(frame, span.to, self.y.from).0.max(from + 1.0);
        page.rectangle((from, frame.top), (to, frame.bottom), style::FAULT, 1.0);
        // Shading alone would not show where one fault follows another.
        if self
            .spans
            .iter()
            .any(|it| it.from < span.from && self.place(frame, it.to, self.y.from).0 > from - 1.0)
        {
            page.line(vec![(from, frame.top), (from, frame.bottom)], style::QUIET, 0.8);
        }
    }

    /// A fine line for each moment, and the names as far as they do not run into each other.
    fn draw_events(&self, page: &mut Drawing, frame: Frame) {
        let across = |x: f64| self.place(frame, x, self.y.from).0;
        for x in self.moments.iter().map(|it| across(it.x)) {
            page.line(vec![(x, frame.top), (x, frame.bottom)], style::QUIET, 0.8);
        }
        for (line, names) in self.event_names().into_iter().enumerate() {
            let (y, mut free_from) = (frame.top - 8.0 - HEADING_LINE * line as f64, 0.0);
            for (x, name) in names {
                let lines = wrap::lines(name, frame.right - frame.left - 12.0, LABEL_SIZE, false);
                let name = if lines.len() > 1 { format!("{}…", lines[0]) } else { name.into() };
                let text = Text::new(name, (0.0, y), LABEL_SIZE, style::INK);
                let left = across(x).min(frame.right - text.width());
                if left >= free_from {
                    free_from = left + text.width() + 6.0;
                    page.text(Text { at: (left, y), ..text });
                }
            }
        }
    }
}

pub(super) fn tick_width(label: &str) -> f64 {
    Text::new(label, (0.0, 0.0), TICK_SIZE, style::INK).width()
}

/// The name of an axis that is `length` pixels long.
fn name_lines(axis: &Axis, length: f64) -> Vec<String> {
    wrap::lines(&axis.name, length + 10.0, NAME_SIZE, false)
}

/// A text on a patch of paper, so that lines behind it do not strike it out.
pub(super) fn labelled(page: &mut Drawing, text: Text) {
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
    for point in series.points.iter().filter(|_| !series.banded) {
        let upright = point.spread.map(|it| ([at(point.x, it.0), at(point.x, it.1)], (2.5, 0.0)));
        let level = point.x_spread.map(|it| ([at(it.0, point.y), at(it.1, point.y)], (0.0, 2.5)));
        for (ends, (dx, dy)) in upright.into_iter().chain(level) {
            page.line(ends.to_vec(), colour, 1.0);
            for (x, y) in ends {
                page.line(vec![(x - dx, y - dy), (x + dx, y + dy)], colour, 1.0);
            }
        }
    }
    let points: Vec<Point> = series.points.iter().map(|point| at(point.x, point.y)).collect();
    if points.len() > 1 && series.width > 0.0 {
        let dash = if series.expected { style::DOTS } else { series.style.dash };
        page.dashed(points, colour, series.width, dash);
    }
}

fn draw_band(page: &mut Drawing, series: &Series, at: &impl Fn(f64, f64) -> Point) {
    let ends = series.points.iter().map(|it| {
        let (x, y) = (it.x_spread.unwrap_or((it.x, it.x)), it.spread.unwrap_or((it.y, it.y)));
        (at(x.0, y.0), at(x.1, y.1))
    });
    let (low, high): (Vec<Point>, Vec<Point>) = ends.unzip();
    if low != high {
        page.area(
            low.into_iter().chain(high.into_iter().rev()).collect(),
            series.style.colour,
            0.18,
        );
    }
}
