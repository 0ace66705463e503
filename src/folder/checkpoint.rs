//! Notices that an engine has lost its latest writes, which it cannot tell from an interrupted one.
//!
//! At each start and each orderly stop, a node saves a growing number: first in its engine, then in
//! its identity. An engine with a lower number has lost what was durable.

use crate::error::FolderError;
use crate::identity::Identity;
use crate::log;
use crate::names::{ENGINE, FILE};
use crate::purge_mark::settle_purge_mark;
use bytes::Bytes;
use quorate_config::SyncPolicy;
use quorate_engine::{Engine, EngineError, Write};
use quorate_protocol::storage::{BOOTSTRAPPED, CHECKPOINT, STREAMED};

/// Whether the node has all its data. If not, it must read it from the others. Call it once, before
/// the node runs: it also corrects the engine's marks.
pub fn is_whole(engine: &dyn Engine, identity: &Identity) -> Result<bool, FolderError> {
    let latest = identity.agreement().and_then(|it| Some(it.purges.last()?.revision));
    let dir = identity.folder().join(ENGINE);
    // A full disk must not keep a node from serving reads.
    if let Err(error) = settle_purge_mark(&dir, engine, latest.unwrap_or(0)) {
        log::warn!("cannot save which keyspace drops are finished: {error}");
    }
    if number(engine.get(&CHECKPOINT)?) >= identity.checkpoint() {
        return Ok(engine.get(&BOOTSTRAPPED)?.is_some());
    }
    log::warn!(
        "the engine was restored, salvaged or copied, or has lost its latest writes; reading all \
         data from the other replicas. Writes that none of them has are lost"
    );
    // This also drops the progress of an earlier bootstrap, which the loss may have brought back.
    unmark(engine)?;
    Ok(false)
}

/// Forgets that data was read from the others: durably, and on the caller's thread.
pub fn unmark(engine: &dyn Engine) -> Result<(), EngineError> {
    let marks = [BOOTSTRAPPED, STREAMED].map(|key| Write::Remove { key });
    engine.commit_with(marks.into(), Some(SyncPolicy::Always))
}

/// For tools: says so if an engine with these marks has lost its latest writes. `expected` is the
/// identity's number. A snapshot or a salvaged engine is behind on purpose, and does not claim to
/// have all data.
///
/// # Errors
/// Those of `get`, which reads a key of the engine.
pub fn lost_writes<E>(
    get: impl Fn(&[u8]) -> Result<Option<Bytes>, E>,
    expected: u64,
) -> Result<Option<String>, E> {
    let saved = number(get(&CHECKPOINT)?);
    let is_lost = saved < expected && (saved == 0 || get(&BOOTSTRAPPED)?.is_some());
    Ok(is_lost.then(|| {
        format!("its latest writes are gone: it has checkpoint {saved}, and {FILE} has {expected}")
    }))
}

fn number(saved: Option<Bytes>) -> u64 {
    saved.and_then(|it| it.first_chunk().copied()).map_or(0, u64::from_be_bytes)
}

/// Saves the next number. A full disk must not keep a node from serving reads.
pub fn advance(engine: &dyn Engine, identity: &Identity) {
    let next = identity.checkpoint().saturating_add(1);
    let write = Write::Put { key: CHECKPOINT, value: next.to_be_bytes().to_vec().into() };
    let save = || -> Result<(), FolderError> {
        engine.commit_with(vec![write], Some(SyncPolicy::Always))?;
        identity.keep_checkpoint(next)
    };
    save().unwrap_or_else(|error| log::warn!("cannot save a checkpoint: {error}"));
}
