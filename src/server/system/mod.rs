//! What a node has of its machine: clocks, files and memory, and the faults that an experiment
//! puts in their way.

pub mod clocks;
pub mod faults;
pub mod files;
pub mod process;
