//! The laboratory's HTTP client, with or without TLS.

use super::keyring;
use bytes::Bytes;
use http_body_util::Full;
use hyper_rustls::HttpsConnector;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::{Client, ResponseFuture};
use hyper_util::rt::TokioExecutor;
use std::net::SocketAddr;
use tonic::codegen::http;
use tonic::codegen::http::request;

/// Clones share their connections.
#[derive(Clone)]
pub enum Transport {
    Plain(Client<HttpConnector, Full<Bytes>>),
    Tls(Client<HttpsConnector<HttpConnector>, Full<Bytes>>),
}

impl Transport {
    /// For the cluster with these addresses.
    pub fn new(addresses: &[SocketAddr]) -> Result<Transport, String> {
        let (builder, mut tcp) = (Client::builder(TokioExecutor::new()), connector());
        let Some(tls) = keyring::connector(addresses)?.tls().cloned() else {
            return Ok(Transport::Plain(builder.build(tcp)));
        };
        tcp.enforce_http(false);
        Ok(Transport::Tls(builder.build(HttpsConnector::from((tcp, tls)))))
    }

    pub fn send(
        &self,
        request: request::Builder,
        address: SocketAddr,
        path: &str,
        body: Bytes,
    ) -> http::Result<ResponseFuture> {
        let over =
            |scheme: &str| request.uri(format!("{scheme}://{address}{path}")).body(Full::new(body));
        Ok(match self {
            Transport::Plain(client) => client.request(over("http")?),
            Transport::Tls(client) => client.request(over("https")?),
        })
    }
}

/// Disables Nagle's algorithm, as the clients of the other targets do.
pub fn connector() -> HttpConnector {
    let mut connector = HttpConnector::new();
    connector.set_nodelay(true);
    connector
}
