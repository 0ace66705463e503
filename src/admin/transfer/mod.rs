//! Reads and writes many keys: with retries, in bounded memory, and in the cluster's time.

pub(crate) mod clock;
pub(crate) mod copy;
pub(crate) mod key;
pub(crate) mod schema;
mod session;
pub(crate) mod writer;

pub use schema::Schema;
pub(crate) use session::Retries;
pub use session::{PAGE_KEYS, Session};
