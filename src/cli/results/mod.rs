//! The commands that read saved runs and histories.
//!
//! `runs` finds and shows a run. `consent` stands before any use of a saved experiment.

pub mod check;
mod check_sets;
pub mod compare;
pub mod consent;
pub mod list;
pub mod plot;
pub mod report;
pub mod runs;
