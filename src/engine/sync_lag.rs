//! Bounds what a power failure takes under `sync: interval` if the disk falls behind.

use parking_lot::Mutex;
use quorate_config::SyncPolicy;
use std::time::{Duration, Instant};

const MOST: Duration = Duration::from_secs(1);

/// Since when the thread that synchronises in the background has waited for the disk.
#[derive(Default)]
pub struct SyncLag(Mutex<Option<Instant>>);

impl SyncLag {
    pub fn during<T>(&self, work: impl FnOnce() -> T) -> T {
        *self.0.lock() = Some(Instant::now());
        let result = work();
        *self.0.lock() = None;
        result
    }

    /// Whether a commit with this policy must wait for the disk now.
    pub fn must_sync(&self, policy: SyncPolicy) -> bool {
        policy == SyncPolicy::Always || self.holds_up(policy)
    }

    /// Whether it must do so because of the lag.
    pub fn holds_up(&self, policy: SyncPolicy) -> bool {
        policy == SyncPolicy::Interval && self.0.lock().is_some_and(|since| since.elapsed() > MOST)
    }
}
