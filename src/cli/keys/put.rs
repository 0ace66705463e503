//! `quorate put`: a value from the command line, a file or standard input.

use super::request::{ContextArgs, KeyArgs, finish_write};
use anyhow::Context;
use bytes::Bytes;
use quorate_api::ttl;
use quorate_client::NewValue;
use quorate_schema::read_at_most;
use std::fs::File;
use std::path::PathBuf;
use std::process::ExitCode;

/// The highest `limits.value_bytes`. The node checks its own.
const VALUE_BYTES: u64 = 16 << 20;

/// Write a key: prints the context token that covers the write
#[derive(Debug, clap::Args)]
#[command(override_usage = "quorate put [OPTIONS] <KEY> <VALUE|--file <PATH>>")]
pub struct Args {
    #[command(flatten)]
    key: KeyArgs,
    #[command(flatten)]
    source: Source,
    /// Let the value expire after this many seconds, such as 60 or 0.5
    #[arg(long = "ttl", value_name = "SECONDS")]
    #[arg(value_parser = ttl::parse, allow_negative_numbers = true)]
    ttl_ms: Option<u64>,
    /// Content type to store with the value and return over HTTP
    #[arg(long, value_name = "TYPE", default_value = "", hide_default_value = true)]
    content_type: String,
    #[command(flatten)]
    context: ContextArgs,
}

/// Where the value comes from.
#[derive(Debug, clap::Args)]
#[group(required = true, multiple = false)]
struct Source {
    /// The value; `-` reads standard input, and after `--` any value may begin with `-`
    #[arg(allow_negative_numbers = true)]
    value: Option<String>,
    /// Read the value from this file
    #[arg(long, value_name = "PATH")]
    file: Option<PathBuf>,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let new = NewValue {
        value: args.source.read()?,
        content_type: Bytes::from(args.content_type),
        flags: 0,
        ttl_ms: args.ttl_ms,
    };
    let options = args.key.options(args.context.context);
    let access = &args.key.access;
    let (key, if_version) = (args.key.key(), args.context.if_version);
    let put = async |client: &quorate_client::Client| match if_version {
        Some(version) => client.put_if(key, version, new, &options).await,
        None => client.put(key, new, &options).await,
    };
    let written = args.key.call(put)?;
    finish_write(access, written)
}

impl Source {
    fn read(&self) -> anyhow::Result<Bytes> {
        if let Some(path) = &self.file {
            let bytes = File::open(path).and_then(|file| read_at_most(file, VALUE_BYTES));
            let place = || format!("cannot read {}", path.display());
            return Ok(bytes.with_context(place)?.into());
        }
        match self.value.as_deref() {
            Some("-") => {
                let bytes = read_at_most(std::io::stdin(), VALUE_BYTES);
                Ok(bytes.context("cannot read standard input")?.into())
            }
            value => Ok(Bytes::from(value.unwrap_or_default().to_string())),
        }
    }
}
