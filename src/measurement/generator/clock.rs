//! The clock of a load: real time, or the time of a simulation.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

/// Tells the nanoseconds since a load began.
#[derive(Clone, Debug)]
pub enum Clock {
    Real(Instant),
    /// Set by whoever drives the world, before anything happens at that instant.
    Virtual(Arc<AtomicU64>),
}

impl Clock {
    /// When an operation has ended whose answer comes now. In virtual time the next one begins at
    /// this very instant, and judges would take the two for concurrent. The answer was on its way
    /// for much longer than the microsecond that is taken off.
    pub fn ended_ns(&self) -> u64 {
        self.now_ns().saturating_sub(if matches!(self, Clock::Virtual(_)) { 1_000 } else { 0 })
    }

    pub fn now_ns(&self) -> u64 {
        match self {
            // 584 years fit.
            Clock::Real(origin) => origin.elapsed().as_nanos() as u64,
            Clock::Virtual(now_ns) => now_ns.load(Ordering::Relaxed),
        }
    }
}
