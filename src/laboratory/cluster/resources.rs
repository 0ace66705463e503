//! CPU time and memory of the nodes and of the load, from /proc.

use quorate_report::trial::ProcessUse;
use std::collections::BTreeMap;
use std::fs;
use std::net::{IpAddr, SocketAddr};

/// What a process has used since its start.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Usage {
    user_s: f64,
    system_s: f64,
    /// Both together. Only this is finer than the ticks of the kernel.
    total_s: f64,
    peak_mib: f64,
}

/// The usage of processes by their names.
pub type Usages = BTreeMap<String, Usage>;

impl Usage {
    /// None if there is no such process.
    pub fn of(pid: u32) -> Option<Usage> {
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        // A server's children work for it. Those of this process are the servers.
        let with_children = pid != std::process::id();
        let (user_s, system_s) = cpu_seconds(&stat, ticks_per_second(), with_children)?;
        // That of the threads lacks those that have ended.
        let total_s = threads_s(pid).max(user_s + system_s);
        Some(Usage { user_s, system_s, total_s, peak_mib: peak_mib(pid).unwrap_or_default() })
    }

    /// Together with what another process of the same node used before or after.
    #[must_use]
    pub fn and(self, other: Usage) -> Usage {
        Usage {
            user_s: self.user_s + other.user_s,
            system_s: self.system_s + other.system_s,
            total_s: self.total_s + other.total_s,
            peak_mib: self.peak_mib.max(other.peak_mib),
        }
    }
}

/// Lets the peak of a process's memory count from here on, where the kernel allows it.
pub fn forget_peak(pid: u32) {
    // 5: reset the peak of the resident set (proc(5), clear_refs). Refused in some sandboxes: the
    // peak then counts from the start of the process.
    let _ = fs::write(format!("/proc/{pid}/clear_refs"), "5");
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
    let tables =
        ["/proc/net/tcp", "/proc/net/tcp6"].map(|it| fs::read_to_string(it).unwrap_or_default());
    let at = |ip: IpAddr| {
        let mut sockets = tables.iter().flat_map(|table| table.lines()).filter_map(socket);
        sockets.find(|(at, _)| *at == SocketAddr::new(ip, address.port())).map(|(_, it)| it)
    };
    let any_of_v4 = || at(IpAddr::from([0; 4])).filter(|_| address.is_ipv4());
    let socket = at(address.ip()).or_else(any_of_v4).or_else(|| at(IpAddr::from([0_u8; 16])))?;
    let wanted = format!("socket:[{socket}]");
    let ids = fs::read_dir("/proc").ok()?.flatten();
    ids.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).find(|pid: &u32| {
        let files = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
        files
            .filter_map(|file| fs::read_link(file.path()).ok())
            .any(|to| to.as_os_str() == &*wanted)
    })
}

/// The program of a process, unless it is one of the stores. It may only forward their port.
pub fn other_program(pid: u32) -> Option<String> {
    let name = fs::read_to_string(format!("/proc/{pid}/comm")).ok()?;
    let is_store = ["quorate", "redis", "etcd"].iter().any(|it| name.starts_with(it));
    (!is_store).then(|| name.trim().to_string())
}

/// The address and the socket of a line of proc(5) net/tcp, if it listens.
fn socket(line: &str) -> Option<(SocketAddr, &str)> {
    let fields: Vec<&str> = line.split_whitespace().collect();
    let (host, port) = fields.get(1).filter(|_| fields.get(3) == Some(&"0A"))?.split_once(':')?;
    // Words of four bytes, each in the order of this machine.
    let word = |at: usize| u32::from_str_radix(host.get(at..at + 8)?, 16).ok();
    let bytes: Vec<u8> = (0..).step_by(8).map_while(word).flat_map(u32::to_ne_bytes).collect();
    let v4 = <[u8; 4]>::try_from(&bytes[..]).map(IpAddr::from);
    let ip = v4.or_else(|_| <[u8; 16]>::try_from(&bytes[..]).map(IpAddr::from)).ok()?;
    Some((SocketAddr::new(ip.to_canonical(), u16::from_str_radix(port, 16).ok()?), fields.get(9)?))
}

/// For how long the threads of a process have run: the first field of their proc(5) schedstat.
fn threads_s(pid: u32) -> f64 {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let stats = threads.filter_map(|it| fs::read_to_string(it.path().join("schedstat")).ok());
    stats.filter_map(|stat| stat.split(' ').next()?.parse::<f64>().ok()).sum::<f64>() / 1e9
}

fn ticks_per_second() -> f64 {
    rustix::param::clock_ticks_per_second() as f64
}

/// Fields 14 to 17 of proc(5) stat: its own time, and that of ended children. They follow the
/// command's closing parenthesis, since the command may itself hold blanks and parentheses.
fn cpu_seconds(stat: &str, ticks_per_second: f64, with_children: bool) -> Option<(f64, f64)> {
    let mut fields = stat.rsplit_once(')')?.1.split_whitespace().skip(11);
    let mut next = || Some(fields.next()?.parse::<f64>().ok()? / ticks_per_second);
    let (user, system) = (next()?, next()?);
    Some(if with_children { (user + next()?, system + next()?) } else { (user, system) })
}

fn peak_mib(pid: u32) -> Option<f64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kib: f64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kib / 1024.0)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn the_commands_name_does_not_confuse_the_fields() {
        let stat = "12 (a) b) c) S 1 12 12 0 -1 4194304 100 0 0 0 250 50 100 25 20 0 1 0 99 1 1";
        assert_eq!(cpu_seconds(stat, 100.0, false), Some((2.5, 0.5)));
        assert_eq!(cpu_seconds(stat, 100.0, true), Some((3.5, 0.75)));
        assert_eq!(cpu_seconds("12 (a) S 1", 100.0, false), None);
    }

    #[test]
    fn time_between_two_ticks_is_counted() {
        let at = |total_s| Usages::from([("n1".into(), Usage { total_s, ..Usage::default() })]);
        assert_eq!(used(&at(0.0), at(0.004))[0].cpu_user_s, 0.004);
    }

    #[test]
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
        let usage =
            |user_s, peak_mib| Usage { user_s, system_s: 0.5, total_s: user_s + 0.5, peak_mib };
        let begin = Usages::from([("n1".to_string(), usage(1.0, 30.0))]);
        let end = Usages::from([("n1".to_string(), usage(3.0, 40.0).and(usage(0.25, 20.0)))]);
        let used = used(&begin, end);
        assert_eq!((used[0].cpu_user_s, used[0].cpu_system_s), (2.25, 0.5));
        assert_eq!(used[0].resident_peak_mib, 40.0);
    }
}
