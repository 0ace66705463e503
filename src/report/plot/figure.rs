//! The page: a title, panels in a grid and a legend, with a caption that stays text.

use super::hatch::Fill;
use super::panel::{Frame, Panel};
use super::style::{self, LineStyle};
use super::{PlotError, wrap};
use quorate_formats::PIXELS_PER_CM;
use quorate_formats::{Drawing, Text};

/// The label of a legend's entry, and a sample of what it names.
pub(super) type Entry = (String, Sample);

#[derive(Clone, Copy, Debug)]
pub(super) enum Sample {
    /// A line with its marker.
    Line(LineStyle),
    /// A line without marker, of this width.
    Plain(LineStyle, f64),
    Limit,
    Hollow,
    Boxed,
    Crossed,
    Marker(LineStyle),
    /// A part of a bar.
    Area(Fill),
    /// What a formula predicts.
    Expected,
    /// The label is a remark.
    None,
}

pub(super) struct Figure {
    pub title: String,
    /// In logical pixels.
    pub width: f64,
    /// Row by row.
    pub panels: Vec<Panel>,
    pub columns: usize,
    /// Whether the panels of a short last row widen, so that the grid has no hole.
    pub fills_last_row: bool,
    pub panel_height: f64,
    pub legend: Vec<Entry>,
    /// The sentences of the caption.
    pub notes: Vec<String>,
}

/// In a narrower frame, nothing can be read.
const LEAST_FRAME: f64 = 30.0;
/// It bounds the memory that a bitmap takes.
const MOST_HEIGHT_CM: f64 = 200.0;
const MARGIN: f64 = 6.0;
const GAP: f64 = 10.0;
const LEGEND_LINE: f64 = 17.0;
const TITLE: f64 = 13.5;
const TITLE_LINE: f64 = 17.0;

impl Figure {
    /// Gives the panels the height that is left, which must be at least `least` pixels each.
    pub fn fitted(mut self, height_cm: Option<f64>, least: f64) -> Result<Self, PlotError> {
        let rows = self.panels.len().div_ceil(self.columns) as f64;
        let too_small = |field, pixels: f64| {
            let needed = (pixels / PIXELS_PER_CM * 10.0).ceil() / 10.0;
            PlotError::unsuited(field, format!("the panels do not fit; allowed: {needed} or more"))
        };
        // A lower panel wraps the name of its axis, which may in turn wrap other texts.
        for height in [height_cm; 3].into_iter().flatten().map(|it| it * PIXELS_PER_CM) {
            let rest = self.draw().height - rows * self.panel_height;
            self.panel_height = (height - rest) / rows;
            if self.panel_height < least {
                return Err(too_small("height_cm", rest + rows * least));
            }
        }
        let lacking = (LEAST_FRAME - self.margins().1) * self.columns as f64;
        if lacking > 0.0 {
            return Err(too_small("width_cm", self.width + lacking));
        }
        match self.draw().height / PIXELS_PER_CM {
            ..=MOST_HEIGHT_CM => Ok(self),
            found => {
                let message = format!("it would be {found:.0} cm high; allowed: {MOST_HEIGHT_CM}");
                Err(PlotError::unsuited("panels", message))
            }
        }
    }

    pub fn draw(&self) -> Drawing {
        let mut page = Drawing { width: self.width, height: 0.0, shapes: Vec::new() };
        let mut y = MARGIN;
        for line in wrap::lines(&self.title, self.width - 2.0 * MARGIN, TITLE, true) {
            page.text(Text::new(line, (MARGIN, y + TITLE / 2.0), TITLE, style::INK).bold());
            y += TITLE_LINE;
        }
        y = self.draw_panels(&mut page, y);
        y = self.draw_legend(&mut page, y + 12.0);
        page.height = y;
        page
    }

    /// The pixels left and right of each column's frames, and the width of a frame.
    fn margins(&self) -> (Vec<(f64, f64)>, f64) {
        let margin = |column: usize| {
            let panels = || self.panels.iter().skip(column).step_by(self.columns);
            let left = panels().map(|it| it.left_margin(self.panel_height)).fold(0.0, f64::max);
            (left, panels().map(Panel::right_margin).fold(0.0, f64::max))
        };
        let margins: Vec<(f64, f64)> = (0..self.columns).map(margin).collect();
        let taken: f64 = margins.iter().map(|(left, right)| left + right + GAP).sum();
        (margins, (self.width - 2.0 * MARGIN + GAP - taken) / self.columns as f64)
    }

    fn draw_panels(&self, page: &mut Drawing, top: f64) -> f64 {
        let (margins, usual) = self.margins();
        let mut y = top;
        for row in self.panels.chunks(self.columns) {
            let hole = margins[row.len()..].iter().map(|it| it.0 + usual + it.1 + GAP).sum::<f64>();
            let width = usual + if self.fills_last_row { hole / row.len() as f64 } else { 0.0 };
            let mut x = MARGIN;
            let top = y + row.iter().map(|panel| panel.above(width)).fold(0.0, f64::max);
            let bottom = top + self.panel_height;
            for (panel, (before, after)) in row.iter().zip(&margins) {
                let left = x + before;
                panel.draw(page, Frame { outer: x, left, top, right: left + width, bottom });
                x = left + width + after + GAP;
            }
            y = bottom + row.iter().map(|panel| panel.below(width)).fold(0.0, f64::max);
        }
        y
    }

    fn draw_legend(&self, page: &mut Drawing, top: f64) -> f64 {
        const SIZE: f64 = 12.0;
        let (mut x, mut y) = (MARGIN, top);
        for (label, sample) in &self.legend {
            let length = match sample {
                Sample::Line(_) | Sample::Plain(..) => 34.0,
                Sample::Limit | Sample::Expected => 22.0,
                _ => 14.0,
            };
            let beside = if matches!(sample, Sample::None) { 0.0 } else { length + 5.0 };
            let lines = wrap::lines(label, page.width - 2.0 * MARGIN - beside, SIZE, false);
            let texts = lines.into_iter().map(|it| Text::new(it, (0.0, 0.0), SIZE, style::INK));
            let texts: Vec<Text> = texts.collect();
            let width = beside + texts.iter().map(Text::width).fold(0.0, f64::max);
            if x > MARGIN && x + width > page.width - MARGIN {
                (x, y) = (MARGIN, y + LEGEND_LINE);
            }
            draw_sample(page, *sample, (x, y), length);
            let last = texts.len().saturating_sub(1);
            for (index, text) in texts.into_iter().enumerate() {
                page.text(Text { at: (x + beside, y), ..text });
                y += if index < last { SIZE * 1.3 } else { 0.0 };
            }
            x += width + 14.0;
        }
        if x == MARGIN { top - MARGIN } else { y + 2.0 * MARGIN }
    }
}

fn draw_sample(page: &mut Drawing, sample: Sample, (x, y): (f64, f64), width: f64) {
    let ends = vec![(x, y), (x + width, y)];
    let middle = (x + width / 2.0, y);
    match sample {
        Sample::Line(style) => {
            page.dashed(ends, style.colour, 2.0, style.dash);
            style::marker(page, style, middle, false);
        }
        Sample::Plain(style, thickness) => {
            page.dashed(ends, style.colour, thickness, style.dash);
        }
        Sample::Limit => page.dashed(ends, style::INK, 1.3, style::LIMIT),
        Sample::Hollow => {
            let black = LineStyle { colour: style::INK, ..style::line(0) };
            style::marker(page, black, middle, true);
        }
        Sample::Boxed => {
            style::frame(page, middle);
            style::marker(page, LineStyle { colour: style::INK, ..style::line(0) }, middle, false);
        }
        Sample::None => {}
        Sample::Crossed => {
            style::cross(page, style::INK, middle);
            style::marker(page, LineStyle { colour: style::INK, ..style::line(0) }, middle, false);
        }
        Sample::Expected => {
            style::halo(page, style::INK, middle);
            page.dashed(ends, style::INK, 1.4, style::DOTS);
        }
        Sample::Area(fill) => fill.draw(page, (x, y - 7.0), (x + width, y + 7.0)),
        Sample::Marker(style) => style::marker(page, style, middle, false),
    }
}
