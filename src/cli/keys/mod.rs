//! The commands that read or write one key. `request` has what they share.

pub mod delete;
pub mod get;
pub mod increment;
pub mod put;
mod request;
pub mod set;
