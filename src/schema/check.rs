//! Walks a value beside its schema, and says what is not allowed.

use super::nearest;
use crate::text::excerpt;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

/// A value that its schema does not allow.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("`{field}` is {found}; allowed: {allowed}")]
pub struct OutOfRange {
    /// The path of the field, such as `timing.hedge_ms` or `targets[0].percentile`.
    pub field: String,
    pub found: String,
    pub allowed: String,
}

impl OutOfRange {
    pub fn new(
        field: impl Into<String>,
        found: impl ToString,
        allowed: impl Into<String>,
    ) -> OutOfRange {
        let found = excerpt(&found.to_string());
        OutOfRange { field: field.into(), found, allowed: allowed.into() }
    }

    /// The same, seen from the block in which the value stands.
    pub fn within(mut self, block: &str) -> OutOfRange {
        self.field = join(block, &self.field);
        self
    }
}

fn join(block: &str, field: &str) -> String {
    match (block, field) {
        ("", path) | (path, "") => path.to_string(),
        _ if field.starts_with('[') => format!("{block}{field}"),
        _ => format!("{block}.{field}"),
    }
}

/// Holds a value that was read against the limits of its type.
///
/// # Errors
/// The first field that is outside of them.
pub fn check<T: Serialize + JsonSchema + 'static>(value: &T) -> Result<(), OutOfRange> {
    check_as::<T>(value)
}

/// The same for a value that has the fields of `T`, and is written like it.
///
/// # Errors
/// The first field that is outside of its limits.
pub fn check_as<T: JsonSchema + 'static>(value: &impl Serialize) -> Result<(), OutOfRange> {
    let tree = serde_json::to_value(value).expect("settings have only string keys");
    check_value(&tree, super::of::<T>().as_value()).map_err(|mut refused| {
        // JSON has no such number and writes null.
        if refused.found == "null" {
            refused.found = "NaN".to_string();
        }
        refused
    })
}

/// Holds a value against a schema: its type and its limits.
///
/// # Errors
/// The first part that does not fit. Unknown fields are the reader's to refuse.
pub fn check_value(value: &Value, schema: &Value) -> Result<(), OutOfRange> {
    if let Some(alternatives) = alternatives(schema) {
        return any(value, schema, alternatives);
    }
    let fits =
        has_type(value, &schema["type"]) && is_named(value, schema) && in_range(value, schema);
    if !fits {
        return Err(refused(value, schema));
    }
    match value {
        Value::Object(map) => map.iter().try_for_each(|(name, value)| {
            let part = schema["properties"].get(name);
            part.map_or(Ok(()), |part| check_value(value, part)).map_err(|it| it.within(name))
        }),
        Value::Array(items) => items.iter().enumerate().try_for_each(|(index, item)| {
            let fits = check_value(item, &schema["items"]);
            fits.map_err(|it| OutOfRange { field: at(index, &it.field), ..it })
        }),
        _ => Ok(()),
    }
}

fn refused(value: &Value, schema: &Value) -> OutOfRange {
    let allowed = allowed(schema);
    let near = value.as_str().and_then(|word| nearest(word, allowed.split(", ")));
    let hint = near.map(|name| format!(" (did you mean `{name}`?)")).unwrap_or_default();
    OutOfRange::new("", format!("{}{hint}", shown(value)), allowed)
}

fn at(index: usize, field: &str) -> String {
    let dot = if field.is_empty() || field.starts_with('[') { "" } else { "." };
    format!("[{index}]{dot}{field}")
}

/// One alternative must fit. Of those that do not, the one with the deepest complaint is meant.
fn any(value: &Value, schema: &Value, alternatives: &[Value]) -> Result<(), OutOfRange> {
    let mut deepest = refused(value, schema);
    for alternative in alternatives {
        match check_value(value, alternative) {
            Ok(()) => return Ok(()),
            Err(refused) if refused.field.len() > deepest.field.len() => deepest = refused,
            Err(_) => {}
        }
    }
    Err(deepest)
}

fn alternatives(schema: &Value) -> Option<&Vec<Value>> {
    ["oneOf", "anyOf"].iter().find_map(|word| schema[word].as_array())
}

fn has_type(value: &Value, wanted: &Value) -> bool {
    match wanted {
        Value::Array(several) => several.iter().any(|one| has_type(value, one)),
        Value::String(name) => match name.as_str() {
            "null" => value.is_null(),
            "boolean" => value.is_boolean(),
            "integer" => value.is_i64() || value.is_u64(),
            "number" => value.is_number(),
            "string" => value.is_string(),
            "array" => value.is_array(),
            _ => value.is_object(),
        },
        _ => true,
    }
}

fn is_named(value: &Value, schema: &Value) -> bool {
    let constant = schema.get("const").is_none_or(|name| name == value);
    constant && schema["enum"].as_array().is_none_or(|names| names.contains(value))
        // An alternative such as `{kill: {…}}` is meant where its key is present.
        && schema["required"].as_array().into_iter().flatten().all(|name| {
            name.as_str().is_none_or(|name| value.get(name).is_some())
        })
}

fn in_range(value: &Value, schema: &Value) -> bool {
    let length =
        |items: &Vec<Value>| items.len() as u64 >= schema["minItems"].as_u64().unwrap_or(0);
    if !value.as_array().is_none_or(length) {
        return false;
    }
    let Some(found) = value.as_f64() else { return true };
    let holds = |word: &str, holds: fn(&f64, &f64) -> bool| {
        schema[word].as_f64().is_none_or(|limit| holds(&found, &limit))
    };
    holds("minimum", f64::ge)
        && holds("maximum", f64::le)
        && holds("exclusiveMinimum", f64::gt)
        && holds("exclusiveMaximum", f64::lt)
}

fn shown(value: &Value) -> String {
    match value.as_f64().filter(|_| value.is_f64()) {
        // `8` rather than `8.0`.
        Some(number) => number.to_string(),
        None => value.to_string(),
    }
}

/// What a schema allows, in words: `1 to 4096`, `true or false`, `none, lz4, zstd`.
pub fn allowed(schema: &Value) -> String {
    if let Some(alternatives) = alternatives(schema) {
        let is_name = |it: &&Value| it.get("const").or(it.get("enum")).is_some();
        let (names, others): (Vec<&Value>, Vec<&Value>) = alternatives.iter().partition(is_name);
        let names: Vec<String> = names.into_iter().map(allowed).collect();
        // `vnodes: {…}` says no more than `vnodes`, and every optional field may be left out.
        let is_new = |it: &&Value| {
            let name = it["required"][0].as_str().unwrap_or_default();
            it["type"] != "null"
                && !names.iter().any(|known| known.split(", ").any(|it| it == name))
        };
        let mut texts: Vec<String> = others.into_iter().filter(is_new).map(allowed).collect();
        if !names.is_empty() {
            texts.insert(0, names.join(", "));
        }
        texts.dedup();
        return texts.join(" or ");
    }
    if let Some(name) = schema.get("const") {
        return plain(name);
    }
    if let Some(names) = schema["enum"].as_array() {
        let names: Vec<String> = names.iter().filter(|it| !it.is_null()).map(plain).collect();
        return names.join(", ");
    }
    let kind = match &schema["type"] {
        Value::Array(several) => several[0].as_str(),
        one => one.as_str(),
    };
    match kind {
        Some("integer") => range(schema, "a whole number"),
        Some("number") => range(schema, "a number"),
        Some("boolean") => "true or false".to_string(),
        Some("string") => schema["examples"][0].as_str().unwrap_or("text").to_string(),
        Some("array") => match allowed(&schema["items"]).as_str() {
            "a map" => "a list of maps".to_string(),
            items => format!("a list of {items}"),
        },
        Some("null") => "nothing".to_string(),
        _ => match schema["required"].as_array().map(Vec::as_slice) {
            // A block with one mandatory field among others is a map like any.
            Some([Value::String(name)])
                if schema["properties"].as_object().is_none_or(|all| all.len() < 2) =>
            {
                format!("{name}: {{…}}")
            }
            _ => "a map".to_string(),
        },
    }
}

fn plain(name: &Value) -> String {
    name.as_str().map_or_else(|| name.to_string(), str::to_string)
}

fn range(schema: &Value, unlimited: &str) -> String {
    let limit = |word: &str| schema.get(word).map(shown);
    let least = limit("minimum").map(|it| (it, false));
    let least = limit("exclusiveMinimum").map(|it| (it, true)).or(least);
    let most = limit("maximum").map(|it| (it, false));
    let most = limit("exclusiveMaximum").map(|it| (it, true)).or(most);
    match (least, most) {
        (Some((least, false)), Some((most, false))) => format!("{least} to {most}"),
        (Some((least, true)), Some((most, false))) => format!("above {least}, up to {most}"),
        (Some((least, true)), Some((most, true))) => format!("above {least}, below {most}"),
        (Some((least, false)), Some((most, true))) => format!("{least} to below {most}"),
        (Some((least, true)), None) => format!("above {least}"),
        (Some((least, false)), None) if least != "0" => format!("{least} or more"),
        (Some(_), None) => format!("{unlimited} from 0"),
        (None, Some((most, _))) => format!("up to {most}"),
        (None, None) => unlimited.to_string(),
    }
}
