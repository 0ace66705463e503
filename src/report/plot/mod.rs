//! Draws any figure from saved runs. docs/testbed/plots.md is its manual.
//!
//! ```text
//! Description ─► query ─► marks ─► Chart ─► layout ─► Figure ─► Drawing ─► SVG, PNG, PDF
//!                  ▲                 └─► CSV, caption
//!              tidy table
//! ```
//!
//! `quorate plot`, an experiment's `figures` and the automatic figures (`defaults`) all take this
//! path. Plotters draws SVG and PNG, and pdf-writer encodes the PDF. The layout is ours, because
//! plotters' charts have no percentile axis, no wrapped titles, and only legends that cover data.
//!
//! * A mark combines the repeats of one cell, and has the value that the text tables have.
//! * Text has one size in every figure. Long texts wrap, and crowded ticks are thinned.
//! * A strategy has one colour and one marker. Markers and dashes identify it in greyscale, and the
//!   colours suit colour-blind readers (Okabe and Ito, "Color Universal Design", 2008).
//! * A form has one meaning in all figures. Hollow: read the value with care. Crossed: disturbed.
//!   Boxed: from real processes, among simulated values. Pale disc: predicted.
//! * SVG text uses the viewer's fonts. PNG and PDF use an embedded font with Latin letters and some
//!   symbols; any other character gives a warning.

mod amplification;
pub mod amplification_data;
mod annotations;
mod axis;
mod caption;
mod chart;
mod defaults;
mod description;
mod differences;
mod error;
mod figure;
mod filter;
mod folder;
mod hatch;
mod labels;
mod layout;
mod marks;
mod names;
mod output;
mod over_time;
mod palette;
mod panel;
mod query;
mod series;
mod style;
#[cfg(test)]
mod tests;
mod values;
mod wrap;

pub use description::{Description, Kind, Scale, Whiskers};
pub use error::PlotError;
pub(crate) use folder::{Plot, draw_run};

use crate::error::ReportError;
use crate::record::{Cell, Selection};
use crate::store::files;
use crate::store::reader::read;
use crate::tidy::{Place, Settings, Source, Table};
use crate::verdict::capacity::search_merit;
use std::io::Read;
use std::path::{Path, PathBuf};

/// Bytes of a file name without extension: with it, and under a hidden name, it stays below the 255
/// that file systems allow.
const NAME_LENGTH: usize = 160;

/// What [`draw`] says about its figure.
#[derive(Clone, Debug)]
pub struct Drawn {
    pub caption: String,
    /// The CSV file with the plotted numbers.
    pub numbers: PathBuf,
    pub warnings: Vec<String>,
}

/// Draws one figure from the runs in these folders. The extension of `out` selects SVG, PNG or PDF.
///
/// # Errors
/// Nothing is written if the description is wrong or would give an empty picture, or if the CSV
/// file would replace one that is not from a figure.
pub fn draw(
    runs: &[PathBuf],
    description: &Description,
    selection: Selection,
    out: &Path,
) -> Result<Drawn, PlotError> {
    description.validate()?;
    let extension = out.extension().unwrap_or_default().to_string_lossy().to_lowercase();
    let write: fn(&quorate_formats::Drawing, &Path) -> Result<(), ReportError> = match extension
        .as_str()
    {
        "svg" => |drawing, path| output::svg(drawing, path).map(drop),
        "png" => output::png,
        "pdf" => output::pdf,
        _ => {
            let message = format!("found {}; allowed: a .svg, .png or .pdf file", out.display());
            return Err(PlotError::invalid("out", message));
        }
    };
    let numbers = out.with_extension("csv");
    check_replaceable(&numbers)?;
    let mut found = Vec::new();
    for same in crate::collect::grouped(runs, |it| it.canonicalize().unwrap_or(it.to_path_buf())) {
        let mut run = read(same[0])?;
        let admitted = selection.admit(&mut run);
        crate::tidy::sort(&mut run.trials);
        crate::verdict::complete(&mut run);
        found.push((same[0], run, admitted));
    }
    if found.is_empty() {
        return Err(PlotError::invalid("runs", "found none; allowed: one or more folders"));
    }
    let sources = found.iter().map(|(dir, run, admitted)| Source::new(dir, run, admitted.clone()));
    let chart =
        marks::chart(&Table::of(sources.collect::<Result<_, _>>()?, search_merit), description)?;
    let figure = layout::figure(&chart, description)?;
    let (drawing, folder) = (figure.draw(), out.parent().unwrap_or(out));
    std::fs::create_dir_all(folder).map_err(ReportError::io("create", folder))?;
    write(&drawing, out)?;
    files::write_whole(&numbers, &chart.csv())?;
    let glyphs = quorate_formats::glyph_warning(quorate_formats::missing_glyphs(&drawing));
    let warnings =
        chart.warnings.into_iter().chain(glyphs.filter(|_| extension != "svg")).collect();
    Ok(Drawn { caption: format!("{}. {}", chart.title, figure.notes.join(" ")), numbers, warnings })
}

/// The user names only the picture, so `--out trace.pdf` must not destroy `trace.csv`.
fn check_replaceable(numbers: &Path) -> Result<(), PlotError> {
    let mut start = [0; chart::CSV_HEADER.len()];
    let read = std::fs::File::open(numbers).and_then(|mut file| file.read_exact(&mut start));
    if !numbers.exists() || read.is_ok() && start == chart::CSV_HEADER.as_bytes() {
        return Ok(());
    }
    let found = format!("the plotted numbers would replace {}", numbers.display());
    Err(PlotError::invalid("out", format!("{found}, which has other data; allowed: another name")))
}

/// Checks an experiment's figures before it runs, given its file as JSON and each planned cell
/// with its number of records. Returns each flaw with the index of its figure.
pub fn check(
    figures: &[Description],
    spec: &serde_json::Value,
    cells: &[(&Cell, u64)],
) -> Vec<(usize, PlotError)> {
    if figures.is_empty() {
        return Vec::new();
    }
    let ids = Vec::from_iter((1..=cells.len()).map(|number| format!("{number:03}")));
    let places =
        cells.iter().zip(&ids).map(|(&(cell, records), id)| Place { run: 0, id, cell, records });
    let name = spec["name"].as_str().unwrap_or_default().to_string();
    let settings = Settings::of(&[(name, spec)], &Vec::from_iter(places));
    let (columns, mut names) =
        (query::Columns { settings: &settings, sources: &[], records: &[] }, Vec::new());
    let flaws = figures.iter().enumerate().filter_map(|(index, figure)| {
        let name = figure.file_name(index);
        let message = format!("two figures are called `{name}`; allowed: a name for each");
        let twice = names.contains(&name).then(|| PlotError::invalid("name", message));
        names.push(name);
        let checked = columns.resolve(figure).and_then(|it| it.check_measured(spec));
        Some((index, twice.or(checked.err())?))
    });
    flaws.collect()
}
