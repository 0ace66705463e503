//! The wall clock, against which incarnations are checked.

use std::time::{SystemTime, UNIX_EPOCH};

/// Microseconds since 1970; 0 if the machine's clock stands before that.
pub fn wall_us() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_micros() as u64)
}
