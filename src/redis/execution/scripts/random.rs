//! The generator of `math.random`. It is POSIX's `lrand48`, as in Redis, so that a seed gives the
//! same numbers in both.

use std::cell::Cell;
use std::hash::{BuildHasher, RandomState};

/// Only the low 48 bits of the state matter.
pub struct Random(Cell<u64>);

impl Default for Random {
    fn default() -> Random {
        Random(RandomState::new().hash_one(()).into())
    }
}

impl Random {
    /// Uses the low 32 bits of the integer part.
    pub fn seed(&self, seed: f64) {
        self.0.set(u64::from(seed as i64 as u32) << 16 | 0x330E);
    }

    /// From 0 up to before 1.
    pub fn fraction(&self) -> f64 {
        const MOST: u64 = (1 << 31) - 1;
        self.0.set(self.0.get().wrapping_mul(0x5_DEEC_E66D).wrapping_add(11));
        ((self.0.get() >> 17 & MOST) % MOST) as f64 / MOST as f64
    }
}
