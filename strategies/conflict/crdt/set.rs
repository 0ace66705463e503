//! What all sets share: their changes, and the value that a read returns.
//!
//! A set reads as one value, a sorted JSON array of strings, so every interface that carries values
//! carries sets. A put of such a value adds its elements.

use super::NAME;
use crate::conflict::{Answer, Payload, Refusal, Shown, Version};
use bytes::Bytes;
use std::collections::BTreeSet;

/// The content type of the value of a set.
pub const SET_CONTENT_TYPE: &str = "application/vnd.quorate.set+json";

/// An atomic change to a set. The removes apply first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SetChange {
    pub add: Vec<String>,
    pub remove: Vec<String>,
}

impl SetChange {
    /// The most elements in one change.
    pub const MAX_ELEMENTS: usize = 10_000;

    pub fn add(elements: impl IntoIterator<Item = impl Into<String>>) -> SetChange {
        SetChange { add: elements.into_iter().map(Into::into).collect(), remove: Vec::new() }
    }

    pub fn remove(elements: impl IntoIterator<Item = impl Into<String>>) -> SetChange {
        SetChange { add: Vec::new(), remove: elements.into_iter().map(Into::into).collect() }
    }

    /// Its size in memory.
    pub fn bytes(&self) -> usize {
        self.add.iter().chain(&self.remove).map(|it| size_of::<String>() + it.len()).sum()
    }
}

impl Answer {
    /// The elements of a set, sorted; empty if the key was not found. None: it holds another value.
    pub fn elements(&self) -> Option<Vec<String>> {
        match self.values.as_slice() {
            [] => Some(Vec::new()),
            [only] => elements(&only.payload).ok(),
            _ => None,
        }
    }
}

pub(in crate::conflict) fn elements(payload: &Payload) -> Result<Vec<String>, Refusal> {
    if payload.expires_at_ms.is_some() {
        return Err(wrong("time to live", "sets do not expire"));
    }
    let is_set = payload.content_type == SET_CONTENT_TYPE;
    let parsed = is_set.then(|| serde_json::from_slice(&payload.value).ok());
    parsed.flatten().ok_or(wrong("plain value", ADD_INSTEAD))
}

pub(super) fn answer<'a>(elements: impl Iterator<Item = &'a [u8]>, context: Bytes) -> Answer {
    let elements = BTreeSet::from_iter(elements.map(String::from_utf8_lossy));
    if elements.is_empty() {
        return Answer { values: Vec::new(), context };
    }
    let value = serde_json::to_vec(&elements).unwrap_or_default().into();
    let payload = Payload { value, content_type: SET_CONTENT_TYPE.into(), ..Payload::default() };
    Answer { values: vec![Shown { payload, version: Version(context.clone()) }], context }
}

pub(super) const ADD_INSTEAD: &str = "this key is a set, so add elements to it";

pub(super) fn wrong(change: &'static str, instead: &'static str) -> Refusal {
    Refusal::WrongChange { strategy: NAME, change, instead }
}
