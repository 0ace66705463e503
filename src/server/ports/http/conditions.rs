//! `If-Match`, `If-None-Match` and the weights of `Accept`, as in RFC 9110.

use super::error::Problem;
use super::request::version;
use axum::http::{HeaderMap, HeaderName, header};
use bytes::Bytes;
use quorate_api::{Failure, token};
use quorate_strategies::conflict::Answer;

/// The value of `If-Match` or `If-None-Match`.
#[derive(Debug, PartialEq, Eq)]
pub enum Tags {
    Any,
    /// Without quotes. A proxy that compresses responses makes their tags weak, so `W/` is ignored.
    List(Vec<String>),
}

impl Tags {
    pub fn of(headers: &HeaderMap, name: HeaderName) -> Option<Tags> {
        headers.get(&name)?;
        let parts: Vec<&[u8]> = elements(headers, name).collect();
        if parts == [b"*"] {
            return Some(Tags::Any);
        }
        let unquoted = |part: &[u8]| {
            let tag = part.strip_prefix(b"W/").unwrap_or(part);
            let tag = tag.strip_prefix(b"\"").and_then(|it| it.strip_suffix(b"\"")).unwrap_or(tag);
            String::from_utf8_lossy(tag).into_owned()
        };
        Some(Tags::List(parts.into_iter().map(unquoted).collect()))
    }

    /// Whether the key has a value, of one of these versions.
    pub fn matches(&self, answer: &Answer) -> bool {
        let is_listed = match self {
            Tags::Any => true,
            Tags::List(tags) => tags.contains(&token::encode(&answer.context)),
        };
        is_listed && !answer.values.is_empty()
    }

    /// The version that a write has seen. None: only a read can tell which one is meant.
    pub fn version(&self) -> Result<Option<Bytes>, Problem> {
        match self {
            Tags::List(tags) if tags.len() <= 1 => version("If-Match", &tags.concat()).map(Some),
            _ => Ok(None),
        }
    }
}

/// Evaluates the conditions of a read. True: the client has this version already.
pub fn is_cached(headers: &HeaderMap, answer: &Answer) -> Result<bool, Failure> {
    let matches = |name| Tags::of(headers, name).map(|tags| tags.matches(answer));
    if matches(header::IF_MATCH) == Some(false) {
        return Err(Failure::OtherVersion { context: answer.context.clone() });
    }
    Ok(matches(header::IF_NONE_MATCH) == Some(true))
}

/// The weight that `Accept` gives to exactly this media type.
pub fn weight(headers: &HeaderMap, media_type: &str) -> Option<f32> {
    elements(headers, header::ACCEPT).find_map(|element| {
        let mut parts = std::str::from_utf8(element).ok()?.split(';').map(str::trim);
        parts.next().filter(|it| it.eq_ignore_ascii_case(media_type))?;
        let given = parts.find_map(|it| it.strip_prefix(['q', 'Q'])?.strip_prefix('='));
        Some(given.and_then(|it| it.parse().ok()).unwrap_or(1.0))
    })
}

/// The elements of a comma-separated header, which may be repeated.
fn elements(headers: &HeaderMap, name: HeaderName) -> impl Iterator<Item = &[u8]> {
    let lines = headers.get_all(name).into_iter();
    let parts = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b','));
    parts.map(<[u8]>::trim_ascii).filter(|part| !part.is_empty())
}
