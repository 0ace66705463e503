//! Our own cluster, through its client library.

use crate::{Connecting, Endpoints, OPEN_LIMIT, Store, keyring};
use quorate_api::Request;
use quorate_client::{Client, Locality, Options, Route, Sink};
use quorate_security::{Connector, Credentials};
use std::sync::Arc;

/// Without `credentials`, it uses those in the [`keyring`].
pub fn connect(
    servers: Endpoints,
    credentials: Option<Credentials>,
    is_sloppy: bool,
) -> Connecting<'static> {
    let options = Options {
        connections_per_node: servers.connections,
        timeout_ms: servers.timeout_ms(),
        in_flight: OPEN_LIMIT as usize,
        // What a retry would hide is what is measured.
        retry_share: 0.0,
        // A node that hangs would get less of the load, and fail less, than one that refuses.
        avoids_slow: false,
        // A longer pause would count as an outage of the store.
        reconnect_ms: 20,
        asks_non_replicas: is_sloppy,
        ..Options::default()
    };
    Box::pin(async move {
        let connector = match credentials {
            Some(credentials) => Connector::new(&credentials).map_err(|it| it.to_string())?,
            None => keyring::connector(&servers.addresses)?,
        };
        let client = Client::connect_with(&servers.addresses, options, connector).await;
        let client = match &servers.data_center {
            Some(name) => client.and_then(|it| it.located(Locality::new(name))),
            None => client,
        };
        client.map(|client| Arc::new(client) as Arc<dyn Store>).map_err(|it| it.to_string())
    })
}

impl Store for Client {
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        Client::submit(self, tag, request, route, sink);
    }
}
