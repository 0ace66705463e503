//! How the rate of an open loop changes over time.
//!
//! A shape is a list of parts. Each gives a factor for every instant, and the rate is multiplied by
//! all of them: a burst on top of a slow wave needs no word of its own.

use quorate_schema::OutOfRange;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::f64::consts::TAU;

/// The product of its parts; 1 without any.
pub type Shape = Vec<Part>;

/// Times are seconds since the measured phase began. Before that, `line` and `burst` stand at their
/// beginning.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    /// `[second, factor]`, joined by straight lines: a ramp. Two factors at one time are a step.
    Line(#[schemars(length(min = 1))] Vec<(f64, f64)>),
    Sine(Sine),
    Burst(Burst),
}

/// Swings between `1 - depth` and `1 + depth`, from 1 upwards.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Sine {
    /// Length of one cycle.
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub period_s: f64,
    /// Amplitude, as a fraction of the rate.
    #[schemars(range(min = 0, max = 1))]
    pub depth: f64,
}

/// Multiplies the rate by `factor` for `for_s` seconds, periodically.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Burst {
    /// Time until the first burst, and between the starts of bursts.
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub every_s: f64,
    /// Length of a burst.
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: f64,
    /// Rate multiplier during a burst.
    #[schemars(range(min = 0, max = 1_000))]
    pub factor: f64,
}

/// What the rate is multiplied by at an instant.
pub fn factor(shape: &[Part], at_s: f64) -> f64 {
    shape.iter().map(|part| part.factor(at_s)).product()
}

/// The mean of [`factor`] over the first seconds.
pub fn mean_factor(shape: &[Part], seconds: f64) -> f64 {
    // Once in a millisecond, as a schedule asks for it.
    let steps = (seconds * 1e3).clamp(1e3, 1e6).round();
    let at = |step: u32| factor(shape, seconds * (f64::from(step) + 0.5) / steps);
    (0..steps as u32).map(at).sum::<f64>() / steps
}

impl Part {
    fn factor(&self, at_s: f64) -> f64 {
        match self {
            Part::Line(points) => line(points, at_s),
            Part::Sine(Sine { period_s, depth }) => 1.0 + depth * (TAU * at_s / period_s).sin(),
            Part::Burst(Burst { every_s, for_s, factor }) => {
                let bursts = at_s >= *every_s && at_s % every_s < *for_s;
                if bursts { *factor } else { 1.0 }
            }
        }
    }

    /// What the limits of single fields do not say.
    pub fn check(&self) -> Result<(), OutOfRange> {
        match self {
            Part::Line(points) => {
                let wrong =
                    |point: &&(f64, f64)| !(point.0.is_finite() && (0.0..=1e3).contains(&point.1));
                if let Some((at_s, factor)) = points.iter().find(wrong) {
                    let allowed = "a second and a factor from 0 to 1000";
                    return Err(OutOfRange::new("line", format!("[{at_s}, {factor}]"), allowed));
                }
                match points.windows(2).find(|pair| pair[1].0 < pair[0].0) {
                    Some(pair) => {
                        let allowed = format!("{} or later, as it follows that", pair[0].0);
                        Err(OutOfRange::new("line", format!("second {}", pair[1].0), allowed))
                    }
                    None => Ok(()),
                }
            }
            Part::Burst(Burst { every_s, for_s, .. }) if for_s >= every_s => {
                let allowed = format!("less than burst.every_s, {every_s}");
                Err(OutOfRange::new("burst.for_s", for_s, allowed))
            }
            Part::Sine(_) | Part::Burst(_) => Ok(()),
        }
    }
}

/// On the line through the points; level before the first and after the last.
fn line(points: &[(f64, f64)], at_s: f64) -> f64 {
    let next = points.partition_point(|(second, _)| *second <= at_s);
    match (next.checked_sub(1).map(|last| points[last]), points.get(next).copied()) {
        (Some((from_s, from)), Some((to_s, to))) => {
            from + (to - from) * (at_s - from_s) / (to_s - from_s)
        }
        (Some((_, factor)), None) | (None, Some((_, factor))) => factor,
        (None, None) => 1.0,
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::{Arrival, Schedule};

    fn shape(yaml: &str) -> Shape {
        let shape: Shape = serde_yaml::from_str(yaml).unwrap();
        shape.iter().for_each(|part| part.check().unwrap());
        shape
    }

    /// Operations that are due in each of the first seconds.
    fn by_second(arrival: Arrival, yaml: &str, seconds: usize) -> Vec<u64> {
        let schedule = Schedule::new(arrival, 1_000.0, 5, 0, 1).unwrap();
        let mut counts = vec![0; seconds];
        for due_ns in schedule.shaped(shape(yaml), 0) {
            match counts.get_mut((due_ns / 1_000_000_000) as usize) {
                Some(count) => *count += 1,
                None => return counts,
            }
        }
        counts
    }

    fn assert_near(found: &[u64], expected: &[u64], tolerance: u64) {
        let far = |(found, expected): (&u64, &u64)| found.abs_diff(*expected) > tolerance;
        assert!(!found.iter().zip(expected).any(far), "{found:?}, expected {expected:?}");
    }

    #[test]
    fn a_line_is_a_ramp_and_a_step() {
        let found = by_second(Arrival::Constant, "[line: [[0, 0], [2, 1], [3, 1], [3, 4]]]", 5);
        assert_near(&found, &[250, 750, 1_000, 4_000, 4_000], 5);
    }

    #[test]
    fn a_burst_comes_on_top_of_a_wave() {
        let yaml =
            "[{sine: {period_s: 4, depth: 0.5}}, {burst: {every_s: 3, for_s: 1, factor: 2}}]";
        // The mean of the sine over a quarter is 2/π.
        assert_near(&by_second(Arrival::Constant, yaml, 5), &[1_318, 1_318, 682, 1_364, 1_318], 2);
        let found = by_second(Arrival::Poisson, yaml, 5);
        assert_near(&found, &[1_318, 1_318, 682, 1_364, 1_318], 150);
        assert_eq!(found, by_second(Arrival::Poisson, yaml, 5), "the seed decides");
    }

    #[test]
    fn a_rate_that_stays_at_zero_ends_the_stream() {
        let schedule = Schedule::new(Arrival::Constant, 10.0, 1, 0, 1).unwrap();
        let due = schedule.shaped(shape("[line: [[0, 1], [1.05, 1], [1.05, 0]]]"), 0);
        assert_eq!(due.take_while(|due_ns| *due_ns < u64::MAX).count(), 11);
    }

    #[test]
    fn parts_that_cannot_be_are_refused() {
        for (yaml, expected) in [
            ("line: [[0, -1]]", "`line` is [0, -1]; allowed: a second and a factor"),
            ("line: [[2, 1], [1, 1]]", "`line` is second 1; allowed: 2 or later"),
            ("burst: {every_s: 1, for_s: 1, factor: 2}", "`burst.for_s` is 1; allowed: less than"),
        ] {
            let part: Part = serde_yaml::from_str(yaml).unwrap();
            let error = part.check().unwrap_err().to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
