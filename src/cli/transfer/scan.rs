//! `quorate scan`.

use super::session::TransferArgs;
use crate::cli::output::{self, print, say};
use bytes::Bytes;
use quorate_admin::transfer::{PAGE_KEYS, Session};
use quorate_api::scan::{Detail, Entry, Scan};
use quorate_api::token;
use quorate_strategies::partitioning::text_of_key;
use std::process::ExitCode;
use std::sync::Arc;

/// List the keys of a running cluster: in key order under `ranges`, otherwise in token order
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Only keys that begin with this
    #[arg(long)]
    prefix: Option<String>,
    /// Only keys from this one on
    #[arg(long, value_name = "KEY")]
    start: Option<String>,
    /// Only keys before this one
    #[arg(long, value_name = "KEY")]
    end: Option<String>,
    /// Also print the values, separated by tabs
    #[arg(long)]
    values: bool,
    /// Stop after this many keys, and print a cursor [default: all keys]
    #[arg(long, value_name = "KEYS", value_parser = clap::value_parser!(u64).range(1..))]
    limit: Option<u64>,
    /// Continue an earlier scan; repeat its --prefix, --start and --end
    #[arg(long, value_parser = cursor)]
    cursor: Option<Bytes>,
    /// Begin where this key is in the order of the scan
    #[arg(long, value_name = "KEY")]
    from: Option<String>,
    #[command(flatten)]
    transfer: TransferArgs,
}

fn cursor(text: &str) -> Result<Bytes, &'static str> {
    token::decode(text).map_err(|_| "expected the cursor of an earlier scan")
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    args.transfer.clone().run(move |session| list(session, args).map(|()| ExitCode::SUCCESS))
}

fn list(session: &Arc<Session>, args: Args) -> anyhow::Result<()> {
    let bounds = [("--prefix", &args.prefix), ("--start", &args.start), ("--end", &args.end)];
    let bounds = Vec::from_iter(bounds.iter().filter(|it| it.1.is_some()).map(|it| it.0));
    let detail = if args.values { Detail::Values } else { Detail::Keys };
    let scan = Scan::new(args.prefix.unwrap_or_default(), PAGE_KEYS, detail);
    let scan = scan.between(args.start.unwrap_or_default(), args.end.unwrap_or_default());
    let first = (args.from.unwrap_or_default().into(), scan.at(args.cursor.unwrap_or_default()));
    let (json, mut cursor, mut is_first) = (args.transfer.access.json, None, true);
    let mut out = if json { b"{\"items\":[".to_vec() } else { Vec::new() };
    session.pages(first, args.limit.unwrap_or(u64::MAX), |page| {
        for entry in &page.entries {
            if json {
                out.extend((!std::mem::take(&mut is_first)).then_some(b','));
                entry.write_json(&mut out, true);
            } else {
                out.extend_from_slice(line(entry).as_bytes());
            }
        }
        cursor = page.cursor.as_deref().map(token::encode);
        output::write(&std::mem::take(&mut out)).map_err(quorate_admin::Error::Output)
    })?;
    if json {
        print(format!("],\"cursor\":{}}}\n", serde_json::json!(cursor)))?;
    } else if let Some(cursor) = cursor {
        if !bounds.is_empty() {
            say(format!("there are more keys: repeat {}, and", bounds.join(" and ")));
        }
        say(format!("continue with --cursor {cursor}"));
    }
    Ok(())
}

fn line(entry: &Entry) -> String {
    let mut line = text_of_key(&entry.key);
    for value in &entry.answer.values {
        line.push('\t');
        line.push_str(&text_of_key(&value.payload.value));
    }
    line + "\n"
}
