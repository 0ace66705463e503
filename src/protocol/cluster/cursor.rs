//! The cursor of a scan: a position between two storage keys, so no node keeps any state for it.
//!
//! ```text
//!   the storage key after which the scan continues │ checksum, 4 bytes
//! ```

use super::storage;
use bytes::Bytes;
use quorate_api::Failure;
use quorate_strategies::Token;
use quorate_strategies::partitioning::TokenRange;
use xxhash_rust::xxh3::xxh3_64;

fn checksum(position: &[u8]) -> [u8; 4] {
    (xxh3_64(position) as u32).to_le_bytes()
}

/// None at the end of the ring.
pub(crate) fn encode(position: &Bytes) -> Option<Bytes> {
    let has_more = *position < storage::all_records().1;
    has_more.then(|| [&position[..], &checksum(position)].concat().into())
}

/// The storage key after which a scan continues.
///
/// # Errors
/// If the bytes are not a cursor.
pub fn position(cursor: &[u8]) -> Result<Bytes, Failure> {
    match cursor.split_last_chunk::<4>() {
        Some((position, sum)) if *sum == checksum(position) && storage::is_record(position) => {
            Ok(Bytes::copy_from_slice(position))
        }
        _ => Err(Failure::Invalid("invalid cursor; allowed: that of an earlier page".to_string())),
    }
}

/// The cursor of a scan that begins with the keys of this token.
pub fn before(token: Token) -> Bytes {
    encode(&storage::record_key(token, b"")).unwrap_or_default()
}

/// The token at which a scan continues. It has passed all lower ones.
pub fn token(cursor: &[u8]) -> Token {
    storage::token(cursor)
}

/// How much of the ring lies before a cursor, from 0 to 1.
pub fn share_of_ring(cursor: &[u8]) -> f64 {
    storage::token(cursor).0 as f64 / u64::MAX as f64
}

/// Moves a position forward over keys that cannot match the prefix. So a cursor does not reveal a
/// key that its client did not ask for.
pub(crate) fn skip_to(prefix: &[u8], position: &Bytes) -> Bytes {
    let (token, key) = (storage::token(position), storage::client_key(position));
    if key.starts_with(prefix) {
        position.clone()
    } else if key[..] > *prefix {
        storage::records_in(TokenRange { start: token, end: token }).1
    } else {
        storage::record_key(token, &key_below(prefix)).max(position.clone())
    }
}

/// A lesser key, with hardly any between the two. For the empty key it is that itself.
pub(crate) fn key_below(key: &[u8]) -> Vec<u8> {
    match key.split_last() {
        None => Vec::new(),
        Some((0, head)) => head.to_vec(),
        Some((last, head)) => [head, &[last - 1], &[u8::MAX; 8]].concat(),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn truncated_cursors_and_positions_outside_the_records_are_rejected() {
        let place = storage::record_key(Token(7), b"apple");
        let cursor = encode(&place).unwrap();
        assert_eq!(position(&cursor), Ok(place));
        assert!((0..cursor.len()).all(|length| position(&cursor[..length]).is_err()));
        assert!(position(&encode(&storage::BOOTSTRAPPED).unwrap()).is_err());
    }

    #[test]
    fn skipping_passes_no_matching_key_and_hides_the_others() {
        let keys: [&[u8]; 7] = [b"a", b"a\0", b"a\0b", b"ab", b"b", b"ba", b"c"];
        let place = |key: &[u8]| storage::record_key(Token(7), key);
        for (prefix, from) in keys.into_iter().flat_map(|prefix| keys.map(|from| (prefix, from))) {
            let to = skip_to(prefix, &place(from));
            assert!(to >= place(from));
            let mut later = keys.into_iter().filter(|key| *key > from && key.starts_with(prefix));
            assert!(later.all(|key| place(key) > to), "{prefix:?} {from:?}");
        }
        assert_eq!(skip_to(b"b", &place(b"a1")), skip_to(b"b", &place(b"a2")));
        assert_eq!(skip_to(b"b", &place(b"c1")), skip_to(b"b", &place(b"c2")));
    }
}
