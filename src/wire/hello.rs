//! Where a [`Hello`] goes in frames of format 9.
//!
//! ```text
//!   client and node   after the front of Ping, Pong, Ask and Told
//!   node to node      a batch of its own: one `Message::Hello`
//! ```
//!
//! So the exchange needs no round trip of its own.

use crate::{Codec, Input, Malformed};
use bytes::Bytes;
use quorate_api::cluster::{Hello, TooOld};

fn encode(hello: &Hello) -> Bytes {
    serde_json::to_vec(hello).unwrap_or_default().into()
}

fn decode(json: &[u8]) -> Result<Hello, Malformed> {
    serde_json::from_slice(json).map_err(|error| Malformed::new("hello", error.to_string()))
}

/// Must end its frame.
impl Codec for Hello {
    fn put(&self, out: &mut Vec<u8>) {
        encode(self).put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        if input.is_at_end() {
            return Err(Malformed::new("hello", TooOld { version: None }.to_string()));
        }
        decode(&Bytes::take(input)?)
    }
}
