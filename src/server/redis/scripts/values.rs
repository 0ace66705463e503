//! Converts between Lua's values and the replies and requests of Redis, as Redis does for RESP2.

use crate::redis::error::Error;
use crate::redis::reply::Value;
use bytes::Bytes;
use mlua::{Lua, Table};
use std::hash::{BuildHasher, RandomState};

/// A table may contain itself.
pub const DEPTH: usize = 64;

pub fn request(arguments: &[mlua::Value], most_bytes: usize) -> Result<Vec<Bytes>, Error> {
    let mut bytes = 0;
    let text = |it: &mlua::Value| {
        let text = match it {
            mlua::Value::String(text) => Bytes::copy_from_slice(&text.as_bytes()),
            mlua::Value::Integer(number) => number.to_string().into(),
            mlua::Value::Number(number) => number.to_string().into(),
            _ => return Err(Error::new("Command arguments must be strings or integers")),
        };
        bytes += text.len();
        let large = || Error::new(format!("the command exceeds {} MiB", most_bytes >> 20));
        (bytes <= most_bytes).then_some(text).ok_or_else(large)
    };
    if arguments.is_empty() {
        return Err(Error::new("Please specify at least one argument for this call"));
    }
    arguments.iter().map(text).collect()
}

pub fn to_lua(lua: &Lua, reply: Value) -> mlua::Result<mlua::Value> {
    let table =
        |name: &str, text: &str| lua.create_table_from([(name, text)]).map(mlua::Value::Table);
    match reply {
        Value::Null | Value::NoArray => Ok(mlua::Value::Boolean(false)),
        Value::Integer(number) => Ok(mlua::Value::Number(number as f64)),
        Value::Bulk(bytes) => lua.create_string(bytes).map(mlua::Value::String),
        Value::Status(text) => table("ok", text),
        Value::Error(error) => table("err", &error.to_string()),
        Value::Array(items) | Value::Set(items) | Value::Pairs(items) => {
            let list = lua.create_table_with_capacity(items.len(), 0)?;
            items.into_iter().try_for_each(|it| list.raw_push(to_lua(lua, it)?))?;
            Ok(mlua::Value::Table(list))
        }
        Value::Verbatim(_) | Value::Map(_) | Value::Line { .. } => {
            Err(mlua::Error::runtime("a script cannot take this reply"))
        }
    }
}

/// A table can stand for a far larger reply, by containing another one many times.
struct Room {
    left: usize,
    most_bytes: usize,
}

pub fn to_reply(result: &mlua::Value, most_bytes: usize) -> mlua::Result<Value> {
    Room { left: most_bytes, most_bytes }.reply(result, 0)
}

impl Room {
    fn reply(&mut self, result: &mlua::Value, depth: usize) -> mlua::Result<Value> {
        let reply = match result {
            mlua::Value::Boolean(true) => Value::Integer(1),
            mlua::Value::Integer(number) => Value::Integer(*number),
            mlua::Value::Number(number) => Value::Integer(*number as i64),
            mlua::Value::String(text) => Value::Bulk(Bytes::copy_from_slice(&text.as_bytes())),
            mlua::Value::Table(table) => match line(table)? {
                Some(line) => line,
                None if depth == DEPTH => {
                    let why = format!("the reply is nested too deeply; allowed: {DEPTH} levels");
                    return Err(mlua::Error::runtime(why));
                }
                None => {
                    self.take(size_of::<Value>())?;
                    let items = table.sequence_values().map(|it| self.reply(&it?, depth + 1));
                    return items.collect::<Result<_, _>>().map(Value::Array);
                }
            },
            _ => Value::Null,
        };
        self.take(reply.bytes()).map(|()| reply)
    }

    fn take(&mut self, bytes: usize) -> mlua::Result<()> {
        let large = || mlua::Error::runtime(Error::reply_too_large(self.most_bytes).message);
        self.left = self.left.checked_sub(bytes).ok_or_else(large)?;
        Ok(())
    }
}

/// `{err = text}` or `{ok = text}`
fn line(table: &Table) -> mlua::Result<Option<Value>> {
    for (name, is_error) in [("err", true), ("ok", false)] {
        if let mlua::Value::String(text) = table.raw_get(name)? {
            return Ok(Some(Value::Line { is_error, text: text.to_string_lossy() }));
        }
    }
    Ok(None)
}

/// The error that has ended a script.
pub fn raised(lua: &Lua, what: mlua::Value) -> mlua::Result<Value> {
    Err(match what {
        mlua::Value::Error(error) => cause(&error).clone(),
        other => match lua.coerce_string(other)? {
            Some(text) => mlua::Error::runtime(text.to_string_lossy()),
            None => mlua::Error::runtime("the script has raised an error that is not text"),
        },
    })
}

fn cause(error: &mlua::Error) -> &mlua::Error {
    if let mlua::Error::CallbackError { cause: inner, .. } = error { cause(inner) } else { error }
}

pub fn reason(error: &mlua::Error) -> String {
    match cause(error) {
        mlua::Error::RuntimeError(message) => message.clone(),
        other => other.to_string(),
    }
}

/// From 0 up to before 1.
pub fn random() -> f64 {
    (RandomState::new().hash_one(()) >> 11) as f64 / (1_u64 << 53) as f64
}
