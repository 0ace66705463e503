//! `quorate cluster splits`.

use super::lines;
use crate::cli::{print, say};
use anyhow::{Context, anyhow, ensure};
use quorate_schema::text::Text;
use quorate_strategies::partitioning::{RANGES_MAX, key_of_text, splits_of};
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::io::BufRead;
use std::path::PathBuf;
use std::process::ExitCode;

/// Derive the splits of `partitioning: ranges` from sample keys; this needs no cluster
///
/// Prints the setting for `cluster.strategies` in the files of a new cluster. Each range gets the
/// same number of the sample's keys.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// One key per line, as `quorate scan` prints them, or the JSON Lines of an export; `-` is
    /// standard input
    #[arg(default_value = "-")]
    file: PathBuf,
    /// The number of ranges. Allow at least ten for each node that the cluster will ever have
    #[arg(long, default_value_t = 256)]
    #[arg(value_parser = clap::value_parser!(u32).range(2..=i64::from(RANGES_MAX)))]
    ranges: u32,
}

/// Of more keys, those with the least hashes are kept. So the order of the input does not matter.
const SAMPLE_KEYS: usize = 250_000;
/// The rest of a key cannot be part of a split.
const KEY_BYTES: usize = 257;
/// No cluster takes a longer key.
const LONGEST_KEY: usize = 65_000;
const FORMS: &str = "a key on each line, or a JSON object on each line";

pub fn run(Args { file, ranges }: Args) -> anyhow::Result<ExitCode> {
    let keys = sample(Text::new(crate::cli::open(&file)?))?;
    let (count, splits) = (keys.len(), splits_of(keys, ranges));
    ensure!(count >= 2, "found {count} different keys; allowed: at least 2, one per line");
    let made = splits.len() + 1;
    if made < ranges as usize {
        say(format!(
            "warning: {made} ranges instead of {ranges}: the keys are too few or too long"
        ));
    }
    let line = |split: &String| format!("      - {}\n", quoted(split));
    let list = String::from_iter(splits.iter().map(line));
    print(format!("partitioning:\n  ranges:\n    splits:\n{list}"))?;
    say(format!("{made} ranges from a sample of {count} keys"));
    Ok(ExitCode::SUCCESS)
}

/// A split has no control characters, so YAML takes the rest as it is.
fn quoted(split: &str) -> String {
    format!("'{}'", split.replace('\'', "''"))
}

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

fn sample(mut input: impl BufRead) -> anyhow::Result<Vec<Vec<u8>>> {
    let (mut kept, mut text, mut is_export) = (BTreeMap::new(), Vec::new(), None);
    for number in 1u64.. {
        let check_head = |head: &[u8]| match is_export.unwrap_or(is_record(head)) {
            true => lines::require_object(head),
            false => listed_key(head).map(drop),
        };
        lines::read(&mut input, &mut text, check_head).with_context(|| format!("line {number}"))?;
        if text.is_empty() {
            break;
        } else if text.trim_ascii().is_empty() {
            continue;
        }
        let key = match (*is_export.get_or_insert(is_record(&text)), is_json(&text)) {
            (true, _) => lines::parse(&text).map(|line| line.key.to_vec()),
            (false, false) => listed_key(&text),
            (false, true) => Err(anyhow!("found JSON; allowed: {FORMS}")),
        };
        let mut key = key.with_context(|| format!("line {number}"))?;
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
fn listed_key(line: &[u8]) -> anyhow::Result<Vec<u8>> {
    let key = line.split(|byte| b"\t\r\n".contains(byte)).next().unwrap_or_default();
    let too_long = || anyhow!("found a key that is too long; allowed: {LONGEST_KEY} bytes");
    ensure!(key.len() <= r"\xNN".len() * LONGEST_KEY, too_long());
    let allowed = r"allowed: UTF-8, with `\xNN` for any other byte and `\\` for a backslash";
    let key = str::from_utf8(key).ok().and_then(key_of_text).with_context(|| {
        format!("found `{}`; {allowed}", key[..key.len().min(KEY_BYTES)].escape_ascii())
    })?;
    ensure!(!key.is_empty(), "found a tab at the start; allowed: a key before it");
    ensure!(key.len() <= LONGEST_KEY, too_long());
    Ok(key)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn keys(text: &str) -> anyhow::Result<Vec<String>> {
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
        let error = format!("{:#}", keys("a\n\nC:\\users\n").unwrap_err());
        assert!(error.starts_with("line 3: found `C:"), "{error}");
        for (text, line) in [("[\n{\"key\":\"a\"}\n]\n", 1), ("# keys\n{\"key\":\"a\"}\n", 2)] {
            let error = format!("{:#}", keys(text).unwrap_err());
            assert!(error.starts_with(&format!("line {line}: found JSON")), "{error}");
        }
    }
}
