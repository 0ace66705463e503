//! `quorate completions`: a script that completes commands and options in a shell.

use super::{Cli, print_bytes};
use clap::CommandFactory;
use std::process::ExitCode;

/// Print a shell completion script
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The shell that will read the script
    shell: clap_complete::Shell,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut Cli::command(), "quorate", &mut script);
    print_bytes(script)?;
    Ok(ExitCode::SUCCESS)
}
