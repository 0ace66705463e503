//! What each command does. Commands run scripts and scripts run commands, so they are one layer.
//!
//! `dispatch` checks a request against the `table`, and makes its `job`. The handlers in `commands`
//! see their `session` and the node through a `context`. On a linearizable key they run within a
//! `program`, as do `MULTI` blocks and `scripts`.

pub mod commands;
pub mod context;
pub mod databases;
pub mod dispatch;
pub mod job;
pub mod program;
pub mod scripts;
pub mod session;
pub mod shared;
pub mod suggestion;
pub mod table;
pub mod time_limit;
