//! Exports a backup: its values, as they were when it began.

use super::values::Resolvers;
use super::{Exported, Options};
use crate::archive::{Archive, Manifest};
use crate::error::{ExportError, Result};
use crate::observer::{Observer, Pass, Progress};
use crate::transfer::Schema;
use bytes::Bytes;
use quorate_api::scan::{Gap, GapKind};
use quorate_api::token;
use std::path::Path;

/// Whether the backup knows what the records of an overtaken prefix meant.
fn is_known(schema: &Schema, prefix: &str) -> bool {
    schema.keyspaces.iter().any(|it| it.prefix == prefix)
}

/// Gives an unfinished backup the gaps that this leaves.
fn add_gaps(manifest: &mut Manifest) -> Result<()> {
    let gaps = &mut manifest.shortfall.gaps;
    if let Some(cursor) = &manifest.cursor {
        let first = quorate_protocol::cursor::token(&token::decode(cursor)?).0;
        gaps.push(Gap::new(GapKind::Missing, first, u64::MAX, "the backup was interrupted".into()));
    }
    let everywhere = |why: String| Gap::new(GapKind::Unconfirmed, 0, u64::MAX, why);
    gaps.extend(manifest.overtaken.iter().map(|prefix| {
        let fate = match is_known(&manifest.schema, prefix) {
            true => "are read as before, and any that was written since is wrong",
            false => "are left out",
        };
        everywhere(format!("the keyspace of {prefix:?} changed during the backup: its keys {fate}"))
    }));
    if manifest.finished_at_ms.is_none() && manifest.overtaken.is_empty() {
        let why = "the backup is unfinished, so values are wrong if their keyspace changed just \
                   before it ended";
        gaps.push(everywhere(why.into()));
    }
    Ok(())
}

pub fn run(folder: &Path, options: &Options, observer: &dyn Observer) -> Result<Exported> {
    let (mut archive, Options { prefix, partial, .. }) = (Archive::open(folder)?, options);
    add_gaps(&mut archive.manifest)?;
    let manifest = &archive.manifest;
    let Manifest { shortfall, source, warnings, parts, overtaken, .. } = manifest;
    if !partial && !shortfall.is_empty() {
        let (is_finished, summary) = (manifest.finished_at_ms.is_some(), shortfall.summary());
        return Err(ExportError::Gaps { folder: folder.to_path_buf(), is_finished, summary }.into());
    }
    warnings.iter().for_each(|it| observer.warn(it));
    if !prefix.starts_with(&source.prefix) {
        let held = &source.prefix;
        observer.note(&format!("note: the backup holds only keys that begin with {held:?}"));
    }
    let settings = manifest.conflict_settings.clone();
    let resolvers = Resolvers::of(&manifest.schema, settings, manifest.started_at_ms)?;
    let is_wanted = |key: &Bytes| {
        let has = |prefix: &str| key.starts_with(prefix.as_bytes());
        has(prefix) && !overtaken.iter().any(|it| has(it) && !is_known(&manifest.schema, it))
    };
    let mut progress = Progress::new(observer, Pass::Export);
    let (mut lost_keys, mut out) = (0, Vec::new());
    for (index, part) in parts.iter().enumerate() {
        let records = match archive.read_part(index) {
            Ok(records) => records,
            Err(error) if *partial => {
                observer.miss(part.keys, error);
                lost_keys += part.keys;
                continue;
            }
            Err(error) => return Err(super::incomplete(error, progress.keys, true)),
        };
        let wanted = records.into_iter().filter(|(key, _)| is_wanted(key));
        let entries = Vec::from_iter(wanted.filter_map(|(key, it)| resolvers.entry(key, &it)));
        options.write(&entries, &mut out)?;
        progress.add(entries.len() as u64, Some((index + 1) as f64 / parts.len() as f64));
    }
    let (shortfall, keyspaces) = (shortfall.clone(), options.keyspaces(&manifest.schema));
    Ok(Exported { keys: progress.keys, shortfall, lost_keys, keyspaces, ..Exported::default() })
}
