//! What a storage engine promises.
//!
//! ```text
//!   server ────► Engine ◄──── src/engine      lsm, btree, hash, memory
//!   simulator ─► Engine ◄──── its own disks   with faults, in virtual time
//! ```
//!
//! [`Engine`] is the trait, [`Write`] a change in a batch, and [`Entry`] one of a bulk write.
//!
//! It is a crate of its own, so that the simulator needs no engine, and a change of an engine does
//! not compile the laboratory again.
//!
//! # Caveats
//!
//! There are no transactions. [`Engine`] says what holds for a batch and for a scan.
//!
//! An engine knows no versions: of two commits that write a key, the later one wins.

pub mod bounds;
mod engine;
mod error;
mod ingest;
mod write;

pub use engine::{Engine, Peek, Show, Stats, show};
pub use error::EngineError;
pub use ingest::{Entry, commit_in_parts};
pub use write::Write;
