//! When the driver must wake up, and how much it sleeps.

use quorate_protocol::Timer;

/// For how long the driver sleeps between two rounds, on average.
#[derive(Default)]
pub struct Pace {
    sleep_us: u64,
}

impl Pace {
    const CALM_US: u64 = 500;

    pub fn slept(&mut self, for_us: u64) {
        self.sleep_us = (15 * self.sleep_us + for_us.min(4 * Self::CALM_US)) / 16;
    }

    pub fn is_calm(&self) -> bool {
        self.sleep_us > Self::CALM_US
    }
}

/// One pending time per kind of timer.
#[derive(Default)]
pub struct Timers {
    at_us: [Option<u64>; Self::KINDS.len()],
}

/// When the driver wakes up if no timer is set: in a century.
const IDLE_US: u64 = 3_000_000_000_000_000;

impl Timers {
    /// In the order of the enum, because `timer as usize` is the index.
    const KINDS: [Timer; 4] = [Timer::Sweep, Timer::Heartbeat, Timer::Gossip, Timer::Judge];

    pub fn set(&mut self, timer: Timer, at_us: u64) {
        self.at_us[timer as usize] = Some(at_us);
    }

    /// When the earliest is due, on the monotonic clock.
    pub fn next(&self) -> u64 {
        self.at_us.iter().flatten().copied().min().unwrap_or(IDLE_US)
    }

    /// Takes one that is due.
    pub fn due(&mut self, now_us: u64) -> Option<Timer> {
        let index = self.at_us.iter().position(|at_us| at_us.is_some_and(|at| at <= now_us))?;
        self.at_us[index] = None;
        Some(Self::KINDS[index])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timers_are_due_once_and_the_later_setting_holds() {
        let mut timers = Timers::default();
        timers.set(Timer::Gossip, 50);
        timers.set(Timer::Sweep, 70);
        timers.set(Timer::Gossip, 90);
        assert_eq!(timers.next(), 70);
        assert_eq!(timers.due(69), None);
        assert_eq!(timers.due(100), Some(Timer::Sweep));
        assert_eq!(timers.due(100), Some(Timer::Gossip));
        assert_eq!(timers.due(100), None);
        assert_eq!(timers.next(), IDLE_US);
    }
}
