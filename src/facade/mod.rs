//! The modules that add something to the crate they re-export.

pub mod sim;
