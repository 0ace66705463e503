//! The Redis ports of `quorate dev`, and of `quorate serve` without a file.

use crate::cli::output::say;
use std::net::{Ipv4Addr, SocketAddr};
use tokio::net::TcpSocket;

const DEFAULT_GRPC: u16 = 7101;
const USUAL: u16 = 6379;
/// From the gRPC port, where the usual port does not apply.
const OFFSET: u16 = 200;

/// The first of `count` free ports on a loopback address. A taken default is no reason not to
/// start, but the user must know that Redis clients would reach another server there.
pub fn choose(host: Ipv4Addr, grpc: u16, count: u16) -> Option<u16> {
    let candidates = [(grpc == DEFAULT_GRPC).then_some(USUAL), grpc.checked_add(OFFSET)];
    let mut taken = None;
    let chosen = candidates.into_iter().flatten().find(|first| {
        let busy = (*first..=first.saturating_add(count - 1)).find(|it| !is_free(host, *it));
        taken = taken.or(busy);
        busy.is_none()
    });
    if let Some(taken) = taken {
        let instead = chosen.map_or("off".into(), |it| format!("on port {it} (redis-cli -p {it})"));
        say(format!("warning: port {taken} is in use, so the Redis protocol is {instead}"));
    }
    chosen
}

/// Binds without listening. On BSD, only the wildcard address conflicts with a server that listens
/// on all interfaces.
fn is_free(host: Ipv4Addr, port: u16) -> bool {
    let bind = |host: Ipv4Addr| {
        let socket = TcpSocket::new_v4()?;
        socket.set_reuseaddr(true)?;
        socket.bind(SocketAddr::from((host, port)))
    };
    bind(host).is_ok() && (cfg!(target_os = "linux") || bind(Ipv4Addr::UNSPECIFIED).is_ok())
}
