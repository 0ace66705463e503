//! Fills `plots/` with the figures of the experiment file and the automatic ones.

use super::chart::Chart;
use super::defaults::{self, Wanted};
use super::figure::Figure;
use super::{Description, NAME_LENGTH, PlotError, Whiskers, caption, layout, marks, output};
use crate::error::ReportError;
use crate::record::Selection;
use crate::store::files;
use crate::summary::Summary;
use crate::text::visible;
use crate::tidy::Table;
use rayon::prelude::*;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::path::Path;

/// The name of a run's first figure.
const ANSWER: &str = "answer";

/// One and a half columns of a paper.
const WIDE_CM: f64 = 12.75;

/// A figure that has been written.
#[derive(Serialize)]
pub(crate) struct Plot {
    /// The name of its files, without extension.
    name: String,
    title: String,
    svg: String,
    caption: String,
    on_page: bool,
    /// See [`Chart::is_flat`]. The page only links to it.
    is_flat: bool,
    /// It needs the whole width of the page, or its text would be too small.
    is_wide: bool,
    missing_glyphs: Vec<char>,
}

/// A figure that is ready to be written.
pub(super) struct Prepared {
    pub name: String,
    pub wanted: Wanted,
    pub chart: Chart,
    pub figure: Figure,
}

/// Draws the figures of a run, the main one first, and returns them with the warnings about them.
/// Other files in the folder are kept.
pub(crate) fn draw_run(
    table: &Table<'_>,
    summary: &Summary,
) -> Result<(Vec<Plot>, Vec<String>), ReportError> {
    let folder = summary.dir.join(files::PLOTS);
    std::fs::create_dir_all(&folder).map_err(ReportError::io("create", &folder))?;
    let (figures, mut warnings) = prepare(table, summary)?;
    let provenance = caption::provenance(&summary.run().info);
    let all = if summary.presentation.selection == Selection::All { " --all-trials" } else { "" };
    let plots = figures.into_par_iter().map(|Prepared { name, wanted, chart, figure }| {
        files::write_whole(&folder.join(format!("{name}.csv")), &chart.csv())?;
        let arguments = wanted.description.arguments();
        let source = format!("{provenance}\n\nquorate plot RUN {arguments}{all} --out {name}.pdf");
        Ok(Plot { on_page: wanted.on_page, ..write(&folder, name, &chart, &figure, &source)? })
    });
    let plots = plots.collect::<Result<Vec<_>, ReportError>>()?;
    warnings.extend(quorate_formats::glyph_warning(
        plots.iter().flat_map(|it| it.missing_glyphs.clone()),
    ));
    Ok((plots, warnings))
}

/// A figure of the experiment file that cannot be drawn gives a warning. An automatic one is left
/// out, because the run has nothing for it or too much.
pub(super) fn prepare(
    table: &Table<'_>,
    summary: &Summary,
) -> Result<(Vec<Prepared>, Vec<String>), ReportError> {
    let one = |mut wanted: Wanted| {
        let it = &mut wanted.description;
        let name = it.name.take().unwrap_or_default();
        it.whiskers = it.whiskers.or(summary.presentation.intervals.then_some(Whiskers::Ci));
        let chart = marks::chart(table, it)?;
        let figure = layout::figure(&chart, it)?;
        Ok::<_, PlotError>(Prepared { name, wanted, chart, figure })
    };
    let (mut all, mut warnings) = (Vec::new(), Vec::new());
    for (index, value) in
        table.sources[0].spec["figures"].as_array().into_iter().flatten().enumerate()
    {
        let read = Description::deserialize(value)
            .map_err(|it| PlotError::invalid("figures", it.to_string()));
        let named = |it: Description| Description { name: Some(it.file_name(index)), ..it };
        match read
            .and_then(|it| it.validate().and(one(Wanted { description: named(it), on_page: true })))
        {
            Ok(figure) => all.push(figure),
            Err(PlotError::File(error)) => return Err(error),
            Err(error) => warnings.push(format!("`figures[{index}]` was not drawn. {error}.")),
        }
    }
    let (main, others) = defaults::of(table, summary);
    let candidates = main.len();
    let main = main.into_iter().map(|description| Wanted { description, on_page: true });
    let automatic: Vec<_> = Vec::from_iter(main.chain(others)).into_par_iter().map(one).collect();
    for (index, figure) in automatic.into_iter().enumerate() {
        match figure {
            Ok(figure) if index < candidates && all.iter().all(|it| it.name != ANSWER) => {
                all.push(Prepared { name: ANSWER.into(), ..figure });
            }
            Ok(figure) => all.push(figure),
            Err(PlotError::File(error)) => return Err(error),
            Err(_) => {}
        }
    }
    let mut taken = BTreeSet::new();
    for figure in &mut all {
        figure.name = free_name(&figure.name, &taken);
        taken.insert(figure.name.clone());
    }
    Ok((all, warnings))
}

/// The name cut to what a file system takes, with a number where another figure has it already.
pub(super) fn free_name(name: &str, taken: &BTreeSet<String>) -> String {
    let short: String = name.chars().take(NAME_LENGTH).collect();
    let numbered = (2..).map(|number| format!("{short}-{number}"));
    let mut names = std::iter::once(short.clone()).chain(numbered);
    names.find(|name| !taken.contains(name)).unwrap_or(short)
}

/// Writes a figure in every format, and its caption with `source` below it.
pub(super) fn write(
    folder: &Path,
    name: String,
    chart: &Chart,
    figure: &Figure,
    source: &str,
) -> Result<Plot, ReportError> {
    let (drawing, caption) = (figure.draw(), figure.notes.join(" "));
    let title = if figure.title.is_empty() { &chart.title } else { &figure.title }.clone();
    let at = |extension: &str| folder.join(format!("{name}.{extension}"));
    let svg = output::svg(&drawing, &at("svg"))?;
    output::png(&drawing, &at("png"))?;
    output::pdf(&drawing, &at("pdf"))?;
    let text = visible(&format!("{title}. {caption}\n\n{source}\n"));
    files::write_whole(&at("txt"), text.as_bytes())?;
    let missing_glyphs = quorate_formats::missing_glyphs(&drawing);
    let is_wide = drawing.width > WIDE_CM * quorate_formats::PIXELS_PER_CM;
    Ok(Plot {
        name,
        title,
        svg,
        caption,
        on_page: true,
        is_flat: chart.is_flat(),
        is_wide,
        missing_glyphs,
    })
}
