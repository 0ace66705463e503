//! The bytes of the protocol: requests, their arguments, replies and errors.

pub mod arguments;
pub mod error;
pub mod glob;
pub mod parser;
pub mod reply;
