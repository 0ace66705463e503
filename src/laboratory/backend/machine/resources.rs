//! CPU time and memory of the nodes and of the load.

use quorate_drivers::exec::adapter_processes;
use quorate_report::record::ProcessUse;
use std::collections::BTreeMap;
use std::net::SocketAddr;

/// What a process has used since its start.
#[derive(Clone, Copy, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Usage {
    user_s: f64,
    system_s: f64,
    /// Both together. Only this is finer than the ticks of the kernel.
    total_s: f64,
    /// The part of it that a JVM's compiler threads took.
    jit_s: f64,
    peak_mib: f64,
}

/// The usage of processes by their names.
pub type Usages = BTreeMap<String, Usage>;

impl Usage {
    /// Of this process and the adapters that it has started.
    pub(crate) fn of_load() -> Option<Usage> {
        let adapters = adapter_processes().into_iter().filter_map(Usage::of);
        Some(adapters.fold(Usage::of(std::process::id())?, |sum, it| it.and(sum)))
    }

    /// None if there is no such process, or if the platform does not measure it.
    pub fn of(pid: u32) -> Option<Usage> {
        // A server's children work for it. Those of this process are the servers.
        let with_children = pid != std::process::id();
        let used = quorate_platform::process_usage(pid, with_children)?;
        let peak_mib = used.peak_resident_bytes as f64 / f64::from(1 << 20);
        Some(Usage {
            user_s: used.user_s,
            system_s: used.system_s,
            total_s: used.total_s,
            jit_s: jit_s(pid),
            peak_mib,
        })
    }

    /// Together with what another process of the same node used before or after.
    #[must_use]
    pub fn and(self, other: Usage) -> Usage {
        Usage {
            user_s: self.user_s + other.user_s,
            system_s: self.system_s + other.system_s,
            total_s: self.total_s + other.total_s,
            jit_s: self.jit_s + other.jit_s,
            peak_mib: self.peak_mib.max(other.peak_mib),
        }
    }
}

/// The CPU time of the threads that HotSpot names `C1 CompilerThread0` and so on. 0 in other
/// programs, and on platforms that do not list threads.
fn jit_s(pid: u32) -> f64 {
    let of_thread = |thread: std::fs::DirEntry| {
        let read = |name: &str| std::fs::read_to_string(thread.path().join(name)).ok();
        read("comm").filter(|name| name.contains(" CompilerThre"))?;
        read("schedstat")?.split(' ').next()?.parse::<u64>().ok()
    };
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    threads.filter_map(of_thread).sum::<u64>() as f64 / 1e9
}

/// The CPU time of all processes between two moments, and the part of their JIT compilers.
pub(crate) fn cpu_and_jit_s(begin: &Usages, end: &Usages) -> [f64; 2] {
    let grown = |part: fn(&Usage) -> f64| -> f64 {
        end.iter().map(|(name, it)| (part(it) - begin.get(name).map_or(0.0, part)).max(0.0)).sum()
    };
    [grown(|it| it.total_s), grown(|it| it.jit_s)]
}

/// Lets the peak of a process's memory count from here on, where the kernel allows it.
pub fn forget_peak(pid: u32) {
    quorate_platform::reset_peak_memory(pid);
}

/// What each process used between two moments.
pub fn used(begin: &Usages, end: Usages) -> Vec<ProcessUse> {
    let since = |(name, end): (String, Usage)| {
        let begin = begin.get(&name).copied().unwrap_or_default();
        let (user_s, system_s) = (end.user_s - begin.user_s, end.system_s - begin.system_s);
        let total_s = (end.total_s - begin.total_s).max(0.0);
        let of_system = if system_s > 0.0 { system_s / (user_s + system_s) } else { 0.0 };
        ProcessUse {
            name,
            cpu_user_s: total_s * (1.0 - of_system),
            cpu_system_s: total_s * of_system,
            resident_peak_mib: end.peak_mib,
        }
    };
    end.into_iter().map(since).collect()
}

/// The process that listens at an address of this machine, if this one may know it.
pub fn listener(address: SocketAddr) -> Option<u32> {
    quorate_platform::listening_process(address)
}

/// The program of a process, unless it is one of the stores. It may only forward their port.
pub fn other_program(pid: u32) -> Option<String> {
    let name = quorate_platform::process_name(pid)?;
    let is_store = ["quorate", "redis", "valkey", "etcd"].iter().any(|it| name.starts_with(it));
    (!is_store).then_some(name)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn time_between_two_ticks_is_counted() {
        let at = |total_s| Usages::from([("n1".into(), Usage { total_s, ..Usage::default() })]);
        assert_eq!(used(&at(0.0), at(0.004))[0].cpu_user_s, 0.004);
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn this_process_uses_cpu_and_memory() {
        let me = || Usages::from([("load".to_string(), Usage::of(std::process::id()).unwrap())]);
        let begin = me();
        while me()["load"].user_s <= begin["load"].user_s {
            std::hint::black_box((0..1_000_000u64).sum::<u64>());
        }
        let used = used(&begin, me());
        assert_eq!(used.len(), 1);
        assert!(used[0].cpu_user_s > 0.0);
        assert!(used[0].resident_peak_mib > 1.0);
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn the_process_behind_a_port_is_found() {
        let held = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = held.local_addr().unwrap();
        assert_eq!(listener(address), Some(std::process::id()));
        assert_eq!(listener(([127, 0, 0, 2], address.port()).into()), None);
        let any = std::net::TcpListener::bind("0.0.0.0:0").unwrap();
        let port = any.local_addr().unwrap().port();
        assert_eq!(listener(([127, 0, 0, 2], port).into()), Some(std::process::id()));
    }

    #[test]
    fn a_node_that_was_started_again_has_used_what_both_processes_did() {
        let usage = |user_s, peak_mib| Usage {
            user_s,
            system_s: 0.5,
            total_s: user_s + 0.5,
            jit_s: 0.25,
            peak_mib,
        };
        let begin = Usages::from([("n1".to_string(), usage(1.0, 30.0))]);
        let end = Usages::from([("n1".to_string(), usage(3.0, 40.0).and(usage(0.25, 20.0)))]);
        assert_eq!(cpu_and_jit_s(&begin, &end), [2.75, 0.25]);
        let used = used(&begin, end);
        assert_eq!((used[0].cpu_user_s, used[0].cpu_system_s), (2.25, 0.5));
        assert_eq!(used[0].resident_peak_mib, 40.0);
    }
}
