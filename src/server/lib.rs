//! A running node: sockets, threads and clocks around the protocol.
//!
//! The protocol is a state machine without I/O. This crate feeds it with requests and carries out
//! its effects. `quorate-folder` knows the data folder, and `quorate-redis` the Redis commands.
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
//! # Layers
//!
//! Each uses only those above it in this table.
//!
//! | Module | Contents |
//! |---|---|
//! | `system` | Clocks, open files, the use of memory and CPU, injected faults |
//! | `access` | Certificates and users, and what each route, RPC and frame requires |
//! | `budget` | How many connections there may be, and how much memory they hold |
//! | `net` | Listeners, sockets, their buffers and the I/O threads |
//! | `inbox` | What other threads tell the driver, and its report |
//! | `storage` | The threads that wait for the disk |
//! | `peers`, `clients` | The connections that the driver serves |
//! | `node` | The running node as other threads see it: its handle and its status |
//! | `error` | [`ServeError`] |
//! | `driver` | The thread that owns the protocol's node |
//! | `admin` | Orders of operators, and requests to join or found a cluster |
//! | `metrics` | What Prometheus reads |
//! | `ports` | HTTP, gRPC, and the admission of frames and Redis clients |
//! | `start` | [`run`]: claims the folder, finds the cluster, starts all this, and stops it |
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
//!     lose it to others (`budget::calls`).
//! * Every route, RPC and frame passes `access`, which refuses those that have no rule.
//! * Without users, a node listens on loopback and serves only its own account and root, unless its
//!   file declares the network trusted. It never serves another web page.
//! * Heartbeats and gossip go before all other messages and are never dropped for them.
//! * The ports are bound before anything is created on disk.
//! * The node's new incarnation is on disk before its first message leaves.
//! * A node starts only on its own data, written with the same replication, partitioning and
//!   conflict strategy.
//! * The members of a new epoch are on disk before the first message of that epoch leaves.
//! * Batches of a node with another configuration never reach the protocol. Nor do those of
//!   another cluster, or of a release that lacks an active feature (`peers::admission`).
//! * After SIGTERM the node is not ready and takes no new requests. It answers the open ones for at
//!   most `DRAIN`, tells its peers, ends the streams, and closes the engine.
//!
//! # Caveats
//!
//! * Nodes trust each other: the certificate of a node gives full access until it has left.
//! * One driver per process, so the protocol uses one core. Several would need a node per range.

mod access;
mod admin;
mod budget;
mod clients;
mod driver;
mod error;
mod inbox;
mod metrics;
mod net;
mod node;
mod peers;
mod ports;
mod start;
mod storage;
mod system;
#[cfg(test)]
mod tests;

pub use access::security::Security;
pub use admin::founding::{NotFounded, init};
pub use admin::members::check_location;
pub use error::ServeError;
pub use node::racks::missing_racks;
pub use node::status::witness;
pub use node::strategies::keep_breaches_in;
pub use start::join::cluster_id;
pub use start::{StartOptions, check, run};
pub use system::faults::UnderTest;
