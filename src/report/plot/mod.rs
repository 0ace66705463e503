//! Draws the figures of a run, for the files in `plots/` and for the page.
//!
//! ```text
//!                                                  ┌─► NAME.svg, also inlined in report.html
//! Run ─► Figure (panels, legend) ─► Drawing (shapes) ─► NAME.png
//!           └─► NAME.txt: the caption and the provenance
//! ```
//!
//! Plotters supplies the two backends, shapes and text. The layout is ours, because its charts have
//! no percentile axis, no wrapped titles, and only legends that cover data.
//!
//! * Every figure is 8.5 cm wide. Long texts wrap, and crowded ticks are thinned.
//! * A strategy has one colour and one marker. Markers and dashes identify it in greyscale, and the
//!   colours suit colour-blind readers (Okabe and Ito, "Color Universal Design", 2008).
//! * SVG text uses the viewer's fonts. PNG text uses an embedded font with Latin letters and some
//!   symbols; any other character gives a warning.

mod amplification;
mod axis;
mod drawing;
mod figure;
mod ledger;
mod measures;
mod metrics;
mod output;
mod palette;
mod panel;
mod percentiles;
mod rates;
mod style;
mod sweep;
#[cfg(test)]
mod tests;
mod timeline;
mod tradeoff;
mod visibility;
mod wrap;

use super::tradeoff::Tradeoff;
use super::{ReportError, Summary, files};
use figure::Figure;
use rayon::prelude::*;
use serde::Serialize;
use std::collections::BTreeSet;
use std::path::Path;

/// A figure that has been written.
#[derive(Serialize)]
pub(super) struct Plot {
    /// The name of its files, without extension.
    name: String,
    title: String,
    svg: String,
    caption: String,
    on_page: bool,
    missing_glyphs: Vec<char>,
}

/// Draws the figures of the run into `dir/plots`, the main one first. Other files there are kept.
pub(super) fn draw(dir: &Path, summary: &Summary) -> Result<Vec<Plot>, ReportError> {
    let folder = dir.join(files::PLOTS);
    std::fs::create_dir_all(&folder).map_err(ReportError::io("create", &folder))?;
    figures(summary).into_par_iter().map(|figure| write(&folder, figure)).collect()
}

fn write(folder: &Path, figure: Figure) -> Result<Plot, ReportError> {
    output::register_fonts();
    let drawing = figure.draw();
    let Figure { name, title, source, notes, on_page, .. } = figure;
    let at = |extension: &str| folder.join(format!("{name}.{extension}"));
    let (svg, caption) = (output::svg(&drawing, &at("svg"))?, notes.join(" "));
    output::png(&drawing, &at("png"))?;
    files::write_whole(&at("txt"), format!("{title}. {caption}\n\n{source}\n").as_bytes())?;
    Ok(Plot {
        name,
        title,
        svg,
        caption,
        on_page,
        missing_glyphs: output::missing_glyphs(&drawing),
    })
}

/// Names the characters that the PNG files cannot show.
pub(super) fn glyph_warning(plots: &[Plot]) -> Option<String> {
    const LISTED: usize = 10;
    let missing: BTreeSet<&char> = plots.iter().flat_map(|plot| &plot.missing_glyphs).collect();
    let more = if missing.len() > LISTED { " and others" } else { "" };
    let listed: String = missing.into_iter().take(LISTED).collect();
    (!listed.is_empty()).then(|| {
        format!(
            "The PNG plots lack glyphs for `{listed}`{more}. Use the SVG files, or Latin names."
        )
    })
}

/// The text with its first letter in upper case.
pub(super) fn sentence_case(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or(String::new(), |first| first.to_uppercase().chain(letters).collect())
}

/// The most figures of one kind.
const MOST: usize = 12;

/// The figures of the run, each under a file name of its own.
fn figures(summary: &Summary) -> Vec<Figure> {
    let (run, overview) = (summary.run(), summary.overview());
    let main = match Tradeoff::asked(&run.info, &run.trials).filter(|it| !it.scenarios.is_empty()) {
        Some(it) => [
            Some(tradeoff::figure(run, &it, "answer")),
            metrics::figure(run, &overview, "metrics").filter(|_| overview.metrics != it.metrics),
        ],
        None => [metrics::figure(run, &overview, "answer"), tradeoff::of_detectors(run)],
    };
    let mut figures: Vec<Figure> = main.into_iter().flatten().collect();
    for kind in [
        rates::figures,
        ledger::figures,
        visibility::figures,
        measures::figures,
        percentiles::figures,
    ] {
        figures.extend(kind(run).into_iter().take(MOST));
    }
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
    write(dir, amplification::figure(about, lines)).map(drop)
}
