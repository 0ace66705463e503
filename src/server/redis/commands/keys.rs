//! Commands on keys of any type.

use super::whether_applied;
use crate::redis::arguments::keyword;
use crate::redis::cell::{Cell, Replied};
use crate::redis::collection::Type;
use crate::redis::context::{Context, Continuation, Kind, call};
use crate::redis::error::{Error, Prefix};
use crate::redis::job::{Next, Step, each, each_in_lanes, each_part, reply};
use crate::redis::reply::Value;
use crate::redis::{program, snapshot, suggestion};
use bytes::Bytes;
use indexmap::IndexSet;
use quorate_api::atomic::{Atomic, Condition, Update};
use quorate_api::{Failure, Operation, Request};
use quorate_strategies::conflict::Answer;

const CHANGED: &str = "another client changed one of the keys before it was deleted, and nothing is \
    atomic across keys. Send a DEL for each, or start the nodes with `--redis-multi batch`, which \
    deletes each key on its own";

/// How many parts of a command have replied 1.
pub fn count(replies: &[Value]) -> usize {
    replies.iter().filter(|it| matches!(it, Value::Integer(1))).count()
}

pub fn exists(cx: &mut Context, keys: &[Bytes]) -> Next {
    let is_there = |_: &Context, _: &[u8], answer: Answer| Value::from(!answer.values.is_empty());
    snapshot::read(cx, keys, is_there, |_: &mut Context, found: Vec<Value>| reply(count(&found)))
}

pub fn del(cx: &mut Context, keys: &[Bytes]) -> Next {
    keys.iter().try_for_each(|key| cx.require_count(key))?;
    let keys = Vec::from_iter(IndexSet::<_>::from_iter(keys.iter().cloned()));
    if keys.len() > 1 && !cx.session.batches() {
        let is_exact = keys.iter().all(|key| cx.kind(key) == Kind::Linearizable);
        if is_exact {
            return delete_snapshot(cx, keys, 1);
        }
        let part = move |cx: &mut Context, at| Some(delete_one(cx, keys.get(at..=at)?));
        return each_in_lanes(1, part, |_, deleted| reply(count(&deleted)));
    }
    each(keys, 1, delete_one, |_, deleted| reply(count(&deleted)))
}

/// Deletes the versions that the keys had at one moment, so that the command falls wholly before or
/// after each other write. It can begin again until it has deleted a key.
fn delete_snapshot(cx: &Context, keys: Vec<Bytes>, passes: usize) -> Next {
    let version = |_: &Context, _: &[u8], answer: Answer| {
        Value::from((!answer.values.is_empty()).then_some(answer.context))
    };
    let all = keys.clone();
    snapshot::read(cx, &keys, version, move |cx: &mut Context, versions: Vec<Value>| {
        let present = Vec::from_iter(all.iter().zip(versions).filter_map(|(key, it)| match it {
            Value::Bulk(version) => Some((key.clone(), version)),
            _ => None,
        }));
        let Some(first) = present.first().cloned() else { return reply(0usize) };
        delete_version(cx, first, move |cx, is_deleted| match is_deleted {
            true => delete_the_rest(present),
            false if passes < snapshot::PASSES => delete_snapshot(cx, all, passes + 1),
            false => Err(Prefix::TryAgain.with(CHANGED)),
        })
    })
}

fn delete_the_rest(present: Vec<(Bytes, Bytes)>) -> Next {
    let total = present.len();
    let part = move |cx: &mut Context, at: usize| {
        Some(delete_version(cx, present.get(at + 1)?.clone(), |_, is_deleted| {
            if is_deleted { reply(true) } else { Err(Error::new(CHANGED)) }
        }))
    };
    each_part(part, move |_, _| reply(total))
}

/// Continues with whether the key still had that version.
fn delete_version(
    cx: &Context,
    (key, version): (Bytes, Bytes),
    then: impl Continuation<bool>,
) -> Next {
    let request = Request { context: Some(version), ..cx.request(key, Operation::Delete) };
    Ok(Step::Call(
        request,
        Box::new(|cx, answered| match answered {
            Ok(_) => then(cx, true),
            Err(Failure::OtherVersion { .. }) => then(cx, false),
            Err(failure) => Err(failure.into()),
        }),
    ))
}

fn delete_one(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let key = arguments[0].clone();
    if cx.kind(&key) == Kind::Linearizable {
        return program::run_command(cx, "del", arguments);
    }
    // The read only provides the count. It may have missed a value, so the delete always follows.
    cx.read(&arguments[0], |cx, answer| {
        let existed = !answer.values.is_empty();
        call(cx.request(key, Operation::Delete), move |_, _| reply(existed))
    })
}

pub fn del_cell(cell: &mut Cell, _: &[Bytes]) -> Replied {
    cell.update(&Atomic::new(Update::Delete)).map(whether_applied)
}

pub fn delifeq(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let atomic = Atomic::new(Update::Delete).only_if(Condition::Equals(arguments[1].clone()));
    cell.update_string(&atomic).map(whether_applied)
}

pub fn delex(cx: &mut Context, arguments: &[Bytes]) -> Next {
    if arguments.len() == 1 { del(cx, arguments) } else { suggestion::refuse(cx, arguments) }
}

pub fn delex_cell(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let holds = match &arguments[1..] {
        [] => true,
        [condition, value] => match keyword(condition).as_str() {
            "ifeq" => cell.string()?.as_ref() == Some(value),
            "ifne" => cell.string()?.as_ref() != Some(value),
            _ => return Err(Error::new("Invalid condition. Use IFEQ or IFNE")),
        },
        _ => return Err(Error::arity("delex")),
    };
    if holds { del_cell(cell, arguments) } else { Ok(false.into()) }
}

/// The type of a key that has this value.
pub fn type_name(cx: &Context, key: &[u8], answer: &Answer) -> &'static str {
    match (answer.values.first(), cx.kind(key)) {
        (None, _) => "none",
        (Some(it), Kind::Linearizable) => Type::of(&it.payload).name(),
        (_, Kind::Set) => Type::Set.name(),
        _ => Type::String.name(),
    }
}

pub fn type_of(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let key = arguments[0].clone();
    cx.read(&arguments[0], move |cx, answer| reply(Value::Status(type_name(cx, &key, &answer))))
}

pub fn type_cell(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(Value::Status(cell.kind().map_or("none", Type::name)))
}
