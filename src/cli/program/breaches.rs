//! What a command does if a strategy of another crate breaks its contract, panics or hangs outside
//! a trial. Experiments and nodes have their own ways.

use crate::cli::output::{FAILED, say};
use quorate_strategies::guard::{BreachKind, Scope, caught, on_breach};
use quorate_strategies::registry::has_outside;
use quorate_watchdog::{TIMEOUT_VARIABLE, timeout};
use std::process::ExitCode;

/// Runs a command. A breach that ends it becomes its error, and a call that hangs ends the process.
pub fn watched(command: impl FnOnce() -> anyhow::Result<ExitCode>) -> anyhow::Result<ExitCode> {
    if has_outside() {
        timeout().map_err(anyhow::Error::msg)?;
        quorate_watchdog::start();
    }
    on_breach(|scope, breach| {
        if breach.kind == BreachKind::Hang {
            let title = if scope.title().is_empty() { "" } else { ": " };
            let title = format!("{}{title}", scope.title());
            say(format!("quorate: {title}{breach}; {TIMEOUT_VARIABLE} sets that limit"));
            std::process::exit(FAILED.into());
        }
    });
    caught(command)?
}

/// Fails if a guard has made up for a breach: the result would not be that of the strategy.
pub fn require_none() -> anyhow::Result<()> {
    Scope::of_process().breaches().into_iter().next().map_or(Ok(()), |it| Err(it.into()))
}
