//! Transactions and scripts, which are refused with what to use instead.
//!
//! Clients send a whole transaction before they read the reply to `MULTI`. So all commands up to
//! `EXEC` or `DISCARD` are refused too.

use crate::redis::context::Context;
use crate::redis::error::{Error, Prefix};
use crate::redis::job::{Next, reply};
use crate::redis::reply::OK;
use bytes::Bytes;

const ATOMICS: &str = "SET IFEQ, DELIFEQ or INCR on a linearizable key";

fn advice() -> String {
    format!(
        "MULTI is not supported, and nothing up to EXEC or DISCARD is executed; use a plain \
         pipeline (redis-py: pipeline(transaction=False)), or {ATOMICS}"
    )
}

pub fn not_executed() -> Error {
    Error::new(advice())
}

pub fn multi(cx: &mut Context, _: &[Bytes]) -> Next {
    cx.session.is_in_multi = true;
    Err(not_executed())
}

pub fn exec(cx: &mut Context, _: &[Bytes]) -> Next {
    Err(match std::mem::take(&mut cx.session.is_in_multi) {
        true => Prefix::ExecAbort.with(format!("Transaction discarded because of: {}", advice())),
        false => Error::new("EXEC without MULTI"),
    })
}

pub fn discard(cx: &mut Context, _: &[Bytes]) -> Next {
    match std::mem::take(&mut cx.session.is_in_multi) {
        true => reply(OK),
        false => Err(Error::new("DISCARD without MULTI")),
    }
}

pub fn watch(_: &mut Context, _: &[Bytes]) -> Next {
    Err(Error::new(format!("WATCH is not supported; use {ATOMICS}")))
}

/// Pools send it when they take a connection back.
pub fn unwatch(_: &mut Context, _: &[Bytes]) -> Next {
    reply(OK)
}

pub fn script(_: &mut Context, _: &[Bytes]) -> Next {
    Err(Error::new(format!("scripts are not supported; use {ATOMICS}")))
}
