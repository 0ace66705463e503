//! The cursors of `SCAN`. Clients expect a number, and some keep it in a double.
//!
//! A cursor is usually the upper 53 bits of the token at which the scan continues. So it needs no
//! state, and is valid on every node. Under `ranges`, any number of keys can share those bits. A
//! position among them gets a greater number, which only this node knows.

use crate::resp::error::Error;
use bytes::Bytes;
use quorate_protocol::cursor;
use quorate_strategies::{KeyHash, Token};
use std::collections::{HashMap, VecDeque};
use std::hash::BuildHasher;

const SHIFT: u32 = 11;
/// From here on, a double holds even numbers exactly, up to twice this.
const FIRST_KEPT: u64 = 1 << (u64::BITS - SHIFT);
/// The oldest positions are forgotten beyond this size, which is about 50,000 of them.
const BYTES: usize = 8 << 20;
const OVERHEAD_BYTES: usize = 100;

/// The cursor that begins with this token, or a little earlier.
pub fn of_token(token: Token) -> u64 {
    token.0 >> SHIFT
}

#[derive(Default)]
pub struct Cursors {
    positions: HashMap<u64, Bytes>,
    order: VecDeque<u64>,
    bytes: usize,
}

impl Cursors {
    /// A number for the cursor of a page.
    pub fn keep(&mut self, position: &[u8]) -> u64 {
        let number = FIRST_KEPT + 2 * (KeyHash::of_process().hash_one(position) >> (SHIFT + 1));
        if self.positions.insert(number, Bytes::copy_from_slice(position)).is_none() {
            self.order.push_back(number);
            self.bytes += position.len() + OVERHEAD_BYTES;
        }
        while self.bytes > BYTES
            && let Some(oldest) = self.order.pop_front().and_then(|it| self.positions.remove(&it))
        {
            self.bytes -= oldest.len() + OVERHEAD_BYTES;
        }
        number
    }

    /// The cursor of a page for a number.
    pub fn position(&self, number: u64) -> Result<Bytes, Error> {
        if number < FIRST_KEPT {
            return Ok(cursor::before(Token(number << SHIFT)));
        } else if number >= 2 * FIRST_KEPT {
            return Err(Error::new("invalid cursor"));
        }
        let unknown = "invalid cursor: it is of another node, or too old; begin again with 0";
        self.positions.get(&number).cloned().ok_or_else(|| Error::new(unknown))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kept_cursor_survives_a_double_until_it_is_among_the_oldest() {
        let mut cursors = Cursors::default();
        let position = |it: u32| [it.to_be_bytes(); 256].concat();
        let numbers = Vec::from_iter((0..10_000).map(|it| cursors.keep(&position(it))));
        assert!(numbers.iter().all(|it| *it as f64 as u64 == *it));
        assert_eq!(cursors.position(numbers[9_000]).ok(), Some(position(9_000).into()));
        assert!(cursors.position(numbers[0]).is_err() && cursors.bytes <= BYTES);
    }
}
