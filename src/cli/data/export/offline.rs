//! `quorate export --from`: the values in a backup, as they were when it began.

use crate::cli::data::archive::{Archive, Manifest};
use crate::cli::data::progress::Progress;
use crate::cli::guarantees::warn;
use crate::cli::{say, sentence};
use anyhow::{Context, ensure};
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::{Entry, Gap, GapKind};
use quorate_api::token;
use quorate_strategies::conflict::{Answer, Record, Resolver};
use quorate_strategies::{Choice, Conflict};
use serde_json::json;
use std::collections::BTreeMap;
use std::path::Path;

/// Turns the records of a backup into what a get would have returned.
struct Resolvers<'a> {
    manifest: &'a Manifest,
    default: Box<dyn Resolver>,
    by_prefix: BTreeMap<&'a str, Box<dyn Resolver>>,
}

impl<'a> Resolvers<'a> {
    fn of(manifest: &'a Manifest) -> anyhow::Result<Resolvers<'a>> {
        let name = &manifest.schema.conflict;
        let named = || match name.split_once(" of type ") {
            Some((name, data)) => json!({ name: { "type": data } }),
            None => json!(name),
        };
        let settings = manifest.conflict_settings.clone().unwrap_or_else(named);
        let default: Choice<Conflict> = serde_json::from_value(settings)
            .with_context(|| format!("this program lacks the conflict strategy `{name}`"))?;
        let own = |it: &'a Keyspace| Some((it.prefix.as_str(), it.conflict.as_ref()?.build()));
        let by_prefix = manifest.schema.keyspaces.iter().filter_map(own).collect();
        Ok(Resolvers { manifest, default: default.build(), by_prefix })
    }

    fn answer(&self, key: &[u8], record: &Record) -> Answer {
        let at_ms = self.manifest.started_at_ms;
        let keyspace = Keyspace::of(key, &self.manifest.schema.keyspaces);
        if keyspace.is_some_and(|it| it.linearizable) {
            let values = Vec::from_iter(record.first().and_then(|it| record.show(it, at_ms)));
            return Answer { values, ..Answer::default() };
        }
        let own = keyspace.and_then(|it| self.by_prefix.get(it.prefix.as_str()));
        own.unwrap_or(&self.default).answer(record, at_ms)
    }
}

/// Returns whether the export has gaps.
pub fn run(folder: &Path, prefix: &str, partial: bool) -> anyhow::Result<bool> {
    let (mut archive, folder) = (Archive::open(folder)?, folder.display());
    if let Some(cursor) = &archive.manifest.cursor {
        let first = quorate_protocol::cursor::token(&token::decode(cursor)?).0;
        let rest = Gap::new(GapKind::Missing, first, u64::MAX, "the backup was interrupted".into());
        archive.manifest.shortfall.gaps.push(rest);
    }
    let Manifest { shortfall, source, warnings, parts, .. } = &archive.manifest;
    ensure!(
        partial || shortfall.is_empty(),
        "the backup in {folder} has gaps: {}; `--partial` exports what it holds",
        shortfall.summary()
    );
    warn(warnings);
    if !prefix.starts_with(&source.prefix) {
        say(format!("note: the backup holds only keys that begin with {:?}", source.prefix));
    }
    let (resolvers, mut progress) = (Resolvers::of(&archive.manifest)?, Progress::new("exported"));
    let (mut lost_keys, mut out) = (0, Vec::new());
    for (index, part) in parts.iter().enumerate() {
        let records = match archive.read_part(index) {
            Ok(records) => records,
            Err(error) if partial => {
                say(format!("missing: {} keys: {}", part.keys, sentence(&error)));
                lost_keys += part.keys;
                continue;
            }
            Err(error) => return Err(super::incomplete(error, progress.keys, true)),
        };
        let wanted = records.into_iter().filter(|(key, _)| key.starts_with(prefix.as_bytes()));
        let entries = wanted.map(|(key, it)| Entry::new(key.clone(), resolvers.answer(&key, &it)));
        let entries = Vec::from_iter(entries.filter(|it| !it.answer.values.is_empty()));
        super::write(&entries, &mut out)?;
        progress.add(entries.len() as u64, Some((index + 1) as f64 / parts.len() as f64));
    }
    super::conclude(progress, shortfall);
    if lost_keys > 0 {
        say(format!("warning: the export is partial: unreadable parts held {lost_keys} keys"));
    }
    Ok(lost_keys > 0 || !shortfall.is_empty())
}
