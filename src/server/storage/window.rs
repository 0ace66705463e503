//! How long the writer lets saves gather.
//!
//! A commit costs about as much CPU time as twenty requests. While the driver is late in taking the
//! results of commits, because it is busy or has to wait for a core, more frequent commits
//! acknowledge nothing sooner, and take time from it. So commits begin at least a few of those
//! delays apart. With a free core the delay is a wake-up, and no commit waits.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The window, in average delays of the driver.
const DELAYS: u64 = 6;

/// The longest time from the start of one commit to that of the next, if saves wait.
const MOST_US: u64 = 1_000;

#[derive(Default)]
pub struct Window {
    /// When the writer's latest commit began and ended.
    begun_us: AtomicU64,
    ended_us: AtomicU64,
    /// A moving average, in sixteenths of a microsecond.
    delay: AtomicU64,
}

impl Window {
    pub fn committed(&self, begun_us: u64, ended_us: u64) {
        self.begun_us.store(begun_us, Relaxed);
        self.ended_us.store(ended_us, Relaxed);
    }

    /// The driver takes the result of a commit.
    pub fn taken(&self, now_us: u64) {
        let delay_us = now_us.saturating_sub(self.ended_us.load(Relaxed)).min(MOST_US);
        let before = self.delay.load(Relaxed);
        self.delay.store(before - before / 16 + delay_us, Relaxed);
    }

    /// For how long the next commit still waits.
    pub fn left_us(&self, now_us: u64) -> u64 {
        let window_us = (DELAYS * self.delay.load(Relaxed) / 16).min(MOST_US);
        (self.begun_us.load(Relaxed) + window_us).saturating_sub(now_us)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commits_wait_only_while_the_driver_is_late() {
        let (window, mut now_us) = (Window::default(), 0);
        let mut left_us = |commit_us, delay_us| {
            for _ in 0..200 {
                now_us += 10_000_000;
                window.committed(now_us - commit_us, now_us);
                window.taken(now_us + delay_us);
            }
            window.left_us(now_us)
        };
        assert_eq!([left_us(200, 30), left_us(200, 100)], [0, 400]);
        assert_eq!([left_us(200, 5_000_000), left_us(2_000, 500), left_us(200, 30)], [800, 0, 0]);
    }
}
