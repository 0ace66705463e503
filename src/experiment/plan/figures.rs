//! Checks an experiment's `figures` against its planned trials.

use super::Planned;
use crate::common::error::SpecError;
use crate::settings::parse::Source;
use crate::settings::spec::Experiment;
use quorate_report::plot;
use quorate_report::plot::PlotError;

/// Returns warnings for the figures that do not suit this matrix. They are no errors, because
/// `--set` and `--only` may change the matrix of any file.
pub(crate) fn check(
    source: &Source,
    spec: &Experiment,
    trials: &[Planned],
) -> Result<Vec<SpecError>, SpecError> {
    let cells = Vec::from_iter(trials.iter().map(|it| (&it.cell, it.records)));
    let flaws = plot::check(&spec.figures, &serde_json::json!(spec), &cells).into_iter();
    let placed = flaws.map(|(index, flaw)| {
        let at = |field: &str, message| source.error(&format!("figures[{index}].{field}"), message);
        match flaw {
            PlotError::Unsuited { field, message, .. } => Ok(at(field, message)),
            PlotError::Invalid { field, message, .. } => Err(at(field, message)),
            other => Err(source.error("figures", other.to_string())),
        }
    });
    placed.collect()
}
