//! The protocol of a node, as a state machine without I/O: [`Node::start`], then [`Node::step`].
//!
//! A step opens no socket, reads no clock, starts no thread and uses no disk. It gets the time
//! with every input. If it needs a record from the disk, it returns an effect that asks for it, and
//! gets the record with a later input. So the same code runs in a real process, in the simulator
//! and in a benchmark. The code that calls `step` and carries out the effects is called the shell.
//! It gives the node a [`Start`], and then one [`Input`] at a time. Each step appends to its
//! [`Output`]. Between steps, a shell also completes commits and tells how busy it is, through
//! `node/shell.rs`. Only `resume_journal` there reads the engine, once after the start.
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
//! `replica/mod.rs`, `coordinator/read.rs` and `membership/mod.rs`.
//!
//! The modules are layers. Each uses only those above it in this table.
//!
//! | Module | Job |
//! |---|---|
//! | `cluster` | Settings, members, the owners of a key, quorums, and storage keys |
//! | `io` | Effects, events, the status and the counters |
//! | `time` | The clock for versions, the clocks of peers, pauses, and time that has passed |
//! | `records` | Keyspaces, and what a record means under quorums and under Paxos |
//! | `membership` | Heartbeats, failure detection, gossip, and whom a read asks |
//! | `jobs` | The budget of background jobs, their scans, and the Merkle summary |
//! | `context` | What the parts below can use during a step |
//! | `removal` | Expiry and deletion: every way in which data leaves a node |
//! | `replica` | This node's records |
//! | `coordinator` | Reads, writes, Paxos and scans; hinted handoff and anti-entropy |
//! | `streaming` | Filling an empty disk, a disk that has gone back, or new ranges |
//! | `health` | Readiness, and which requests the cluster can serve |
//! | `epochs` | Proposals for the next members, factor, keyspaces and features |
//! | `node` | Founds a cluster, starts the parts, and passes each input to one of them |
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
//! `node/audit.rs` asserts those that one node can check, in debug builds and in the simulator.
//!
//! # Caveats
//!
//! * A node connects to the addresses of its epoch, or to those that its file had at the start.
//!   Gossip spreads a peer's new address, but only for the status.
//! * The hybrid clock is not saved on disk. If a node restarts with a slow wall clock, its first
//!   versions may have timestamps that are too low, until it receives a message from a peer.
//! * Under `lww`, the order of two writes follows the clocks if W is at most half of the copies.
//!   Then no copy may tell the second write of the first one.
//! * Under `lww`, a read may show a write that is then retried with a higher timestamp, after
//!   others have replaced it. That takes a key that is written faster than reads can repair it, or
//!   a write that the newer one overtakes on its way to one owner while another one is silent.

mod cluster;
mod context;
mod coordinator;
mod epochs;
mod health;
mod io;
mod jobs;
mod membership;
mod node;
mod records;
mod removal;
mod replica;
mod streaming;
#[cfg(test)]
mod tests;
mod time;

pub use cluster::routing::Routing;
pub use cluster::settings::{Address, BadSettings, Boot, Settings, keeps_copies};
pub use cluster::{cursor, storage, topology};
pub use context::watch;
pub use coordinator::{Preparation, apply_atomic};
pub use epochs::placing::{Placed, Placing};
pub use health::availability;
pub use health::readiness::HAS_LEFT;
pub use io::branch::Branch;
pub use io::delays::{DelayHistogram, Delays};
pub use io::status::{
    Counters, Health, Histogram, InFlight, MemberChange, MemberStatus, Outcomes, Status,
};
pub use io::{ClientTag, Effect, Event, Now, Space, Ticket, Timer};
pub use jobs::summary::journal::{TORN, is_entry as ends_round};
pub use node::Node;
pub use node::door::{Data, Disk, Input, Output, Shell, Start, Task};
pub use node::founding;
pub use replica::blocks::{BlockJob, BlockResult, BlockSizes};
pub use streaming::witnesses::Marks;
pub use time::clock::CLOCK_AHEAD;
pub use time::clock::next_actor;
pub use time::passed_time::{Age, Uptime};
