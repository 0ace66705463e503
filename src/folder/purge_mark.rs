//! Makes the mark of finished purges safe to lose.
//!
//! A purge removes every record under a prefix, so a repeated one would remove the keys that were
//! written since. Only a mark with an earlier revision may therefore start one. Each engine gets
//! its mark before its first record, and a lost mark stands for all purges that its folder knows.
//!
//! Releases up to 0.3.0 wrote no mark before their first purge. Their engines are known by a
//! checkpoint without [`MARKED`], and without a table that one of their salvages has set aside.

use crate::log;
use bytes::Bytes;
use quorate_config::SyncPolicy;
use quorate_engine::{Engine, EngineError, Write};
use quorate_protocol::storage::{CHECKPOINT, PURGED};
use std::path::Path;

/// The engine has had the mark, or a salvage may have dropped it.
const MARKED: Bytes = Bytes::from_static(b"nmarked");

fn decode(mark: Option<Bytes>) -> Option<u64> {
    mark?.first_chunk().copied().map(u64::from_be_bytes)
}

/// The revision up to which the engine in `dir` counts as purged. `latest`: that of the latest
/// purge that its folder knows.
///
/// # Errors
/// Those of `get`, which reads a key of the engine.
pub fn purged_up_to<E>(
    dir: &Path,
    get: impl Fn(&[u8]) -> Result<Option<Bytes>, E>,
    latest: u64,
) -> Result<u64, E> {
    if let Some(revision) = decode(get(&PURGED)?) {
        return Ok(revision);
    }
    let mut files = dir.read_dir().into_iter().flatten().flatten();
    let was_salvaged = files.any(|it| it.path().extension().is_some_and(|it| it == "damaged"));
    let never_had_one = !was_salvaged && get(&MARKED)?.is_none() && get(&CHECKPOINT)?.is_some();
    Ok(if never_had_one { 0 } else { latest })
}

/// Writes the mark, unless the engine has it. Call it before a checkpoint is written.
///
/// # Errors
/// If the engine cannot be read or written. A purge cannot begin then either.
pub fn settle_purge_mark(dir: &Path, engine: &dyn Engine, latest: u64) -> Result<(), EngineError> {
    let (has_mark, has_had_one) = (decode(engine.get(&PURGED)?).is_some(), engine.get(&MARKED)?);
    if has_mark && has_had_one.is_some() {
        return Ok(());
    }
    let revision = purged_up_to(dir, |key| engine.get(key), latest)?;
    if has_had_one.is_some() && revision > 0 {
        log::warn!(
            "the mark of finished keyspace drops is lost, so none is repeated; if one was still \
             in progress on this node, some of its keys may remain"
        );
    }
    let mark = Write::Put { key: PURGED, value: revision.to_be_bytes().to_vec().into() };
    engine.commit_with(vec![mark, marked()], Some(SyncPolicy::Always))
}

/// Notes that a salvage may have dropped the mark. This needs no identity, so it works on a copy.
///
/// # Errors
/// If the engine cannot be read or written.
pub fn doubt_purge_mark(engine: &dyn Engine) -> Result<(), EngineError> {
    // Without a checkpoint it is in doubt anyway, or not the engine of a node.
    if engine.get(&CHECKPOINT)?.is_none() {
        return Ok(());
    }
    engine.commit_with(vec![marked()], Some(SyncPolicy::Always))
}

fn marked() -> Write {
    Write::Put { key: MARKED, value: Bytes::from_static(b"1") }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_engine::Memory;

    fn with(keys: &[Bytes]) -> Memory {
        let (engine, value) = (Memory::default(), Bytes::from(3_u64.to_be_bytes().to_vec()));
        let put = |key: &Bytes| Write::Put { key: key.clone(), value: value.clone() };
        engine.commit(keys.iter().map(put).collect()).unwrap();
        engine
    }

    fn settled(engine: &Memory) -> Option<u64> {
        settle_purge_mark(Path::new(""), engine, 7).unwrap();
        decode(engine.get(&PURGED).unwrap())
    }

    #[test]
    fn only_an_earlier_mark_or_an_intact_engine_of_an_earlier_release_is_purged() {
        assert_eq!(settled(&with(&[PURGED])), Some(3));
        assert_eq!(settled(&with(&[CHECKPOINT])), Some(0));
        assert_eq!(settled(&with(&[CHECKPOINT, MARKED])), Some(7));
        assert_eq!(settled(&with(&[])), Some(7));
        let salvaged = with(&[CHECKPOINT]);
        doubt_purge_mark(&salvaged).unwrap();
        assert_eq!(settled(&salvaged), Some(7));
        let (dir, earlier) = (tempfile::tempdir().unwrap(), with(&[CHECKPOINT]));
        std::fs::write(dir.path().join("000000000002.damaged"), "").unwrap();
        assert_eq!(purged_up_to(dir.path(), |key| earlier.get(key), 7).unwrap(), 7);
    }
}
