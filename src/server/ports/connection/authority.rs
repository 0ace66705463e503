//! Makes the `:authority` of each HTTP/2 request a valid host name.
//!
//! The gRPC libraries for Python, C++, Ruby and PHP send their whole target there, such as the list
//! `10.0.0.1:7101%2C10.0.0.2:7101`. `h2` resets a stream whose authority is no host and port, and
//! has no setting for that. A node never reads the authority, so its punctuation is overwritten.
//!
//! The length stays, and so does the state of the header compression (RFC 7541). Those libraries
//! do not Huffman-code the value, and one that is coded is left alone.

use super::frames::{CONTINUATION, HEADERS, Head, Piece};
use std::ops::Range;

const PADDED: u8 = 0x08;
const PRIORITY: u8 = 0x20;
const PRIORITY_BYTES: usize = 5;

const NAME: &[u8] = b":authority";
/// Of that name in the static table.
const INDEX: usize = 1;

#[derive(Default)]
pub struct Authority {
    /// The position in the payload of the present frame.
    at: usize,
    /// Where that has a part of a header block.
    block: Range<usize>,
    is_padded: bool,
    fields: Fields,
}

impl Authority {
    pub fn mend(&mut self, piece: Piece) {
        match piece {
            Piece::Head(head) => self.begin(head),
            Piece::Payload(payload) => {
                if std::mem::take(&mut self.is_padded) {
                    self.block.end = self.block.end.saturating_sub(payload[0].into());
                }
                let [start, end] = [self.block.start, self.block.end]
                    .map(|it| it.saturating_sub(self.at).min(payload.len()));
                self.at += payload.len();
                payload[start.min(end)..end].iter_mut().for_each(|byte| self.fields.mend(byte));
            }
        }
    }

    fn begin(&mut self, Head { length, kind, flags }: Head) {
        let has = |flag| kind == HEADERS && flags & flag != 0;
        let start = usize::from(has(PADDED)) + usize::from(has(PRIORITY)) * PRIORITY_BYTES;
        let end = if matches!(kind, HEADERS | CONTINUATION) { length } else { 0 };
        (self.at, self.block, self.is_padded) = (0, start..end, has(PADDED));
    }
}

/// The parts of a field in a header block.
#[derive(Clone, Copy, Default)]
enum Part {
    #[default]
    Start,
    /// An index that stands for a whole field, or the size of the table.
    Whole,
    NameIndex,
    NameLength,
    Name,
    ValueLength,
    Value,
}

/// Follows a header block byte by byte.
#[derive(Default)]
struct Fields {
    part: Part,
    /// The integer that is being read, or the bytes that a string still has.
    number: usize,
    /// Where the next bits of that integer go. None: it has not begun.
    shift: Option<u32>,
    is_coded: bool,
    /// Whether the name is `:authority`, as far as it is known.
    is_authority: bool,
}

impl Fields {
    fn mend(&mut self, byte: &mut u8) {
        let mut mask = 0x7f;
        match self.part {
            Part::Start => {
                (self.part, mask) = match *byte {
                    0x80.. => (Part::Whole, 0x7f),
                    0x40.. => (Part::NameIndex, 0x3f),
                    0x20.. => (Part::Whole, 0x1f),
                    _ => (Part::NameIndex, 0x0f),
                }
            }
            Part::NameLength | Part::ValueLength if self.shift.is_none() => {
                self.is_coded = *byte >= 0x80;
            }
            Part::Name | Part::Value => return self.mend_string(byte),
            _ => {}
        }
        if self.ends_integer(*byte, mask) {
            self.after_integer();
        }
    }

    /// The first byte of an integer has only the bits of `mask`.
    fn ends_integer(&mut self, byte: u8, mask: u8) -> bool {
        let Some(shift) = self.shift else {
            self.number = (byte & mask).into();
            self.shift = (byte & mask == mask).then_some(0);
            return self.shift.is_none();
        };
        // `h2` closes the connection long before an integer overflows.
        self.number = self.number.saturating_add(usize::from(byte & 0x7f).unbounded_shl(shift));
        self.shift = (byte >= 0x80).then_some(shift.saturating_add(7));
        self.shift.is_none()
    }

    fn after_integer(&mut self) {
        (self.part, self.is_authority) = match (self.part, self.number) {
            (Part::NameIndex, 0) => (Part::NameLength, false),
            (Part::NameIndex, index) => (Part::ValueLength, index == INDEX),
            (Part::NameLength, 0) => (Part::ValueLength, false),
            (Part::NameLength, length) => (Part::Name, !self.is_coded && length == NAME.len()),
            (Part::ValueLength, 1..) => (Part::Value, self.is_authority && !self.is_coded),
            _ => (Part::Start, false),
        };
    }

    fn mend_string(&mut self, byte: &mut u8) {
        let next = if let Part::Name = self.part {
            self.is_authority = self.is_authority && *byte == NAME[NAME.len() - self.number];
            Part::ValueLength
        } else {
            if self.is_authority && byte.is_ascii_punctuation() {
                *byte = b'-';
            }
            Part::Start
        };
        self.number -= 1;
        if self.number == 0 {
            self.part = next;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::frames::{Frames, PREFACE};
    use super::*;
    use proptest::prelude::*;

    fn frame(kind: u8, flags: u8, payload: &[u8]) -> Vec<u8> {
        [&(payload.len() as u32).to_be_bytes()[1..], &[kind, flags, 0, 0, 0, 1], payload].concat()
    }

    fn mended(mut bytes: Vec<u8>, cut: usize) -> Vec<u8> {
        let (mut frames, mut authority) = (Frames::default(), Authority::default());
        for mut part in bytes.chunks_mut(cut) {
            std::iter::from_fn(|| frames.next(&mut part)).for_each(|it| authority.mend(it));
        }
        bytes
    }

    /// Has `authority`, of 7 bytes, in each form, and `a:1,b:2` wherever it is no authority.
    fn stream(authority: &[u8], split: usize) -> Vec<u8> {
        let block = [
            // The size of the table, and two whole fields.
            &b"\x3f\xe1\x1f\x83\xff\x01"[..],
            b"\x40\x0a:authority\x07",
            authority,
            b"\x40\x0a:authoritx\x07a:1,b:2\x44\x07a:1,b:2\x0f\x01\x07a:1,b:2\x00\x00\x00",
            // Huffman-coded.
            b"\x41\x87a:1,b:2\x40\x8a:authority\x07a:1,b:2",
            b"\x11\x07",
            authority,
            b"\x01\x7f\x0d",
            &authority.repeat(20),
        ]
        .concat();
        let (first, second) = block.split_at(split.min(block.len()));
        let padded = [b"\x03\x41\x03:::", first, b"\x41\x01:"].concat();
        let data = frame(0, PADDED, b"\x00\x41\x07a:1,b:2");
        let headers = [frame(HEADERS, PADDED | PRIORITY, &padded), frame(CONTINUATION, 4, second)];
        [PREFACE, &headers.concat(), &data, &frame(HEADERS, 4, &block)].concat()
    }

    proptest! {
        #[test]
        fn only_the_authority_changes_wherever_frames_and_reads_cut_it(
            split in 0..300usize,
            cut in 1..600usize,
        ) {
            prop_assert_eq!(mended(stream(b"a:1,b:2", split), cut), stream(b"a-1-b-2", split));
        }

        #[test]
        fn any_frames_are_followed_alike_in_any_reads(
            frames in prop::collection::vec((0..10u8, any::<u8>(), any::<Vec<u8>>()), 0..9),
            cut in 1..50usize,
        ) {
            let frames = frames.iter().flat_map(|(kind, flags, it)| frame(*kind, *flags, it));
            let bytes = Vec::from_iter(PREFACE.iter().copied().chain(frames));
            prop_assert_eq!(mended(bytes.clone(), cut), mended(bytes, usize::MAX));
        }
    }

    #[test]
    fn http_1_is_left_alone() {
        let request = [b"PUT /v1/kv/k HTTP/1.1\r\n\r\n", &stream(b"a:1,b:2", 0)[..]].concat();
        assert_eq!(mended(request.clone(), 5), request);
    }
}
