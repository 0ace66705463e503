//! `quorate tied PID -- PROGRAM`: another program that ends with the one that started it.

use crate::cli::store::serve::die_with_parent;
use anyhow::Context;
use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::process::{Command, ExitCode};

/// Turn into another program that the kernel kills together with this one's parent
///
/// An experiment starts the servers of other stores so: they cannot outlive it.
#[derive(clap::Args, Debug)]
#[command(hide = true)]
pub struct Args {
    /// The parent; if it has ended already, nothing is started
    #[arg(value_name = "PID")]
    parent: i32,
    /// The program and its arguments
    #[arg(last = true, required = true, value_name = "PROGRAM")]
    command: Vec<OsString>,
}

/// Returns only if the program cannot be started.
pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    die_with_parent(Some(args.parent))?;
    let (program, arguments) = args.command.split_first().context("no program is named")?;
    // The kernel's promise to kill outlives the exchange of the program.
    let error = Command::new(program).args(arguments).exec();
    Err(error).with_context(|| format!("cannot start {}", program.display()))
}
