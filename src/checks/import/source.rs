//! The part of a history's text that is being parsed. The whole text may not fit in memory.

use super::Error;
use std::io::{self, BufRead};

/// The limit of one row, line or event.
pub const ITEM_BYTES: usize = 32 << 20;
/// The limit of the whole text.
const TEXT_BYTES: u64 = 4 << 30;

pub struct Source<'a> {
    input: &'a mut dyn BufRead,
    item_bytes: usize,
    text: String,
    /// Where the rest begins in `text`, and on which line.
    at: usize,
    line: usize,
    total_bytes: u64,
    has_ended: bool,
}

impl<'a> Source<'a> {
    pub fn new(input: &'a mut dyn BufRead, item_bytes: usize) -> Result<Source<'a>, Error> {
        let text = String::new();
        let mut source =
            Source { input, item_bytes, text, at: 0, line: 1, total_bytes: 0, has_ended: false };
        source.fill()?;
        Ok(source)
    }

    /// What is left of the text, or more of it than an item may have.
    pub fn rest(&self) -> &str {
        &self.text[self.at..]
    }

    pub fn line(&self) -> usize {
        self.line
    }

    /// Refuses an item of this length at the start of the rest.
    pub fn admit(&self, bytes: usize) -> Result<(), Error> {
        if bytes <= self.item_bytes {
            return Ok(());
        }
        let problem = format!(
            "found no end of the row or event that starts here; allowed: at most {} bytes, with \
             all quotes and brackets closed",
            self.item_bytes
        );
        Err(Error::new(self.line, problem))
    }

    /// Moves behind the first item.
    pub fn pass(&mut self, bytes: usize) -> Result<(), Error> {
        self.admit(bytes)?;
        self.line += self.rest()[..bytes].matches('\n').count();
        self.at += bytes;
        if self.has_ended || self.rest().len() > self.item_bytes { Ok(()) } else { self.fill() }
    }

    /// Reads room for two items, so that the rest is seldom moved.
    fn fill(&mut self) -> Result<(), Error> {
        self.text.drain(..std::mem::take(&mut self.at));
        while !self.has_ended && self.text.len() <= 2 * self.item_bytes {
            let piece = self.input.fill_buf();
            let problem = match piece.and_then(|it| str::from_utf8(it).map_err(io::Error::other)) {
                Ok(piece) if self.total_bytes + piece.len() as u64 <= TEXT_BYTES => {
                    self.total_bytes += piece.len() as u64;
                    self.has_ended = piece.is_empty();
                    self.text.push_str(piece);
                    let bytes = piece.len();
                    self.input.consume(bytes);
                    continue;
                }
                Ok(_) => super::beyond(TEXT_BYTES as usize, "bytes of text"),
                Err(error) => error.to_string(),
            };
            return Err(Error::new(self.line + self.text.matches('\n').count(), problem));
        }
        Ok(())
    }
}
