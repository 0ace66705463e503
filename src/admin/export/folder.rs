//! Exports a data folder: the values that a stopped node holds.

mod contents;
mod meaning;

use super::values::Resolvers;
use super::{Exported, Options};
use crate::error::{Error, ExportError, Result};
use crate::observer::{Observer, Pass, Progress};
use crate::transfer::clock::now_ms;
use bytes::Bytes;
use contents::Contents;
use meaning::Meaning;
use quorate_engine::bulk;
use quorate_folder::{ENGINE, holds_first_format, is_first_format};
use quorate_protocol::storage::BOOTSTRAPPED;
use quorate_strategies::conflict::Record;
use std::path::{Path, PathBuf};

/// Whether the folder is that of a node or of its engine.
pub fn is_one(folder: &Path) -> bool {
    folder.join(ENGINE).is_dir() || folder.ends_with(ENGINE) || bulk::engine_of(folder).is_some()
}

/// A node keeps its engine in a folder of its data folder.
pub fn engine_folder(dir: &Path) -> PathBuf {
    let inner = dir.join("engine");
    let is_node = inner.is_dir() && !dir.join("CURRENT").exists();
    // `.` does not say whose engine it is.
    let named = dir.canonicalize().ok().filter(|_| dir.file_name().is_none());
    if is_node { inner } else { named.unwrap_or_else(|| dir.to_path_buf()) }
}

/// The data folder of an engine. `..` would be another one, if the engine's folder is a link.
pub fn above(engine: &Path) -> &Path {
    engine.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

pub fn run(
    folder: &Path,
    config: Option<&Path>,
    options: &Options,
    observer: &dyn Observer,
) -> Result<Exported> {
    let (prefix, partial) = (&options.prefix, options.partial);
    let engine = engine_folder(folder);
    let data = engine.ends_with(ENGINE).then(|| above(&engine));
    let is_old = is_first_format(data.unwrap_or(&engine));
    // Reading it reports any damage.
    if is_old.map_err(|it| Error::DataFolder(Box::new(it)))?
        || holds_first_format(&engine).unwrap_or(false)
    {
        return Err(ExportError::FirstFormat(folder.to_path_buf()).into());
    }
    let mut contents = Contents::read(&engine, prefix, partial)?;
    let meaning = Meaning::of(data, config, &engine, &contents, observer)?;
    let mut damage = std::mem::take(&mut contents.damage);
    damage.extend(data.and_then(|it| contents.lost_end(it)));
    if !partial && !damage.is_empty() {
        return Err(ExportError::Damage(damage).into());
    }
    if contents.mark(&BOOTSTRAPPED).is_none() && damage.is_empty() {
        observer.warn(
            "this node has yet to read its data from the other replicas, as after a salvage or a \
             restore, so it may lack keys",
        );
    }
    let resolvers = Resolvers::of(&meaning.schema, meaning.conflict_settings.clone(), now_ms())?;
    let mut progress = Progress::new(observer, Pass::Export);
    let (mut out, mut entries) = (Vec::new(), Vec::new());
    let (mut dropped_keys, mut unreadable) = (0_u64, 0_u64);
    contents.for_each(|key, copies| {
        if meaning.unfinished.iter().any(|it| it.covers(&key)) {
            dropped_keys += 1;
            return Ok(());
        }
        match merge(&resolvers, &key, copies) {
            Ok(record) => entries.extend(record.and_then(|it| resolvers.entry(key, &it))),
            Err(_) if partial => unreadable += 1,
            Err(error) => return Err(super::incomplete(error, progress.keys, true)),
        }
        if entries.len() >= 64 {
            options.write(&entries, &mut out)?;
            progress.add(entries.drain(..).len() as u64, None);
        }
        Ok(())
    })?;
    options.write(&entries, &mut out)?;
    let keys = progress.keys + entries.len() as u64;

    damage.extend((unreadable > 0).then(|| format!("{unreadable} records are malformed")));
    let keyspaces = options.keyspaces(&meaning.schema);
    Ok(Exported {
        keys,
        is_of_one_node: true,
        damage,
        dropped_keys,
        keyspaces,
        ..Exported::default()
    })
}

/// A node may hold a key as its owner, and for an owner that was down.
fn merge(resolvers: &Resolvers, key: &[u8], copies: Vec<Bytes>) -> Result<Option<Record>> {
    let mut merged = None;
    for copy in copies {
        let record = Record::decode(copy)?;
        merged = Some(match (merged, resolvers.resolver(key)) {
            (Some(held), Some(resolver)) => resolver.merge(&held, &record),
            (held, _) => held.unwrap_or(record),
        });
    }
    Ok(merged)
}
