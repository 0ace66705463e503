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
//! The layers are private. The public modules are the paths of earlier releases, in `released.rs`.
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
//! * Without [`hosts`], all nodes run on this machine and share its cores with the load.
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
mod released;
mod runner;
mod settings;
mod stores;

pub use released::{
    agent, axes, capacity, cluster, error, extras, faults, hosts, load, matrix, offer, parse, run,
    simulation, spec, target,
};

/// What the command line uses. It is not part of the public API.
#[doc(hidden)]
pub mod internal {
    pub use crate::backend::capacity::check as check_capacity;
    pub use crate::common::{program, python};
    pub use crate::plan::Plan;
    pub use crate::plan::matrix::plan_experiment;
    pub use crate::plan::reach::{Reach, reach};
    pub use crate::runner::laws::{
        allow_own_processes, check as check_laws, check_here as check_laws_here,
    };
    pub use crate::runner::listing::listing;
    pub use crate::runner::run;
    pub use crate::settings::extras::Experiment;
    pub use crate::settings::parse::read_experiment;
    pub use crate::settings::python::Paths as PythonPaths;
}
