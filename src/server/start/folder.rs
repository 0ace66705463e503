//! Makes the data folder this node's own: migrates it, claims it, and checks its engine.

use super::health::show_life;
use super::join::{Callers, greet, join};
use super::listeners::Listeners;
use crate::driver::assembly::Data;
use crate::error::ServeError;
use crate::net::listener::Listener;
use crate::storage::Storage;
use crate::system::clocks::wall_us;
use quorate_config::NodeConfig;
use quorate_folder::layout::{Layout, fingerprint};
use quorate_folder::{Identity, checkpoint};
use quorate_protocol::storage::STREAMED;
use quorate_protocol::topology::{ClusterState, EpochState};
use std::sync::Arc;

/// Migrates, and answers health checks meanwhile, so that no supervisor restarts the node.
pub async fn migrate(config: &NodeConfig, http: &mut Listener) -> Result<(), ServeError> {
    let config = config.clone();
    let migration = move || quorate_folder::migrate(&config, false);
    let ended = tokio::select! {
        ended = tokio::task::spawn_blocking(migration) => ended,
        never = show_life(http) => match never {},
    };
    let panicked = |reason: String| ServeError::Ended { what: "the migration", reason };
    Ok(ended.map_err(|error| panicked(error.to_string()))?.map(drop)?)
}

/// Locks the data folder. A node that is no member yet asks to become one.
pub async fn claim(
    config: &NodeConfig,
    ports: &mut Listeners,
) -> Result<Arc<Identity>, ServeError> {
    let (layout, wall_s) = (Layout::of(config), wall_us() / 1_000_000);
    let identity = Identity::claim(&config.data, config.id, layout, wall_s)?;
    if identity.members().is_none() && !config.join.is_empty() {
        let callers = Callers::default();
        let (fingerprint, members) = tokio::select! {
            joined = join(config, &callers) => joined.map_err(ServeError::Join)?,
            never = greet(&mut ports.grpc, config.id, &callers) => match never {},
            never = show_life(&mut ports.http) => match never {},
        };
        identity.keep(fingerprint, members)?;
    }
    // In the first epoch, the other members take the fingerprint from their files.
    let names_all = |it: &ClusterState| it.members == Layout::of(config).members;
    if let Some(members) = identity.members().filter(|it| it.epoch == 1 && names_all(it))
        && config.join.is_empty()
    {
        identity.keep(fingerprint(config, identity.founding()), EpochState::new(members, None))?;
    }
    Ok(Arc::new(identity))
}

/// Finds out what the engine holds, and saves the next checkpoint.
pub fn check_data(
    storage: &Storage,
    identity: &Identity,
    is_new: bool,
) -> Result<Data, ServeError> {
    let data = match checkpoint::is_whole(storage.engine(), identity)? {
        true => Data::Whole,
        // Whatever loses records also removes this progress.
        false if storage.engine().get(&STREAMED)?.is_some() => Data::Partial,
        false => Data::Lost,
    };
    checkpoint::advance(storage.engine(), identity);
    Ok(if is_new && identity.is_first { Data::Unused } else { data })
}
