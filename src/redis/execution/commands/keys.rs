//! Commands on keys of any type.

use super::{snapshot, whether_applied};
use crate::execution::context::{Context, Kind, call};
use crate::execution::job::{Next, each, reply};
use crate::execution::{program, suggestion};
use crate::resp::arguments::keyword;
use crate::resp::error::Error;
use crate::resp::reply::Value;
use crate::value::cell::{Cell, Replied};
use crate::value::collection::Type;
use bytes::Bytes;
use indexmap::IndexSet;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Condition, Update};
use quorate_strategies::conflict::Answer;

/// How many parts of a command have replied 1.
pub fn count(replies: &[Value]) -> usize {
    replies.iter().filter(|it| matches!(it, Value::Integer(1))).count()
}

pub fn exists(cx: &mut Context, keys: &[Bytes]) -> Next {
    let is_there = |_: &Context, _: &[u8], answer: Answer| Value::from(!answer.values.is_empty());
    snapshot::read(cx, keys, is_there, |found| count(&found).into())
}

pub fn del(cx: &mut Context, keys: &[Bytes]) -> Next {
    keys.iter().try_for_each(|key| cx.require_count(key))?;
    let keys = Vec::from_iter(IndexSet::<_>::from_iter(keys.iter().cloned()));
    cx.require_batch_for(keys.len())?;
    each(keys, 1, delete_one, |_, deleted| reply(count(&deleted)))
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
