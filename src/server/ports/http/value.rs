//! Keys and values inside JSON bodies.

use super::error::Problem;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
pub use quorate_api::EMBEDDED_JSON;
use quorate_api::token;
use quorate_strategies::conflict::{Answer, Payload};
use serde::Serialize;
use serde_json::value::RawValue;
use std::borrow::Cow;

/// The bytes and the content type to store for the field `value`.
pub fn stored(value: &RawValue) -> Result<(Bytes, Bytes), Problem> {
    if !value.get().starts_with('"') {
        return Ok((Bytes::copy_from_slice(value.get().as_bytes()), EMBEDDED_JSON.into()));
    }
    let text: String = serde_json::from_str(value.get())
        .map_err(|error| Problem::bad_request(format!("malformed JSON in `value`: {error}")))?;
    Ok((text.into(), Bytes::new()))
}

/// What a read has found: one value, or siblings.
#[derive(Serialize)]
#[serde(untagged)]
pub enum Found<'a> {
    One(Version<'a>),
    Many { siblings: Vec<Version<'a>>, version: String },
}

impl<'a> Found<'a> {
    pub fn of(answer: &'a Answer) -> Found<'a> {
        match answer.values.as_slice() {
            [one] => Found::One(Version::of(&one.payload, &answer.context)),
            all => Found::Many {
                siblings: all.iter().map(|it| Version::of(&it.payload, &it.version.0)).collect(),
                version: token::encode(&answer.context),
            },
        }
    }
}

#[derive(Serialize)]
pub struct Version<'a> {
    #[serde(flatten)]
    content: Content<'a>,
    version: String,
    #[serde(skip_serializing_if = "str::is_empty")]
    content_type: Cow<'a, str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_at_ms: Option<u64>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Content<'a> {
    /// Copied as text, so that numbers keep all their digits.
    Json {
        value: &'a RawValue,
    },
    Text {
        value: &'a str,
    },
    Binary {
        value_base64: String,
    },
}

impl<'a> Version<'a> {
    fn of(payload: &'a Payload, version: &[u8]) -> Version<'a> {
        let text = std::str::from_utf8(&payload.value).ok();
        let embedded = text.filter(|_| payload.content_type == EMBEDDED_JSON);
        let content_type = String::from_utf8_lossy(&payload.content_type);
        let (content, content_type) = match (embedded.map(serde_json::from_str), text) {
            (Some(Ok(value)), _) => (Content::Json { value }, Cow::default()),
            (_, Some(value)) => (Content::Text { value }, content_type),
            _ => (Content::Binary { value_base64: STANDARD.encode(&payload.value) }, content_type),
        };
        let (version, expires_at_ms) = (token::encode(version), payload.expires_at_ms);
        Version { content, version, content_type, expires_at_ms }
    }
}

/// A key as a field of an object.
#[derive(Serialize)]
#[serde(untagged)]
pub enum Key<'a> {
    Text { key: &'a str },
    Binary { key_base64: String },
}

impl<'a> Key<'a> {
    pub fn of(key: &'a [u8]) -> Key<'a> {
        match std::str::from_utf8(key) {
            Ok(key) => Key::Text { key },
            Err(_) => Key::Binary { key_base64: STANDARD.encode(key) },
        }
    }
}
