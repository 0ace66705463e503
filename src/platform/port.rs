//! Ports that stay free for a server, before it starts and while it restarts.

use socket2::Socket;
use std::io;
use std::net::{IpAddr, SocketAddr};

/// A TCP port that no outgoing connection, `bind` to port 0 or other reservation gets, in any
/// process, until this is dropped.
///
/// A server can listen on it with `SO_REUSEADDR`, as is usual. Without one, connections are
/// refused.
#[derive(Debug)]
#[non_exhaustive]
pub struct ReservedPort {
    address: SocketAddr,
    _claim: Socket,
}

impl ReservedPort {
    /// Reserves some free port.
    pub fn any(host: IpAddr) -> io::Result<ReservedPort> {
        for port in crate::candidate_ports() {
            match ReservedPort::at((host, port).into()) {
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
                outcome => return outcome,
            }
        }
        Err(io::ErrorKind::AddrInUse.into())
    }

    /// Reserves this port, unless it is in use or reserved.
    pub fn at(address: SocketAddr) -> io::Result<ReservedPort> {
        let claim = crate::claim_port(address)?;
        let address = claim.local_addr()?.as_socket().ok_or(io::ErrorKind::AddrNotAvailable)?;
        Ok(ReservedPort { address, _claim: claim })
    }

    pub fn address(&self) -> SocketAddr {
        self.address
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use std::net::{Ipv4Addr, TcpListener, TcpStream};

    #[test]
    fn a_port_stays_reserved_while_its_server_restarts() {
        let reserved = ReservedPort::any(Ipv4Addr::LOCALHOST.into()).unwrap();
        let at = reserved.address();
        for _ in 0..3 {
            assert_eq!(ReservedPort::at(at).unwrap_err().kind(), io::ErrorKind::AddrInUse);
            let refused = TcpStream::connect(at).unwrap_err();
            assert_eq!(refused.kind(), io::ErrorKind::ConnectionRefused);
            let server = TcpListener::bind(at).unwrap();
            let _client = TcpStream::connect(at).unwrap();
            server.accept().unwrap();
        }
    }

    #[test]
    fn the_system_gives_a_reserved_port_to_nobody() {
        let reserved = [(); 100].map(|()| ReservedPort::any(Ipv4Addr::LOCALHOST.into()).unwrap());
        for _ in 0..2_000 {
            let given = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
            assert!(reserved.iter().all(|it| it.address() != given));
        }
    }
}
