//! Colours, dashes and markers: every line of a figure differs from the others in all three.

use quorate_formats::{Colour, Dash, Drawing, Point};

pub(super) const INK: Colour = (0x22, 0x22, 0x22);
pub(super) const QUIET: Colour = (0x66, 0x66, 0x66);
pub(super) const GRID: Colour = (0xdd, 0xdd, 0xdd);
pub(super) const SHADE: Colour = (0xf1, 0xf1, 0xf1);
pub(super) const PAPER: Colour = (0xff, 0xff, 0xff);
pub(super) const FAULT: Colour = (0xfb, 0xf0, 0xd9);

/// Okabe and Ito's palette without yellow, which is lost on white.
const PALETTE: [Colour; 7] = [
    (0x00, 0x72, 0xb2),
    (0xd5, 0x5e, 0x00),
    (0x00, 0x9e, 0x73),
    (0xcc, 0x79, 0xa7),
    (0xe6, 0x9f, 0x00),
    (0x56, 0xb4, 0xe9),
    (0x22, 0x22, 0x22),
];

/// The dashes of a line that a formula predicts.
pub(super) const DOTS: Dash = Some((1.5, 3.0));
/// The dashes of a target.
pub(super) const LIMIT: Dash = Some((5.0, 3.0));

const DASHES: [Dash; 5] =
    [None, Some((7.0, 3.0)), Some((2.5, 2.5)), Some((13.0, 3.0)), Some((4.0, 6.0))];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Marker {
    Circle,
    Square,
    Triangle,
    Diamond,
    Nabla,
    Star,
}

const MARKERS: [Marker; 6] = [
    Marker::Circle,
    Marker::Square,
    Marker::Triangle,
    Marker::Diamond,
    Marker::Nabla,
    Marker::Star,
];

/// The style of one line, the same in every figure.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct LineStyle {
    pub colour: Colour,
    pub dash: Dash,
    pub marker: Marker,
}

/// The style of the line of this number. 7 colours, 5 dashes, 6 markers: 210 before one repeats.
pub(super) fn line(index: usize) -> LineStyle {
    LineStyle {
        colour: PALETTE[index % PALETTE.len()],
        dash: DASHES[index % DASHES.len()],
        marker: MARKERS[index % MARKERS.len()],
    }
}

/// Draws a marker.
pub(super) fn marker(drawing: &mut Drawing, style: LineStyle, at: Point, hollow: bool) {
    marker_behind(drawing, style, at, hollow, 0);
}

/// Draws a marker large enough to show behind so many others at the same place.
pub(super) fn marker_behind(
    drawing: &mut Drawing,
    style: LineStyle,
    at: Point,
    hollow: bool,
    others: usize,
) {
    let outline = outline(style.marker, at, 4.2 + 2.4 * others.min(2) as f64);
    drawing.area(outline.clone(), if hollow { PAPER } else { style.colour }, 1.0);
    let edge = if hollow { style.colour } else { PAPER };
    let mut closed = outline;
    closed.extend(closed.first().copied());
    drawing.line(closed, edge, if hollow { 1.5 } else { 0.7 });
}

/// Draws a cross that shows behind a marker, for disturbed trials.
pub(super) fn cross(drawing: &mut Drawing, colour: Colour, (x, y): Point) {
    const ARM: f64 = 6.5;
    for up in [ARM, -ARM] {
        drawing.line(vec![(x - ARM, y - up), (x + ARM, y + up)], colour, 1.1);
    }
}

/// Draws a box that a marker fits into: a value from real processes among simulated ones.
pub(super) fn frame(drawing: &mut Drawing, at: Point) {
    let mut corners = outline(Marker::Square, at, 7.5);
    corners.extend(corners.first().copied());
    drawing.line(corners, INK, 0.9);
}

/// Draws a pale disc that a marker fits on: a value that a formula predicts.
pub(super) fn halo(drawing: &mut Drawing, colour: Colour, at: Point) {
    drawing.area(outline(Marker::Circle, at, 9.5), colour, 0.22);
}

/// A colour of the palette, dark enough for small text.
pub(super) fn darker((red, green, blue): Colour) -> Colour {
    let dim = |part: u8| part - part / 4;
    (dim(red), dim(green), dim(blue))
}

fn outline(marker: Marker, (x, y): Point, radius: f64) -> Vec<Point> {
    let corners = |scale: f64, turns: &[f64]| -> Vec<Point> {
        let at = |turn: &f64| {
            let angle = turn * std::f64::consts::TAU;
            (x + radius * scale * angle.sin(), y - radius * scale * angle.cos())
        };
        turns.iter().map(at).collect()
    };
    match marker {
        Marker::Circle => corners(1.0, &(0..20).map(|i| f64::from(i) / 20.0).collect::<Vec<_>>()),
        Marker::Square => corners(1.25, &[0.125, 0.375, 0.625, 0.875]),
        Marker::Triangle => corners(1.35, &[0.0, 1.0 / 3.0, 2.0 / 3.0]),
        Marker::Diamond => corners(1.3, &[0.0, 0.25, 0.5, 0.75]),
        Marker::Star => (0..10)
            .flat_map(|i| corners(if i % 2 == 0 { 1.6 } else { 0.7 }, &[f64::from(i) / 10.0]))
            .collect(),
        Marker::Nabla => corners(1.35, &[0.5, 5.0 / 6.0, 1.0 / 6.0]),
    }
}
