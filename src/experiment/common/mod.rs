//! What every layer may use. It knows nothing of experiments.

pub mod build;
pub mod error;
pub mod interrupt;
pub mod program;
pub mod python;
pub mod scratch;
pub mod seeds;
pub mod threads;
