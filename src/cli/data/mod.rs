//! The subcommands that read or write many keys: scan, export, import, backup and restore.

mod archive;
pub(super) mod backup;
mod bump;
mod clock;
pub(super) mod export;
pub(super) mod import;
mod key;
mod lines;
mod progress;
pub(super) mod restore;
pub(super) mod scan;
mod schema;
mod session;
pub(super) mod splits;
mod writer;

pub(crate) use bump::{Bump, apply_bump, warn_of_fencing};
