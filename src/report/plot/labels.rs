//! Places the texts that stand beside points.

use super::panel::{DataPoint, Frame, LABEL_SIZE, Panel, labelled};
use super::style;
use quorate_formats::{Anchor, Colour, Drawing, Point, Text};

/// Where a label may stand, in the order of preference: to which side, and how many pixels lower.
const SIDES: [Point; 8] = [
    (1.0, -9.0),
    (-1.0, -9.0),
    (1.0, 9.0),
    (-1.0, 9.0),
    (0.0, -13.0),
    (0.0, 13.0),
    (1.0, 0.0),
    (-1.0, 0.0),
];
const MARKER_RADIUS: f64 = 5.0;
/// By so many pixels a label should be nearer to its own marker than to any other.
const CLEARLY: f64 = 5.0;

/// A text beside a point, such as its setting.
#[derive(Clone, Debug)]
pub(super) struct Label {
    /// In the units of the axes.
    pub at: Point,
    pub text: String,
    /// That of its series.
    pub colour: Colour,
}

/// Puts each label beside its point, if possible away from other points and from lines. A label
/// without room is left out.
pub(super) fn draw(panel: &Panel, page: &mut Drawing, frame: Frame) {
    if panel.labels.is_empty() {
        return;
    }
    let points = panel.series.iter().flat_map(|series| &series.points);
    let points = Vec::from_iter(points.map(|it| panel.place(frame, it.x, it.y)));
    let lines = along_lines(panel, frame);
    // The centre and half the width of each label.
    let mut taken = Vec::<(Point, f64)>::new();
    for label in &panel.labels {
        let own = panel.place(frame, label.at.0, label.at.1);
        let text = Text::new(&label.text, own, LABEL_SIZE, style::darker(label.colour));
        let half = text.width() / 2.0 + 1.0;
        let distance = |at: &Point, to: &Point| {
            let across = (at.0 - to.0).abs() - half;
            across.max(0.0).hypot(((at.1 - to.1).abs() - LABEL_SIZE / 2.0).max(0.0))
        };
        let is_free = |at: &Point| {
            let touches = |(other, wide): &(Point, f64)| {
                (at.0 - other.0).abs() <= half + wide + 2.0 && (at.1 - other.1).abs() <= LABEL_SIZE
            };
            (frame.left + half..frame.right - half).contains(&at.0)
                && (frame.top..frame.bottom - 6.0).contains(&at.1)
                && points.iter().all(|it| distance(at, it) >= MARKER_RADIUS)
                && !taken.iter().any(touches)
        };
        let flaws = |at: &Point| {
            let mut others = points.iter().filter(|it| **it != own);
            let is_ambiguous = others.any(|it| distance(at, it) < distance(at, &own) + CLEARLY);
            (is_ambiguous, lines.iter().filter(|it| distance(at, it) < 1.5).count())
        };
        let sides = SIDES.map(|it| (own.0 + it.0 * (half + MARKER_RADIUS + 1.0), own.1 + it.1));
        if let Some(at) = sides.into_iter().filter(is_free).min_by_key(flaws) {
            taken.push((at, half));
            labelled(page, Text { at, ..text }.anchored(Anchor::Middle));
        }
    }
}

/// Places along the lines and whiskers, a few pixels apart.
fn along_lines(panel: &Panel, frame: Frame) -> Vec<Point> {
    let joined = panel.series.iter().filter(|it| it.width > 0.0);
    let lines = joined.flat_map(|it| it.points.windows(2)).map(|it| [it[0], it[1]]);
    let whiskers = |it: &DataPoint| {
        let upright = it.spread.map(|(low, high)| [(it.x, low), (it.x, high)]);
        upright.into_iter().chain(it.x_spread.map(|(low, high)| [(low, it.y), (high, it.y)]))
    };
    let whiskers = panel.series.iter().flat_map(|it| &it.points).flat_map(whiskers);
    let steps = lines.map(|ends| ends.map(|it| (it.x, it.y))).chain(whiskers).flat_map(|ends| {
        let [from, to] = ends.map(|it| panel.place(frame, it.0, it.1));
        let count = ((to.0 - from.0).hypot(to.1 - from.1) / 3.0).max(1.0);
        let shares = (0..=count as u32).map(move |it| f64::from(it) / count);
        shares.map(move |it| (from.0 + it * (to.0 - from.0), from.1 + it * (to.1 - from.1)))
    });
    steps.collect()
}
