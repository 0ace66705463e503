//! The bytes of a report's files: drawings, tables and histograms.
//!
//! ```text
//!   Drawing ─┬─► plotters ───► SVG, PNG
//!            └─► pdf-writer ─► PDF
//!   rows ──────► csv ────────► CSV, in which no text is a formula
//!   latencies ─► hdrhistogram ► a histogram for each second, and their logs
//! ```
//!
//! It knows nothing of plots. It is apart from `quorate-report` because it works on each
//! pixel, field and bucket, and so needs optimisation.
//!
//! # Caveats
//!
//! * PNG and PDF have only the glyphs of the embedded font. [`missing_glyphs`] names the others.
//! * With debug assertions, a PNG is a draft at a third of the resolution.

pub mod histogram;
mod output;
mod pdf;
pub mod seconds;
mod shapes;
mod table;

pub use output::{glyph_warning, missing_glyphs, png, svg, text_width};
pub use pdf::pdf;
pub use shapes::{Anchor, Colour, Dash, Drawing, Point, Shape, Text};
pub use table::{as_text, csv, digits};

/// Text of 11 to 13 logical pixels prints at 6 to 7 points.
pub const PIXELS_PER_CM: f64 = 440.0 / 8.5;

/// Why plotters or the encoder of PNG has failed.
pub type Failure = Box<dyn std::error::Error>;

/// Whether a character steers a terminal or the direction of text, or is not allowed in XML.
pub fn is_unprintable(letter: char) -> bool {
    let is_direction = matches!(letter, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    letter.is_control() || is_direction || matches!(letter, '\u{fffe}' | '\u{ffff}')
}

/// The items without repeats, in the order of their first appearance.
pub fn distinct<T: PartialEq>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut seen = Vec::new();
    for item in items {
        if !seen.contains(&item) {
            seen.push(item);
        }
    }
    seen
}
