//! Runs an experiment: a YAML file asks a question, and a folder of results answers it.
//!
//! ```text
//!   FILE.yaml ─► spec ─► matrix ─► a plan: trials in order
//!                                        │
//!   run, for each trial                  ▼
//!     cluster     start the nodes: processes of this program, or a simulation
//!     target      or another store, to compare with
//!     load        write all records, warm up, measure
//!     faults      end nodes, cut links, spoil disks and clocks meanwhile
//!     prediction  what a model expects of stale reads
//!     report      (a crate of its own) keep the trial; at the end answer, and draw the plots
//! ```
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

// The question.
pub mod axes;
mod backends;
pub mod capacity;
pub mod extras;
pub mod matrix;
mod matrix_size;
pub mod offer;
mod only;
mod operations;
mod pace;
pub mod parse;
pub mod spec;
mod splits;
mod stage;
mod validate;
mod workload;

// Where trials run.
pub mod agent;
pub mod hosts;

// A trial.
mod centers;
pub mod cluster;
mod convergence;
pub mod faults;
mod figures;
pub mod load;
mod prediction;
pub mod simulation;
// `cargo package` and other tools skip a folder that is named `target`.
#[path = "stores/mod.rs"]
pub mod target;
mod transport;

// From the question to the answer.
pub mod error;
mod keyspaces;
mod rings;
pub mod run;
