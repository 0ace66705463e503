//! A compaction needs space for its output before its inputs can go, and nobody knows how much
//! before it ends. So it watches the free space, and gives up before commits and flushes lack any.

use crate::lsm::shared::SharedState;
use std::time::{Duration, Instant};

/// A compaction leaves room for so many flushes, beside those of the present memtables.
const FLUSHES: u64 = 3;
/// After giving up, compactions pause for so many times as long as the attempt took.
const PAUSE_TIMES: u32 = 20;
const LEAST_PAUSE: Duration = Duration::from_secs(60);

/// What is left once the memtables are flushed.
fn left_bytes(shared: &SharedState) -> u64 {
    let current = shared.versions.current();
    let memtables = std::iter::once(&current.active).chain(&current.immutable);
    let unflushed = memtables.map(|memtable| memtable.bytes()).sum();
    (shared.options.space.bytes)(shared.folder.path()).saturating_sub(unflushed)
}

/// Spares count, since they can go at any time.
fn free_bytes(shared: &SharedState) -> u64 {
    left_bytes(shared).saturating_add(shared.versions.spares.bytes())
}

/// The free space that a compaction leaves to others.
#[derive(Clone, Copy)]
pub struct Floor {
    at_start: u64,
}

impl Floor {
    pub fn now(shared: &SharedState) -> Floor {
        Floor { at_start: free_bytes(shared) }
    }

    fn bytes(self, shared: &SharedState) -> u64 {
        shared.options.space.floor(self.at_start, FLUSHES * shared.options.memtable_bytes)
    }

    /// How much may be written between two looks at the disk.
    pub(crate) fn step_bytes(self, shared: &SharedState) -> u64 {
        (self.bytes(shared) / 8).min(4 << 20)
    }

    /// Deletes the spares before it says yes.
    pub fn is_reached(self, shared: &SharedState) -> bool {
        let is_below = || left_bytes(shared) <= self.bytes(shared);
        is_below() && {
            shared.versions.spares.release();
            is_below()
        }
    }
}

/// No compaction starts for a while, unless the disk gets more space.
#[derive(Debug)]
pub struct Pause {
    until: Instant,
    free_bytes: u64,
}

impl Pause {
    /// After an attempt that `took` so long, and whose output has become spares.
    pub fn after(shared: &SharedState, took: Duration) -> Pause {
        shared.versions.spares.release();
        let (free_bytes, pause) = (free_bytes(shared), LEAST_PAUSE.max(took * PAUSE_TIMES));
        tracing::warn!(
            free_mib = free_bytes >> 20,
            pause_s = pause.as_secs(),
            "a compaction does not fit on the disk; reads get slower until there is more space"
        );
        Pause { until: Instant::now() + pause, free_bytes }
    }

    pub fn is_over(&self, shared: &SharedState) -> bool {
        let more = free_bytes(shared).saturating_sub(self.free_bytes);
        Instant::now() >= self.until || more > FLUSHES * shared.options.memtable_bytes
    }
}
