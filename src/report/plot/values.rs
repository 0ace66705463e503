//! The column of numbers beside a panel with rows.

use super::axis::TICK_SIZE;
use super::panel::{Frame, tick_width};
use super::style;
use quorate_formats::{Anchor, Drawing, Text};

const PADDING: f64 = 4.0;

/// For each value, the pixels by which it ends before the others, so that decimal points align.
/// A column with a range or with words is flush right.
fn indents(values: &[(f64, String)]) -> Vec<f64> {
    let has_words = values.iter().any(|it| it.1.contains(char::is_alphabetic));
    let fraction = |text: &str| text.find('.').map_or(0.0, |at| tick_width(&text[at..]));
    let fractions = values.iter().map(|it| if has_words { 0.0 } else { fraction(&it.1) });
    let widest = fractions.clone().fold(0.0, f64::max);
    fractions.map(|it| widest - it).collect()
}

pub(super) fn width(values: &[(f64, String)]) -> f64 {
    let widths = values.iter().zip(indents(values)).map(|(it, indent)| tick_width(&it.1) + indent);
    widths.map(|it| it + 2.0 * PADDING).fold(0.0, f64::max)
}

/// Each value comes with its y on the page. A shade ties them to their own panel.
pub(super) fn draw(page: &mut Drawing, frame: Frame, values: &[(f64, String)]) {
    if values.is_empty() {
        return;
    }
    let right = frame.right + width(values);
    page.rectangle((frame.right, frame.top), (right, frame.bottom), style::SHADE, 1.0);
    for ((y, value), indent) in values.iter().zip(indents(values)) {
        let at = (right - PADDING - indent, *y);
        page.text(Text::new(value, at, TICK_SIZE, style::INK).anchored(Anchor::End));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimal_points_align_unless_the_column_has_words() {
        let of =
            |texts: &[&str]| indents(&Vec::from_iter(texts.iter().map(|it| (0.0, it.to_string()))));
        let long = tick_width(".799");
        assert_eq!(of(&["1", "0.95", "0.799"]), [long, long - tick_width(".95"), 0.0]);
        assert_eq!(of(&["1.5 to 2.25", "3"]), [0.0, 0.0]);
    }
}
