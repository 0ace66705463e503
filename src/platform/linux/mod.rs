//! The Linux implementation.

mod accounts;
mod cgroup;
mod clock;
mod machine;
mod process;

pub use accounts::*;
pub use clock::*;
pub use machine::*;
pub use process::*;

use rustix::fs::{Advice, AtFlags, CWD, FallocateFlags, FsWord, StatxFlags};
use rustix::fs::{fadvise, fallocate, fstatfs, makedev, statx};
use rustix::io::{Errno, ReadWriteFlags, pread, preadv2};
use socket2::{Domain, Socket, Type};
use std::fs::File;
use std::io;
use std::net::SocketAddr;
use std::num::NonZeroU64;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

/// Whether this platform reports the resource usage of processes and of the machine.
pub const MEASURES_USAGE: bool = true;

/// Reserves disk space. Where the file system cannot, later writes allocate it.
pub fn preallocate(file: &File, bytes: u64) {
    let _ = fallocate(file, FallocateFlags::empty(), 0, bytes);
}

/// Starts reading a range into the page cache.
pub fn read_ahead(file: &File, offset: u64, bytes: u64) {
    let _ = fadvise(file, offset, NonZeroU64::new(bytes), Advice::WillNeed);
}

/// The device and the inode to which a path leads. It does not ask for the file's times: since
/// Linux 6.13, the next write would then change them, and its fsync would also write the inode.
pub fn inode(path: &Path) -> io::Result<(u64, u64)> {
    match statx(CWD, path, AtFlags::empty(), StatxFlags::INO) {
        Ok(found) => Ok((makedev(found.stx_dev_major, found.stx_dev_minor), found.stx_ino)),
        Err(Errno::NOSYS) => path.metadata().map(|found| (found.dev(), found.ino())),
        Err(error) => Err(error.into()),
    }
}

/// Fills the buffer from the page cache. False if a page is missing, or if the file system cannot
/// read without waiting.
pub fn read_cached(file: &File, buffer: &mut [u8], offset: u64) -> bool {
    try_read(file, buffer, offset) == Ok(buffer.len())
}

/// Whether [`read_cached`] always fails for a file, as on overlayfs. The file must not be empty.
pub fn refuses_cached_reads(file: &File) -> bool {
    try_read(file, &mut [0], 0) == Err(Errno::OPNOTSUPP)
}

fn try_read(file: &File, buffer: &mut [u8], offset: u64) -> Result<usize, Errno> {
    const TMPFS_MAGIC: FsWord = 0x0102_1994;
    match preadv2(file, &mut [io::IoSliceMut::new(buffer)], offset, ReadWriteFlags::NOWAIT) {
        // It has no disk to wait for.
        Err(Errno::OPNOTSUPP) if fstatfs(file)?.f_type == TMPFS_MAGIC => {
            pread(file, buffer, offset)
        }
        result => result,
    }
}

/// Limits by how much the kernel may extend the calling thread's sleeps. The default is 50 µs.
pub fn set_timer_slack(nanoseconds: u64) {
    let _ = rustix::thread::set_current_timer_slack(NonZeroU64::new(nanoseconds));
}

/// Names the calling thread for `top` and profilers.
pub fn name_thread(name: &std::ffi::CStr) {
    let _ = rustix::thread::set_name(name);
}

/// Sets the nice value of the calling thread and of the threads that it starts.
pub fn set_thread_nice(nice: i32) -> io::Result<()> {
    Ok(rustix::process::setpriority_process(None, nice)?)
}

/// Closes a connection when sent data stays unacknowledged for this long.
pub fn set_unacknowledged_timeout(socket: &socket2::Socket, limit: Duration) -> io::Result<()> {
    socket.set_tcp_user_timeout(Some(limit))
}

/// The ports to try for a reservation. With 0, the kernel chooses.
pub(crate) fn candidate_ports() -> impl Iterator<Item = u16> {
    std::iter::once(0)
}

/// A socket that reserves a port. It does not listen, and allows reuse only once it is bound: so a
/// server can share the port, but no second claim.
pub(crate) fn claim_port(address: SocketAddr) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, None)?;
    socket.bind(&address.into())?;
    socket.set_reuse_address(true)?;
    Ok(socket)
}
