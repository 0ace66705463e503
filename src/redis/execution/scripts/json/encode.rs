//! From Lua's values to JSON.

use super::{Bounds, DEPTH, ESCAPES};
use crate::execution::scripts::host::in_time;
use mlua::{Error, Lua, Result, Table, Value};

/// An array that is longer than this must be at least half full.
const SHORT: i64 = 10;

pub fn encode(lua: &Lua, bounds: &Bounds, value: Value) -> Result<Value> {
    let mut encoder = Encoder { lua, bounds, out: Vec::new() };
    encoder.value(value, 0)?;
    lua.create_string(encoder.out).map(Value::String)
}

struct Encoder<'a> {
    lua: &'a Lua,
    bounds: &'a Bounds,
    out: Vec<u8>,
}

impl Encoder<'_> {
    fn put(&mut self, bytes: &[u8]) -> Result<()> {
        self.bounds.admit(self.out.len() + bytes.len())?;
        self.out.extend_from_slice(bytes);
        Ok(())
    }

    fn value(&mut self, value: Value, depth: usize) -> Result<()> {
        in_time(&self.bounds.limit)?;
        match value {
            Value::Nil | Value::LightUserData(_) => self.put(b"null"),
            Value::Boolean(flag) => self.put(if flag { b"true" } else { b"false" }),
            Value::Number(_) | Value::Integer(_) => self.number(value),
            Value::String(text) => self.string(&text.as_bytes()),
            Value::Table(_) if depth == DEPTH => {
                Err(Error::runtime(format!("Cannot serialise, excessive nesting ({})", DEPTH + 1)))
            }
            Value::Table(table) => match self.length(&table)? {
                Some(length) => self.array(&table, length, depth + 1),
                None => self.object(&table, depth + 1),
            },
            other => Err(cannot(&other, "type not supported")),
        }
    }

    /// With 14 digits, as Lua prints it.
    fn number(&mut self, number: Value) -> Result<()> {
        if matches!(number, Value::Number(it) if !it.is_finite()) {
            return Err(cannot(&number, "must not be NaN or Inf"));
        }
        self.lua.coerce_string(number)?.map_or(Ok(()), |it| self.put(&it.as_bytes()))
    }

    fn string(&mut self, bytes: &[u8]) -> Result<()> {
        let is_escaped = |it: &u8| it.is_ascii_control() || b"\"\\/".contains(it);
        self.put(b"\"")?;
        for part in bytes.split_inclusive(is_escaped) {
            let Some((last, plain)) = part.split_last().filter(|it| is_escaped(it.0)) else {
                self.put(part)?;
                continue;
            };
            self.put(plain)?;
            match ESCAPES.iter().find(|it| it.0 == *last) {
                Some((_, letter)) => self.put(&[b'\\', *letter])?,
                None => self.put(format!("\\u{last:04x}").as_bytes())?,
            }
        }
        self.put(b"\"")
    }

    /// A table is an array if it has keys, and all are positive integers of 32 bits.
    fn length(&self, table: &Table) -> Result<Option<i64>> {
        let (mut count, mut last) = (0, 0);
        for pair in table.pairs::<Value, Value>() {
            in_time(&self.bounds.limit)?;
            match pair?.0.as_i32() {
                Some(index @ 1..) => (count, last) = (count + 1, last.max(index.into())),
                _ => return Ok(None),
            }
        }
        if last > SHORT.max(2 * count) {
            return Err(cannot(&Value::Table(table.clone()), "excessively sparse array"));
        }
        Ok((count > 0).then_some(last))
    }

    fn array(&mut self, table: &Table, length: i64, depth: usize) -> Result<()> {
        for index in 1..=length {
            self.put(if index == 1 { b"[" } else { b"," })?;
            self.value(table.raw_get(index)?, depth)?;
        }
        self.put(b"]")
    }

    fn object(&mut self, table: &Table, depth: usize) -> Result<()> {
        self.put(b"{")?;
        // `for_each` would nest a call of Lua for each level, and Lua allows only 200.
        for (index, pair) in table.pairs::<Value, Value>().enumerate() {
            let (key, value) = pair?;
            self.put(if index == 0 { b"" } else { b"," })?;
            match key {
                Value::String(name) => self.string(&name.as_bytes())?,
                Value::Number(_) | Value::Integer(_) => {
                    self.put(b"\"")?;
                    self.number(key)?;
                    self.put(b"\"")?;
                }
                other => return Err(cannot(&other, "table key must be a number or string")),
            }
            self.put(b":")?;
            self.value(value, depth)?;
        }
        self.put(b"}")
    }
}

fn cannot(value: &Value, why: &str) -> Error {
    let kind = if value.is_light_userdata() { "userdata" } else { value.type_name() };
    Error::runtime(format!("Cannot serialise {kind}: {why}"))
}
