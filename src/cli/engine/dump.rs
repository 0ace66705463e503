//! `quorate engine dump`: entries, one line each.

use super::Place;
use super::escape::{bytes, shown};
use crate::cli::output::{FAILED, print_bytes, restrict_output, say};
use bytes::Bytes;
use quorate_engine::EngineError;
use quorate_engine::bulk::Sorter;
use quorate_engine::inspect::{Content, Entry, Inspection};
use quorate_protocol::storage::{CHECKPOINT, client_key};
use serde_json::{Value, json};
use std::ops::{Bound, RangeBounds};
use std::process::ExitCode;

/// Size of the output buffer.
const STEP_BYTES: usize = 64 << 10;

/// Print live entries in key order, or the contents of one file
///
/// Tab-separated columns: key, entry type, value length, value. Non-ASCII bytes are escaped, e.g.
/// \x00. Nodes prefix each client key with a type letter and its token.
#[derive(Debug, clap::Args)]
pub(super) struct Args {
    #[command(flatten)]
    place: Place,
    /// Print only entries for this client key (scans all entries)
    #[arg(long, value_name = "KEY", value_parser = key)]
    key: Option<Key>,
    /// From this key on, a client's or a stored one; bytes that are not ASCII as \xNN
    #[arg(long, value_name = "KEY", value_parser = key)]
    from: Option<Key>,
    /// End key, exclusive
    #[arg(long, value_name = "KEY", value_parser = key)]
    to: Option<Key>,
    /// Which keys to select by and to print [default: `client` if the first bound is not of the
    /// form of a stored key, otherwise `stored`]
    #[arg(long, value_enum)]
    keys: Option<Keys>,
    /// Maximum number of entries
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    limit: Option<u64>,
    /// Print everything in one table (*.table) or log segment (*.wal), including tombstones and
    /// value pointers. Log entries are in write order
    #[arg(long, value_name = "NAME")]
    file: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, clap::ValueEnum)]
enum Keys {
    /// Records only, under the keys that clients use. Reads all records
    Client,
    /// All entries, under their keys in the engine
    Stored,
}

type Lines<'a> = Box<dyn Iterator<Item = Result<String, EngineError>> + 'a>;

/// A key of any bytes.
#[derive(Clone, Debug)]
struct Key(Vec<u8>);

fn key(text: &str) -> Result<Key, String> {
    bytes(text).map(Key)
}

pub(super) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let inspection = args.place.inspect()?;
    restrict_output();
    let failed = match lines(&inspection, args) {
        Ok(lines) => write(lines, args)?,
        Err(
            error @ (EngineError::Crossed { .. }
            | EngineError::Refused { .. }
            | EngineError::Io { .. }),
        ) => return Err(error.into()),
        Err(error) => Some(error),
    };
    let Some(error) = failed else { return Ok(ExitCode::SUCCESS) };
    say(format!("quorate: {error}"));
    Ok(ExitCode::from(FAILED))
}

/// The selected entries as text or JSON.
fn lines<'a>(inspection: &Inspection, args: &'a Args) -> Result<Lines<'a>, EngineError> {
    let from = args.from.as_ref().map_or(Bound::Unbounded, |key| Bound::Included(&key.0[..]));
    let to = args.to.as_ref().map_or(Bound::Unbounded, |key| Bound::Excluded(&key.0[..]));
    let entries = |from, to| match &args.file {
        Some(name) => inspection.entries_of_file(name, from, to),
        None => inspection.entries(from, to),
    };
    let line = |it: &Entry| if args.place.json { as_json(it).to_string() } else { as_line(it) };
    let is_asked = |stored: &Bytes| {
        args.key.as_ref().is_none_or(|key| client_key(stored) == key.0 || *stored == key.0)
    };
    // This also refuses crossed bounds.
    let stored = entries(from, to)?;
    if !wants_client_keys(inspection, args) {
        let asked = stored.filter(move |it| it.as_ref().map_or(true, |it| is_asked(&it.key)));
        return Ok(Box::new(asked.map(move |entry| Ok(line(&entry?)))));
    }
    drop(stored);
    // Records are stored in the order of their tokens.
    let mut sorter = Sorter::new(&std::env::temp_dir());
    for entry in entries(Bound::Included(b"r"), Bound::Excluded(b"s"))? {
        let entry = entry?;
        let key = client_key(&entry.key);
        if is_asked(&entry.key) && RangeBounds::<[u8]>::contains(&(from, to), &key[..]) {
            sorter.push(&key, line(&Entry { key: key.clone(), ..entry }).as_bytes())?;
        }
    }
    Ok(Box::new(sorter.finish().map(|pair| Ok(String::from_utf8_lossy(&pair?.1).into_owned()))))
}

/// Whether stored keys must be translated. Without a node's checkpoint they have no prefix.
fn wants_client_keys(inspection: &Inspection, args: &Args) -> bool {
    let has = |key: &[u8]| {
        let found = inspection.entries(Bound::Included(key), Bound::Included(key));
        found.is_ok_and(|mut found| found.next().is_some())
    };
    let is_wanted = match (args.keys, args.from.as_ref().or(args.to.as_ref())) {
        (Some(keys), _) => keys == Keys::Client,
        (None, Some(Key(bound))) => !looks_stored(bound) && !has(bound),
        (None, None) => false,
    };
    is_wanted && has(&CHECKPOINT)
}

/// Whether this is the letter of a stored key, alone or followed by binary data.
fn looks_stored(bound: &[u8]) -> bool {
    let [b'e' | b'h' | b'n' | b'r' | b's' | b't', rest @ ..] = bound else { return false };
    rest.is_empty() || str::from_utf8(rest).map_or(true, |it| it.contains(char::is_control))
}

/// Prints entries until the end or an error, which is returned.
fn write(lines: Lines<'_>, args: &Args) -> anyhow::Result<Option<EngineError>> {
    let limit = args.limit.map_or(usize::MAX, |limit| usize::try_from(limit).unwrap_or(usize::MAX));
    let mut out = String::from(if args.place.json { "[" } else { "" });
    let mut failed = None;
    for (index, line) in lines.take(limit).enumerate() {
        let line = match line {
            Ok(line) => line,
            Err(error) => {
                failed = Some(error);
                break;
            }
        };
        if args.place.json {
            out.push_str(if index == 0 { "\n  " } else { ",\n  " });
        }
        out.push_str(&line);
        if out.len() >= STEP_BYTES {
            print_bytes(&out)?;
            out.clear();
        }
    }
    out.push_str(if args.place.json { "\n]\n" } else { "" });
    print_bytes(&out)?;
    Ok(failed)
}

fn as_line(entry: &Entry) -> String {
    let (key, expires_s) = (shown(&entry.key), entry.expires_s);
    let expires = if expires_s == 0 { String::new() } else { format!(" until {expires_s}") };
    match &entry.content {
        Content::Tombstone => format!("{key}\tremoved\t0\t\n"),
        Content::Value(value) => {
            format!("{key}\tvalue{expires}\t{}\t{}\n", value.len(), shown(value))
        }
        Content::Elsewhere { file, offset, bytes } => {
            format!("{key}\tpointer{expires}\t{bytes}\t{file} at {offset}\n")
        }
    }
}

fn as_json(entry: &Entry) -> Value {
    let key = shown(&entry.key);
    let mut document = match &entry.content {
        Content::Tombstone => json!({"key": key, "kind": "removed"}),
        Content::Value(value) => json!({"key": key, "kind": "value", "value": shown(value)}),
        Content::Elsewhere { file, offset, bytes } => {
            json!({"key": key, "kind": "pointer", "file": file, "offset": offset, "bytes": bytes})
        }
    };
    if entry.expires_s > 0 {
        document["expires_s"] = json!(entry.expires_s);
    }
    if let Some(sequence) = entry.sequence {
        document["sequence"] = json!(sequence);
    }
    document
}
