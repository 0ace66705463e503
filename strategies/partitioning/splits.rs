//! The splits of `ranges`: how they are written, checked, and derived from sample keys.

use super::key_order::common_bytes;
use crate::Invalid;

/// The most ranges of the partitioner `ranges`.
pub const RANGES_MAX: u32 = 1_024;
const SPLIT_BYTES: usize = 256;
/// Every connection begins with all splits.
const ALL_BYTES: usize = 32 << 10;

/// A key as text, with escapes for backslashes, control characters and bytes that are not UTF-8.
pub fn text_of_key(key: &[u8]) -> String {
    let mut text = String::with_capacity(key.len());
    for chunk in key.utf8_chunks() {
        for character in chunk.valid().chars() {
            if character.is_control() || character == '\\' {
                text.extend(character.to_string().as_bytes().escape_ascii().map(char::from));
            } else {
                text.push(character);
            }
        }
        text.extend(chunk.invalid().escape_ascii().map(char::from));
    }
    text
}

/// The inverse of [`text_of_key`]. None: a backslash begins no escape.
pub fn key_of_text(text: &str) -> Option<Vec<u8>> {
    let (mut bytes, mut key) = (text.bytes(), Vec::with_capacity(text.len()));
    while let Some(byte) = bytes.next() {
        key.push(match (byte == b'\\').then(|| bytes.next()) {
            None => byte,
            Some(Some(b'\\')) => b'\\',
            Some(Some(b'n')) => b'\n',
            Some(Some(b'r')) => b'\r',
            Some(Some(b't')) => b'\t',
            Some(Some(b'x')) => {
                let mut digit = || char::from(bytes.next()?).to_digit(16);
                (16 * digit()? + digit()?) as u8
            }
            Some(_) => return None,
        });
    }
    Some(key)
}

pub(super) fn parse(texts: &[String]) -> Result<Vec<Vec<u8>>, Invalid> {
    let (mut splits, mut bytes) = (Vec::<Vec<u8>>::new(), 0);
    for (at, text) in texts.iter().enumerate() {
        let refused = |allowed: String| {
            let shown = String::from_iter(text.chars().take(SPLIT_BYTES));
            Invalid::setting(&format!("splits[{at}]"), format!("`{shown}`"), allowed)
        };
        let escapes = r"a backslash only in `\xNN`, `\n`, `\r`, `\t` and `\\`";
        let key = key_of_text(text).ok_or_else(|| refused(escapes.to_string()))?;
        bytes += key.len();
        if at + 1 >= RANGES_MAX as usize {
            let (most, found) = (RANGES_MAX - 1, texts.len());
            return Err(refused(format!("at most {most} splits, not {found}")));
        } else if !(1..=SPLIT_BYTES).contains(&key.len()) {
            return Err(refused(format!("1 to {SPLIT_BYTES} bytes, not {}", key.len())));
        } else if bytes > ALL_BYTES {
            return Err(refused(format!("fewer or shorter splits, of {ALL_BYTES} bytes in all")));
        } else if splits.last().is_some_and(|before| *before >= key) {
            let (before, text) = (at - 1, &texts[at - 1]);
            let order = "splits ascend by their bytes, and none repeats";
            return Err(refused(format!("a key after `splits[{before}]`, `{text}`: {order}")));
        }
        splits.push(key);
    }
    Ok(splits)
}

/// Valid `splits` that divide these keys into `count` equal ranges. They make fewer if there are
/// too few keys, or the splits would be too long.
pub fn splits_of(mut keys: Vec<Vec<u8>>, count: u32) -> Vec<String> {
    keys.sort_unstable();
    keys.dedup();
    let mut count = (count.min(RANGES_MAX) as usize).min(keys.len());
    loop {
        let firsts = (1..count).map(|range| range * keys.len() / count);
        let mut splits =
            Vec::from_iter(firsts.map(|at| shortest_between(&keys[at - 1], &keys[at])));
        splits.dedup();
        let bytes: usize = splits.iter().map(|split| split.len()).sum();
        if bytes <= ALL_BYTES {
            return splits.into_iter().map(text_of_key).collect();
        }
        count = count * ALL_BYTES / bytes;
    }
}

/// The shortest prefix of `key` that is greater than `before`, without a broken character.
fn shortest_between<'a>(before: &[u8], key: &'a [u8]) -> &'a [u8] {
    let differing = common_bytes(before, key) + 1;
    let continued = key[differing..].iter().take(3).take_while(|it| *it & 0xc0 == 0x80).count();
    &key[..(differing + continued).min(SPLIT_BYTES)]
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_wrong_split_is_refused_with_its_position() {
        let numbered =
            |count, digits| Vec::from_iter((0..count).map(|it| format!("{it:0digits$}")));
        let list = |texts: &[&str]| Vec::from_iter(texts.iter().map(ToString::to_string));
        for (texts, expected) in [
            (list(&["a", "c", "b"]), "`splits[2]` is `b`; allowed: a key after `splits[1]`, `c`"),
            (list(&["a", r"\x61"]), r"`splits[1]` is `\x61`; allowed: a key after `splits[0]`"),
            (list(&[""]), "`splits[0]` is ``; allowed: 1 to 256 bytes"),
            (list(&["a", r"b\x6"]), r"`splits[1]` is `b\x6`; allowed: a backslash only"),
            (numbered(1, 257), "allowed: 1 to 256 bytes, not 257"),
            (numbered(1_024, 4), "`splits[1023]` is `1023`; allowed: at most 1023 splits"),
            (numbered(200, 256), "`splits[128]`"),
        ] {
            let message = parse(&texts).unwrap_err().to_string();
            assert!(message.contains(expected), "{message}");
        }
        assert_eq!(parse(&numbered(1_023, 32)).unwrap().len(), 1_023);
    }

    #[test]
    fn splits_are_short_and_whole_characters() {
        let keys = ["Apfel", "Birne", "Ähre", "Öl"].map(|it| it.as_bytes().to_vec());
        assert_eq!(splits_of(keys.to_vec(), 9), ["B", "Ä", "Ö"]);
        assert!(splits_of(Vec::new(), 9).is_empty());
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: proptest::test_runner::RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::with_cases(64)
        })]

        #[test]
        fn any_key_survives_as_text(key: Vec<u8>, text in r"[\\xn0aé]{0,6}") {
            prop_assert_eq!(key_of_text(&text_of_key(&key)), Some(key));
            prop_assert!(key_of_text(&text).is_none_or(|key| key.len() <= text.len()));
        }

        #[test]
        fn derived_splits_are_valid(
            ends in prop::collection::vec(prop::collection::vec(any::<u8>(), 1..5), 0..600),
            (shared, count) in (0..300usize, 1..2_000u32),
        ) {
            let keys = ends.into_iter().map(|end| [vec![b'k'; shared], end].concat()).collect();
            let splits = splits_of(keys, count);
            prop_assert!(parse(&splits).is_ok() && splits.len() < count as usize);
        }
    }
}
