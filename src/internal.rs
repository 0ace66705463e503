//! What the Python package and the generator of the reference use. It is not public API.

use crate::cli::help::slips::advise;
use crate::cli::{COULD_NOT_RUN, Cli, OutputClosed, python, say, sentence};
use clap::Parser;
use quorate_strategies::Registry;
use std::process::ExitCode;

/// The tables behind `--help`.
pub mod help {
    pub use crate::cli::help::{
        CONNECTION, Example, GROUPS, Group, definition, examples, ycsb_arguments,
    };
}

/// Runs the command line. Without a registry, the command's Python files decide on the strategies.
pub fn main(registry: Option<Registry>) -> ExitCode {
    quorate_laboratory::internal::allow_own_processes();
    let run = || {
        registry.map_or(Ok(()), Registry::install)?;
        let line = python::load_given()?;
        Cli::try_parse_from(&line).unwrap_or_else(|error| advise(error, &line).exit()).run()
    };
    match run() {
        Ok(code) => code,
        // `quorate list | head` ends early and means no harm.
        Err(error) if error.is::<OutputClosed>() => ExitCode::SUCCESS,
        Err(error) => {
            say(format!("quorate: {}", sentence(&error)));
            ExitCode::from(COULD_NOT_RUN)
        }
    }
}
