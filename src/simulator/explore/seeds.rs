//! Runs the scenarios of many seeds for a test, and reports them in the order of the seeds.

use super::coverage::Coverage;
use super::generate::ScenarioOptions;
use super::search::{Search, Stopped, Summary};
use crate::scenario::ScenarioError;
use std::ops::Range;

/// The number of seeds between two reports.
const BATCH: u64 = 64;

/// Runs the scenarios of all seeds. Stops after a violation, unless `keep_going` is set. Calls
/// `report` after each batch.
///
/// # Errors
/// If the options are invalid.
pub(crate) fn explore_seeds(
    seeds: Range<u64>,
    options: &ScenarioOptions,
    keep_going: bool,
    mut report: impl FnMut(&Summary),
) -> Result<Summary, ScenarioError> {
    let mut summary = Summary::default();
    let mut next = seeds.start;
    while next < seeds.end && (keep_going || summary.violations.is_empty()) {
        let end = next.saturating_add(BATCH).min(seeds.end);
        let (batch, _) = cover_seeds(next..end, options)?;
        summary.seeds += batch.seeds;
        summary.totals.add(batch.totals);
        summary.violations.extend(batch.violations);
        report(&summary);
        next = end;
    }
    Ok(summary)
}

/// Runs the scenarios of all these seeds at once, and tells what they have covered.
///
/// # Errors
/// If the options are invalid.
///
/// # Panics
/// If a strategy of another crate panics or breaks its contract.
pub(crate) fn cover_seeds(
    seeds: Range<u64>,
    options: &ScenarioOptions,
) -> Result<(Summary, Coverage), ScenarioError> {
    Search::from(options.clone()).cover(seeds).map_err(|stopped| match stopped {
        Stopped::Scenario(error) => error,
        Stopped::Breach { .. } => panic!("{stopped}"),
    })
}
