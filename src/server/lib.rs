//! A running node: sockets, threads and clocks around the protocol.
//!
//! `protocol/` is a state machine without I/O. This crate feeds it with requests and carries out
//! its effects.
//!
//! ```text
//!   clients, peers ─ frames ─► sockets ─┐                     ┌─► sockets: one write per receiver
//!   gRPC, HTTP ───── calls ──► inbox ───┼─► Driver(Node) ─────┤
//!   storage ─ Saved, Loaded ─► inbox ───┘   one thread        └─► writer thread, reader threads
//! ```
//!
//! One thread, the `driver`, owns the node and the sockets with frames or Redis commands. It takes
//! all that has arrived, steps the node through it, and sends one batch per receiver.
//! While a batch is being written, the next one grows. So requests share wake-ups and system calls
//! without a timer that delays them, and no request needs a task, a channel or a lock of its own.
//! HTTP, gRPC and new connections are served by tokio, on other threads. With `io_threads`, further
//! threads make the system calls for the sockets of `clients`.
//!
//! # Invariants
//!
//! * Every queue is bounded, and one slow peer or client delays no other:
//!   - a socket brings at most three reads of 64 KiB into a round.
//!   - the inbox holds 1,024 items. If it is full, a single call is `Overloaded`.
//!   - what waits for the disk by 128 MiB, and the bytes of unfinished requests by 256 MiB. Above
//!     that, writes are `Overloaded`.
//!   - messages to a peer by 32 MiB. What is too much is dropped and counted.
//!   - connections and their buffers by the `budget`. Clients that hold a part of it and do nothing
//!     lose it to others (`calls`).
//! * Every route, RPC and frame passes `access`, which refuses those that have no rule.
//! * Without users, a node listens on loopback and serves only its own account and root, unless its
//!   file declares the network trusted. It never serves another web page.
//! * Heartbeats and gossip go before all other messages and are never dropped for them.
//! * The ports are bound before anything is created on disk.
//! * The node's new incarnation is on disk before its first message leaves (`identity`).
//! * A node starts only on its own data, written with the same replication, partitioning and
//!   conflict strategy (`identity`).
//! * The members of a new epoch are on disk before the first message of that epoch leaves.
//! * Batches of a node with another configuration never reach the protocol (`layout`).
//!   Nor do those of another cluster, or of a release that lacks an active feature (`admission`).
//! * After SIGTERM the node is not ready and takes no new requests. It answers the open ones for at
//!   most `DRAIN`, tells its peers, ends the streams, and closes the engine.
//!
//! # Caveats
//!
//! * Nodes trust each other: the certificate of a node gives full access until it has left.
//! * One driver per process, so the protocol uses one core. Several would need a node per range.

mod access;
mod admission;
mod assembly;
mod availability;
mod budget;
mod calls;
mod clients;
mod clocks;
mod compaction;
mod connection;
mod driver;
mod factor;
mod faults;
mod forward;
mod founding;
mod grpc;
mod grpc_port;
mod handle;
mod hot_keys;
mod http;
mod inbox;
mod join;
mod keyspaces;
mod listener;
mod losses;
mod metrics;
mod older_callers;
mod outbox;
mod peers;
mod process;
mod racks;
mod redis;
mod security;
mod shared;
mod slow_log;
mod socket;
mod space;
mod start;
mod storage;
mod strategies;
mod summary_file;
#[cfg(test)]
mod tests;
mod waiting;

pub use availability::witness;
pub use founding::{NotFounded, init};
pub use join::{check_location, cluster_id};
pub use quorate_folder::{
    ENGINE, FolderError as IdentityError, checkpoint_of, copy_identity, has_cluster,
    holds_first_format, is_first_format, latest_purge, mark_incomplete, mark_restored, migrate,
};
pub use racks::missing_racks;
pub use security::Security;
pub use start::{ServeError, StartOptions, UnderTest, check, run};
pub use strategies::keep_breaches_in;

use std::time::Duration;

/// Window of a connection: so large that batches rarely wait for flow control.
const HTTP2_WINDOW_BYTES: u32 = 8 << 20;

/// Window of a call or session. The default budget has room for 2,048 of them.
const HTTP2_STREAM_BYTES: u32 = 256 << 10;

/// What a gRPC message may have beyond one largest value. Decoded it can be a hundred times as
/// large.
const MESSAGE_BYTES: usize = 3 << 20;

/// Calls and sessions of one gRPC connection. Further ones wait in the client.
const HTTP2_STREAMS: u32 = 128;

/// How long a stopping node waits for the requests that it has taken.
const DRAIN: Duration = Duration::from_secs(5);

pub use quorate_protocol::internal::Age;
pub use quorate_protocol::storage::{
    BOOTSTRAPPED, CHECKPOINT, PASSED, PURGED, STREAMED, client_key,
};

#[doc(hidden)]
pub mod internal {
    pub use crate::keep_breaches_in;
    pub use crate::witness;
    pub use quorate_folder::advice::WITHOUT_SALVAGE;
    pub use quorate_folder::checkpoint::lost_writes;
    pub use quorate_folder::{
        Known, doubt_purge_mark, known_of, needs_backup, purged_up_to, repair_identity,
        settle_purge_mark,
    };
}
