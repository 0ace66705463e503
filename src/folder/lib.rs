//! The data folder of a node: whose data it is, whether all of it is there, and its upgrades.
//!
//! ```text
//!   n1.yaml.founded       `founded`: beside the node file, as the folder may be missing
//!   data/
//!     identity.json       `identity`: the node, its `layout`, the members of the latest epoch
//!     identity.backup     the same again
//!     identity.lock       held by the one process that uses the folder
//!     engine/             the records, and the marks `checkpoint`, `origin` and `purge_mark`
//! ```
//!
//! A node that starts runs the `migration`, claims its [`Identity`], opens the engine, and checks
//! its [`origin`] and its [`checkpoint`]. Afterwards it comes here only to keep a new epoch, and to
//! stop. Tools read and repair the folder of a stopped node through the functions at the top of
//! this crate. Nothing here serves a request, so a release build optimises it only lightly.
//!
//! # Invariants
//!
//! * A folder of another node, cluster or format is refused with a [`FolderError`] that says what
//!   to do. Each [`advice`] is safe for the only copy of the data.
//! * A missing mark removes nothing.
//! * The folders of every release open whole.
//!
//! # Caveats
//!
//! * All calls block on the disk.
//! * Data from before its cluster had an id is recognised only by the addresses of the members.

pub mod advice;
pub mod checkpoint;
mod clock;
mod error;
mod founded;
mod identity;
mod incarnation;
pub mod layout;
mod log;
mod migration;
mod names;
pub mod origin;
mod purge_mark;

pub use error::FolderError;
pub use founded::Founder;
pub use identity::{
    Identity, Known, checkpoint_of, copy_identity, has_cluster, known_of, latest_purge,
    mark_incomplete, needs_backup, repair_identity,
};
pub use incarnation::until_new_incarnation;
pub use migration::{holds_first_format, is_first_format, mark_restored, migrate};
pub use names::{ENGINE, FILE as IDENTITY};
pub use purge_mark::{doubt_purge_mark, purged_up_to, settle_purge_mark};
