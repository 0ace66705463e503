//! Runs an experiment: a YAML file asks a question, and a folder of results answers it.
//!
//! The crate is in layers. Each uses only those above it in this list, and a test holds it to that.
//!
//! ```text
//!   common      errors, Ctrl-C, progress, the scratch folder
//!   settings    what a file says
//!   plan        which trials, in which order; all checks of the file
//!   generator   the load: write all records, warm up, measure
//!   injection   the faults: end nodes, cut links, spoil disks and clocks
//!   analysis    observations to metrics and checks, without I/O
//!   stores      the clients of our own store and of others
//!   backend     where trials run: real servers, a simulation, another build
//!   runner      the loop: next trial, backend, record
//! ```
//!
//! The layers are private. [`read_experiment`] makes an [`Experiment`] of a file,
//! [`plan_experiment`] a [`Plan`] of that, and [`run()`] the results.
//!
//! An experiment reaches the nodes as any user does, through the client and over HTTP. The nodes do
//! not know that they are measured. They are told of their first start, which saves them a wait.
//!
//! # Invariants
//!
//! * The whole file is checked before anything starts. An error names the file, the line, the field
//!   and what is allowed.
//! * Nothing is left behind. The nodes die with the runner, however it ends, and their files are
//!   removed. A run without a finished trial leaves no folder.
//! * Everything random follows from the seed: records, operations, arrivals, the order of trials.
//!   The choices of a repeat get the same random numbers.
//!   A simulated trial repeats exactly. Real processes and disks do not.
//! * Each trial has a cluster of its own, unless `fresh` says otherwise.
//! * No trial disturbs the next one: paused nodes are resumed, and all answers are awaited.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * Without `hosts`, all nodes run on this machine and share its cores with the load.
//! * Network faults act between a node's queue and its socket. The kernel's TCP sees none of them,
//!   and clients reach every node.
//! * With `fresh: when_needed` a trial inherits the data and the memory of earlier ones.
//! * Latencies include the time that the kernel takes between socket and client.

mod analysis;
mod backend;
mod common;
mod generator;
mod injection;
mod plan;
mod runner;
mod settings;
mod stores;

pub use analysis::ranges::KeyRanges;
pub use backend::capacity::check as check_capacity;
pub use backend::estimate::expected;
pub use backend::hosts::agent::{Job, identity as agent_identity, serve as serve_agent};
pub use backend::hosts::sweep;
pub use backend::simulation;
pub use common::build::Build;
pub use common::error::{Error, SpecError};
pub use common::interrupt::{ENDED_BY_SIGINT, Interrupt};
pub use common::{program, python};
pub use plan::matrix::plan_experiment;
pub use plan::reach::{Reach, reach};
pub use plan::{Plan, Planned};
pub use runner::laws::{allow_own_processes, check as check_laws, check_here as check_laws_here};
pub use runner::listing::listing;
pub use runner::{Options, run};
pub use settings::parse::{Source, read_experiment};
pub use settings::python::Paths as PythonPaths;
pub use settings::spec::{Backend, Experiment, Phases};
pub use settings::target::Targets;
pub use stores::promises::{durability_of, promises};
