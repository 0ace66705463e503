//! The protocol of a node, as a state machine without I/O: `step(now, input) -> effects`.
//!
//! This code opens no socket, reads no clock, starts no thread and uses no disk. It gets the time
//! with every input. If it needs a record from the disk, it returns an effect that asks for it, and
//! gets the record with a later input. So the same code runs in a real process, in the simulator
//! and in a benchmark. The code that calls `step` and carries out the effects is called the shell.
//!
//! ```text
//!              Input                        Node                          Effect
//!   Client ─────────────► coordinator/  finds owners, counts answers ──► Reply
//!                             │    ▲
//!                       local queue or Send / Peer                   ──► Send
//!                             ▼    │
//!   Loaded, Saved ──────► replica/      merges and stores records    ──► Load, Save
//!   Timer, Peer ────────► membership/   heartbeats, verdicts, gossip ──► Send, Timer, Event
//!   Change, Resize ─────► epochs/       proposes the next epoch      ──► Topology
//! ```
//!
//! A coordinator sends the same messages to its own replica as to a remote one. Messages of a node
//! to itself go through a local queue, which is empty again before the step ends.
//!
//! # Reading order
//!
//! Begin with the crate `api`, which has all messages. Then read `coordinator/write.rs`,
//! `replica/mod.rs`, `coordinator/read.rs` and `membership/mod.rs`. `node/` connects the parts. The
//! other modules are tools:
//!
//! * `key_protocol`: whether a key uses quorums or Paxos, and what follows from that.
//! * `routing`: which nodes own a key. The **owners** of a key are the N replicas that store it,
//!   its preference list.
//! * `quorum`: how many of the owners must answer.
//! * `clock`: the hybrid logical clock for versions.
//! * `peer_clocks`: converts deadlines from a peer's clock to this node's clock.
//! * `table` and `wheel`: the requests in progress, and their deadlines.
//! * `jobs`, `tokens` and `walk`: the budget of background jobs, and their scans of some ranges.
//! * `blocks`: the work of streaming that other threads do.
//! * `step_context` and `view`: what a part can use and see of the others.
//! * `internal`: how our own shells start a node and step it.
//!
//! # Invariants
//!
//! * The same settings and inputs always give the same effects, in the same order.
//! * Every client request gets exactly one reply, at its deadline or shortly after.
//! * A write has one version. If an owner did not answer, another owner may have created a second
//!   version. Then a replica that gets both versions keeps only the second.
//! * An acknowledged write is durable on W different machines. The engine's `sync` setting defines
//!   what durable means.
//! * An acknowledged write wins over all writes that were acknowledged before it began.
//! * The context that a client gets with a reply covers all versions that the client has seen, and
//!   its own write.
//! * The size of all tables is limited. If one is full, the request fails as overloaded.
//!
//! `audit` asserts those that one node can check, in debug builds and in the simulator.
//!
//! # Caveats
//!
//! * A node connects to the addresses in its settings. If a peer gets a new address, gossip spreads
//!   it, but only `status` shows it.
//! * The hybrid clock is not saved on disk. If a node restarts with a slow wall clock, its first
//!   versions may have timestamps that are too low, until it receives a message from a peer.
//! * Under `lww`, the order of two writes follows the clocks if W is at most half of the copies.
//!   Then no copy may tell the second write of the first one.
//! * Under `lww`, a read may show a write that is then retried with a higher timestamp, after
//!   others have replaced it. That takes a key that is written faster than reads can repair it, or
//!   a write that the newer one overtakes on its way to one owner while another one is silent.

mod acceptor;
mod audit;
#[doc(hidden)]
pub mod availability;
mod blocks;
mod bootstrap;
mod branch;
mod census;
mod cleanup;
mod clock;
mod clock_steps;
mod coordinator;
pub mod cursor;
mod delays;
mod deprecated;
mod doubt;
mod dues;
mod epoch_check;
mod epochs;
mod expiry_index;
mod floor;
pub mod founding;
#[doc(hidden)]
pub mod internal;
mod io;
mod jobs;
mod key_protocol;
mod keyspaces;
mod locations;
mod membership;
mod node;
mod notes;
mod overlap;
mod passed_time;
mod peer_clocks;
mod placing;
mod purge;
mod quorum;
mod readiness;
mod relay;
mod replica;
mod routing;
mod settings;
mod status;
mod step_context;
pub mod storage;
mod summary;
mod suspension;
mod table;
#[cfg(test)]
mod tests;
mod tickets;
mod tokens;
pub mod topology;
mod view;
mod walk;
mod watch;
mod wheel;
mod witnesses;

pub use branch::Branch;
pub use clock::next_actor;
#[doc(hidden)]
pub use coordinator::{Preparation, apply_atomic};
pub use delays::{DelayHistogram, Delays};
pub use io::{ClientTag, Effect, Event, Input, Now, Space, Ticket, Timer};
pub use node::Node;
pub use placing::{Placed, Placing};
pub use readiness::{CLOCK_AHEAD, HAS_LEFT};
pub use routing::Routing;
pub use settings::{Address, BadSettings, Boot, Settings, keeps_copies};
pub use status::{
    Counters, Health, Histogram, InFlight, MemberChange, MemberStatus, Outcomes, Status,
};
