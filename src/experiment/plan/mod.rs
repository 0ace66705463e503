//! Which trials run, and in which order.
//!
//! ```text
//!   Experiment ─► matrix ─► for each cell: workload, validate ─► only ─► repeats ─► Plan
//!                                                                                    │
//!                             results ─► queue: searches and retries add trials ◄────┘
//! ```
//!
//! A [`Planned`] trial is complete: no later layer reads the file or the matrix again.

pub mod carts;
mod clients;
mod design;
pub mod effective;
mod exclude;
mod figures;
pub mod group_metrics;
mod groups;
mod keyspaces;
pub mod matrix;
mod matrix_size;
pub mod names;
mod offered;
pub mod only;
pub mod operations;
pub mod other_build;
mod pace;
pub mod planned;
pub mod queue;
pub mod random_faults;
pub mod reach;
pub mod reuse;
pub mod rings;
pub mod roles;
mod rounds;
mod seeds;
pub mod shared_count;
pub mod sites;
pub mod splits;
mod stage;
pub mod strategies;
pub mod traces;
pub mod validate;
mod workload;

pub use self::planned::Planned;

use crate::settings::spec::Experiment;
use quorate_report::record::Cell;
use std::collections::BTreeSet;

/// Everything that will run, in order.
#[derive(Clone, Debug)]
pub struct Plan {
    /// See `rings::decide`.
    pub draws_rings: Option<bool>,
    pub spec: Experiment,
    pub trials: Vec<Planned>,
    /// The faults that were drawn, as YAML; empty if none was.
    pub drawn: String,
    /// What existing servers have changed in the settings, as lines for the user.
    pub notes: BTreeSet<String>,
    /// Of an older run that it replays, in the order of its trials.
    pub recorded_seeds: Vec<(Cell, u64)>,
}

/// The plan of a file as it stands, for tests.
///
/// # Panics
/// If the file is refused.
pub fn of_file(source: &crate::settings::parse::Source) -> Plan {
    let experiment = crate::settings::parse::read_experiment(source, &[]).expect("it is valid");
    matrix::plan_experiment(source, experiment, &[]).expect("it has a plan").0
}
