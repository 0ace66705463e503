//! Turns the bytes of a user's file into text. Every reader of text does that here.
//!
//! A file is UTF-8, unless a byte order mark says that it is UTF-16. The text has no such mark, and
//! its lines end with a line feed. Invalid bytes are an error: replacing them would make different
//! keys or values equal.

use crate::limit::{FILE_BYTES, too_large};
use encoding_rs::{Decoder, DecoderResult, UTF_8};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

const PIECE_BYTES: usize = 64 << 10;
const EXCERPT_CHARACTERS: usize = 100;
const NO_TEXT: &str = "found bytes that are not text; allowed: UTF-8, or UTF-16 with a byte order \
                       mark. Save the file as UTF-8";

/// A stream of text. It gives all that precedes invalid bytes, so its reader knows their place.
pub struct Text<R> {
    input: BufReader<R>,
    decoder: Decoder,
    piece: String,
    /// Bytes of the piece that were read.
    used: usize,
    follows_return: bool,
    state: State,
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    Open,
    Ended,
    Invalid,
}

impl<R: Read> Text<R> {
    pub fn new(input: R) -> Text<R> {
        Text {
            input: BufReader::with_capacity(PIECE_BYTES, input),
            decoder: UTF_8.new_decoder(),
            piece: String::new(),
            used: 0,
            follows_return: false,
            state: State::Open,
        }
    }

    /// Some more of the text. Empty at its end.
    ///
    /// # Errors
    /// If the input cannot be read, or goes on with invalid bytes.
    fn next_piece(&mut self) -> io::Result<&str> {
        self.used = 0;
        self.piece.clear();
        while self.piece.is_empty() {
            match self.state {
                State::Open => self.decode()?,
                State::Ended => break,
                State::Invalid => return Err(io::Error::new(io::ErrorKind::InvalidData, NO_TEXT)),
            }
        }
        Ok(&self.piece)
    }

    fn decode(&mut self) -> io::Result<()> {
        let (bytes, piece) = (self.input.fill_buf()?, &mut self.piece);
        piece.reserve(2 * PIECE_BYTES);
        let (result, read) =
            self.decoder.decode_to_string_without_replacement(bytes, piece, bytes.is_empty());
        self.state = match result {
            DecoderResult::Malformed(..) => State::Invalid,
            _ if bytes.is_empty() => State::Ended,
            _ => State::Open,
        };
        self.input.consume(read);
        if !piece.is_empty() {
            let follows_return = std::mem::replace(&mut self.follows_return, piece.ends_with('\r'));
            if follows_return && piece.starts_with('\n') {
                piece.remove(0);
            }
        }
        if piece.contains('\r') {
            *piece = piece.replace("\r\n", "\n").replace('\r', "\n");
        }
        Ok(())
    }
}

impl<R: Read> BufRead for Text<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.used == self.piece.len() {
            self.next_piece()?;
        }
        Ok(&self.piece.as_bytes()[self.used..])
    }

    fn consume(&mut self, bytes: usize) {
        self.used += bytes;
    }
}

impl<R: Read> Read for Text<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let bytes = self.fill_buf()?.read(buffer)?;
        self.consume(bytes);
        Ok(bytes)
    }
}

/// Reads to the end, which a device or a pipe may never reach.
///
/// # Errors
/// As soon as the text has more than `most` bytes. With the place of invalid bytes.
pub fn read(input: impl Read, most: u64) -> io::Result<String> {
    let (mut input, mut text) = (Text::new(input), String::new());
    loop {
        match input.next_piece() {
            Ok("") => return Ok(text),
            Ok(piece) if (text.len() + piece.len()) as u64 > most => return Err(too_large(most)),
            Ok(piece) => text.push_str(piece),
            Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                let (line, before) = (1..).zip(text.split('\n')).last().unwrap_or((1, ""));
                let column = before.chars().count() + 1;
                let placed = format!("line {line}, column {column}: {error}");
                return Err(io::Error::new(error.kind(), placed));
            }
            Err(error) => return Err(error),
        }
    }
}

/// # Errors
/// Those of [`read`], with the limit [`FILE_BYTES`].
pub fn read_file(path: &Path) -> io::Result<String> {
    read(File::open(path)?, FILE_BYTES)
}

/// The start of a long text, for a message.
pub fn excerpt(text: &str) -> String {
    match text.char_indices().nth(EXCERPT_CHARACTERS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::{Config, RngSeed};

    /// Gives so many bytes at a time, as a pipe may.
    struct Trickle<'a>(&'a [u8], u64);

    impl Read for Trickle<'_> {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            (&mut self.0).take(self.1).read(buffer)
        }
    }

    fn encoded(text: &str) -> [Vec<u8>; 4] {
        let marked = format!("\u{feff}{text}");
        let utf16 = |unit: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(unit).collect();
        [text.into(), marked.clone().into(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)]
    }

    proptest! {
        #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), ..Config::with_cases(100) })]
        #[test]
        fn each_saved_form_gives_the_text(text in "[aé€😀\u{fffd}\n]{0,20}", step in 1..9u64) {
            for end in ["\n", "\r\n", "\r"] {
                for bytes in encoded(&text.replace('\n', end)) {
                    prop_assert_eq!(&read(Trickle(&bytes, step), 99).unwrap(), &text);
                    let streamed = io::read_to_string(Text::new(Trickle(&bytes, step)));
                    prop_assert_eq!(&streamed.unwrap(), &text);
                }
            }
        }
    }

    #[test]
    fn invalid_bytes_have_a_place() {
        let [plain, marked, little, big] = encoded("a\r\néb");
        let cases: [(&[u8], &[u8]); 5] = [
            (&plain, b"\xe9c"),
            (&marked, b"\xe2\x82"),
            (&little, b"\x00\xd8c\x00"),
            (&little, b"c"),
            (&big, b"\xdc\x00"),
        ];
        for (start, damage) in cases {
            let error = read(start.chain(damage), 99).unwrap_err().to_string();
            assert!(error.starts_with("line 2, column 3: found bytes that are not"), "{error}");
        }
    }

    #[test]
    fn the_limit_itself_is_allowed() {
        assert_eq!(read(&b"abc"[..], 3).unwrap(), "abc");
        assert_eq!(read(io::repeat(0), 3).unwrap_err().kind(), io::ErrorKind::FileTooLarge);
    }
}
