//! Measures how far a host's clocks are from the runner's.
//!
//! The host reads its clock at some instant between the runner's question and the answer. That
//! bounds the offset whatever the delays in each direction are, and the fastest round trip gives
//! the tightest bound.

use super::{Host, clock};
use quorate_experiment::common::error::Error;
use rustix::time::{ClockId, clock_gettime};
use serde::{Deserialize, Serialize};
use std::sync::LazyLock;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

const ROUND_TRIPS: usize = 16;

/// An instant in microseconds since this process first asked. It is the clock of the load.
pub fn uptime_us(at: Instant) -> i64 {
    static FIRST: LazyLock<Instant> = LazyLock::new(Instant::now);
    at.duration_since(*FIRST).as_micros() as i64 - FIRST.duration_since(at).as_micros() as i64
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Reading {
    pub uptime_us: i64,
    /// The clock of the nodes' logs.
    pub monotonic_us: i64,
    /// The clock of the nodes' timestamps.
    pub wall_us: i64,
}

impl Reading {
    pub fn now() -> Reading {
        let wall = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Reading {
            uptime_us: uptime_us(Instant::now()),
            monotonic_us: clock::now_us().cast_signed(),
            wall_us: wall.as_micros() as i64,
        }
    }
}

/// A host's clocks minus the runner's.
#[derive(Clone, Copy, Debug, Default)]
pub struct Offset {
    pub ahead: Reading,
    pub uncertainty_us: i64,
}

impl Offset {
    fn between(before: Reading, there: Reading, after: Reading) -> Offset {
        let of = |clock: fn(Reading) -> i64| clock(there) - clock(before).midpoint(clock(after));
        let ahead = Reading {
            uptime_us: of(|it| it.uptime_us),
            monotonic_us: of(|it| it.monotonic_us),
            wall_us: of(|it| it.wall_us),
        };
        // Each of the readings, and each time in a history, is truncated to a microsecond.
        Offset { ahead, uncertainty_us: (after.uptime_us - before.uptime_us) / 2 + 4 }
    }

    /// Covers both measurements, and so any steady drift between them.
    pub fn until(self, later: Offset) -> Offset {
        let bounds =
            |sign: i64| [self, later].map(|it| it.ahead.uptime_us + sign * it.uncertainty_us);
        let (low, high) = (bounds(-1)[0].min(bounds(-1)[1]), bounds(1)[0].max(bounds(1)[1]));
        let ahead = Reading { uptime_us: low.midpoint(high), ..later.ahead };
        Offset { ahead, uncertainty_us: (high - low + 1) / 2 }
    }
}

impl Host {
    pub fn offset(&self) -> Result<Offset, Error> {
        let measure = |_| Ok(Offset::between(Reading::now(), self.read_clocks()?, Reading::now()));
        let trips = if self.is_remote() { ROUND_TRIPS } else { 0 };
        let all: Vec<Offset> = (0..trips).map(measure).collect::<Result<_, Error>>()?;
        Ok(all.into_iter().min_by_key(|it| it.uncertainty_us).unwrap_or_default())
    }
}

/// The clock of `monotonic_us` in the logs. All processes of a machine share it.
pub fn now_us() -> u64 {
    Duration::try_from(clock_gettime(ClockId::Monotonic)).unwrap_or_default().as_micros() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bounds_hold_with_one_sided_delays_and_drift() {
        let at = |uptime_us| Reading { uptime_us, ..Reading::default() };
        let first = Offset::between(at(0), at(50_000), at(800));
        let second = Offset::between(at(9_000), at(9_100 + 53_000), at(9_100));
        let covers = |it: Offset, us: i64| (it.ahead.uptime_us - us).abs() <= it.uncertainty_us;
        assert!(covers(first, 50_000) && covers(second, 53_000) && !covers(first, 53_000));
        let both = [49_000, 50_000, 53_000, 53_200].map(|us| covers(first.until(second), us));
        assert_eq!(both, [false, true, true, false]);
    }
}
