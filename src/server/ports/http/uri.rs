//! Percent-encoding, and the parameters of a query.

use super::error::Problem;
use axum::http::Uri;
use bytes::Bytes;
use std::collections::BTreeMap;

/// Refuses a stray `%`, which the library would pass on as a part of the key.
pub fn percent_decode(text: &str) -> Result<Bytes, Problem> {
    let is_escape = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    if !text.split('%').skip(1).all(is_escape) {
        let why = "the key is not percent-encoded: `%` must be followed by two hexadecimal digits";
        return Err(Problem::bad_request(why));
    }
    let mut bytes = Vec::with_capacity(text.len());
    bytes.extend(percent_encoding::percent_decode_str(text));
    Ok(bytes.into())
}

/// The names and values of a query, not decoded. A name that is not among `allowed` is an error, so
/// that a typo is not ignored.
pub fn pairs<'a>(
    uri: &'a Uri,
    allowed: &[&str],
) -> impl Iterator<Item = Result<(&'a str, &'a str), Problem>> {
    uri.query().unwrap_or("").split('&').filter(|pair| !pair.is_empty()).map(|pair| {
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        if !allowed.contains(&name) {
            let known = allowed.join(", ");
            let why = format!("unknown query parameter `{name}`; known here: {known}");
            return Err(Problem::bad_request(why));
        }
        Ok((name, value))
    })
}

/// A query whose values are any bytes, encoded as in a form. An empty value counts as absent.
pub struct Parameters<'a>(BTreeMap<&'a str, Bytes>);

impl<'a> Parameters<'a> {
    pub fn of(uri: &'a Uri, allowed: &[&str]) -> Result<Self, Problem> {
        let mut found = BTreeMap::new();
        for pair in pairs(uri, allowed) {
            let (name, value) = pair?;
            found.insert(name, percent_decode(&value.replace('+', " "))?);
        }
        Ok(Parameters(found))
    }

    pub fn bytes(&self, name: &str) -> Bytes {
        self.0.get(name).cloned().unwrap_or_default()
    }

    pub fn text(&self, name: &str) -> Option<String> {
        Some(String::from_utf8_lossy(&self.bytes(name)).into_owned()).filter(|it| !it.is_empty())
    }

    pub fn parse<T>(
        &self,
        name: &str,
        allowed: &str,
        parse: impl Fn(&str) -> Option<T>,
    ) -> Result<Option<T>, Problem> {
        let Some(text) = self.text(name) else { return Ok(None) };
        let invalid = || Problem::bad_request(format!("`{name}` is `{text}`; allowed: {allowed}"));
        parse(&text).map(Some).ok_or_else(invalid)
    }
}
