//! Tells whether a thread waits for a disk that hangs.

use crate::system::clocks::Clocks;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

const HANGS_US: u64 = 5_000_000;
pub const HANGS: &str = "this node has waited more than 5 s for its disk";

#[derive(Default)]
pub struct Watchdog {
    /// From when the present call counts as hung. 0: there is none.
    from_us: AtomicU64,
    /// Until when an earlier one does: for as long as it takes to see whether the next hangs too.
    until_us: AtomicU64,
}

impl Watchdog {
    pub fn watch<T>(&self, clocks: &Clocks, call: impl FnOnce() -> T) -> T {
        let from_us = clocks.true_us() + HANGS_US;
        self.from_us.store(from_us, Relaxed);
        let result = call();
        let now_us = clocks.true_us();
        self.until_us
            .store(if now_us > from_us { now_us + HANGS_US + 1_000_000 } else { 0 }, Relaxed);
        self.from_us.store(0, Relaxed);
        result
    }

    pub fn hangs(&self, now_us: u64) -> bool {
        (1..now_us).contains(&self.from_us.load(Relaxed)) || now_us < self.until_us.load(Relaxed)
    }
}
