//! TLS for the driver, as one loopback port for each node.
//!
//! The driver's own TLS builds a second cryptography library, and verifies no host names.

use super::client::Failed;
use parking_lot::Mutex;
use scylla::errors::TranslationError;
use scylla::policies::address_translator::{AddressTranslator, UntranslatedPeer};
use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

const CONNECT_LIMIT: Duration = Duration::from_secs(5);

#[derive(Clone)]
struct Remote {
    tls: TlsConnector,
    address: SocketAddr,
    /// What its certificate must name.
    name: ServerName<'static>,
}

impl Remote {
    async fn connect(&self) -> io::Result<TlsStream<TcpStream>> {
        let connecting = async {
            let tcp = TcpStream::connect(self.address).await?;
            tcp.set_nodelay(true)?;
            self.tls.connect(self.name.clone(), tcp).await
        };
        tokio::time::timeout(CONNECT_LIMIT, connecting).await?
    }

    async fn forward(self, mut local: TcpStream) -> io::Result<(u64, u64)> {
        if quorate_platform::is_other_account(local.peer_addr(), local.local_addr()) {
            return Err(io::ErrorKind::PermissionDenied.into());
        }
        local.set_nodelay(true)?;
        tokio::io::copy_bidirectional(&mut local, &mut self.connect().await?).await
    }
}

pub struct Tunnels {
    /// At least one.
    seeds: Vec<Remote>,
    entrances: Mutex<BTreeMap<IpAddr, SocketAddr>>,
}

impl Tunnels {
    /// `servers` are the `addresses` as the user has named them, if at all.
    pub fn new(ca: &str, servers: &[String], addresses: &[SocketAddr]) -> Result<Self, Failed> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(CertificateDer::pem_slice_iter(ca.as_bytes()).flatten());
        let config = ClientConfig::builder_with_provider(quorate_security::provider());
        let config = config.with_safe_default_protocol_versions()?.with_root_certificates(roots);
        let tls = TlsConnector::from(Arc::new(config.with_no_client_auth()));
        let seed = |(at, &address): (usize, &SocketAddr)| {
            let host = servers.get(at).and_then(|it| it.rsplit_once(':'));
            let name = host.and_then(|it| it.0.to_string().try_into().ok());
            Remote { tls: tls.clone(), address, name: name.unwrap_or(address.ip().into()) }
        };
        let seeds = addresses.iter().enumerate().map(seed).collect();
        Ok(Tunnels { seeds, entrances: Mutex::default() })
    }

    /// Tries a handshake first, because the driver would only see a closed connection.
    pub async fn to_seeds(&self) -> Result<Vec<SocketAddr>, Failed> {
        let mut entrances = Vec::new();
        for seed in &self.seeds {
            seed.connect().await.map_err(|it| format!("TLS to {}: {it}", seed.address))?;
            entrances.push(self.to(seed.address.ip())?);
        }
        Ok(entrances)
    }

    /// The tunnel ends with the runtime.
    fn to(&self, node: IpAddr) -> io::Result<SocketAddr> {
        if let Some(entrance) = self.entrances.lock().get(&node) {
            return Ok(*entrance);
        }
        let Remote { tls, address, .. } = self.seeds[0].clone();
        let other = Remote { tls, address: (node, address.port()).into(), name: node.into() };
        let remote = self.seeds.iter().find(|it| it.address.ip() == node).cloned().unwrap_or(other);
        let listener = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        listener.set_nonblocking(true)?;
        let (entrance, listener) = (listener.local_addr()?, TcpListener::from_std(listener)?);
        tokio::spawn(async move {
            while let Ok((local, _)) = listener.accept().await {
                tokio::spawn(remote.clone().forward(local));
            }
        });
        self.entrances.lock().insert(node, entrance);
        Ok(entrance)
    }
}

#[tonic::async_trait]
impl AddressTranslator for Tunnels {
    async fn translate_address(
        &self,
        peer: &UntranslatedPeer,
    ) -> Result<SocketAddr, TranslationError> {
        self.to(peer.untranslated_address().ip()).map_err(|it| TranslationError::IoError(it.into()))
    }
}
