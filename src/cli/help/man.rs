//! `quorate man`: the manual as a page for man(1).

use crate::cli::output::print_bytes;
use anyhow::bail;
use std::process::ExitCode;

/// Print the manual page of a command, for `man -l -`
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Subcommand, e.g. `experiment` [default: quorate itself]
    command: Option<String>,
}

pub fn run(args: Args, mut command: clap::Command) -> anyhow::Result<ExitCode> {
    command.build();
    if let Some(name) = args.command {
        let Some(found) = command.find_subcommand(&name).cloned() else {
            let all: Vec<&str> = command.get_subcommands().map(clap::Command::get_name).collect();
            bail!("there is no command `{name}`; allowed: {}", all.join(", "));
        };
        command = found;
    }
    let mut page = Vec::new();
    clap_mangen::Man::new(command).render(&mut page)?;
    print_bytes(page)?;
    Ok(ExitCode::SUCCESS)
}
