//! The Redis protocol (RESP2, RESP3 and inline commands), without sockets or threads.
//!
//! ```text
//!   bytes ─► Connection: parser ─► dispatch ─► pipeline ─► job ─► reply ─► bytes
//!                                    │                     │ ▲
//!                                  table ─► commands       ▼ │ requests to the node
//! ```
//!
//! The server gives a [`Connection`] its bytes and its [`Turn`], hands the calls in the [`Service`]
//! to the node, and brings back each reply with its [`Ticket`]. So these requests take the same
//! path as those of other clients. Users and memory are the business of the server, the [`Host`].
//!
//! A command is a function that returns a `Step`: its reply, or a request to the node with the
//! function that continues after it. On a linearizable key it is instead a function of the value, a
//! `cell`. A [`Program`] runs one or many of them in a Paxos round. That also serves `MULTI` blocks
//! and Lua scripts.
//!
//! The layers, of which each uses only earlier ones: `resp`, `host`, `ordering`, `value`,
//! `execution` and `connection`.
//!
//! # Invariants
//!
//! * Replies keep the order of their commands, and commands on one key run one after another.
//! * Unless `redis_multi` is `batch`, commands take effect in their order. Only `reads` overlap.
//! * A write whose reply depends on the value needs a linearizable key, or `redis_counts`.
//! * A command's role is checked for all its keys before it starts, and again for each request.
//! * An error has the prefix `UNCERTAIN` exactly if its command may have changed something.
//! * A connection is read only while its pipeline has room and its client reads the replies.
//!
//! # Caveats
//!
//! * Nothing is atomic across keys, so a block or a script has at most one.
//! * Cached scripts, the slow log and some cursors of `SCAN` are known to one node only.
//! * Crates are not optimised together. What the server calls for each command must be large, or
//!   `#[inline]`.

mod connection;
mod execution;
mod host;
mod ordering;
mod resp;
#[cfg(test)]
mod tests;
mod value;

pub use connection::service::{Service, Standing};
pub use connection::{Arrival, Call, ClientId, Connection, Ticket, Turn};
pub use execution::job::Errand;
pub use execution::program::Program;
pub use execution::scripts::STACK_BYTES;
pub use execution::session::Session;
pub use execution::shared::Stats;
pub use execution::table::command_names;
pub use execution::time_limit::Patience;
pub use host::{Budget, Caller, Host};
pub use resp::error::{Error, Prefix};
