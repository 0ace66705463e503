//! Gives the keys between two bounds tokens that keep their order.
//!
//! Merkle trees and progress reports work best if keys spread over the tokens. The plain bytes of a
//! key would not: text uses few of their values, and keys near a bound share much of it. So the
//! tokens are first cut into equal slices, by how far a key follows a bound:
//!
//! ```text
//!   between user123 and user2:   user123…  │  user12[4-]…  │  user1[3-]…
//! ```
//!
//! The rest of the key then narrows its slice byte by byte, as in arithmetic coding, with a fixed
//! model that expects digits and lower-case letters. Keys share a token once nothing is left.
//!
//! Tokens are stored, so the result must never change between releases.

use std::ops::RangeInclusive;

const fn weight(byte: u8) -> u64 {
    match byte {
        b'0'..=b'9' => 96,
        b'a'..=b'z' => 24,
        b'A'..=b'Z' => 6,
        b' '..=b'~' => 3,
        _ => 1,
    }
}

/// The weight of all lower bytes, and at last that of all.
const BELOW: [u64; 257] = {
    let (mut sums, mut byte) = ([0; 257], 0);
    while byte < 256 {
        sums[byte + 1] = sums[byte] + weight(byte as u8);
        byte += 1;
    }
    sums
};

pub(super) fn common_bytes(one: &[u8], other: &[u8]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

/// A number below `width` for a key from `low` up to before `high`. None: there is no end.
pub(super) fn position(key: &[u8], low: &[u8], high: Option<&[u8]>, width: u64) -> u64 {
    let high = high.unwrap_or_default();
    let shared = common_bytes(low, high);
    let (with_low, with_high) = (common_bytes(key, low), common_bytes(key, high));
    let above = |at: usize| low.get(at).map_or(0, |byte| usize::from(*byte) + 1);
    let below = |at: usize| high.get(at).map_or(255, |byte| usize::from(*byte).saturating_sub(1));
    let middle = low.len() - shared;
    let (slice, followed, next) = if with_low > shared {
        (low.len() - with_low, with_low, above(with_low)..=255)
    } else if with_high > shared {
        (middle + with_high - shared, with_high, 0..=below(with_high))
    } else {
        (middle, shared, above(shared)..=below(shared))
    };
    let each = width / (middle + (high.len() - shared).max(1)) as u64;
    slice as u64 * each + narrowed(&key[followed..], next, each)
}

/// A number below `width` for bytes whose first one is among `first`.
fn narrowed(bytes: &[u8], first: RangeInclusive<usize>, mut width: u64) -> u64 {
    let (mut lowest, mut total) = (BELOW[*first.start()], BELOW[first.end() + 1]);
    let mut position = 0;
    for byte in bytes {
        let unit = width / (total - lowest);
        if unit == 0 {
            break;
        }
        position += unit * (BELOW[usize::from(*byte)] - lowest);
        (width, lowest, total) = (unit * weight(*byte), 0, BELOW[256]);
    }
    position
}
