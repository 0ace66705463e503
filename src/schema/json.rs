//! Reads settings and records from JSON, through [`crate::erased`].

use crate::erased::{self, Seed, feed};
use serde::de::DeserializeOwned;
use serde_json::{Deserializer, Error, Value};

/// # Errors
/// If it is not JSON, or not a `T`.
pub fn read<T: DeserializeOwned>(text: &(impl AsRef<[u8]> + ?Sized)) -> Result<T, Error> {
    erased::read(&mut |seed| feed_text(text.as_ref(), seed))
}

/// # Errors
/// If it is not a `T`.
pub fn from_value<T: DeserializeOwned>(value: &Value) -> Result<T, Error> {
    erased::read(&mut |seed| feed_value(value, seed))
}

fn feed_text(text: &[u8], seed: Seed<'_>) -> Result<(), Error> {
    let mut format = Deserializer::from_slice(text);
    feed(&mut format, seed)?;
    format.end()
}

#[inline(never)]
fn feed_value(value: &Value, seed: Seed<'_>) -> Result<(), Error> {
    feed(value, seed)
}
