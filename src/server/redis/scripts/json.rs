//! `cjson.encode`, `cjson.decode` and `cjson.null`.

use super::values::DEPTH;
use crate::redis::time_limit::Limit;
use mlua::{Error, Lua, LuaString, Result, Table, Value};

/// Texts have at most `most_bytes`.
pub fn library(lua: &Lua, limit: &Limit, most_bytes: usize) -> Result<Table> {
    let library = lua.create_table_from([("null", Value::NULL)])?;
    let limit = limit.clone();
    let encode = move |lua: &Lua, value: Value| {
        let mut encoder = Encoder { lua, limit: &limit, out: Vec::new(), most_bytes };
        encoder.value(value, 0)?;
        lua.create_string(encoder.out)
    };
    let decode = move |lua: &Lua, text: LuaString| {
        fits(text.as_bytes().len(), most_bytes)?;
        let parsed = serde_json::from_slice(&text.as_bytes());
        decoded(lua, parsed.map_err(|it| Error::runtime(format!("invalid JSON: {it}")))?)
    };
    library.raw_set("encode", lua.create_function(encode)?)?;
    library.raw_set("decode", lua.create_function(decode)?)?;
    Ok(library)
}

fn fits(bytes: usize, most_bytes: usize) -> Result<()> {
    let large = || Error::runtime(format!("the JSON is too long; allowed: {most_bytes} bytes"));
    (bytes <= most_bytes).then_some(()).ok_or_else(large)
}

fn decoded(lua: &Lua, json: serde_json::Value) -> Result<Value> {
    use serde_json::Value as Json;
    Ok(match json {
        Json::Null => Value::NULL,
        Json::Bool(flag) => Value::Boolean(flag),
        Json::Number(number) => Value::Number(number.as_f64().unwrap_or_default()),
        Json::String(text) => Value::String(lua.create_string(text)?),
        Json::Array(items) => {
            let list = lua.create_table()?;
            items.into_iter().try_for_each(|it| list.raw_push(decoded(lua, it)?))?;
            Value::Table(list)
        }
        Json::Object(fields) => {
            let table = lua.create_table()?;
            fields.into_iter().try_for_each(|(name, it)| table.raw_set(name, decoded(lua, it)?))?;
            Value::Table(table)
        }
    })
}

struct Encoder<'a> {
    lua: &'a Lua,
    limit: &'a Limit,
    out: Vec<u8>,
    most_bytes: usize,
}

impl Encoder<'_> {
    fn put(&mut self, bytes: &[u8]) -> Result<()> {
        fits(self.out.len() + bytes.len(), self.most_bytes)?;
        self.out.extend_from_slice(bytes);
        Ok(())
    }

    fn value(&mut self, value: Value, depth: usize) -> Result<()> {
        match value {
            Value::Nil | Value::LightUserData(_) => self.put(b"null"),
            Value::Boolean(flag) => self.put(flag.to_string().as_bytes()),
            Value::Number(number) if !number.is_finite() => Err(cannot("NaN or infinity")),
            Value::Number(_) | Value::Integer(_) => self.put(&self.text(value)?.as_bytes()),
            Value::String(text) => self.string(&text.as_bytes()),
            Value::Table(table) if depth < DEPTH => self.table(&table, depth + 1),
            Value::Table(_) => Err(cannot("so deeply nested tables")),
            other => Err(cannot(other.type_name())),
        }
    }

    fn text(&self, value: Value) -> Result<LuaString> {
        self.lua.coerce_string(value)?.ok_or_else(|| cannot("a key that is no string or number"))
    }

    /// Bytes that are not UTF-8 stay as they are.
    fn string(&mut self, bytes: &[u8]) -> Result<()> {
        self.put(b"\"")?;
        for chunk in bytes.utf8_chunks() {
            fits(chunk.valid().len(), self.most_bytes)?;
            let quoted = serde_json::Value::from(chunk.valid()).to_string().replace('/', "\\/");
            self.put(&quoted.as_bytes()[1..quoted.len() - 1])?;
            self.put(chunk.invalid())?;
        }
        self.put(b"\"")
    }

    /// A table is an array if its keys are 1 to n.
    fn table(&mut self, table: &Table, depth: usize) -> Result<()> {
        // Even an empty one can be slow to search, if it once was large.
        self.limit.check().map_err(Error::external)?;
        let (mut count, mut last) = (0, 0);
        table.for_each(|key: Value, _: Value| {
            let index = key.as_integer().filter(|it| *it > 0);
            (count, last) = (count + 1, last.max(index.unwrap_or(i64::MAX)));
            Ok(())
        })?;
        if count > 0 && count == last {
            for index in 1..=last {
                self.put(if index == 1 { b"[" } else { b"," })?;
                self.value(table.raw_get(index)?, depth)?;
            }
            return self.put(b"]");
        }
        self.put(b"{")?;
        let start = self.out.len();
        table.for_each(|key: Value, value: Value| {
            self.put(if self.out.len() > start { b"," } else { b"" })?;
            self.string(&self.text(key)?.as_bytes())?;
            self.put(b":").and_then(|()| self.value(value, depth))
        })?;
        self.put(b"}")
    }
}

fn cannot(what: &str) -> Error {
    Error::runtime(format!("Cannot serialise {what}"))
}
