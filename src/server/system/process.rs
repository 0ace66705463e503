//! What the operating system and the allocator know of this process.

/// CPU and memory of this process.
#[derive(Clone, Copy, Debug, Default)]
pub struct Process {
    pub cpu_s: f64,
    pub resident_bytes: Option<u64>,
    /// Of the allocator; None where it is not jemalloc.
    pub allocated_bytes: Option<u64>,
}

impl Process {
    pub fn read() -> Self {
        let cpu = rustix::time::clock_gettime(rustix::time::ClockId::ProcessCPUTime);
        Process {
            cpu_s: cpu.tv_sec as f64 + cpu.tv_nsec as f64 / 1e9,
            resident_bytes: quorate_platform::resident_bytes(),
            allocated_bytes: allocated(),
        }
    }
}

#[cfg(feature = "jemalloc")]
fn allocated() -> Option<u64> {
    tikv_jemalloc_ctl::epoch::advance().ok()?;
    let allocated = tikv_jemalloc_ctl::stats::allocated::read().ok()? as u64;
    (allocated > 0).then_some(allocated)
}

#[cfg(not(feature = "jemalloc"))]
fn allocated() -> Option<u64> {
    None
}
