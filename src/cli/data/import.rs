//! `quorate import`. Each line sets its key to what it names, so an import can be repeated.

mod write;

use super::clock::now_ms;
use super::lines::{self, Line};
use super::progress::Progress;
use super::schema::{Description, Kind, Kinds};
use super::session::{Session, TransferArgs};
use super::writer::Writer;
use crate::cli::print_result;
use anyhow::{Context, ensure};
use quorate_schema::text::Text;
use quorate_strategies::conflict::{Payload, SET_CONTENT_TYPE};
use serde_json::json;
use std::io::BufRead;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use write::Importer;

/// Write keys from JSON Lines, such as those of `quorate export`, to a running cluster
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The input; `-` is standard input
    #[arg(default_value = "-")]
    file: PathBuf,
    /// Give values without `expires_at_ms` the default TTL of their keyspace [default: they do not
    /// expire]
    #[arg(long)]
    default_ttl: bool,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let mut input = Text::new(crate::cli::open(&args.file)?);
    let (json, default_ttl) = (args.transfer.access.json, args.default_ttl);
    args.transfer.run(move |session| {
        let (keys, expired) = import(session, &mut input, default_ttl)?;
        let skipped = if expired > 0 { format!("; {expired} had expired") } else { String::new() };
        let text = || format!("imported {keys} keys{skipped}\n");
        print_result(json, || json!({ "keys": keys, "expired": expired }), text)
    })
}

/// Returns how many keys were written, and how many had expired.
fn import(
    session: &Arc<Session>,
    input: &mut dyn BufRead,
    default_ttl: bool,
) -> anyhow::Result<(u64, u64)> {
    let cluster = Description::of(session)?;
    cluster.default_conflict()?;
    let importer = Arc::new(Importer::new(Arc::clone(session), cluster.kinds(), default_ttl));
    let (mut writer, mut progress) = (Writer::new(&session.runtime), Progress::new("imported"));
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
                let keys = progress.keys;
                anyhow::bail!("line {number}: {error:#}; the {keys} keys before it were imported");
            }
        };
        if line.values.is_empty() {
            expired += 1;
            continue;
        }
        let (key, importer) = (line.key.clone(), Arc::clone(&importer));
        let written = async move {
            let result = importer.write(&line).await;
            result.with_context(|| format!("the import is incomplete: line {number}"))
        };
        writer.push(key, text.len(), Box::pin(written))?;
        progress.add(1, None);
    }
    writer.finish()?;
    Ok((progress.keys, expired))
}

/// A line without its expired values.
fn parse(text: &[u8], kinds: &Kinds) -> anyhow::Result<Line> {
    let mut line = lines::parse(text)?;
    line.values.retain(|value| value.expires_at_ms.is_none_or(|ms| ms > now_ms()));
    let resolver = match kinds.of(&line.key) {
        Kind::Merged(resolver) => Some(resolver),
        Kind::Linearizable | Kind::Unknown => None,
    };
    let count = line.values.len();
    ensure!(
        count <= 1 || resolver.is_some_and(|it| write::has_siblings(&**it)),
        "found {count} siblings; allowed: one value, since this key keeps no siblings here"
    );
    let Some((resolver, payload)) = resolver.zip(line.values.first_mut()) else { return Ok(line) };
    if resolver.is_counter() {
        let number = write::number(payload);
        let number = number.context("the key is a counter; allowed: a whole number as `value`")?;
        *payload = Payload { value: number.to_string().into(), ..Payload::default() };
    } else if resolver.is_set() {
        let is_list = serde_json::from_slice::<Vec<String>>(&payload.value).is_ok();
        ensure!(is_list, "the key is a set; allowed: an array of strings as `value`");
        ensure!(payload.expires_at_ms.is_none(), "the key is a set; allowed: no `expires_at_ms`");
        payload.content_type = SET_CONTENT_TYPE.into();
    }
    Ok(line)
}
