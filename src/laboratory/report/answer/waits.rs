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
    let shares: Vec<f64> = trials.iter().map(|trial| slowed(trial)).collect();
    number::median(&shares).filter(|share| *share > (100.0 - percentile) / 200.0)
}

fn slowed(trial: &Trial) -> f64 {
    let Mode::Closed { .. } = trial.cell.mode else { return 0.0 };
    let outcomes = trial.operations.iter().map(|it| it.outcomes);
    let all: u64 = outcomes.map(|it| it.acknowledged + it.failed + it.unknown).sum();
    let share = |fault: &FaultWindow| {
        let during = fault.impact.as_ref()?.during;
        let share = (fault.to_s.min(trial.measured_s) - fault.from_s) / trial.measured_s;
        let asked = (during.acknowledged + during.lost) as f64;
        (MOST_THINNED * asked < share * all as f64).then_some(share)
    };
    trial.faults.iter().filter_map(share).sum::<f64>().min(1.0)
}
