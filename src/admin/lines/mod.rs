//! Reads and parses the JSON Lines that an export writes, and listings of keys.

mod sample;

pub use sample::sample;

use crate::error::LineError;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use quorate_strategies::conflict::Payload;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;
use std::fmt::Display;
use std::io::{BufRead, Read};
use std::str::FromStr;

type Result<T, E = LineError> = std::result::Result<T, E>;

/// More than the largest record takes with every byte escaped.
const LINE_BYTES: usize = 256 << 20;
/// The longest key with every byte escaped, and what ends it.
const HEAD_BYTES: usize = 4 * 65_000 + 2;

/// Reads the next line into `text`, which is empty at the end. Once a line is longer than any key,
/// `check_head` may refuse it, so that the wrong file is not read up to the limit.
pub(crate) fn read(
    input: &mut dyn BufRead,
    text: &mut Vec<u8>,
    check_head: impl FnOnce(&[u8]) -> Result<()>,
) -> Result<()> {
    let mut goes_on_after = |text: &mut Vec<u8>, bytes: usize| {
        Read::take(&mut *input, (bytes - text.len()) as u64).read_until(b'\n', text)?;
        Ok::<_, LineError>(text.len() == bytes && !text.ends_with(b"\n"))
    };
    text.clear();
    if goes_on_after(text, HEAD_BYTES)? {
        check_head(text)?;
        if goes_on_after(text, LINE_BYTES)? {
            return Err(LineError::TooLong);
        }
    }
    Ok(())
}

/// Checks the start of a line.
pub(crate) fn require_object(head: &[u8]) -> Result<()> {
    if head.trim_ascii_start().starts_with(b"{") { Ok(()) } else { Err(LineError::NoObject) }
}

/// A key with its value, or with its siblings.
#[derive(Debug, PartialEq)]
pub(crate) struct Line {
    pub key: Bytes,
    pub values: Vec<Payload>,
}

/// Each field as it was written, so that an error of its type can name it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object", bound(deserialize = "'de: 'a"))]
struct Fields<'a> {
    key: Option<&'a RawValue>,
    key_base64: Option<&'a RawValue>,
    #[serde(default, deserialize_with = "present")]
    value: Option<&'a RawValue>,
    value_base64: Option<&'a RawValue>,
    content_type: Option<&'a RawValue>,
    content_type_base64: Option<&'a RawValue>,
    flags: Option<&'a RawValue>,
    expires_at_ms: Option<&'a RawValue>,
    siblings: Option<&'a RawValue>,
    /// The items of a scan have one. An import creates new versions.
    #[serde(rename = "version")]
    _version: Option<IgnoredAny>,
}

const TEXT: &str = "a string in double quotes, of valid Unicode";
/// Of a field in an error.
const SHOWN_CHARACTERS: usize = 40;

/// `null` is a value, too.
fn present<'de, D: serde::Deserializer<'de>>(input: D) -> Result<Option<&'de RawValue>, D::Error> {
    <&RawValue>::deserialize(input).map(Some)
}

pub(crate) fn parse(text: &[u8]) -> Result<Line> {
    require_object(text)?;
    let mut fields = Fields::parse(text.trim_ascii_end())?;
    let key = either("key", fields.key.take(), fields.key_base64.take())?;
    let key = key.filter(|key| !key.is_empty());
    let key = key.ok_or(LineError::NoKey)?;
    let siblings = typed::<Vec<&RawValue>>("siblings", fields.siblings.take(), "an array")?;
    let Some(siblings) = siblings else {
        return Ok(Line { key, values: vec![fields.payload()?] });
    };
    if siblings.is_empty() {
        return Err(LineError::NoSiblings);
    } else if fields.has_value() {
        return Err(LineError::BesideSiblings);
    }
    let values = siblings.into_iter().zip(1..).map(|(text, number)| {
        sibling(text).map_err(|it| LineError::Sibling { number, error: Box::new(it) })
    });
    Ok(Line { key, values: values.collect::<Result<_>>()? })
}

fn sibling(text: &RawValue) -> Result<Payload> {
    if !text.get().starts_with('{') {
        return Err(LineError::NoSibling(excerpt(text)));
    }
    Fields::parse(text.get().as_bytes())?.payload()
}

impl Fields<'_> {
    fn parse(text: &[u8]) -> Result<Fields<'_>> {
        serde_json::from_slice(text).map_err(|error| {
            let (said, column) = (error.to_string(), error.column());
            let place = format!(" at line 1 column {column}");
            LineError::Syntax { column, what: said.trim_end_matches(&place).to_string() }
        })
    }

    fn has_value(&self) -> bool {
        let values = [self.value, self.value_base64, self.content_type, self.content_type_base64];
        values.iter().chain(&[self.flags, self.expires_at_ms]).any(Option::is_some)
    }

    fn payload(self) -> Result<Payload> {
        if self.key.is_some() || self.key_base64.is_some() || self.siblings.is_some() {
            return Err(LineError::Nested);
        }
        let (value, implied_type) = match self.value.map(RawValue::get) {
            Some(document) if !document.starts_with('"') && self.value_base64.is_none() => {
                (Some(document.to_string().into()), quorate_api::EMBEDDED_JSON)
            }
            _ => (either("value", self.value, self.value_base64)?, ""),
        };
        let content_type = either("content_type", self.content_type, self.content_type_base64)?;
        let flags = whole("flags", self.flags, "a whole number from 0 to 4294967295")?;
        let time = "a whole number of milliseconds since 1970";
        Ok(Payload {
            value: value.ok_or(LineError::NoValue)?,
            content_type: content_type.unwrap_or_else(|| implied_type.into()),
            flags: flags.unwrap_or(0),
            expires_at_ms: whole("expires_at_ms", self.expires_at_ms, time)?,
        })
    }
}

fn typed<'a, T: Deserialize<'a>>(
    name: impl Display,
    field: Option<&'a RawValue>,
    allowed: &'static str,
) -> Result<Option<T>> {
    field.map(|it| serde_json::from_str(it.get()).map_err(|_| wrong(name, it, allowed))).transpose()
}

/// Also takes `7.0` and `"7"`, as data frames and databases write whole numbers.
fn whole<T: FromStr>(
    name: &str,
    field: Option<&RawValue>,
    allowed: &'static str,
) -> Result<Option<T>> {
    let Some(field) = field else { return Ok(None) };
    let text = field.get().trim_matches('"');
    let point = text.split_once('.').filter(|(_, places)| places.bytes().all(|it| it == b'0'));
    let digits = point.map_or(text, |(digits, _)| digits);
    digits.parse().map(Some).map_err(|_| wrong(name, field, allowed))
}

fn wrong(name: impl Display, field: &RawValue, allowed: &'static str) -> LineError {
    LineError::Field { name: name.to_string(), found: excerpt(field), allowed }
}

fn excerpt(field: &RawValue) -> String {
    match field.get().char_indices().nth(SHOWN_CHARACTERS) {
        Some((end, _)) => format!("{}…", &field.get()[..end]),
        None => field.get().to_string(),
    }
}

fn either(
    name: &'static str,
    text: Option<&RawValue>,
    coded: Option<&RawValue>,
) -> Result<Option<Bytes>> {
    if text.is_some() && coded.is_some() {
        return Err(LineError::BothForms(name));
    }
    let Some(coded) = typed::<String>(format_args!("{name}_base64"), coded, TEXT)? else {
        return Ok(typed::<String>(name, text, TEXT)?.map(Bytes::from));
    };
    Ok(Some(STANDARD.decode(coded).map_err(|error| LineError::Base64 { name, error })?.into()))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_api::scan::Entry;
    use quorate_strategies::conflict::{Answer, Shown};
    use rand::{RngExt, SeedableRng};

    #[test]
    fn every_exported_entry_is_parsed_back_and_no_truncated_one_is() {
        let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(1);
        for round in 0..1_000u32 {
            let mut bytes = |least: usize| -> Bytes {
                (0..random.random_range(least..6)).map(|_| random.random_range(0..150u8)).collect()
            };
            let key = bytes(1);
            let values = Vec::from_iter((0..=round % 3).map(|flags| Payload {
                value: bytes(0),
                content_type: bytes(0),
                flags,
                expires_at_ms: (round % 2 == 0).then_some(u64::MAX),
            }));
            let shown = |payload| Shown { payload, version: Default::default() };
            let shown = values.iter().cloned().map(shown).collect();
            let (answer, mut text) = (Answer { values: shown, context: bytes(0) }, Vec::new());
            Entry::new(key.clone(), answer).write_json(&mut text, round % 5 == 0);
            assert!(!text.contains(&b'\n'));
            assert_eq!(parse(&text).unwrap(), Line { key, values });
            assert!(parse(&text[..random.random_range(0..text.len())]).is_err());
        }
    }

    #[test]
    fn ambiguous_lines_are_rejected() {
        for (line, said) in [
            (r#"["k","v"]"#, "not a JSON object"),
            (r#"{"key":"k","vaule":"v"}"#, "column 18: unknown field `vaule`"),
            (r#"{"key":"","value":"v"}"#, "found no key"),
            (r#"{"key":"k"}"#, "found no value"),
            (r#"{"key":"k","value":"v","value_base64":"dg=="}"#, "allowed: one of them"),
            (r#"{"key":"k","flags":1,"siblings":[{"value":"v"}]}"#, "beside `siblings`"),
        ] {
            let error = parse(line.as_bytes()).unwrap_err().to_string();
            assert!(error.contains(said), "{line}: {error}");
        }
    }

    #[test]
    fn a_whole_number_may_have_a_point_or_quotes() {
        let line = br#"{"key":"k","value":"v","flags":"7","expires_at_ms":4000000000001.0}"#;
        let payload = parse(line).unwrap().values.remove(0);
        assert_eq!((payload.flags, payload.expires_at_ms), (7, Some(4_000_000_000_001)));
    }

    #[test]
    fn an_error_of_a_type_names_the_field_and_what_it_holds() {
        for (fields, said) in [
            (r#""key":7,"value":"v""#, "`key` is 7; allowed: a string"),
            (r#""key":"k","value":"\ud800""#, r#"`value` is "\ud800"; allowed: a string"#),
            (r#""key":"k","value_base64":[1]"#, "`value_base64` is [1]; allowed: a string"),
            (r#""key":"k","value":"v","flags":-1"#, "`flags` is -1; allowed: a whole number"),
            (r#""key":"k","value":1,"expires_at_ms":"noon""#, r#"`expires_at_ms` is "noon";"#),
            (r#""key":"k","siblings":{}"#, "`siblings` is {}; allowed: an array"),
            (r#""key":"k","siblings":["a"]"#, r#"sibling 1: found "a"; allowed: an object"#),
            (r#""key":"k","siblings":[{"value":1},{"flags":1.5}]"#, "sibling 2: `flags` is 1.5"),
        ] {
            let error = parse(format!("{{{fields}}}").as_bytes()).unwrap_err();
            assert!(error.to_string().starts_with(said), "{fields}: {error}");
        }
    }
}
