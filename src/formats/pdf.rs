//! Turns a drawing into a one-page vector PDF with embedded TrueType fonts.
//!
//! Each character has a code of its own, which maps to its glyph and back to Unicode. So the text
//! can be searched and copied even where the font lacks a glyph.

use crate::PIXELS_PER_CM;
use crate::distinct;
use crate::output::{BOLD, REGULAR};
use crate::shapes::{Anchor, Colour, Drawing, Point, Shape, Text};
use ab_glyph::{Font as _, FontRef};
use pdf_writer::types::{CidFontType, FontFlags, LineJoinStyle, SystemInfo, UnicodeCmap};
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Str};
use std::io::Write;
use std::sync::LazyLock;

const POINTS_PER_PIXEL: f64 = 72.0 / 2.54 / PIXELS_PER_CM;
/// Of DejaVu Sans, in ems.
const CAP_HEIGHT: f32 = 0.729;
const IDENTITY: SystemInfo<'static> =
    SystemInfo { registry: Str(b"Adobe"), ordering: Str(b"Identity"), supplement: 0 };

/// The name of a subset begins with a tag of six capitals.
const FACES: [(&[u8], &[u8]); 2] =
    [(b"QUORAT+DejaVuSans", REGULAR), (b"QUORAB+DejaVuSans-Bold", BOLD)];
static DEFLATED: LazyLock<[Vec<u8>; 2]> = LazyLock::new(|| FACES.map(|it| deflate(it.1)));

struct Font {
    /// An index into [`FACES`].
    index: usize,
    face: FontRef<'static>,
    /// The code of a character is its index plus one.
    letters: Vec<char>,
}

pub fn pdf(drawing: &Drawing) -> Vec<u8> {
    let fonts = [false, true].map(|bold| Font::of(drawing, bold));
    let opacities = distinct(drawing.shapes.iter().filter_map(|shape| match shape {
        Shape::Area { opacity, .. } if *opacity < 1.0 => Some(*opacity),
        _ => None,
    }));
    let (mut pdf, mut next) = (Pdf::new(), Ref::new(1));
    // pdfTeX warns of anything later than 1.5.
    pdf.set_version(1, 4);
    let [catalog, pages, page, contents] = [(); 4].map(|()| next.bump());
    pdf.catalog(catalog).pages(pages);
    pdf.pages(pages).kids([page]).count(1);
    pdf.stream(contents, &deflate(&content(drawing, &fonts))).filter(Filter::FlateDecode);
    let used = fonts.iter().filter(|it| !it.letters.is_empty());
    let used = Vec::from_iter(used.map(|it| (it.name(), it.embed(&mut pdf, &mut next))));
    let states = Vec::from_iter(opacities.into_iter().map(|opacity| {
        let id = next.bump();
        pdf.ext_graphics(id).non_stroking_alpha(opacity as f32);
        (state_name(opacity), id)
    }));
    let [width, height] = [drawing.width, drawing.height].map(|it| (it * POINTS_PER_PIXEL) as f32);
    let mut page = pdf.page(page);
    page.parent(pages).media_box(Rect::new(0.0, 0.0, width, height)).contents(contents);
    let mut resources = page.resources();
    resources.fonts().pairs(used);
    resources.ext_g_states().pairs(states.iter().map(|(name, id)| (Name(name.as_bytes()), *id)));
    resources.finish();
    page.finish();
    pdf.finish()
}

fn state_name(opacity: f64) -> String {
    format!("A{opacity}")
}

fn content(drawing: &Drawing, fonts: &[Font; 2]) -> Vec<u8> {
    let (mut page, scale) = (Content::new(), POINTS_PER_PIXEL as f32);
    // Logical pixels, from the top.
    page.transform([scale, 0.0, 0.0, -scale, 0.0, drawing.height as f32 * scale]);
    page.set_line_join(LineJoinStyle::RoundJoin);
    for shape in &drawing.shapes {
        page.save_state();
        match shape {
            Shape::Line { points, colour, width, dash } => {
                let [red, green, blue] = rgb(*colour);
                page.set_stroke_rgb(red, green, blue).set_line_width(*width as f32);
                if let Some((stroke, gap)) = dash {
                    page.set_dash_pattern([*stroke as f32, *gap as f32], 0.0);
                }
                trace(&mut page, points).stroke();
            }
            Shape::Area { points, colour, opacity } => {
                let [red, green, blue] = rgb(*colour);
                page.set_fill_rgb(red, green, blue);
                if *opacity < 1.0 {
                    page.set_parameters(Name(state_name(*opacity).as_bytes()));
                }
                trace(&mut page, points).fill_nonzero();
            }
            Shape::Text(text) if text.content.is_empty() => {}
            Shape::Text(text) => fonts[usize::from(text.bold)].show(&mut page, text),
        }
        page.restore_state();
    }
    page.finish().to_vec()
}

fn trace<'a>(page: &'a mut Content, points: &[Point]) -> &'a mut Content {
    for (index, (x, y)) in points.iter().enumerate() {
        let [x, y] = [x, y].map(|it| ((it * 100.0).round() / 100.0) as f32);
        if index == 0 {
            page.move_to(x, y)
        } else {
            page.line_to(x, y)
        };
    }
    page
}

fn rgb(colour: Colour) -> [f32; 3] {
    <[u8; 3]>::from(colour).map(|it| f32::from(it) / 255.0)
}

fn deflate(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::default());
    encoder.write_all(bytes).and_then(|()| encoder.finish()).expect("it writes to memory")
}

impl Font {
    fn of(drawing: &Drawing, bold: bool) -> Self {
        let index = usize::from(bold);
        let texts = drawing.texts().filter(|it| it.bold == bold);
        let face = FontRef::try_from_slice(FACES[index].1).expect("the embedded font is valid");
        Self { index, face, letters: distinct(texts.flat_map(|it| it.content.chars())) }
    }

    fn name(&self) -> Name<'static> {
        Name(FACES[self.index].0)
    }

    /// A length of the font in thousandths of an em.
    fn scaled(&self, units: f32) -> f32 {
        1_000.0 * units / self.face.units_per_em().unwrap_or(2_048.0)
    }

    fn advance(&self, letter: char) -> f32 {
        self.scaled(self.face.h_advance_unscaled(self.face.glyph_id(letter)))
    }

    fn show(&self, page: &mut Content, text: &Text) {
        let (size, x, y) = (text.size as f32, text.at.0 as f32, text.at.1 as f32);
        let length = text.content.chars().map(|it| self.advance(it)).sum::<f32>() * size / 1_000.0;
        let back = match text.anchor {
            Anchor::Start => 0.0,
            Anchor::Middle => length / 2.0,
            Anchor::End => length,
        };
        let down = size * CAP_HEIGHT / 2.0;
        let matrix = match text.upward {
            true => [0.0, -1.0, -1.0, 0.0, x + down, y + back],
            false => [1.0, 0.0, 0.0, -1.0, x - back, y + down],
        };
        let code = |letter| self.letters.iter().position(|it| *it == letter).map_or(0, |it| it + 1);
        let codes =
            Vec::from_iter(text.content.chars().flat_map(|it| (code(it) as u16).to_be_bytes()));
        let [red, green, blue] = rgb(text.colour);
        page.set_fill_rgb(red, green, blue).begin_text().set_font(self.name(), size);
        page.set_text_matrix(matrix).show(Str(&codes)).end_text();
    }

    fn embed(&self, pdf: &mut Pdf, next: &mut Ref) -> Ref {
        let [font, descendant, descriptor, file, glyphs, unicode] = [(); 6].map(|()| next.bump());
        pdf.type0_font(font)
            .base_font(self.name())
            .encoding_predefined(Name(b"Identity-H"))
            .descendant_font(descendant)
            .to_unicode(unicode);
        pdf.cid_font(descendant)
            .subtype(CidFontType::Type2)
            .base_font(self.name())
            .system_info(IDENTITY)
            .font_descriptor(descriptor)
            .cid_to_gid_map_stream(glyphs)
            .widths()
            .consecutive(1, self.letters.iter().map(|it| self.advance(*it)));
        let [ascent, descent] =
            [self.face.ascent_unscaled(), self.face.descent_unscaled()].map(|it| self.scaled(it));
        let widest = self.letters.iter().map(|it| self.advance(*it)).fold(0.0, f32::max);
        pdf.font_descriptor(descriptor)
            .name(self.name())
            .flags(FontFlags::SYMBOLIC)
            .bbox(Rect::new(-100.0, descent, widest + 100.0, ascent))
            .italic_angle(0.0)
            .ascent(ascent)
            .descent(descent)
            .cap_height(1_000.0 * CAP_HEIGHT)
            .stem_v([90.0, 175.0][self.index])
            .font_file2(file);
        pdf.stream(file, &DEFLATED[self.index])
            .filter(Filter::FlateDecode)
            .pair(Name(b"Length1"), FACES[self.index].1.len() as i32);
        let ids = [0].into_iter().chain(self.letters.iter().map(|it| self.face.glyph_id(*it).0));
        pdf.stream(glyphs, &Vec::from_iter(ids.flat_map(u16::to_be_bytes)));
        let mut map = UnicodeCmap::new(Name(b"Custom"), IDENTITY);
        self.letters.iter().zip(1..=u16::MAX).for_each(|(letter, code)| map.pair(code, *letter));
        pdf.cmap(unicode, &map.finish());
        font
    }
}
