//! Notices that an engine has lost its latest writes, which it cannot tell from an interrupted one.
//!
//! At each start and each orderly stop, a node saves a growing number: first in its engine, then in
//! its identity. An engine with a lower number has lost what was durable.

use super::ServeError;
use super::identity::Identity;
use super::storage::Storage;
use quorate_config::SyncPolicy;
use quorate_engine::Write;
use quorate_protocol::storage::{BOOTSTRAPPED, CHECKPOINT};

/// Whether the node has all its data. If not, it must read it from the others.
pub fn is_whole(storage: &Storage, identity: &Identity) -> Result<bool, ServeError> {
    let saved = storage.engine().get(&CHECKPOINT)?;
    let saved = saved.and_then(|it| it.first_chunk().copied()).map_or(0, u64::from_be_bytes);
    if saved >= identity.checkpoint() {
        return Ok(storage.engine().get(&BOOTSTRAPPED)?.is_some());
    }
    tracing::warn!(
        "the engine was restored or copied, or has lost its latest writes; \
         reading all data from the others"
    );
    // This also drops the progress of an earlier bootstrap, which the loss may have brought back.
    storage.unmark()?;
    identity.forget_starts();
    Ok(false)
}

/// Saves the next number. A full disk must not keep a node from serving reads.
pub fn advance(storage: &Storage, identity: &Identity) {
    let next = identity.checkpoint().saturating_add(1);
    let write = Write::Put { key: CHECKPOINT, value: next.to_be_bytes().to_vec().into() };
    let save = || -> Result<(), ServeError> {
        storage.engine().commit_with(vec![write], Some(SyncPolicy::Always))?;
        Ok(identity.keep_checkpoint(next)?)
    };
    save().unwrap_or_else(|error| tracing::warn!("cannot save a checkpoint: {error}"));
}
