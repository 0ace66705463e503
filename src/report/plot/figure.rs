//! A page: title, question, panels in a grid, legend beneath, provenance at the foot.

use super::drawing::{Colour, Drawing, Text};
use super::panel::{Frame, Panel};
use super::style::{self, LineStyle};
use super::wrap;
use crate::trial::RunInfo;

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
    Crossed,
    Fault,
    /// A part of a bar.
    Area(Colour),
    /// What a formula predicts.
    Expected,
}

/// The legend of lines that are numbered from 0.
pub(super) fn lines_legend(names: &[String]) -> Vec<Entry> {
    let entry = |(index, name): (usize, &String)| (name.clone(), Sample::Line(style::line(index)));
    names.iter().enumerate().map(entry).collect()
}

pub(super) struct Figure {
    /// Of the files, without extension.
    pub name: String,
    pub title: String,
    /// What was asked, or what the load was.
    pub question: String,
    /// Where the numbers come from.
    pub source: String,
    /// Row by row.
    pub panels: Vec<Panel>,
    pub columns: usize,
    pub panel_height: f64,
    pub legend: Vec<Entry>,
    /// Paragraphs beneath the legend.
    pub notes: Vec<String>,
}

const CROSSED: &str = "crossed: DISTURBED, too few trials were calm";

const MARGIN: f64 = 24.0;
const GAP: f64 = 22.0;
const LEGEND_LINE: f64 = 22.0;
const TITLE: f64 = 20.0;
const TITLE_LINE: f64 = 26.0;
const SMALL: f64 = 11.5;

impl Figure {
    /// A figure of a run, in one column and without a legend.
    pub fn new(info: &RunInfo, name: String, title: &str, panels: Vec<Panel>) -> Self {
        let backend = info.backend_in_title().map_or(String::new(), |it| format!(" · {it}"));
        Self {
            name,
            title: format!("{title}{backend}"),
            question: format!("{}: {}", info.experiment, info.question),
            source: provenance(info),
            panels,
            columns: 1,
            panel_height: 380.0,
            legend: Vec::new(),
            notes: Vec::new(),
        }
    }

    pub fn draw(&self) -> Drawing {
        let width = match self.columns {
            1 => 860.0,
            _ => 1080.0,
        };
        let mut page = Drawing { width, height: 0.0, shapes: Vec::new() };
        let mut y = self.draw_title(&mut page);
        y = self.draw_panels(&mut page, y);
        y = self.draw_legend(&mut page, y + 10.0);
        for note in &self.notes {
            y = paragraph(&mut page, note, y + 8.0, SMALL, style::INK);
        }
        y = paragraph(&mut page, &self.source, y + 12.0, SMALL, style::QUIET);
        page.height = (y + MARGIN / 2.0).ceil();
        page
    }

    fn draw_title(&self, page: &mut Drawing) -> f64 {
        let mut y = 28.0;
        for line in wrap::lines(&self.title, page.width - 2.0 * MARGIN, TITLE, true) {
            page.text(Text::new(line, (MARGIN, y), TITLE, style::INK).bold());
            y += TITLE_LINE;
        }
        paragraph(page, &self.question, y - 2.0, 13.5, style::QUIET) + 6.0
    }

    fn draw_panels(&self, page: &mut Drawing, top: f64) -> f64 {
        let margins: Vec<f64> = (0..self.columns)
            .map(|column| {
                let of_column = self.panels.iter().skip(column).step_by(self.columns);
                of_column.map(Panel::left_margin).fold(0.0, f64::max)
            })
            .collect();
        let gaps = GAP * (self.columns as f64 - 1.0);
        let free = page.width - 2.0 * MARGIN - gaps - margins.iter().sum::<f64>();
        let panel_width = free / self.columns as f64;
        let mut y = top;
        for row in self.panels.chunks(self.columns) {
            let mut x = MARGIN;
            let above = row.iter().map(|panel| panel.above(panel_width)).fold(0.0, f64::max);
            let (top, bottom) = (y + above, y + above + self.panel_height);
            for (panel, margin) in row.iter().zip(&margins) {
                let left = x + margin;
                panel.draw(page, Frame { left, top, right: left + panel_width, bottom });
                x = left + panel_width + GAP;
            }
            let named = row.iter().any(|panel| panel.show_x);
            y = bottom + if named { 48.0 } else { 10.0 };
        }
        y
    }

    fn draw_legend(&self, page: &mut Drawing, top: f64) -> f64 {
        const SAMPLE: f64 = 34.0;
        const SIZE: f64 = 13.0;
        let beside = SAMPLE + 8.0;
        let (mut x, mut y) = (MARGIN, top);
        let series = self.panels.iter().flat_map(|panel| &panel.series);
        let is_crossed = series.flat_map(|series| &series.points).any(|point| point.disturbed);
        let crossed = is_crossed.then(|| (CROSSED.to_string(), Sample::Crossed));
        for (label, sample) in self.legend.iter().chain(&crossed) {
            let lines = wrap::lines(label, page.width - 2.0 * MARGIN - beside, SIZE, false);
            let texts = lines.into_iter().map(|it| Text::new(it, (0.0, 0.0), SIZE, style::INK));
            let texts: Vec<Text> = texts.collect();
            let width = beside + texts.iter().map(Text::width).fold(0.0, f64::max);
            if x > MARGIN && x + width > page.width - MARGIN {
                (x, y) = (MARGIN, y + LEGEND_LINE);
            }
            draw_sample(page, *sample, (x, y), SAMPLE);
            let last = texts.len().saturating_sub(1);
            for (index, text) in texts.into_iter().enumerate() {
                page.text(Text { at: (x + beside, y), ..text });
                y += if index < last { SIZE * 1.3 } else { 0.0 };
            }
            x += width + 24.0;
        }
        if self.legend.is_empty() { top } else { y + LEGEND_LINE / 2.0 }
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
        Sample::Limit => page.dashed(ends, style::INK, 1.6, style::LIMIT),
        Sample::Hollow => {
            let black = LineStyle { colour: style::INK, ..style::line(0) };
            style::marker(page, black, middle, true);
        }
        Sample::Crossed => {
            style::cross(page, style::INK, middle);
            style::marker(page, LineStyle { colour: style::INK, ..style::line(0) }, middle, false);
        }
        Sample::Expected => {
            let black = LineStyle { colour: style::INK, ..style::line(0) };
            page.dashed(ends, black.colour, 1.4, style::DOTS);
            style::ring(page, black, middle);
        }
        Sample::Area(colour) => {
            page.rectangle((x, y - 7.0), (x + width, y + 7.0), colour, 1.0);
        }
        Sample::Fault => {
            page.rectangle((x, y - 7.0), (x + width, y + 7.0), style::FAULT, 0.3);
        }
    }
}

/// Writes a text broken into lines that fit the page; returns the y below it.
fn paragraph(page: &mut Drawing, content: &str, top: f64, size: f64, colour: Colour) -> f64 {
    let mut y = top;
    for line in wrap::lines(content, page.width - 2.0 * MARGIN, size, false) {
        page.text(Text::new(line, (MARGIN, y), size, colour));
        y += size * 1.45;
    }
    y
}

/// Where the numbers come from, in one line.
fn provenance(info: &RunInfo) -> String {
    let p = &info.provenance;
    let state = if info.interrupted { "INTERRUPTED run · " } else { "" };
    format!(
        "{state}quorate {} commit {} · {} · {} cores, {:.1} GiB · backend {} · durability {} · \
         seed {} · {}",
        p.version,
        p.commit,
        p.cpu,
        p.cores,
        p.memory_gib,
        info.backend,
        p.durability,
        p.seed,
        p.started_utc
    )
}
