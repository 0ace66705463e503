//! The commands that need no processes: clusters in virtual time, and the model of compaction.

pub mod compaction;
pub mod explore;
mod page;
pub mod sim;
pub mod sweep;
