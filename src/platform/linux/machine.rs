//! The machine as this process can use it: within its CPU affinity and its cgroup's limits.

use super::cgroup;
use crate::CpuCounters;
use procfs::{CpuInfo, CpuPressure, CpuTime, Current, CurrentSI, KernelStats, Meminfo};
use rustix::thread::{CpuSet, sched_getaffinity};
use std::path::Path;

/// The model of the first CPU.
pub fn cpu_model() -> Option<String> {
    CpuInfo::current().ok()?.model_name(0).map(str::to_string)
}

/// The machine's memory, or the cgroup's limit if that is lower.
pub fn memory_bytes() -> Option<u64> {
    let total = Meminfo::current().ok()?.mem_total;
    Some(cgroup::memory_limit(&cgroup::folders("memory")).map_or(total, |it| it.min(total)))
}

/// The mount that holds a path, as in `ext4 on /dev/sda1`.
pub fn file_system(path: &Path) -> Option<String> {
    let path = path.canonicalize().ok()?;
    let mounts = procfs::mounts().ok()?.into_iter().filter(|it| path.starts_with(&it.fs_file));
    let mount = mounts.max_by_key(|it| it.fs_file.len())?;
    Some(format!("{} on {}", mount.fs_vfstype, mount.fs_spec))
}

/// The counters of the CPUs on which the calling thread may run.
pub fn cpu_counters() -> Option<CpuCounters> {
    let stats = KernelStats::current().ok()?;
    let (info, allowed) = (CpuInfo::current().ok()?, sched_getaffinity(None).ok()?);
    // Both files list the online CPUs in order, so a position need not be the CPU's number.
    let is_allowed = |position: usize| {
        let number = info.get_field(position, "processor").and_then(|it| it.parse().ok());
        let number = number.unwrap_or(position);
        number < CpuSet::MAX_CPU && allowed.is_set(number)
    };
    let cpus: Vec<_> = stats.cpu_time.iter().enumerate().filter(|it| is_allowed(it.0)).collect();
    let sum = |ticks: fn(&CpuTime) -> u64| cpus.iter().map(|it| ticks(it.1)).sum::<u64>() as f64;
    let ticks_per_second = procfs::ticks_per_second() as f64;
    Some(CpuCounters {
        ticks_per_second,
        busy: sum(|it| {
            it.user + it.nice + it.system + it.irq.unwrap_or(0) + it.softirq.unwrap_or(0)
        }),
        idle: sum(|it| it.idle + it.iowait.unwrap_or(0)),
        stolen: sum(|it| it.steal.unwrap_or(0)),
        throttled: cgroup::throttled_s(&cgroup::folders("cpu")) * ticks_per_second,
        forks: stats.processes as f64,
        waited_s: CpuPressure::current().ok().map(|it| it.some.total as f64 / 1e6),
        is_pinned: cpus.len() < stats.cpu_time.len(),
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use rustix::thread::{sched_getcpu, sched_setaffinity};

    #[test]
    fn only_the_allowed_cpus_are_counted() {
        let pinned = std::thread::spawn(|| {
            let mut one = CpuSet::new();
            one.set(sched_getcpu());
            sched_setaffinity(None, &one).unwrap();
            cpu_counters().unwrap()
        });
        let (pinned, all) = (pinned.join().unwrap(), KernelStats::current().unwrap().cpu_time);
        assert_eq!(pinned.is_pinned, all.len() > 1);
        let most_idle = all.iter().map(|it| it.idle + it.iowait.unwrap_or(0)).max().unwrap();
        assert!(pinned.idle <= most_idle as f64);
    }
}
