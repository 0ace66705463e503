//! `quorate export --from` a data folder: the values that a stopped node holds.

mod contents;
mod meaning;

use super::values::Resolvers;
use crate::cli::data::clock::now_ms;
use crate::cli::data::progress::Progress;
use crate::cli::engine::{above, engine_folder};
use crate::cli::say;
use anyhow::ensure;
use bytes::Bytes;
use contents::Contents;
use meaning::Meaning;
use quorate_engine::bulk;
use quorate_server::{BOOTSTRAPPED, ENGINE, holds_first_format, is_first_format};
use quorate_strategies::conflict::Record;
use std::path::Path;

/// Whether the folder is that of a node or of its engine.
pub fn is_one(folder: &Path) -> bool {
    folder.join(ENGINE).is_dir() || folder.ends_with(ENGINE) || bulk::engine_of(folder).is_some()
}

/// Returns whether the export has gaps.
pub fn run(
    folder: &Path,
    config: Option<&Path>,
    prefix: &str,
    partial: bool,
) -> anyhow::Result<bool> {
    let engine = engine_folder(folder);
    let data = engine.ends_with(ENGINE).then(|| above(&engine));
    // Reading it reports any damage.
    let is_old =
        is_first_format(data.unwrap_or(&engine))? || holds_first_format(&engine).unwrap_or(false);
    ensure!(!is_old, "{}: run `quorate engine migrate` on this data of format 1", folder.display());
    let mut contents = Contents::read(&engine, prefix, partial)?;
    let meaning = Meaning::of(data, config, &engine, &contents)?;
    let mut damage = std::mem::take(&mut contents.damage);
    damage.extend(data.and_then(|it| contents.lost_end(it)));
    ensure!(
        partial || damage.is_empty(),
        "{}; `--partial` exports what is readable",
        damage.join("; ")
    );
    if contents.mark(&BOOTSTRAPPED).is_none() && damage.is_empty() {
        say("warning: this node has yet to read its data from the other replicas, as after a \
             salvage or a restore, so it may lack keys");
    }
    let resolvers = Resolvers::of(&meaning.schema, meaning.conflict_settings.clone(), now_ms())?;
    let (mut progress, mut out, mut entries) = (Progress::new("exported"), Vec::new(), Vec::new());
    let (mut void, mut unreadable) = (0_u64, 0_u64);
    contents.for_each(|key, copies| {
        if meaning.unfinished.iter().any(|it| it.covers(&key)) {
            void += 1;
            return Ok(());
        }
        match merge(&resolvers, &key, copies) {
            Ok(record) => entries.extend(record.and_then(|it| resolvers.entry(key, &it))),
            Err(_) if partial => unreadable += 1,
            Err(error) => return Err(super::incomplete(error, progress.keys, true)),
        }
        if entries.len() >= 64 {
            super::write(&entries, &mut out)?;
            progress.add(entries.drain(..).len() as u64, None);
        }
        Ok(())
    })?;
    super::write(&entries, &mut out)?;
    let keys = progress.keys + entries.len() as u64;
    drop(progress);
    damage.extend((unreadable > 0).then(|| format!("{unreadable} records are malformed")));
    conclude(keys, void, &damage);
    super::name_keyspaces(&meaning.schema, prefix);
    Ok(!damage.is_empty())
}

/// A node may hold a key as its owner, and for an owner that was down.
fn merge(resolvers: &Resolvers, key: &[u8], copies: Vec<Bytes>) -> anyhow::Result<Option<Record>> {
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

fn conclude(keys: u64, void: u64, damage: &[String]) {
    damage.iter().for_each(|it| say(format!("damage: {it}")));
    if void > 0 {
        say(format!("left out {void} keys of dropped keyspaces"));
    }
    say(format!("exported {keys} keys, as this one node holds them"));
    if !damage.is_empty() {
        say("warning: the export is partial: keys may be missing or outdated, and deleted ones \
             may be present");
    }
}
