//! Commands on keys of any type.

use super::whether_applied;
use crate::redis::context::{Context, Kind, call};
use crate::redis::job::{Next, each, reply};
use crate::redis::reply::Value;
use bytes::Bytes;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Condition, Update};

/// How many parts of a command have replied 1.
pub fn count(replies: &[Value]) -> usize {
    replies.iter().filter(|it| matches!(it, Value::Integer(1))).count()
}

pub fn exists(_: &mut Context, keys: &[Bytes]) -> Next {
    fn one(cx: &mut Context, key: &[Bytes]) -> Next {
        cx.read(&key[0], |_, answer| reply(!answer.values.is_empty()))
    }
    each(keys.to_vec(), 1, one, |_, found| reply(count(&found)))
}

pub fn del(_: &mut Context, keys: &[Bytes]) -> Next {
    let mut keys = keys.to_vec();
    keys.sort_unstable();
    keys.dedup();
    each(keys, 1, delete_one, |_, deleted| reply(count(&deleted)))
}

fn delete_one(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let key = arguments[0].clone();
    if cx.kind(&key) == Kind::Linearizable {
        return cx.atomic(&key, Atomic::new(Update::Delete), whether_applied);
    }
    // The read only provides the count. It may have missed a value, so the delete always follows.
    cx.read(&arguments[0], |cx, answer| {
        let existed = !answer.values.is_empty();
        call(cx.request(key, Operation::Delete), move |_, _| reply(existed))
    })
}

pub fn delifeq(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let atomic = Atomic::new(Update::Delete).only_if(Condition::Equals(arguments[1].clone()));
    cx.atomic(&arguments[0], atomic, whether_applied)
}

pub fn type_name(cx: &Context, key: &[u8]) -> &'static str {
    if cx.kind(key) == Kind::Set { "set" } else { "string" }
}

pub fn type_of(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let name = type_name(cx, &arguments[0]);
    cx.read(&arguments[0], move |_, answer| {
        reply(Value::Status(if answer.values.is_empty() { "none" } else { name }))
    })
}
