//! Sockets and their buffers. Nothing here knows what the bytes mean to the node.
//!
//! The `listener` accepts with tokio. A `socket` is then served by the driver's loop, or through a
//! `pipe` by one of the `io_threads`.

pub mod ask;
pub mod io_threads;
pub mod listener;
pub mod outbox;
pub mod pipe;
pub mod socket;
mod tls;
