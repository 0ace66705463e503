//! The Redis port. It admits connections, whose commands the driver then gives to `quorate-redis`.

mod host;
mod port;

pub use port::serve;
