//! Reading and writing string values.

use super::expiry::{ExpiryOption, Unit};
use super::keys::type_name;
use super::{snapshot, whether_applied};
use crate::execution::context::{Context, Kind};
use crate::execution::job::{Next, each, reply};
use crate::execution::{program, suggestion};
use crate::resp::arguments::{integer, keyword};
use crate::resp::error::{Error, Prefix};
use crate::resp::reply::{OK, Value};
use crate::value::cell::{Cell, Replied};
use crate::value::collection::Type;
use bytes::Bytes;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Condition, Expiry, Status, Update};
use quorate_strategies::conflict::Answer;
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

pub fn get_cell(cell: &mut Cell, _: &[Bytes]) -> Replied {
    cell.string().map(Value::from)
}

pub fn mget(cx: &mut Context, keys: &[Bytes]) -> Next {
    fn string(cx: &Context, key: &[u8], mut answer: Answer) -> Value {
        let is_string = type_name(cx, key, &answer) == Type::String.name();
        answer.values.pop().filter(|_| is_string).map(|it| it.payload.value).into()
    }
    snapshot::read(cx, keys, string, Value::Array)
}

pub fn mget_cell(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(Value::Array(vec![cell.string().unwrap_or_default().into()]))
}

pub fn strlen(cx: &mut Context, arguments: &[Bytes]) -> Next {
    read(cx, &arguments[0], |value| value.unwrap_or_default().len().into())
}

pub fn strlen_cell(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(cell.string()?.unwrap_or_default().len().into())
}

fn range(arguments: &[Bytes]) -> Result<impl FnOnce(Option<Bytes>) -> Value + use<>, Error> {
    let (start, end) = (integer(&arguments[1])?, integer(&arguments[2])?);
    Ok(move |value: Option<Bytes>| {
        let value = value.filter(|_| !(end < start && start < 0)).unwrap_or_default();
        let length = value.len() as i64;
        let index = |at: i64| (if at < 0 { at + length } else { at }).clamp(0, length) as usize;
        let part = value.get(index(start)..value.len().min(index(end) + 1));
        Value::Bulk(Bytes::copy_from_slice(part.unwrap_or_default()))
    })
}

pub fn getrange(cx: &mut Context, arguments: &[Bytes]) -> Next {
    read(cx, &arguments[0], range(arguments)?)
}

pub fn getrange_cell(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    Ok(range(arguments)?(cell.string()?))
}

/// What the arguments of `SET` ask for.
fn set_options(arguments: &[Bytes], now_us: u64) -> Result<(Condition, bool, Expiry), Error> {
    let (mut options, mut expiry) = (arguments[2..].iter(), ExpiryOption::default());
    let (mut condition, mut returns_previous) = (Condition::Always, false);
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
    Ok((condition, returns_previous, expiry.resolve(now_us, "set")?))
}

pub fn set(cx: &mut Context, arguments: &[Bytes]) -> Next {
    match set_options(arguments, cx.now.wall_us)? {
        (Condition::Always, false, expiry) if expiry != Expiry::Keep => {
            put(cx, &arguments[0], &arguments[1], expiry)
        }
        _ => suggestion::refuse(cx, arguments),
    }
}

pub fn set_cell(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let (condition, returns_previous, expiry) = set_options(arguments, cell.now_us())?;
    if returns_previous || matches!(condition, Condition::Equals(_)) {
        cell.string()?;
    }
    let atomic = replace(&arguments[1], expiry).only_if(condition);
    let report = cell.update(&atomic.returning_previous(returns_previous))?;
    Ok(match report.status {
        _ if returns_previous => report.value.into(),
        Status::Applied => OK,
        _ => Value::Null,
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
        _ if value.len() > cx.session.config.cluster.limits.value_bytes => Err(Error::too_large()),
        kind => Ok(kind),
    }
}

/// An unconditional write.
fn put(cx: &Context, key: &Bytes, value: &Bytes, expiry: Expiry) -> Next {
    let kind = check(cx, key, value)?;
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
    let write = move |cx: &Context, seen| {
        cx.write(own.clone(), operation, seen, move |cx, written| {
            if !cx.session.batches() {
                cx.shared.versions.note(&own, &written.context, ttl_ms != Some(0));
            }
            reply(OK)
        })
    };
    match kind {
        Kind::Siblings => cx.read(key, |cx, answer| write(cx, answer.context)),
        _ => write(cx, Bytes::new()),
    }
}

pub fn setex(cx: &Context, arguments: &[Bytes], unit: Unit, command: &str) -> Next {
    put(cx, &arguments[0], &arguments[2], unit.positive(cx.now.wall_us, &arguments[1], command)?)
}

pub fn setex_cell(cell: &mut Cell, arguments: &[Bytes], unit: Unit, command: &str) -> Replied {
    let expiry = unit.positive(cell.now_us(), &arguments[1], command)?;
    cell.update(&replace(&arguments[2], expiry)).map(|_| OK)
}

pub fn mset(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let pairs = arguments.as_chunks::<2>().0;
    // The pairs are written concurrently, so only the last value of a key is sent.
    let mut last = HashMap::new();
    for pair @ [key, value] in pairs {
        check(cx, key, value)?;
        last.insert(&key[..], pair);
    }
    cx.require_batch_for(last.len())?;
    fn one(cx: &mut Context, pair: &[Bytes]) -> Next {
        match cx.kind(&pair[0]) {
            Kind::Linearizable => program::run_command(cx, "set", pair),
            _ => set(cx, pair),
        }
    }
    each(last.into_values().flatten().cloned().collect(), 2, one, |_, _| reply(OK))
}

pub fn setnx(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let atomic = replace(&arguments[1], Expiry::Default).only_if(Condition::Absent);
    cell.update(&atomic).map(whether_applied)
}

pub fn getset(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let atomic = replace(&arguments[1], Expiry::Default).returning_previous(true);
    Ok(cell.update_string(&atomic)?.value.into())
}

pub fn getdel(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(cell.update_string(&Atomic::new(Update::Delete).returning_previous(true))?.value.into())
}

pub fn append(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let report = cell.update_string(&Atomic::new(Update::Append(arguments[1].clone())))?;
    Ok((report.length as usize).into())
}
