//! A picture as a list of shapes in logical pixels, independent of what will draw it.

use crate::is_unprintable;
use crate::output;

pub type Point = (f64, f64);

/// Red, green, blue.
pub type Colour = (u8, u8, u8);

/// The length of strokes and gaps in logical pixels. None is a solid line.
pub type Dash = Option<(f64, f64)>;

/// The visible parts of a line.
pub fn strokes(line: &[Point], dash: Dash) -> Vec<Vec<Point>> {
    let (Some((stroke, gap)), Some(&start)) = (dash, line.first()) else {
        return vec![line.to_vec()];
    };
    // Strokes and gaps alternate.
    let (mut parts, mut part, mut left) = (Vec::new(), vec![start], stroke);
    for (&from, &to) in line.iter().zip(&line[1..]) {
        let length = (to.0 - from.0).hypot(to.1 - from.1);
        while left < length && length.is_finite() {
            let share = left / length;
            let cut = (from.0 + share * (to.0 - from.0), from.1 + share * (to.1 - from.1));
            part.push(cut);
            parts.push(std::mem::replace(&mut part, vec![cut]));
            left += if parts.len() % 2 == 1 { gap } else { stroke };
        }
        left -= length;
        part.push(to);
    }
    parts.into_iter().chain([part]).step_by(2).collect()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchor {
    Start,
    Middle,
    End,
}

#[derive(Clone, Debug)]
pub struct Text {
    pub content: String,
    /// The anchor's point, at half the height of the letters.
    pub at: Point,
    pub size: f64,
    pub bold: bool,
    pub colour: Colour,
    pub anchor: Anchor,
    /// Reads from bottom to top.
    pub upward: bool,
}

#[derive(Clone, Debug)]
pub enum Shape {
    Line { points: Vec<Point>, colour: Colour, width: f64, dash: Dash },
    Area { points: Vec<Point>, colour: Colour, opacity: f64 },
    Text(Text),
}

/// Shapes on a white page, drawn in order.
#[derive(Clone, Debug)]
pub struct Drawing {
    pub width: f64,
    pub height: f64,
    pub shapes: Vec<Shape>,
}

impl Drawing {
    pub fn line(&mut self, points: Vec<Point>, colour: Colour, width: f64) {
        self.shapes.push(Shape::Line { points, colour, width, dash: None });
    }

    pub fn dashed(&mut self, points: Vec<Point>, colour: Colour, width: f64, dash: Dash) {
        self.shapes.push(Shape::Line { points, colour, width, dash });
    }

    pub fn area(&mut self, points: Vec<Point>, colour: Colour, opacity: f64) {
        self.shapes.push(Shape::Area { points, colour, opacity });
    }

    pub fn rectangle(&mut self, from: Point, to: Point, colour: Colour, opacity: f64) {
        self.area(vec![from, (to.0, from.1), to, (from.0, to.1)], colour, opacity);
    }

    pub fn texts(&self) -> impl Iterator<Item = &Text> {
        self.shapes.iter().filter_map(|shape| match shape {
            Shape::Text(text) => Some(text),
            _ => None,
        })
    }

    pub fn text(&mut self, text: Text) {
        self.shapes.push(Shape::Text(text));
    }
}

impl Text {
    pub fn new(content: impl Into<String>, at: Point, size: f64, colour: Colour) -> Self {
        let content = content.into().replace(is_unprintable, " ");
        Self { content, at, size, bold: false, colour, anchor: Anchor::Start, upward: false }
    }

    pub fn bold(self) -> Self {
        Self { bold: true, ..self }
    }

    pub fn anchored(self, anchor: Anchor) -> Self {
        Self { anchor, ..self }
    }

    pub fn upward(self) -> Self {
        Self { upward: true, anchor: Anchor::Middle, ..self }
    }

    /// In a smaller size where it would be longer than `width`.
    pub fn within(self, width: f64) -> Self {
        let size = self.size * (width / self.width().max(f64::MIN_POSITIVE)).min(1.0);
        Self { size, ..self }
    }

    pub fn width(&self) -> f64 {
        output::text_width(&self.content, self.size, self.bold)
    }
}
