//! The commands for whoever writes a strategy: what there is, a new crate, and the laws.

pub mod laws;
pub mod list;
pub mod new;
