//! The Redis protocol (RESP2, RESP3 and inline commands), served by the driver's loop.
//!
//! ```text
//!   port ─► clients ─► connection: parser ─► dispatch ─► pipeline ─► job ─► reply
//!                                              │                     │ ▲
//!                                            table ─► commands       ▼ │ requests to the node
//! ```
//!
//! A command is a function that returns a `Step`: its reply, or a request to the node with the
//! function that continues after it. These requests take the same path as those of other clients.
//!
//! On a linearizable key, a command is instead a function of the value, a `cell`. `program` runs
//! one or many of them in a Paxos round. That also serves `MULTI` blocks and `scripts`.
//!
//! # Invariants
//!
//! * Replies keep the order of their commands, and commands on one key run one after another.
//! * Unless `redis_multi` is `batch`, commands take effect in their order. Only `reads` overlap.
//! * A write whose reply depends on the value needs a linearizable key, or `redis_counts`.
//! * A command's role is checked for all its keys before it starts, and again for each request.
//! * An error has the prefix `UNCERTAIN` exactly if its command may have changed something.
//! * A connection is read only while its pipeline has room and its client reads the replies.

mod arguments;
mod buffer;
mod cell;
mod census;
mod collection;
mod commands;
mod connection;
mod context;
pub mod cursors;
mod databases;
mod dispatch;
mod error;
mod glob;
mod job;
mod parser;
mod pipeline;
mod port;
mod program;
mod reads;
mod reply;
mod scripts;
mod service;
mod session;
mod shared;
mod slow_log;
mod snapshot;
mod suggestion;
mod table;
#[cfg(test)]
mod tests;
mod time_limit;
mod versions;
mod workers;

pub use connection::{Connection, Ticket};
pub use job::Errand;
pub use port::listen;
pub use program::Program;
pub use service::Service;
pub use shared::Stats;

#[cfg(test)]
pub fn command_names() -> impl Iterator<Item = &'static str> {
    table::COMMANDS.iter().map(|it| it.name)
}
