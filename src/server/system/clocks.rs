//! The clocks of a node. The protocol gets its time only from here.

use parking_lot::Mutex;
use quorate_faults::{Clock, ClockFault};
use quorate_platform::since_boot_us;
use quorate_protocol::{Now, Uptime};
use rustix::time::{ClockId, clock_gettime};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use xxhash_rust::xxh3::xxh3_64;

/// Reads both clocks. Monotonic time counts from the start of the process.
#[derive(Clone, Copy, Debug)]
pub struct Clocks {
    start_us: u64,
    /// Only of a node that allows faults.
    skew: Option<&'static Skew>,
}

/// How wrong the clocks are, and whether they ever were.
#[derive(Debug, Default)]
struct Skew {
    wrong: AtomicBool,
    clock: Mutex<Clock>,
}

/// Only Linux names its boots.
pub fn uptime(now: Now) -> Uptime {
    let boot = std::fs::read("/proc/sys/kernel/random/boot_id").map_or(0, |it| xxh3_64(&it));
    Uptime { boot, offset_us: since_boot_us().saturating_sub(now.mono_us) }
}

impl Clocks {
    pub fn start() -> Self {
        Clocks { start_us: since_boot_us(), skew: None }
    }

    /// Clocks that can be made wrong.
    pub fn with_faults() -> Self {
        // The clocks of a process are as old as it is.
        Clocks { skew: Some(Box::leak(Box::default())), ..Clocks::start() }
    }

    /// Makes the clocks wrong, or right again. No effect on clocks without faults.
    pub fn set_fault(&self, fault: ClockFault) {
        let is_news = |skew: &&Skew| fault != ClockFault::default() || skew.wrong.load(Relaxed);
        if let Some(skew) = self.skew.filter(is_news) {
            skew.clock.lock().set_fault(self.true_us(), fault);
            skew.wrong.store(true, Relaxed);
        }
    }

    /// Both clocks. Every input of a batch shares them.
    pub fn now(&self) -> Now {
        let (mono_us, wall_us) = (self.true_us(), wall_us());
        match self.clock() {
            None => Now { mono_us, wall_us },
            Some(clock) => {
                let wall_us = clock.wall_us(mono_us, wall_us);
                Now { mono_us: clock.mono_us(mono_us), wall_us }
            }
        }
    }

    /// The true time at which the monotonic clock shows this.
    pub fn true_us_of(&self, mono_us: u64) -> u64 {
        self.clock().map_or(mono_us, |clock| clock.true_us(mono_us))
    }

    fn clock(&self) -> Option<Clock> {
        let skew = self.skew.filter(|skew| skew.wrong.load(Relaxed))?;
        Some(*skew.clock.lock())
    }

    /// Microseconds since the start that no fault changes.
    pub fn true_us(&self) -> u64 {
        since_boot_us().wrapping_sub(self.start_us)
    }

    /// How long it is until a true time.
    pub fn until(&self, true_us: u64) -> Duration {
        Duration::from_micros(true_us.saturating_sub(self.true_us()))
    }
}

fn read_us(clock: ClockId) -> i64 {
    let now = clock_gettime(clock);
    now.tv_sec * 1_000_000 + now.tv_nsec / 1_000
}

/// Microseconds since 1970; 0 if the machine's clock stands before that.
pub fn wall_us() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_micros() as u64)
}

/// The same in all processes of a machine, whatever faults they were ordered.
pub fn machine_us() -> i64 {
    read_us(ClockId::Monotonic)
}

/// The processor time that the calling thread has used.
pub fn thread_cpu_us() -> u64 {
    read_us(ClockId::ThreadCPUTime) as u64
}
