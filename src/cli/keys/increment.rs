//! `quorate increment`: for counters and linearizable numbers.

use super::request::{KeyArgs, failed};
use crate::cli::output::{print_result, say};
use quorate_api::token;
use quorate_client::Client;
use serde_json::json;
use std::process::ExitCode;

/// Add to a counter or to a linearizable number: prints a context token
///
/// The new number of a linearizable key is shown on standard error, or as `value` with `--json`.
///
/// The token may be empty. To delete a counter, pass the token that `quorate get` prints.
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
    let call = async |client: &Client| client.increment_and_get(key.key(), by, &options).await;
    let (context, sum) = match key.call(call)? {
        Ok((context, sum)) => (token::encode(&context), sum),
        Err(failure) => {
            let code = failed(&key.access, &failure, true);
            failure.suggest_keyspace(&key, "counters", "pn_counter");
            return code;
        }
    };
    let mut document = json!({ "context": context });
    match sum {
        Some(sum) if key.access.json => document["value"] = sum.into(),
        Some(sum) => say(format!("value: {sum}")),
        None if context.is_empty() && !key.access.json => {
            say("done; the token is empty, since earlier increments were not seen: `get` has one");
        }
        None => {}
    }
    print_result(key.access.json, || document, || format!("{context}\n"))?;
    Ok(ExitCode::SUCCESS)
}
