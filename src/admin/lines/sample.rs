//! Takes a sample of the keys in a listing or an export, from which the splits of ranges follow.

use crate::error::{Error, LineError, Result};
use quorate_strategies::partitioning::key_of_text;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::io::BufRead;

/// Of more keys, those with the least hashes are kept. So the order of the input does not matter.
const SAMPLE_KEYS: usize = 250_000;
/// The rest of a key cannot be part of a split.
const KEY_BYTES: usize = 257;
/// No cluster takes a longer key.
const LONGEST_KEY: usize = 65_000;

/// A key may begin with a `{tag}`, but hardly with a quoted one.
fn is_record(line: &[u8]) -> bool {
    let opened = line.trim_ascii_start().strip_prefix(b"{");
    opened.is_some_and(|rest| rest.trim_ascii_start().starts_with(b"\""))
}

/// Also the start of an array, or of an object over several lines.
fn is_json(line: &[u8]) -> bool {
    let line = line.trim_ascii();
    let inner = line.strip_prefix(b"[").unwrap_or(line);
    is_record(inner) || matches!(inner, b"" | b"{")
}

/// Returns different keys, each cut to what can be part of a split.
pub fn sample(mut input: impl BufRead) -> Result<Vec<Vec<u8>>> {
    let (mut kept, mut text, mut is_export) = (BTreeMap::new(), Vec::new(), None);
    for number in 1u64.. {
        let placed = |error| Error::Line { number, error };
        let check_head = |head: &[u8]| match is_export.unwrap_or(is_record(head)) {
            true => super::require_object(head),
            false => listed_key(head).map(drop),
        };
        super::read(&mut input, &mut text, check_head).map_err(placed)?;
        if text.is_empty() {
            break;
        } else if text.trim_ascii().is_empty() {
            continue;
        }
        let key = match (*is_export.get_or_insert(is_record(&text)), is_json(&text)) {
            (true, _) => super::parse(&text).map(|line| line.key.to_vec()),
            (false, false) => listed_key(&text),
            (false, true) => Err(LineError::OtherJson),
        };
        let mut key = key.map_err(placed)?;
        let hash: [u8; 32] = Sha256::digest(&key).into();
        key.truncate(KEY_BYTES);
        kept.insert(hash, key);
        if kept.len() > SAMPLE_KEYS {
            kept.pop_last();
        }
    }
    Ok(kept.into_values().collect())
}

/// A tab begins the values.
fn listed_key(line: &[u8]) -> Result<Vec<u8>, LineError> {
    let key = line.split(|byte| b"\t\r\n".contains(byte)).next().unwrap_or_default();
    if key.len() > r"\xNN".len() * LONGEST_KEY {
        return Err(LineError::LongKey(LONGEST_KEY));
    }
    let start = || key[..key.len().min(KEY_BYTES)].escape_ascii().to_string();
    let key = str::from_utf8(key).ok().and_then(key_of_text);
    match key.ok_or_else(|| LineError::Escape(start()))? {
        key if key.is_empty() => Err(LineError::EmptyKey),
        key if key.len() > LONGEST_KEY => Err(LineError::LongKey(LONGEST_KEY)),
        key => Ok(key),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn keys(text: &str) -> Result<Vec<String>> {
        let mut all = sample(text.as_bytes())?;
        all.sort();
        Ok(all.iter().map(|key| key.escape_ascii().to_string()).collect())
    }

    #[test]
    fn listings_and_exports_give_the_same_keys() {
        let listed = keys("{t}b\tvalue\r\n\na\\xff\r\n{t}b").unwrap();
        let exported = "{\"key\":\"{t}b\",\"value\":1}\n{\"key_base64\":\"Yf8=\",\"value\":1}\n";
        assert_eq!(listed, ["a\\xff", "{t}b"]);
        assert_eq!(keys(exported).unwrap(), listed);
    }

    #[test]
    fn a_bad_line_is_named() {
        let error = keys("a\n\nC:\\users\n").unwrap_err().to_string();
        assert!(error.starts_with("line 3: found `C:"), "{error}");
        for (text, line) in [("[\n{\"key\":\"a\"}\n]\n", 1), ("# keys\n{\"key\":\"a\"}\n", 2)] {
            let error = keys(text).unwrap_err().to_string();
            assert!(error.starts_with(&format!("line {line}: found JSON")), "{error}");
        }
    }
}
