//! Finds the frames of HTTP/2 in what a client sends, however the reads cut them (RFC 9113, 4.1).
//! It checks nothing: `h2` reads the same bytes afterwards.

pub const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

pub const HEADERS: u8 = 1;
pub const RST_STREAM: u8 = 3;
pub const CONTINUATION: u8 = 9;

const HEAD_BYTES: usize = 9;

#[derive(Clone, Copy)]
pub struct Head {
    pub length: usize,
    pub kind: u8,
    pub flags: u8,
}

pub enum Piece<'a> {
    Head(Head),
    /// A part of the frame whose head came last.
    Payload(&'a mut [u8]),
}

#[derive(Default)]
pub struct Frames {
    /// How much of the preface has come. `usize::MAX`: something else has.
    preface: usize,
    /// The head of the next frame, as far as it has come.
    head: Vec<u8>,
    /// What is left of the present frame.
    rest: usize,
}

impl Frames {
    pub fn has_preface(&self) -> bool {
        self.preface == PREFACE.len()
    }

    /// Takes the next piece from the bytes of a read. None: they have no further one.
    pub fn next<'a>(&mut self, part: &mut &'a mut [u8]) -> Option<Piece<'a>> {
        if self.rest > 0 && !part.is_empty() {
            let payload = part.split_off_mut(..self.rest.min(part.len()))?;
            self.rest -= payload.len();
            return Some(Piece::Payload(payload));
        }
        while self.preface < usize::MAX {
            let byte = *part.split_off_first_mut()?;
            match PREFACE.get(self.preface) {
                Some(it) => self.preface = if *it == byte { self.preface + 1 } else { usize::MAX },
                None => self.head.push(byte),
            }
            if let Some(&[high, middle, low, kind, flags, ..]) = self.head.get(..HEAD_BYTES) {
                self.head.clear();
                self.rest = u32::from_be_bytes([0, high, middle, low]) as usize;
                return Some(Piece::Head(Head { length: self.rest, kind, flags }));
            }
        }
        None
    }
}
