//! One trial of an experiment: its load, its faults, and what follows from the observations.
//!
//! ```text
//!   generator   the load: write all records, warm up, measure
//!   injection   the faults: end nodes, cut links, spoil disks and clocks
//!   analysis    observations to metrics and checks, without I/O
//!   phases      the order of a trial, on any backend
//!   simulation  a trial in virtual time
//! ```
//!
//! Each layer uses only those above it. Work for each request belongs here or in `quorate-drivers`,
//! because `quorate-experiment` and `quorate-laboratory` are not optimised.
//!
//! # Caveats
//!
//! * A generic function is compiled in the crate that calls it. So what those crates call here must
//!   not be generic if its speed matters.

pub mod analysis;
pub mod generator;
pub mod injection;
pub mod phases;
pub mod simulation;
