//! Notices that an engine has lost its latest writes, which it cannot tell from an interrupted one.
//!
//! At each start and each orderly stop, a node saves a growing number: first in its engine, then in
//! its identity. An engine with a lower number has lost what was durable. So has one whose
//! log is shorter than it was made: no crash does that.

use super::ServeError;
use super::identity::{ENGINE, Identity};
use super::storage::Storage;
use quorate_config::{EngineConfig, NodeConfig, SyncPolicy};
use quorate_engine::disk::Disk;
use quorate_engine::{Engine, Write};
use quorate_protocol::storage::{BOOTSTRAPPED, CHECKPOINT};
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;

const MIB: u64 = 1 << 20;

/// Opens the engine. If its log was cut, [`is_whole`] says no from then on.
pub fn open(
    config: &NodeConfig,
    identity: &Identity,
    disk: Arc<dyn Disk>,
) -> Result<Arc<dyn Engine>, ServeError> {
    let (folder, engine) = (&config.data.join(ENGINE), &config.cluster.engine);
    let picker = config.cluster.strategies.compaction.build();
    let open = || Ok(quorate_engine::open_on(disk, engine, folder, picker)?);
    let EngineConfig::Lsm(lsm) = engine else { return open() };
    let whole_bytes = lsm.wal_segment_mib * MIB;
    // A segment of whole MiB may be one of an earlier setting.
    let is_cut = |path: &PathBuf| {
        let bytes = fs::metadata(path).map_or(whole_bytes, |file| file.len());
        path.extension().is_some_and(|it| it == "wal") && bytes < whole_bytes && bytes % MIB != 0
    };
    let files = fs::read_dir(folder).into_iter().flatten().flatten();
    let cut: Vec<_> = files.map(|file| file.path()).filter(is_cut).collect();
    if let Some(path) = cut.first() {
        tracing::error!(path = %path.display(), "the log is shorter than it was made");
        // The engine may be one ahead of the identity.
        identity.keep_checkpoint(identity.checkpoint().saturating_add(2))?;
    }
    let engine = open()?;
    for path in cut {
        // If this fails, the next start reads from the others once more.
        let _ = fs::File::options().write(true).open(path).and_then(|it| it.set_len(whole_bytes));
    }
    Ok(engine)
}

/// Whether the node has all its data. If not, it must read it from the others.
pub fn is_whole(storage: &Storage, identity: &Identity) -> Result<bool, ServeError> {
    if storage.engine().get(&BOOTSTRAPPED)?.is_none() {
        return Ok(false);
    }
    let saved = storage.engine().get(&CHECKPOINT)?;
    let saved = saved.and_then(|it| it.first_chunk().copied()).map_or(0, u64::from_be_bytes);
    if saved >= identity.checkpoint() {
        return Ok(true);
    }
    tracing::error!("the engine has lost its latest writes; reading all data from the others");
    storage.unmark()?;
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
