//! The fallbacks for Unix systems other than Linux. `linux/` documents each function.

use crate::{CpuCounters, ProcessEntry, ProcessUsage, read_clock};
use rustix::time::ClockId;
use socket2::{Domain, Socket, Type};
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::net::SocketAddr;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;
use sysinfo::{CpuRefreshKind, Disks, System};

pub const MEASURES_USAGE: bool = false;

pub fn preallocate(_file: &File, _bytes: u64) {}

pub fn read_ahead(_file: &File, _offset: u64, _bytes: u64) {}

pub fn inode(path: &Path) -> io::Result<(u64, u64)> {
    path.metadata().map(|found| (found.dev(), found.ino()))
}

pub fn read_cached(_file: &File, _buffer: &mut [u8], _offset: u64) -> bool {
    false
}

/// No file system would do better here.
pub fn refuses_cached_reads(_file: &File) -> bool {
    false
}

/// Ephemeral ports begin at 10,000 on FreeBSD, and at 49,152 on macOS.
pub(crate) fn candidate_ports() -> impl Iterator<Item = u16> {
    let first = 7_500 + RandomState::new().hash_one(()) as u16 % 2_250;
    (first..9_750).chain(7_500..first)
}

/// BSD lets no server share a bound TCP port, so the UDP port of that number serves as a lock.
pub(crate) fn claim_port(address: SocketAddr) -> io::Result<Socket> {
    let lock = std::net::UdpSocket::bind(address)?;
    let probe = Socket::new(Domain::for_address(address), Type::STREAM, None)?;
    probe.set_reuse_address(true)?;
    probe.bind(&address.into())?;
    Ok(lock.into())
}

pub fn set_timer_slack(_nanoseconds: u64) {}

pub fn name_thread(_name: &std::ffi::CStr) {}

/// No effect: POSIX would lower the priority of the whole process.
pub fn set_thread_nice(_nice: i32) -> io::Result<()> {
    Ok(())
}

/// No effect: TCP's own retransmission timeout applies.
pub fn set_unacknowledged_timeout(_socket: &socket2::Socket, _limit: Duration) -> io::Result<()> {
    Ok(())
}

pub fn tells_accounts() -> bool {
    false
}

pub fn is_other_account(_from: io::Result<SocketAddr>, _to: io::Result<SocketAddr>) -> bool {
    false
}

pub fn unslewed() -> Duration {
    read_clock(ClockId::Monotonic)
}

/// On macOS this clock continues while the machine sleeps.
pub fn since_boot_us() -> u64 {
    unslewed().as_micros() as u64
}

pub fn this_program() -> PathBuf {
    std::env::current_exe().unwrap_or_else(|_| std::env::args_os().take(1).collect())
}

/// Starts a watchdog that kills this process within a second of its parent's exit. It is a
/// process because a thread would neither survive `exec` nor run while this process is stopped.
pub fn die_with_parent() -> io::Result<()> {
    const WATCHDOG: &str = r#"trap '' HUP INT
        while kill -0 "$1"; do kill -0 "$2" || { kill -9 "$1"; exit; }; sleep 1; done"#;
    let ids = [std::process::id(), std::os::unix::process::parent_id()];
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", WATCHDOG, "quorate-watchdog"]).args(ids.map(|id| id.to_string()));
    shell.env("PATH", "/bin:/usr/bin");
    shell.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().map(drop)
}

pub fn process_usage(_pid: u32, _with_children: bool) -> Option<ProcessUsage> {
    None
}

pub fn reset_peak_memory(_pid: u32) {}

pub fn resident_bytes() -> Option<u64> {
    None
}

pub fn process_name(_pid: u32) -> Option<String> {
    None
}

pub fn process_table() -> Vec<ProcessEntry> {
    Vec::new()
}

pub fn listening_process(_address: SocketAddr) -> Option<u32> {
    None
}

pub fn cpu_counters() -> Option<CpuCounters> {
    None
}

pub fn cpu_model() -> Option<String> {
    let mut system = System::new().ok()?;
    system.refresh_cpu_list(CpuRefreshKind::nothing());
    Some(system.cpus().first()?.brand().to_string()).filter(|brand| !brand.is_empty())
}

pub fn memory_bytes() -> Option<u64> {
    let mut system = System::new().ok()?;
    system.refresh_memory();
    Some(system.total_memory()).filter(|bytes| *bytes > 0)
}

pub fn file_system(path: &Path) -> Option<String> {
    let (path, disks) = (path.canonicalize().ok()?, Disks::new_with_refreshed_list().ok()?);
    let holding = disks.iter().filter(|disk| path.starts_with(disk.mount_point()));
    let disk = holding.max_by_key(|disk| disk.mount_point().as_os_str().len())?;
    Some(format!("{} on {}", disk.file_system().display(), disk.name().display()))
}
