//! `quorate increment`: for clusters whose conflict strategy keeps counters.

use super::access::{KeyArgs, finish_write};
use super::say;
use quorate_client::Client;
use std::process::ExitCode;

/// Add to a counter: prints a context token
///
/// The token is empty if it cannot cover this increment without earlier ones, which the caller has
/// not seen. `quorate get` prints one that covers all it shows.
///
/// An increment whose outcome is unknown is not repeated; repeating it by hand may count twice.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    key: KeyArgs,
    /// Amount to add; negative amounts need a counter type that supports them
    #[arg(default_value_t = 1, allow_negative_numbers = true)]
    by: i64,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { key, by } = args;
    let options = key.options(None);
    let increment = async |client: &Client| client.increment(key.key(), by, &options).await;
    let written = key.call(increment)?;
    if written.as_ref().is_ok_and(|token| token.is_empty()) && !key.access.json {
        say("done; the token is empty, since earlier increments were not seen: `get` has one");
    }
    finish_write(&key.access, written)
}
