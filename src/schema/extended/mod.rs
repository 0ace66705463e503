//! Adds settings to a released struct, which cannot gain a field.

mod layout;
mod skip;
#[cfg(test)]
mod tests;

use crate::{OutOfRange, of, yaml};
use layout::Layout;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::de::DeserializeOwned;
use serde::ser::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::cell::Cell;
use std::marker::PhantomData;
use std::ops::{Deref, DerefMut};

/// An exhaustive struct, with the settings that were added after its release. It dereferences to
/// that struct.
///
/// In YAML and in the schema the two are one document. A name that both have is a block that they
/// share, so `extras.timing.new_ms` stands beside `base.timing.hedge_ms`. `E` and its shared blocks
/// must have `#[serde(default)]` and accept unknown fields, which `B` refuses.
///
/// An extra setting is written only if it differs from its default. So earlier releases can read a
/// file that uses none.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Extended<B, E> {
    pub base: B,
    pub extras: E,
}

impl<B, E> Extended<B, E> {
    pub fn new(base: B, extras: E) -> Self {
        Extended { base, extras }
    }
}

impl<B: JsonSchema + 'static, E: JsonSchema + Serialize + Default + 'static> Extended<B, E> {
    /// Parses a document. [`crate::check`] checks its limits.
    ///
    /// # Errors
    /// As [`yaml::read`].
    pub fn from_yaml(text: &str) -> Result<Self, serde_yaml::Error>
    where
        B: DeserializeOwned,
        E: DeserializeOwned,
    {
        // Each part reads the text itself, so that its errors have their positions.
        let BaseOnly::<B, E> { base, has_extras, .. } = yaml::read(text)?;
        let extras = if has_extras { yaml::read_part(text)? } else { E::default() };
        Ok(Extended { base, extras })
    }

    /// For a function that returns the released type. `successor` is the one that returns `Self`.
    ///
    /// # Errors
    /// If an extra setting would be lost.
    pub fn into_base(self, successor: &str) -> Result<B, OutOfRange> {
        let [extras, defaults] = [&self.extras, &E::default()].map(|it| serde_json::json!(it));
        let Some((path, found)) = Layout::of::<B, E>().changed(&extras, &defaults).pop() else {
            return Ok(self.base);
        };
        let allowed = format!("its default, unless the program reads it with `{successor}`");
        Err(OutOfRange::new(path.join("."), found, allowed))
    }
}

impl<B, E: Default> From<B> for Extended<B, E> {
    fn from(base: B) -> Self {
        Extended { base, extras: E::default() }
    }
}

impl<B, E> Deref for Extended<B, E> {
    type Target = B;

    fn deref(&self) -> &B {
        &self.base
    }
}

impl<B, E> DerefMut for Extended<B, E> {
    fn deref_mut(&mut self) -> &mut B {
        &mut self.base
    }
}

impl<B, E> Serialize for Extended<B, E>
where
    B: Serialize + JsonSchema + 'static,
    E: Serialize + JsonSchema + Default + 'static,
{
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let tree = |extras: &E| serde_json::to_value(extras).map_err(S::Error::custom);
        let (extras, defaults) = (tree(&self.extras)?, tree(&E::default())?);
        let mut document = serde_json::to_value(&self.base).map_err(S::Error::custom)?;
        for (path, value) in Layout::of::<B, E>().changed(&extras, &defaults) {
            *path.into_iter().fold(&mut document, |block, name| &mut block[name]) = value.clone();
        }
        document.serialize(serializer)
    }
}

impl<B: JsonSchema + 'static, E: JsonSchema + 'static> JsonSchema for Extended<B, E> {
    fn schema_name() -> Cow<'static, str> {
        format!("Extended{}", B::schema_name()).into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let mut schema = of::<B>().as_value().clone();
        Layout::of::<B, E>().add_to_schema(&mut schema, of::<E>().as_value());
        Schema::try_from(schema).expect("a schema with more properties is a schema")
    }
}

/// Reads `B` from a document that may also have the settings of `E`.
struct BaseOnly<B, E> {
    base: B,
    has_extras: bool,
    extras: PhantomData<E>,
}

impl<'de, B, E> Deserialize<'de> for BaseOnly<B, E>
where
    B: Deserialize<'de> + JsonSchema + 'static,
    E: JsonSchema + 'static,
{
    fn deserialize<D: Deserializer<'de>>(document: D) -> Result<Self, D::Error> {
        let has_extras = Cell::new(false);
        let base = B::deserialize(skip::Skipping(document, Layout::of::<B, E>(), &has_extras))?;
        Ok(BaseOnly { base, has_extras: has_extras.get(), extras: PhantomData })
    }
}
