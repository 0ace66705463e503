//! `cjson.encode` and `cjson.decode`, with the default settings and the error messages of Redis.
//!
//! They use no JSON library, because the dialect is wider than JSON: a string holds any bytes, and
//! a number is what C reads as one.

mod decode;
mod encode;

pub use decode::decode;
pub use encode::encode;

use crate::execution::time_limit::Limit;
use mlua::{Error, Result};

const DEPTH: usize = 1000;

/// Bytes, each with the letter that stands for it after a backslash.
const ESCAPES: [(u8, u8); 8] = [
    (b'"', b'"'),
    (b'\\', b'\\'),
    (b'/', b'/'),
    (8, b'b'),
    (12, b'f'),
    (b'\n', b'n'),
    (b'\r', b'r'),
    (b'\t', b't'),
];

#[derive(Clone)]
pub struct Bounds {
    pub limit: Limit,
    pub text_bytes: usize,
}

impl Bounds {
    fn admit(&self, bytes: usize) -> Result<()> {
        let most = self.text_bytes;
        let large = || Error::runtime(format!("the JSON is too long; allowed: {most} bytes"));
        (bytes <= most).then_some(()).ok_or_else(large)
    }
}
