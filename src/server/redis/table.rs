//! Every command with its arity, keys and role. What is not listed here is refused.

use super::commands::expiry::Unit;
use super::commands::{
    connection, expiry, keys, numbers, scan, server, sets, strings, transactions,
};
use super::job::Handler;
use Access::{Admin, Always, Login, User};
use Scope::{Alone, EachKey, FirstKey, Nothing, Pairs};
use bytes::Bytes;
use quorate_security::Role;

pub struct Command {
    pub name: &'static str,
    /// The number of arguments, including the name. Negative: at least so many.
    pub arity: i8,
    pub scope: Scope,
    pub access: Access,
    pub run: Handler,
}

/// What a command touches, and so which others of its pipeline it is ordered with.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    Nothing,
    FirstKey,
    EachKey,
    /// Keys and values alternate.
    Pairs,
    /// All keys, or settings that other commands depend on.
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
    /// The role admin for all keys. Logged.
    Admin,
}

pub const READ: Access = Access::Keys(Role::Read);
const WRITE: Access = Access::Keys(Role::Write);

const fn row(name: &'static str, arity: i8, scope: Scope, access: Access, run: Handler) -> Command {
    Command { name, arity, scope, access, run }
}

/// Searched in order, so frequent commands come first.
pub static COMMANDS: &[Command] = &[
    row("get", 2, FirstKey, READ, strings::get),
    row("set", -3, FirstKey, WRITE, strings::set),
    row("mget", -2, EachKey, READ, strings::mget),
    row("mset", -3, Pairs, WRITE, strings::mset),
    row("setex", 4, FirstKey, WRITE, |cx, it| strings::setex(cx, it, Unit::EX, "setex")),
    row("psetex", 4, FirstKey, WRITE, |cx, it| strings::setex(cx, it, Unit::PX, "psetex")),
    row("setnx", 3, FirstKey, WRITE, strings::setnx),
    row("getset", 3, FirstKey, WRITE, strings::getset),
    row("getdel", 2, FirstKey, WRITE, strings::getdel),
    row("append", 3, FirstKey, WRITE, strings::append),
    row("strlen", 2, FirstKey, READ, strings::strlen),
    row("getrange", 4, FirstKey, READ, strings::getrange),
    row("del", -2, EachKey, WRITE, keys::del),
    row("unlink", -2, EachKey, WRITE, keys::del),
    row("delifeq", 3, FirstKey, WRITE, keys::delifeq),
    row("exists", -2, EachKey, READ, keys::exists),
    row("type", 2, FirstKey, READ, keys::type_of),
    row("incr", 2, FirstKey, WRITE, |cx, it| numbers::add(cx, &it[0], 1)),
    row("decr", 2, FirstKey, WRITE, |cx, it| numbers::add(cx, &it[0], -1)),
    row("incrby", 3, FirstKey, WRITE, numbers::incrby),
    row("decrby", 3, FirstKey, WRITE, numbers::decrby),
    row("incrbyfloat", 3, FirstKey, WRITE, numbers::incrbyfloat),
    row("ttl", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::EX)),
    row("pttl", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::PX)),
    row("expiretime", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::EXAT)),
    row("pexpiretime", 2, FirstKey, READ, |cx, it| expiry::get(cx, it, Unit::PXAT)),
    row("expire", -3, FirstKey, WRITE, |cx, it| expiry::set(cx, it, Unit::EX, "expire")),
    row("pexpire", -3, FirstKey, WRITE, |cx, it| expiry::set(cx, it, Unit::PX, "pexpire")),
    row("expireat", -3, FirstKey, WRITE, |cx, it| expiry::set(cx, it, Unit::EXAT, "expireat")),
    row("pexpireat", -3, FirstKey, WRITE, |cx, it| expiry::set(cx, it, Unit::PXAT, "pexpireat")),
    row("persist", 2, FirstKey, WRITE, expiry::persist),
    row("getex", -2, FirstKey, WRITE, expiry::getex),
    row("sadd", -3, FirstKey, WRITE, sets::sadd),
    row("srem", -3, FirstKey, WRITE, sets::srem),
    row("smembers", 2, FirstKey, READ, sets::smembers),
    row("sismember", 3, FirstKey, READ, sets::sismember),
    row("scard", 2, FirstKey, READ, sets::scard),
    row("scan", -2, Alone, READ, scan::scan),
    row("keys", 2, Alone, READ, scan::keys),
    row("dbsize", 1, Alone, READ, scan::dbsize),
    row("flushdb", -1, Alone, Admin, scan::flush),
    row("flushall", -1, Alone, Admin, scan::flush),
    row("ping", -1, Nothing, User, connection::ping),
    row("echo", 2, Nothing, User, connection::echo),
    row("hello", -1, Alone, Login, connection::hello),
    row("auth", -2, Alone, Login, connection::auth),
    row("select", 2, Nothing, User, connection::select),
    row("client", -2, Nothing, User, connection::client),
    row("quorate.level", -1, Alone, User, connection::level),
    row("quit", -1, Nothing, Always, connection::quit),
    row("command", -1, Nothing, User, server::command),
    row("config", -2, Nothing, User, server::config),
    row("info", -1, Nothing, User, server::info),
    row("multi", -1, Nothing, Always, transactions::multi),
    row("exec", 1, Nothing, Always, transactions::exec),
    row("discard", 1, Nothing, Always, transactions::discard),
    row("watch", -2, Nothing, User, transactions::watch),
    row("unwatch", 1, Nothing, User, transactions::unwatch),
    row("eval", -3, Nothing, User, transactions::script),
    row("eval_ro", -3, Nothing, User, transactions::script),
    row("evalsha", -3, Nothing, User, transactions::script),
    row("evalsha_ro", -3, Nothing, User, transactions::script),
    row("fcall", -3, Nothing, User, transactions::script),
    row("fcall_ro", -3, Nothing, User, transactions::script),
    row("function", -2, Nothing, User, transactions::script),
    row("script", -2, Nothing, User, transactions::script),
];

impl Command {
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
            Nothing | Alone => [0, 0, 0],
            FirstKey => [1, 1, 1],
            EachKey => [1, -1, 1],
            Pairs => [1, -1, 2],
        }
    }

    /// `request` begins with the name.
    pub fn keys<'a>(&self, request: &'a [Bytes]) -> impl ExactSizeIterator<Item = &'a Bytes> {
        let [_, last, step] = self.key_positions();
        let count = usize::try_from(last).unwrap_or(usize::MAX);
        request[1..].iter().take(count).step_by(step.max(1) as usize)
    }
}
