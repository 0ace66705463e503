//! Which account has opened a connection on this machine, by an exact lookup in sock_diag(7).

use rustix::process::geteuid;
use socket2::{Domain, Protocol, Socket, Type};
use std::io::{self, Read};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::sync::{LazyLock, Mutex, PoisonError};

const AF_NETLINK: i32 = 16;
const NETLINK_SOCK_DIAG: i32 = 4;
const SOCK_DIAG_BY_FAMILY: u16 = 20;
const NLM_F_REQUEST: u16 = 1;
/// Also finds a socket that is bound to this device.
const LOOPBACK_DEVICE: u32 = 1;

/// None: a sandbox forbids the lookup, or the kernel lacks it. That kernel finds no socket, so a
/// known one is looked up first.
static KERNEL: LazyLock<Option<Mutex<Socket>>> = LazyLock::new(|| {
    let protocol = Some(Protocol::from(NETLINK_SOCK_DIAG));
    let kernel = Socket::new(Domain::from(AF_NETLINK), Type::DGRAM.nonblocking(), protocol).ok()?;
    let known = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).ok()?;
    owner(&kernel, known.local_addr().ok()?, (Ipv4Addr::UNSPECIFIED, 0).into())?;
    Some(kernel.into())
});

/// Whether [`is_other_account`] can tell.
pub fn tells_accounts() -> bool {
    KERNEL.is_some()
}

/// Whether a connection is not known to come from this process's account or from root. A socket
/// that its process has closed has no owner any more. False if the system cannot tell.
pub fn is_other_account(from: io::Result<SocketAddr>, to: io::Result<SocketAddr>) -> bool {
    let Some(kernel) = &*KERNEL else { return false };
    let kernel = kernel.lock().unwrap_or_else(PoisonError::into_inner);
    let found = from.ok().zip(to.ok()).and_then(|(from, to)| owner(&kernel, from, to));
    found.is_none_or(|uid| uid != 0 && uid != geteuid().as_raw())
}

/// The user id of the open TCP socket at `from` that is connected to `to`.
fn owner(mut kernel: &Socket, from: SocketAddr, to: SocketAddr) -> Option<u32> {
    kernel.send(&request(from, to)).ok()?;
    // The kernel has answered within that call: `nlmsghdr`, then `inet_diag_msg` or an error.
    let mut reply = [0; 88];
    let is_found = kernel.read(&mut reply).ok()? == reply.len()
        && reply[4..6] == SOCK_DIAG_BY_FAMILY.to_ne_bytes()
        // Without a connection, it describes whoever listens at `from`.
        && reply[22..24] == to.port().to_be_bytes();
    let [uid, inode] = [80, 84].map(|at| u32::from_ne_bytes([0, 1, 2, 3].map(|it| reply[at + it])));
    // A closed socket has no inode, and may be shown as root's.
    (is_found && inode != 0).then_some(uid)
}

/// `nlmsghdr`, then `inet_diag_req_v2`.
fn request(from: SocketAddr, to: SocketAddr) -> Vec<u8> {
    let [source, target] = [from, to].map(|it| it.ip().to_canonical());
    let family = if source.is_ipv4() { Domain::IPV4 } else { Domain::IPV6 };
    let octets = |ip| match ip {
        IpAddr::V4(ip) => (u128::from(ip.to_bits()) << 96).to_be_bytes(),
        IpAddr::V6(ip) => ip.octets(),
    };
    let (sequence_and_sender, all_states, no_cookie) = ([0; 8], [0xff; 4], [0xff; 8]);
    [
        &72_u32.to_ne_bytes()[..],
        &SOCK_DIAG_BY_FAMILY.to_ne_bytes(),
        &NLM_F_REQUEST.to_ne_bytes(),
        &sequence_and_sender,
        &[i32::from(family) as u8, i32::from(Protocol::TCP) as u8, 0, 0],
        &all_states,
        &from.port().to_be_bytes(),
        &to.port().to_be_bytes(),
        &octets(source),
        &octets(target),
        &LOOPBACK_DEVICE.to_ne_bytes(),
        &no_cookie,
    ]
    .concat()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use std::net::{Shutdown, TcpStream};

    #[test]
    fn a_connection_has_its_owner_until_it_is_closed() {
        assert!(tells_accounts());
        let (plain, mapped) = ("127.0.0.1", "::ffff:127.0.0.1");
        for (listens, dials) in [(plain, plain), (plain, mapped), (mapped, plain), ("::1", "::1")] {
            // Some machines have no IPv6.
            let ports = [listens, dials].map(|host| TcpListener::bind((host, 0)));
            let [Ok(listener), Ok(_)] = ports else { continue };
            let client =
                TcpStream::connect((dials, listener.local_addr().unwrap().port())).unwrap();
            let (server, from) = listener.accept().unwrap();
            let is_other = || is_other_account(Ok(from), server.local_addr());
            assert!(!is_other(), "{listens} {dials}");
            client.shutdown(Shutdown::Write).unwrap();
            assert!(!is_other());
            drop(client);
            assert!(is_other());
            // A listener does not stand in for a connection.
            assert!(is_other_account(listener.local_addr(), Ok((from.ip(), 1).into())));
        }
    }
}
