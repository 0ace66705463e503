//! Accepts connections, and completes their TLS handshakes.

use crate::Security;
use crate::access::note_denial;
use crate::grpc_port::{FIRST_FRAME, tune};
use quorate_security::{Acceptor, Stream};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// A node raises its limit of open files to this, as far as it may.
const OPEN_FILES: u64 = 1 << 20;

/// Connections that wait until they are accepted. Beyond it, a client tries again after a second.
const BACKLOG: i32 = 4_096;

/// After an error of the listening socket.
const PAUSE: Duration = Duration::from_millis(100);

pub struct Listener {
    socket: TcpListener,
    pub security: Arc<Security>,
}

impl Listener {
    pub fn new(socket: TcpListener, security: Arc<Security>) -> Listener {
        if let Err(error) = socket2::SockRef::from(&socket).listen(BACKLOG) {
            tracing::debug!("cannot raise the backlog of connections: {error}");
        }
        Listener { socket, security }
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

/// Completes the TLS handshake of a new connection, if it begins one.
pub async fn handshake(acceptor: Acceptor, tcp: TcpStream) -> io::Result<Stream> {
    let address = tcp.peer_addr().ok();
    let accepted = tokio::time::timeout(FIRST_FRAME, acceptor.accept(tcp)).await?;
    accepted.inspect_err(|error| {
        // Load balancers check a port by connecting and resetting.
        if error.kind() == io::ErrorKind::InvalidData {
            note_denial(address, error);
        }
    })
}

/// Logs ever fewer of them.
pub fn note_refusal(error: &dyn std::fmt::Display) {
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

pub fn file_limit() -> u64 {
    getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX)
}
