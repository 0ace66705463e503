//! Commands on the keys of `g_set` and `or_set` keyspaces.

use super::hashes::Listing;
use crate::execution::context::{Context, Continuation, Kind};
use crate::execution::job::{Next, reply};
use crate::execution::suggestion;
use crate::resp::error::Error;
use crate::resp::reply::Value;
use bytes::Bytes;
use quorate_api::Operation;
use quorate_strategies::conflict::SetChange;
use std::collections::BTreeSet;

/// Continues with the sorted members and the context of the read.
fn read(cx: &Context, key: &Bytes, then: impl Continuation<(Vec<String>, Bytes)>) -> Next {
    cx.read(key, |cx, answer| {
        then(cx, (answer.elements().ok_or_else(Error::wrong_type)?, answer.context))
    })
}

/// The key and the members of a change.
fn operands(cx: &Context, arguments: &[Bytes]) -> Result<(Bytes, BTreeSet<String>), Error> {
    let key = arguments[0].clone();
    if cx.kind(&key) != Kind::Set {
        return Err(suggestion::not_linearizable(cx));
    }
    cx.require_count(&key)?;
    let members: Result<_, _> =
        arguments[1..].iter().map(|it| String::from_utf8(it.to_vec())).collect();
    Ok((key, members.map_err(|_| Error::new("a member is binary; allowed: UTF-8 text"))?))
}

pub fn sadd(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let (key, given) = operands(cx, arguments)?;
    read(cx, &arguments[0], |cx, (members, _)| {
        let added = given.iter().filter(|it| members.binary_search(it).is_err()).count();
        cx.write(key, Operation::Set(SetChange::add(given)), Bytes::new(), move |_, _| reply(added))
    })
}

pub fn srem(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let (key, given) = operands(cx, arguments)?;
    read(cx, &arguments[0], |cx, (members, seen)| {
        let removed = given.iter().filter(|it| members.binary_search(it).is_ok()).count();
        cx.write(key, Operation::Set(SetChange::remove(given)), seen, move |_, _| reply(removed))
    })
}

pub fn smembers(cx: &mut Context, arguments: &[Bytes]) -> Next {
    read(cx, &arguments[0], |_, (members, _)| {
        reply(Value::Set(members.into_iter().map(Value::bulk).collect()))
    })
}

pub fn sismember(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let wanted = arguments[1].clone();
    read(cx, &arguments[0], move |_, (members, _)| reply(members.iter().any(|it| wanted == *it)))
}

pub fn scard(cx: &mut Context, arguments: &[Bytes]) -> Next {
    read(cx, &arguments[0], |_, (members, _)| reply(members.len()))
}

pub fn smismember(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let wanted = arguments[1..].to_vec();
    read(cx, &arguments[0], move |_, (members, _)| {
        let has = |it: &Bytes| members.binary_search_by(|one| one.as_bytes().cmp(it)).is_ok();
        reply(Value::Array(wanted.iter().map(|it| has(it).into()).collect()))
    })
}

pub fn sscan(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let listing = Listing::new(&arguments[1..], false)?;
    read(cx, &arguments[0], move |_, (members, _)| {
        reply(listing.page(members.into_iter().map(|it| (it.into(), Bytes::new())))?)
    })
}
