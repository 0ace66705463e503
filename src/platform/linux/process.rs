//! Single processes: their lifetime and their resource usage.

use crate::{ProcessEntry, ProcessUsage};
use procfs::net::TcpState;
use procfs::process::{ClearRefs, FDTarget, Process, all_processes};
use rustix::process::{Signal, set_parent_process_death_signal};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

/// The running program, even if its file has been replaced since.
pub fn this_program() -> PathBuf {
    PathBuf::from("/proc/self/exe")
}

/// Has this process killed when the thread that started it exits. The request survives `exec`.
pub fn die_with_parent() -> io::Result<()> {
    Ok(set_parent_process_death_signal(Some(Signal::KILL))?)
}

fn process(pid: u32) -> Option<Process> {
    Process::new(pid.try_into().ok()?).ok()
}

/// With `with_children`, the CPU time includes children that have exited.
pub fn process_usage(pid: u32, with_children: bool) -> Option<ProcessUsage> {
    let process = process(pid)?;
    let stat = process.stat().ok()?;
    let seconds = |own: u64, children: i64| {
        let children = if with_children { children } else { 0 };
        (own as f64 + children as f64) / procfs::ticks_per_second() as f64
    };
    let (user_s, system_s) = (seconds(stat.utime, stat.cutime), seconds(stat.stime, stat.cstime));
    let threads = process.tasks().ok()?.flatten().filter_map(|thread| thread.schedstat().ok());
    let threads_ns: u64 = threads.map(|it| it.sum_exec_runtime).sum();
    // The scheduler's count is finer, but omits threads that have exited.
    let total_s = (threads_ns as f64 / 1e9).max(user_s + system_s);
    // A zombie has no memory any more, but its CPU time still counts.
    let peak_resident_bytes = process.status().ok()?.vmhwm.unwrap_or_default() * 1024;
    Some(ProcessUsage { user_s, system_s, total_s, peak_resident_bytes })
}

/// Restarts the measurement of peak memory. Some sandboxes refuse; the earlier peak then stays.
pub fn reset_peak_memory(pid: u32) {
    let _ = process(pid).map(|it| it.clear_refs(ClearRefs::PeakRSS));
}

/// The resident memory of this process.
pub fn resident_bytes() -> Option<u64> {
    Some(Process::myself().ok()?.status().ok()?.vmrss? * 1024)
}

/// The name of the program that a process runs.
pub fn process_name(pid: u32) -> Option<String> {
    Some(process(pid)?.stat().ok()?.comm)
}

/// All processes that this one may see.
pub fn process_table() -> Vec<ProcessEntry> {
    let entry = |process: Process| {
        let stat = process.stat().ok()?;
        let disk_bytes = process.io().map_or(0, |io| {
            (io.read_bytes + io.write_bytes) as i64 - io.cancelled_write_bytes as i64
        });
        let cpu_ticks = (stat.utime + stat.stime) as i64 + stat.cutime + stat.cstime;
        Some(ProcessEntry { id: stat.pid as u32, parent: stat.ppid as u32, cpu_ticks, disk_bytes })
    };
    all_processes().into_iter().flatten().flatten().filter_map(entry).collect()
}

/// The process that listens at a local address, if this one may see it.
pub fn listening_process(address: SocketAddr) -> Option<u32> {
    let sockets: Vec<_> = [procfs::net::tcp(), procfs::net::tcp6()]
        .into_iter()
        .flatten()
        .flatten()
        .filter(|it| it.state == TcpState::Listen && it.local_address.port() == address.port())
        .collect();
    let at = |ip: IpAddr| sockets.iter().find(|it| it.local_address.ip().to_canonical() == ip);
    let any_v4 = || at(IpAddr::from([0; 4])).filter(|_| address.is_ipv4());
    let socket = at(address.ip()).or_else(any_v4).or_else(|| at(IpAddr::from([0_u8; 16])))?;
    let owner = all_processes().ok()?.flatten().find(|process| {
        let mut files = process.fd().into_iter().flatten().flatten();
        files.any(|file| matches!(file.target, FDTarget::Socket(inode) if inode == socket.inode))
    })?;
    Some(owner.pid() as u32)
}
