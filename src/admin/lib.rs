//! What operators do to a cluster and to its data. The command line adds the arguments and the
//! output.
//!
//! The modules are layers, and each uses only those above it in this table.
//!
//! | Module | Responsibility |
//! |---|---|
//! | [`error`] | Why work fails, and the step at which it did |
//! | [`observer`] | How work tells its caller of progress, notes and warnings |
//! | [`cluster`] | What the members' answers say: owners, guarantees, availability and losses |
//! | [`maintenance`] | Whether nodes can stop, what a change would move, repair, and waiting |
//! | [`transfer`] | Reading and writing many keys, with retries and in the cluster's time |
//! | [`fencing`] | Raising the fencing tokens that a restore or a recovery takes back |
//! | [`recovery`] | Going on without lost nodes or disks, and what that may lose |
//! | [`archive`] | The format of a backup |
//! | [`backup`], [`restore`] | Taking a backup; the rules by which its records return |
//! | [`lines`] | Reading JSON Lines and listings of keys |
//! | [`import`], [`export`] | Keys and values as JSON Lines |
//!
//! # Invariants
//!
//! * Nothing here prints, or reads an argument. Results are returned, and the rest goes to an
//!   [`Observer`].
//! * Backups of every format open. A part is checked before any of its records is used.
//! * A restore makes all its checks before it creates a keyspace or writes a key.
//! * Each request of a transfer may be applied twice, so an interrupted one can be repeated.
//!
//! # Caveats
//!
//! * Whatever takes a [`transfer::Session`] blocks. Call it beside the client's runtime, as with
//!   `spawn_blocking`.
//! * The cluster's time is kept for the whole process, which must so work on one cluster only.
//! * Messages name the commands and options of `quorate` with which a user gets further.

pub mod archive;
pub mod backup;
pub mod cluster;
pub mod error;
pub mod export;
pub mod fencing;
pub mod import;
pub mod lines;
pub mod maintenance;
pub mod observer;
pub mod recovery;
pub mod restore;
pub mod transfer;

pub use error::Error;
pub use observer::Observer;
