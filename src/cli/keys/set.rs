//! `quorate set`: keys of the types `g_set` and `or_set`.

use super::request::{KeyArgs, failed, finish_write};
use crate::cli::output::{print_result, say};
use bytes::Bytes;
use quorate_api::token;
use quorate_client::Client;
use quorate_strategies::conflict::SetChange;
use serde_json::json;
use std::process::ExitCode;

/// Add to, remove from and read a set, in a keyspace of the type g_set or or_set
///
/// To write a plain value, use `quorate put`.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Add elements: prints a context token
    Add(Elements),
    /// Remove elements from an or_set: prints a context token
    Remove {
        #[command(flatten)]
        of: Elements,
        /// Context of an earlier read; later adds stay [default: that of a read now]
        #[arg(long, value_name = "TOKEN", value_parser = token::decode, allow_hyphen_values = true)]
        context: Option<Bytes>,
    },
    /// Print the elements, one per line, and the context on standard error
    Read(KeyArgs),
}

#[derive(Debug, clap::Args)]
struct Elements {
    #[command(flatten)]
    key: KeyArgs,
    /// The elements
    #[arg(required = true, allow_negative_numbers = true)]
    elements: Vec<String>,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let (key, change, context) = match args.command {
        Command::Add(to) => (to.key, SetChange::add(to.elements), None),
        Command::Remove { of, context } => (of.key, SetChange::remove(of.elements), context),
        Command::Read(key) => return read(&key),
    };
    let options = key.options(context);
    let write = async |client: &Client| client.change_set(key.key(), change, &options).await;
    let written = key.call(write)?;
    let Err(failure) = written else { return finish_write(&key.access, written) };
    let code = failed(&key.access, &failure, true);
    failure.suggest_keyspace(&key, "sets", "or_set");
    code
}

fn read(key: &KeyArgs) -> anyhow::Result<ExitCode> {
    let read = async |client: &Client| client.get_set(key.key(), &key.options(None)).await;
    let (elements, context) = match key.call(read)? {
        Ok((elements, context)) => (elements, token::encode(&context)),
        Err(failure) => return failed(&key.access, &failure, false),
    };
    let document = || json!({ "key": key.key, "elements": elements, "context": context });
    print_result(key.access.json, document, || {
        elements.iter().flat_map(|it| [it.as_str(), "\n"]).collect()
    })?;
    if !key.access.json && !context.is_empty() {
        say(format!("context: {context}"));
    }
    Ok(ExitCode::SUCCESS)
}
