//! Accepts connections, but keeps file descriptors for the engine: if that cannot open a file, it
//! takes no more writes.

use super::grpc_port::tune;
use axum::extract::connect_info::Connected;
use axum::serve::IncomingStream;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::io;
use std::os::fd::AsRawFd;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// A node raises its limit of open files to this, as far as it may.
const OPEN_FILES: u64 = 16_384;

/// Each can hold half a MiB of headers.
const HTTP_CONNECTIONS: usize = 2_048;

/// After an error of the listening socket.
const PAUSE: Duration = Duration::from_millis(100);

/// Percent of the open files up to which HTTP and gRPC sessions get one.
pub const FOR_CLIENTS: u64 = 65;

/// The same for the port that peers use.
pub const FOR_PEERS: u64 = 75;

pub struct Listener {
    socket: TcpListener,
    percent: u64,
    refused: u64,
    open: Arc<()>,
}

/// Counts an HTTP connection until its last clone is dropped.
#[derive(Clone, Debug, Default)]
#[allow(clippy::redundant_allocation)]
pub struct Slot {
    _open: Arc<Arc<()>>,
}

impl Connected<IncomingStream<'_, Listener>> for Slot {
    fn connect_info(stream: IncomingStream<'_, Listener>) -> Slot {
        stream.remote_addr().clone()
    }
}

impl Listener {
    pub fn new(socket: TcpListener, percent: u64) -> Listener {
        Listener { socket, percent, refused: 0, open: Arc::default() }
    }

    fn admit(&self, stream: TcpStream) -> io::Result<(TcpStream, Slot)> {
        if Arc::strong_count(&self.open) > HTTP_CONNECTIONS {
            return Err(io::Error::other(format!("{HTTP_CONNECTIONS} are open over HTTP")));
        }
        check_room(&stream, self.percent)?;
        tune(&stream);
        Ok((stream, Slot { _open: Arc::new(Arc::clone(&self.open)) }))
    }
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
    type Addr = Slot;

    async fn accept(&mut self) -> (TcpStream, Slot) {
        loop {
            let accepted = self.socket.accept().await;
            if accepted.is_err() {
                tokio::time::sleep(PAUSE).await;
            }
            match accepted.and_then(|(stream, _)| self.admit(stream)) {
                Ok(admitted) => return admitted,
                Err(error) => {
                    self.refused += 1;
                    if self.refused.is_power_of_two() {
                        tracing::warn!(in_all = self.refused, "refused a connection: {error}");
                    }
                }
            }
        }
    }

    fn local_addr(&self) -> io::Result<Slot> {
        Ok(Slot::default())
    }
}
