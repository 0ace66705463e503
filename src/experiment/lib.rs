//! What the file of an experiment says, and the trials that it asks for.
//!
//! ```text
//!   common      errors, Ctrl-C, seeds, this program and its Python files
//!   settings    what a file says
//!   stores      the targets: their settings, servers and promises
//!   plan        which trials, in which order; all checks of the file
//! ```
//!
//! Each layer uses only those above it. `quorate-laboratory` runs the plan.
//!
//! # Invariants
//!
//! * The whole file is checked before anything starts. An error names the file, the line, the field
//!   and what is allowed.
//! * Nothing here runs for each request, because the crate is built without optimisation.
//!
//! # Caveats
//!
//! * A cell is checked by writing it as YAML and reading that again, so that its errors are those
//!   of a file. A plan therefore takes some milliseconds for each cell.

pub mod common;
pub mod plan;
pub mod settings;
pub mod stores;
