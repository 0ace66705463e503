//! Replies, and their encoding in RESP2 and RESP3.

use super::error::Error;
use bytes::Bytes;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    Resp2 = 2,
    Resp3 = 3,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    Null,
    /// The reply of a block that `WATCH` has aborted.
    NoArray,
    Status(&'static str),
    Error(Error),
    /// A status or an error that a script has made.
    Line {
        is_error: bool,
        text: String,
    },
    Integer(i64),
    Bulk(Bytes),
    /// Text that a client prints as it is.
    Verbatim(String),
    Array(Vec<Value>),
    Set(Vec<Value>),
    Map(Vec<(&'static str, Value)>),
    /// A map whose names and values alternate.
    Pairs(Vec<Value>),
}

pub const OK: Value = Value::Status("OK");

impl Value {
    pub fn bulk(bytes: impl Into<Bytes>) -> Value {
        Value::Bulk(bytes.into())
    }

    pub fn is_error(&self) -> bool {
        matches!(self, Value::Error(_) | Value::Line { is_error: true, .. })
    }

    pub fn into_result(self) -> Result<Value, Error> {
        if let Value::Error(error) = self { Err(error) } else { Ok(self) }
    }

    /// The reply to a command on several keys, from those for its earlier keys and for the next.
    pub fn merged(self, next: Value) -> Value {
        match (self, next) {
            (Value::Integer(sum), Value::Integer(count)) => Value::Integer(sum + count),
            (Value::Array(mut all), Value::Array(more)) => {
                all.extend(more);
                Value::Array(all)
            }
            (error @ Value::Error(_), _) | (_, error @ Value::Error(_)) => error,
            (first, _) => first,
        }
    }

    /// Roughly its size in memory.
    pub fn bytes(&self) -> usize {
        let contents = match self {
            Value::Null | Value::NoArray | Value::Status(_) | Value::Integer(_) => 0,
            Value::Error(Error { message: text, .. })
            | Value::Verbatim(text)
            | Value::Line { text, .. } => text.len(),
            Value::Bulk(bytes) => bytes.len(),
            Value::Array(items) | Value::Set(items) | Value::Pairs(items) => {
                items.iter().map(Value::bytes).sum()
            }
            Value::Map(pairs) => pairs.iter().map(|pair| pair.1.bytes()).sum(),
        };
        size_of::<Value>() + contents
    }

    pub fn encode(&self, protocol: Protocol, out: &mut Vec<u8>) {
        let is_resp3 = protocol == Protocol::Resp3;
        match self {
            Value::Null | Value::NoArray if is_resp3 => line(b'_', "", out),
            Value::NoArray => line(b'*', "-1", out),
            Value::Null => line(b'$', "-1", out),
            Value::Status(text) => line(b'+', text, out),
            // A message may quote the client, and a line break would begin another reply.
            Value::Error(error) => line(b'-', &error.to_string().replace(['\r', '\n'], " "), out),
            Value::Line { is_error, text } => {
                line(if *is_error { b'-' } else { b'+' }, &text.replace(['\r', '\n'], " "), out);
            }
            Value::Integer(value) => number(b':', *value, out),
            Value::Bulk(bytes) => blob(b'$', bytes, out),
            Value::Verbatim(text) if is_resp3 => blob(b'=', format!("txt:{text}").as_bytes(), out),
            Value::Verbatim(text) => blob(b'$', text.as_bytes(), out),
            Value::Pairs(items) if is_resp3 => {
                number(b'%', items.len() / 2, out);
                items.iter().for_each(|item| item.encode(protocol, out));
            }
            Value::Array(items) | Value::Set(items) | Value::Pairs(items) => {
                let is_set = is_resp3 && matches!(self, Value::Set(_));
                number(if is_set { b'~' } else { b'*' }, items.len(), out);
                items.iter().for_each(|item| item.encode(protocol, out));
            }
            Value::Map(pairs) => {
                let (kind, per_pair) = if is_resp3 { (b'%', 1) } else { (b'*', 2) };
                number(kind, per_pair * pairs.len(), out);
                for (name, value) in pairs {
                    blob(b'$', name.as_bytes(), out);
                    value.encode(protocol, out);
                }
            }
        }
    }
}

fn line(kind: u8, text: &str, out: &mut Vec<u8>) {
    out.push(kind);
    out.extend_from_slice(text.as_bytes());
    out.extend_from_slice(b"\r\n");
}

fn number(kind: u8, value: impl itoa::Integer, out: &mut Vec<u8>) {
    line(kind, itoa::Buffer::new().format(value), out);
}

fn blob(kind: u8, bytes: &[u8], out: &mut Vec<u8>) {
    number(kind, bytes.len(), out);
    out.reserve(bytes.len() + 2);
    out.extend_from_slice(bytes);
    out.extend_from_slice(b"\r\n");
}

impl From<Option<Bytes>> for Value {
    fn from(bytes: Option<Bytes>) -> Value {
        bytes.map_or(Value::Null, Value::Bulk)
    }
}

impl From<bool> for Value {
    fn from(flag: bool) -> Value {
        Value::Integer(flag.into())
    }
}

impl From<usize> for Value {
    fn from(count: usize) -> Value {
        Value::Integer(count as i64)
    }
}
