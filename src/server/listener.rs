//! Accepts connections, but keeps file descriptors for the engine: if that cannot open a file, it
//! takes no more writes.

use super::grpc_port::tune;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::io;
use std::os::fd::AsRawFd;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// A node raises its limit of open files to this, as far as it may.
const OPEN_FILES: u64 = 16_384;

/// Connections that wait until they are accepted. Beyond it, a client tries again after a second.
const BACKLOG: i32 = 4_096;

/// After an error of the listening socket.
const PAUSE: Duration = Duration::from_millis(100);

/// Percent of the open files up to which clients get one.
pub const FOR_CLIENTS: u64 = 65;

/// The same for peers, and for connections that have not yet said what they are.
pub const FOR_PEERS: u64 = 75;

pub struct Listener {
    socket: TcpListener,
}

impl Listener {
    pub fn new(socket: TcpListener) -> Listener {
        if let Err(error) = socket2::SockRef::from(&socket).listen(BACKLOG) {
            tracing::debug!("cannot raise the backlog of connections: {error}");
        }
        Listener { socket }
    }

    pub async fn accept(&mut self) -> TcpStream {
        loop {
            match self.socket.accept().await {
                Ok((stream, _)) => {
                    tune(&stream);
                    return stream;
                }
                Err(error) => {
                    note_refusal(&error);
                    tokio::time::sleep(PAUSE).await;
                }
            }
        }
    }
}

/// Logs ever fewer of them.
pub fn note_refusal(error: &io::Error) {
    static REFUSED: AtomicU64 = AtomicU64::new(0);
    let in_all = REFUSED.fetch_add(1, Relaxed) + 1;
    if in_all.is_power_of_two() {
        tracing::warn!(in_all, "refused a connection: {error}");
    }
}

pub fn raise_limit() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let current = current.map(|it| it.max(OPEN_FILES).min(maximum.unwrap_or(u64::MAX)));
    if let Err(error) = setrlimit(Resource::Nofile, Rlimit { current, maximum }) {
        tracing::debug!("cannot raise the limit of open files: {error}");
    }
}

/// Gives a connection the descriptor of one that was closed for it. Otherwise the next connection
/// would find that one free, and make no room.
pub fn move_down(stream: TcpStream) -> io::Result<TcpStream> {
    TcpStream::from_std(stream.into_std()?.try_clone()?)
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
