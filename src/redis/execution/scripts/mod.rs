//! Lua scripts.
//!
//! Each call gets a new interpreter, so nothing remains of an earlier one. `prelude.lua` removes
//! what reaches outside it, and replaces the library functions whose time has no bound. Our Lua
//! lacks the security fixes of Redis; `docs/internals/redis-sandbox.md` says what takes the place
//! of each.

mod cache;
mod collector;
mod host;
mod json;
mod random;
#[cfg(test)]
mod tests;
mod values;

pub use cache::{Cache, digest};

use super::table::Command;
use super::time_limit::Limit;
use crate::resp::arguments::shown;
use crate::resp::error::Error;
use crate::resp::reply::{Protocol, Value};
use crate::value::cell::{Cell, Replied};
use bytes::Bytes;
use collector::Collector;
use mlua::chunk::ChunkMode;
use mlua::debug::HookTriggers;
use mlua::{Lua, LuaOptions, StdLib, Table, VmState};
use std::borrow::Cow;
use values::Converter;

/// The time to compile grows with the square of some scripts' length.
pub const SOURCE_BYTES: usize = 64 << 10;

/// The stack of a thread that runs scripts. Lua nests at most 200 calls of its libraries, and JSON
/// 1,000 levels.
pub const STACK_BYTES: usize = 8 << 20;
/// The time limit is checked after so many instructions. Each can copy all memory of the script.
const INSTRUCTIONS: u32 = 32;

const FLAGS: [&str; 5] =
    ["no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"];

#[derive(Clone)]
pub struct Script {
    pub source: Bytes,
    /// As the client has named them. They are all the same.
    pub keys: Vec<Bytes>,
    pub arguments: Vec<Bytes>,
    pub only_reads: bool,
    /// It is compiled, but not run.
    pub only_compiles: bool,
}

impl Script {
    /// The caller must undo its writes if the reply is an error.
    pub fn run(&self, cell: &mut Cell, limit: &Limit, most_bytes: usize) -> Replied {
        let replied = self.without_shebang()?.interpret(cell, limit, most_bytes);
        limit.check()?;
        replied.map_err(|error| match cause(&error) {
            mlua::Error::MemoryError(_) => Error::new(format!(
                "the script needs more memory than the limit of {} MiB",
                most_bytes >> 20
            )),
            mlua::Error::SyntaxError { message, .. } => {
                Error::new(format!("Error compiling script (new function): {message}"))
            }
            mlua::Error::RuntimeError(message) => Error::new(message),
            other => Error::new(other.to_string()),
        })
    }

    /// The first line may be `#!lua`, with flags. Only `no-writes` has a meaning here.
    fn without_shebang(&self) -> Result<Cow<'_, Script>, Error> {
        if !self.source.starts_with(b"#!") {
            return Ok(Cow::Borrowed(self));
        }
        let end = memchr::memchr(b'\n', &self.source).unwrap_or(self.source.len());
        let line = String::from_utf8_lossy(&self.source[..end]);
        let flags = match Vec::from_iter(line.split_whitespace())[..] {
            ["#!lua"] => Some(""),
            ["#!lua", option] => option.strip_prefix("flags="),
            _ => None,
        };
        let flags = flags.map(|it| Vec::from_iter(it.split_terminator(',')));
        let Some(flags) = flags.filter(|all| all.iter().all(|it| FLAGS.contains(it))) else {
            let (line, all) = (shown(line.as_bytes()), FLAGS.join(","));
            return Err(Error::new(format!(
                "the first line is `{line}`; allowed: `#!lua flags={all}`"
            )));
        };
        let only_reads = self.only_reads || flags.contains(&"no-writes");
        Ok(Cow::Owned(Script { source: self.source.slice(end..), only_reads, ..self.clone() }))
    }

    fn interpret(&self, cell: &mut Cell, limit: &Limit, most_bytes: usize) -> mlua::Result<Value> {
        let lua = Lua::new_with(StdLib::STRING | StdLib::TABLE | StdLib::MATH, LuaOptions::new())?;
        // The parser does not protect all that it makes from the collector.
        lua.gc_stop();
        let prelude = host::prelude(&lua)?;
        lua.set_memory_limit(most_bytes)?;
        let chunk = lua.load(&self.source[..]).set_name("@user_script").set_mode(ChunkMode::Text);
        let main = chunk.into_function()?;
        if self.only_compiles {
            return Ok(Value::bulk(digest(&self.source)));
        }
        let converter = |version: u8| {
            let protocol = if version == 3 { Protocol::Resp3 } else { Protocol::Resp2 };
            Converter { lua: &lua, limit, protocol, most_bytes }
        };
        for (name, all) in [("KEYS", &self.keys), ("ARGV", &self.arguments)] {
            let list = Value::Array(all.iter().cloned().map(Value::Bulk).collect());
            lua.globals().raw_set(name, converter(2).to_lua(list)?)?;
        }
        let (host, hooked) = (host::functions(&lua, limit, most_bytes)?, limit.clone());
        let (collector, often) =
            (Collector::new(most_bytes), HookTriggers::new().every_nth_instruction(INSTRUCTIONS));
        lua.set_global_hook(often, move |lua, _| {
            collector.keep_room(lua);
            host::in_time(&hooked).map(|()| VmState::Continue)
        })?;
        lua.gc_restart();
        let (has_returned, result, version) = lua.scope(|scope| {
            let call = scope.create_function_mut(|_, (version, count, items): (_, _, Table)| {
                let converter = converter(version);
                let reply = converter.request(&items, count)?.and_then(|it| self.call(cell, &it));
                converter.to_lua(reply.unwrap_or_else(Value::Error))
            })?;
            host.raw_set("call", call)?;
            prelude.call((host, main))
        })?;
        match has_returned {
            true => converter(version).to_reply(result),
            false => Err(mlua::Error::runtime(converter(version).raised(result)?)),
        }
    }

    /// `redis.call`
    fn call(&self, cell: &mut Cell, request: &[Bytes]) -> Replied {
        let unknown =
            || Error::new(format!("Unknown command called from script: '{}'", shown(&request[0])));
        let command = Command::named(&request[0]).ok_or_else(unknown)?;
        if !command.takes(request.len()) {
            return Err(Error::new("Wrong number of args calling command from script"));
        } else if self.only_reads && command.writes() {
            return Err(Error::new("Write commands are not allowed from read-only scripts."));
        } else if command.cell.is_none() {
            return Err(Error::new(format!("'{}' is not allowed from a script", command.name)));
        } else if command.keys(request).any(|key| self.keys.first() != Some(key)) {
            return Err(Error::new(
                "the script has used a key that it has not declared; allowed: only KEYS[1]",
            ));
        }
        command.apply(cell, request)
    }
}

fn cause(error: &mlua::Error) -> &mlua::Error {
    if let mlua::Error::CallbackError { cause: inner, .. } = error { cause(inner) } else { error }
}
