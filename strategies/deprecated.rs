//! Former names, kept so that existing programs compile.

use crate::Settings;
use crate::conflict::Record;
use bytes::{BufMut, Bytes};
use serde_json::Value;

#[deprecated(note = "describe settings in `Entry::schema`")]
#[derive(Clone, Copy, Debug)]
pub struct Parameter {
    pub name: &'static str,
    pub about: &'static str,
}

#[deprecated(note = "use `Entry::defaults`")]
pub fn defaults<T: Default + serde::Serialize>() -> Settings {
    match serde_json::to_value(T::default()) {
        Ok(Value::Object(settings)) => settings,
        _ => Settings::new(),
    }
}

#[deprecated(note = "use `quorate::schema::nearest`")]
pub fn nearest<'a>(found: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    quorate_schema::nearest(found, known)
}

impl Record {
    #[deprecated(note = "use `bytes`")]
    pub fn encode(&self) -> Bytes {
        self.bytes().clone()
    }

    #[deprecated(note = "use `bytes`")]
    pub fn encode_into(&self, out: &mut impl BufMut) {
        out.put_slice(self.bytes());
    }

    #[deprecated(note = "use `bytes`")]
    pub fn encoded_len(&self) -> usize {
        self.bytes().len()
    }
}
