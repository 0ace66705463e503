//! What is wrong with the files of a backup, or with a line of input.

use quorate_strategies::conflict::Malformed;
use std::io;

/// In the manifest of a backup, or in one of its parts.
#[derive(Debug, thiserror::Error)]
pub enum FormatError {
    #[error("damaged")]
    NoText(#[source] io::Error),
    #[error("damaged")]
    NoJson(#[source] serde_json::Error),
    #[error("damaged: it names no `format`")]
    NoFormat,
    #[error("backup format {found}; this release reads formats {} and {}", .known[0], .known[1])]
    UnknownFormat { found: u64, known: [u64; 2] },
    #[error("damaged: wrong checksum")]
    ManifestChecksum,
    #[error(transparent)]
    Fields(serde_json::Error),
    #[error("damaged: its contents are not those of format {0}")]
    OtherFormat(u64),
    #[error("it has {found} bytes; expected {expected}")]
    PartBytes { found: u64, expected: u64 },
    #[error("wrong checksum")]
    PartChecksum,
    #[error("it has {found} keys; expected {expected}")]
    PartKeys { found: u64, expected: u64 },
    #[error(transparent)]
    Compression(io::Error),
    #[error(transparent)]
    Length(#[from] bytes::TryGetError),
    #[error("a record is cut short")]
    CutShort,
    #[error(transparent)]
    Record(#[from] Malformed),
}

/// In a line of an import, or of a sample of keys.
#[derive(Debug, thiserror::Error)]
pub enum LineError {
    #[error(transparent)]
    Read(#[from] io::Error),
    #[error("found no end within 256 MiB; allowed: shorter lines")]
    TooLong,
    #[error(r#"not a JSON object; allowed: one per line, such as {{"key": "a", "value": "b"}}"#)]
    NoObject,
    #[error("column {column}: {what}")]
    Syntax { column: usize, what: String },
    #[error("`{name}` is {found}; allowed: {allowed}")]
    Field { name: String, found: String, allowed: &'static str },
    #[error("found `{0}` and `{0}_base64`; allowed: one of them")]
    BothForms(&'static str),
    #[error("`{name}_base64`: {error}")]
    Base64 { name: &'static str, error: base64::DecodeError },
    #[error("found no key; allowed: a non-empty `key` or `key_base64`")]
    NoKey,
    #[error("found no value; allowed: `value`, `value_base64` or `siblings`")]
    NoValue,
    #[error("`siblings` is empty; allowed: at least one value")]
    NoSiblings,
    #[error("found fields of a value beside `siblings`; allowed: inside it")]
    BesideSiblings,
    #[error("sibling {number}: {error}")]
    Sibling { number: u64, error: Box<LineError> },
    #[error(r#"found {0}; allowed: an object, such as {{"value": "b"}}"#)]
    NoSibling(String),
    #[error("found a key or siblings; allowed: the fields of a value")]
    Nested,
    #[error("found {0} siblings; allowed: one value, since this key keeps no siblings here")]
    KeepsNoSiblings(usize),
    #[error("the key is a counter; allowed: a whole number as `value`")]
    NoCounter,
    #[error("the key is a set; allowed: an array of strings as `value`")]
    NoSet,
    #[error("the key is a set; allowed: no `expires_at_ms`")]
    ExpiringSet,
    #[error("found JSON; allowed: a key on each line, or a JSON object on each line")]
    OtherJson,
    #[error("found a key that is too long; allowed: {0} bytes")]
    LongKey(usize),
    #[error(
        r"found `{0}`; allowed: UTF-8, with `\xNN` for any other byte and `\\` for a backslash"
    )]
    Escape(String),
    #[error("found a tab at the start; allowed: a key before it")]
    EmptyKey,
}
