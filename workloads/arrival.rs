//! The times at which operations should start, for a load with a fixed rate (an open loop).
//!
//! In a closed loop, each client sends its next operation when the last one has ended. If the store
//! hangs, the clients send nothing, and so the measured latencies look too good ("coordinated
//! omission"). An open loop does not wait. Each operation has an intended start, and its response
//! time is measured from there.

use crate::seed::{Purpose, generator, random_seed};
use crate::shape::{Shape, factor};
use quorate_schema::OutOfRange;
use rand::RngExt;
use rand_xoshiro::Xoshiro256PlusPlus;
use serde::{Deserialize, Serialize};

const NS_PER_S: f64 = 1e9;

/// A drawn phase takes so many operations to reach its next value.
const TURN: u64 = 50;

/// The distribution of the times between two operations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Arrival {
    /// Equal gaps.
    #[default]
    Constant,
    /// Independent users: exponential gaps, a Poisson process.
    Poisson,
}

/// The intended starts of one operation stream, in nanoseconds since the start of the run. They
/// never decrease.
#[derive(Clone, Debug)]
pub struct Schedule {
    gaps: Gaps,
    warp: Option<Warp>,
}

/// A clock that goes faster while the rate is higher: the gaps are even on it.
#[derive(Clone, Debug)]
struct Warp {
    shape: Shape,
    /// Where the shape begins.
    origin_s: f64,
    at_s: f64,
    /// What this clock shows at `at_s`.
    shown_s: f64,
}

/// The factor is taken to be constant for so long.
const STEP_S: f64 = 0.001;
/// A clock that stands still for so long has stopped.
const STILL_S: f64 = 3_600.0;

impl Warp {
    /// When the clock shows `wanted_s`.
    fn at(&mut self, wanted_s: f64) -> f64 {
        let begin_s = self.at_s;
        while self.at_s - begin_s < STILL_S {
            let factor = factor(&self.shape, self.at_s - self.origin_s);
            let next_s = self.shown_s + factor * STEP_S;
            if next_s > wanted_s {
                return self.at_s + (wanted_s - self.shown_s) / factor;
            }
            (self.at_s, self.shown_s) = (self.at_s + STEP_S, next_s);
        }
        f64::INFINITY
    }
}

#[derive(Clone, Debug)]
enum Gaps {
    /// Operation `index` of all streams together starts at `index * gap_ns`. This stream has every
    /// `step`-th operation.
    Constant {
        gap_ns: f64,
        index: u64,
        step: u64,
        /// See [`Schedule::with_drawn_phase`].
        phase_seed: Option<u64>,
    },
    Poisson {
        mean_ns: f64,
        at_ns: f64,
        random: Box<Xoshiro256PlusPlus>,
    },
}

impl Schedule {
    /// Creates the schedule of one of several streams, which together have `rate_per_s` operations
    /// per second.
    ///
    /// With `Constant`, the streams take turns, so that the gaps between all operations are equal.
    /// With `Poisson`, the streams are independent. Together they are again a Poisson process.
    ///
    /// # Errors
    /// If the rate is not a number above 0, or if `stream` is not below `streams`.
    pub fn new(
        arrival: Arrival,
        rate_per_s: f64,
        seed: u64,
        stream: u32,
        streams: u32,
    ) -> Result<Self, OutOfRange> {
        if !(rate_per_s > 0.0 && rate_per_s.is_finite()) {
            let allowed = "a number of operations per second above 0".to_string();
            return Err(OutOfRange::new("rate", rate_per_s, allowed));
        }
        if stream >= streams {
            let allowed = format!("a number below the number of streams, {streams}");
            return Err(OutOfRange::new("stream", stream, allowed));
        }
        let gap_ns = NS_PER_S / rate_per_s;
        let gaps = match arrival {
            Arrival::Constant => {
                let (index, step) = (u64::from(stream), u64::from(streams));
                Gaps::Constant { gap_ns, index, step, phase_seed: None }
            }
            Arrival::Poisson => Gaps::Poisson {
                mean_ns: gap_ns * f64::from(streams),
                at_ns: 0.0,
                random: Box::new(generator(seed, Purpose::Arrivals, stream)),
            },
        };
        Ok(Schedule { gaps, warp: None })
    }

    /// The same with a rate that changes over time. `origin_ns` is where the shape begins.
    #[must_use]
    pub fn shaped(mut self, shape: Shape, origin_ns: u64) -> Self {
        let origin_s = origin_ns as f64 / NS_PER_S;
        let warp = Warp { shape, origin_s, at_s: 0.0, shown_s: 0.0 };
        self.warp = (!warp.shape.is_empty()).then_some(warp);
        self
    }

    /// Lets constant arrivals wander within their gaps, which changes a gap by 2 % at most. Without
    /// that, all faults at round times come at the same moment between two operations.
    #[must_use]
    pub fn with_drawn_phase(mut self, seed: u64) -> Self {
        if let Gaps::Constant { phase_seed, .. } = &mut self.gaps {
            *phase_seed = Some(seed);
        }
        self
    }

    /// The intended start of the next operation.
    pub fn next_ns(&mut self) -> u64 {
        let even_ns = self.next_even_ns();
        match &mut self.warp {
            Some(warp) => (warp.at(even_ns as f64 / NS_PER_S) * NS_PER_S) as u64,
            None => even_ns,
        }
    }

    fn next_even_ns(&mut self) -> u64 {
        match &mut self.gaps {
            Gaps::Constant { gap_ns, index, step, phase_seed } => {
                let phase = phase_seed.map_or(0.0, |seed| {
                    let (turn, along) = (*index / TURN, (*index % TURN) as f64 / TURN as f64);
                    let [from, to] = [turn, turn + 1].map(|turn| {
                        random_seed(seed, Purpose::Arrivals, turn as u32) as f64 / u64::MAX as f64
                    });
                    from + (to - from) * along
                });
                // This multiplies instead of adding gaps, so that rounding errors do not add up.
                let due_ns = (*index as f64 + phase) * *gap_ns;
                *index += *step;
                due_ns as u64
            }
            Gaps::Poisson { mean_ns, at_ns, random } => {
                *at_ns -= (1.0 - random.random::<f64>()).ln() * *mean_ns;
                *at_ns as u64
            }
        }
    }
}

/// The iterator never ends.
impl Iterator for Schedule {
    type Item = u64;

    fn next(&mut self) -> Option<u64> {
        Some(self.next_ns())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn constant_gaps_do_not_drift() {
        let mut schedule = Schedule::new(Arrival::Constant, 3.0, 0, 0, 1).unwrap();
        assert_eq!(
            schedule.by_ref().take(4).collect::<Vec<_>>(),
            [0, 333_333_333, 666_666_666, 1_000_000_000]
        );
        assert_eq!(schedule.nth(3 * 86_400 - 4), Some(86_400 * 1_000_000_000));
    }

    #[test]
    fn a_drawn_phase_keeps_the_rate_and_moves_against_round_seconds() {
        let schedule = Schedule::new(Arrival::Constant, 10.0, 0, 0, 1).unwrap();
        let starts: Vec<u64> = schedule.with_drawn_phase(1).take(10_000).collect();
        let mut tenths = [0; 10];
        for (second, starts) in (0..).zip(starts.chunks(10)) {
            assert!(starts.iter().all(|it| it / 1_000_000_000 == second));
            tenths[(starts[0] % 100_000_000 / 10_000_000) as usize] += 1;
        }
        assert!(tenths.iter().all(|it| (25..200).contains(it)), "{tenths:?}");
        assert!(starts.windows(2).all(|it| (it[1] - it[0]).abs_diff(100_000_000) <= 2_000_000));
    }

    #[test]
    fn streams_together_are_evenly_spaced() {
        let part = |stream| Schedule::new(Arrival::Constant, 1_000.0, 0, stream, 3).unwrap();
        let mut starts: Vec<u64> = (0..3).flat_map(|stream| part(stream).take(5)).collect();
        starts.sort_unstable();
        assert_eq!(starts, (0..15).map(|index| index * 1_000_000).collect::<Vec<_>>());
    }

    #[test]
    fn poisson_gaps_have_the_mean_and_the_spread_of_an_exponential() {
        let streams = 4;
        for stream in 0..streams {
            let schedule = Schedule::new(Arrival::Poisson, 2_000.0, 9, stream, streams).unwrap();
            let starts: Vec<u64> = schedule.take(100_000).collect();
            let gaps: Vec<f64> = starts.windows(2).map(|pair| (pair[1] - pair[0]) as f64).collect();
            let mean = gaps.iter().sum::<f64>() / gaps.len() as f64;
            let variance =
                gaps.iter().map(|gap| (gap - mean).powi(2)).sum::<f64>() / gaps.len() as f64;
            assert!((mean / 2e6 - 1.0).abs() < 0.02, "mean {mean}");
            assert!((variance.sqrt() / mean - 1.0).abs() < 0.02, "spread {}", variance.sqrt());
        }
    }

    #[test]
    fn the_seed_and_the_stream_decide_poisson_starts() {
        let starts = |seed, stream| -> Vec<u64> {
            Schedule::new(Arrival::Poisson, 100.0, seed, stream, 2).unwrap().take(50).collect()
        };
        assert_eq!(starts(1, 0), starts(1, 0));
        assert_ne!(starts(1, 0), starts(2, 0));
        assert_ne!(starts(1, 0), starts(1, 1));
    }

    #[test]
    fn impossible_rates_and_streams_are_refused() {
        for rate in [0.0, -1.0, f64::NAN, f64::INFINITY] {
            let error = Schedule::new(Arrival::Constant, rate, 0, 0, 1).unwrap_err().to_string();
            assert!(error.starts_with(&format!("`rate` is {rate};")), "{error}");
        }
        let error = Schedule::new(Arrival::Constant, 1.0, 0, 2, 2).unwrap_err().to_string();
        assert_eq!(error, "`stream` is 2; allowed: a number below the number of streams, 2");
    }
}
