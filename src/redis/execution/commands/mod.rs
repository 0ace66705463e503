//! The handlers of the command table, by family. Arity and roles are checked before they run.
//!
//! A handler that takes a `Cell` serves linearizable keys, and one that takes a `Context` all
//! others.

pub mod census;
pub mod connection;
pub mod cursors;
pub mod expiry;
pub mod hashes;
pub mod info;
pub mod keys;
pub mod members;
pub mod numbers;
pub mod scan;
pub mod scripting;
pub mod server;
pub mod sets;
pub mod slow_log;
pub mod snapshot;
pub mod strings;
pub mod transactions;

use super::job::{Next, reply};
use crate::resp::arguments::{keyword, shown};
use crate::resp::error::Error;
use crate::resp::reply::Value;
use quorate_api::atomic::{Report, Status};

/// Replies 1 if an atomic update was applied, and else 0.
fn whether_applied(report: Report) -> Value {
    Value::from(report.status == Status::Applied)
}

/// The reply to a subcommand that has matched nothing: the help, or what is wrong with it.
pub fn other_subcommand(command: &str, given: &[u8], usage: &[&'static str]) -> Next {
    let name = keyword(given);
    if name == "help" {
        return reply(Value::Array(usage.iter().copied().map(Value::Status).collect()));
    }
    if usage.iter().filter_map(|it| it.split(' ').next()).any(|it| it.eq_ignore_ascii_case(&name)) {
        return Err(Error::arity(&format!("{}|{name}", command.to_lowercase())));
    }
    Err(Error::new(format!("unknown subcommand '{}'. Try {command} HELP.", shown(given))))
}
