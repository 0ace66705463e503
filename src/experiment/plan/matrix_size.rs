//! Limits the number of trials, where possible before the matrix is expanded.

use crate::common::error::SpecError;
use crate::settings::axes;
use crate::settings::parse::Source;
use crate::settings::spec::Experiment;

/// Filters select from a matrix of up to this many cells, or of `max_trials` if that is more.
const EXPANDED_CELLS: usize = 20_000;

/// Refuses a matrix by the lengths of its axes alone.
pub fn check_product(source: &Source, spec: &Experiment, only: &[String]) -> Result<(), SpecError> {
    let all = || spec.matrix.0.iter();
    let cells = all().map(|(_, values)| values.len()).fold(1, usize::saturating_mul);
    // Cells that differ only in a quorum that they ignore become one.
    let may_merge = |axis: &str| {
        ["cluster.replication", "load.levels"].iter().any(|it| axes::path(axis).starts_with(it))
    };
    let distinct = all().filter(|(axis, _)| !may_merge(axis)).map(|(_, values)| values.len());
    let has_backends = all().any(|it| it.0 == "backend" && it.1.iter().any(|it| it.is_object()));
    let is_filtered = has_backends || !only.is_empty() || !spec.only.is_empty();
    if !is_filtered && distinct.fold(1, usize::saturating_mul) > spec.max_trials {
        let repeats = if spec.searches_rate() { 1 } else { spec.repeats };
        check_trials(source, spec, cells, repeats, cells.saturating_mul(repeats as usize))?;
    }
    if cells > EXPANDED_CELLS.max(spec.max_trials) {
        let message = format!(
            "found {cells} cells before any filter; allowed: up to {EXPANDED_CELLS}, or a higher \
             `max_trials`"
        );
        return Err(source.error("matrix", message));
    }
    Ok(())
}

pub fn check_trials(
    source: &Source,
    spec: &Experiment,
    cells: usize,
    repeats: u32,
    trials: usize,
) -> Result<(), SpecError> {
    let most = spec.max_trials;
    let message = format!(
        "{cells} cells and {repeats} repeats make {trials} trials; allowed: up to `max_trials`, \
         {most}"
    );
    if trials > most { Err(source.error("matrix", message)) } else { Ok(()) }
}
