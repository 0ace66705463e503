//! Loopback ports that belong to one test until it ends, whether or not its nodes run.

use quorate_platform::ReservedPort;
use std::cell::RefCell;
use std::net::{Ipv4Addr, SocketAddr};

thread_local! {
    /// Each test has a thread of its own.
    static RESERVED: RefCell<Vec<ReservedPort>> = const { RefCell::new(Vec::new()) };
}

pub fn free_addresses(count: usize) -> Vec<SocketAddr> {
    (0..count).map(|_| free_address_with(&[])).collect()
}

/// Also reserves the ports that a command derives from this one. A node without a file opens its
/// gRPC port plus 200 for Redis.
pub fn free_address_with(offsets: &[u16]) -> SocketAddr {
    let attempt = |_| {
        let first = ReservedPort::any(Ipv4Addr::LOCALHOST.into()).unwrap();
        let (address, mut all) = (first.address(), vec![first]);
        for offset in offsets {
            let port = address.port().checked_add(*offset)?;
            all.push(ReservedPort::at((address.ip(), port).into()).ok()?);
        }
        RESERVED.with_borrow_mut(|it| it.extend(all));
        Some(address)
    };
    (0..100_000).find_map(attempt).expect("no free ports")
}
