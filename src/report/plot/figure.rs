//! The chart model: a title, panels in a grid and a legend, with a caption that stays text.

use super::drawing::{Colour, Drawing, Text};
use super::panel::{Frame, Panel};
use super::style::{self, LineStyle};
use super::wrap;
use crate::trial::{RunInfo, SIMULATION};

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

pub(super) fn lines_legend(names: &[String], styles: &[LineStyle]) -> Vec<Entry> {
    names.iter().cloned().zip(styles.iter().copied().map(Sample::Line)).collect()
}

pub(super) struct Figure {
    /// Of the files, without extension.
    pub name: String,
    pub title: String,
    /// Where the numbers come from.
    pub source: String,
    /// Row by row.
    pub panels: Vec<Panel>,
    pub columns: usize,
    pub panel_height: f64,
    pub legend: Vec<Entry>,
    /// The sentences of the caption.
    pub notes: Vec<String>,
    /// False for a further repeat, which gets only its files.
    pub on_page: bool,
}

const CROSSED: &str = "disturbed trials";

/// Logical pixels across. Printed 8.5 cm wide, text of 11 to 13 pixels measures 6 to 7 points.
pub(super) const WIDTH: f64 = 440.0;
const MARGIN: f64 = 6.0;
const GAP: f64 = 10.0;
const LEGEND_LINE: f64 = 17.0;
const TITLE: f64 = 13.5;
const TITLE_LINE: f64 = 17.0;

/// The caption of a figure whose points have whiskers.
pub(super) const MEDIANS: &str =
    "Markers are medians of the trials; whiskers span the lowest and the highest trial.";

impl Figure {
    /// A figure of a run, in one column and without a legend.
    pub fn new(info: &RunInfo, name: String, title: &str, panels: Vec<Panel>) -> Self {
        let backend = if info.backend == SIMULATION { " (simulated)" } else { "" };
        Self {
            name,
            title: format!("{title}{backend}"),
            source: provenance(info),
            panels,
            columns: 1,
            panel_height: 200.0,
            legend: Vec::new(),
            notes: Vec::new(),
            on_page: true,
        }
    }

    pub fn draw(&self) -> Drawing {
        let mut page = Drawing { width: WIDTH, height: 0.0, shapes: Vec::new() };
        let mut y = MARGIN;
        for line in wrap::lines(&self.title, WIDTH - 2.0 * MARGIN, TITLE, true) {
            page.text(Text::new(line, (MARGIN, y + TITLE / 2.0), TITLE, style::INK).bold());
            y += TITLE_LINE;
        }
        y = self.draw_panels(&mut page, y);
        y = self.draw_legend(&mut page, y + 12.0);
        page.height = y.ceil();
        page
    }

    fn draw_panels(&self, page: &mut Drawing, top: f64) -> f64 {
        let margin = |column: usize| {
            let panels = || self.panels.iter().skip(column).step_by(self.columns);
            let left = panels().map(|it| it.left_margin(self.panel_height)).fold(0.0, f64::max);
            (left, panels().map(Panel::right_margin).fold(0.0, f64::max))
        };
        let margins: Vec<(f64, f64)> = (0..self.columns).map(margin).collect();
        let taken: f64 = margins.iter().map(|(left, right)| left + right + GAP).sum();
        let width = (WIDTH - 2.0 * MARGIN + GAP - taken) / self.columns as f64;
        let mut y = top;
        for row in self.panels.chunks(self.columns) {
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
        let series = self.panels.iter().flat_map(|panel| &panel.series);
        let is_crossed = series.flat_map(|series| &series.points).any(|point| point.disturbed);
        let crossed = is_crossed.then(|| (CROSSED.to_string(), Sample::Crossed));
        for (label, sample) in self.legend.iter().chain(&crossed) {
            let length = match sample {
                Sample::Line(_) | Sample::Plain(..) => 34.0,
                Sample::Limit | Sample::Expected => 22.0,
                _ => 14.0,
            };
            let beside = length + 5.0;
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

/// Where the numbers come from, in one line.
fn provenance(info: &RunInfo) -> String {
    let p = &info.provenance;
    let state = if info.interrupted { " (interrupted)" } else { "" };
    format!(
        "Experiment {}{state}; quorate {} commit {}; {}, {} cores, {:.1} GiB; backend {}; \
         fsync {}; seed {}; {}.",
        info.experiment,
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
