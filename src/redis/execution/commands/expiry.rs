//! Expiry: the `TTL` and `EXPIRE` families, and the options that other commands share.

use super::{strings, whether_applied};
use crate::execution::context::Context;
use crate::execution::job::{Next, reply};
use crate::execution::suggestion;
use crate::resp::arguments::{integer, keyword, shown};
use crate::resp::error::Error;
use crate::resp::reply::Value;
use crate::value::cell::{Cell, Replied};
use bytes::Bytes;
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};

/// How a command states a time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Unit {
    ms: u32,
    /// It counts from 1970, not from now.
    is_absolute: bool,
}

impl Unit {
    pub const EX: Unit = Unit { ms: 1_000, is_absolute: false };
    pub const PX: Unit = Unit { ms: 1, is_absolute: false };
    pub const EXAT: Unit = Unit { ms: 1_000, is_absolute: true };
    pub const PXAT: Unit = Unit { ms: 1, is_absolute: true };

    fn origin_ms(self, now_us: u64) -> u64 {
        if self.is_absolute { 0 } else { now_us / 1_000 }
    }

    /// None if the time overflows.
    fn expiry(self, now_us: u64, count: i64) -> Option<Expiry> {
        let ms = count.checked_mul(self.ms.into())?;
        ms.checked_add_unsigned(self.origin_ms(now_us))?;
        Some(match u64::try_from(ms) {
            Ok(ms @ 1..) if !self.is_absolute => Expiry::AfterMs(ms),
            at_ms => Expiry::AtMs(at_ms.unwrap_or(0)),
        })
    }

    pub fn positive(self, now_us: u64, time: &[u8], command: &str) -> Result<Expiry, Error> {
        let count = integer(time)?;
        self.expiry(now_us, count).filter(|_| count > 0).ok_or_else(|| invalid(command))
    }
}

fn invalid(command: &str) -> Error {
    Error::new(format!("invalid expire time in '{command}' command"))
}

/// The expiry among the options of `SET` or `GETEX`. It may be repeated, but not combined.
#[derive(Default)]
pub struct ExpiryOption<'a> {
    fixed: Option<Expiry>,
    time: Option<(Unit, &'a Bytes)>,
}

impl<'a> ExpiryOption<'a> {
    pub fn choose(&mut self, expiry: Expiry) -> Result<(), Error> {
        self.fixed = Some(expiry);
        if self.time.is_none() { Ok(()) } else { Err(Error::syntax()) }
    }

    pub fn choose_time(&mut self, option: &str, time: Option<&'a Bytes>) -> Result<(), Error> {
        let unit = match option {
            "ex" => Unit::EX,
            "px" => Unit::PX,
            "exat" => Unit::EXAT,
            "pxat" => Unit::PXAT,
            _ => return Err(Error::syntax()),
        };
        let fits = self.fixed.is_none() && self.time.is_none_or(|it| it.0 == unit);
        self.time = Some((unit, time.filter(|_| fits).ok_or_else(Error::syntax)?));
        Ok(())
    }

    pub fn resolve(self, now_us: u64, command: &str) -> Result<Expiry, Error> {
        match self.time {
            Some((unit, time)) => unit.positive(now_us, time, command),
            None => Ok(self.fixed.unwrap_or(Expiry::Default)),
        }
    }
}

/// `expiry` is None if the value is absent.
fn remaining(expiry: Option<Option<u64>>, now_us: u64, unit: Unit) -> Value {
    Value::Integer(match expiry {
        None => -2,
        Some(None) => -1,
        Some(Some(at_ms)) => {
            let ms = at_ms.saturating_sub(unit.origin_ms(now_us)).min(i64::MAX as u64);
            ((ms + u64::from(unit.ms / 2)) / u64::from(unit.ms)) as i64
        }
    })
}

pub fn get(cx: &Context, arguments: &[Bytes], unit: Unit) -> Next {
    cx.read(&arguments[0], move |cx, answer| {
        let expiry = answer.values.first().map(|it| it.payload.expires_at_ms);
        reply(remaining(expiry, cx.now.wall_us, unit))
    })
}

pub fn get_cell(cell: &Cell, unit: Unit) -> Replied {
    Ok(remaining(cell.expires_at_ms(), cell.now_us(), unit))
}

pub fn set(cell: &mut Cell, arguments: &[Bytes], unit: Unit, command: &str) -> Replied {
    let condition = condition(&arguments[2..])?;
    let expiry =
        unit.expiry(cell.now_us(), integer(&arguments[1])?).ok_or_else(|| invalid(command))?;
    cell.update(&Atomic::new(Update::Expire(expiry)).only_if(condition)).map(whether_applied)
}

fn condition(options: &[Bytes]) -> Result<Condition, Error> {
    let [mut nx, mut xx, mut gt, mut lt] = [false; 4];
    for option in options {
        match keyword(option).as_str() {
            "nx" => nx = true,
            "xx" => xx = true,
            "gt" => gt = true,
            "lt" => lt = true,
            _ => return Err(Error::new(format!("Unsupported option {}", shown(option)))),
        }
    }
    let clash = |what| Error::new(format!("{what} options at the same time are not compatible"));
    match () {
        () if nx && (xx || gt || lt) => Err(clash("NX and XX, GT or LT")),
        () if gt && lt => Err(clash("GT and LT")),
        () if nx => Ok(Condition::Persistent),
        () if gt => Ok(Condition::Extends),
        () if lt && xx => Ok(Condition::ShortensExpiring),
        () if lt => Ok(Condition::Shortens),
        () if xx => Ok(Condition::Expiring),
        () => Ok(Condition::Always),
    }
}

pub fn persist(cell: &mut Cell, _: &[Bytes]) -> Replied {
    let atomic = Atomic::new(Update::Expire(Expiry::Never)).only_if(Condition::Expiring);
    cell.update(&atomic).map(whether_applied)
}

pub fn getex(cx: &mut Context, arguments: &[Bytes]) -> Next {
    if arguments.len() == 1 {
        strings::get(cx, arguments)
    } else {
        suggestion::refuse(cx, arguments)
    }
}

pub fn getex_cell(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    if arguments.len() == 1 {
        return cell.string().map(Value::from);
    }
    let (mut options, mut expiry) = (arguments[1..].iter(), ExpiryOption::default());
    while let Some(option) = options.next() {
        match keyword(option).as_str() {
            "persist" => expiry.choose(Expiry::Never)?,
            other => expiry.choose_time(other, options.next())?,
        }
    }
    let atomic = Atomic::new(Update::Expire(expiry.resolve(cell.now_us(), "getex")?));
    Ok(cell.update_string(&atomic.returning_previous(true))?.value.into())
}
