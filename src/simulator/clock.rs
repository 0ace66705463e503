//! The time that a machine's clocks show.

use quorate_faults::Clock;
use quorate_protocol::Now;

/// Where every correct wall clock starts: 1 February 2026, in microseconds since 1970.
pub(crate) const WALL_START_US: u64 = 1_769_904_000_000_000;

pub(super) fn read(clock: &Clock, now_us: u64) -> Now {
    let wall_us = clock.wall_us(now_us, WALL_START_US + now_us);
    Now { mono_us: clock.mono_us(now_us), wall_us }
}
