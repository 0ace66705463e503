//! Every command with its arity, keys and role. What is not listed here is refused.

use super::commands::expiry::{self, Unit};
use super::commands::{
    connection, hashes, info, keys, members, numbers, scan, scripting, server, sets, slow_log,
    strings, transactions,
};
use super::dispatch::Planner;
use super::job::Handler;
use super::suggestion;
use crate::resp::arguments::keyword;
use crate::resp::error::Error;
use crate::resp::parser;
use crate::resp::reply::Value;
use crate::value::cell::{Cell, CellHandler, Replied};
use Access::{Admin, Always, Login, User};
use Scope::{Alone, Declared, EachKey, FirstKey, Nothing, Pairs};
use bytes::Bytes;
use quorate_security::Role;
use std::iter::StepBy;
use std::ops::Range;

pub struct Command {
    pub name: &'static str,
    /// The number of arguments, including the name. Negative: at least so many.
    pub arity: i8,
    pub scope: Scope,
    pub access: Access,
    /// Runs it by requests to the node.
    pub run: Handler,
    /// Runs it for one linearizable key. Only such commands can be in blocks and scripts.
    pub cell: Option<CellHandler>,
    /// Replaces both.
    pub plan: Option<Planner>,
}

/// What a command touches, and so which others of its pipeline it is ordered with.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    Nothing,
    FirstKey,
    EachKey,
    /// Keys and values alternate.
    Pairs,
    /// As many keys as the second argument says.
    Declared,
    /// All keys, the time, or settings that other commands depend on.
    Alone,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// Anyone, in any state of the connection and the node.
    Always,
    /// Anyone; the command authenticates.
    Login,
    /// Any authenticated user.
    User,
    /// This role for each key, or for the prefix of a scan.
    Keys(Role),
    /// The role admin for the keys of the databases, which the command checks. Logged.
    Admin,
}

pub const READ: Access = Access::Keys(Role::Read);
const WRITE: Access = Access::Keys(Role::Write);

const fn row(name: &'static str, arity: i8, scope: Scope, access: Access, run: Handler) -> Command {
    Command { name, arity, scope, access, run, cell: None, plan: None }
}

/// A command that only linearizable keys have.
const fn atomic(name: &'static str, arity: i8, access: Access, cell: CellHandler) -> Command {
    row(name, arity, FirstKey, access, suggestion::refuse).or(cell)
}

const fn planned(
    name: &'static str,
    arity: i8,
    scope: Scope,
    access: Access,
    plan: Planner,
) -> Command {
    Command { plan: Some(plan), ..row(name, arity, scope, access, suggestion::refuse) }
}

/// Searched in order, so frequent commands come first.
pub static COMMANDS: &[Command] = &[
    row("get", 2, FirstKey, READ, strings::get).or(strings::get_cell),
    row("set", -3, FirstKey, WRITE, strings::set).or(strings::set_cell),
    row("mget", -2, EachKey, READ, strings::mget).or(strings::mget_cell),
    row("mset", -3, Pairs, WRITE, strings::mset).or(strings::set_cell),
    row("setex", 4, FirstKey, WRITE, |cx, it| strings::setex(cx, it, Unit::EX, "setex"))
        .or(|cell, it| strings::setex_cell(cell, it, Unit::EX, "setex")),
    row("psetex", 4, FirstKey, WRITE, |cx, it| strings::setex(cx, it, Unit::PX, "psetex"))
        .or(|cell, it| strings::setex_cell(cell, it, Unit::PX, "psetex")),
    atomic("setnx", 3, WRITE, strings::setnx),
    atomic("getset", 3, WRITE, strings::getset),
    atomic("getdel", 2, WRITE, strings::getdel),
    atomic("append", 3, WRITE, strings::append),
    row("strlen", 2, FirstKey, READ, strings::strlen).or(strings::strlen_cell),
    row("getrange", 4, FirstKey, READ, strings::getrange).or(strings::getrange_cell),
    row("del", -2, EachKey, WRITE, keys::del).or(keys::del_cell),
    row("unlink", -2, EachKey, WRITE, keys::del).or(keys::del_cell),
    atomic("delifeq", 3, WRITE, keys::delifeq),
    row("delex", -2, FirstKey, WRITE, keys::delex).or(keys::delex_cell),
    row("exists", -2, EachKey, READ, keys::exists).or(|cell, _| Ok(cell.kind().is_some().into())),
    row("type", 2, FirstKey, READ, keys::type_of).or(keys::type_cell),
    row("incr", 2, FirstKey, WRITE, |cx, it| numbers::add(cx, &it[0], 1))
        .or(|cell, _| numbers::add_cell(cell, 1)),
    row("decr", 2, FirstKey, WRITE, |cx, it| numbers::add(cx, &it[0], -1))
        .or(|cell, _| numbers::add_cell(cell, -1)),
    row("incrby", 3, FirstKey, WRITE, numbers::incrby).or(numbers::incrby_cell),
    row("decrby", 3, FirstKey, WRITE, numbers::decrby).or(numbers::decrby_cell),
    atomic("incrbyfloat", 3, WRITE, numbers::incrbyfloat),
    row("ttl", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::EX))
        .or(|cell, _| expiry::get_cell(cell, Unit::EX)),
    row("pttl", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::PX))
        .or(|cell, _| expiry::get_cell(cell, Unit::PX)),
    row("expiretime", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::EXAT))
        .or(|cell, _| expiry::get_cell(cell, Unit::EXAT)),
    row("pexpiretime", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::PXAT))
        .or(|cell, _| expiry::get_cell(cell, Unit::PXAT)),
    atomic("expire", -3, WRITE, |cell, it| expiry::set(cell, it, Unit::EX, "expire")),
    atomic("pexpire", -3, WRITE, |cell, it| expiry::set(cell, it, Unit::PX, "pexpire")),
    atomic("expireat", -3, WRITE, |cell, it| expiry::set(cell, it, Unit::EXAT, "expireat")),
    atomic("pexpireat", -3, WRITE, |cell, it| expiry::set(cell, it, Unit::PXAT, "pexpireat")),
    atomic("persist", 2, WRITE, expiry::persist),
    row("getex", -2, FirstKey, WRITE, expiry::getex).or(expiry::getex_cell),
    row("evalsha", -3, Declared, WRITE, suggestion::refuse),
    row("eval", -3, Declared, WRITE, suggestion::refuse),
    row("evalsha_ro", -3, Declared, READ, suggestion::refuse),
    row("eval_ro", -3, Declared, READ, suggestion::refuse),
    planned("multi", 1, Nothing, Always, transactions::multi),
    planned("exec", 1, Nothing, Always, transactions::exec),
    planned("discard", 1, Nothing, Always, transactions::discard),
    planned("watch", -2, EachKey, READ, transactions::watch),
    row("unwatch", 1, Nothing, User, transactions::unwatch),
    atomic("hset", -4, WRITE, hashes::hset),
    atomic("hmset", -4, WRITE, hashes::hmset),
    atomic("hsetnx", 4, WRITE, hashes::hsetnx),
    atomic("hdel", -3, WRITE, hashes::hdel),
    atomic("hincrby", 4, WRITE, hashes::hincrby),
    atomic("hincrbyfloat", 4, WRITE, hashes::hincrbyfloat),
    atomic("hget", 3, READ, hashes::hget),
    atomic("hmget", -3, READ, hashes::hmget),
    atomic("hgetall", 2, READ, hashes::hgetall),
    atomic("hkeys", 2, READ, hashes::hkeys),
    atomic("hvals", 2, READ, hashes::hvals),
    atomic("hlen", 2, READ, hashes::hlen),
    atomic("hexists", 3, READ, hashes::hexists),
    atomic("hstrlen", 3, READ, hashes::hstrlen),
    atomic("hscan", -3, READ, hashes::hscan),
    row("sadd", -3, FirstKey, WRITE, sets::sadd).or(members::sadd),
    row("srem", -3, FirstKey, WRITE, sets::srem).or(members::srem),
    row("smembers", 2, FirstKey, READ, sets::smembers).or(members::smembers),
    row("sismember", 3, FirstKey, READ, sets::sismember).or(members::sismember),
    row("smismember", -3, FirstKey, READ, sets::smismember).or(members::smismember),
    row("scard", 2, FirstKey, READ, sets::scard).or(members::scard),
    row("sscan", -3, FirstKey, READ, sets::sscan).or(members::sscan),
    atomic("spop", -2, WRITE, members::spop),
    atomic("srandmember", -2, READ, members::srandmember),
    row("scan", -2, Alone, READ, scan::scan),
    row("keys", 2, Alone, READ, scan::keys),
    row("dbsize", 1, Alone, READ, scan::dbsize),
    row("flushdb", -1, Alone, Admin, scan::flushdb),
    row("flushall", -1, Alone, Admin, scan::flushall),
    row("ping", -1, Nothing, User, connection::ping).or(|_, it| connection::pong(it)),
    row("echo", 2, Nothing, User, connection::echo).or(|_, it| connection::pong(it)),
    row("time", 1, Alone, User, server::time).or(|cell, _| Ok(server::clock(cell.now_us()))),
    row("hello", -1, Alone, Login, connection::hello),
    row("auth", -2, Alone, Login, connection::auth),
    row("select", 2, Nothing, User, connection::select),
    row("client", -2, Nothing, User, connection::client),
    row("quorate.level", -1, Alone, User, connection::level),
    row("quit", -1, Nothing, Always, connection::quit),
    row("command", -1, Nothing, User, server::command),
    row("config", -2, Nothing, User, server::config),
    row("info", -1, Nothing, User, info::info),
    row("slowlog", -2, Nothing, User, slow_log::slowlog),
    row("script", -2, Alone, User, scripting::script),
    row("fcall", -3, Nothing, User, scripting::function),
    row("fcall_ro", -3, Nothing, User, scripting::function),
    row("function", -2, Nothing, User, scripting::function),
];

impl Command {
    const fn or(self, cell: CellHandler) -> Command {
        Command { cell: Some(cell), ..self }
    }

    pub fn named(name: &[u8]) -> Option<&'static Command> {
        COMMANDS.iter().find(|it| name.eq_ignore_ascii_case(it.name.as_bytes()))
    }

    /// Whether a request may have this many arguments, including the name.
    pub fn takes(&self, count: usize) -> bool {
        let least = usize::from(self.arity.unsigned_abs());
        (count == least || count > least && self.arity < 0)
            && (self.scope != Pairs || count % 2 == 1)
    }

    /// The first key, the last key and the step, as `COMMAND` reports them.
    pub fn key_positions(&self) -> [i64; 3] {
        match self.scope {
            Nothing | Alone | Declared => [0, 0, 0],
            FirstKey => [1, 1, 1],
            EachKey => [1, -1, 1],
            Pairs => [1, -1, 2],
        }
    }

    /// `request` begins with the name, here and below.
    pub fn key_indexes(&self, request: &[Bytes]) -> StepBy<Range<usize>> {
        let declared = || usize::try_from(parser::integer(&request[2])?).ok();
        match self.scope {
            Nothing | Alone => 0..0,
            FirstKey => 1..2,
            EachKey | Pairs => 1..request.len(),
            Declared => 3..3 + declared().filter(|it| *it <= request.len() - 3).unwrap_or(0),
        }
        .step_by(if self.scope == Pairs { 2 } else { 1 })
    }

    pub fn keys<'a>(&self, request: &'a [Bytes]) -> impl ExactSizeIterator<Item = &'a Bytes> {
        self.key_indexes(request).map(|index| &request[index])
    }

    /// Its arguments for each key. The replies to them can be [merged](Value::merged).
    pub fn parts<'a>(&self, request: &'a [Bytes]) -> Vec<&'a [Bytes]> {
        match self.scope {
            EachKey => request[1..].chunks(1).collect(),
            Pairs => request[1..].chunks(2).collect(),
            _ => vec![&request[1..]],
        }
    }

    /// Runs it on a cell, which all its keys must name.
    pub fn apply(&self, cell: &mut Cell, request: &[Bytes]) -> Replied {
        let handler = self.cell.ok_or_else(Error::syntax)?;
        let replies = self.parts(request).into_iter().map(|it| handler(cell, it));
        replies.reduce(|all, next| Ok(Value::merged(all?, next?))).ok_or_else(Error::syntax)?
    }

    pub fn writes(&self) -> bool {
        self.access == WRITE
    }

    pub fn only_deletes(&self) -> bool {
        matches!(self.name, "del" | "unlink" | "delifeq" | "delex" | "getdel")
    }

    /// Whether it is a write that often finds nothing to do.
    pub fn is_often_skipped(&self, request: &[Bytes]) -> bool {
        match self.name {
            "set" => request[3..].iter().any(|it| matches!(&*keyword(it), "nx" | "xx" | "ifeq")),
            "expire" | "pexpire" | "expireat" | "pexpireat" | "persist" | "getex" => true,
            "setnx" | "hsetnx" => true,
            _ => self.only_deletes(),
        }
    }
}

/// The names of all commands, in lower case.
pub fn command_names() -> impl Iterator<Item = &'static str> {
    COMMANDS.iter().map(|it| it.name)
}
