//! The entry point of the command line.

pub use crate::cli::main;
