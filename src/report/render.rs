//! Makes everything derived from the record of a run.

use crate::error::ReportError;
use crate::store::{files, reader};
use crate::summary::Summary;
use crate::tables::csv_files;
use crate::tables::export::MainTable;
use crate::tables::overview::Presentation;
use crate::verdict::capacity::search_merit;
use crate::{page, plot, tidy};
use std::path::Path;

/// Reads the run in `dir` and (re)makes its CSV files, `summary.txt` and plots from that alone.
/// It deletes nothing.
pub fn render(dir: &Path) -> Result<Summary, ReportError> {
    render_with(dir, &Presentation::default())
}

/// The same with another selection of trials, or with intervals.
pub fn render_with(dir: &Path, presentation: &Presentation) -> Result<Summary, ReportError> {
    let run = reader::read(dir)?;
    csv_files::write(dir, &run)?;
    let mut summary = Summary::new(dir, run, presentation);
    let (plots, warnings) = {
        let tidy = tidy::Table::of(
            vec![tidy::Source::new(dir, summary.run(), summary.admitted.clone())?],
            search_merit,
        );
        tidy::write(dir, &tidy)?;
        plot::draw_run(&tidy, &summary)?
    };
    warnings.into_iter().for_each(|it| summary.warn(it));
    let table = MainTable::of(&summary.overview());
    table.write(dir)?;
    files::write_whole(&dir.join(files::SUMMARY), summary.to_string().as_bytes())?;
    files::write_json(&dir.join(files::ANSWER), &summary.answer)?;
    page::write(dir, &summary, &table, &plots)?;
    Ok(summary)
}
