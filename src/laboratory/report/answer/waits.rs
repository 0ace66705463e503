//! Faults that slow a closed loop down, even without a stall.
//!
//! A slow request keeps its client from asking, so a slow time gets too few requests of any kind.
//! It is too few by as much as the rate has dropped.

use super::figure::Figure;
use crate::report::number;
use crate::report::trial::{FaultWindow, Mode, Trial};

/// A time may have so many times too few requests.
const MOST_THINNED: f64 = 1.5;

/// For what share of their time faults slowed the clients down, if that hides this latency.
pub fn hidden_waits(figure: &Figure, trials: &[&Trial]) -> Option<f64> {
    let Figure::Latency { percentile, .. } = figure else { return None };
    let shares: Vec<f64> = trials.iter().map(|trial| slowed(trial, *percentile)).collect();
    number::median(&shares).filter(|share| *share > (100.0 - percentile) / 200.0)
}

fn slowed(trial: &Trial, percentile: f64) -> f64 {
    let Mode::Closed { .. } = trial.cell.mode else { return 0.0 };
    let outcomes = trial.operations.iter().map(|it| it.outcomes);
    let all: u64 = outcomes.map(|it| it.acknowledged + it.failed + it.unknown).sum();
    let span = |fault: &FaultWindow| {
        let during = fault.impact.as_ref()?.during;
        let [from, to] = [fault.from_s, fault.to_s].map(|s| (s / trial.measured_s).min(1.0));
        let asked = (during.acknowledged + during.lost) as f64;
        let (inside, rest) = (to - from, all as f64 - asked);
        let is_thin = inside < 0.99 && MOST_THINNED * asked * (1.0 - inside) < rest * inside;
        // These may stop and go on many times within their window. A delay that is there all the
        // time hardly moves the median, and promises to sessions need one in a closed loop.
        let is_delay = ["link", "disk slow"].iter().any(|it| fault.what.starts_with(it));
        let is_slow =
            fault.what.starts_with("cpu") || is_delay && (inside < 0.99 || percentile > 50.0);
        (is_thin || is_slow).then_some((from, to))
    };
    let mut spans: Vec<(f64, f64)> = trial.faults.iter().filter_map(span).collect();
    spans.sort_by(|a, b| a.0.total_cmp(&b.0));
    // Faults may overlap.
    let add = |(sum, end): (f64, f64), (from, to): (f64, f64)| {
        (sum + (to - from.max(end)).max(0.0), to.max(end))
    };
    spans.into_iter().fold((0.0, 0.0), add).0
}
