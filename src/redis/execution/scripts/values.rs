//! Converts between Lua's values and the replies and requests of Redis, as Redis does.

use super::host::in_time;
use crate::execution::time_limit::Limit;
use crate::resp::error::Error;
use crate::resp::reply::{Protocol, Value, decimal};
use bytes::Bytes;
use mlua::{Lua, LuaString, Table};

/// A table may contain itself.
pub const DEPTH: usize = 64;

pub struct Converter<'a> {
    pub lua: &'a Lua,
    pub limit: &'a Limit,
    /// What the script has chosen with `redis.setresp`. That of the client may be another.
    pub protocol: Protocol,
    /// Of a request or a reply.
    pub most_bytes: usize,
}

impl Converter<'_> {
    /// The command that the first `count` items stand for.
    pub fn request(&self, items: &Table, count: usize) -> mlua::Result<Result<Vec<Bytes>, Error>> {
        let refused = |why: &str| Ok(Err(Error::new(why)));
        if count == 0 {
            return refused("Please specify at least one argument for this call");
        }
        let (mut request, mut bytes) = (Vec::new(), 0);
        for index in 1..=count {
            in_time(self.limit)?;
            let word = match items.raw_get(index)? {
                mlua::Value::String(text) => copied(&text),
                mlua::Value::Integer(number) => number.to_string().into(),
                // The sum has no negative zero.
                mlua::Value::Number(number) => decimal(number + 0.0).into(),
                _ => return refused("Command arguments must be strings or integers"),
            };
            bytes += word.len();
            if bytes > self.most_bytes {
                return refused(&format!("the command exceeds {} MiB", self.most_bytes >> 20));
            }
            request.push(word);
        }
        Ok(Ok(request))
    }

    /// What a script gets from a command.
    pub fn to_lua(&self, reply: Value) -> mlua::Result<mlua::Value> {
        in_time(self.limit)?;
        let (lua, is_resp3) = (self.lua, self.protocol == Protocol::Resp3);
        let table = match reply {
            Value::Null | Value::NoArray if is_resp3 => return Ok(mlua::Value::Nil),
            Value::Null | Value::NoArray => return Ok(mlua::Value::Boolean(false)),
            Value::Integer(number) => return Ok(mlua::Value::Number(number as f64)),
            Value::Bulk(bytes) => return lua.create_string(bytes).map(mlua::Value::String),
            Value::Status(text) => lua.create_table_from([("ok", text)])?,
            Value::Error(error) => lua.create_table_from([("err", error.to_string())])?,
            Value::Set(members) if is_resp3 => {
                let set = lua.create_table()?;
                members.into_iter().try_for_each(|it| set.raw_set(self.to_lua(it)?, true))?;
                lua.create_table_from([("set", set)])?
            }
            Value::Pairs(items) if is_resp3 => {
                let (map, mut items) = (lua.create_table()?, items.into_iter());
                while let Some((name, value)) = items.next().zip(items.next()) {
                    map.raw_set(self.to_lua(name)?, self.to_lua(value)?)?;
                }
                lua.create_table_from([("map", map)])?
            }
            Value::Array(items) | Value::Set(items) | Value::Pairs(items) => {
                let list = lua.create_table_with_capacity(items.len(), 0)?;
                (1..).zip(items).try_for_each(|(at, it)| list.raw_set(at, self.to_lua(it)?))?;
                list
            }
            _ => return Err(mlua::Error::runtime("a script cannot take this reply")),
        };
        Ok(mlua::Value::Table(table))
    }

    /// The reply for what a script has returned.
    pub fn to_reply(&self, result: mlua::Value) -> mlua::Result<Value> {
        Replier { converter: self, left: self.most_bytes }.reply(result, 0)
    }

    /// The message for what a script has raised, other than a table.
    pub fn raised(&self, what: mlua::Value) -> mlua::Result<String> {
        Ok(match what {
            mlua::Value::Boolean(flag) => flag.to_string(),
            other => match self.lua.coerce_string(other.clone())? {
                Some(text) => text.to_string_lossy(),
                None => other.type_name().into(),
            },
        })
    }
}

/// It counts the bytes, since a table can stand for a far larger reply by containing another one
/// many times.
struct Replier<'a> {
    converter: &'a Converter<'a>,
    left: usize,
}

impl Replier<'_> {
    fn reply(&mut self, result: mlua::Value, depth: usize) -> mlua::Result<Value> {
        in_time(self.converter.limit)?;
        let reply = match result {
            mlua::Value::Boolean(flag) if self.converter.protocol == Protocol::Resp3 => {
                Value::Boolean(flag)
            }
            mlua::Value::Boolean(true) => Value::Integer(1),
            mlua::Value::Integer(number) => Value::Integer(number),
            mlua::Value::Number(number) => Value::Integer(number as i64),
            mlua::Value::String(text) => Value::Bulk(copied(&text)),
            mlua::Value::Table(table) => match scalar(&table)? {
                Some(scalar) => scalar,
                None => return self.aggregate(&table, depth + 1),
            },
            _ => Value::Null,
        };
        self.take(reply.bytes()).map(|()| reply)
    }

    /// `{map = table}`, `{set = table}`, or an array up to its first nil.
    fn aggregate(&mut self, table: &Table, depth: usize) -> mlua::Result<Value> {
        if depth > DEPTH {
            let why = format!("the reply is nested too deeply; allowed: {DEPTH} levels");
            return Err(mlua::Error::runtime(why));
        }
        self.take(size_of::<Value>())?;
        let mut items = Vec::new();
        if let mlua::Value::Table(map) = table.raw_get("map")? {
            for pair in map.pairs() {
                let (name, value) = pair?;
                items.extend([self.reply(name, depth)?, self.reply(value, depth)?]);
            }
            Ok(Value::Pairs(items))
        } else if let mlua::Value::Table(set) = table.raw_get("set")? {
            for pair in set.pairs::<_, mlua::Value>() {
                items.push(self.reply(pair?.0, depth)?);
            }
            Ok(Value::Set(items))
        } else {
            for item in table.sequence_values() {
                items.push(self.reply(item?, depth)?);
            }
            Ok(Value::Array(items))
        }
    }

    fn take(&mut self, bytes: usize) -> mlua::Result<()> {
        let most_bytes = self.converter.most_bytes;
        let large = || mlua::Error::runtime(Error::reply_too_large(most_bytes).message);
        self.left = self.left.checked_sub(bytes).ok_or_else(large)?;
        Ok(())
    }
}

/// A table with the field `err`, `ok`, `double`, `big_number` or `verbatim_string`.
fn scalar(table: &Table) -> mlua::Result<Option<Value>> {
    let text = |table: &Table, name: &str| {
        table.raw_get::<mlua::Value>(name).map(|it| it.as_string().map(copied))
    };
    for (name, is_error) in [("err", true), ("ok", false)] {
        if let Some(text) = text(table, name)? {
            return Ok(Some(Value::Line { is_error, text: before_zero(text) }));
        }
    }
    match table.raw_get("double")? {
        mlua::Value::Integer(number) => return Ok(Some(Value::Double(number as f64))),
        mlua::Value::Number(number) => return Ok(Some(Value::Double(number))),
        _ => {}
    }
    if let Some(digits) = text(table, "big_number")? {
        return Ok(Some(Value::BigNumber(digits)));
    }
    let mlua::Value::Table(verbatim) = table.raw_get("verbatim_string")? else { return Ok(None) };
    Ok(text(&verbatim, "format")?.zip(text(&verbatim, "string")?).map(|(format, text)| {
        let format = before_zero(format);
        Value::Verbatim([0, 1, 2].map(|at| format.get(at).copied().unwrap_or(b' ')), text)
    }))
}

fn copied(text: &LuaString) -> Bytes {
    Bytes::copy_from_slice(&text.as_bytes())
}

/// A copy if it is shorter, so that a reply holds no more than it counts.
fn before_zero(text: Bytes) -> Bytes {
    memchr::memchr(0, &text).map(|end| Bytes::copy_from_slice(&text[..end])).unwrap_or(text)
}
