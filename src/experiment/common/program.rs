//! This program, which starts itself as a node, as an agent and to run laws. It is an executable,
//! or a library that a Python interpreter has loaded.

use super::python;
use quorate_platform::this_program;
use quorate_schema::FILE_BYTES;
use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;
use std::sync::OnceLock;

static INPUT: OnceLock<String> = OnceLock::new();

/// The file with this program's code.
pub fn file() -> PathBuf {
    python::interpreter().map_or_else(this_program, |it| it.library.clone())
}

/// The command line with which it was started, without that of an interpreter.
pub fn arguments() -> Vec<OsString> {
    python::interpreter().map_or_else(|| std::env::args_os().collect(), |it| it.arguments.clone())
}

/// Reads all of standard input, and keeps it for the record of the command.
///
/// # Errors
/// If it is too long, or not text.
pub fn read_input() -> std::io::Result<String> {
    let text = quorate_schema::text::read(std::io::stdin(), FILE_BYTES)?;
    Ok(INPUT.get_or_init(|| text).clone())
}

/// What [`read_input`] has read.
pub fn input() -> Option<&'static str> {
    INPUT.get().map(String::as_str)
}

/// The words that start it. There is at least one.
pub fn words() -> Vec<OsString> {
    python::interpreter().map_or_else(|| vec![this_program().into()], |it| it.command.to_vec())
}

/// Starts it without any Python files.
pub fn bare_command() -> Command {
    let words = words();
    let mut command = Command::new(&words[0]);
    command.args(&words[1..]);
    // An interpreter finds its environment by its own path.
    if python::interpreter().is_none() {
        command.arg0("quorate");
    }
    command
}

/// Starts it with the strategies of this process.
pub fn command() -> Command {
    let mut command = bare_command();
    command.envs(python::variables());
    command
}

/// Like [`command`], but an executable is started by its path, which gives the process its name.
///
/// # Errors
/// If that path is not known.
pub fn named_command() -> std::io::Result<Command> {
    match python::interpreter() {
        Some(_) => Ok(command()),
        None => std::env::current_exe().map(Command::new),
    }
}
