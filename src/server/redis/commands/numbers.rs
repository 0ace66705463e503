//! The `INCR` family, on linearizable keys and on counters.

use crate::redis::arguments::integer;
use crate::redis::context::{Context, Kind, call};
use crate::redis::error::Error;
use crate::redis::job::{Next, reply};
use crate::redis::reply::Value;
use bytes::Bytes;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Status, Update};

pub fn add(cx: &Context, key: &Bytes, by: i64) -> Next {
    match cx.kind(key) {
        Kind::Counter => add_to_counter(cx, key.clone(), by),
        Kind::Set => Err(Error::wrong_type()),
        _ => cx.atomic(key, Atomic::new(Update::Add(by)), |report| match report.status {
            Status::Applied => reply(Value::Integer(integer(&report.value.unwrap_or_default())?)),
            Status::Overflow => Err(Error::new("increment or decrement would overflow")),
            _ => Err(Error::not_an_integer()),
        }),
    }
}

/// Reads after the increment, so that a rate limiter errs on the high side.
fn add_to_counter(cx: &Context, key: Bytes, by: i64) -> Next {
    call(cx.request(key.clone(), Operation::Increment(by)), move |cx, _| {
        cx.read(&key, |_, answer| {
            let sum = answer.values.first().map_or(Ok(0), |it| integer(&it.payload.value))?;
            reply(Value::Integer(sum))
        })
    })
}

pub fn incrby(cx: &mut Context, arguments: &[Bytes]) -> Next {
    add(cx, &arguments[0], integer(&arguments[1])?)
}

pub fn decrby(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let by = integer(&arguments[1])?.checked_neg();
    add(cx, &arguments[0], by.ok_or_else(|| Error::new("decrement would overflow"))?)
}

pub fn incrbyfloat(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let atomic = Atomic::new(Update::AddFloat(arguments[1].clone()));
    cx.atomic(&arguments[0], atomic, |report| match report.status {
        Status::Applied => reply(report.value),
        Status::Overflow => Err(Error::new("increment would produce NaN or Infinity")),
        _ => Err(Error::new("value is not a valid float")),
    })
}
