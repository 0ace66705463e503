//! Monotonic clocks that NTP does not slew.

use crate::read_clock;
use rustix::time::ClockId;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};
use std::time::Duration;

/// Monotonic time that may stop while the machine is suspended.
#[inline]
pub fn unslewed() -> Duration {
    read_clock(ClockId::MonotonicRaw)
}

/// Monotonic time that continues while the machine is suspended. Otherwise a write could resume
/// long after its client has given up, and still be within its deadline.
///
/// NTP may slew the other clocks by a twelfth. Replicas need clocks that run equally fast to tell
/// earlier writes from concurrent ones.
#[inline]
pub fn since_boot_us() -> u64 {
    static SLEPT_US: AtomicI64 = AtomicI64::new(i64::MIN);
    let clocks = [ClockId::Boottime, ClockId::Monotonic, ClockId::MonotonicRaw];
    unslewed_us(clocks.map(|clock| read_clock(clock).as_micros() as i64), &SLEPT_US) as u64
}

/// The first two clocks differ by the time of sleep, less that between their readings. So the most
/// that was ever seen is nearest to it.
fn unslewed_us([boot_us, awake_us, raw_us]: [i64; 3], slept_us: &AtomicI64) -> i64 {
    if boot_us - awake_us > slept_us.load(Relaxed) {
        slept_us.fetch_max(boot_us - awake_us, Relaxed);
    }
    raw_us + slept_us.load(Relaxed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn monotonic_time_counts_sleep_but_not_slew() {
        let slept_us = AtomicI64::new(i64::MIN);
        let (slewed, preempted, woken) =
            ([920, 920, 1_000], [921, 971, 1_051], [6_000, 1_000, 1_080]);
        let shown = [[0; 3], slewed, preempted, woken].map(|it| unslewed_us(it, &slept_us));
        assert_eq!(shown, [0, 1_000, 1_051, 6_080]);
    }
}
