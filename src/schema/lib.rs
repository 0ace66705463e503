//! Settings are described once: by the struct that reads them.
//!
//! ```text
//!   #[derive(Deserialize, JsonSchema)]
//!   struct Vnodes {
//!       /// Tokens of a node of weight 1.          ──► the text in `quorate list` and in docs/
//!       #[schemars(range(min = 1, max = 4096))]    ──► "`per_node` is 0; allowed: 1 to 4096"
//!       per_node: u32,                             ──► what an editor completes and checks
//!   }
//! ```
//!
//! [`of`] gives the JSON schema of a type, [`check`] holds a value against it, and [`fields`] lists
//! it for people. [`yaml`] reads the files and says what is wrong in them, with its place.
//! [`text`] decodes these and all other text files. [`json`] reads what programs have written.
//!
//! # Caveats
//!
//! A schema knows one field at a time. A rule that relates two fields (`min` is at most `max`) is
//! code beside the struct. [`check`] knows the words of JSON Schema that our types produce, and no
//! others: types, limits, names to choose from, and alternatives.

mod check;
pub mod erased;
mod fields;
pub mod json;
mod limit;
mod near;
pub mod text;
pub mod yaml;

pub use check::{OutOfRange, allowed, check, check_as, check_value};
pub use fields::{Field, fields};
pub use limit::{FILE_BYTES, read_at_most, too_large};
pub use near::{nearest, unknown};
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema};
use std::any::TypeId;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// The schemas that were asked for. A program has few such types, so they stay for ever.
static SCHEMAS: Mutex<BTreeMap<TypeId, &Schema>> = Mutex::new(BTreeMap::new());

/// The schema of a type, complete in itself: without references to other schemas.
pub fn of<T: JsonSchema + 'static>() -> &'static Schema {
    let known = || SCHEMAS.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(schema) = known().get(&TypeId::of::<T>()) {
        return schema;
    }
    // Without the lock, for a schema may ask for those of its parts.
    let schema = generate::<T>();
    known().entry(TypeId::of::<T>()).or_insert_with(|| Box::leak(Box::new(schema)))
}

fn generate<T: JsonSchema>() -> Schema {
    let whole = SchemaSettings::default().with(|settings| {
        settings.inline_subschemas = true;
        settings.meta_schema = None;
    });
    let mut schema = whole.into_generator().into_root_schema_for::<T>();
    // The name of a Rust type says nothing to whoever writes YAML.
    schema.remove("title");
    schema
}
