//! The types of `api/` as bytes: in frames, and as protobuf.
//!
//! ```text
//!   api::Message, Request, Reply ──codec──► frame      node ─► node, client library ◄─► node
//!   api::Request ──encode_request──► protobuf ─► gRPC  other clients ─► node
//!   api::Reply   ◄──decode_reply──── protobuf ◄─ gRPC  other clients ◄─ node
//! ```
//!
//! Frames are for our own programs: quick, and checked against damage.
//! Protobuf is for everybody else, in every language.
//!
//! # Invariants
//!
//! * Only this crate, `server/`, `client/`, `admin/` and `cli/cluster/` use the generated types.
//! * Decoding never panics. If a part is missing or unknown, the result is [`Malformed`].
//! * Keys and values are slices of the received buffer, without a copy.
//!
//! `generated.rs` is committed, so that nobody needs protoc to build quorate. The test
//! `tests/wire_generated.rs` fails if it does not match `proto/quorate.proto`.
//!
//! # Caveats
//!
//! Fields are positional, so format 9 cannot change; `tests/pinned.rs` pins it. A hello tells the
//! other side what else it supports. A new message between nodes gets a name: see `named.rs`.

mod bounded;
mod codec;
pub mod connect;
mod convert;
pub mod frame;
#[allow(clippy::all, missing_docs)]
#[rustfmt::skip]
mod generated;
mod hello;
mod named;
mod question;
mod scans;
mod tables;
#[cfg(test)]
mod tests;
mod traces;

pub use bounded::{BATCH_REQUESTS, Bounded};
pub use codec::{Codec, Input};
pub use convert::{Malformed, decode_reply, decode_request, encode_reply, encode_request};
pub use generated::*;
pub use named::Unreadable;
pub use question::Question;
pub use scans::{decode_bounded_scan, decode_scan, encode_page};
pub use tables::{Ask, Told};
pub use traces::TracedReply;

/// `proto/quorate.proto` as an encoded `FileDescriptorSet`, for gRPC reflection.
pub const FILE_DESCRIPTOR_SET: &[u8] = include_bytes!("descriptor.bin");
