//! What travels between nodes, and between the client library and a node.
//!
//! ```text
//!   "qr" │ format │ kind │ length of body │ checksum of body │ checksum of header │ body
//!     2       1      1           4                 4                   4
//!
//!   body of a batch:  front │ length, item │ length, item │ …
//! ```
//!
//! The front is what all items of a batch share, such as the [`Header`](quorate_api::Header) of
//! messages. It is written last: a batch grows while the one before is being sent, and is stamped
//! when it leaves.
//!
//! The checksum of the header covers the length, so a damaged frame cannot make its reader wait for
//! bytes that never come. The sums of TCP are weak, and what a replica stores gets a new checksum:
//! without that of the body, damage on the way would look like data.

use crate::Malformed;
use crate::codec::{Codec, Input, put_with_length};
use bytes::{Buf, Bytes, BytesMut};
use std::io;
use twox_hash::XxHash3_64;

/// The format in which every connection begins. Another one needs a hello of both sides.
pub const FORMAT: u8 = 9;

/// How every frame begins. HTTP/2 begins with `PRI`, and TLS with the byte 22, so one port can
/// serve all.
pub const MAGIC: [u8; 2] = *b"qr";

const HEADER_BYTES: usize = 16;

/// The largest body. Batches are cut far below it; only a single item may come near.
const BODY_BYTES: usize = 256 << 20;

/// The same for what a client sends: twice the largest value that a node can be set to take.
pub const CLIENT_BODY_BYTES: usize = 32 << 20;

/// What a reader has room for before it asks its socket.
const ROOM_BYTES: usize = 64 << 10;
/// A peer's large frame gets at most so many times the memory of what has arrived of it.
const GROWTH: usize = 32;

/// What a frame holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[repr(u8)]
pub enum Kind {
    /// Front: when it was sent, on a clock of the client that begins above 0. Items: a tag and a
    /// `Request`.
    #[default]
    Requests = 1,
    /// Items: the tag of a request and its `Reply`.
    Replies = 2,
    /// From node to node. Front: the `Header`, and a hash of the settings that all nodes share.
    /// Items: `Message`.
    Messages = 3,
    /// Asks whether the other end is alive. A node answers the first one of a client when it takes
    /// requests.
    Ping = 4,
    Pong = 5,
    /// Front: an `Ask`.
    Ask = 6,
    /// Front: a `Told`.
    Told = 7,
    /// The sender closes the connection. Front: why, as text.
    End = 8,
}

impl Kind {
    const ALL: [Kind; 8] = [
        Kind::Requests,
        Kind::Replies,
        Kind::Messages,
        Kind::Ping,
        Kind::Pong,
        Kind::Ask,
        Kind::Told,
        Kind::End,
    ];

    /// Bytes of the front, where items follow it.
    const fn front_bytes(self) -> usize {
        match self {
            Kind::Requests => 8,
            Kind::Messages => 13 * 8 + 1,
            _ => 0,
        }
    }
}

/// Bytes that are no frame.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadFrame {
    #[error(
        "expected a frame, found `{0}`; is this another port than the one that `members` calls \
         `grpc`?"
    )]
    NoFrame(String),
    #[error("frames of format {0}, and this version of quorate reads format {FORMAT}")]
    OtherFormat(u8),
    #[error("frames of kind {0}, which this version of quorate does not know")]
    OtherKind(u8),
    #[error("a frame of {0} bytes; allowed: {1}")]
    TooLong(usize, usize),
    #[error("a frame was corrupted in transit")]
    Damaged,
}

impl From<BadFrame> for io::Error {
    fn from(error: BadFrame) -> Self {
        io::Error::new(io::ErrorKind::InvalidData, error)
    }
}

impl From<Malformed> for io::Error {
    fn from(error: Malformed) -> Self {
        io::Error::new(io::ErrorKind::InvalidData, error)
    }
}

fn checksum(bytes: &[u8]) -> u32 {
    XxHash3_64::oneshot(bytes) as u32
}

/// A frame that is being written. It keeps its memory for the next one.
#[derive(Clone, Debug, Default)]
pub struct Batch {
    kind: Kind,
    bytes: Vec<u8>,
    items: u64,
    sealed: bool,
}

impl Batch {
    pub fn new(kind: Kind) -> Batch {
        let mut batch = Batch::default();
        batch.begin(kind);
        batch
    }

    /// Forgets the last frame, and begins the next one.
    pub fn begin(&mut self, kind: Kind) {
        (self.kind, self.items, self.sealed) = (kind, 0, false);
        self.bytes.clear();
        self.bytes.resize(HEADER_BYTES + kind.front_bytes(), 0);
    }

    pub fn push(&mut self, item: &impl Codec) {
        put_with_length(&mut self.bytes, |out| item.put(out));
        self.items += 1;
    }

    /// Moves the items of another batch of the same kind in front of those of this one. Returns
    /// their bytes.
    pub fn prepend(&mut self, other: &mut Batch) -> usize {
        if other.is_empty() {
            return 0;
        }
        let start = HEADER_BYTES + self.kind.front_bytes();
        let bytes = other.len() - start;
        self.bytes.splice(start..start, other.bytes.drain(start..));
        self.items += std::mem::take(&mut other.items);
        bytes
    }

    /// A frame without items.
    pub fn single(kind: Kind, front: &impl Codec) -> Batch {
        let mut batch = Batch { kind, bytes: vec![0; HEADER_BYTES], ..Batch::default() };
        front.put(&mut batch.bytes);
        batch.finish();
        batch
    }

    /// The size of the frame.
    pub fn len(&self) -> usize {
        self.bytes.len()
    }

    pub fn items(&self) -> u64 {
        self.items
    }

    /// Whether it has no items.
    pub fn is_empty(&self) -> bool {
        self.items == 0
    }

    /// Whether it is complete.
    pub fn is_sealed(&self) -> bool {
        self.sealed
    }

    /// Completes the frame. The front must be as long as its kind says.
    pub fn seal(&mut self, front: &impl Codec) -> &[u8] {
        let end = self.bytes.len();
        // To double the memory of a large frame would copy it.
        self.bytes.reserve_exact(self.kind.front_bytes());
        front.put(&mut self.bytes);
        debug_assert_eq!(self.bytes.len() - end, self.kind.front_bytes(), "{:?}", self.kind);
        self.bytes.copy_within(end.., HEADER_BYTES);
        self.bytes.truncate(end);
        self.finish()
    }

    fn finish(&mut self) -> &[u8] {
        self.sealed = true;
        let (header, body) = self.bytes.split_at_mut(HEADER_BYTES);
        header[..2].copy_from_slice(&MAGIC);
        header[2..4].copy_from_slice(&[FORMAT, self.kind as u8]);
        header[4..8].copy_from_slice(&(body.len() as u32).to_le_bytes());
        header[8..12].copy_from_slice(&checksum(body).to_le_bytes());
        let sum = checksum(&header[..12]);
        header[12..].copy_from_slice(&sum.to_le_bytes());
        &self.bytes
    }

    /// The frame, once it is sealed.
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}

/// A frame without items.
pub fn single(kind: Kind, front: &impl Codec) -> Vec<u8> {
    Batch::single(kind, front).bytes
}

/// A received frame.
#[derive(Debug)]
pub struct Frame {
    pub kind: Kind,
    pub body: Bytes,
}

impl Frame {
    /// The front. The items are what is left of the input.
    ///
    /// # Errors
    /// If the frame has no such front.
    pub fn open<F: Codec>(self) -> Result<(F, Input), Malformed> {
        let mut input = Input::new(self.body);
        let front = F::take(&mut input)?;
        input.end_item();
        Ok((front, input))
    }
}

/// Finds the frames in what a socket receives.
#[derive(Debug, Default)]
pub struct Frames {
    buffer: BytesMut,
    /// Its memory has held earlier frames.
    is_used: bool,
}

impl Frames {
    /// What was received of the next frames.
    pub fn bytes(&self) -> usize {
        self.buffer.len()
    }

    /// Where the next bytes of the socket are appended.
    pub fn room(&mut self) -> &mut BytesMut {
        if self.buffer.capacity() - self.buffer.len() < ROOM_BYTES / 8 {
            self.buffer.reserve(ROOM_BYTES);
        }
        &mut self.buffer
    }

    /// Gives back the memory of the frames that were taken.
    pub fn shrink(&mut self) {
        if std::mem::take(&mut self.is_used) {
            self.buffer = BytesMut::from(&self.buffer[..]);
        }
    }

    /// The next frame. None: not all of it is there.
    ///
    /// # Errors
    /// If there is none, or a damaged one. Then nothing that follows can be read either.
    pub fn next_frame(&mut self) -> Result<Option<Frame>, BadFrame> {
        self.next_frame_up_to(BODY_BYTES)
    }

    /// The same for a body of at most so many bytes.
    ///
    /// # Errors
    /// Also if it is longer, as soon as its header is there.
    pub fn next_frame_up_to(&mut self, most: usize) -> Result<Option<Frame>, BadFrame> {
        let given = self.buffer.len().min(MAGIC.len());
        if self.buffer[..given] != MAGIC[..given] {
            let found = &self.buffer[..self.buffer.len().min(HEADER_BYTES)];
            return Err(BadFrame::NoFrame(found.escape_ascii().to_string()));
        }
        let Some(header) = self.buffer.first_chunk::<HEADER_BYTES>() else { return Ok(None) };
        let number = |at: usize| u32::from_le_bytes([0, 1, 2, 3].map(|byte| header[at + byte]));
        let (length, sum) = (number(4) as usize, number(8));
        if header[2] != FORMAT {
            return Err(BadFrame::OtherFormat(header[2]));
        }
        if checksum(&header[..12]) != number(12) {
            return Err(BadFrame::Damaged);
        }
        let kind = Kind::ALL.into_iter().find(|kind| *kind as u8 == header[3]);
        let kind = kind.ok_or(BadFrame::OtherKind(header[3]))?;
        if length > most {
            return Err(BadFrame::TooLong(length, most));
        }
        if self.buffer.len() < HEADER_BYTES + length {
            // Each doubling would copy all that has arrived.
            let (arrived, needed) = (self.buffer.len(), HEADER_BYTES + length + ROOM_BYTES);
            if kind == Kind::Messages && arrived >= ROOM_BYTES && needed <= arrived * GROWTH {
                self.buffer.reserve(needed - arrived);
            }
            return Ok(None);
        }
        self.buffer.advance(HEADER_BYTES);
        let body = self.buffer.split_to(length).freeze();
        self.is_used = true;
        if length > 4 * ROOM_BYTES {
            // An idle connection must not keep the memory of a large frame.
            self.shrink();
        }
        match checksum(&body) == sum {
            true => Ok(Some(Frame { kind, body })),
            false => Err(BadFrame::Damaged),
        }
    }
}
