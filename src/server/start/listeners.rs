//! Binds the ports of a node.

use crate::access::security::Security;
use crate::error::ServeError;
use crate::net::listener::Listener;
use quorate_config::{Address, NodeConfig};
use quorate_protocol::BadSettings;
use std::sync::Arc;
use tokio::net::TcpListener;

/// The sockets of a node, bound.
pub struct Listeners {
    pub grpc: Listener,
    pub http: Listener,
    pub redis: Option<Listener>,
}

impl Listeners {
    pub async fn bind(
        config: &NodeConfig,
        security: &Arc<Security>,
    ) -> Result<Listeners, ServeError> {
        let (grpc, http) = config.listens_at().ok_or(BadSettings::NotAMember(config.id))?;
        let bind = async |address: &Address, what: &'static str| {
            let listener = TcpListener::bind(address.to_string()).await;
            let listener = listener.map(|it| Listener::new(it, Arc::clone(security)));
            let address = address.clone();
            listener.map_err(|source| ServeError::Bind { address, what, source })
        };
        let (grpc, http) = (bind(grpc, "`grpc`").await?, bind(http, "`http`").await?);
        let redis = match config.listen.redis.as_ref() {
            Some(address) => Some(bind(address, "`listen.redis`").await?),
            None => None,
        };
        Ok(Listeners { grpc, http, redis })
    }
}

pub fn log_addresses(config: &NodeConfig) {
    if let Some((grpc, http)) = config.listens_at() {
        let redis = config.listen.redis.as_ref().map(tracing::field::display);
        tracing::info!(%grpc, %http, redis, data = %config.data.display(), "listening");
    }
}
