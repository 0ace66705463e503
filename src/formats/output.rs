//! Turns a drawing into SVG and PNG through plotters' backends.

use crate::shapes::{Anchor, Drawing, Shape, Text, strokes};
use crate::{Failure, PIXELS_PER_CM};
use ab_glyph::{Font, FontRef};
use plotters::backend::{BitMapBackend, SVGBackend};
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{FontTransform, register_font};
use std::sync::Once;

/// One name for both backends: the SVG carries it as the font stack, the bitmap finds the embedded
/// font registered under it.
const FONT: &str = "DejaVu Sans, Verdana, sans-serif";

pub const REGULAR: &[u8] = include_bytes!("assets/dejavu-sans.subset.ttf");
pub const BOLD: &[u8] = include_bytes!("assets/dejavu-sans-bold.subset.ttf");

/// What a backend makes of a length and of a font's size. The size of a text is its em.
#[derive(Clone, Copy)]
struct Backend {
    /// Units of the backend per logical pixel.
    scale: f64,
    /// Plotters' size of a font per em: its SVG divides by 1.24, its bitmap counts DejaVu's
    /// ascent and descent.
    size_per_em: f64,
    /// How far below the middle that plotters aims at, in ems, the text must go for capitals and
    /// digits to stand in the middle.
    drop_em: f64,
}

/// Fine units, because coordinates are whole numbers in plotters.
const SVG: Backend = Backend { scale: 8.0, size_per_em: 1.24, drop_em: 0.0915 };

/// Pixels of the PNG per logical pixel: about 400 dpi in print. An unoptimised build draws a draft,
/// or pictures would be most of a small experiment's time.
const PNG_SCALE: f64 = if cfg!(debug_assertions) { 1.0 } else { 3.0 };

/// Drawn this much larger than the PNG and averaged down, because plotters does not smooth the
/// edges of thick lines.
const SUPERSAMPLING: u32 = if cfg!(debug_assertions) { 1 } else { 2 };

const PNG: Backend =
    Backend { scale: PNG_SCALE * SUPERSAMPLING as f64, size_per_em: 1.164, drop_em: 0.252 };

/// Makes the embedded font known to plotters. Must come before any text is measured.
fn register_fonts() {
    static REGISTERED: Once = Once::new();
    REGISTERED.call_once(|| {
        for (style, bytes) in [(FontStyle::Normal, REGULAR), (FontStyle::Bold, BOLD)] {
            let registered = register_font(FONT, style, bytes);
            assert!(registered.is_ok(), "the embedded font is valid");
        }
    });
}

/// Logical pixels that the text takes in DejaVu Sans.
pub fn text_width(text: &str, size: f64, bold: bool) -> f64 {
    register_fonts();
    // Measured large, because plotters rounds to whole pixels.
    const PRECISION: f64 = 16.0;
    let font = font(size * PRECISION * PNG.size_per_em, bold);
    font.box_size(text).map_or(0.0, |(width, _)| f64::from(width) / PRECISION)
}

/// The characters of the drawing that the embedded font cannot draw.
pub fn missing_glyphs(drawing: &Drawing) -> Vec<char> {
    let fonts = [REGULAR, BOLD].map(|bytes| FontRef::try_from_slice(bytes).ok());
    let mut missing = Vec::new();
    for text in drawing.texts() {
        let Some(font) = &fonts[usize::from(text.bold)] else { continue };
        missing.extend(text.content.chars().filter(|letter| font.glyph_id(*letter).0 == 0));
    }
    missing
}

/// Names the characters that PNG and PDF files cannot show.
pub fn glyph_warning(missing: impl IntoIterator<Item = char>) -> Option<String> {
    const LISTED: usize = 10;
    let missing = std::collections::BTreeSet::from_iter(missing);
    let more = if missing.len() > LISTED { " and others" } else { "" };
    let listed: String = missing.into_iter().take(LISTED).collect();
    (!listed.is_empty()).then(|| {
        format!("PNG and PDF plots lack glyphs for `{listed}`{more}. Use SVG, or Latin names.")
    })
}

fn font(size: f64, bold: bool) -> FontDesc<'static> {
    let style = if bold { FontStyle::Bold } else { FontStyle::Normal };
    FontDesc::new(FontFamily::Name(FONT), size, style)
}

pub fn svg(drawing: &Drawing) -> Result<String, Failure> {
    let size = (pixels(drawing.width * SVG.scale), pixels(drawing.height * SVG.scale));
    let mut text = String::new();
    let area = SVGBackend::with_string(&mut text, size).into_drawing_area();
    paint(drawing, &area, SVG)?;
    area.present()?;
    drop(area);
    // The canvas keeps its fine units; the picture gets its size on the page.
    let fine = format!("width=\"{}\" height=\"{}\"", size.0, size.1);
    let [width_mm, height_mm] =
        [drawing.width, drawing.height].map(|it| (1_000.0 * it / PIXELS_PER_CM).round() / 100.0);
    let printed = format!("width=\"{width_mm}mm\" height=\"{height_mm}mm\"");
    Ok(text.replacen(&fine, &printed, 1))
}

pub fn png(drawing: &Drawing) -> Result<Vec<u8>, Failure> {
    let size = (pixels(drawing.width * PNG_SCALE), pixels(drawing.height * PNG_SCALE));
    let large = (size.0 * SUPERSAMPLING, size.1 * SUPERSAMPLING);
    let mut canvas = vec![0; (large.0 * large.1 * 3) as usize];
    {
        let area = BitMapBackend::with_buffer(&mut canvas, large).into_drawing_area();
        paint(drawing, &area, PNG)?;
        area.present()?;
    }
    if SUPERSAMPLING > 1 {
        canvas = average::<{ SUPERSAMPLING as usize }>(&canvas, size);
    }
    let mut file = Vec::new();
    let mut encoder = ::png::Encoder::new(&mut file, size.0, size.1);
    encoder.set_color(::png::ColorType::Rgb);
    let per_metre = pixels(PNG_SCALE * PIXELS_PER_CM * 100.0);
    let unit = ::png::Unit::Meter;
    encoder.set_pixel_dims(Some(::png::PixelDimensions { xppu: per_metre, yppu: per_metre, unit }));
    if cfg!(debug_assertions) {
        encoder.set_compression(::png::Compression::Fast);
    }
    // Most rows are like the one above.
    encoder.set_filter(::png::Filter::Up);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(&canvas)?;
    writer.finish()?;
    Ok(file)
}

/// Each pixel of the result is the mean of a square of the larger picture. Most of it is white, and
/// is passed over in strips.
fn average<const N: usize>(large: &[u8], (width, height): (u32, u32)) -> Vec<u8> {
    const STRIP_BYTES: usize = 32 * 3;
    let row_bytes = width as usize * 3;
    let mut small = vec![u8::MAX; row_bytes * height as usize];
    let white = vec![u8::MAX; N * STRIP_BYTES];
    let rows = small.chunks_exact_mut(row_bytes).zip(large.chunks_exact(N * N * row_bytes));
    for (row, large_rows) in rows {
        for (place, strip) in row.chunks_mut(STRIP_BYTES).enumerate() {
            let (start, bytes) = (N * place * STRIP_BYTES, N * strip.len());
            let lines: [&[u8]; N] =
                std::array::from_fn(|line| &large_rows[line * N * row_bytes + start..][..bytes]);
            if lines.iter().all(|line| **line == white[..bytes]) {
                continue;
            }
            for (at, mean) in strip.iter_mut().enumerate() {
                let (first, mut sum) = (at / 3 * 3 * N + at % 3, 0);
                for sample in 0..N * N {
                    sum += usize::from(lines[sample / N][first + sample % N * 3]);
                }
                *mean = (sum / (N * N)) as u8;
            }
        }
    }
    small
}

type Area<B> = DrawingArea<B, plotters::coord::Shift>;
type Painted<B> =
    Result<(), plotters::drawing::DrawingAreaErrorKind<<B as DrawingBackend>::ErrorType>>;

fn paint<B: DrawingBackend>(drawing: &Drawing, area: &Area<B>, to: Backend) -> Painted<B> {
    let scale = to.scale;
    area.fill(&WHITE)?;
    let points = |points: &[(f64, f64)]| -> Vec<(i32, i32)> {
        points.iter().map(|(x, y)| (whole(x * scale), whole(y * scale))).collect()
    };
    for shape in &drawing.shapes {
        match shape {
            Shape::Line { points: line, colour, width, dash } => {
                let colour = RGBColor(colour.0, colour.1, colour.2);
                let style = colour.stroke_width(pixels(width * scale).max(1));
                for stroke in strokes(line, *dash) {
                    let stroke = points(&stroke);
                    // At a sharp bend a wide path in a bitmap reaches far beyond its point.
                    let joined = if to.scale == SVG.scale { stroke.len().max(2) } else { 2 };
                    for part in stroke.windows(joined) {
                        area.draw(&PathElement::new(part, style))?;
                    }
                }
            }
            Shape::Area { points: outline, colour, opacity } => {
                let colour = RGBColor(colour.0, colour.1, colour.2).mix(*opacity);
                area.draw(&Polygon::new(points(outline), colour))?;
            }
            Shape::Text(text) => draw_text(text, area, to)?,
        }
    }
    Ok(())
}

fn draw_text<B: DrawingBackend>(text: &Text, area: &Area<B>, to: Backend) -> Painted<B> {
    let h_pos = match text.anchor {
        Anchor::Start => HPos::Left,
        Anchor::Middle => HPos::Center,
        Anchor::End => HPos::Right,
    };
    let mut font = font(text.size * to.scale * to.size_per_em, text.bold);
    if text.upward {
        font = font.transform(FontTransform::Rotate270);
    }
    let colour = RGBColor(text.colour.0, text.colour.1, text.colour.2);
    let style = TextStyle::from(font).color(&colour).pos(Pos::new(h_pos, VPos::Center));
    let drop = text.size * to.drop_em;
    let (right, down) = if text.upward { (drop, 0.0) } else { (0.0, drop) };
    let at = (whole((text.at.0 + right) * to.scale), whole((text.at.1 + down) * to.scale));
    area.draw(&plotters::element::Text::new(text.content.clone(), at, style))
}

fn whole(value: f64) -> i32 {
    value.round() as i32
}

fn pixels(value: f64) -> u32 {
    value.round() as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dash_continues_around_a_bend() {
        let found = strokes(&[(0.0, 0.0), (4.0, 0.0), (4.0, 4.0)], Some((2.0, 1.0)));
        let bent = vec![(3.0, 0.0), (4.0, 0.0), (4.0, 1.0)];
        assert_eq!(found, [vec![(0.0, 0.0), (2.0, 0.0)], bent, vec![(4.0, 2.0), (4.0, 4.0)]]);
    }

    #[test]
    fn a_pixel_is_the_mean_of_its_square() {
        // Two rows of 80 pixels. In the second strip, one is black and one lacks its red.
        let mut large = vec![u8::MAX; 2 * 80 * 3];
        large[70 * 3..71 * 3].fill(0);
        large[(80 + 71) * 3] = 0;
        let small = average::<2>(&large, (40, 1));
        assert_eq!(small[35 * 3..36 * 3], [127, 191, 191]);
        assert_eq!(small.iter().filter(|it| **it == u8::MAX).count(), 39 * 3);
    }
}
