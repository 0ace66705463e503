//! The strategies between which a user can choose. There are eight families, each with one trait:
//!
//! ```text
//!   family         trait         input                           decides
//!   partitioning   Partitioner   members, a key, measured load   which nodes own the key
//!   conflict       Resolver      records, the writer's context   which versions survive
//!   compaction     Picker        metadata of the SSTables        which SSTables to merge next
//!   detection      Detector      arrival times of heartbeats     whether a peer is up
//!   handoff        HintKeeper    how long an owner was down      what to keep for it
//!   repair         Repairer      hashes of records               which ranges to repair
//!   selection      Selector      distances, response times       which replicas a read asks
//!   retry          Retrier       failed attempts of a client     whether and when to try again
//! ```
//!
//! A strategy is one file, and one entry in the list `ENTRIES` of its family. With the entry, the
//! strategy can be chosen in YAML, is shown by `quorate list`, and is measured by the benchmarks.
//! Other crates add strategies through a [`Registry`]. `quorate-laws` tests the properties that all
//! strategies of a family must have.
//!
//! # Invariants
//!
//! * A strategy uses no sockets, threads, clocks or disks, and no randomness without a seed. It
//!   gets the time and all data as arguments. So it behaves the same in a unit test, in the
//!   simulator and in a real process.
//! * Strategies of other crates run inside a [`guard`], which names the strategy and the method if
//!   a call breaks its contract or panics. `quorate-watchdog` notices one that does not return.
//! * A [`Choice`] is always valid. The name and the settings are checked when the YAML is read.

pub mod compaction;
pub mod conflict;
pub mod detection;
pub mod guard;
pub mod handoff;
mod key_hash;
pub mod metric;
pub mod partitioning;
pub mod registry;
pub mod repair;
pub mod retry;
pub mod selection;
mod types;

pub use compaction::Compaction;
pub use conflict::Conflict;
pub use detection::Detection;
pub use handoff::Handoff;
pub use key_hash::{KeyHash, KeyHasher};
pub use metric::Metric;
pub use partitioning::Partitioning;
pub use registry::{Choice, Entry, Family, Invalid, Registry, Settings, read};
pub use repair::Repair;
pub use retry::Retry;
pub use selection::Selection;
pub use types::{Member, NodeId, Token, Topology};
