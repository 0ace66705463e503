//! Runs an experiment: a YAML file asks a question, and a folder of results answers it.
//!
//! ```text
//!   quorate-experiment    what a file says, and its plan of trials
//!   quorate-measurement   one trial: load, faults and analysis
//!   common                progress, the scratch folder
//!   backend               where trials run: real servers, a simulation, another build
//!   runner                the loop: next trial, backend, record
//! ```
//!
//! Each layer uses only those above it. [`read_experiment`] makes an [`Experiment`] of a file,
//! [`plan_experiment`] a [`Plan`] of that, and [`run()`] the results.
//!
//! An experiment reaches the nodes as any user does, through the client and over HTTP. The nodes do
//! not know that they are measured. They are told of their first start, which saves them a wait.
//!
//! # Invariants
//!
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

mod backend;
mod common;
mod runner;

pub use backend::capacity::check as check_capacity;
pub use backend::estimate::expected;
pub use backend::hosts::agent::{Job, identity as agent_identity, serve as serve_agent};
pub use backend::hosts::sweep;
pub use quorate_experiment::common::build::Build;
pub use quorate_experiment::common::error::{Error, SpecError};
pub use quorate_experiment::common::interrupt::{ENDED_BY_SIGINT, Interrupt};
pub use quorate_experiment::common::{program, python};
pub use quorate_experiment::plan::matrix::plan_experiment;
pub use quorate_experiment::plan::reach::{Reach, reach};
pub use quorate_experiment::plan::{Plan, Planned};
pub use quorate_experiment::settings::parse::{Source, read_experiment};
pub use quorate_experiment::settings::python::Paths as PythonPaths;
pub use quorate_experiment::settings::spec::{Backend, Experiment, Phases};
pub use quorate_experiment::settings::target::Targets;
pub use quorate_measurement::analysis::ranges::KeyRanges;
pub use quorate_measurement::simulation;
pub use runner::laws::{allow_own_processes, check as check_laws, check_here as check_laws_here};
pub use runner::listing::listing;
pub use runner::promises::{durability_of, promises};
pub use runner::{Options, run};
