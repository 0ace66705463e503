//! Opens connections to nodes, with or without TLS.

use crate::credentials::{invalid, provider};
use crate::{ANY_NODE, Credentials, Secret, SecurityError, Stream, Subject};
use quorate_api::cluster::Hello;
use quorate_api::trace::Tracing;
use quorate_strategies::NodeId;
use rustls::ClientConfig;
use rustls::client::Resumption;
use rustls::pki_types::ServerName;
use rustls::sign::SingleCertAndKey;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio::net::ToSocketAddrs;
use tokio_rustls::TlsConnector;

/// How to connect and authenticate to nodes. The default is plaintext without credentials.
#[derive(Clone, Debug, Default)]
pub struct Connector {
    tls: Option<Arc<ClientConfig>>,
    token: Option<Secret>,
    single_address: bool,
    tracing: Tracing,
    /// If there are any, all connections go to these addresses, in turn.
    gateways: Arc<[SocketAddr]>,
    turn: Arc<AtomicUsize>,
}

impl Connector {
    /// Connects with TLS, and never falls back to plaintext.
    ///
    /// # Errors
    /// If a certificate or the key cannot be parsed.
    pub fn new(credentials: &Credentials) -> Result<Connector, SecurityError> {
        let builder = ClientConfig::builder_with_provider(provider())
            .with_safe_default_protocol_versions()
            .map_err(invalid)?
            .with_root_certificates(credentials.roots()?);
        let mut config = if credentials.certificate.is_some() {
            let own = SingleCertAndKey::from(credentials.certified_key()?);
            builder.with_client_cert_resolver(Arc::new(own))
        } else {
            builder.with_no_client_auth()
        };
        config.resumption = Resumption::disabled();
        Ok(Connector {
            tls: Some(Arc::new(config)),
            token: credentials.token.clone(),
            ..Connector::default()
        })
    }

    /// For HTTP and gRPC libraries. They must verify the name [`ANY_NODE`].
    pub fn tls(&self) -> Option<&Arc<ClientConfig>> {
        self.tls.as_ref()
    }

    /// Makes a client connect only to its seeds, as behind a load balancer or a port mapping. It
    /// also does so if it reaches no member at its advertised address. Any node may then coordinate
    /// a request, whichever one the client reports, and routes to a particular node fail.
    pub fn single_address(self, single_address: bool) -> Connector {
        Connector { single_address, ..self }
    }

    /// Makes a client ask for the traces of its requests, which `Client::take_traces` returns.
    pub fn tracing(self, tracing: Tracing) -> Connector {
        Connector { tracing, ..self }
    }

    /// Whether a client sends every request to the address that it was given.
    pub fn is_single_address(&self) -> bool {
        self.single_address
    }

    /// Connects to load balancers or mapped ports instead of the addresses that it is given.
    pub fn through(self, gateways: &[SocketAddr]) -> Connector {
        Connector { gateways: gateways.into(), ..self }
    }

    /// Whether a connection may reach any node.
    pub fn is_indirect(&self) -> bool {
        !self.gateways.is_empty()
    }

    /// The hello of a client, with its token.
    pub fn hello(&self) -> Hello {
        let mut hello = Hello::new(None);
        hello.token.clone_from(&self.token);
        hello.tracing = self.tracing;
        hello
    }

    /// Connects to `node`, or to any node. `limit` applies to TCP and again to the handshake.
    ///
    /// # Errors
    /// If nobody answers, or the certificate is not valid for that node.
    pub async fn connect(
        &self,
        address: impl ToSocketAddrs,
        node: Option<NodeId>,
        limit: Duration,
    ) -> io::Result<Stream> {
        let tcp = if self.is_indirect() {
            let mut gateways = self.gateways.to_vec();
            gateways.rotate_left(self.turn.fetch_add(1, Ordering::Relaxed) % self.gateways.len());
            quorate_wire::connect::connect(&gateways[..], limit).await?
        } else {
            quorate_wire::connect::connect(address, limit).await?
        };
        let Some(config) = &self.tls else { return Ok(Stream::from(tcp)) };
        let name = node.map_or(ANY_NODE.to_string(), |id| Subject::Node(id).dns_name());
        let name = ServerName::try_from(name).map_err(io::Error::other)?;
        let handshake = TlsConnector::from(Arc::clone(config)).connect(name, tcp);
        let tls = tokio::time::timeout(limit, handshake).await?.map_err(explain)?;
        Ok(Stream::encrypted(tls.into()))
    }
}

fn explain(error: io::Error) -> io::Error {
    let hint = match error.get_ref().and_then(|it| it.downcast_ref()) {
        Some(rustls::Error::InvalidMessage(_)) | None => "; does the node have `cluster.tls`?",
        Some(_) => "",
    };
    io::Error::new(error.kind(), format!("TLS handshake failed: {error}{hint}"))
}
