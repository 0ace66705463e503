//! Accepts connections, but keeps file descriptors for the engine: if that cannot open a file, it
//! takes no more writes.

use super::grpc_port::tune;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::io;
use std::net::SocketAddr;
use std::os::fd::AsRawFd;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// A node raises its limit of open files to this, as far as it may.
const OPEN_FILES: u64 = 16_384;

/// After an error of the listening socket.
const PAUSE: Duration = Duration::from_millis(100);

/// Percent of the open files up to which HTTP and gRPC sessions get one.
pub const FOR_CLIENTS: u64 = 65;

/// The same for the port that peers use.
pub const FOR_PEERS: u64 = 75;

pub struct Listener {
    pub socket: TcpListener,
    pub percent: u64,
    pub refused: u64,
}

pub fn raise_limit() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let current = current.map(|it| it.max(OPEN_FILES).min(maximum.unwrap_or(u64::MAX)));
    if let Err(error) = setrlimit(Resource::Nofile, Rlimit { current, maximum }) {
        tracing::debug!("cannot raise the limit of open files: {error}");
    }
}

/// A new descriptor has the lowest free number, so at least as many files are open.
pub fn check_room(new: &impl AsRawFd, percent: u64) -> io::Result<()> {
    match getrlimit(Resource::Nofile).current {
        Some(limit) if new.as_raw_fd() as u64 >= limit.saturating_mul(percent) / 100 => Err(
            io::Error::other(format!("too many connections for {limit} open files (ulimit -n)")),
        ),
        _ => Ok(()),
    }
}

impl axum::serve::Listener for Listener {
    type Io = TcpStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (TcpStream, SocketAddr) {
        loop {
            let accepted = self.socket.accept().await;
            if accepted.is_err() {
                tokio::time::sleep(PAUSE).await;
            }
            match accepted.and_then(|it| check_room(&it.0, self.percent).map(|()| it)) {
                Ok(accepted) => {
                    tune(&accepted.0);
                    return accepted;
                }
                Err(error) => {
                    self.refused += 1;
                    if self.refused.is_power_of_two() {
                        tracing::warn!(in_all = self.refused, "refused a connection: {error}");
                    }
                }
            }
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }
}
