//! Everything that can be sent comes back, and nothing else does.
#![allow(clippy::unwrap_used)]

mod any;
mod frames;
mod named;
mod pinned;
mod protobuf;
