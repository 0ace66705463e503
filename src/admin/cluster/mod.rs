//! What the members' answers say about their cluster. Nothing here changes it.

pub mod availability;
pub mod guarantees;
pub mod losses;
pub mod members;
mod placement;

pub(crate) use placement::{intents, partitioning, states};
