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
        text: Bytes,
    },
    Boolean(bool),
    Integer(i64),
    Double(f64),
    BigNumber(Bytes),
    Bulk(Bytes),
    /// Text that a client prints as it is, after the name of its format.
    Verbatim([u8; 3], Bytes),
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

    pub fn verbatim(text: String) -> Value {
        Value::Verbatim(*b"txt", text.into())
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
            Value::Boolean(_) | Value::Double(_) => 0,
            Value::Error(error) => error.message.len(),
            Value::Bulk(text)
            | Value::BigNumber(text)
            | Value::Verbatim(_, text)
            | Value::Line { text, .. } => text.len(),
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
            Value::Error(error) => line(b'-', unbroken(error.to_string().as_bytes()), out),
            Value::Line { is_error, text } => {
                line(if *is_error { b'-' } else { b'+' }, unbroken(text), out);
            }
            Value::Boolean(flag) if is_resp3 => line(b'#', if *flag { "t" } else { "f" }, out),
            Value::Boolean(flag) => number(b':', u8::from(*flag), out),
            Value::Double(value) if is_resp3 => line(b',', decimal(*value), out),
            Value::Double(value) => blob(b'$', decimal(*value).as_bytes(), out),
            Value::BigNumber(digits) if is_resp3 => line(b'(', unbroken(digits), out),
            Value::BigNumber(digits) => blob(b'$', &unbroken(digits), out),
            Value::Integer(value) => number(b':', *value, out),
            Value::Bulk(bytes) => blob(b'$', bytes, out),
            Value::Verbatim(format, text) if is_resp3 => {
                blob(b'=', &[&format[..], b":", text].concat(), out);
            }
            Value::Verbatim(_, text) => blob(b'$', text, out),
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

/// The fewest digits that read as the same number, with an exponent where Redis writes one.
pub fn decimal(number: f64) -> String {
    let scientific = format!("{number:e}");
    let Some((digits, Ok(exponent))) = scientific.split_once('e').map(|it| (it.0, it.1.parse()))
    else {
        return scientific.to_lowercase();
    };
    let count = digits.bytes().filter(u8::is_ascii_digit).count() as i32;
    let is_plain = match exponent + 1 - count {
        0.. if number.abs() < i64::MAX as f64 => return format!("{number:.0}"),
        zeros @ 0.. => zeros < 8,
        last_place => last_place > -7 || i32::abs(exponent) < 4,
    };
    if is_plain { number.to_string() } else { format!("{digits}e{exponent:+}") }
}

/// The text may come from a client, and a line break would begin another reply.
fn unbroken(text: &[u8]) -> Vec<u8> {
    text.iter().map(|it| if matches!(it, b'\r' | b'\n') { b' ' } else { *it }).collect()
}

fn line(kind: u8, text: impl AsRef<[u8]>, out: &mut Vec<u8>) {
    out.push(kind);
    out.extend_from_slice(text.as_ref());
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
