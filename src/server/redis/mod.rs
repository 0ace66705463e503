//! The Redis port, and what `quorate-redis` leaves to the server.

mod host;
mod port;
pub mod workers;

pub use port::listen;
