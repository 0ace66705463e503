//! Draws the figures of a run, each as SVG and as PNG.
//!
//! ```text
//! Run ──► percentiles ─┐                     ┌──► SVG (viewer's font)
//!         answer ──────┤                     │
//!         rates ───────┤                     │
//!         timeline ────┼─► Drawing (shapes) ─┤
//!         ledger ──────┤   in logical pixels │
//!         measures ────┤                     │
//!         detection ───┤                     └──► PNG (embedded font, antialiased)
//! ```
//!
//! Plotters supplies the two backends, shapes and text. The layout is ours, because its charts have
//! no percentile axis, no wrapped titles, and only legends that cover data.
//!
//! Rules for every figure:
//!
//! * It names what is shown, the experiment's question, and where the numbers come from.
//! * Lines differ by colour, dash and marker. The colours suit colour-blind readers (Okabe and Ito,
//!   "Color Universal Design", 2008).
//! * A hollow marker is a saturated or failing trial. A crossed one has too few calm trials.
//! * A fine dotted line with rings is the prediction of a published formula.
//! * No text is cut: titles, headings and legends wrap, names of axes shrink.
//! * Repeats show as median with the spread from smallest to largest.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * SVG text uses the viewer's font. Without DejaVu Sans or Verdana its width may differ by a few
//!   percent.
//! * The embedded font has Latin letters and some symbols. Others show as boxes in the PNG.

mod amplification;
mod answer;
mod axis;
mod detection;
mod drawing;
mod figure;
mod ledger;
mod measures;
mod output;
mod panel;
mod percentiles;
mod rates;
mod style;
mod sweep;
#[cfg(test)]
mod tests;
pub(crate) mod timeline;
mod visibility;
mod wrap;

use super::answer::Answer;
use super::reader::Run;
use super::{ReportError, files};
use figure::Figure;
use rayon::prelude::*;
use std::collections::BTreeSet;
use std::path::Path;

/// Draws all figures of the run into `dir/plots`, in place of what was there.
pub(super) fn draw(dir: &Path, run: &Run, answer: &Answer) -> Result<(), ReportError> {
    output::register_fonts();
    let mut figures = figures(run);
    figures.extend(answer::figure(run, answer));
    let path = dir.join(files::PLOTS);
    let hidden = files::stage(&path)?;
    figures.par_iter().try_for_each(|figure| {
        let at = |extension: &str| hidden.join(format!("{}.{extension}", figure.name));
        let drawing = figure.draw();
        output::svg(&drawing, &at("svg"))?;
        output::png(&drawing, &at("png"))
    })?;
    files::publish(&hidden, &path)
}

/// Nobody looks at more.
const MOST: usize = 12;

/// The figures of the run that say most, each under a file name of its own.
fn figures(run: &Run) -> Vec<Figure> {
    let mut figures = rates::figures(run);
    figures.extend(detection::figures(run));
    figures.extend(ledger::figures(run));
    figures.extend(visibility::figures(run));
    figures.extend(measures::figures(run));
    figures.extend(percentiles::figures(run));
    figures.truncate(MOST);
    figures.extend(timeline::figures(run).into_iter().take(2 * MOST));
    let mut taken = BTreeSet::new();
    for figure in &mut figures {
        figure.name = free_name(&figure.name, &taken);
        taken.insert(figure.name.clone());
    }
    figures
}

/// Bytes of a file name without extension: with it, and under a hidden name, it stays below the 255
/// that file systems allow.
const NAME_LENGTH: usize = 160;

/// The name cut to what a file system takes, with a number where another figure has it already.
fn free_name(name: &str, taken: &BTreeSet<String>) -> String {
    let short: String = name.chars().take(NAME_LENGTH).collect();
    let numbered = (2..).map(|number| format!("{short}-{number}"));
    let mut names = std::iter::once(short.clone()).chain(numbered);
    names.find(|name| !taken.contains(name)).unwrap_or(short)
}

/// Draws what compaction strategies cost into `dir`.
pub(super) fn draw_amplification(
    dir: &Path,
    about: &str,
    lines: &[super::amplification::Line],
) -> Result<(), ReportError> {
    output::register_fonts();
    let drawing = amplification::figure(about, lines).draw();
    output::svg(&drawing, &dir.join("amplification.svg"))?;
    // The bitmap is written in place, so it is made aside and renamed.
    let hidden = dir.join(".amplification.partial.png");
    output::png(&drawing, &hidden)?;
    let path = dir.join("amplification.png");
    std::fs::rename(&hidden, &path).map_err(ReportError::io("rename to", &path))
}
