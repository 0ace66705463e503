//! The types of `api/` as bytes: in frames, and as protobuf.
//!
//! ```text
//!   api::Message, Request, Reply ──codec──► frame      node ─► node, client library ◄─► node
//!   api::Request ──encode_request──► protobuf ─► gRPC  other clients ─► node
//!   api::Reply   ◄──decode_reply──── protobuf ◄─ gRPC  other clients ◄─ node
//! ```
//!
//! Frames are for our own programs, which are released together: quick, and checked against damage.
//! Protobuf is for everybody else, in every language.
//!
//! # Invariants
//!
//! * Only this crate, `server/`, `client/` and `cli/status.rs` use the generated types.
//! * Decoding never panics. If a part is missing or unknown, the result is [`Malformed`].
//! * Keys and values are slices of the received buffer, without a copy.
//!
//! `generated.rs` is committed, so that nobody needs protoc to build quorate. The test
//! `tests/wire_generated.rs` fails if it does not match `proto/quorate.proto`.
//!
//! # Caveats
//!
//! Nodes of different frame formats refuse each other, so a cluster must be stopped to change to a
//! release with another one. To upgrade node by node, two formats would have to be written.

mod bounded;
mod codec;
pub mod connect;
mod convert;
mod deprecated;
pub mod frame;
#[allow(clippy::all, missing_docs)]
#[rustfmt::skip]
mod generated;
mod tables;
#[cfg(test)]
mod tests;

pub use bounded::{BATCH_REQUESTS, Bounded};
pub use codec::{Codec, Input};
pub use convert::{Malformed, decode_reply, decode_request, encode_reply, encode_request};
pub use generated::*;
pub use tables::{Ask, Told};
