//! Where a [`Hello`] goes in frames of format 9.
//!
//! ```text
//!   client and node   after the front of Ping, Pong, Ask and Told
//!   node to node      a batch of its own: one `Extension::Hello`
//! ```
//!
//! Release 0.1.0 ignores both places, so the exchange needs no round trip and no second attempt.

use crate::{Codec, Input, Malformed};
use bytes::Bytes;
use quorate_api::Message;
use quorate_api::cluster::Hello;
use quorate_api::extension::{Extension, Kind};

fn encode(hello: &Hello) -> Bytes {
    serde_json::to_vec(hello).unwrap_or_default().into()
}

fn decode(json: &[u8]) -> Result<Hello, Malformed> {
    serde_json::from_slice(json).map_err(|error| Malformed::new("hello", error.to_string()))
}

/// Must end its frame. If it is absent, the result is [`Hello::legacy`].
impl Codec for Hello {
    fn put(&self, out: &mut Vec<u8>) {
        encode(self).put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        if input.is_at_end() { Ok(Hello::legacy()) } else { decode(&Bytes::take(input)?) }
    }
}

/// The message that introduces a node to a peer.
pub fn to_message(hello: &Hello) -> Message {
    Extension::Hello(Box::new(hello.clone())).into()
}

/// None: an ordinary batch.
///
/// # Errors
/// If the batch is a hello that cannot be read.
pub fn from_batch(messages: &[Message]) -> Result<Option<Hello>, Malformed> {
    let [message] = messages else { return Ok(None) };
    if Kind::of(message) != Some(Kind::Hello) {
        return Ok(None);
    }
    match Extension::decode(message).map_err(|why| Malformed::new("hello", why))? {
        Some(Extension::Hello(hello)) => Ok(Some(*hello)),
        _ => Ok(None),
    }
}
