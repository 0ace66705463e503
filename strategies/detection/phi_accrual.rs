//! The φ accrual detector. It asks how unlikely the current silence is, compared with the intervals
//! between earlier heartbeats.
//!
//! φ = −log₁₀ P(the next heartbeat comes even later than now). At φ = 1, one silence in ten is this
//! long by chance. At φ = 8, it is one in a hundred million. So the detector adapts to the network:
//! if heartbeats arrive irregularly, it waits longer.
//!
//! There are two ways to compute the probability:
//!
//! * `exponential`: φ = t / mean · log₁₀ e. Cassandra uses this. If the mean interval is 1 s, φ
//!   reaches 8 after 18.4 s.
//! * `normal`: intervals have a normal distribution, as in the paper. φ reaches 8 at the mean plus
//!   5.6 standard deviations. On a steady network this is much faster.
//!
//! # Limits
//!
//! Unusual intervals must not spoil the statistics. After a network partition, the long interval is
//! recorded as `max_interval_ms`. Otherwise it would increase the mean for the next thousand
//! heartbeats. After a burst of delayed heartbeats, the mean is at least `min_interval_ms` and the
//! deviation at least `min_deviation_ms`. Otherwise the next normal interval would look like a
//! crash.
//!
//! # Caveats
//!
//! The detector uses the last `window` intervals, however old they are. At one heartbeat a second,
//! a thousand intervals are 17 minutes.
//!
//! The cap and the floors are not in the paper. Cassandra drops an interval above its limit, and
//! begins with that limit as its estimate. So under loss this detector learns a longer mean than
//! Cassandra's, and convicts later.

use super::{Detector, Verdict};
use crate::registry::within;
use crate::{Entry, Invalid, Metric, Settings, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::f64::consts::{LN_2, LN_10, LOG10_E, SQRT_2};

pub(super) const ENTRY: Entry<dyn Detector> = Entry {
    name: "phi_accrual",
    about: "adapts to observed heartbeat intervals; suspicion grows as a delay becomes less likely",
    paper: "Hayashibara et al., SRDS 2004, section 4; the exponential form is Cassandra's, which \
            drops long intervals where this caps them",
    schema: of::<Config>,
    build,
};

fn build(settings: &Settings) -> Result<Box<dyn Detector>, Invalid> {
    let config = read::<Config>(settings)?;
    within("suspect_threshold", config.suspect_threshold, LOWEST_PHI, config.threshold)?;
    within("first_interval_ms", config.first_interval_ms, 1, config.max_interval_ms)?;
    within("min_interval_ms", config.min_interval_ms, 1, config.max_interval_ms)?;
    Ok(Box::new(PhiAccrual { config, intervals: Intervals::default(), last_us: None }))
}

const MEAN_INTERVAL: Metric =
    Metric::gauge("phi_interval_ms", "The mean heartbeat interval that a detector has learned")
        .in_unit("ms");
const CAPPED: Metric =
    Metric::counter("phi_capped_intervals", "Intervals that were longer than `max_interval_ms`");

/// The lowest threshold. At φ = 0.3, half of all intervals are longer than the current silence.
const LOWEST_PHI: f64 = 0.5;

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Config {
    /// Assumed distribution of heartbeat intervals: `exponential` uses their mean, `normal` also
    /// their standard deviation.
    distribution: Distribution,
    /// A peer is down above this φ.
    #[schemars(range(min = LOWEST_PHI, max = 100))]
    threshold: f64,
    /// A peer is suspect above this φ; at most `threshold`.
    #[schemars(range(min = LOWEST_PHI, max = 100))]
    suspect_threshold: f64,
    /// Number of intervals in the sliding window.
    #[schemars(range(min = 1, max = 100_000))]
    window: usize,
    /// Initial estimate of the interval; at most `max_interval_ms`.
    #[schemars(range(min = 1, max = 3_600_000))]
    first_interval_ms: u64,
    /// Lower bound on the mean interval; at most `max_interval_ms`.
    #[schemars(range(min = 1, max = 3_600_000))]
    min_interval_ms: u64,
    /// Longer intervals are capped at this value.
    #[schemars(range(min = 1, max = 3_600_000))]
    max_interval_ms: u64,
    /// Lower bound on the standard deviation; `normal` only.
    #[schemars(range(min = 1, max = 3_600_000))]
    min_deviation_ms: u64,
}

#[derive(Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Distribution {
    Exponential,
    Normal,
}

impl Default for Config {
    /// Cassandra's threshold and window, for one heartbeat a second: suspect after 6.9 s, down
    /// after 18.4 s. Shorter heartbeats shorten both.
    fn default() -> Self {
        Config {
            distribution: Distribution::Exponential,
            threshold: 8.0,
            suspect_threshold: 3.0,
            window: 1_000,
            first_interval_ms: 1_000,
            min_interval_ms: 100,
            max_interval_ms: 2_000,
            min_deviation_ms: 100,
        }
    }
}

struct PhiAccrual {
    config: Config,
    intervals: Intervals,
    last_us: Option<u64>,
}

impl Detector for PhiAccrual {
    fn heard(&mut self, now_us: u64) {
        let interval_us = match self.last_us {
            None => self.config.first_interval_ms * 1_000,
            Some(last_us) => now_us.saturating_sub(last_us),
        };
        let most_us = self.config.max_interval_ms * 1_000;
        if interval_us > most_us {
            CAPPED.record(1.0);
        }
        self.intervals.record(interval_us.min(most_us), self.config.window);
        self.last_us = Some(now_us);
        MEAN_INTERVAL.record(self.intervals.mean() / 1_000.0);
    }

    fn metrics(&self) -> &'static [Metric] {
        &[MEAN_INTERVAL, CAPPED]
    }

    /// The score of a suspect peer is φ.
    fn verdict(&self, now_us: u64) -> Verdict {
        let Some(last_us) = self.last_us else {
            return Verdict::Down;
        };
        let phi = self.phi(now_us.saturating_sub(last_us) as f64);
        if phi > self.config.threshold {
            Verdict::Down
        } else if phi > self.config.suspect_threshold {
            Verdict::Suspect(phi)
        } else {
            Verdict::Up
        }
    }
}

impl PhiAccrual {
    fn phi(&self, silence_us: f64) -> f64 {
        let mean = self.intervals.mean().max(self.config.min_interval_ms as f64 * 1_000.0);
        match self.config.distribution {
            Distribution::Exponential => silence_us / mean * LOG10_E,
            Distribution::Normal => {
                let floor = self.config.min_deviation_ms as f64 * 1_000.0;
                let deviation = self.intervals.deviation().max(floor);
                -ln_normal_tail((silence_us - mean) / deviation) / LN_10
            }
        }
    }
}

/// The latest intervals, in microseconds. Their sums are updated with each interval, so a verdict
/// does not have to add them up. The sums are integers, so no rounding errors accumulate.
#[derive(Default)]
struct Intervals {
    latest: VecDeque<u64>,
    sum: u128,
    squares: u128,
}

impl Intervals {
    fn record(&mut self, interval_us: u64, window: usize) {
        if self.latest.len() == window {
            let oldest = u128::from(self.latest.pop_front().unwrap_or_default());
            self.sum -= oldest;
            self.squares -= oldest * oldest;
        }
        self.latest.push_back(interval_us);
        self.sum += u128::from(interval_us);
        self.squares += u128::from(interval_us) * u128::from(interval_us);
    }

    fn mean(&self) -> f64 {
        self.sum as f64 / self.latest.len().max(1) as f64
    }

    fn deviation(&self) -> f64 {
        let count = self.latest.len().max(1) as u128;
        // This is count² · variance. It is exact, so it is never negative.
        let scaled = count * self.squares - self.sum * self.sum;
        (scaled as f64).sqrt() / count as f64
    }
}

/// ln P(Z > z) for a standard normal Z. The probability itself would be rounded to 0 for a large z.
fn ln_normal_tail(z: f64) -> f64 {
    let upper = ln_erfc(z.abs() / SQRT_2) - LN_2;
    if z >= 0.0 { upper } else { (-upper.exp()).ln_1p() }
}

/// ln erfc(x) for x ≥ 0: the Chebyshev fit of Numerical Recipes (Press et al., section 6.2), whose
/// relative error is below 1.2e-7 everywhere.
fn ln_erfc(x: f64) -> f64 {
    const FIT: [f64; 10] = [
        -1.26551223,
        1.00002368,
        0.37409196,
        0.09678418,
        -0.18628806,
        0.27886807,
        -1.13520398,
        1.48851587,
        -0.82215223,
        0.17087277,
    ];
    let t = 1.0 / (1.0 + 0.5 * x);
    t.ln() - x * x + FIT.iter().rev().fold(0.0, |sum, term| sum * t + term)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND_US: u64 = 1_000_000;

    /// A detector that heard 100 heartbeats, one a second; the last one at time 0.
    fn steady(distribution: Distribution) -> PhiAccrual {
        let config = Config { distribution, ..Config::default() };
        let mut detector = PhiAccrual { config, intervals: Intervals::default(), last_us: None };
        (0..100).for_each(|second| detector.heard(second * SECOND_US));
        detector.last_us = Some(0);
        detector
    }

    #[test]
    fn exponential_phi_8_at_one_heartbeat_a_second_is_18_42_seconds() {
        let detector = steady(Distribution::Exponential);
        assert!((detector.phi(18.4207e6) - 8.0).abs() < 1e-4);
        assert!(matches!(detector.verdict(18_420_000), Verdict::Suspect(_)));
        assert_eq!(detector.verdict(18_421_000), Verdict::Down);
        assert_eq!(detector.verdict(6_900_000), Verdict::Up);
    }

    #[test]
    fn normal_phi_8_is_5_61_deviations_above_the_mean() {
        let detector = steady(Distribution::Normal);
        assert!((detector.phi(1e6 + 5.612 * 1e5) - 8.0).abs() < 1e-3);
        assert_eq!(detector.verdict(1_562_000), Verdict::Down);
        assert!((detector.phi(1e6) - 2f64.log10()).abs() < 1e-6);
        assert!(detector.phi(1e12).is_finite());
    }

    #[test]
    fn the_normal_tail_is_that_of_the_tables() {
        for (z, tail) in [(0.0, 0.5), (1.0, 0.158655), (-1.0, 0.841345), (3.0, 1.349898e-3)] {
            assert!((ln_normal_tail(z).exp() / tail - 1.0).abs() < 1e-5, "{z}");
        }
    }

    #[test]
    fn a_partition_does_not_stretch_the_mean() {
        let mut detector = steady(Distribution::Exponential);
        detector.heard(3_600 * SECOND_US);
        assert!(detector.intervals.mean() < 1.02e6);
    }

    #[test]
    fn a_burst_does_not_shrink_the_mean_below_its_floor() {
        let mut detector = steady(Distribution::Exponential);
        (0..2_000).for_each(|_| detector.heard(5));
        assert_eq!(detector.intervals.mean(), 0.0);
        assert!((detector.phi(1e5) - LOG10_E).abs() < 1e-9);
    }

    #[test]
    fn running_sums_are_those_of_the_window() {
        let mut intervals = Intervals::default();
        (0..1_000).for_each(|number| intervals.record(number * 7 % 1_013, 10));
        let mean = intervals.latest.iter().sum::<u64>() as f64 / 10.0;
        let variance = intervals.latest.iter().map(|us| (*us as f64 - mean).powi(2)).sum::<f64>();
        assert!((intervals.mean() - mean).abs() < 1e-9);
        assert!((intervals.deviation() - (variance / 10.0).sqrt()).abs() < 1e-6);
    }
}
