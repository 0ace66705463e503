//! Waits of a closed loop that are too short to count as stalls, but decide the question.
//!
//! A slow request keeps its client from asking, so a slow time gets few requests. A percentile by
//! the clients' time does not have that error.

use super::figure::Figure;
use super::implied::MOST_OUTAGE;
use crate::report::trial::{Mode, Trial};
use crate::report::{number, verdict};

/// Whether these trials of a closed loop may keep a latency of `ms` only because their clients
/// waited: then the share of that time. `others` are excused for as much as they have waited.
pub fn hidden_waits(figure: &Figure, ms: f64, trials: &[&Trial], others: &[&Trial]) -> Option<f64> {
    let Figure::Latency { kind, percentile } = figure else { return None };
    let median = |trials: &[&Trial]| {
        let shares: Vec<f64> = trials.iter().filter_map(|it| share(it, kind, ms)).collect();
        number::median(&shares)
    };
    let least = MOST_OUTAGE.max(1.0 - percentile / 100.0) + median(others).unwrap_or_default();
    median(trials).filter(|share| *share >= least)
}

/// How much of the time for a kind went into requests above `ms` and ten times the median.
fn share(trial: &Trial, kind: &str, ms: f64) -> Option<f64> {
    let Mode::Closed { .. } = trial.cell.mode else { return None };
    let (mut all_us, mut slow_us) = (0.0, 0.0);
    for all in trial.operations.iter().filter(|it| verdict::is_kind(&it.kind, kind)) {
        let least_us = (10 * all.response.value_at_quantile(0.5)).max((ms * 1e3) as u64);
        for it in all.response.iter_recorded() {
            let us = it.value_iterated_to() as f64 * it.count_at_value() as f64;
            all_us += us;
            slow_us += if it.value_iterated_to() > least_us { us } else { 0.0 };
        }
    }
    (all_us > 0.0).then(|| slow_us / all_us)
}
