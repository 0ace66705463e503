//! What operators and other nodes may ask of a running node, whichever port they come through.

pub mod compaction;
pub mod factor;
pub mod forward;
pub mod founding;
pub mod keyspaces;
pub mod members;
pub mod questions;
