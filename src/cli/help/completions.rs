//! `quorate completions`: a script that completes commands and options in a shell.

use crate::cli::output::print_bytes;
use std::process::ExitCode;

/// Print a shell completion script
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The shell that will read the script
    shell: clap_complete::Shell,
}

pub fn run(args: Args, mut command: clap::Command) -> anyhow::Result<ExitCode> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut command, "quorate", &mut script);
    print_bytes(script)?;
    Ok(ExitCode::SUCCESS)
}
