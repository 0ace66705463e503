//! Ports and requests to nodes. They go through the agent, so the runner needs no route to a node.

use super::http::has_handed_back;
use super::{Agent, http};
use quorate_experiment::common::error::Error;
use quorate_platform::ReservedPort;
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::time::Duration;

pub type Reserved = BTreeMap<SocketAddr, (ReservedPort, Option<TcpListener>)>;

fn failed(doing: &'static str, at: impl ToString) -> impl FnOnce(std::io::Error) -> Error {
    move |source| Error::Io { doing, path: at.to_string().into(), source }
}

impl Agent {
    /// Empty if the name is unknown.
    pub(super) fn resolve(&self, name: String) -> Result<Vec<IpAddr>, Error> {
        Ok((name, 0).to_socket_addrs().into_iter().flatten().map(|it| it.ip()).collect())
    }

    /// Holds a free port until it is released. It `listens` for probes, or is left to a server.
    pub(super) fn reserve_port(&self, host: IpAddr, listens: bool) -> Result<SocketAddr, Error> {
        let port = ReservedPort::any(host).map_err(failed("listen on", host))?;
        let address = port.address();
        let listener = listens.then(|| TcpListener::bind(address)).transpose();
        self.ports.lock().insert(address, (port, listener.map_err(failed("listen on", address))?));
        Ok(address)
    }

    pub(super) fn reserve_address(&self, address: SocketAddr) -> Result<(), Error> {
        let port = ReservedPort::at(address).map_err(failed("listen on", address))?;
        self.ports.lock().insert(address, (port, None));
        Ok(())
    }

    pub(super) fn release_ports(&self, addresses: Vec<SocketAddr>) -> Result<(), Error> {
        self.ports.lock().retain(|it, _| !addresses.contains(it));
        Ok(())
    }

    pub(super) fn probe(&self, address: SocketAddr, limit: Duration) -> Result<(), Error> {
        TcpStream::connect_timeout(&address, limit).map(drop).map_err(failed("connect to", address))
    }

    pub(super) fn http_get(
        &self,
        address: SocketAddr,
        path: String,
        limit: Duration,
    ) -> Result<(u16, String), Error> {
        http::get(address, &path, limit).map_err(failed("query", address))
    }

    pub(super) fn http_put(
        &self,
        address: SocketAddr,
        path: String,
        body: String,
        limit: Duration,
    ) -> Result<(u16, String), Error> {
        http::put(address, &path, &body, limit).map_err(failed("query", address))
    }

    pub(super) fn has_handed_back(&self, address: SocketAddr) -> Result<bool, Error> {
        Ok(has_handed_back(address))
    }
}
