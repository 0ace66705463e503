//! Accepts connections, and completes their TLS handshakes.

use crate::access::note_denial;
use crate::access::security::Security;
use crate::budget::note_refusal;
use quorate_security::{Acceptor, Stream};
use socket2::{SockRef, TcpKeepalive};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

/// Connections that wait until they are accepted. Beyond it, a client tries again after a second.
const BACKLOG: i32 = 4_096;

/// After an error of the listening socket.
const PAUSE: Duration = Duration::from_millis(100);

/// How long a new connection may take until it has said what it is.
pub const FIRST_FRAME: Duration = Duration::from_secs(10);

pub struct Listener {
    socket: TcpListener,
    pub security: Arc<Security>,
}

impl Listener {
    pub fn new(socket: TcpListener, security: Arc<Security>) -> Listener {
        if let Err(error) = SockRef::from(&socket).listen(BACKLOG) {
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

/// Small frames leave at once, and a machine that is gone is noticed within half a minute.
pub fn tune(stream: &TcpStream) {
    let socket = SockRef::from(stream);
    let probes = TcpKeepalive::new().with_time(Duration::from_secs(10));
    let probes = probes.with_interval(Duration::from_secs(5));
    let set = socket.set_tcp_nodelay(true).and(socket.set_tcp_keepalive(&probes));
    let set =
        set.and(quorate_platform::set_unacknowledged_timeout(&socket, Duration::from_secs(20)));
    if let Err(error) = set {
        tracing::debug!("options of a socket: {error}");
    }
}
