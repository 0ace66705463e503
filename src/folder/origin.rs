//! Refuses an engine of another node or cluster, which repair would spread over healthy replicas.
//!
//! A mark in the engine names both, and goes wherever the data is copied. Data from before the
//! cluster had an id can only be recognised by the members' addresses.

use crate::advice::FOREIGN;
use crate::error::FolderError;
use crate::identity::members_without_id;
use crate::log;
use crate::names::ENGINE;
use bytes::Bytes;
use quorate_config::{EngineConfig, NodeConfig, SyncPolicy};
use quorate_engine::{Engine, Write};
use quorate_protocol::Settings;
use quorate_protocol::storage::ORIGIN;
use quorate_protocol::topology::ClusterState;
use quorate_strategies::NodeId;
use serde::{Deserialize, Serialize};

/// Who has last run on some data.
#[derive(PartialEq, Serialize, Deserialize)]
pub struct Origin {
    id: NodeId,
    /// The `grpc` addresses of all members.
    addresses: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    cluster_id: Option<u64>,
}

impl Origin {
    pub fn new(id: NodeId, members: &ClusterState, cluster_id: Option<u64>) -> Origin {
        let addresses = members.addresses.iter().map(|(_, at)| at.grpc.clone()).collect();
        Origin { id, addresses, cluster_id }
    }

    pub fn write(&self) -> Write {
        Write::Put { key: ORIGIN, value: Bytes::from(serde_json::json!(self).to_string()) }
    }
}

/// Refuses data whose cluster `was` at none of the `known` addresses.
fn check(was: &[String], known: &[String], config: &NodeConfig) -> Result<(), FolderError> {
    let named = config.members.iter().map(|it| &it.grpc).chain(&config.moved_from);
    let is_known = named.map(ToString::to_string).chain(known.to_vec()).any(|it| was.contains(&it));
    // A cluster of one node has no replicas to harm.
    let is_alone = was.len() == 1 && config.members.len() == 1 && config.join.is_empty();
    if is_known || is_alone {
        return Ok(());
    }
    Err(FolderError::OtherCluster { path: config.data.display().to_string(), was: was.join(", ") })
}

/// Refuses a foreign identity before anything is changed: peers would adopt its members. Gives the
/// addresses of those that it has kept.
pub fn check_identity(config: &NodeConfig) -> Result<Vec<String>, FolderError> {
    // What cannot be read is refused later, with its own advice.
    let Ok(Some(members)) = members_without_id(&config.data) else { return Ok(Vec::new()) };
    let was: Vec<_> = members.addresses.into_iter().map(|(_, at)| at.grpc).collect();
    check(&was, &Vec::from_iter(config.join.iter().map(ToString::to_string)), config)?;
    Ok(was)
}

/// Refuses a foreign engine, and marks any other as this node's. `kept`: by [`check_identity`].
pub fn claim(
    engine: &dyn Engine,
    config: &NodeConfig,
    settings: &Settings,
    cluster_id: Option<u64>,
    kept: &[String],
) -> Result<(), FolderError> {
    let now = Origin::new(config.id, &ClusterState::of(settings), cluster_id);
    match engine.get(&ORIGIN)?.and_then(|it| quorate_schema::json::read::<Origin>(&it).ok()) {
        Some(before) if before == now => return Ok(()),
        Some(before) if before.id != now.id => {
            let path = config.data.display().to_string();
            return Err(FolderError::OtherEngine { path, found: before.id, expected: now.id });
        }
        Some(before) => match before.cluster_id.zip(cluster_id) {
            Some((found, own)) if found != own => {
                let why = format!(
                    "`{ENGINE}` holds the data of cluster {found}, not of {own}; {FOREIGN}"
                );
                return Err(FolderError::refused(&config.data, why));
            }
            Some(_) => {}
            None => check(&before.addresses, kept, config)?,
        },
        None => {}
    }
    // A full disk must not keep a node from serving reads.
    if let Err(error) = engine.commit_with(vec![now.write()], Some(SyncPolicy::Always)) {
        log::warn!("cannot save whose data this is: {error}");
    }
    Ok(())
}

/// The engine `memory` opens no folder, so it does not notice the data of another one.
pub fn refuse_files(config: &NodeConfig) -> Result<(), FolderError> {
    let files = config.data.join(ENGINE);
    let has_files = files.read_dir().is_ok_and(|mut all| all.next().is_some());
    if has_files && config.cluster.engine == EngineConfig::Memory {
        return Err(FolderError::HasFiles { path: files.display().to_string() });
    }
    Ok(())
}
