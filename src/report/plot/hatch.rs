//! Patterns that tell bars apart in greyscale, as markers do for lines.

use super::style::{self, LineStyle, Marker};
use quorate_formats::{Colour, Drawing, Point};

/// Pixels from one line of a pattern to the next.
const STEP: f64 = 6.0;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Fill {
    colour: Colour,
    /// One for each family of parallel lines.
    slopes: &'static [f64],
    /// Dark lines on a pale ground, instead of white lines on the full colour.
    is_pale: bool,
}

impl Fill {
    pub fn plain(colour: Colour) -> Self {
        Self { colour, slopes: &[], is_pale: false }
    }

    /// 6 patterns, each dark and pale, in 7 colours: 84 before one repeats.
    pub fn hatched(style: LineStyle) -> Self {
        let slopes: &[f64] = match style.marker {
            Marker::Circle => &[],
            Marker::Square => &[-1.0],
            Marker::Triangle => &[1.0],
            Marker::Diamond => &[-1.0, 1.0],
            Marker::Nabla => &[0.0],
            Marker::Star => &[0.0, -3.0],
        };
        let number = (0..210).position(|it| style::line(it) == style).unwrap_or(0);
        Self { colour: style.colour, slopes, is_pale: number / 6 % 2 == 1 }
    }

    /// Draws a rectangle, given two opposite corners.
    pub fn draw(self, page: &mut Drawing, a: Point, b: Point) {
        let (opacity, ink) = if self.is_pale { (0.25, style::INK) } else { (1.0, style::PAPER) };
        page.rectangle(a, b, self.colour, opacity);
        let (left, top) = (a.0.min(b.0), a.1.min(b.1));
        let (width, height) = ((a.0 - b.0).abs(), (a.1 - b.1).abs());
        for &slope in self.slopes {
            let (rise, step) = (slope * width, STEP * slope.hypot(1.0));
            let starts = (0..).map(|it| (f64::from(it) + 0.5) * step - rise.max(0.0));
            for start in starts.take_while(|it| *it < height - rise.min(0.0)) {
                let ends = [0.0, height].map(|y| ((y - start) / slope).clamp(0.0, width));
                let line = ends.map(|x| (left + x, top + start + slope * x));
                page.line(line.to_vec(), ink, 1.0);
            }
        }
        // The outline separates neighbours that print in the same grey.
        page.line(vec![a, (b.0, a.1), b, (a.0, b.1), a], style::INK, 0.5);
    }
}
