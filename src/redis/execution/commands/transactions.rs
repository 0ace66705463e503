//! `MULTI`, `EXEC` and `WATCH`.
//!
//! A block on one linearizable key is a unit of a program. With `redis_multi: batch`, a block on
//! several keys becomes one such unit for each key.

use super::scripting;
use crate::execution::context::{Context, Kind};
use crate::execution::dispatch::{self, Plan};
use crate::execution::job::{Next, Task, each_part, reply};
use crate::execution::program::{self, Instruction, Unit, Watched};
use crate::execution::suggestion;
use crate::execution::table::{Command, Scope};
use crate::resp::error::{Error, Prefix};
use crate::resp::reply::{OK, Value};
use bytes::Bytes;
use indexmap::IndexMap;

const SEVERAL_KEYS: &str = "the block uses several keys, and nothing is atomic across keys. Use a \
    plain pipeline (redis-py: pipeline(transaction=False)), or start the nodes with `--redis-multi \
    batch`, with which blocks and pipelines are atomic and ordered only for each key";

const WATCHED_KEY: &str = "WATCH guards one key, and its block may use only that key";

/// What a connection has begun.
#[derive(Default)]
pub struct Transaction {
    block: Option<Result<Block, Error>>,
    /// After a refused `WATCH`, the next block must not run unguarded.
    watch: Option<Result<Watch, Error>>,
}

struct Watch {
    key: Bytes,
    version: Watched,
    since_us: u64,
}

#[derive(Default)]
struct Block {
    /// The instructions for each stored key, and those without a key.
    keys: IndexMap<Option<Bytes>, Part>,
    commands: usize,
    bytes: usize,
}

#[derive(Default)]
struct Part {
    instructions: Vec<Instruction>,
    /// For each, the number of its command in the block, and its own in that command.
    places: Vec<(usize, usize)>,
}

impl Transaction {
    pub fn is_open(&self) -> bool {
        self.block.is_some()
    }

    pub fn bytes(&self) -> usize {
        self.block.iter().flatten().map(|it| it.bytes).sum()
    }

    /// A command was refused. An open block will not run.
    pub fn abort(&mut self, why: &Error) {
        if let Some(block @ Ok(_)) = &mut self.block {
            *block = Err(why.clone());
        }
    }

    pub fn refuse_watch(&mut self, why: &Error) {
        self.watch = Some(Err(why.clone()));
    }
}

fn done(reply: Value) -> Result<Plan, Error> {
    Ok((Task::Done(Ok(reply)), Default::default()))
}

pub fn multi(cx: &mut Context, _: &'static Command, _: Vec<Bytes>) -> Result<Plan, Error> {
    if cx.session.transaction.is_open() {
        return Err(Error::new("MULTI calls can not be nested"));
    }
    cx.session.transaction.block = Some(Ok(Block::default()));
    done(OK)
}

pub fn discard(cx: &mut Context, _: &'static Command, _: Vec<Bytes>) -> Result<Plan, Error> {
    if !cx.session.transaction.is_open() {
        return Err(Error::new("DISCARD without MULTI"));
    }
    cx.session.transaction = Transaction::default();
    done(OK)
}

pub fn watch(cx: &mut Context, _: &'static Command, request: Vec<Bytes>) -> Result<Plan, Error> {
    let (key, earlier) = (request[1].clone(), cx.session.transaction.watch.as_ref());
    let earlier = earlier.and_then(|it| it.as_ref().ok()).map(|it| &it.key);
    let version = Watched::default();
    let task = match request[2..].iter().chain(earlier).all(|it| *it == key) {
        true if earlier.is_some() => return done(OK),
        true => dispatch::on_key(cx, Some(key.clone()), Unit::Watch(version.clone())),
        false => Err(Error::new(WATCHED_KEY)),
    };
    let task = task.inspect_err(|it| cx.session.transaction.refuse_watch(it))?;
    let watch = Watch { key: key.clone(), version, since_us: cx.now.mono_us };
    cx.session.transaction.watch.get_or_insert(Ok(watch));
    Ok((task, [key].into()))
}

pub fn unwatch(cx: &mut Context, _: &[Bytes]) -> Next {
    cx.session.transaction.watch = None;
    reply(OK)
}

/// Adds a command to the open block.
pub fn queue(
    cx: &mut Context,
    command: &'static Command,
    request: Vec<Bytes>,
) -> Result<Plan, Error> {
    let parts = if command.scope == Scope::Declared {
        let key = command.keys(&request).next().cloned();
        vec![(key, scripting::instruction(cx, command, &request)?)]
    } else if command.cell.is_some() {
        let part = |arguments: &[Bytes]| {
            let request = [&request[..1], arguments].concat();
            let key = command.keys(&request).next().cloned();
            (key, Instruction::Command(command, request))
        };
        command.parts(&request).into_iter().map(part).collect()
    } else {
        return Err(Error::new(format!("'{}' is not allowed inside MULTI", command.name)));
    };
    if parts.iter().flat_map(|it| &it.0).any(|key| cx.kind(key) != Kind::Linearizable) {
        return Err(suggestion::not_linearizable(cx));
    }
    let batches = cx.session.batches();
    let most_bytes = cx.session.limits().request_bytes;
    if let Some(Ok(block)) = &mut cx.session.transaction.block {
        block.add(parts);
        if block.bytes > most_bytes {
            return Err(Error::new(format!(
                "the block exceeds the limit of {} MiB",
                most_bytes >> 20
            )));
        } else if !batches && block.keys.keys().flatten().nth(1).is_some() {
            return Err(Error::new(SEVERAL_KEYS));
        }
    }
    done(Value::Status("QUEUED"))
}

impl Block {
    fn add(&mut self, parts: Vec<(Option<Bytes>, Instruction)>) {
        for (index, (key, instruction)) in parts.into_iter().enumerate() {
            self.bytes += size_of::<Instruction>() + instruction.bytes();
            let part = self.keys.entry(key).or_default();
            part.instructions.push(instruction);
            part.places.push((self.commands, index));
        }
        self.commands += 1;
    }
}

pub fn exec(cx: &mut Context, _: &'static Command, _: Vec<Bytes>) -> Result<Plan, Error> {
    let transaction = &mut cx.session.transaction;
    let block = transaction.block.take().ok_or_else(|| Error::new("EXEC without MULTI"))?;
    let discarded =
        |why: Error| Prefix::ExecAbort.with(format!("Transaction discarded because of: {why}"));
    let watch = transaction.watch.take().transpose().map_err(discarded)?;
    let Block { mut keys, bytes, .. } = block.map_err(discarded)?;
    if let Some(watch) = &watch {
        keys.entry(Some(watch.key.clone())).or_default();
        if keys.keys().flatten().nth(1).is_some() {
            return Err(discarded(Error::new(WATCHED_KEY)));
        }
        // By now a write and its delete may have left no trace.
        let grace_us = u64::from(cx.session.config.cluster.timing.grace_ms()) * 1_000;
        if cx.now.mono_us > watch.since_us + grace_us {
            return done(Value::NoArray);
        }
    }
    let (ordered, watched) = (keys.keys().flatten().cloned().collect(), watch.map(|it| it.version));
    let unit =
        move |key: &Option<Bytes>, all| Unit::Block(all, watched.clone().filter(|_| key.is_some()));
    if keys.len() <= 1 && keys.values().flat_map(|it| &it.places).all(|it| it.1 == 0) {
        let (key, part) = keys.pop().unwrap_or_default();
        return Ok((dispatch::on_key(cx, key.clone(), unit(&key, part.instructions))?, ordered));
    }
    let places = Vec::from_iter(keys.values_mut().flat_map(|it| std::mem::take(&mut it.places)));
    let mut parts = keys.into_iter();
    let part = move |cx: &mut Context, _| {
        parts
            .next()
            .map(|(key, part)| program::run_one(cx, key.clone(), unit(&key, part.instructions)))
    };
    let start = |_: &mut Context, ()| each_part(part, |_, all| reply(assembled(places, all)));
    Ok((Task::Other(Box::new(start), bytes), ordered))
}

/// The reply to a block, from those of its parts.
fn assembled(places: Vec<(usize, usize)>, parts: Vec<Value>) -> Value {
    let mut all = Vec::with_capacity(places.len());
    for part in parts {
        let Value::Array(replies) = part else { return part };
        all.extend(replies);
    }
    let mut all = Vec::from_iter(places.into_iter().zip(all));
    all.sort_by_key(|it| it.0);
    let mut replies = Vec::<Value>::new();
    for ((_, index), reply) in all {
        let merged = match replies.pop_if(|_| index > 0) {
            Some(earlier) => earlier.merged(reply),
            None => reply,
        };
        replies.push(merged);
    }
    Value::Array(replies)
}
