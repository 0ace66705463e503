//! Runs the laws of a strategy in another process, which also compares itself with a third one. A
//! call that hangs, or overflows its stack, then costs the experiment nothing.

use quorate_experiment::common::error::Error;
use quorate_experiment::common::program;
use quorate_laws::Report;
use quorate_strategies::registry::AnyChoice;
use serde::de::DeserializeOwned;
use std::os::unix::process::CommandExt;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

static HAS_COMMAND_LINE: AtomicBool = AtomicBool::new(false);

/// Says that this program is the command line of quorate, so that it may start itself. Otherwise
/// the laws run on threads.
pub fn allow_own_processes() {
    HAS_COMMAND_LINE.store(true, Relaxed);
}

/// Runs `quorate laws` for one strategy, and reads its output. The inner error says how it has
/// ended without one.
fn ask<T: DeserializeOwned>(choice: &AnyChoice, flag: &str) -> Result<Result<T, String>, Error> {
    let settings = serde_json::json!({ choice.name(): choice.settings() }).to_string();
    let mut command = program::command();
    command.args(["laws", choice.family(), &settings, flag]);
    // Ctrl-C must not look like a crash of the strategy.
    command.stdin(Stdio::null()).process_group(0);
    let output = command.output().map_err(Error::io("start", &program::file()))?;
    // The strategy may have printed lines of its own.
    let stdout = String::from_utf8_lossy(&output.stdout);
    let read = stdout.lines().next_back().and_then(|it| quorate_schema::json::read(it).ok());
    Ok(read.ok_or_else(|| {
        let said = String::from_utf8_lossy(&output.stderr);
        let last = said.lines().rfind(|it| !it.trim().is_empty()).unwrap_or("no message");
        format!("ended the process that ran its laws ({}): {last}", output.status)
    }))
}

/// The inner error is a clause without a subject: the strategy has ended the process.
///
/// # Errors
/// If no process can be started.
pub fn check(choice: &AnyChoice) -> Result<Result<Report, String>, Error> {
    match HAS_COMMAND_LINE.load(Relaxed) {
        true => ask(choice, "--one-line"),
        false => Ok(Ok(check_here(choice))),
    }
}

/// Runs the laws on threads of this process.
pub fn check_here(choice: &AnyChoice) -> Report {
    let elsewhere = || match ask::<Result<_, String>>(choice, "--transcript") {
        Ok(Ok(transcript)) => transcript,
        Ok(Err(clause)) => Err(format!("it {clause}")),
        Err(error) => Err(error.to_string()),
    };
    quorate_laws::check_any(choice, HAS_COMMAND_LINE.load(Relaxed).then_some(&elsewhere))
}
