//! Checks a parsed request against the command table, and makes its job.

use super::commands::{scripting, transactions};
use super::context::{Context, Kind};
use super::databases::Database;
use super::job::{Job, LANES, Task};
use super::program::{self, Instruction, Unit};
use super::suggestion;
use super::table::{Access, Command, READ, Scope};
use crate::ordering::pipeline::{Order, Place};
use crate::resp::arguments::shown;
use crate::resp::error::{Error, Prefix};
use crate::resp::parser;
use bytes::Bytes;
use smallvec::SmallVec;

/// A read counts as so many writes, since the size of its value is unknown. The replies to a full
/// window then fit in the queue of a peer, even at 1 MiB each.
pub const READ_WEIGHT: usize = 4;

/// A task, and the stored keys that it is ordered by.
pub type Plan = (Task, SmallVec<[Bytes; 1]>);

/// Plans a command that depends on the state of its connection, in the order of arrival.
pub type Planner = fn(&mut Context, &'static Command, Vec<Bytes>) -> Result<Plan, Error>;

/// Whether the words of an inline command are a line of HTTP, or begin a binary protocol such as
/// TLS. Otherwise a web page could run commands by putting them into a request.
pub fn is_foreign(words: &[Bytes]) -> bool {
    let Some(first) = words.first() else { return false };
    let is_request_line = matches!(words, [_, target, version]
        if target.starts_with(b"/") && version.starts_with(b"HTTP/"));
    is_request_line
        || first.first().is_some_and(u8::is_ascii_control)
        || ["post", "host:", "pri"].iter().any(|it| first.eq_ignore_ascii_case(it.as_bytes()))
}

/// `request` begins with the command's name.
pub fn job(
    cx: &mut Context,
    mut request: Vec<Bytes>,
    begun_us: u64,
) -> Result<(Job, Order), Error> {
    let command = Command::named(&request[0]).ok_or_else(|| unknown(&request))?;
    // Some clients go on after these have failed.
    if command.name == "select" {
        let number = request.get(1).and_then(|it| parser::integer(it));
        cx.session.database = number.and_then(|it| it.try_into().ok());
    }
    check(cx, command, &mut request).inspect_err(|error| {
        if command.name == "watch" {
            cx.session.transaction.refuse_watch(error);
        }
    })?;
    let is_queued = cx.session.transaction.is_open() && command.access != Access::Always;
    let planner = if is_queued { transactions::queue } else { command.plan.unwrap_or(plan) };
    let (task, keys) = planner(cx, command, request)?;
    let order = if command.scope == Scope::Alone {
        Order::Alone
    } else if keys.is_empty() || cx.session.batches() {
        Order::of_keys(keys.iter())
    } else if command.access == READ && keys.len() == 1 && command.plan.is_none() {
        Order::InTurn(Place::Shared)
    } else {
        Order::InTurn(Place::Exclusive)
    };
    let lanes = keys.len().clamp(1, LANES);
    let weight = if command.access == READ { lanes * READ_WEIGHT } else { lanes };
    let mut job = Job::new(task, weight, begun_us);
    job.subject = Some((command.name, keys.into_iter().next()));
    Ok((job, order))
}

fn plan(cx: &mut Context, command: &'static Command, request: Vec<Bytes>) -> Result<Plan, Error> {
    let keys = SmallVec::<[Bytes; 1]>::from_iter(command.keys(&request).cloned());
    let task = match &keys[..] {
        _ if command.scope == Scope::Declared => {
            let unit = Unit::Single(scripting::instruction(cx, command, &request)?);
            on_key(cx, keys.first().cloned(), unit)?
        }
        [key] if command.cell.is_some() && cx.kind(key) == Kind::Linearizable => {
            Task::Unit(key.clone(), Unit::Single(Instruction::Command(command, request)))
        }
        _ => Task::Handler(command.run, request),
    };
    Ok((task, keys))
}

/// The task for a unit that has at most one key.
pub fn on_key(cx: &Context, key: Option<Bytes>, unit: Unit) -> Result<Task, Error> {
    match key {
        Some(key) if cx.kind(&key) == Kind::Linearizable => Ok(Task::Unit(key, unit)),
        Some(_) => Err(suggestion::not_linearizable(cx)),
        None => {
            let bytes = unit.bytes();
            Ok(Task::Other(Box::new(|cx, ()| program::run_one(cx, None, unit)), bytes))
        }
    }
}

/// Also replaces the keys in the request with the stored ones.
fn check(cx: &mut Context, command: &Command, request: &mut [Bytes]) -> Result<(), Error> {
    if !command.takes(request.len()) {
        return Err(Error::arity(command.name));
    }
    if matches!(command.access, Access::Always | Access::Login) {
        return Ok(());
    }
    cx.session.settle()?;
    let role = match command.access {
        Access::Always | Access::Login | Access::User => return Ok(()),
        Access::Admin => None,
        Access::Keys(role) => Some(role),
    };
    let refused =
        |it: Error| Error::new(format!("SELECT has failed on this connection: {}", it.message));
    let (caller, database) = (cx.session.caller()?, Database::selected(cx).map_err(refused)?);
    let most = cx.session.config.cluster.limits.longest_key();
    for (index, role) in command.key_indexes(request).filter_map(|it| Some((it, role?))) {
        let (key, added) = (&mut request[index], database.prefix.len());
        if added > 0 {
            *key = database.stored(key);
        }
        caller.check_key(role, key).map_err(|denied| match denied {
            Error { prefix: prefix @ Prefix::NoPerm, message } if added > 0 => {
                prefix.with(format!("{message}; roles apply to the stored key, '{}'", shown(key)))
            }
            other => other,
        })?;
        if !(1..=most).contains(&key.len()) {
            let (least, most) = (usize::from(added == 0), most.saturating_sub(added));
            let found = key.len() - added;
            return Err(Error::new(format!(
                "the key has {found} bytes; allowed: {least} to {most}"
            )));
        }
    }
    require_open(cx)
}

pub fn require_open(cx: &Context) -> Result<(), Error> {
    if cx.shared.is_open { Ok(()) } else { Err(Prefix::Loading.with(cx.session.host.why_closed())) }
}

fn unknown(request: &[Bytes]) -> Error {
    let (name, mut listed) = (shown(&request[0]), String::new());
    for argument in &request[1..] {
        let room @ 1.. = 128_usize.saturating_sub(listed.len()) else { break };
        listed += &format!("'{}' ", shown(&argument[..argument.len().min(room)]));
    }
    Error::new(format!("unknown command '{name}', with args beginning with: {listed}"))
}
