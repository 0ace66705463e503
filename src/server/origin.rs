//! Notices the data of another node or cluster, which repair would spread over healthy replicas.
//!
//! Two clusters may have the same ids and settings, but they do not run at the same addresses. The
//! mark is kept in the engine, so it goes wherever the data is copied to.

use super::ServeError;
use quorate_config::{NodeConfig, SyncPolicy};
use quorate_engine::{Engine, Write};
use quorate_protocol::Settings;
use quorate_protocol::storage::ORIGIN;
use quorate_strategies::NodeId;
use serde::{Deserialize, Serialize};

/// Who has last started on some data.
#[derive(PartialEq, Serialize, Deserialize)]
struct Origin {
    id: NodeId,
    /// The `grpc` addresses of all members.
    addresses: Vec<String>,
}

impl Origin {
    fn check(&self, now: &Origin, config: &NodeConfig) -> Result<(), ServeError> {
        let path = config.data.display().to_string();
        if self.id != now.id {
            return Err(ServeError::OtherEngine { path, found: self.id, expected: now.id });
        }
        let moved_from = config.moved_from.as_ref().map(ToString::to_string);
        let is_known =
            now.addresses.iter().chain(&moved_from).any(|it| self.addresses.contains(it));
        // A cluster of one node has no replicas to harm.
        match is_known || now.addresses.len() == 1 {
            true => Ok(()),
            false => Err(ServeError::OtherCluster { path, was: self.addresses.join(", ") }),
        }
    }
}

/// Refuses foreign data, and marks any other as this node's.
pub fn claim(engine: &dyn Engine, config: &NodeConfig, of: &Settings) -> Result<(), ServeError> {
    let addresses = of.addresses.values().map(|at| at.grpc.clone()).collect();
    let now = Origin { id: config.id, addresses };
    match engine.get(&ORIGIN)?.and_then(|it| serde_json::from_slice::<Origin>(&it).ok()) {
        Some(before) if before == now => return Ok(()),
        Some(before) => before.check(&now, config)?,
        None => {}
    }
    let mark = Write::Put { key: ORIGIN, value: serde_json::json!(now).to_string().into() };
    // A full disk must not keep a node from serving reads.
    if let Err(error) = engine.commit_with(vec![mark], Some(SyncPolicy::Always)) {
        tracing::warn!("cannot save whose data this is: {error}");
    }
    Ok(())
}
