//! Reading and writing string values.

use super::expiry::{ExpiryOption, Unit};
use super::whether_applied;
use crate::redis::arguments::{integer, keyword};
use crate::redis::context::{Context, Kind};
use crate::redis::error::{Error, Prefix};
use crate::redis::job::{Next, each, reply};
use crate::redis::reply::{OK, Value};
use bytes::Bytes;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Condition, Expiry, Status, Update};
use std::collections::HashMap;

fn read(
    cx: &Context,
    key: &Bytes,
    show: impl FnOnce(Option<Bytes>) -> Value + Send + 'static,
) -> Next {
    match cx.kind(key) {
        Kind::Set => cx.read(key, |_, answer| {
            if answer.values.is_empty() { reply(show(None)) } else { Err(Error::wrong_type()) }
        }),
        _ => cx.read(key, |_, mut it| reply(show(it.values.pop().map(|it| it.payload.value)))),
    }
}

pub fn get(cx: &mut Context, arguments: &[Bytes]) -> Next {
    read(cx, &arguments[0], Value::from)
}

pub fn mget(_: &mut Context, keys: &[Bytes]) -> Next {
    fn one(cx: &mut Context, key: &[Bytes]) -> Next {
        if cx.kind(&key[0]) == Kind::Set { reply(Value::Null) } else { get(cx, key) }
    }
    each(keys.to_vec(), 1, one, |_, values| reply(Value::Array(values)))
}

pub fn strlen(cx: &mut Context, arguments: &[Bytes]) -> Next {
    read(cx, &arguments[0], |value| value.unwrap_or_default().len().into())
}

pub fn getrange(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let (start, end) = (integer(&arguments[1])?, integer(&arguments[2])?);
    read(cx, &arguments[0], move |value| {
        let value = value.filter(|_| !(end < start && start < 0)).unwrap_or_default();
        let length = value.len() as i64;
        let index = |at: i64| (if at < 0 { at + length } else { at }).clamp(0, length) as usize;
        let part = value.get(index(start)..value.len().min(index(end) + 1));
        Value::Bulk(Bytes::copy_from_slice(part.unwrap_or_default()))
    })
}

pub fn set(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let (key, value, mut options) = (&arguments[0], &arguments[1], arguments[2..].iter());
    let (mut condition, mut returns_previous) = (Condition::Always, false);
    let mut expiry = ExpiryOption::default();
    while let Some(option) = options.next() {
        match (keyword(option).as_str(), &condition) {
            ("nx", Condition::Always | Condition::Absent) => condition = Condition::Absent,
            ("xx", Condition::Always | Condition::Present) => condition = Condition::Present,
            ("ifeq", Condition::Always) => {
                condition = Condition::Equals(options.next().ok_or_else(Error::syntax)?.clone());
            }
            ("get", _) => returns_previous = true,
            ("keepttl", _) => expiry.choose(Expiry::Keep)?,
            (other, _) => expiry.choose_time(other, options.next())?,
        }
    }
    let expiry = expiry.resolve(cx, "set")?;
    if condition == Condition::Always && !returns_previous {
        return put(cx, key, value, expiry);
    }
    let atomic = replace(value, expiry).only_if(condition).returning_previous(returns_previous);
    cx.atomic(key, atomic, move |report| match report.status {
        _ if returns_previous => reply(report.value),
        Status::Applied => reply(OK),
        _ => reply(Value::Null),
    })
}

fn replace(value: &Bytes, expiry: Expiry) -> Atomic {
    Atomic::new(Update::Put { value: value.clone(), expiry })
}

/// The kind of a key that can take this value.
fn check(cx: &Context, key: &[u8], value: &[u8]) -> Result<Kind, Error> {
    let wrong = |what| Err(Prefix::WrongType.with(format!("this keyspace holds {what}")));
    match cx.kind(key) {
        Kind::Counter => wrong("counters; use INCRBY"),
        Kind::Set => wrong("sets; use SADD"),
        _ if value.len() > cx.session.handle.config.cluster.limits.value_bytes => {
            Err(Error::too_large())
        }
        kind => Ok(kind),
    }
}

/// An unconditional write.
fn put(cx: &Context, key: &Bytes, value: &Bytes, expiry: Expiry) -> Next {
    let kind = check(cx, key, value)?;
    if kind == Kind::Linearizable || expiry == Expiry::Keep {
        return cx.atomic(key, replace(value, expiry), |_| reply(OK));
    }
    let ttl_ms = match expiry {
        Expiry::AfterMs(ms) => Some(ms),
        Expiry::AtMs(at_ms) => Some(at_ms.saturating_sub(cx.now_ms())),
        _ => None,
    };
    let operation = match ttl_ms {
        Some(0) => Operation::Delete,
        _ => Operation::Put { value: value.clone(), content_type: Bytes::new(), flags: 0, ttl_ms },
    };
    let own = key.clone();
    let write = move |cx: &Context, seen| cx.write(own, operation, seen, |_, _| reply(OK));
    match kind {
        Kind::Siblings => cx.read(key, |cx, answer| write(cx, answer.context)),
        _ => write(cx, Bytes::new()),
    }
}

pub fn setex(cx: &Context, arguments: &[Bytes], unit: Unit, command: &str) -> Next {
    put(cx, &arguments[0], &arguments[2], unit.positive(cx, &arguments[1], command)?)
}

pub fn mset(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let pairs = arguments.as_chunks::<2>().0;
    // The pairs are written concurrently, so only the last value of a key is sent.
    let mut last = HashMap::new();
    for pair @ [key, value] in pairs {
        check(cx, key, value)?;
        last.insert(&key[..], pair);
    }
    each(last.into_values().flatten().cloned().collect(), 2, set, |_, _| reply(OK))
}

pub fn setnx(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let atomic = replace(&arguments[1], Expiry::Default).only_if(Condition::Absent);
    cx.atomic(&arguments[0], atomic, whether_applied)
}

pub fn getset(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let atomic = replace(&arguments[1], Expiry::Default).returning_previous(true);
    cx.atomic(&arguments[0], atomic, |report| reply(report.value))
}

pub fn getdel(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let atomic = Atomic::new(Update::Delete).returning_previous(true);
    cx.atomic(&arguments[0], atomic, |report| reply(report.value))
}

pub fn append(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let atomic = Atomic::new(Update::Append(arguments[1].clone()));
    cx.atomic(&arguments[0], atomic, |report| reply(report.length as usize))
}
