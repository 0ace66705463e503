//! The modules that add something to the crate they re-export.

pub mod experiment;
pub mod sim;
