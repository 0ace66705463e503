//! Free ports for the nodes.

use super::Member;
use crate::error::Error;
use quorate_strategies::NodeId;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;

type Held = (TcpListener, TcpListener);

/// Members with free addresses, which are ours until the listeners are dropped.
pub(super) fn free_members(count: u16, dir: &Path) -> Result<(Vec<Held>, Vec<Member>), Error> {
    let (mut held, mut members) = (Vec::new(), Vec::new());
    for id in 1..=u64::from(count) {
        let ((grpc, first), (http, second)) = (free_port(dir)?, free_port(dir)?);
        held.push((first, second));
        members.push(Member { id: NodeId(id), grpc, http });
    }
    Ok((held, members))
}

/// A port of the kernel's choice, ours until the listener is dropped.
pub(super) fn free_port(dir: &Path) -> Result<(SocketAddr, TcpListener), Error> {
    let bind = || {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        std::io::Result::Ok((listener.local_addr()?, listener))
    };
    bind().map_err(Error::io("find a free port for the nodes of", dir))
}
