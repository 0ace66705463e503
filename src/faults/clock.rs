//! A node's monotonic and wall clock, with offset and drift.

use crate::ClockFault;

/// The monotonic clock may drift. The wall clock follows it, and may be off besides.
#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
    offset_us: i64,
    drift_ppm: i32,
    /// When the drift last changed: in true time, and on this clock.
    since_us: u64,
    since_mono_us: u64,
    /// How long the monotonic clock has stood still while the wall clock went on, less what it
    /// showed at first.
    stood_us: i64,
}

impl Clock {
    /// Of a machine whose monotonic clock shows this at the beginning.
    pub fn with_uptime(us: u64) -> Clock {
        Clock { since_mono_us: us, stood_us: -(us as i64), ..Clock::default() }
    }

    /// Sets the wall clock `offset_us` off the monotonic one, which does not jump.
    pub fn set_offset(&mut self, offset_us: i64) {
        self.offset_us = offset_us;
    }

    /// Both clocks gain so many parts per million from now on, or lose them if negative. They do
    /// not jump.
    pub fn set_drift(&mut self, now_us: u64, drift_ppm: i32) {
        self.since_mono_us = self.mono_us(now_us);
        self.since_us = now_us;
        self.drift_ppm = drift_ppm;
    }

    /// Sets the wall clock right, and then off as the fault says. The monotonic clock keeps what it
    /// has gained.
    pub fn set_fault(&mut self, now_us: u64, fault: ClockFault) {
        self.set_drift(now_us, fault.drift_ppm);
        let gained_us = self.since_mono_us as i64 + self.stood_us - now_us as i64;
        self.offset_us = fault.ahead_ms * 1_000 - gained_us;
    }

    /// The machine was suspended from `from_us` until now: only its wall clock has gone on.
    pub fn wake(&mut self, from_us: u64, now_us: u64) {
        let mono_us = self.mono_us(from_us);
        self.stood_us += (self.mono_us(now_us) - mono_us) as i64;
        (self.since_us, self.since_mono_us) = (now_us, mono_us);
    }

    /// What the monotonic clock shows at an instant of true time.
    pub fn mono_us(&self, now_us: u64) -> u64 {
        let passed = now_us.saturating_sub(self.since_us);
        if self.drift_ppm == 0 {
            return self.since_mono_us + passed;
        }
        let gained = i128::from(passed) * i128::from(self.drift_ppm) / 1_000_000;
        self.since_mono_us + (i128::from(passed) + gained) as u64
    }

    /// What the wall clock shows when a correct one shows `true_wall_us`.
    pub fn wall_us(&self, now_us: u64, true_wall_us: u64) -> u64 {
        let gained_us = self.mono_us(now_us) as i64 + self.stood_us - now_us as i64;
        true_wall_us.saturating_add_signed(gained_us + self.offset_us)
    }

    /// The first instant of true time at which this clock shows `mono_us`, with its present drift.
    pub fn true_us(&self, mono_us: u64) -> u64 {
        let wanted = mono_us.saturating_sub(self.since_mono_us);
        if self.drift_ppm == 0 {
            return self.since_us + wanted;
        }
        let rate = 1_000_000 + i128::from(self.drift_ppm);
        let passed = (i128::from(wanted) * 1_000_000 + rate - 1) / rate;
        let at_us = self.since_us + passed as u64;
        // Both divisions round; one more microsecond is late enough.
        if self.mono_us(at_us) < mono_us { at_us + 1 } else { at_us }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WALL_US: u64 = 1_000_000_000_000;

    #[test]
    fn a_fast_clock_gains_and_keeps_its_reading_when_its_rate_changes() {
        let mut clock = Clock::default();
        clock.set_drift(1_000_000, 1_000);
        assert_eq!(clock.mono_us(2_000_000), 2_001_000);
        clock.set_drift(2_000_000, -1_000);
        assert_eq!(clock.mono_us(2_000_000), 2_001_000);
        assert_eq!(clock.mono_us(3_000_000), 3_000_000);
        clock.set_offset(-5_000_000);
        assert_eq!(clock.wall_us(3_000_000, WALL_US), WALL_US - 5_000_000);
    }

    #[test]
    fn a_suspended_machine_wakes_with_the_right_wall_clock() {
        let mut clock = Clock::default();
        clock.wake(1_000, 5_000);
        assert_eq!((clock.mono_us(6_000), clock.true_us(2_000)), (2_000, 6_000));
        assert_eq!(clock.wall_us(6_000, WALL_US), WALL_US);
    }

    #[test]
    fn the_end_of_a_fault_sets_the_wall_clock_right_and_the_monotonic_one_never_back() {
        let mut clock = Clock::default();
        clock.set_fault(0, ClockFault { ahead_ms: 300, drift_ppm: 100_000 });
        assert_eq!(clock.wall_us(0, WALL_US), WALL_US + 300_000);
        assert_eq!(clock.wall_us(1_000_000, WALL_US), WALL_US + 400_000);
        clock.set_fault(1_000_000, ClockFault::default());
        assert_eq!(clock.wall_us(1_500_000, WALL_US), WALL_US);
        assert_eq!(clock.mono_us(1_500_000), 1_600_000);
    }

    #[test]
    fn a_timer_is_never_early_and_at_most_two_microseconds_late() {
        for drift_ppm in [-200_000, -333, -1, 0, 1, 777, 500_000] {
            let mut clock = Clock::default();
            clock.set_drift(12_345, drift_ppm);
            for mono_us in (20_000..60_000).step_by(7) {
                let shown = clock.mono_us(clock.true_us(mono_us));
                assert!((mono_us..mono_us + 3).contains(&shown), "{drift_ppm}: {mono_us} {shown}");
            }
        }
    }
}
