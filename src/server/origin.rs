//! Notices the data of another node or cluster, which repair would spread over healthy replicas.
//!
//! Two clusters may have the same ids and settings, but they do not run at the same addresses. The
//! mark is kept in the engine, so it goes wherever the data is copied to.

use super::ServeError;
use super::identity::members_of;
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

/// Refuses data whose cluster `was` at none of the `known` addresses.
fn check(was: &[String], known: &[String], config: &NodeConfig) -> Result<(), ServeError> {
    let named = config.members.iter().map(|it| &it.grpc).chain(&config.moved_from);
    let is_known = named.map(ToString::to_string).chain(known.to_vec()).any(|it| was.contains(&it));
    // A cluster of one node has no replicas to harm.
    let is_alone = was.len() == 1 && config.members.len() == 1 && config.join.is_empty();
    if is_known || is_alone {
        return Ok(());
    }
    Err(ServeError::OtherCluster { path: config.data.display().to_string(), was: was.join(", ") })
}

/// Refuses a foreign identity before anything is changed: peers would adopt its members. Gives the
/// addresses of those that it has kept.
pub fn check_identity(config: &NodeConfig) -> Result<Vec<String>, ServeError> {
    // What cannot be read is refused later, with its own advice.
    let Ok(Some(members)) = members_of(&config.data) else { return Ok(Vec::new()) };
    let was: Vec<_> = members.addresses.into_iter().map(|(_, at)| at.grpc).collect();
    check(&was, &Vec::from_iter(config.join.iter().map(ToString::to_string)), config)?;
    Ok(was)
}

/// Refuses a foreign engine, and marks any other as this node's. `kept`: by [`check_identity`].
pub fn claim(
    engine: &dyn Engine,
    config: &NodeConfig,
    settings: &Settings,
    kept: &[String],
) -> Result<(), ServeError> {
    let addresses = settings.addresses.values().map(|at| at.grpc.clone()).collect();
    let now = Origin { id: config.id, addresses };
    match engine.get(&ORIGIN)?.and_then(|it| serde_json::from_slice::<Origin>(&it).ok()) {
        Some(before) if before == now => return Ok(()),
        Some(before) if before.id != now.id => {
            let path = config.data.display().to_string();
            return Err(ServeError::OtherEngine { path, found: before.id, expected: now.id });
        }
        Some(before) => check(&before.addresses, kept, config)?,
        None => {}
    }
    let mark = Write::Put { key: ORIGIN, value: serde_json::json!(now).to_string().into() };
    // A full disk must not keep a node from serving reads.
    if let Err(error) = engine.commit_with(vec![mark], Some(SyncPolicy::Always)) {
        tracing::warn!("cannot save whose data this is: {error}");
    }
    Ok(())
}
