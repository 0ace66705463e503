//! How the types of `api/` become the bytes of a frame, and come back.
//!
//! ```text
//!   number   its full width, little-endian        Option   0, or 1 and the value
//!   bytes    length (32 bits), then themselves    list     length (32 bits), then its items
//!   struct   its fields in order                  enum     number of the variant, then its fields
//! ```
//!
//! There are no names and no gaps, so writing is copying. `tables.rs` lists the fields and
//! variants; the compiler refuses a table that does not match its type.
//!
//! Decoded keys, values and records are slices of the received frame, without a copy.

use crate::Malformed;
use bytes::Bytes;
use quorate_strategies::conflict::{Record, Version};
use quorate_strategies::{NodeId, Token};

/// A type with a place in frames.
pub trait Codec: Sized {
    /// Appends the value.
    fn put(&self, out: &mut Vec<u8>);

    /// Reads a value.
    ///
    /// # Errors
    /// If the bytes end too early, or are none that [`Self::put`] writes.
    fn take(input: &mut Input) -> Result<Self, Malformed>;
}

/// What is left of the bytes that are decoded.
pub struct Input {
    bytes: Bytes,
    offset: usize,
    /// The end of the present item.
    end: usize,
}

impl Input {
    pub(crate) fn new(bytes: Bytes) -> Input {
        let end = bytes.len();
        Input { bytes, offset: 0, end }
    }

    pub(crate) fn is_at_end(&self) -> bool {
        self.offset == self.end
    }

    /// The next byte, which stays unread.
    pub(crate) fn peek(&self) -> Option<u8> {
        self.bytes[self.offset..self.end].first().copied()
    }

    pub(crate) fn offset(&self) -> usize {
        self.offset
    }

    /// The present item from an earlier [`Self::offset`].
    pub(crate) fn item_from(&self, offset: usize) -> &[u8] {
        &self.bytes[offset..self.end]
    }

    /// Ends the present item here. Whatever follows is the next ones.
    pub(crate) fn end_item(&mut self) {
        self.end = self.offset;
    }

    /// Goes on to the next item, wherever the present one was left. False: there are no more.
    ///
    /// # Errors
    /// If the item would be longer than the frame. Then nothing in it can be trusted.
    pub fn next_item(&mut self) -> Result<bool, Malformed> {
        self.offset = std::mem::replace(&mut self.end, self.bytes.len());
        if self.offset == self.end {
            return Ok(false);
        }
        let length = u32::take(self)? as usize;
        if length > self.end - self.offset {
            return Err(self.malformed(format!("an item of {length} bytes")));
        }
        self.end = self.offset + length;
        Ok(true)
    }

    /// Reads a value that must fill the rest of the item.
    ///
    /// # Errors
    /// If it does not. The next item can be read all the same.
    pub fn rest<T: Codec>(&mut self) -> Result<T, Malformed> {
        let value = T::take(self)?;
        match self.end - self.offset {
            0 => Ok(value),
            more => Err(self.malformed(format!("{more} bytes after the end"))),
        }
    }

    /// Reads a tag and a value, which fill the rest of the item. Whoever waits under the tag can be
    /// told of a value that cannot be read.
    ///
    /// # Errors
    /// If there is no tag.
    pub fn tagged<T: Codec>(&mut self) -> Result<(u64, Result<T, Malformed>), Malformed> {
        Ok((u64::take(self)?, self.rest()))
    }

    #[cold]
    fn malformed(&self, what: impl std::fmt::Display) -> Malformed {
        Malformed::new("frame", format!("{what}, at byte {} of {}", self.offset, self.bytes.len()))
    }

    #[inline]
    fn array<const N: usize>(&mut self) -> Result<[u8; N], Malformed> {
        let found = self.bytes[self.offset..self.end].first_chunk::<N>().copied();
        let array = found.ok_or_else(|| self.malformed("cut short"))?;
        self.offset += N;
        Ok(array)
    }

    /// A variant or flag that nobody writes.
    pub(crate) fn unknown(&self, name: &str, number: u8) -> Malformed {
        self.malformed(format_args!("{name} {number} is unknown"))
    }
}

macro_rules! numbers {
    ($($number:ident)+) => {$(
        impl Codec for $number {
            #[inline]
            fn put(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.to_le_bytes());
            }
            #[inline]
            fn take(input: &mut Input) -> Result<Self, Malformed> {
                input.array().map($number::from_le_bytes)
            }
        }
    )+};
}

numbers!(u8 u32 u64 i64 f64);

impl Codec for () {
    fn put(&self, _: &mut Vec<u8>) {}
    fn take(_: &mut Input) -> Result<Self, Malformed> {
        Ok(())
    }
}

impl Codec for bool {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        out.push(u8::from(*self));
    }
    #[inline]
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        match u8::take(input)? {
            0 => Ok(false),
            1 => Ok(true),
            other => Err(input.unknown("flag", other)),
        }
    }
}

impl Codec for Bytes {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes(self, out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let length = u32::take(input)? as usize;
        if length > input.end - input.offset {
            return Err(input.malformed(format!("a length of {length}")));
        }
        let start = input.offset;
        input.offset += length;
        Ok(input.bytes.slice(start..input.offset))
    }
}

/// No frame is as long as 32 bits allow, so no part of one is.
fn put_bytes(bytes: &[u8], out: &mut Vec<u8>) {
    (bytes.len() as u32).put(out);
    out.extend_from_slice(bytes);
}

/// Appends what `put` writes, with its length before it.
pub(crate) fn put_with_length(out: &mut Vec<u8>, put: impl FnOnce(&mut Vec<u8>)) {
    let start = out.len();
    0u32.put(out);
    put(out);
    let length = (out.len() - start - 4) as u32;
    out[start..start + 4].copy_from_slice(&length.to_le_bytes());
}

impl Codec for String {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes(self.as_bytes(), out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let text = String::from_utf8(Bytes::take(input)?.into());
        text.map_err(|error| input.malformed(error.utf8_error()))
    }
}

/// A record travels in the encoding in which it is stored.
impl Codec for Record {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes(self.bytes(), out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        Record::decode(Bytes::take(input)?).map_err(|error| input.malformed(error))
    }
}

impl Codec for Version {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        Codec::take(input).map(Version)
    }
}

impl Codec for NodeId {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        Codec::take(input).map(NodeId)
    }
}

impl Codec for Token {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        Codec::take(input).map(Token)
    }
}

impl<T: Codec> Codec for Option<T> {
    fn put(&self, out: &mut Vec<u8>) {
        self.is_some().put(out);
        if let Some(value) = self {
            value.put(out);
        }
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        if bool::take(input)? { T::take(input).map(Some) } else { Ok(None) }
    }
}

impl<T: Codec> Codec for Box<T> {
    fn put(&self, out: &mut Vec<u8>) {
        T::put(self, out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        T::take(input).map(Box::new)
    }
}

impl<T: Codec> Codec for Box<[T]> {
    fn put(&self, out: &mut Vec<u8>) {
        (self.len() as u32).put(out);
        self.iter().for_each(|item| item.put(out));
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        <Vec<T> as Codec>::take(input).map(Vec::into_boxed_slice)
    }
}

impl<T: Codec> Codec for Vec<T> {
    fn put(&self, out: &mut Vec<u8>) {
        (self.len() as u32).put(out);
        self.iter().for_each(|item| item.put(out));
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let count = u32::take(input)?;
        // The count may be wrong. Items take at least a byte, so the loop ends with the input.
        let mut items = Vec::with_capacity(count.min(16) as usize);
        for _ in 0..count {
            items.push(T::take(input)?);
        }
        Ok(items)
    }
}

impl<A: Codec, B: Codec> Codec for (A, B) {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
        self.1.put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        Ok((A::take(input)?, B::take(input)?))
    }
}
