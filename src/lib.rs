//! A Dynamo-style key-value store and its research testbed, as a library.
//!
//! | Task | Start at | Example |
//! |---|---|---|
//! | Read and write a cluster | [`client::Client`] | `client` |
//! | Embed a storage engine | [`engine::open`] | `embedded_engine` |
//! | Add a strategy and measure it | [`main`], [`Registry`], [`laws`] | `custom_strategy` |
//! | Run a node in your process | [`server::run`] | |
//!
//! Each module re-exports one of the `quorate-*` crates, so their types are interchangeable. A
//! program that needs only the client builds faster with `quorate-client` and `quorate-api`.
//!
//! # Caveats
//!
//! An experiment starts its nodes by running the current executable again. Run experiments on real
//! processes only from a program whose `main` calls [`main`].

// For the Python package, and for the generator of the reference.
#[doc(hidden)]
pub mod cli;

pub use bytes::Bytes;
pub use quorate_api as message;
pub use quorate_api::{atomic, factor, keyspace, token, ttl};
pub use quorate_checks as checker;
pub use quorate_client as client;
pub use quorate_compaction_model as amplification;
pub use quorate_config as config;
pub use quorate_engine as engine;
pub use quorate_laboratory as experiment;
pub use quorate_laws as laws;
pub use quorate_protocol as node;
pub use quorate_report as report;
pub use quorate_schema as schema;
pub use quorate_security as security;
pub use quorate_server as server;
pub use quorate_simulator as sim;
pub use quorate_strategies as strategies;
pub use quorate_strategies::Registry;
pub use quorate_wire as wire;
pub use quorate_workloads as workloads;

/// Consistency levels.
pub mod level {
    pub use quorate_api::{Level, UnknownLevel};
}

/// The allocator of the `quorate` binary.
#[cfg(not(feature = "jemalloc"))]
pub use std::alloc::System as Allocator;
/// The allocator of the `quorate` binary. Make it your `#[global_allocator]` to get comparable
/// measurements, the memory metrics and `huge_pages`.
#[cfg(feature = "jemalloc")]
pub use tikv_jemallocator::Jemalloc as Allocator;

/// Runs the `quorate` command line with these strategies. Call it first in your own `main`.
pub fn main(registry: Registry) -> std::process::ExitCode {
    cli::main(Some(registry))
}
