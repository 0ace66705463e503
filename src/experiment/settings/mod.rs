//! What an experiment's file says: its types, and how they are read from YAML and `--set`.
//!
//! Everything here is about one document. What must fit together across the cells of a matrix is
//! checked by [`crate::plan`].

pub mod axes;
pub mod backends;
pub mod centers;
pub mod clients;
pub mod faults;
pub mod hosts;
pub mod launcher;
pub mod offer;
pub mod parse;
pub mod python;
pub mod secrets;
pub mod spec;
pub mod target;

/// A field is written only if it differs from its default, so that earlier releases can read a file
/// that does not use it.
fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
