//! Writes keys from JSON Lines. Each line sets its key to what it names, so an import can be
//! repeated.

mod write;

use crate::error::{During, Error, LineError, Result, Step};
use crate::lines::{self, Line};
use crate::observer::{Pass, Progress};
use crate::transfer::Session;
use crate::transfer::clock::now_ms;
use crate::transfer::schema::{Description, Kind, Kinds};
use crate::transfer::writer::Writer;
use quorate_strategies::conflict::{Payload, SET_CONTENT_TYPE};
use std::io::BufRead;
use std::sync::Arc;
use write::Importer;

/// How many keys were written, and how many had expired.
pub struct Imported {
    pub keys: u64,
    pub expired: u64,
}

/// `default_ttl`: values without a time of expiry get the default TTL of their keyspace.
pub fn run(session: &Arc<Session>, input: &mut dyn BufRead, default_ttl: bool) -> Result<Imported> {
    let cluster = Description::of(session)?;
    cluster.default_conflict()?;
    let importer = Arc::new(Importer::new(Arc::clone(session), cluster.kinds(), default_ttl));
    let mut writer = Writer::new(&session.runtime);
    let mut progress = Progress::new(&*session.observer, Pass::Import);
    let (mut text, mut expired) = (Vec::new(), 0);
    for number in 1u64.. {
        let parsed = match lines::read(input, &mut text, lines::require_object) {
            Ok(()) if text.is_empty() => break,
            Ok(()) if text.trim_ascii().is_empty() => continue,
            read => read.and_then(|()| parse(&text, &importer.kinds)),
        };
        let line = match parsed {
            Ok(parsed) => parsed,
            Err(error) => {
                writer.finish()?;
                return Err(Error::Import { number, error, keys: progress.keys });
            }
        };
        if line.values.is_empty() {
            expired += 1;
            continue;
        }
        let (key, importer) = (line.key.clone(), Arc::clone(&importer));
        let written =
            async move { importer.write(&line).await.during(|| Step::Import { line: number }) };
        writer.push(key, text.len(), Box::pin(written))?;
        progress.add(1, None);
    }
    writer.finish()?;
    Ok(Imported { keys: progress.keys, expired })
}

/// A line without its expired values.
fn parse(text: &[u8], kinds: &Kinds) -> Result<Line, LineError> {
    let mut line = lines::parse(text)?;
    line.values.retain(|value| value.expires_at_ms.is_none_or(|ms| ms > now_ms()));
    let resolver = match kinds.of(&line.key) {
        Kind::Merged(resolver) => Some(resolver),
        Kind::Linearizable | Kind::Unknown => None,
    };
    let count = line.values.len();
    if count > 1 && !resolver.is_some_and(|it| write::has_siblings(&**it)) {
        return Err(LineError::KeepsNoSiblings(count));
    }
    let Some((resolver, payload)) = resolver.zip(line.values.first_mut()) else { return Ok(line) };
    if resolver.is_counter() {
        let number = write::number(payload).ok_or(LineError::NoCounter)?;
        *payload = Payload { value: number.to_string().into(), ..Payload::default() };
    } else if resolver.is_set() {
        if serde_json::from_slice::<Vec<String>>(&payload.value).is_err() {
            return Err(LineError::NoSet);
        } else if payload.expires_at_ms.is_some() {
            return Err(LineError::ExpiringSet);
        }
        payload.content_type = SET_CONTENT_TYPE.into();
    }
    Ok(line)
}
