//! `quorate delete`.

use super::request::{ContextArgs, KeyArgs, finish_write};
use quorate_client::Client;
use std::process::ExitCode;

/// Delete a key: prints the context token that covers the tombstone
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    key: KeyArgs,
    #[command(flatten)]
    context: ContextArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { key, context } = args;
    anyhow::ensure!(
        context.context.as_ref().is_none_or(|token| !token.is_empty()),
        "`--context` is empty, and covers no value; allowed: the context of a read, or none"
    );
    let options = key.options(context.context);
    let if_version = context.if_version;
    let delete = async |client: &Client| match if_version {
        Some(version) => client.delete_if(key.key(), version, &options).await,
        None => client.delete(key.key(), &options).await,
    };
    let written = key.call(delete)?;
    finish_write(&key.access, written)
}
