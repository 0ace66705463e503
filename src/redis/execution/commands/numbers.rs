//! The `INCR` family, on linearizable keys and on counters.

use crate::execution::context::{Context, Kind, call};
use crate::execution::job::{Next, reply};
use crate::execution::suggestion;
use crate::resp::arguments::integer;
use crate::resp::error::Error;
use crate::resp::reply::Value;
use crate::value::cell::{Cell, Replied};
use bytes::Bytes;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Report, Status, Update};

pub fn add(cx: &Context, key: &Bytes, by: i64) -> Next {
    match cx.kind(key) {
        Kind::Counter => cx.require_count(key).and_then(|()| add_to_counter(cx, key.clone(), by)),
        Kind::Set => Err(Error::wrong_type()),
        _ => Err(suggestion::not_linearizable(cx)),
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
    add(cx, &arguments[0], negated(&arguments[1])?)
}

fn negated(by: &[u8]) -> Result<i64, Error> {
    integer(by)?.checked_neg().ok_or_else(|| Error::new("decrement would overflow"))
}

/// The sum of an addition. `no_number` is the error for a value that is none.
pub fn sum(report: Report, no_number: fn() -> Error) -> Result<Bytes, Error> {
    match report.status {
        Status::Applied => Ok(report.value.unwrap_or_default()),
        Status::Overflow => Err(Error::new("increment or decrement would overflow")),
        _ => Err(no_number()),
    }
}

pub fn float_sum(report: Report, no_number: &str) -> Result<Bytes, Error> {
    match report.status {
        Status::Applied => Ok(report.value.unwrap_or_default()),
        Status::Overflow => Err(Error::new("increment would produce NaN or Infinity")),
        _ => Err(Error::new(no_number)),
    }
}

pub fn add_cell(cell: &mut Cell, by: i64) -> Replied {
    let report = cell.update_string(&Atomic::new(Update::Add(by)))?;
    integer(&sum(report, Error::not_an_integer)?).map(Value::Integer)
}

pub fn incrby_cell(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    add_cell(cell, integer(&arguments[1])?)
}

pub fn decrby_cell(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    add_cell(cell, negated(&arguments[1])?)
}

pub fn incrbyfloat(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let report = cell.update_string(&Atomic::new(Update::AddFloat(arguments[1].clone())))?;
    float_sum(report, "value is not a valid float").map(Value::Bulk)
}
