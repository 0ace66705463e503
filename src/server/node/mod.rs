//! The running node as other threads see it: a `handle` for requests, what the driver has published
//! in `shared`, and what is watched or told about it.

pub mod factors;
pub mod handle;
pub mod losses;
pub mod racks;
pub mod shared;
pub mod space;
pub mod status;
pub mod strategies;
