//! The commands that read or write many keys. `quorate_admin` does the work.
//!
//! `session` has their common options, and runs one of them.

pub mod backup;
pub mod export;
pub mod import;
pub mod restore;
pub mod scan;
mod session;
