//! Hides the extra settings of a document from the released type, which would refuse them.

use super::layout::Layout;
use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Error, IgnoredAny, MapAccess, Visitor};
use serde::{Deserializer, forward_to_deserialize_any};
use std::cell::Cell;
use std::fmt;

/// Wraps the deserializer, the seed or the visitor of one block. The flag is set when a setting is
/// skipped.
pub(super) struct Skipping<'a, T>(pub T, pub &'static Layout, pub &'a Cell<bool>);

impl<'de, D: Deserializer<'de>> Deserializer<'de> for Skipping<'_, D> {
    type Error = D::Error;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        self.0.deserialize_struct(name, fields, Skipping(visitor, self.1, self.2))
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, D::Error> {
        self.0.deserialize_map(Skipping(visitor, self.1, self.2))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

impl<'de, S: DeserializeSeed<'de>> DeserializeSeed<'de> for Skipping<'_, S> {
    type Value = S::Value;

    fn deserialize<D: Deserializer<'de>>(self, block: D) -> Result<S::Value, D::Error> {
        self.0.deserialize(Skipping(block, self.1, self.2))
    }
}

impl<'de, V: Visitor<'de>> Visitor<'de> for Skipping<'_, V> {
    type Value = V::Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.expecting(f)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<V::Value, A::Error> {
        self.0.visit_map(Fields { map, layout: self.1, has_skipped: self.2, inner: None })
    }
}

struct Fields<'a, A> {
    map: A,
    layout: &'static Layout,
    has_skipped: &'a Cell<bool>,
    /// The layout of the next value, if that is a shared block.
    inner: Option<&'static Layout>,
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for Fields<'_, A> {
    type Error = A::Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        mut seed: K,
    ) -> Result<Option<K::Value>, A::Error> {
        while let Some(key) = self.map.next_key_seed(KeyReader(seed, self.layout))? {
            match key {
                Key::Base(field, inner) => {
                    self.inner = inner;
                    return Ok(Some(field));
                }
                Key::Extra(unused) => seed = unused,
            }
            self.has_skipped.set(true);
            self.map.next_value::<IgnoredAny>()?;
        }
        Ok(None)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, A::Error> {
        match self.inner {
            Some(layout) => self.map.next_value_seed(Skipping(seed, layout, self.has_skipped)),
            None => self.map.next_value_seed(seed),
        }
    }
}

enum Key<Field, Seed> {
    Base(Field, Option<&'static Layout>),
    Extra(Seed),
}

/// Refuses an unknown key while the parser is still at its position.
struct KeyReader<K>(K, &'static Layout);

impl<'de, K: DeserializeSeed<'de>> DeserializeSeed<'de> for KeyReader<K> {
    type Value = Key<K::Value, K>;

    fn deserialize<D: Deserializer<'de>>(self, key: D) -> Result<Self::Value, D::Error> {
        key.deserialize_identifier(self)
    }
}

impl<'de, K: DeserializeSeed<'de>> Visitor<'de> for KeyReader<K> {
    type Value = Key<K::Value, K>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the name of a field")
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<Self::Value, E> {
        let KeyReader(seed, layout) = self;
        if layout.extra.contains(&name) {
            return Ok(Key::Extra(seed));
        }
        match seed.deserialize(StrDeserializer::<E>::new(name)) {
            Ok(field) => Ok(Key::Base(field, layout.shared.get(name))),
            Err(_) => Err(E::unknown_field(name, &layout.names)),
        }
    }
}
