//! Functions for keys: the common prefix of two keys, their comparison as numbers, and short
//! separators.

/// The length of a key's head.
pub const HEAD_BYTES: usize = 8;

/// The length of the common prefix.
#[inline]
pub(crate) fn common_prefix(a: &[u8], b: &[u8]) -> usize {
    let mut at = 0;
    while let (Some(x), Some(y)) = (a[at..].first_chunk::<8>(), b[at..].first_chunk::<8>()) {
        let difference = u64::from_le_bytes(*x) ^ u64::from_le_bytes(*y);
        if difference != 0 {
            return at + difference.trailing_zeros() as usize / 8;
        }
        at += 8;
    }
    at + a[at..].iter().zip(&b[at..]).take_while(|(x, y)| x == y).count()
}

/// The head of a key: its first eight bytes as a number. Numbers and keys have the same order. If
/// the key is shorter, it is filled up with zeros.
#[inline]
pub fn head(key: &[u8]) -> u64 {
    match key.first_chunk() {
        Some(first) => u64::from_be_bytes(*first),
        None => {
            let mut padded = [0; HEAD_BYTES];
            padded[..key.len()].copy_from_slice(key);
            u64::from_be_bytes(padded)
        }
    }
}

/// Writes a short separator to `out`: a key that is not below `last`, and is below `next`. `shared`
/// is the length of their common prefix.
pub fn separator(last: &[u8], next: &[u8], shared: usize, out: &mut Vec<u8>) {
    out.clear();
    let Some(&low) = last.get(shared) else {
        out.extend_from_slice(last);
        return;
    };
    out.extend_from_slice(&last[..shared]);
    let high = next.get(shared).copied().unwrap_or(u8::MAX);
    if low + 1 < high || (low + 1 == high && next.len() > shared + 1) {
        // The first different byte, increased by one, is still below that of the next key.
        out.push(low + 1);
        return;
    }
    // Otherwise, this increases the first later byte that can be increased.
    out.push(low);
    for byte in &last[shared + 1..] {
        out.push(byte.saturating_add(1));
        if *byte < u8::MAX {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use proptest::prelude::*;

    fn separated(low: &[u8], high: &[u8]) -> Vec<u8> {
        let mut found = b"rest".to_vec();
        separator(low, high, common_prefix(low, high), &mut found);
        found
    }

    fn edgy_key() -> impl Strategy<Value = Vec<u8>> {
        let byte = || prop_oneof![Just(0), Just(254), Just(255), 0..4u8];
        prop_oneof![
            4 => proptest::collection::vec(byte(), 0..6),
            1 => proptest::collection::vec(Just(0), 0..12),
            1 => proptest::collection::vec(byte(), 7..14),
        ]
    }

    proptest! {
        #[test]
        fn prefixes_are_counted(a in "[ab]{0,20}", b in "[ab]{0,20}") {
            let expected = a.bytes().zip(b.bytes()).take_while(|(x, y)| x == y).count();
            prop_assert_eq!(common_prefix(a.as_bytes(), b.as_bytes()), expected);
        }

        #[test]
        fn a_separator_separates(a in edgy_key(), b in edgy_key()) {
            prop_assume!(a != b);
            let (low, high) = if a < b { (a, b) } else { (b, a) };
            let found = separated(&low, &high);
            prop_assert!(low <= found && found < high, "{low:?} {found:?} {high:?}");
            prop_assert!(found.len() <= low.len());
        }

        #[test]
        fn heads_compare_like_keys(a in edgy_key(), b in edgy_key()) {
            match head(&a).cmp(&head(&b)) {
                std::cmp::Ordering::Equal => {
                    prop_assert!(a.len() > HEAD_BYTES || b.len() > HEAD_BYTES
                        || a.starts_with(&b) || b.starts_with(&a));
                }
                order => prop_assert_eq!(order, a.cmp(&b)),
            }
        }
    }

    #[test]
    fn separators_are_short() {
        for (low, high, expected) in [
            ("apple pie", "banana", "b"),
            ("apple pie", "apricot", "apq"),
            ("user00000017", "user00000018", "user00000017"),
            ("user00000017 and more", "user00000018", "user00000017!"),
            ("a", "ab", "a"),
            ("ab", "b", "ac"),
            ("ab", "bb", "b"),
        ] {
            let found = separated(low.as_bytes(), high.as_bytes());
            assert_eq!(String::from_utf8(found).unwrap(), expected, "{low} {high}");
        }
    }
}
