//! The operating-system calls that differ between Linux and other Unix systems.
//!
//! `linux/` and `portable.rs` implement the same functions. The feature `portable` selects the
//! second on Linux, for tests. The other crates use only calls that every Unix system has.
//!
//! | kind | Linux | elsewhere |
//! |---|---|---|
//! | performance hints | `fallocate`, `fadvise`, timer slack, thread priority | no effect |
//! | reads from the page cache | `preadv2` with `RWF_NOWAIT` | always a miss |
//! | clocks | not slewed by NTP | `CLOCK_MONOTONIC` |
//! | exit with the parent | `PR_SET_PDEATHSIG` | a watchdog process |
//! | port reservation | a bound TCP socket | a UDP socket, below the ephemeral ports |
//! | the account behind a connection | sock_diag | unknown |
//! | hardware description | procfs, cgroups | sysinfo |
//! | resource usage | procfs, cgroups | `None` |
//!
//! # Caveats
//!
//! This crate is an implementation detail of quorate's other crates, not an API for programs.

#[cfg(all(target_os = "linux", not(feature = "portable")))]
mod linux;
#[cfg(all(target_os = "linux", not(feature = "portable")))]
pub use linux::*;

#[cfg(any(not(target_os = "linux"), feature = "portable"))]
mod portable;
#[cfg(any(not(target_os = "linux"), feature = "portable"))]
pub use portable::*;

mod port;
pub mod private;
pub use port::ReservedPort;

use rustix::time::{ClockId, clock_gettime};
use std::time::Duration;

/// The resources that a process has used since it started.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ProcessUsage {
    pub user_s: f64,
    pub system_s: f64,
    /// User and system time, at a finer resolution than the kernel's ticks.
    pub total_s: f64,
    pub peak_resident_bytes: u64,
}

/// One row of the process table. The counters include children that have exited.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ProcessEntry {
    pub id: u32,
    pub parent: u32,
    pub cpu_ticks: i64,
    /// Read from and written to disks, as far as this user may see it.
    pub disk_bytes: i64,
}

/// Counters since boot, summed over the CPUs on which this process may run.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct CpuCounters {
    pub ticks_per_second: f64,
    pub busy: f64,
    pub idle: f64,
    /// Ticks that the hypervisor withheld.
    pub stolen: f64,
    /// Ticks that a cgroup's CPU quota withheld. They overlap `busy` and `idle`.
    pub throttled: f64,
    /// Processes and threads started on the whole machine.
    pub forks: f64,
    /// Seconds in which some task waited for a CPU (pressure stall information).
    pub waited_s: Option<f64>,
    /// Whether the machine has other CPUs, on which this process may not run.
    pub is_pinned: bool,
}

#[inline]
fn read_clock(clock: ClockId) -> Duration {
    clock_gettime(clock).try_into().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use std::path::Path;

    #[test]
    fn the_hardware_is_described() {
        assert!(memory_bytes().unwrap() > 1 << 20);
        assert!(file_system(Path::new("/")).unwrap().contains(" on "));
        assert!(this_program().is_file());
    }

    #[test]
    #[cfg(all(target_os = "linux", not(feature = "portable")))]
    fn a_file_in_memory_is_read_without_another_thread() {
        use std::io::Write;
        let mut file = tempfile::tempfile_in("/dev/shm").unwrap();
        file.write_all(b"abc").unwrap();
        let mut buffer = [0; 2];
        assert!(!refuses_cached_reads(&file) && read_cached(&file, &mut buffer, 1));
        assert_eq!(&buffer, b"bc");
    }

    #[test]
    fn usage_is_measured_or_absent_but_never_zero() {
        let expected = MEASURES_USAGE.then_some(true);
        let usage = process_usage(std::process::id(), false);
        assert_eq!(usage.map(|it| it.peak_resident_bytes > 0), expected);
        assert_eq!(resident_bytes().map(|bytes| bytes > 0), expected);
        assert_eq!(cpu_counters().map(|it| it.busy > 0.0), expected);
        let own = process_table().into_iter().find(|it| it.id == std::process::id());
        assert_eq!(own.map(|it| it.parent == std::os::unix::process::parent_id()), expected);
    }
}
