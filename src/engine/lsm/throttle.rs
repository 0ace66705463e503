//! The write throttle. If flushes and compactions are too slow, it delays commits a little, so that
//! they need not stop completely.
//!
//! ```text
//!   allowed rate
//!     ▲ no limit ────────┐
//!     │                  └─ 1.2 x the rate of compaction ─╲
//!     │                                                    ╲─ 0.2 x ─┐ stop
//!     └──────────────────┬───────────────────────────────────────────┬──► runs on level 0
//!                    `slowdown`                                    `stop`
//! ```
//!
//! Without a throttle, a client writes at full speed until memory or level 0 is full. Then it has
//! to wait for a whole compaction. RocksDB delays writes, too ("Write Stalls"), in fixed steps.
//! Here the allowed rate depends on the measured speed of the last flushes and compactions.
//!
//! There are two limits, and the lower one applies:
//!
//! * If only the active memtable has room, this room must last until the current flush has ended.
//! * If level 0 has many sorted runs, the allowed rate is the speed at which compactions empty
//!   level 0, times a factor. The factor falls from 1.2 to 0.2 as level 0 grows.

use super::flusher::Flusher;
use super::rate::Rate;
use super::shared::SharedState;
use quorate_storage::Stats;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

const UNLIMITED: u64 = u64::MAX;
/// The lowest rate to which commits are slowed down.
const LEAST_BYTES_PER_S: f64 = (1 << 20) as f64;
/// Shorter delays are added up until they reach this, because a short sleep is inefficient.
const LEAST_SLEEP_US: u64 = 500;
/// The longest delay of one commit.
const LONGEST_SLEEP_US: u64 = 20_000;

pub struct WriteThrottle {
    start: Instant,
    /// The rate of commits that level 0 allows, in bytes per second. [`UNLIMITED`] if level 0 has
    /// few runs.
    level0_limit: AtomicU64,
    /// How fast compaction empties level 0.
    level0_rate: Rate,
    /// Whether only the active memtable has room.
    last_memtable: AtomicBool,
    /// When the next commit is allowed, in microseconds since `start`.
    next_us: AtomicU64,
    slept_us: AtomicU64,
}

/// How much room the active memtable has, and how long the current flush will still take.
struct Room {
    bytes: u64,
    flush_left_us: u64,
}

impl Default for WriteThrottle {
    fn default() -> Self {
        WriteThrottle {
            start: Instant::now(),
            level0_limit: AtomicU64::new(UNLIMITED),
            level0_rate: Rate::default(),
            last_memtable: AtomicBool::new(false),
            next_us: AtomicU64::new(0),
            slept_us: AtomicU64::new(0),
        }
    }
}

impl WriteThrottle {
    /// Delays a commit of `bytes` bytes, if necessary.
    pub fn slow_down(&self, shared: &SharedState, flusher: &Flusher, bytes: usize) {
        if shared.options.inline || !self.is_limited() {
            return;
        }
        let room = || Room {
            bytes: shared
                .options
                .memtable_bytes
                .saturating_sub(shared.versions.current().active.bytes()),
            flush_left_us: flusher.left_us(),
        };
        let now_us = self.start.elapsed().as_micros() as u64;
        if let Some(wait) = self.reserve(now_us, bytes, room) {
            std::thread::sleep(wait);
            self.slept_us.fetch_add(wait.as_micros() as u64, Relaxed);
        }
    }

    /// A compaction has removed `bytes` from level 0.
    pub fn left_level0(&self, bytes: u64, took: Duration) {
        if bytes > 0 {
            self.level0_rate.measure(bytes, took);
        }
    }

    /// Computes the limits again. Must be called when the memtables or SSTables have changed.
    pub fn adjust(&self, shared: &SharedState) {
        let (current, options) = (shared.versions.current(), &shared.options);
        self.last_memtable.store(current.immutable.len() >= options.max_immutable, Relaxed);
        let (runs, slowdown) = (current.version.level0_runs(), options.level0_slowdown);
        let rate = self.level0_rate.bytes_per_s();
        let mut limit = UNLIMITED;
        if runs >= slowdown && rate > 0 {
            let range = options.level0_stop.saturating_sub(slowdown).max(1);
            let depth = (runs - slowdown) as f64 / range as f64;
            limit = (rate as f64 * (1.2 - depth.min(1.0))).max(LEAST_BYTES_PER_S) as u64;
        }
        self.level0_limit.store(limit, Relaxed);
    }

    /// Whether commits may have to wait.
    pub fn is_limited(&self) -> bool {
        self.last_memtable.load(Relaxed) || self.level0_limit.load(Relaxed) != UNLIMITED
    }

    /// The allowed rate of commits, in bytes per second.
    fn allowed(&self, room: impl FnOnce() -> Room) -> u64 {
        let level0_limit = self.level0_limit.load(Relaxed);
        if !self.last_memtable.load(Relaxed) {
            return level0_limit;
        }
        let Room { bytes, flush_left_us } = room();
        let shared_out = bytes as f64 * 1e6 / flush_left_us.max(1) as f64;
        level0_limit.min(shared_out.max(LEAST_BYTES_PER_S) as u64)
    }

    /// How long a commit of `bytes` bytes has to wait now.
    fn reserve(&self, now_us: u64, bytes: usize, room: impl FnOnce() -> Room) -> Option<Duration> {
        let allowed = self.allowed(room);
        if allowed == UNLIMITED {
            return None;
        }
        let cost_us = (bytes as f64 * 1e6 / allowed as f64) as u64;
        let after = |next: u64| Some(next.max(now_us).saturating_add(cost_us));
        let next = self.next_us.fetch_update(Relaxed, Relaxed, after).unwrap_or(now_us);
        let wait_us = next.saturating_sub(now_us);
        (wait_us >= LEAST_SLEEP_US).then(|| Duration::from_micros(wait_us.min(LONGEST_SLEEP_US)))
    }

    pub fn add_stats(&self, stats: &mut Stats) {
        stats.slowed_us = self.slept_us.load(Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    fn room(bytes: u64) -> Room {
        Room { bytes, flush_left_us: 640_000 }
    }

    #[test]
    fn the_less_room_the_slower_and_never_nothing() {
        let throttle = WriteThrottle::default();
        assert!(!throttle.is_limited());
        assert_eq!(throttle.allowed(|| room(0)), UNLIMITED, "there are other memtables");
        throttle.last_memtable.store(true, Relaxed);
        assert!(throttle.is_limited());
        assert_eq!(throttle.allowed(|| room(0)), LEAST_BYTES_PER_S as u64);
        let allowed = [64, 16, 4].map(|mib| throttle.allowed(|| room(mib * MIB)));
        assert!(allowed.is_sorted_by(|more, less| more > less), "{allowed:?}");
    }

    #[test]
    fn a_commit_waits_for_those_before_it_and_a_step_at_most() {
        let throttle = WriteThrottle::default();
        throttle.level0_limit.store(MIB, Relaxed);
        let reserve = |now_us, bytes| throttle.reserve(now_us, bytes, || room(0));
        assert_eq!(reserve(5_000, MIB as usize / 64), None, "the first is in time");
        assert_eq!(reserve(5_000, MIB as usize), Some(Duration::from_micros(15_625)));
        let longest = Some(Duration::from_micros(LONGEST_SLEEP_US));
        assert_eq!(reserve(5_000, 1), longest, "a second is due");
        assert_eq!(reserve(2_000_000, 1), None, "it has passed");
    }
}
