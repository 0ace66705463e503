//! The value of a linearizable key as a string, a hash or a set.

pub mod cell;
pub mod collection;
